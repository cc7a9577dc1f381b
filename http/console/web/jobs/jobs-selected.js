// The actions on the jobs that are selected in a list.

import { useRef } from "preact/hooks";
import { attempt, confirmed, failure, say } from "../lib/dialog.js";
import { lower } from "../lib/english.js";
import { html } from "../lib/html.js";
import { Icon } from "../lib/icons.js";
import { inRow, t } from "../lib/messages.js";
import { jobName } from "../lib/words.js";
import { afterMove, askMove, cancel, extentOf, hold, jobActions, labelOf, mayPrintTwice, move, notYet, obstacle, release } from "./actions.js";
import { lengthOf, reasonFor, reprint } from "./job-reprint.js";
import { postForJobs } from "./jobs-together.js";
import { sayUntilStopped } from "./stopping.js";
import { isUnconfirmed, releaseFromCount } from "./unconfirmed.js";

/** @typedef {any} Job */

/** @param {string} kind */
const says = (kind) => t("list", { kind });

/**
 * Acts on one job as its page does, and on several at once after one question.
 * @param {Job[]} jobs
 * @param {Function} act One of jobActions.
 * @returns {Promise<unknown>}
 */
export async function actOn(jobs, act) {
  const verb = String(jobActions.find(([, , does]) => does === act)?.[1]);
  const able = jobs.filter((job) => !obstacle(job, verb));
  if (!able.length && jobs.length) return say(`${obstacle(jobs[0], verb)}.`);
  if (verb === "release" && able.some(isUnconfirmed)) {
    for (const job of able.filter(isUnconfirmed)) if (!(await releaseFromCount(job))) return;
    return actOn(
      able.filter((job) => !isUnconfirmed(job)),
      act,
    );
  }
  if (able.length < 2) return able.length && act(able[0]);
  const twice = verb === "release" && able.some(mayPrintTwice) ? says("twice") : "";
  const text = verb === "cancel" ? says("dropped") : twice;
  const about = { kind: verb, n: able.length },
    asked = {
      title: t("bulk.title", about),
      text,
      content: extentOf(able, verb === "cancel" ? "drop" : "print", verb === "reprint" ? lengthOf : undefined),
      fields: verb === "reprint" && reasonFor(able),
      yes: t("bulk.yes", about),
      no: verb === "cancel" ? says("keep") : undefined,
    };
  const form = verb === "hold" || verb === "move" ? new FormData() : await confirmed(asked);
  const to = verb === "move" ? await askMove(able, asked) : undefined;
  if (!form || to === null) return;
  const done = { hold: "held", release: "released", move: "moved", reprint: "sent" }[verb] ?? "canceled";
  await attempt(done, async () => {
    const results = await postForJobs(verb, able, to ? { to: to.printer, start_over: to.start_over, ask: true } : Object.fromEntries(form));
    const changed = results.flatMap((result) => result.job ?? []),
      problems = results.flatMap((result) => result.problem ?? []);
    if (!changed.length) throw problems[0];
    const news = inRow(report(verb, done, changed, problems), to && afterMove(changed, to.printer));
    sayUntilStopped(
      news,
      changed.filter((job) => job.stopping),
      (left) => report(verb, done, left, problems),
    );
  });
}

/**
 * Says how many jobs are done, how many have to stop first, and how many were refused.
 * @param {string} verb
 * @param {string} done
 * @param {Job[]} changed
 * @param {Error[]} problems
 */
function report(verb, done, changed, problems) {
  const waiting = changed.filter((job) => job.stopping),
    finished = changed.length - waiting.length;
  const [what, advice] = problems.length ? failure(problems[0], done) : [];
  return inRow(
    finished > 0 && t(finished === 1 ? "bulk.doneOne" : "bulk.done", { kind: verb, n: finished }),
    waiting.length === 1 && notYet(waiting[0]),
    waiting.length > 1 && inRow(t("bulk.notYet", { kind: verb, n: waiting.length }), says("reports")),
    what && t("bulk.failed", { n: problems.length, what: lower(what), advice }),
  );
}

/** @param {{jobs: Job[], none: () => void}} props */
export function Bulk({ jobs, none }) {
  const only = jobs.length === 1 && !jobs[0].from_log ? jobs[0] : undefined;
  /** @param {string} verb */
  const isPossible = (verb) => jobs.some((job) => !obstacle(job, verb));
  const seen = useRef(new Set()).current; // a button stays in its place, or another one would move under the pointer
  /** @type {[string, Function, string][]} */
  const all = [
    ["hold", hold, "h"],
    ["release", release, "r"],
    ["move", move, "m"],
    ["cancel", cancel, "c"],
  ];
  for (const [verb] of all) if (isPossible(verb)) seen.add(verb);
  if (seen.has("hold") || seen.has("release")) seen.add("hold").add("release");
  const offered = all.filter(([verb]) => seen.has(verb));
  return html`<div class="bulk" role="toolbar" aria-label=${says("selected")}><b>${t("bulk.selected", { n: jobs.length })}${only && ` · ${jobName(only)}`}</b>
    ${offered.map(([verb, act, key]) => html`<button class="btn" type="button" aria-disabled=${!isPossible(verb) || undefined} onClick=${() => isPossible(verb) && actOn(jobs, act)}>${verb === "cancel" ? t("bulk.cancel", { n: jobs.length }) : labelOf(verb)} <kbd>${key}</kbd></button>`)}
    ${jobs.every((job) => !job.from_log) && isPossible("reprint") && html`<button class="btn" type="button" onClick=${() => actOn(jobs, reprint)}>${labelOf("reprint")}</button>`}
    <button class="btn bare" type="button" aria-label=${says("selectNone")} onClick=${none}><${Icon} name="close"/></button></div>`;
}
