// Sites: which are connected, and which need a person.

import { useEffect, useMemo, useState } from "preact/hooks";
import { PrinterLink } from "../audit/lines.js";
import { earliest } from "../lib/clock.js";
import { count, lower } from "../lib/english.js";
import { useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { Icon } from "../lib/icons.js";
import { Unread } from "../lib/report.js";
import { search, searchText } from "../lib/search.js";
import { get } from "../lib/server.js";
import { cluster, titleOf } from "../lib/watch.js";
import { clock, compare, number, sentence } from "../lib/words.js";
import { Act } from "../people/tasks.js";
import { addPrinter } from "../printers/add-printer.js";
import { addSite, removeSite, renewSite } from "./site-actions.js";

/** @typedef {import("./site-actions.js").Site} Site */

/** From so many sites on there is a search field, and so many are listed. Of each, so many printers are named. */
const [searchable, most, mostPrinters] = [10, 100, 5];

/** The states in the order of the list, as [its word, what to do]. Only those with a remedy need a person. */
const states = new Map([
  ["cloned", ["Blocked: duplicate key", "Two computers have used its key. Make a new code, and use it on the right one."]],
  ["absent", ["Not connected", "At the site, check that the agent’s computer has power and an internet connection."]],
  ["invited", ["Not joined yet"]],
  ["connecting", ["Connecting"]],
  ["joined", ["Joined"]],
  ["connected", ["Connected"]],
]);
const order = [...states.keys()];

/** @param {Site} site */
const wordsOf = ({ state, refusal }) => (refusal ? ["Refused", sentence(refusal)] : (states.get(state) ?? [state]));

/** @param {{id?: string}} props The site that is searched for at first. */
export function Sites({ id = "" }) {
  const pause = cluster.value?.sites > most ? 15_000 : 2000;
  /** @type {{data?: {sites: Site[]}, problem?: any, reload: () => void}} */
  const { data, problem, reload } = useFetched("/v1/sites", get, pause);
  useEffect(() => {
    const timer = setInterval(reload, pause); // the stream does not tell when a site connects
    return () => clearInterval(timer);
  }, [pause]);
  const unread = problem && html`<${Unread} problem=${problem} what=${data ? "This list may be out of date." : undefined}/>`;
  if (!data) return unread;
  return html`<div class="head">
      <div><h1>${headlineOf(data.sites)}</h1><p>A site is a shop or a branch where an agent connects the printers to the servers.</p></div>
      <div class="btns"><button class="btn" type="button" onClick=${addSite}>Add a site</button></div>
    </div>
    ${unread}${data.sites.length > 0 && html`<${List} sites=${data.sites} sought=${id}/>`}`;
}

/** @param {Site[]} sites */
function headlineOf(sites) {
  const needed = sites.filter((site) => wordsOf(site)[1]).length;
  const connected = sites.filter((site) => site.state === "connected").length;
  if (needed > 0) return html`<mark>${count(needed, "site")}</mark> ${needed === 1 ? "needs" : "need"} attention`;
  if (sites.length === 0) return "There are no sites";
  if (sites.some((site) => site.state === "joined")) return "Not known which sites are connected";
  if (sites.length === 1) return connected ? "The site is connected" : "The site is not connected yet";
  if (connected === sites.length) return `All ${lower(count(connected, "site"))} are connected`;
  return `${number(connected)} of ${number(sites.length)} sites ${connected === 1 ? "is" : "are"} connected`;
}

/** @param {{sites: Site[], sought: string}} props */
function List({ sites, sought }) {
  const [typed, setTyped] = useState(sought);
  /** @type {Map<Site, string>} */
  const texts = useMemo(() => {
    const sorted = sites.toSorted((a, b) => order.indexOf(a.state) - order.indexOf(b.state) || compare(a.name, b.name));
    return new Map(sorted.map((s) => [s, searchText([s.name, wordsOf(s)[0], s.software, ...s.printers, ...s.printers.map(titleOf)])]));
  }, [sites]);
  const { best, others } = search([...texts.keys()], typed, (site) => texts.get(site) ?? "");
  const found = best.length > 0 ? best : others;
  const field = html`<div class="filters" role="search">
    <span class="find"><${Icon} name="find"/><input type="search" aria-label="Find a site" placeholder="Name, state, printer or version" value=${typed}
      onInput=${(/** @type {{target: HTMLInputElement}} */ event) => setTyped(event.target.value)}/></span>
    <span class="note" role="status">${typed.trim() ? (found.length > 0 ? `${number(found.length)} found` : "No site found") : count(sites.length, "site")}</span></div>`;
  return html`${(sites.length >= searchable || sought) && field}
    ${found.length > 0 && html`<ul class="rows sites">${found.slice(0, most).map((site) => html`<${Row} key=${site.name} site=${site}/>`)}</ul>`}
    ${found.length > most && html`<p class="note after">And ${number(found.length - most)} more. Find them by their name.</p>`}`;
}

/** @param {{site: Site}} props */
function Row({ site }) {
  const [word, remedy] = wordsOf(site);
  const since = site.state === "absent" ? site.absent_since : site.connected_since;
  const state = since ? `${word} since ${clock(since)}` : word;
  const agent = [site.software && `Version ${site.software}`, site.system === "windows" && "on Windows", site.from && `from ${site.from}`]
    .filter(Boolean)
    .join(", ");
  return html`<li><b>${site.name}</b>
    <span>${remedy ? html`<mark>${state}</mark>` : state}${[remedy, agent, codeOf(site)].map((note) => note && html`<span class="note">${note}</span>`)}</span>
    <span><${Printers} names=${site.printers}/></span>
    <span class="acts"><${Act} name="Add a printer" of=${site.name} act=${() => addPrinter(site.name)}/>
      <${Act} name="New code" of=${site.name} act=${() => renewSite(site)}/><${Act} name="Remove" of=${site.name} act=${() => removeSite(site)}/></span></li>`;
}

/** What there is to say about a code that nobody has used. @param {Site} site */
function codeOf({ state, code_expires: expires }) {
  if (!expires) return "";
  if (Date.parse(expires) > earliest()) return `Its code works until ${clock(expires)}.`;
  return state === "invited" ? "Its code has expired. Make a new one." : "";
}

/** @param {{names: string[]}} props */
function Printers({ names }) {
  if (names.length === 0) return html`<span class="note">No printers yet</span>`;
  const links = names.slice(0, mostPrinters).map((name, i) => html`${i > 0 && "; "}<${PrinterLink} name=${name}/>`);
  return html`${links}${names.length > mostPrinters && `; and ${number(names.length - mostPrinters)} more`}`;
}
