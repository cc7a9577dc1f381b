// Servers: who leads, who is behind, and what happened.

import { useEffect } from "preact/hooks";
import { earliest } from "../lib/clock.js";
import { attempt, say } from "../lib/dialog.js";
import { useFetched } from "../lib/fetched.js";
import { notices } from "../lib/frame.js";
import { html } from "../lib/html.js";
import { spelled } from "../jobs/job-kept.js";
import { newsTypes } from "../audit/lines.js";
import { getLines, Lines } from "../audit/log.js";
import { pageLanguage, t } from "../lib/messages.js";
import { Unread, useReport } from "../lib/report.js";
import { administers, may, post, stranded } from "../lib/server.js";
import { Targets } from "./targets.js";
import { Upkeep } from "./upkeep.js";
import { cluster, isCutOff, live } from "../lib/watch.js";
import { clock, upper } from "../lib/words.js";

const says = (kind, values) => t("servers", { kind, ...values });

export function Servers() {
  const known = cluster.value;
  const { data, reload } = useFetched(may("operate") || may("admin") || may("audit") ? "/v1/cluster" : null);
  const changing = data?.invitations || data?.next_version || data?.members.some((m) => m.leaving || !m.voter && !m.spare);
  const pause = changing ? 2000 : live.value && !stranded.value && 5000;
  useEffect(() => {
    const timer = pause && setInterval(reload, pause); // the stream tells neither of a backup nor how far a new server is
    return () => clearInterval(timer);
  }, [pause]);
  if (!known) return null;
  const all = known.members, absent = all.filter((m) => !m.connected), working = all.length - absent.length, details = new Map(data?.members.map((m) => [m.id, m])), wrong = notices(all, known, pageLanguage()); // those about the absent come first
  return html`<div class="head"><div>
      <h1>${working === all.length ? t("servers.online", { n: all.length }) : t(all.some((m) => m.cut_off) ? "servers.broken" : "servers.silent", { n: absent.length })}</h1>
      <p>${reserve(all, data)}</p></div></div>
    <ul class="members">${all.map((m) => html`<${Member} key=${m.id} m=${m} known=${known} more=${details.get(m.id)} next=${data?.next_version}/>`)}</ul>
    ${wrong.length > 0 && html`<section class="section" id="notices"><div class="bar"><h2>${t("table", { kind: "attention" })}</h2></div>
      <ul class="rows loose">${wrong.map((text, i) => html`<li key=${i}><b><mark>${typeof text === "string" ? upper(text) : text}</mark></b><span>${absent[i] && !absent[i].cut_off ? says("checkPower") : !administers() && says("tell")}</span></li>`)}</ul></section>`}
    ${data?.next_version && html`<${Update} status=${data}/>`}
    ${data && html`<${Backup} begun=${data.backup}/>`}
    ${administers() && html`<${Targets}/>`}
    ${administers() && data && html`<${Upkeep} members=${all} more=${data}/>`}
    ${may("audit") && html`<${Latest} backup=${data?.backup}/>`}`;
}

/** What happens if another server stops. */
function reserve(all, data) {
  if (isCutOff()) return t("head.cutOffWhy");
  if (stranded.value) return says("stranded");
  if (!data) return "\u00a0";
  const behind = data.members.find((m) => m.behind && m.voter);
  if (behind && data.tolerates < 1) return says(data.tolerates < 0 ? "stalled" : "behind", { id: String(behind.id) });
  if (all.length === 1) return says("alone");
  if (data.tolerates < 1) return says("last");
  return t("servers.tolerates", { n: data.tolerates });
}

function Member({ m, known, more = {}, next }) {
  const leads = m.id === known.leader, behind = more.lag > 0 ? more.lag : 0, version = more.software ?? t("job.fact", { kind: "unknown" });
  const lead = () => {
    attempt("changed", () => post("/v1/leader/transfer", { to: m.id }, { slow: true }), { text: `Server ${m.id} is the leader.` });
    say(`Server ${m.id} takes over when the current pages have printed.`); // until the attempt has ended
  };
  return html`<li class="member" data-is=${leads ? "leads" : "follows"}><h2>${says("name", { id: String(m.id) })} <span>${says(doing({ ...m, ...more, leads }))}</span></h2>
    <div class="ticks" style=${`--behind:${m.connected ? Math.min(behind, 60) : 60}`} aria-hidden="true"></div>
    <dl class="facts"><div><dt>${t("table", { kind: "address" })}</dt><dd>${m.http.replace(/:8631$/, "")}</dd></div>
      ${more.lag >= 0 && html`<div><dt>${says("lag")}</dt><dd>${behind ? t("servers.lag", { n: behind }) : says("noLag")}</dd></div>`}
      ${(more.software || next) && html`<div><dt>${says("version")}</dt><dd>${next && more.knows_version ? says(more.knows_version >= next ? "new" : "old", { version }) : version}</dd></div>`}</dl>
    ${!leads && known.leader > 0 && m.connected && m.voter && administers() && html`<button class="btn" type="button" onClick=${lead}>Make server ${m.id} the leader</button>`}</li>`;
}

function doing(m) {
  if (m.leaving) return "leaving";
  if (m.cut_off) return "cutOff";
  if (!m.connected) return "away";
  if (m.leads) return "leader";
  if (m.behind && m.voter) return "catchingUp";
  return m.voter ? "follower" : m.spare ? "spare" : "joining";
}

/** How far an update has come, and what its new features wait for. */
function Update({ status: { members, next_version: next, version_waits_for: awaited = [], version_held: held } }) {
  const updated = members.filter((m) => m.knows_version >= next).length;
  const waits = awaited.length ? t("servers.awaited", { n: awaited.length, ids: new Intl.ListFormat(pageLanguage()).format(awaited.map(String)) }) : says(held ? "held" : "soon");
  return html`<section class="section" id="update"><div class="bar"><h2>${says("update")}</h2></div>
    <ul class="rows loose"><li><b>${t("servers.updated", { n: updated, all: members.length })}</b><span>${waits}</span></li></ul></section>`;
}

/** A backup is old after so many milliseconds. The alert and the notification take the same two days. */
const backupOverdue = 48 * 3600_000;

/** How old the newest backup is. */
function Backup({ begun }) {
  const age = begun && Math.max(0, earliest() - new Date(begun)), hours = Math.floor(age / 3600_000);
  const old = hours < 1 ? says("fresh") : says("age", { time: spelled(3600 * (hours < 48 ? hours : hours - hours % 24)) });
  const well = begun && age < backupOverdue;
  return html`<section class="section" id="backup"><div class="bar"><h2>${says("backup")}</h2></div>
    <ul class="rows loose"><li><b>${well ? old : html`<mark>${begun ? old : says("noBackup")}</mark>`}</b><span>${begun ? says("newest", { time: clock(begun) }) : says(cluster.value.members.length === 1 ? "diskLost" : "allLost")}
      ${!well && html`<span class="note">${says("makeBackup", { command: html`<code>printq backup</code>` })}</span>`}</span></li></ul></section>`;
}

function Latest({ backup }) {
  const { data, problem, reload } = useReport(`/v1/log?order=newest&limit=20&type=${newsTypes}`, getLines, 2000);
  useEffect(() => { if (backup) reload(); }, [backup]);
  return html`<section class="section"><div class="bar"><h2>Audit log</h2><a class="note" href="#/log">Search the audit log</a></div>
    ${problem && html`<${Unread} problem=${problem}/>`}
    ${data && html`<${Lines} lines=${data.lines}/>`}</section>`;
}
