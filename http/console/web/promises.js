// What printq can promise on a device, and what it knows of a job's paper.

import { t } from "./messages.js";
import { outOf, total } from "./words.js";

/** By the keyword of a promise. @type {Record<string, string>} */
const promises = {
  exact: "Every page is confirmed, even if a server fails.",
  counted: "Pages are confirmed by its counter, and are in doubt only if that cannot tell.",
  "whole-job":
    "Whole jobs are confirmed, and one is in doubt only if the printer forgets it. Behind LPrint or CUPS, and at a Zebra, jobs are usually only sent.",
  confirmed: "Each page is confirmed, but after a failure the last ones are in doubt.",
  relayed: "Pages are only sent, each of them once, by the agent beside it.",
  watched: "It says when it cannot print, but pages are only sent, and after a failure the last ones are in doubt.",
  sent: "Pages are only sent, and after a failure the last ones are in doubt.",
};

/**
 * @param {string} keyword
 * @returns {string | undefined}
 */
export const promiseOf = (keyword) => promises[keyword];

/**
 * Describes a job's output. "Confirmed" alone would suggest that all of a held or canceled job has printed.
 * @param {Record<string, any>} job
 * @returns {string | undefined}
 */
export function outputInWords(job) {
  if (job.output !== "confirmed" && job.output !== "sent") return undefined;
  const whole = job.output === "sent" || job.state === "completed";
  return t("job.output", { kind: whole ? job.output : job.from_log ? "partly" : "counted", out: outOf(job), all: total(job) });
}

/**
 * Describes a device's last printer check.
 * @param {{ result: string, time?: string, problems?: string[] }} check
 * @returns {string}
 */
export function checkInWords({ result, time, problems }) {
  if (!time) return "never run";
  const day = new Date(time).toLocaleDateString("en-GB", { dateStyle: "medium" });
  return problems ? `found problems on ${day} (${problems.join(", ")})` : `${result} on ${day}`;
}
