// Redirects: where do the pages of a printer come out?

import { t } from "../lib/messages.js";
import { printers } from "../lib/watch.js";
import { nameBesidePlace, withPlace } from "../lib/words.js";

/**
 * A printer as the stream shows it.
 * @typedef {object} Printer
 * @property {string} name
 * @property {string} [location]
 * @property {string} state
 * @property {string} [paper]
 * @property {number} pending
 * @property {number} stopped
 * @property {boolean} [paused]
 * @property {string} [alias_of]
 * @property {string} [redirect_to]
 * @property {string} [prints_at]
 * @property {string} [prints_at_location]
 * @property {string[]} [redirected_from]
 */

/**
 * "Letters, 2nd floor"
 * @param {Printer} p
 */
export const destinationOf = (p) => withPlace(nameBesidePlace(printers.value.get(p.prints_at)) || p.prints_at, p.prints_at_location);

/**
 * "Comes out at Letters, 2nd floor"
 * @param {Printer} p
 */
export const comesOut = (p) => t("board.comesOut", { place: destinationOf(p) });
