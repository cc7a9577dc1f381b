// What printq can promise on a device, and what it knows of a job's paper.

import { t, untranslated } from "../lib/messages.js";
import { day } from "../lib/report.js";
import { outOf, total } from "../lib/words.js";

/**
 * @param {string} kind The keyword of a promise.
 * @param {string} [language]
 * @returns {string}
 */
export const promiseOf = (kind, language) => t("promise", { kind }, language);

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
 */
export function checkInWords({ result, time, problems }) {
  const kind = time ? problems && "problems" : "never";
  return t("printer.check", { kind, day: time && day(time), result: untranslated(result), problems: untranslated(problems?.join(", ") ?? "") });
}
