// Sites that printers wait for. The board shows each once, and not again at its printers.

import { t } from "../lib/messages.js";
import { clock, compare } from "../lib/words.js";

/** @typedef {{name: string, state: string, since?: string, waiting_jobs?: number}} Outage */
/** @typedef {{waits_for_site?: Outage, prints_at?: string}} Printer */

/** The message for what is wrong with a site, by its state. @type {Record<string, string>} */
export const faults = { cloned: "outage.cloned", absent: "outage.absent", invited: "outage.invited", removed: "outage.removed" };

/** @param {Outage} site */
export const faultOf = ({ state }) => (state in faults ? state : "absent");

/** "shop-17 is not connected since 14:02" @param {Outage} site */
export function outageInWords(site) {
  const fault = t(faults[faultOf(site)], { n: 1, who: site.name });
  return site.since ? t("outage.since", { fault, time: clock(site.since) }) : fault;
}

/**
 * Returns the sites that printers wait for, by name, each with their number. An alias is not another printer. A site that is only
 * not connected needs nobody until a job waits for it.
 * @param {Printer[]} printers
 */
export function outagesOf(printers) {
  /** @type {Map<string, Outage & {waiting: number}>} */
  const sites = new Map();
  for (const { waits_for_site: site, prints_at } of printers)
    if (site && !prints_at && (faultOf(site) !== "absent" || site.waiting_jobs !== 0))
      sites.set(site.name, { ...site, waiting: (sites.get(site.name)?.waiting ?? 0) + 1 });
  return [...sites.values()].sort((a, b) => compare(a.name, b.name));
}
