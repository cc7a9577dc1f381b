// The parts of the board that the first view does not wait for.

import { useState } from "preact/hooks";
import { addPrinter } from "../later.js";
import { Command } from "../lib/command.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { administers } from "../lib/server.js";
import { cluster } from "../lib/watch.js";
import { nameBesidePlace, printerName, upper } from "../lib/words.js";
import { comesOut } from "../printers/redirect.js";

export { Outages } from "./board-outages.js";

/** @typedef {import("./supplies.js").Supply} Supply */
/** @typedef {import("../printers/redirect.js").Printer & {low_supplies?: Supply[]}} Printer */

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
  const level = ({ name, level }) =>
    html`<span class="supply">${name}: <mark>${t("supplies.level", { kind: level === undefined ? "unknown" : "other", n: level })}</mark></span>`;
  /** @param {Printer} p */
  const row = (p) => html`<li key=${p.name}><b><a href=${`#/printers/${p.name}`}>${nameBesidePlace(p)}</a></b>
    <span>${p.low_supplies?.map(level)}<span class="note">${p.location}</span></span></li>`;
  return html`<section class="section low"><div class="bar"><h2>${t("board.section", { kind: "supplies" })}</h2><span class="note">${t("board.printers", { n: low.length })}</span></div>
    <ul class="rows">${low.slice(0, whole || unfolded ? most : few).map(row)}</ul>
    ${!whole && !wall && low.length > few && html`<p class="after"><button class="word" type="button" aria-expanded=${unfolded} onClick=${() => setUnfolded(!unfolded)}>${t("supplies.show", { kind: unfolded ? "fewer" : low.length > most ? "emptiest" : "all", n: Math.min(low.length, most) })}</button></p>`}</section>`;
}

/**
 * The board's list of redirected printers.
 * @param {{printers: Printer[], most: number}} props
 */
export function Redirected({ printers: list, most }) {
  if (!list.length) return null;
  /** @param {Printer} p */
  const row = (p) => html`<li key=${p.name}><b><a href=${`#/printers/${p.name}`}>${printerName(p)}</a></b>
    <span><mark>${comesOut(p)}</mark>${p.stopped > 0 && html`<span class="note">${t("board.stopped", { n: p.stopped })}</span>`}</span></li>`;
  return html`<section class="section"><div class="bar"><h2>${t("board.section", { kind: "redirected" })}</h2>${list.length > most && html`<span class="note">${upper(t("count.printers", { n: list.length }))}</span>`}</div>
    <ul class="rows">${list.slice(0, most).map(row)}</ul></section>`;
}

/** The board of the first run: the servers work, and there is no printer yet. */
export function FirstRun() {
  const all = cluster.value.members.map((/** @type {{http: string}} */ m) => m.http);
  return html`<div class="first" lang="en">
    <div>
      <h1>The cluster is ready. Add\u00a0a\u00a0printer.</h1>
      ${
        administers()
          ? html`<p class="btns asked"><button class="btn ink" type="button" onClick=${addPrinter}>Add a printer</button></p>`
          : html`<p class="after">An administrator adds the first printer. If that is you, create an access token in a terminal on a server’s machine, and sign in with it:</p>
          <${Command} text="printq token new ana --role submit --role operate --role admin --role audit"/>`
      }
      <section class="section"><h2>Or in a terminal</h2><${Command} text=${`export PRINTQ_SERVER=${all.join(",")}`}/><${Command} text="printq printer add office 10.0.0.9"/>
        <p class="note after">No printer at hand? The address <code>tray:$PWD/tray</code> prints into a folder.</p></section>
    </div>
    <div class="now" role="status">
      <div class="bed"><span class="sheet" data-state="none" aria-hidden="true"></span></div>
      <p class="note after">Your first page shows up here, as it prints.</p>
    </div>
  </div>`;
}
