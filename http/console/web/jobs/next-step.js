// The one thing to do about a job that is stuck.

import { t } from "../lib/messages.js";
import { mayAnswer } from "../lib/server.js";
import { printers } from "../lib/watch.js";
import { holdUp, needsCount, stopOf } from "./job-words.js";

/** @typedef {Record<string, any>} Job */

/** @param {string} kind */
const step = (kind) => t("step", { kind });
/** @param {Job} job */
function afterFailure({ reason, remedies = /** @type {string[]} */ ([]) }) {
  if (reason === "language-unknown") return step("language");
  return step(["release", "start-over", "move"].find((remedy) => remedies.includes(remedy)) ?? "resend");
}

/**
 * Returns a sentence or two. It is empty if the job moves by itself, or is held on purpose.
 * @param {Job} job
 */
export function nextStepOf(job) {
  const p = printers.value.get(job.printer);
  if (job.ended || job.state === "processing") return "";
  if (job.reason === "in-doubt") return step(mayAnswer(job) ? "answer" : "ask");
  if (job.wait_cause === "misprint") return step(job.wait_cause);
  if (job.failure) return afterFailure(job);
  if (job.restored) return step(needsCount(job) ? "count" : "restored");
  if (job.wait_cause === "adoption" || job.wait_cause === "clock") return step(job.wait_cause);
  if (job.wait_cause === "possible-duplicate") return t("need.step", { kind: job.wait_cause });
  if (job.state === "held") return "";
  if (job.waits_for) return t("step", { kind: "open", id: String(job.waits_for) });
  if (job.state === "stopped") return p ? stopOf(job, p)[1] : "";
  return holdUp(p)?.[1] ?? "";
}
