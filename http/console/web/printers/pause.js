// Who has paused a printer, and why.

import { t } from "../lib/messages.js";

/** @typedef {{by?: string, for?: string, why?: string}} Pause */

/**
 * "Paused by ana".
 * @param {Pause} pause
 */
export function pausedBy({ by, for: other } = {}) {
  const kind = other && other !== by ? (by ? "both" : "for") : by && "by";
  return t("pause.who", { kind, by, other });
}

/**
 * "Paused by ana (new toner)."; "": nothing is known.
 * @param {{pause?: Pause}} p
 */
export const pauseSentence = ({ pause }) => (pause ? `${pausedBy(pause)}${pause.why ? ` (${pause.why})` : ""}.` : "");
