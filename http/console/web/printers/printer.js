// A printer: its queue, settings, devices and supplies.

import { adopt, pause, resume, strangeness } from "../jobs/actions.js";
import { BlankSheet } from "../board/blank-sheet.js";
import { Connect } from "./connect.js";
import { kindOf } from "./devices.js";
import { useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { Key, linkOf, NextStep, Progress, State } from "../jobs/jobs.js";
import { AskLanguage, withoutLanguage } from "./language.js";
import { inEnglish, t } from "../lib/messages.js";
import { troubleFor } from "../board/needs.js";
import { outageInWords } from "../board/outages.js";
import { PauseNotice, RestartNotice } from "./pause-notice.js";
import { testPage } from "./printer-actions.js";
import { isSilent, Side } from "./printer-side.js";
import { summary } from "./printer-summary.js";
import { placeIn } from "../jobs/progress.js";
import { isRedirected } from "../board/triage.js";
import { RedirectButton, RouteNotice } from "./redirect-controls.js";
import { Sender, senderOf } from "../lib/sender.js";
import { may, owns } from "../lib/server.js";
import { Settings } from "./settings.js";
import { Sheet } from "../jobs/sheet.js";
import { isolate } from "../lib/text.js";
import { jobs, printers, titleOf } from "../lib/watch.js";
import { isAway, jobName, nameBesidePlace, nextOf, siteRemedy } from "../lib/words.js";
import { lower } from "../lib/english.js";

const says = (kind, values) => t("printer.page", { kind, ...values });

export function Printer({ id }) {
  const alike = [...printers.value.keys()].filter((other) => other.toLowerCase() === id.toLowerCase()), name = alike.length === 1 ? alike[0] : id;
  const p = printers.value.get(name), path = encodeURIComponent(name);
  const { data } = useFetched(p && `/v1/jobs?printer=${path}&state=pending,held,processing,stopped&limit=100`);
  const { data: settings } = useFetched(p && `/v1/printers/${path}`);
  if (!p) return html`<div class="head"><div><h1>${t("printer.unknown", { name: isolate(name) })}</h1><p><a href="#/">${t("board.allPrinters")}</a></p></div></div>`;
  const operates = may("operate", name);
  return html`<div class="head">
      <div><h1>${nameBesidePlace(p)}</h1><p>${[!nameBesidePlace(p).endsWith(p.location) && p.location, summary(p)].filter(Boolean).join(". ")}.</p></div>
      <div class="btns"><a class="btn" href=${`#/jobs?printer=${path}&state=ended`}>${t("frame.finished")}</a>
        ${may("submit", name) && html`<button class="btn" type="button" onClick=${() => testPage(p)}>${says("test")}</button>`}
        ${strangeness(p) && may("admin", p.to_adopt ?? name) && html`<button class="btn" type="button" onClick=${() => adopt(p)}>${says("adopt")}</button>`}
        ${operates && html`<button class="btn" type="button" onClick=${() => (p.paused ? resume(p) : pause(p))}>${p.paused ? t("pause.resume") : says("pause")}</button>`}
        <${RedirectButton} p=${p}/></div>
    </div>
    <${PauseNotice} p=${p}/><${Advice} p=${p} devices=${settings?.status}/><${RestartNotice} p=${p} devices=${settings?.status}/><${Language} settings=${settings}/><${RouteNotice} p=${p} warnings=${settings?.warnings} jobs=${data?.jobs}/>
    <div class="with-side"><div>
      <section aria-label=${says("queue")}><${Now} p=${p}/>${data && html`<${Queue} jobs=${data.jobs} following=${p.jobs?.slice(1) ?? []}/>`}
        ${data?.cursor && html`<p class="note">${says("newest", { n: data.jobs.length })} <a href=${`#/jobs?printer=${path}`}>${t("list", { kind: "showAll" })}</a></p>`}</section>
      ${settings && (operates || may("admin", name)) && html`<${Settings} p=${p} settings=${settings}/>`}
      ${settings && (may("submit", name) || may("admin", name)) && html`<${Connect} name=${name} settings=${settings}/>`}
    </div>${settings?.status.length > 0 && html`<${Side} p=${p} settings=${settings}/>`}</div>`;
}

/** What to do about a printer that waits for its site or for a job, or that has stopped. */
function Advice({ p, devices = [] }) {
  if (p.waits_for_site) return html`<ul class="rows neighbours"><li><b><mark>${outageInWords(p.waits_for_site)}</mark></b><span>${siteRemedy(p.waits_for_site.state)}</span></li></ul>`;
  const silent = isAway(p) && !p.prints_at && devices.length > 0 && devices.every((d) => !d.class);
  const blocked = p.reason === "reserved-for-job";
  if (!silent && !blocked && (p.state !== "stopped" || p.paused || p.paused_by || p.reason === "restart-needed" && devices.some((d) => d.awaits_restart))) return null;
  const [fault, remedy] = troubleFor({ ...p, never_answered: silent }), kind = silent && kindOf(devices[0].uri);
  const what = isRedirected(p) ? t("release.trouble", { printer: titleOf(p.prints_at), trouble: lower(fault) }) : fault;
  return html`<ul class="rows neighbours"><li><b>${silent ? html`<mark>${t("trouble", { kind: "away" })}</mark>` : blocked ? html`<a href=${`#/jobs/${p.waits_for}`}><mark>${what}</mark></a>` : html`<mark>${what}</mark>`}</b>
    <span>${remedy}${kind && html`<span class="note">${says("setUpAs", { type: inEnglish(`“${kind}”`) })} ${may("admin", p.name) && says("otherType")}</span>`}</span></li></ul>`;
}

/** Says before the first PDF that it would be held. */
const Language = ({ settings }) => settings && withoutLanguage(settings).length > 0 && html`<ul class="rows neighbours"><li><b>${says("noLanguage")}</b>
  <span>${says("noLanguageWhy")}</span><span><${AskLanguage} printer=${settings.name}/></span></li></ul>`;

function Now({ p }) {
  const job = (p.jobs ?? []).map((id) => jobs.value.get(id)).find(Boolean);
  if (!job) return html`<div class=${`now empty-bed bay`} data-state=${isSilent(p) ? "away" : "ready"}><div class="bed"></div></div>`;
  const unit = nextOf(job), stuck = job.state === "stopped"; // then nobody knows of any paper yet
  return html`<div class="now bay" data-state=${isSilent(p) ? "away" : undefined}><div class="bed"><${owns(job) ? Sheet : BlankSheet} key=${unit} job=${job} unit=${unit} state=${stuck ? "none" : "printed"} width=${320}/></div>
    <p class="said"><b><a href=${`#/jobs/${job.id}`}>${jobName(job)}</a></b>${placeIn(job, unit)}${senderOf(job) && says("from", { who: senderOf(job) })}</p></div>`;
}

/** The jobs in the order in which they print. Those that are held have no turn. */
function Queue({ jobs: list, following }) {
  const turn = (job) => (job.state === "pending" ? 1 : job.state === "held" ? 2 : 0);
  const place = (job) => following.indexOf(job.id);
  const waiting = list.filter((job) => turn(job) > 0 || place(job) >= 0).sort((a, b) => turn(a) - turn(b) || place(a) - place(b) || b.priority - a.priority || a.id - b.id);
  if (!waiting.length) return null;
  return html`<table class="stack queue"><thead class="sr"><tr><th>${says("position")}</th><th>${t("title.job")}</th><th>${t("job.fact", { kind: "from" })}</th><th>${t("list", { kind: "state" })}</th><th>${t("print.pages")}</th></tr></thead>
    <tbody>${waiting.map((job, i) => html`<tr key=${job.id}><td class="turn">${job.state !== "held" && i + 1}</td>
      <td class="job"><a href=${linkOf(job)}>${jobName(job)}</a>${Key({ job })}</td><td class="who">${Sender({ job })}</td><td class="st">${State({ job, alone: true })}${NextStep({ job })}</td><td class="num pg">${Progress({ job })}</td></tr>`)}</tbody></table>`;
}
