// What is around every page: where to go, who is signed in, and whether the servers work.

import { signal } from "@preact/signals";
import { useDoubts } from "./fetched.js";
import { html } from "./html.js";
import { Icon } from "./icons.js";
import { inEnglish, readerLanguage, t } from "./messages.js";
import { administers, homeId, may, mayAnswer, me, onlyPrints, server } from "./server.js";
import { signOut } from "./session.js";
import { answersAll } from "../board/triage.js";
import { afterVisit } from "./visit.js";
import { cluster, hasMajority, heard, inDoubt, isCutOff, live, unreachable } from "./watch.js";
import { clock } from "./words.js";

/** The main links: [name, address, message, who gets it], the last if not everybody does. */
const pages = [
  ["printers", "#/", "frame.printers"], ["jobs", "#/jobs", "frame.jobs"], ["doubt", "#/doubt", "frame.doubt", () => may("operate") || may("admin") || (me.value.name && may("submit"))],
  ["usage", "#/usage", "frame.usage", () => me.value.name], ["log", "#/log", "frame.log", () => may("audit")],
  ["servers", "#/servers", "frame.servers", () => may("operate") || may("admin") || may("audit")],
  ["sites", "#/sites", "frame.sites", administers], ["people", "#/people", "frame.people", administers],
];
const isOffered = ([, , , gets]) => !gets || gets();

/** Some pages open by their address, but have no link where it would only be in the way. */
const isInSight = (name) => (name === "sites" ? cluster.value?.sites : name !== "usage" || !onlyPrints());

/** Whether the user has what the pages below a main link are for. */
export const offers = (name) => pages.every((page) => page[0] !== name || isOffered(page));

const myName = () => me.value.full_name || me.value.name;

const Count = ({ n }) => n > 0 && html` <span class="count">${n}<span class="sr"> ${t("frame.toAnswer")}</span></span>`;
/** The stream counts all jobs in doubt. Which of them this user can answer takes a request. */
const OwnDoubts = () => html`<${Count} n=${useDoubts(3000).doubts?.filter(mayAnswer).length}/>`;

export const Top = ({ at, leave = signOut }) => html`<div class="top" lang=${readerLanguage()}>
  <a class="brand" href="#/">printq</a>
  <nav class="nav" aria-label=${t("frame.main")}>${pages.filter(isOffered).filter(([name]) => at === name || isInSight(name)).map(([name, to, title]) => html`
    <a href=${to} aria-current=${at === name ? "page" : undefined}><${Icon} name=${name}/>${t(title)}${name === "doubt" && (answersAll() ? html`<${Count} n=${inDoubt.value}/>` : html`<${OwnDoubts}/>`)}</a>`)}
  </nav>
  <div class="tools">
    <a class="btn bare find-btn" href="#/jobs?find"><${Icon} name="find"/>${t("frame.find")} <kbd>/</kbd></a>
    ${may("submit") && html`<a class="btn print-btn" href="#/print">${t("frame.print")}</a>`}
    <button class="btn bare" type="button" aria-label=${t("frame.theme")} onClick=${switchTheme}><${Icon} name="light"/></button>
    ${me.value?.name
      ? html`<span class="user" title=${myName()}>${myName()}</span><button class="btn" type="button" onClick=${leave}>${t("frame.signOut")}</button>`
      : html`<a class="btn bare" href=${`#/sign-in?to=${encodeURIComponent(location.hash || "#/")}`}>${t("frame.signIn")}</a>`}
  </div>
</div>`;

const root = document.documentElement;
const theme = signal(kept("theme"));
theme.subscribe((value) => { if (value) root.dataset.theme = value; });

function switchTheme() {
  const dark = theme.value ? theme.value === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  keep("theme", theme.value = dark ? "light" : "dark");
}

/** What this browser keeps between visits. In a private window it keeps nothing. */
export function kept(name) { try { return localStorage.getItem(name); } catch { return null; } }
export function keep(name, value) { try { localStorage.setItem(name, value); } catch { /* a private window */ } }

export function keepPrinter(printer, user = me.value.name) { keep("printer", printer); keep("printer-user", user); }
afterVisit(() => keepPrinter("", ""));

/** The cluster's health. It is also where the page says that its server has died. People who only print see it only when something is wrong for them. */
export function Strip({ always = false }) {
  const known = cluster.value;
  if (!known) return html`<div class="strip" lang=${readerLanguage()} role="status"><div><span>${live.value ? "" : t("frame.connecting")}</span></div></div>`;
  const all = known.members, works = (m) => live.value ? m.connected : !unreachable.value && m.id !== known.id && m.connected;
  const working = all.filter(works).length, majority = hasMajority(all, works);
  const moved = live.value && server.value !== location.origin && homeId.value > 0 && !all.find((m) => m.id === homeId.value)?.connected && all.find((m) => server.value.endsWith(m.http));
  const lost = !live.value || !majority || !known.leader || isCutOff(), more = offers("servers") ? "#/servers" : undefined;
  if (!always && onlyPrints() && !lost && !moved) return html`<div role="status"></div>`;
  return html`<div class="strip" lang=${readerLanguage()} data-state=${lost ? "lost" : "well"} role="status"><div>
    <ol class="servers" aria-hidden="true">${all.map((m) => html`<li data-is=${!works(m) ? "gone" : m.id === known.leader ? "leads" : undefined}>${m.id}</li>`)}</ol>
    ${health({ known, all, working, majority, more })}
    ${moved && !lost && html`<a href=${more} class="notice">${t("frame.moved", { home: String(homeId.value), id: String(moved.id) })}</a>`}
    ${!lost && !moved && notices(all, known, readerLanguage()).slice(0, 1).map((text) => html`<a href=${more} class="notice">${text}</a>`)}
    <span class="live">${live.value && !lost ? html`<i></i>${t("frame.live")}` : t("frame.asOf", { time: clock(heard.value, true, readerLanguage()) })}</span>
  </div></div>`;
}

function health({ known, all, working, majority, more }) {
  const values = { id: String(known.id), n: working, all: all.length };
  if (unreachable.value) return html`<span>${t("frame.noServer", { n: all.length })}</span>`;
  if (!live.value) return html`<span>${t(all.length > 1 ? "frame.tryingOthers" : "frame.tryingAgain", values)}</span>`;
  if (isCutOff()) return html`<span>${t("frame.cutOff", values)}</span>`;
  if (!majority) return html`<span>${t("frame.noMajority", values)}</span>`;
  if (!known.leader) return html`<span>${t("frame.election")}</span>`;
  if (all.length === 1) return html`<a href=${more}>${t("frame.alone")}</a>`;
  return html`<a href=${more}>${t(working < all.length ? "frame.someWork" : "frame.allWork", values)}<span class="hide">. ${t("frame.leads", { id: String(known.leader) })}</span></a>`;
}

/** What is wrong with the servers, one sentence each. Their own alarms are English. */
export function notices(all, known, language = "en") {
  const absent = all.filter((m) => !m.connected).map((m) => t(m.cut_off ? "frame.otherCutOff" : "frame.otherAway", { id: String(m.id) }, language));
  return [...absent, ...(known.alarms ?? []).map((alarm) => (language === "en" ? alarm : t("frame.alarm", { detail: inEnglish(alarm) })))];
}
