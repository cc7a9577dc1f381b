// What the page of a job shows while the job waits for its owner.

import { Extent } from "../jobs/extent.js";
import { waitsForOwner } from "../jobs/job-words.js";
import { attempt, confirmed } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { may, owns, post } from "../lib/server.js";
import { printers, titleOf } from "../lib/watch.js";
import { clock, jobName } from "../lib/words.js";

/** @typedef {Record<string, any>} Job */

/** @type {(kind: string, values?: object) => string} */
const says = (kind, values) => t("held", { kind, ...values });

/**
 * Prints a job at its own printer, for somebody who stands there without a phone.
 * @param {Job} job
 */
async function printNow(job) {
  const at = titleOf(job.prints_at ?? job.printer);
  const text = says(owns(job) ? "readable" : "audited");
  const content = html`<${Extent} jobs=${[job]} kind="print"/>`;
  if (!(await confirmed({ title: says("title", { job: jobName(job), printer: at }), text, content, yes: t("held.print"), no: says("keep") }))) return;
  await attempt("released", () => post(`/v1/jobs/${job.id}/release`, { at: job.printer }), {
    text: t("done", { kind: "queued", job: jobName(job) }),
    back: undefined,
    again: says("button"),
  });
}

/** @param {{job: Job}} props */
export function HeldForRelease({ job }) {
  if (!waitsForOwner(job)) return null;
  const mayPrint = (owns(job) || may("operate", job.printer)) && may("submit", job.printer) && !printers.value.get(job.printer)?.only_holds;
  return html`<ul class="rows neighbours"><li><b>${says(owns(job) ? "you" : "owner")}</b>
    <span>${says(owns(job) ? "youHow" : "ownerHow")}
      <span class="note">${says("deleted", { time: clock(job.release_by) })}</span></span>
    ${mayPrint && html`<button class="btn" type="button" onClick=${() => printNow(job)}>${t("held.print")}</button>`}</li></ul>`;
}
