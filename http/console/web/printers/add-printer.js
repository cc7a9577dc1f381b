// Adds a printer: asks for its address, says what answers there, and only then adds it.

import { signal } from "@preact/signals";
import { useState } from "preact/hooks";
import { SiteField } from "../cluster/site-field.js";
import { paperName } from "../jobs/job-words.js";
import { confirmed } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { fold } from "../lib/search.js";
import { call, Problem, post } from "../lib/server.js";
import { isolate, plain } from "../lib/text.js";
import { printers, titleOf } from "../lib/watch.js";
import { sentence } from "../lib/words.js";
import { protocolOf } from "./device-kinds.js";
import { atSite, isURI, sizeOf } from "./devices.js";
import { languages, socketKinds } from "./printer-languages.js";
import { promiseOf } from "./promises.js";
import { useWhoMayPrint } from "./who-may-print.js";

/** @typedef {{name: string, info: string, location: string, address: string, site: string}} Draft */
/** @typedef {{device: string, short_device?: string, promise: string, note: string}} Candidate */
/**
 * @typedef {object} Detection
 * @property {string} summary
 * @property {boolean} [found]
 * @property {string} [model]
 * @property {string[]} [languages]
 * @property {number} [dpi]
 * @property {string} [media]
 * @property {string} [device]
 * @property {Candidate[]} [candidates]
 * @property {string} [ask]
 * @property {string} [port] The URI of a port, where nothing can be detected.
 * @property {{what: string, result: string}[]} [tried]
 */

/** @type {Record<string, string>} */
const titles = { ...Object.fromEntries(languages.map((l) => [l.keyword, l.title])), pwg: "PWG Raster", urf: "AirPrint" };

/**
 * A name for commands and addresses, made from what people call the printer.
 * @param {string} text
 */
const shortName = (text) =>
  fold(text)
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^-|-$/g, "");

/**
 * Returns the host of a printer's web page, as copied from a browser. Anything else stays as it is. The port of a web page is not
 * one to print on, unless it is that of IPP.
 * @param {string} typed
 */
const addressOf = (typed) => typed.trim().replace(/^https?:\/\/(\[[^\]]+\]|[^/?#:@]+)(?:(:631)|:\d+)?\/?$/i, "$1$2");

/**
 * Returns the URI of a Windows port, such as COM3 or file:/usb/04B8-0202, or "" for any other address and for a URI with options.
 * @param {string} address
 */
function portOf(address) {
  const name = /^(?:file:)?[\\/.]*(com[1-9]\d*|usb\/[\w/-]+):?$/i.exec(address)?.[1];
  return name ? `file:/${name.replace(/^com/i, "COM")}` : "";
}

/**
 * Makes isolated text run from left to right, as an address does even if it begins in Hebrew or Arabic.
 * @param {string} text
 */
const leftToRight = (text) => text.replaceAll("\u2068", "\u2066");

/** @param {(text: string) => void} take */
const typing = (take) => (/** @type {{target: HTMLInputElement}} */ event) => take(event.target.value);

/** @param {{draft: Draft, onAddress: (text: string) => void}} props */
function Where({ draft, onAddress }) {
  const [[derived, typed], setNames] = useState([draft.name, draft.name === shortName(draft.info) ? undefined : draft.name]);
  const name = typed ?? derived;
  const whoMayPrint = useWhoMayPrint(name);
  return html`<label class="field"><span>Name</span>
      <input name="info" defaultValue=${draft.info} required placeholder="Wristbands, Ward 4" onInput=${typing((text) => setNames([shortName(text), typed || undefined]))}/></label>
    <label class="field"><span>Address</span>
      <input name="address" defaultValue=${draft.address} required spellcheck="false" autocapitalize="off" placeholder="10.0.0.9" onInput=${typing(onAddress)}/>
      <small>Its IP address or host name. Detection prints nothing. You can also enter a device URI, or a site’s port, such as COM3.</small></label>
    <${SiteField} site=${draft.site}/>
    <label class="field"><span>Location</span><input name="location" defaultValue=${draft.location} placeholder="Nurses’ station, 2nd floor"/></label>
    <label class="field"><span>Queue name</span><input name="name" value=${name} required spellcheck="false" autocapitalize="off" onInput=${typing((text) => setNames([derived, text]))}/>
      <small>For commands and other programs. ${whoMayPrint}</small></label>`;
}

/** @param {{facts: [string, unknown][]}} props */
const Facts = ({ facts }) =>
  html`<dl class="facts">${facts.filter(([, value]) => value).map(([name, value]) => html`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>`;

function LabelSize() {
  return html`<label class="field"><span>Label size</span><input name="paper" spellcheck="false" autocapitalize="off" placeholder="100x50mm"/>
    <small>Width and height, in mm or in. Without it, each page keeps its own size.</small></label>`;
}

/**
 * What has answered, and the ways to reach it.
 * @param {{found: Detection}} props
 */
function Found({ found }) {
  const { candidates = [] } = found;
  /** @param {Candidate} c */
  const stored = (c) => c.short_device ?? c.device;
  const [chosen, choose] = useState(candidates.find((c) => c.device === found.device));
  /** @param {string} uri */
  const setDevice = (uri) => choose(candidates.find((c) => stored(c) === uri));
  /** @param {Candidate} c */
  const option = (c) => html`<option value=${stored(c)} selected=${c === chosen}>${protocolOf(c.device, "en")}: ${stored(c)}</option>`;
  const facts = [
    ["Model", found.model || "Not known"],
    ["Language", found.languages?.map((language) => titles[language] ?? language.toUpperCase()).join(", ")],
    ["Resolution", found.dpi && `${found.dpi} dpi`],
    ["Paper", found.media && paperName(found.media)],
    ["Guarantee", chosen && promiseOf(chosen.promise, "en")],
    ["Notes", chosen?.note],
  ];
  return html`<div aria-live="polite"><${Facts} facts=${facts}/></div>
    <label class="field"><span>Connection</span><select name="device" required onChange=${typing(setDevice)}>
      ${!found.device && html`<option value="">Choose one</option>`}${candidates.map(option)}</select>
      ${found.device && candidates.length > 1 && !found.languages?.includes("ql") && html`<small>The first has the strongest guarantee.</small>`}</label>
    ${chosen && lacksSize(chosen.device) && html`<${LabelSize}/>`}`;
}

/**
 * Whether a person has to give the size of a device's labels.
 * @param {string} device
 */
function lacksSize(device) {
  const options = new URLSearchParams(device.split("?")[1]);
  const speaks = (options.get("status") ?? options.get("speaks"))?.split(",")[0];
  return !options.has("media") && languages.some((l) => l.keyword === speaks && l.needsSize);
}

/**
 * Asks what a printer is that does not tell, or does not answer.
 * @param {{found: Detection, address: string}} props
 */
function Unknown({ found, address }) {
  const host = /^[^[]*:.*:/.test(address) ? `[${address}]` : address;
  const socket = found.port ?? found.candidates?.[0]?.device.split("?")[0] ?? `socket://${host}`;
  const choices = socketKinds.map(({ title, query }) => [title, `${socket}?${query}`]);
  if (!found.ask && !found.port) choices.unshift(["Detect it when it is switched on", socket], ["Office printer (IPP, AirPrint)", `ipp://${host}/ipp/print`]);
  const [device, setDevice] = useState("");
  const labels = lacksSize(device);
  return html`${!found.ask && found.tried && html`<${Facts} facts=${found.tried.map(({ what, result }) => [what, result])}/>`}
    <label class="field"><span>Type</span><select name="device" required onChange=${typing(setDevice)}>
      <option value="">Choose one</option>${choices.map(([text, uri]) => html`<option value=${uri}>${text}</option>`)}</select>
      <small>See the printer’s manual or configuration page. The wrong choice gives garbled output.</small></label>
    ${labels && html`<${LabelSize}/>`}
    ${labels && !device.includes("status=zpl") && html`<p>203 dpi is assumed. If the printer has 300 dpi, change Resolution in its settings, or labels come out too small.</p>`}`;
}

/**
 * Finds out what is at the address. Servers that are too old for that find nothing, and nor does a site that is not connected.
 * @param {Draft} draft
 * @returns {Promise<Detection>}
 */
async function detect({ address, name, site }) {
  const body = plain(JSON.stringify({ address, printer: name, site: site || undefined }));
  const found = await call("POST", "/v1/printers:detect", { body, headers: { "Content-Type": "application/json" }, change: false, slow: true }).catch(
    (caught) => {
      if (site && [409, 503].includes(caught.status)) return { summary: `${sentence(caught.message)} If you know what the printer is, add it now.` };
      if (site || ![404, 405, 409].includes(caught.status)) throw Object.assign(caught, { message: leftToRight(caught.message) }); // it quotes the address
      return { summary: "The servers cannot look for a printer until all of them are updated." };
    },
  );
  if (found.in_use) throw new Problem({ detail: `${found.used_by ? titleOf(found.used_by) : "another printer"} prints there already` });
  if (found.found && !found.candidates?.length) throw new Problem({ detail: found.summary }); // it names a setting of the printer
  return found;
}

/**
 * Shows what was found, and adds the printer if the user agrees.
 * @param {Detection} found
 * @param {string} address
 * @param {(uri: string) => Promise<void>} add
 */
function agree(found, address, add) {
  const known = !found.ask && Boolean(found.candidates?.length);
  const there = leftToRight(isolate(address));
  return confirmed({
    language: "en",
    title: found.found ? `A printer answers at ${there}` : found.tried ? `No printer answers at ${there}` : `What is at ${there}?`,
    text: found.ask
      ? "It does not report its printer language. Choose its type."
      : found.tried && !found.found
        ? "Is it switched on, and is the address right? If it is only switched off, choose its type, and add it anyway."
        : !found.device && found.summary,
    fields: html`<div class="detected"><${known ? Found : Unknown} found=${found} address=${address}/></div>`,
    yes: found.tried && !found.found ? "Add anyway" : "Add",
    done: "added",
    work: (/** @type {FormData} */ form) => {
      const paper = sizeOf(`${form.get("paper") ?? ""}`);
      const device = `${form.get("device")}`;
      return add(paper ? `${device}${device.includes("?") ? "&" : "?"}media=${encodeURIComponent(paper)}` : device);
    },
  });
}

/**
 * Returns what a new printer cannot do because its site runs Windows, or "". The printer is added even if this request fails.
 * @param {string} name
 */
async function windowsLimits(name) {
  const answer = await post("/v1/printers:check", { changes: [{ name }] }, { change: false }).catch(() => null);
  /** @type {{code: string, message: string}[]} */
  const warnings = answer?.checks[0].printer?.warnings ?? [];
  const notes = warnings.filter((w) => w.code.startsWith("windows-")).map((w) => sentence(w.message));
  return notes.join(" ");
}

/** @param {string} [site] The one that is chosen at first. */
export async function addPrinter(site = "") {
  const draft = { name: "", info: "", location: "", address: "", site };
  let limits = "";
  const nameTaken = () => new Problem({ detail: `there is already a printer with the queue name ${isolate(draft.name)}: choose another one` });
  const checkName = () => {
    const taken = [...printers.value.keys()].some((other) => other.toLowerCase() === draft.name.toLowerCase());
    if (taken) throw nameTaken();
  };
  /** @param {string} uri */
  const add = async (uri) => {
    checkName();
    const body = plain(JSON.stringify({ devices: [atSite(uri, draft.site)], info: draft.info, location: draft.location }));
    const headers = { "If-None-Match": "*", "Content-Type": "application/merge-patch+json" }; // somebody else may just have added one
    await call("PATCH", `/v1/printers/${encodeURIComponent(draft.name)}`, { body, headers }).catch((caught) => {
      throw caught.status === 412 ? nameTaken() : caught;
    });
    if (draft.site) limits = await windowsLimits(draft.name);
  };
  for (let added = false; !added;) {
    /** @type {Detection | undefined} */
    let found;
    const yes = signal("Find printer");
    /** @param {FormData} form */
    const work = async (form) => {
      for (const [field, value] of form) Object.assign(draft, { [field]: `${value}`.trim() });
      draft.address = addressOf(draft.address);
      checkName();
      const port = draft.site && portOf(draft.address);
      if (port) found = { port, summary: "printq cannot detect a printer on this port. Choose its type." };
      else if (isURI(draft.address)) await add(draft.address);
      else found = await detect(draft);
    };
    /** @param {string} text */
    const onAddress = (text) => {
      yes.value = portOf(text.trim()) ? "Next" : isURI(addressOf(text)) ? "Add" : "Find printer";
    };
    if (
      !(await confirmed({ language: "en", title: "Add a printer", fields: html`<${Where} draft=${draft} onAddress=${onAddress}/>`, yes, done: "added", work }))
    )
      return;
    added = !found || Boolean(await agree(found, draft.address, add));
  }
  if (limits) await confirmed({ language: "en", title: "The printer was added", text: limits, yes: "Continue", no: "" });
  location.hash = `#/printers/${encodeURIComponent(draft.name)}`;
}
