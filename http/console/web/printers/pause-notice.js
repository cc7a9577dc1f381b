// What the page of a printer says about its pause, and about devices that wait for a restart.

import { confirmed } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { may, post } from "../lib/server.js";
import { plain } from "../lib/text.js";
import { titleOf } from "../lib/watch.js";
import { printerName } from "../lib/words.js";
import { placeAndSite } from "./devices.js";
import { pausedBy, pauseSentence } from "./pause.js";

/** @typedef {Record<string, any>} Printer */
/** @typedef {{uri: string, awaits_restart?: number}} Device */

/** @typedef {(kind: string, values?: object) => string} Says */
/** @type {Says} */
const ofPause = (kind, values) => t("pause.note", { kind, ...values });
/** @type {Says} */
const ofRestart = (kind, values) => t("restart", { kind, ...values });

/** @param {Printer} p */
const sayWhy = (p) =>
  confirmed({
    title: ofPause("title", { printer: printerName(p) }),
    text: ofPause("text"),
    fields: html`<label class="field"><span>${t("ask", { kind: "reason" })}</span><input name="why" required maxlength="100" defaultValue=${plain(p.pause.why ?? "")}/></label>`,
    yes: ofPause("save"),
    done: "saved",
    work: (/** @type {FormData} */ form) => post(`/v1/printers/${encodeURIComponent(p.name)}/pause`, { why: form.get("why") }),
  });

/** @param {{p: Printer}} props */
export function PauseNotice({ p }) {
  if (p.paused_by) {
    const printer = html`<a href=${`#/printers/${p.paused_by}`}>${titleOf(p.paused_by)}</a>`;
    return html`<ul class="rows loose neighbours"><li><b><mark>${t("need.paused", { printer })}</mark></b>
      <span>${t("pause.elsewhere", { printer: titleOf(p.paused_by) })} <span class="note">${pauseSentence(p)}</span></span></li></ul>`;
  }
  if (!p.pause) return null;
  return html`<ul class="rows neighbours"><li><b>${pausedBy(p.pause)}</b><span>${p.pause.why ?? ofPause("none")}</span>
    ${p.paused && may("operate", p.name) && html`<button class="word" type="button" onClick=${() => sayWhy(p)}>${ofPause(p.pause.why ? "change" : "add")}</button>`}</li></ul>`;
}

/** @param {Printer} p @param {Device} d */
const confirmRestart = (p, d) =>
  confirmed({
    title: ofRestart("title", { device: placeAndSite(d.uri) }),
    text: ofRestart("text"),
    yes: ofRestart("yes"),
    done: "changed",
    work: () => post(`/v1/printers/${encodeURIComponent(p.name)}/resume`, { restarted: d.awaits_restart }),
  });

/** @param {{p: Printer, devices?: Device[]}} props */
export function RestartNotice({ p, devices = [] }) {
  const waiting = devices.filter((d) => d.awaits_restart);
  if (!waiting.length) return null;
  return html`<ul class="rows neighbours">${waiting.map(
    (d) => html`<li key=${d.awaits_restart}><b><mark>${ofRestart("needed", { device: placeAndSite(d.uri) })}</mark></b>
      <span>${ofRestart("how")}</span>
      ${may("operate", p.name) && html`<button class="word" type="button" aria-label=${`${ofRestart("confirm")}: ${placeAndSite(d.uri)}`} onClick=${() => confirmRestart(p, d)}>${ofRestart("confirm")}</button>`}</li>`,
  )}</ul>`;
}
