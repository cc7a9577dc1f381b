// What stands in the place of a question that is over: who answered it, and what its job does now.

import { readLines } from "../audit/lines.js";
import { aboutUnits, holdUp, stateOf } from "../jobs/job-words.js";
import { useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { versionOfLines } from "../lib/report.js";
import { call, mayAnswer } from "../lib/server.js";
import { printers } from "../lib/watch.js";
import { doubtOf, nameBesidePlace, total, unitOf } from "../lib/words.js";
import { distinctName } from "./doubt-facts.js";

/** @typedef {Record<string, any>} Job */
/** @typedef {Partial<import("./doubt-count.js").Answer>} Answer It is empty for a cancel. */

/** @param {string} path */
const getLines = (path) => call("GET", path, { read: readLines });

/**
 * Says who has ended a doubt, or else the job's last one.
 * @param {Record<string, any>[]} lines
 * @param {number} [doubt] Its id.
 */
function whoAnswered(lines, doubt) {
  const began = doubt ? lines.findIndex((line) => line.doubt?.id === doubt) : lines.findLastIndex((line) => line.doubt);
  const line = began >= 0 && lines.slice(began).find(({ type }) => type === "resolve" || type === "cancel");
  return line ? t("doubt.over", { kind: line.type, who: line.by_name || line.by || t("doubt.somebody") }) : t("doubt.over");
}

/**
 * Says what has come of the user's own answer.
 * @param {Job} job
 * @param {Answer} answer
 */
function outcomeOf(job, { came_out, next = Number(came_out) + 1 }) {
  const name = { job: distinctName(job) };
  if (job.state === "canceled") return t("job.stopped", { kind: "cancel", ...name });
  if (job.ended) return t("doubt.ended", name);
  if (job.reason === "in-doubt" || !(next <= total(job))) return t("doubt.saved", name);
  const prints = job.state === "processing" && !holdUp(printers.value.get(job.prints_at ?? job.printer));
  return prints ? t("units.printNow", aboutUnits(job, next, total(job))) : t("doubt.restWaits", name);
}

/**
 * "Tubes: Waiting, printer is paused. Labels, Ward 4."
 * @param {{job: Job}} props
 */
function Whereabouts({ job }) {
  const own = printers.value.get(job.printer);
  const at = (job.state === "pending" && !job.reserved ? own : job)?.prints_at ?? job.printer;
  const p = printers.value.get(at);
  const [state, place] = [stateOf(job, p).slice(1), [nameBesidePlace(p) || at, p?.location]].map((parts) => parts.filter(Boolean).join(", "));
  return html`<p>${t("doubt.whereabouts", { job: html`<a href=${`#/jobs/${job.id}`}>${distinctName(job)}</a>`, state, place })}</p>`;
}

/** @param {{id: number}} props */
function OneOfGroup({ id }) {
  const { data: job } = useFetched(`/v1/jobs/${id}`);
  return job && html`<${Whereabouts} job=${job}/>`;
}

/** @param {{id: number, asked?: Job, group?: Job[], own?: Answer}} props asked is the job as the question showed it, and own the user's answer. */
export function Settled({ id, asked, group = [], own }) {
  const { data: job } = useFetched(`/v1/jobs/${id}`);
  const { data: lines = [] } = useFetched(!own && job && mayAnswer(job) ? `/v1/jobs/${id}/events` : null, getLines, 1000, versionOfLines(job));
  if (group.length > 1)
    return html`<h1>${own ? t("together.now") : whoAnswered(lines, asked?.in_doubt.id)}</h1>${group.map((j) => html`<${OneOfGroup} key=${j.id} id=${j.id}/>`)}`;
  const spoiled = asked && Number(own?.came_out) < doubtOf(asked).to;
  return html`<h1>${own ? outcomeOf(job ?? asked, own) : whoAnswered(lines, asked?.in_doubt.id)}</h1>
    ${job && html`<${Whereabouts} job=${job}/>`}
    ${spoiled && html`<p>${t("doubt.discard", { kind: unitOf(asked) })} ${own?.partial === "reprint" && t("doubt.batchTwice")}</p>`}`;
}
