// The one thing to do about a job that is stuck.

import { holdUp, needsCount, stopOf } from "./job-words.js";
import { mayAnswer } from "./server.js";
import { printers } from "./watch.js";

/** @typedef {Record<string, any>} Job */

/**
 * By the cause of waiting.
 * @type {Record<string, string>}
 */
const steps = {
  adoption: "An administrator has to press Adopt the printer, on the printer’s page.",
  clock: "An administrator has to set the servers’ clocks.",
  "possible-duplicate": "Cancel it, or release it if both are wanted.",
};

/** @param {Job} job */
function afterFailure({ reason, remedies = [] }) {
  if (reason === "language-unknown") return "An administrator has to choose the printer’s language.";
  if (remedies.includes("release")) return "Release it to try again.";
  if (remedies.includes("start-over")) return "Start it over.";
  return remedies.includes("move") ? "Move it to another printer." : "Cancel it, and send it again in a form that the printer can print.";
}

/**
 * Returns an English sentence or two. It is empty if the job moves by itself, or is held on purpose.
 * @param {Job} job
 * @returns {string}
 */
export function nextStepOf(job) {
  const p = printers.value.get(job.printer);
  if (job.ended || job.state === "processing") return "";
  if (job.reason === "in-doubt")
    return mayAnswer(job) ? "Look at the paper, and answer." : "Ask an operator of this printer, or your help desk, to look at the paper.";
  if (job.failure) return afterFailure(job);
  if (job.restored) return needsCount(job) ? "Count what came out, and open the job." : "Release it if it has not come out, or else cancel it.";
  if (Object.hasOwn(steps, job.wait_cause)) return steps[job.wait_cause];
  if (job.state === "held") return "";
  if (job.waits_for) return `Open job ${job.waits_for}.`;
  if (job.state === "stopped") return p ? stopOf(p)[1] : "";
  return holdUp(p)?.[1] ?? "";
}
