// The question before a job continues that was stopped at a printer that confirms nothing.

import { GoTo, keyAndTime } from "../doubt/doubt-facts.js";
import { chosen } from "../lib/chosen.js";
import { attempt, confirmed, say } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { inRow, t } from "../lib/messages.js";
import { get, owns, post } from "../lib/server.js";
import { jobName, outOf, total, unitOf } from "../lib/words.js";
import { needsCount } from "./job-words.js";
import { large, Sheet } from "./sheet.js";

/** @typedef {Record<string, any>} Job */

/**
 * Whether a release would continue the job after pages that may be missing.
 * @param {Job} job
 */
export const isUnconfirmed = (job) =>
  job.state === "held" &&
  !job.release_by &&
  (job.restored ? needsCount(job) : job.warnings?.some((/** @type {{code: string}} */ w) => w.code === "pages-unconfirmed"));

/**
 * Asks what to do with an indivisible batch that a count ends in.
 * @param {Job} job
 */
export const askPartial = (job) =>
  chosen({
    title: t("doubt.inBatch", { job: jobName(job) }),
    yes: t("doubt.answer"),
    choices: [
      ["reprint", t("doubt.batchAgain")],
      ["skip", t("doubt.batchSkip")],
    ],
  });

/**
 * Asks how much of a held job has printed, and continues it from there. Returns whether the question was answered.
 * @param {Job} job
 */
export async function releaseFromCount(job) {
  const about = { kind: unitOf(job), job: jobName(job) };
  const form = await confirmed({
    title: t("recount.title", about),
    text: t(job.restored ? "recount.restored" : "recount.why", {
      which: keyAndTime(job),
      sent: t("recount.sent", { ...about, out: outOf(job), all: total(job) }),
    }),
    fields: html`<p><${GoTo} job=${job}/></p>
      ${owns(job) && html`<p class="asked"><${Sheet} job=${job} unit=${1} state="printed" width=${large} style="max-width: calc(22vh * var(--shape))" noted/></p>`}
      <label class="field asked"><span>${t("recount.field", about)}</span><input name="came_out" type="number" min="0" max=${job.restored ? total(job) : outOf(job)} inputmode="numeric" required/>
      <small>${inRow(t("recount.wait"), t("recount.how", about))}</small></label>`,
    yes: t("recount.yes"),
    no: t("ask.no", { kind: "held" }),
  });
  if (!form) return false;
  const came_out = Number(form.get("came_out"));
  const path = `/v1/jobs/${job.id}`;
  return attempt("released", async () => {
    const now = await get(path);
    if (now.attempts?.at(-1).number !== job.attempts?.at(-1).number) return say(t("done", { ...about, kind: "overtaken" }));
    const next = await post(`${path}/resolve`, { came_out }).catch(async (/** @type {{code: string}} */ problem) => {
      if (problem.code !== "indivisible") throw problem;
      const partial = await askPartial(job);
      return partial && post(`${path}/resolve`, { came_out, partial });
    });
    if (next)
      say(
        t("done", {
          ...about,
          kind: next.state === "completed" ? "complete" : "continues",
          unit: t("unit.name", { kind: about.kind === "document" ? "copy" : about.kind, number: outOf(next) + 1 }),
        }),
      );
  });
}

/**
 * Moves a job. If its printer confirms nothing, the job first asks how much has printed.
 * @param {Job} job
 * @param {object} body
 */
export const moveAndAsk = (job, body) => post(`/v1/jobs/${job.id}/move`, { ...body, ask: true });
