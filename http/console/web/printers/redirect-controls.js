// What a printer's page says about its redirect, and how it begins and ends one.

import { isRedirected } from "../board/triage.js";
import { begun, change } from "../jobs/actions.js";
import { attempt, confirmed } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { may } from "../lib/server.js";
import { printers, titleOf } from "../lib/watch.js";
import { jobName, printerName } from "../lib/words.js";
import { paperOf } from "./paper.js";
import { askPrinter } from "./printer-picker.js";

/** @typedef {import("./redirect.js").Printer} Printer */

/** @type {(kind: string, values?: object) => string} */
const says = (kind, values) => t("route", { kind, ...values });

/** @param {Printer} p @param {object} body */
const send = (p, body) => change(p, "redirect", body);

/** @param {Printer} p */
const endRedirect = (p) => attempt("changed", () => send(p, { back: true }), { text: says("ended", { printer: printerName(p) }) });

/**
 * The printers that the user may send the jobs of p to.
 * @param {Printer} p
 * @returns {Printer[]}
 */
const standIns = (p) => [...printers.value.values()].filter((x) => x.name !== p.name && x.name !== p.alias_of && !x.prints_at && may("operate", x.name));

/** @param {Printer} p */
async function redirect(p) {
  const form = await askPrinter({
    title: says("title", { printer: printerName(p) }),
    text: says("text"),
    content: p.pending > 0 && html`<b>${t("pause.waiting", { n: p.pending })}.</b>`,
    fields: p.paused && html`<label class="check"><input name="resume" type="checkbox" defaultChecked/>${says("resume")}</label>`,
    yes: says("yes"),
    printers: standIns(p),
    near: p.name,
    papers: [paperOf({ printer: p.name })],
  });
  if (!form) return;
  await attempt("redirected", async () => (await redirectTo(p, String(form.get("printer")))) && form.has("resume") && change(p, "resume"));
}

/**
 * Returns nothing if the user goes back.
 * @param {Printer} p
 * @param {string} to
 */
async function redirectTo(p, to) {
  try {
    return await send(p, { to });
  } catch (problem) {
    if (/** @type {{status?: number}} */ (problem).status !== 400) throw problem; // the only mistake that the dialog allows
    const same = await confirmed({ title: says("same", { printer: titleOf(to) }), text: says("sameWhy"), yes: says("sameYes") });
    return same && send(p, { to, force: true });
  }
}

/** @param {{p: Printer}} props */
export function RedirectButton({ p }) {
  if (!may("operate", p.name) || p.redirected_from || (!p.redirect_to && printers.value.size < 2)) return null;
  return html`<button class="btn" type="button" onClick=${() => (p.redirect_to ? endRedirect(p) : redirect(p))}>${says(p.redirect_to ? "end" : "redirect")}</button>`;
}

/**
 * What a printer's page says about its route.
 * @param {{p: Printer, warnings?: {code: string}[], jobs?: Record<string, any>[]}} props
 */
export function RouteNotice({ p, warnings = [], jobs = [] }) {
  /** @param {string} name */
  const link = (name) => html`<a href=${`#/printers/${name}`}>${titleOf(name)}</a>`;
  if (!p.prints_at && !p.redirected_from) return null;
  /** @param {string} code */
  const warns = (code) => warnings.some((w) => w.code === code);
  const staying = warns("job-stays") ? jobs.filter((job) => !job.prints_at && (begun(job) || job.reserved)) : [];
  const place = html`${link(p.prints_at ?? "")}${p.prints_at_location && !titleOf(p.prints_at).endsWith(p.prints_at_location) && `, ${p.prints_at_location}`}`;
  /** @param {Record<string, any>} job */
  const stays = (job) =>
    html`<li><b><mark>${says("stays")}</mark></b><span>${says("staysWhy", { job: html`<a href=${`#/jobs/${job.id}`}>${jobName(job)}</a>` })}</span></li>`;
  return html`<ul class="rows neighbours">
    ${isRedirected(p) && html`<li><b><mark>${t("board.note", { kind: "redirected" })}</mark></b><span>${says("comesOut", { place })}${warns("formats-differ") && html`<span class="note">${says("differs")}</span>`}</span></li>`}
    ${staying.map(stays)}
    ${p.alias_of && html`<li><b>${t("setting", { kind: "alias_of" })}</b><span>${link(p.alias_of)}</span></li>`}
    ${p.redirected_from && html`<li><b>${says("also")}</b><span>${p.redirected_from.map((name, i) => html`${i > 0 && "; "}${link(name)}`)}</span></li>`}
  </ul>`;
}
