// Servers: who leads, who is behind, and what happened.

import { useEffect } from "preact/hooks";
import { earliest } from "./clock.js";
import { attempt, say } from "./dialog.js";
import { useFetched } from "./fetched.js";
import { notices } from "./frame.js";
import { html } from "./html.js";
import { newsTypes } from "./lines.js";
import { getLines, Lines } from "./log.js";
import { Unread, useReport } from "./report.js";
import { administers, may, post, stranded } from "./server.js";
import { Targets } from "./targets.js";
import { Upkeep } from "./upkeep.js";
import { cluster, isCutOff, live } from "./watch.js";
import { clock, count, lower, number, plural, upper } from "./words.js";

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
  const all = known.members, absent = all.filter((m) => !m.connected), working = all.length - absent.length, details = new Map(data?.members.map((m) => [m.id, m])), wrong = notices(all, known); // those about the absent come first
  return html`<div class="head"><div>
      <h1>${working === all.length ? (all.length === 1 ? "The server is online" : `All ${lower(count(all.length, "server"))} are online`) : html`<mark>${count(all.length - working, "server")}</mark> ${all.length - working === 1 ? "does" : "do"} not ${all.some((m) => m.cut_off) ? "work" : "answer"}`}</h1>
      <p>${reserve(all, data)}</p></div></div>
    <ul class="members">${all.map((m) => html`<${Member} key=${m.id} m=${m} known=${known} more=${details.get(m.id)} next=${data?.next_version}/>`)}</ul>
    ${wrong.length > 0 && html`<section class="section" id="notices"><div class="bar"><h2>Needs attention</h2></div>
      <ul class="rows loose">${wrong.map((text, i) => html`<li key=${text}><b><mark>${upper(text)}</mark></b><span>${absent[i] && !absent[i].cut_off ? "Check its power and its cable. It catches up automatically when it is back." : "Tell your administrator."}</span></li>`)}</ul></section>`}
    ${data?.next_version && html`<${Update} status=${data}/>`}
    ${data && html`<${Backup} begun=${data.backup}/>`}
    ${administers() && html`<${Targets}/>`}
    ${administers() && data && html`<${Upkeep} members=${all} more=${data}/>`}
    ${may("audit") && html`<${Latest} backup=${data?.backup}/>`}`;
}

/** What happens if another server stops. */
function reserve(all, data) {
  if (isCutOff()) return "The other servers continue printing.";
  if (stranded.value) return "Nothing prints until another one is back. No job is lost.";
  if (!data) return "\u00a0";
  const behind = data.members.find((m) => m.behind && m.voter);
  if (behind && data.tolerates < 1) return `${data.tolerates < 0 ? "Nothing" : "If another one stops, nothing"} prints until server ${behind.id} has caught up.`;
  if (all.length === 1) return "A single server is a supported setup, without failover or replication. Nothing prints while it is down, and only its disk has the jobs. You can add two more servers without downtime.";
  if (data.tolerates < 1) return "If another one stops, nothing prints until it is back.";
  return `If ${data.tolerates === 1 ? "one stops" : `${lower(count(data.tolerates, "server"))} stop`}, the others continue automatically.`;
}

function Member({ m, known, more = {}, next }) {
  const leads = m.id === known.leader, behind = more.lag > 0 ? more.lag : 0;
  const lead = () => {
    attempt("changed", () => post("/v1/leader/transfer", { to: m.id }, { slow: true }), { text: `Server ${m.id} is the leader.` });
    say(`Server ${m.id} takes over when the current pages have printed.`); // until the attempt has ended
  };
  return html`<li class="member" data-is=${leads ? "leads" : "follows"}><h2>Server ${m.id} <span>${doing({ ...m, ...more, leads })}</span></h2>
    <div class="ticks" style=${`--behind:${m.connected ? Math.min(behind, 60) : 60}`} aria-hidden="true"></div>
    <dl class="facts"><div><dt>Address</dt><dd>${m.http.replace(/:8631$/, "")}</dd></div>
      ${more.lag >= 0 && html`<div><dt>Replication lag</dt><dd>${behind ? `${number(behind)} ${behind === 1 ? "entry" : "entries"}` : "None"}</dd></div>`}
      ${(more.software || next) && html`<div><dt>Version</dt><dd>${more.software ?? "Not known"}${next && more.knows_version && `, ${more.knows_version >= next ? "updated" : "not updated yet"}`}</dd></div>`}</dl>
    ${!leads && known.leader > 0 && m.connected && m.voter && administers() && html`<button class="btn" type="button" onClick=${lead}>Make server ${m.id} the leader</button>`}</li>`;
}

function doing(m) {
  if (m.leaving) return "Leaving, keep it running";
  if (m.cut_off) return "Cut off";
  if (!m.connected) return "Does not answer";
  if (m.leads) return "Leader";
  if (m.behind && m.voter) return "Catching up";
  return m.voter ? "Follower" : m.spare ? "Spare" : "Joining";
}

/** How far an update has come, and what its new features wait for. */
function Update({ status: { members, next_version: next, version_waits_for: awaited = [], version_held: held } }) {
  const updated = members.filter((m) => m.knows_version >= next).length;
  const waits = awaited.length ? `New features wait for ${plural(awaited.length, "server")} ${new Intl.ListFormat("en").format(awaited.map(String))}.` : held ? "New features are off until an administrator releases the cluster version." : "New features start in a moment.";
  return html`<section class="section" id="update"><div class="bar"><h2>Update</h2></div>
    <ul class="rows loose"><li><b>${updated} of ${members.length} servers ${updated === 1 ? "is" : "are"} updated</b><span>${waits}</span></li></ul></section>`;
}

/** A backup is old after so many milliseconds. The alert and the notification take the same two days. */
const backupOverdue = 48 * 3600_000;

/** How old the newest backup is. */
function Backup({ begun }) {
  const age = begun && Math.max(0, earliest() - new Date(begun)), hours = Math.floor(age / 3600_000);
  const old = hours < 1 ? "Less than an hour old" : `${hours < 48 ? count(hours, "hour") : count(Math.floor(hours / 24), "day")} old`;
  const well = begun && age < backupOverdue;
  return html`<section class="section" id="backup"><div class="bar"><h2>Backup</h2></div>
    <ul class="rows loose"><li><b>${well ? old : html`<mark>${begun ? old : "None yet"}</mark>`}</b><span>${begun ? `The newest is from ${clock(begun)}.` : `If ${cluster.value.members.length === 1 ? "this server’s disk is" : "all servers are"} lost, so are the printers’ settings and the jobs.`}
      ${!well && html`<span class="note">An administrator can make one with <code>printq backup</code>, ideally every night.</span>`}</span></li></ul></section>`;
}

function Latest({ backup }) {
  const { data, problem, reload } = useReport(`/v1/log?order=newest&limit=20&type=${newsTypes}`, getLines, 2000);
  useEffect(() => { if (backup) reload(); }, [backup]);
  return html`<section class="section"><div class="bar"><h2>Audit log</h2><a class="note" href="#/log">Search the audit log</a></div>
    ${problem && html`<${Unread} problem=${problem}/>`}
    ${data && html`<${Lines} lines=${data.lines}/>`}</section>`;
}
