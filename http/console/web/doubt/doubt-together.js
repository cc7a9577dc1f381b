// The question about jobs that were in the printer together: which of them are there? Any may be missing, so a count would not do.

import { useState } from "preact/hooks";
import { secondsOf } from "../jobs/job-kept.js";
import { large, Sheet } from "../jobs/sheet.js";
import { earliest } from "../lib/clock.js";
import { attempt } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { aboutUnit, accident, jobName, unitOf } from "../lib/words.js";
import { Answers, usePending } from "./doubt-answers.js";
import { distinctName, EndsHold, GoTo, keyAndTime } from "./doubt-facts.js";
import { LabelName, nameOf } from "./doubt-names.js";

/** @typedef {Record<string, any>} Job */

/**
 * The warning that any part of a rendered sheet may be missing, after a space. It is empty if the job's accident says so.
 * @param {Job} job
 */
export function tornAdvice(job) {
  const rendered = job.per_sheet > 0 && ["page", "sheet"].includes(unitOf(job));
  return rendered && job.in_doubt.code !== "page-torn" ? ` ${t("doubt.mayLack")}` : "";
}

/**
 * Those of the open questions that are asked with a job's, in the order of their paper.
 * @param {Job} job
 * @param {Job[]} open
 * @returns {Job[]}
 */
export function groupOf(job, open) {
  const { together } = job.in_doubt;
  return together?.flatMap((/** @type {number} */ id) => open.filter((j) => j.id === id && String(j.in_doubt.together) === String(together))) ?? [job];
}

/**
 * Whether a job's time to live is over. A missing job of a group then ends without printing.
 * @param {Job} job
 */
const hasExpired = (job) => job.ttl && earliest() >= Date.parse(job.submitted.time) + 1000 * secondsOf(job.ttl);

/** @param {{group: Job[], answer: (job: Job, answer: {came_out: number}) => Promise<void>}} props */
export function AskTogether({ group, answer }) {
  const [there, setThere] = useState({});
  const [texts, setTexts] = useState({});
  /** @param {Job} job */
  const named = (job) => {
    const { differs, shared } = nameOf(texts, job.id);
    return [distinctName(job), differs || shared].filter(Boolean).join(": ");
  };
  const pending = usePending(() =>
    attempt("answered", async () => {
      const sent = [];
      for (const job of group) {
        sent.push(answer(job, { came_out: there[job.id] ? 1 : 0 }));
        // In turn, so that reprints keep their order. A page that is being closed would send only the first.
        if (!pending.leaving.current) await sent.at(-1);
      }
      await Promise.all(sent);
    }),
  );
  /** @param {Job} job */
  const tick = (job) => {
    pending.takeBack();
    setThere((/** @type {Record<number, boolean>} */ before) => ({ ...before, [job.id]: !before[job.id] }));
  };
  const [first] = group;
  const kind = unitOf(first);
  const missing = group.filter((job) => !there[job.id]);
  const reprints = missing.filter((job) => !hasExpired(job));
  const again = reprints.length
    ? t("together.again", { jobs: reprints.map(named).join(reprints.some((job) => texts[job.id]) ? "; " : ", ") })
    : t("together.nothing");
  const does = `${t("together.count", { n: group.length - missing.length, all: group.length })}. ${again}.`;
  const title = t(reprints.length ? "together.print" : "doubt.finish", { n: reprints.length });
  const twins = new Set(group.map((job) => job.sha256 || job.bytes)).size < group.length; // not everybody may see the hash
  const cleared = group.find((job) => job.in_doubt.code === "labels-cleared");
  return html`<article class="ask">
    <div class="q1">
      <h1><span>${cleared ? accident(cleared) : t("together.why")}</span>${t("together.tick", { kind })}</h1>
      <p><${GoTo} job=${first}/> ${t("together.how")} ${twins && t("together.twins")}${" "}
        ${kind === "label" && t("doubt.strip")} ${t("doubt.discard", { kind })}
        <b>${group.map(tornAdvice).find(Boolean)}</b></p>
      <${EndsHold} jobs=${group}/>
    </div>
    <ol class="evidence together">${group.map(
      (job) => html`<li key=${job.id}><label><span class="check">
        <input type="checkbox" checked=${Boolean(there[job.id])} disabled=${pending.pressed !== null && pending.left === 0} onChange=${() => tick(job)}/>
        <span><b>${jobName(job)}</b> (${keyAndTime(job)})<${LabelName} ...${nameOf(texts, job.id)}/>
          <span>${t(there[job.id] ? "together.ticked" : reprints.includes(job) ? "together.unticked" : "together.expired")}</span></span></span>
        <span class="picture">${job.in_doubt.code === "page-torn" && html`<span>${accident(job)}</span>`}
          <${Sheet} job=${job} unit=${1} state="printed" width=${large} noted label=${t("doubt.picture", aboutUnit(job, 1))}
            onText=${(/** @type {string[]} */ fields) => setTexts((/** @type {object} */ before) => ({ ...before, [job.id]: fields }))}/></span></label></li>`,
    )}</ol>
    <div class="answers"><${Answers} pending=${pending} answers=${[{ title, does, torn: missing.length > 0 }]}/></div>
  </article>`;
}
