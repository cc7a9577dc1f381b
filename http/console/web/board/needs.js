// A printer's alarms about jobs that need a person, in the words of the board.

import { inRow, t } from "../lib/messages.js";
import { may } from "../lib/server.js";
import { titleOf } from "../lib/watch.js";
import { isAway, trouble } from "../lib/words.js";

/** @typedef {{cause: string, jobs: number, job: number}} Need */
/** @typedef {{needs_person?: Need[], own_reason?: string, paused_by?: string, state: string}} Printer */

/**
 * @param {Printer | undefined} p
 * @param {string} cause
 */
export const needOf = (p, cause) => p?.needs_person?.find((need) => need.cause === cause);

/**
 * Why a printer does not print, and what this user can do about it.
 * @param {Printer & {name: string, reason?: string, never_answered?: boolean}} p
 * @returns {[string, any]}
 */
export function troubleFor(p) {
  const [what, remedy] = trouble(p);
  if (isAway(p) && p.never_answered) {
    return [what, t("remedy.never", { kind: may("admin", p.name) ? "admin" : "other", remedy })];
  }
  if (p.reason === "reserved-for-job" && !may("operate", p.name)) return [what, t("remedy", { kind: "askSender" })];
  return [what, remedy];
}

/**
 * What is wrong, and what to do. The page of the first job says more.
 * @param {Printer} p
 * @param {Need} need
 * @returns {[string, any]}
 */
export function needInWords(p, { cause, jobs, job }) {
  const about = { n: jobs, who: jobs === 1 ? t("job.name", { id: String(job) }) : t("count.jobs", { n: jobs }) };
  const step = t("need.step", { kind: cause });
  switch (cause) {
    case "in-doubt":
      return [t("need.doubt", about), step];
    case "failed":
      return [t("need.failed", about), step];
    case "restored":
      return [t("need.held", about), step];
    case "possible-duplicate":
      return [t("need.twice", about), step];
    case "cannot-stop":
      return [t("need.stuck", about), p.state === "stopped" ? inRow(`${trouble(p)[0]}.`, trouble(p)[1], step) : step];
    case "printer-stopped":
      return p.own_reason ? trouble({ ...p, reason: p.own_reason, detail: "" }) : [t("need.stopped", about), step];
    case "no-device":
      return trouble(p);
  }
  if (p.paused_by) return [t("need.paused", { printer: titleOf(p.paused_by) }), t("need.step", { kind: "paused" })];
  return [t("need.stopped", about), step];
}
