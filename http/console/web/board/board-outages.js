// The board's list of sites that printers wait for.

import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { administers } from "../lib/server.js";
import { siteRemedy } from "../lib/words.js";
import { faultOf, faults, outageInWords, outagesOf } from "./outages.js";

/** @typedef {import("./outages.js").Printer} Printer */

/** So many sites with the same fault get a line each. */
const few = 3;

/** @param {{printers: Printer[], wall: boolean}} props */
export function Outages({ printers, wall }) {
  const all = outagesOf(printers);
  const lines = Object.keys(faults).flatMap((fault) => {
    const sites = all.filter((site) => faultOf(site) === fault);
    return sites.length > few ? [sites] : sites.map((site) => [site]);
  });
  /** @param {typeof all} sites */
  const line = (sites) => {
    const [first] = sites;
    const waiting = sites.reduce((sum, site) => sum + site.waiting, 0);
    const folded = sites.length > 1;
    const what = html`<mark>${folded ? t(faults[faultOf(first)], { n: sites.length, who: t("count.sites", { n: sites.length }) }) : outageInWords(first)}</mark>`;
    const names = sites.slice(0, few).map((site) => site.name);
    return html`<li key=${first.name}><b>${!wall && administers() ? html`<a href=${folded ? "#/sites" : `#/sites/${first.name}`}>${what}</a>` : what}</b>
      <span>${t("outage.waiting", { n: waiting })} ${siteRemedy(first.state)}
        ${folded && html`<span class="note">${t("outage.more", { names: names.join(", "), n: sites.length - few })}</span>`}</span></li>`;
  };
  return all.length > 0 && html`<ul class="rows loose neighbours">${lines.map(line)}</ul>`;
}
