// The side of a printer's page: its supplies and its devices.

import { isRedirected } from "../board/triage.js";
import { lower } from "../lib/english.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { administers } from "../lib/server.js";
import { isAway, notice, trouble } from "../lib/words.js";
import { placeOf } from "./devices.js";
import { Levels } from "./levels.js";
import { checkInWords, promiseOf } from "./promises.js";

/** @typedef {any} Printer */
/** @typedef {Record<string, any>} Device */

/** @type {(kind: string, values?: object) => string} */
const says = (kind, values) => t("printer.page", { kind, ...values });

/**
 * Whether nothing is heard of the printer.
 * @param {Printer} p
 */
export const isSilent = (p) => isAway(p) || Boolean(p.waits_for_site) || p.reason === "no-server";

/** @param {Device} d */
const isFault = (d) => Boolean(d.reason) && !/-(warning|report)$/.test(d.reason);

/**
 * A redirected printer has the state of its destination. This returns it with the state of its own devices.
 * @param {Printer} p
 * @param {Device[]} devices
 */
function byItself({ name, info, low_supplies }, devices) {
  const { reason, detail } = devices.find(isFault) ?? {},
    isChecked = devices.every((d) => d.condition && d.condition.source !== "connect");
  return { name, info, low_supplies, reason, detail, state: reason ? "stopped" : "idle", checked: isChecked && "state" };
}

/** @param {Printer} p @param {Device} d */
function stateOfDevice(p, d) {
  if (p.reason === "no-server") return says("noState");
  if (p.waits_for_site) return says("noSite");
  if (isFault(d)) return trouble({ ...p, ...d })[0];
  if (d.job) return t("state", { kind: "printing" });
  return says(d.unchecked ? "unchecked" : d.condition?.source === "connect" ? "on" : d.condition || d.uri.startsWith("tray:") ? "ready" : "unknown");
}

/** @param {{p: Printer, settings: {status: Device[], low_supplies?: unknown[]}}} props */
export function Side({ p: shown, settings }) {
  const p = isRedirected(shown) ? byItself(shown, settings.status) : shown;
  const supplies = settings.status.map((d) => notice({ accepting: true, reason: d.reason })).filter(Boolean),
    unknown = t("job.fact", { kind: "unknown" });
  const fine = supplies[0] ?? (p.low_supplies ? t("board.note", { kind: "supplies" }) : p.checked === "state" ? says("ok") : unknown);
  const now = isSilent(p) ? unknown : p.state === "stopped" && !p.paused && p.reason !== "reserved-for-job" ? trouble(p)[0] : fine;
  /** @param {Device} d */
  const site = (d) => (administers() ? html`<a href=${`#/sites/${d.site}`}>${d.site}</a>` : d.site);
  return html`<aside class="side">
    <h2>${says("supplies")}</h2>
    <dl class="facts"><div><dt>${says("status")}</dt><dd>${now}</dd></div><${Levels} devices=${settings.status} low=${settings.low_supplies}/></dl>
    <h2>${t("job.devices", { n: settings.status.length })}</h2>
    <ul class="devices">${settings.status.map(
      (d) => html`<li key=${d.id}><b>${d.model || placeOf(d.uri)}</b>, ${lower(stateOfDevice(p, d))}
      ${d.site && html`<span class="note">${says("atSite", { site: site(d) })}</span>`}
      <span class="note">${d.model && `${placeOf(d.uri)}. `}${d.promise_keyword ? promiseOf(d.promise_keyword) : says("silent")}</span>
      ${d.last_check && html`<span class="note">${checkInWords(d.last_check)}</span>`}</li>`,
    )}</ul>
  </aside>`;
}
