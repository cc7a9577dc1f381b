// A printer: its queue, settings, devices and supplies.

import { adopt, pause, resume, strangeness } from "./actions.js";
import { BlankSheet } from "./blank-sheet.js";
import { Connect } from "./connect.js";
import { kindOf, placeOf } from "./devices.js";
import { useFetched } from "./fetched.js";
import { html } from "./html.js";
import { Key, linkOf, NextStep, Progress, State } from "./jobs.js";
import { AskLanguage, withoutLanguage } from "./language.js";
import { readerLanguage, t } from "./messages.js";
import { troubleFor } from "./needs.js";
import { outageInWords } from "./outages.js";
import { PauseNotice, RestartNotice } from "./pause-notice.js";
import { testPage } from "./printer-actions.js";
import { summary } from "./printer-summary.js";
import { placeIn } from "./progress.js";
import { checkInWords, promiseOf } from "./promises.js";
import { translated } from "./reader-language.js";
import { RedirectButton, RouteNotice } from "./redirect-controls.js";
import { Sender, senderOf } from "./sender.js";
import { administers, may, owns } from "./server.js";
import { Settings } from "./settings.js";
import { Sheet } from "./sheet.js";
import { Levels } from "./levels.js";
import { isolate } from "./text.js";
import { jobs, printers } from "./watch.js";
import { isAway, jobName, lower, nameBesidePlace, nextOf, notice, siteRemedy, trouble } from "./words.js";

/**
 * Whether nothing is heard of the printer.
 */
const isSilent = (p) => isAway(p) || Boolean(p.waits_for_site) || p.reason === "no-server";

// The top of the page is in the reader's language. The settings and the devices are in English.
const says = translated((kind, values) => t("printer.page", { kind, ...values }));

export function Printer({ id }) {
  const alike = [...printers.value.keys()].filter((other) => other.toLowerCase() === id.toLowerCase()), name = alike.length === 1 ? alike[0] : id;
  const p = printers.value.get(name), path = encodeURIComponent(name);
  const { data } = useFetched(p && `/v1/jobs?printer=${path}&state=pending,held,processing,stopped&limit=100`);
  const { data: settings } = useFetched(p && `/v1/printers/${path}`);
  if (!p) return html`<div class="head"><div><h1>There is no printer ${isolate(name)}</h1><p><a href="#/">All printers</a></p></div></div>`;
  const operates = may("operate", name), lang = readerLanguage();
  return html`<div class="head">
      <div><h1>${nameBesidePlace(p)}</h1><p lang=${lang}>${[p.location, translated(summary)(p)].filter(Boolean).join(". ")}.</p></div>
      <div class="btns"><a class="btn" lang=${lang} href=${`#/jobs?printer=${path}&state=ended`}>${t("frame.finished")}</a>
        ${may("submit", name) && html`<button class="btn" type="button" lang=${lang} onClick=${() => testPage(p)}>${says("test")}</button>`}
        ${strangeness(p) && may("admin", p.to_adopt ?? name) && html`<button class="btn" type="button" onClick=${() => adopt(p)}>Adopt the printer</button>`}
        ${operates && html`<button class="btn" type="button" lang=${lang} onClick=${() => (p.paused ? resume(p) : pause(p))}>${p.paused ? t("pause.resume", {}, lang) : says("pause")}</button>`}
        <${RedirectButton} p=${p}/></div>
    </div>
    <${PauseNotice} p=${p}/><${Advice} p=${p} devices=${settings?.status}/><${RestartNotice} p=${p} devices=${settings?.status}/><${Language} settings=${settings}/><${RouteNotice} p=${p} warnings=${settings?.warnings}/>
    <div class="with-side"><div>
      <section lang=${lang} aria-label=${says("queue")}><${Now} p=${p}/>${data && html`<${Queue} jobs=${data.jobs} following=${p.jobs?.slice(1) ?? []}/>`}
        ${data?.cursor && html`<p class="note" lang="en">These are the newest ${data.jobs.length}. Older ones print first: see <a href="#/jobs">Jobs</a>.</p>`}</section>
      ${settings && (operates || may("admin", name)) && html`<${Settings} p=${p} settings=${settings}/>`}
      ${settings && (may("submit", name) || may("admin", name)) && html`<${Connect} name=${name} settings=${settings}/>`}
    </div>${settings?.status.length > 0 && html`<${Side} p=${p} settings=${settings}/>`}</div>`;
}

/** What to do about a printer that waits for its site or for a job, or that has stopped. */
const Advice = translated(({ p, devices = [] }) => {
  if (p.waits_for_site) return html`<ul class="rows neighbours" lang=${readerLanguage()}><li><b><mark>${outageInWords(p.waits_for_site)}</mark></b><span>${siteRemedy(p.waits_for_site.state)}</span></li></ul>`;
  const silent = isAway(p) && devices.length > 0 && devices.every((d) => !d.class);
  const blocked = p.reason === "reserved-for-job";
  if (!silent && !blocked && (p.state !== "stopped" || p.paused || p.paused_by || p.reason === "restart-needed" && devices.some((d) => d.awaits_restart))) return null;
  const [what, remedy] = troubleFor({ ...p, never_answered: silent }), kind = silent && kindOf(devices[0].uri);
  return html`<ul class="rows neighbours" lang=${readerLanguage()}><li><b>${silent ? html`<mark>${t("trouble", { kind: "away" })}</mark>` : blocked ? html`<a href=${`#/jobs/${p.waits_for}`}><mark>${what}</mark></a>` : html`<mark>${what}</mark>`}</b>
    <span>${remedy}${kind && html`<span class="note" lang="en">It is set up as “${kind}”.${may("admin", p.name) && " If it is another type, change Connection below."}</span>`}</span></li></ul>`;
});

/** Says before the first PDF that it would be held. */
const Language = ({ settings }) => settings && withoutLanguage(settings).length > 0 && html`<ul class="rows neighbours"><li><b>Printer language not set</b>
  <span>Plain text and the test page print. PDFs and images are held.</span><span><${AskLanguage} printer=${settings.name}/></span></li></ul>`;

const Now = translated(({ p }) => {
  const job = (p.jobs ?? []).map((id) => jobs.value.get(id)).find(Boolean);
  if (!job) return html`<div class=${`now empty-bed bay`} data-state=${isSilent(p) ? "away" : "ready"}><div class="bed"></div></div>`;
  const unit = nextOf(job), stuck = job.state === "stopped"; // then nobody knows of any paper yet
  return html`<div class="now bay" data-state=${isSilent(p) ? "away" : undefined}><div class="bed"><${owns(job) ? Sheet : BlankSheet} key=${unit} job=${job} unit=${unit} state=${stuck ? "none" : "printed"} width=${320}/></div>
    <p class="said"><b><a href=${`#/jobs/${job.id}`}>${jobName(job)}</a></b>${placeIn(job, unit)}${senderOf(job) && says("from", { who: senderOf(job) })}</p></div>`;
});

/** The jobs in the order in which they print. Those that are held have no turn. */
const Queue = translated(({ jobs: list, following }) => {
  const turn = (job) => (job.state === "pending" ? 1 : job.state === "held" ? 2 : 0);
  const place = (job) => following.indexOf(job.id);
  const waiting = list.filter((job) => turn(job) > 0 || place(job) >= 0).sort((a, b) => turn(a) - turn(b) || place(a) - place(b) || b.priority - a.priority || a.id - b.id);
  if (!waiting.length) return null;
  return html`<table class="stack queue"><thead class="sr"><tr><th>${says("position")}</th><th>${t("title.job")}</th><th>${t("job.fact", { kind: "from" })}</th><th>${t("list", { kind: "state" })}</th><th>${t("print.pages")}</th></tr></thead>
    <tbody>${waiting.map((job, i) => html`<tr key=${job.id}><td class="turn">${job.state !== "held" && i + 1}</td>
      <td class="job"><a href=${linkOf(job)}>${jobName(job)}</a>${Key({ job })}</td><td class="who">${Sender({ job })}</td><td class="st">${State({ job, alone: true })}${NextStep({ job })}</td><td class="num pg">${Progress({ job })}</td></tr>`)}</tbody></table>`;
});

function Side({ p, settings }) {
  const supplies = settings.status.map((d) => notice({ ...p, paused: false, accepting: true, reason: d.reason })).filter(Boolean);
  const state = (d) => (p.reason === "no-server" ? "state not known" : p.waits_for_site ? "waiting for its site" : d.reason && !/-(warning|report)$/.test(d.reason) ? lower(trouble({ ...p, ...d })[0]) : d.job ? "printing" : d.unchecked ? "not checked yet" : d.condition?.source === "connect" ? "switched on" : d.condition || d.uri.startsWith("tray:") ? "ready" : "not checked");
  const now = isSilent(p) ? "Not known" : p.state === "stopped" && !p.paused && p.reason !== "reserved-for-job" ? trouble(p)[0] : supplies[0] ?? (p.low_supplies ? "Supplies are low" : p.checked === "state" ? "OK" : "Not known");
  return html`<aside class="side">
    <h2>Supplies</h2>
    <dl class="facts"><div><dt>Status</dt><dd>${now}</dd></div><${Levels} devices=${settings.status} low=${settings.low_supplies}/></dl>
    <h2>${settings.status.length === 1 ? "Device" : "Devices"}</h2>
    <ul class="devices">${settings.status.map((d) => html`<li key=${d.id}><b>${d.model || placeOf(d.uri)}</b>, ${state(d)}
      ${d.site && html`<span class="note">At the site ${administers() ? html`<a href=${`#/sites/${d.site}`}>${d.site}</a>` : d.site}</span>`}
      <span class="note">${d.model && `${placeOf(d.uri)}. `}${promiseOf(d.promise_keyword) ?? "Has not answered yet."}</span>
      ${d.last_check && html`<span class="note">Printer check: ${checkInWords(d.last_check)}.</span>`}</li>`)}</ul>
  </aside>`;
}
