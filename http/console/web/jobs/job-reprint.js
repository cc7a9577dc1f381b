// Reprinting a finished job: who may do it, and what the user is asked first.

import { isRedirected } from "../board/triage.js";
import { attempt, confirmed } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { may, owns, post } from "../lib/server.js";
import { printers } from "../lib/watch.js";
import { jobName, unitOf } from "../lib/words.js";
import { paperOf } from "../printers/paper.js";
import { askPrinter, usable } from "../printers/printer-picker.js";
import { restOf } from "./extent.js";
import { choicesOf, Part } from "./job-reprint-part.js";

/**
 * @typedef {import("./progress.js").Job & {id: number, printer: string, of?: number, owner?: string, released?: string, document_gone?: boolean,
 *   progress?: {unit: string, left_out?: number}}} Job
 */

/**
 * Whether the user may read a job's document, and so may print it on any printer.
 * @param {Job} job
 */
const mayReprintAnywhere = (job) => owns(job) || (may("submit", job.printer) && may("admin", job.printer));

/**
 * Returns the variant of the message obstacle that says why the user cannot reprint a finished job, or "".
 * @param {Job} job
 * @param {"reprint" | "elsewhere"} verb
 */
export function obstacleToReprint(job, verb) {
  const p = printers.value.get(job.printer);
  if (job.document_gone) return "gone";
  if (mayReprintAnywhere(job)) return "";
  if (!may("operate", job.printer) || p?.reprint_by !== "operators") return "reprint";
  if (job.released || p.held_by) return "private";
  if (isRedirected(p)) return "redirected";
  return verb === "elsewhere" ? "samePrinter" : "";
}

/**
 * The number of labels, receipts, sheets or pages that a reprint prints, or 0 if it is unknown. A reprint of a reprint prints the same part.
 * @param {Job} job
 */
export const lengthOf = (job) => restOf(job, job.of ? 0 : -(job.progress?.left_out ?? 0));

/**
 * Says how much a reprint of the whole job prints.
 * @param {Job} job
 */
function extentOf(job) {
  const n = lengthOf(job);
  if (!n) return t("reprint.whole");
  if (unitOf(job) === "receipt") return t("reprint.receipts", { n });
  if (unitOf(job) === "sheet") return t("reprint.sheets", { n });
  return unitOf(job) === "label" ? t("reprint.labels", { n }) : t("reprint.pages", { n });
}

/**
 * Returns the fields that ask which part of a job is to print again, and why. There are none for a single sheet that needs no reason.
 * @param {Job} job
 */
function fieldsFor(job) {
  const several = lengthOf(job) !== 1 || job.of; // a reprint's page looks like its original's, where the user may have meant to choose
  const choices = lengthOf(job) !== 1 && choicesOf(job);
  const original = job.of && html`<p>${t("reprint.again", { job: html`<a href=${`#/jobs/${job.of}`}>${jobName({ id: job.of })}</a>` })}</p>`;
  // An administrator must give a reason first, so only owners and operators see pictures.
  const why = owns(job) ? "" : needsReason(job) ? undefined : "choosing what to reprint";
  const extent = choices ? html`<${Part} job=${choices} whole=${extentOf(job)} why=${why}/>` : html`<p>${extentOf(job)}</p>`;
  return several ? html`${extent}${original}${reasonFor([job])}` : reasonFor([job]);
}

/** @param {Job} job */
const needsReason = (job) => !owns(job) && mayReprintAnywhere(job);

/**
 * Returns the field in which an administrator says why other people's jobs print again, if there are such jobs.
 * @param {Job[]} jobs
 */
export const reasonFor = (jobs) =>
  jobs.some(needsReason) &&
  html`<p>${t("ask", { kind: "foreign" })}</p>
    <label class="field"><span>${t("ask", { kind: "reason" })}</span><input name="why" required autofocus/></label>`;

/**
 * Reprints a job on its own printer, and opens the new job.
 * @param {Job} job
 */
export async function reprint(job) {
  const fields = fieldsFor(job);
  await send(job, "reprint", fields ? await confirmed({ ...wordsFor(job, "reprint"), fields }) : new FormData());
}

/** @param {Job} job */
export async function reprintElsewhere(job) {
  const others = usable("submit").filter((p) => p.name !== job.printer);
  const asked = { ...wordsFor(job, "elsewhere"), fields: fieldsFor(job), printers: others, near: job.printer, papers: [paperOf(job)] };
  await send(job, "elsewhere", await askPrinter(asked));
}

/** @type {(job: Job, kind: string) => {title: string, yes: string}} */
const wordsFor = (job, kind) => ({ title: t("ask", { kind, job: jobName(job) }), yes: t("ask.yes", { kind: "reprint" }) });

/**
 * @param {Job} job
 * @param {string} kind Names the button to press again if the request fails.
 * @param {FormData | null} form
 */
async function send(job, kind, form) {
  if (!form) return;
  const request = async () => {
    location.hash = `#/jobs/${(await post(`/v1/jobs/${job.id}/reprint`, Object.fromEntries(form))).id}`;
  };
  await attempt("sent", request, { again: t("action", { kind }) });
}
