// The last event in the story of a job that waits.

import { lower } from "../lib/english.js";
import { inRow, t, untranslated } from "../lib/messages.js";
import { printers, titleOf } from "../lib/watch.js";
import { clock, failureOf, outOf, sentence } from "../lib/words.js";
import { causeOf, findingOf, holdUp, resumption, stopOf } from "./job-words.js";
import { nextStepOf } from "./next-step.js";
import { isUnconfirmed } from "./unconfirmed.js";

/** @typedef {Record<string, any>} Job */
/** @typedef {Record<string, any>} Printer */

/** @type {(kind: string, values?: object) => string} */
const says = (kind, values) => t("story.wait", { kind, ...values });

/**
 * Returns the event's words, as storyOf describes them.
 * @param {Job} job
 */
export function waitOf(job) {
  const p = printers.value.get(job.printer);
  if (job.state === "stopped") return stopped(job, p);
  if (job.state === "held") return held(job);
  if (job.waits_for) return { is: "ahead", what: says("job", { id: String(job.waits_for) }), more: says("jobWhy"), note: nextStepOf(job) };
  if (holdUp(p)) return { what: says("printer"), ...because(job, holdUp(p)) };
  return { is: "ahead", what: says(job.wait_cause === "turn" ? "turn" : "cause", { cause: causeOf(job) }), note: nextStepOf(job) };
}

/** @param {Job} job */
function held(job) {
  const what = says("heldBecause");
  if (job.failure) return { what, more: failureOf(job), note: afterFailure(job) };
  if (job.restored) return { what, more: findingOf(job)[1] };
  switch (job.wait_cause) {
    case "possible-duplicate":
      return { what, more: says("duplicate", { id: String(job.duplicate_of) }), note: nextStepOf(job) };
    case "incoming":
      return { is: "ahead", what: says("incoming"), pages: undefined };
    case "held-until":
      return { is: "ahead", what: says("until", { time: clock(job.hold_until) }), note: says("untilThen") };
    case "held":
    case "owner":
      if (isUnconfirmed(job)) return { is: "ahead", what: says("held"), note: says("asks") };
      return { is: "ahead", what: says("held"), note: outOf(job) > 0 && says("resumes", { from: resumption(job) }) };
  }
  return { is: "ahead", what, more: sentence(causeOf(job)), note: nextStepOf(job) };
}

/** @param {Job} job */
function afterFailure(job) {
  if (!job.remedies) return job.waits && untranslated(job.waits);
  if (job.wait_cause === "misprint") return says("anyway", { from: resumption(job) });
  if (job.remedies.includes("release")) return says("retries", { from: resumption(job) });
  return job.remedies.includes("start-over") ? says("startOver") : inRow(says("futile"), nextStepOf(job));
}

/**
 * @param {Job} job
 * @param {Printer} [p]
 */
function stopped(job, p) {
  if (job.stopping) {
    const note = inRow(p && `${stopOf(job, p)[0]}.`, p && stopOf(job, p)[1], t("story.ifBroken", { kind: job.stopping }));
    return { what: t("story.notYet", { kind: job.stopping }), more: says("report"), note };
  }
  if (job.wait_cause === "expired") return { what: says("expired"), more: says("expires") };
  return { what: says("stopped"), ...because(job, p && stopOf(job, p)) };
}

/**
 * The part of an event that says what is wrong with the printer, and what to do.
 * @param {Job} job
 * @param {string[]} [trouble]
 */
const because = (job, trouble) =>
  trouble && { more: `${t("release.trouble", { printer: titleOf(job.prints_at ?? job.printer), trouble: lower(trouble[0]) })}.`, note: trouble[1] };
