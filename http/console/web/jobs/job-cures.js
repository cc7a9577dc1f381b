// What the owner of a job can do if printq holds it because it would print wrongly.

import { useEffect, useState } from "preact/hooks";
import { queryOf } from "../lib/filters.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { call, get, may, owns } from "../lib/server.js";
import { plain } from "../lib/text.js";
import { jobName } from "../lib/words.js";

/** @typedef {Record<string, any>} Job */

/** @type {Record<string, string[]>} The options that may help, by the reason for the hold. */
const cures = {
  "content-too-small": ["crop=label", "crop=ink"],
  "content-barcode-too-fine": ["crop=label", "crop=ink"],
  "content-off-paper": ["print-scaling=fit"],
};

/**
 * Each cure opens the job's document on the print page, which shows a preview.
 * @param {{job: Job}} props
 */
export function Cures({ job }) {
  const isCurable = job.wait_cause === "misprint" && job.reason.startsWith("content-");
  if (!isCurable || !owns(job) || !may("submit") || job.document_gone) return null;
  /** @type {(title: string, cure?: string) => unknown} */
  const button = (title, cure) => html`<a class="btn" href=${`#/print?${queryOf({ job: job.id, cure })}`}>${title}</a>`;
  return html`<ul class="rows loose neighbours"><li><b>${t("cure", { kind: "title" })}</b><span>
    <span class="btns">${cures[job.reason]?.map((cure) => button(t("option.value", { kind: cure }), cure))}${button(t("cure", { kind: "options" }))}</span>
    <span class="note">${t("cure", { kind: "how" })}</span></span></li></ul>`;
}

/**
 * Reads the held job that the print page's address names. The result is undefined until then, and empty without such a job.
 * @param {string} [query]
 * @returns {{job?: Job, file?: File, options?: Record<string, string>, problem?: Error} | undefined}
 */
export function useHeld(query) {
  const given = new URLSearchParams(query);
  const id = Number(given.get("job"));
  const [held, setHeld] = useState();
  const read = async () => {
    const job = await get(`/v1/jobs/${id}`);
    const content = await call("GET", `/v1/jobs/${id}/document`, { slow: true, read: (/** @type {Response} */ answer) => answer.blob() });
    const cure = Object.fromEntries(new URLSearchParams(given.get("cure") ?? ""));
    return { job, file: new File([content], plain(jobName(job))), options: { ...job.options, copies: String(job.copies), ...cure } };
  };
  useEffect(() => {
    if (id) read().then(setHeld, (problem) => setHeld({ problem }));
  }, [id]);
  return id ? held : {};
}
