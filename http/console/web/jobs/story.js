// Turns the log's lines about a job into what happened, for people.

import { aboutUnits, outputOf } from "./job-words.js";
import { isByPerson, remarksOf } from "../audit/lines.js";
import { t } from "../lib/messages.js";
import { answerOf, toldOf } from "./story-lines.js";
import { waitOf } from "./story-wait.js";
import { doubtOf, failureOf, outOf, total, unitName, upper } from "../lib/words.js";

/** Whether a line says that somebody got the job's document, on the screen or on paper. That also happens after its end. */
export const isReading = (job, line) => line.type === "document-read" || line.type === "reprint" && line.of === job.id;

/** Leaves out the reason that a server records, in English, when it shows an operator a page that is in doubt. */
export const withoutAutomaticReason = (line) => (line.type === "document-read" && /^\W?page \d+ may be in doubt\W?$/.test(line.why) ? { ...line, why: undefined } : line);

/** Leaves out a reading that repeats the line before it. Looking at three pages writes three lines. */
const withoutRepeats = (lines) => lines.map(withoutAutomaticReason).filter((line, i, all) => line.type !== "document-read" || ["type", "by", "for", "why"].some((field) => line[field] !== all[i - 1]?.[field]));

const eventOf = (job, line, rest) => ({ key: line.seq, time: line.time, what: toldOf(line, job), note: upper(remarksOf(line)), is: "person", ...rest });

const says = (kind, values) => t("story", { kind, ...values });
const named = (about) => ({ ...about, units: t("units.name", about) });
const cameOut = (job, from, to) => t(outputOf(job) === "printed" ? "story.printed" : "story.sent", named(aboutUnits(job, from, to)));

/** Converts a number of the API's units. Where labels have quantities, the lines say it themselves. */
const counted = (job, units) => Math.max(units - (job.progress?.left_out ?? 0), 0);

/**
 * Adds to a job what only its lines know. unseen says that an answer has completed it without saying what came out: before cluster
 * version 13, "Do not print the rest" did that. Then only what was out before counts as printed.
 */
export function withProgress(found, lines) {
  const job = found.from_log ? fromLog(found, lines) : found;
  const [last, before] = lines.filter((line) => line.job === job.id && ["printed", "done", "doubt", "resume", "resolve"].includes(line.type)).reverse();
  if (last?.type !== "resolve" || last.answer || last.state !== "completed") return job;
  const out = before?.printed ?? 0;
  return { ...job, unseen: true, printed: out, progress: job.progress && { ...job.progress, out } };
}

/** Adds to a job that only the log knows how long it was, and how far it came. */
function fromLog(job, lines) {
  const last = (field) => lines.findLast((line) => line.job === job.id && line[field] !== undefined && !["intent", "remote", "usage"].includes(line.type));
  const sized = last("units"), units = sized?.units || job.pages || 1, copies = job.copies || 1;
  const printed = job.state === "completed" ? units * copies : last("printed")?.printed ?? 0;
  const out = last("out")?.out, unit = /escpos|star/.test(job.format) ? "receipt" : "label";
  const progress = out === undefined ? undefined : { unit, out, total: job.state === "completed" ? out : Math.max(out, (job.pages || units) * copies) };
  return { ...job, units, copies, printed, progress, reordered: sized?.type === "plan" && units !== job.pages };
}

/**
 * Returns the events in their order: {what, more, note, time, is, pages, state, doubt}. pages are the first and the last unit
 * that came out then; they keep their state if the job begins again. Those that are still to come are in the last event.
 */
export function storyOf(job, allLines) {
  if (job.checks_device) return storyOfCheck(job, allLines);
  const isLater = (line) => isReading(job, line) && new Date(line.time) >= new Date(job.ended);
  const lines = withoutRepeats(allLines.filter((line) => !isLater(line))), later = withoutRepeats(allLines.filter(isLater));
  const events = [], all = total(job);
  let out = 0, began = null, leader = null, lastDoubt = null;
  const outIn = (line) => line.out ?? counted(job, line.printed);
  const add = (line, rest) => events.push(eventOf(job, line, rest));
  const printed = (line) => { // a page is out: it belongs to the run that is going on
    if (!(outIn(line) > out)) return;
    began ??= { line, from: out + 1 };
    out = outIn(line);
  };
  const close = () => {
    if (began) events.push({ key: `from ${began.line.seq}`, time: began.line.time, what: cameOut(job, began.from, out), pages: [began.from, out], state: outputOf(job) });
    began = null;
  };
  for (const line of lines) {
    if (["submit", "create", "reprint", "part"].includes(line.type) && line.job === job.id) add(line, { is: undefined });
    else if (["printed", "done", "doubt", "recall"].includes(line.type)) printed(line);
    else if (line.type === "start") {
      leader = line.term;
      const from = line.out ?? counted(job, line.from ?? out);
      if (from < out) close(); // it prints again
      out = Math.min(from, out);
    } else if (line.type === "resume" && leader && line.term !== leader) {
      printed(line);
      close();
      leader = line.term;
      add(line, { what: says("failover"), is: "server", note: tookOver(job, line, out) });
    } else if (line.type === "resolve") {
      close();
      const seen = Math.min(line.came_out ?? 0, outIn(line)), pages = seen > out ? [out + 1, seen] : undefined;
      add(line, { more: answerOf(line, job), pages, state: "printed", gap: line.partial === "skip" });
      out = job.unseen && line.state === "completed" ? outOf(job) : outIn(line);
    } else if (line.type === "job-restored") {
      close();
      add(line, { is: "server" });
    } else if (actions.includes(line.type) || isByPerson(line) && line.type !== "attach") {
      close();
      add(line);
    }
    if (line.doubt && line.doubt.id !== lastDoubt && !isOpen(job, line.doubt)) {
      close();
      lastDoubt = line.doubt.id;
      events.push(pastDoubt(job, line));
    }
  }
  if (lines.length) printed({ ...lines.at(-1), out: outOf(job) }); // the job may have been read after its lines
  if (job.state === "pending") close();
  out = job.state === "pending" ? outOf(job) : Math.max(out, outOf(job));
  if (!lines.length) events.push({ key: "sent", time: job.submitted.time, what: says("submitted") }, ...(out ? [{ key: "out", time: job.began, what: cameOut(job, 1, out), pages: [1, out] }] : []));
  return [...finish(job, events, began, out, all), ...later.map((line) => eventOf(job, line))];
}

/** A check of a printer has no pages. It is started, perhaps canceled, and ends. */
function storyOfCheck(job, lines) {
  const events = lines.filter((line) => line.type === "check" || line.type === "cancel").map((line) => eventOf(job, line));
  return [...events, { key: "now", time: job.ended, is: "now", what: t("story.check", { kind: job.state }), note: job.failure && failureOf(job) }];
}

/** These belong to the story even if their line names nobody. */
const actions = ["hold", "release", "cancel", "move", "step-aside", "job-set", "job-reordered"];

/** Whether a doubt still waits for its answer. The last event asks for that. */
const isOpen = (job, doubt) => job.state === "held" && job.in_doubt?.id === doubt.id;

function pastDoubt(job, line) {
  const { copy, from: first, last = job.units * job.copies } = line.doubt;
  const { from, to } = doubtOf({ ...job, in_doubt: { at_least: counted(job, (copy - 1) * job.units + first - 1), at_most: counted(job, last), ...line.doubt } });
  return { key: `doubt ${line.seq}`, time: line.time, what: t("story.doubt", named(aboutUnits(job, from, to))), is: "doubt" };
}

/** The last event has what is still to come, and is where the job is now. */
function* finish(job, events, began, out, all) {
  yield* events;
  const ended = ["completed", "canceled", "aborted"].includes(job.state);
  if (began && (ended || job.state === "held")) yield { key: "run", time: began.line.time, what: cameOut(job, began.from, out), pages: [began.from, out] };
  const from = began && job.state !== "held" ? began.from : out + 1;
  if (job.reason === "in-doubt" && job.state === "held") yield { key: "doubt", is: "now", doubt: true, pages: [out + 1, all] };
  else if (ended) yield { key: "end", time: job.ended, is: "now", what: says(ending(job, events)), pages: out < all ? [out + 1, all] : undefined, note: comfort(job, events) };
  else if (job.state === "processing") yield { key: "now", time: began?.line.time, is: "now", what: from > 1 ? says("follows", { unit: unitName(job, from) }) : says("printing"), pages: [from, all] };
  else yield { key: "now", is: "now", pages: job.state === "stopped" ? [from, all] : out < all ? [out + 1, all] : undefined, ...waitOf(job) };
}

/** How a job has ended, as a variant of the message "story". */
function ending(job, events) {
  if (job.state === "canceled") return job.reason === "job-release-expired" ? "unreleased" : "canceled";
  if (job.state === "aborted") return job.reason === "job-ttl-expired" ? "expired" : "failed";
  if (job.unseen) return "unseen";
  if (events.some((event) => event.gap)) return `${outputOf(job)} partly`;
  if (job.in_doubt) return "doubtful";
  return job.reason === "job-completed-with-warnings" ? "incomplete" : outputOf(job);
}

function tookOver(job, line, out) {
  const next = unitName(job, Math.min(out + 1, total(job)));
  if (line.outcome === "in-doubt" || line.doubt) return says("onItsWay", { unit: next });
  return out ? says("continued", { unit: next }) : "";
}

/** What people want to know at the end, above all after an accident. Whatever is printed twice takes a second attempt. */
function comfort(job, events) {
  if (job.state === "completed" && outputOf(job) === "sent") return says("unconfirmed");
  const once = job.state === "completed" && job.attempts?.length === 1 && !events.some((event) => event.is === "doubt");
  return once && events.some((event) => event.is === "server") && says("once");
}
