// A printer's alarms about jobs that need a person, in the words of the board.

import { may } from "./server.js";
import { titleOf } from "./watch.js";
import { count, isAway, trouble } from "./words.js";

/** @typedef {{cause: string, jobs: number, job: number}} Need */
/** @typedef {{needs_person?: Need[], paused_by?: string, state: string}} Printer */

/**
 * @param {Printer | undefined} p
 * @param {string} cause
 */
export const needOf = (p, cause) => p?.needs_person?.find((need) => need.cause === cause);

/**
 * Whether nothing is heard of the printer.
 * @param {Printer & {waits_for_site?: object, reason?: string}} p
 */
export const isSilent = (p) => isAway(p) || Boolean(p.waits_for_site) || p.reason === "no-server";

/**
 * Why a printer does not print, and what this user can do about it.
 * @param {Printer & {name: string, reason?: string, never_answered?: boolean}} p
 * @returns {[string, string]}
 */
export function troubleFor(p) {
  const [what, remedy] = trouble(p);
  if (isAway(p) && p.never_answered) {
    return [what, `It has never answered. ${remedy} ${may("admin", p.name) ? "Check" : "An administrator can check"} its address and its type.`];
  }
  if (p.reason === "reserved-for-job" && !may("operate", p.name)) return [what, "That job is partly printed. Ask its sender, or your administrator."];
  return [what, remedy];
}

/**
 * What is wrong, and what to do. The page of the first job says more.
 * @param {Printer} p
 * @param {Need} need
 * @returns {[string, string]}
 */
export function needInWords(p, { cause, jobs, job }) {
  const those = jobs === 1 ? `Job ${job}` : count(jobs, "job");
  const are = `${those} ${jobs === 1 ? "is" : "are"}`;
  switch (cause) {
    case "in-doubt":
      return [`${are} in doubt`, "Look at the paper."];
    case "failed":
      return [`${those} could not be printed`, "Open it to see why."];
    case "restored":
      return [`${are} held`, "The cluster was restored from a backup. Release what has not come out, and cancel the rest."];
    case "possible-duplicate":
      return [`${those} may have been sent twice`, "Cancel it, or release it if both are wanted."];
    case "cannot-stop":
      return [`${are} stuck`, `${p.state === "stopped" ? `${trouble(p).join(". ")} ` : ""}If the printer is broken, open the job and force it to stop.`];
    case "printer-stopped":
      return [`${those} cannot continue`, "Its printer has stopped. Look at its paper, its display and its cable."];
    case "no-device":
      return trouble(p);
  }
  if (p.paused_by) return [`Waiting for ${titleOf(p.paused_by)}`, "Its jobs come out there, and that printer is paused. Resume it, or move the jobs."];
  return [`${those} cannot continue`, "Open it to see why."];
}
