// What polling knows of a printer: whether it is ready, and its supplies.

import { useState } from "preact/hooks";
import { html } from "./html.js";
import { nameBesidePlace, number, plural } from "./words.js";

/** @typedef {{name: string, level?: number, device?: number}} Supply */
/** @typedef {{name: string, location?: string, low_supplies?: Supply[]}} Printer */

/**
 * What can be said of a printer that has no job and reports no problem.
 * @param {{checked?: string, only_holds?: boolean, unchecked?: boolean}} p
 */
export const idleWord = (p) =>
  p.checked === "state" || p.only_holds ? "Ready" : p.checked === "connection" ? "Switched on" : p.unchecked ? "Not checked yet" : "Not checked";

/** So many printers the list shows at first, and at most. */
const [few, most] = [5, 200];

/** A supply without a level is one that its printer warns of. @param {Printer} p */
const least = (p) => Math.min(...(p.low_supplies ?? []).map((supply) => supply.level ?? 10));

/**
 * The board's list of those printers that are low on supplies, the emptiest first.
 * @param {{printers: Printer[], whole: boolean, wall: boolean}} props A wall display has no button.
 */
export function LowSupplies({ printers, whole, wall }) {
  const [unfolded, setUnfolded] = useState(false);
  const low = printers.filter((p) => p.low_supplies).sort((a, b) => least(a) - least(b));
  if (!low.length) return null;
  /** @param {Supply} supply */
  const level = ({ name, level }) => html`<span class="supply">${name}: <mark>${level === undefined ? "check it" : `${level}\u00a0% left`}</mark></span>`;
  /** @param {Printer} p */
  const row = (p) => html`<li key=${p.name}><b><a href=${`#/printers/${p.name}`}>${nameBesidePlace(p)}</a></b>
    <span>${p.low_supplies?.map(level)}<span class="note">${p.location}</span></span></li>`;
  return html`<section class="section low"><div class="bar"><h2>Low supplies</h2><span class="note">${number(low.length)} ${plural(low.length, "printer")}</span></div>
    <ul class="rows">${low.slice(0, whole || unfolded ? most : few).map(row)}</ul>
    ${!whole && !wall && low.length > few && html`<p class="after"><button class="word" type="button" aria-expanded=${unfolded} onClick=${() => setUnfolded(!unfolded)}>${unfolded ? "Show fewer" : low.length > most ? `Show the emptiest ${most}` : `Show all ${low.length}`}</button></p>`}</section>`;
}
