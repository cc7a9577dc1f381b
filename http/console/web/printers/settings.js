// The settings of a printer.

import { useState } from "preact/hooks";
import { makeDefault } from "../jobs/actions.js";
import { changeDefaults, defaultsOf } from "./defaults.js";
import { connectionOf, deviceRows } from "./device-settings.js";
import { Device, siteOf, urisOf } from "./devices.js";
import { chosen } from "../lib/chosen.js";
import { attempt, confirmed } from "../lib/dialog.js";
import { useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { secondsOf, spelled } from "../jobs/job-kept.js";
import { paperName } from "../jobs/job-words.js";
import { inRow, t } from "../lib/messages.js";
import { setAccepting } from "./printer-actions.js";
import { askPrinter } from "./printer-picker.js";
import { changedMeanwhile, pathOf, saveSettings, tagOf } from "./save.js";
import { administers, call, changes, may, post, Problem } from "../lib/server.js";
import { offered, titleOfSetting, valueInWords } from "./setting-words.js";
import { SiteField } from "../cluster/site-field.js";
import { printers, titleOf } from "../lib/watch.js";
import { nameBesidePlace, printerName, upper, withPlace } from "../lib/words.js";
import { lower } from "../lib/english.js";

const says = (kind, values) => t("settings", { kind, ...values });

/** Dialogs that only administrators open are in English. */
const askAdmin = (asked) => confirmed({ language: "en", ...asked });

/** A job outlives its printer's retention in the audit log. */
const retentionNote = (log) => log?.keep && says(log.job_names ? "names" : "senders", { time: spelled(secondsOf(log.keep)) });

const holdNote = ({ warnings = [], held_by }) => warnings.some((w) => w.code === "held-by-route") && says("heldBy", { printer: titleOf(held_by) });

const hours = (time) => Number(time?.match(/^(\d+)h/)?.[1] ?? 0);

/** A file goes when its job is no longer listed, so keeping files longer lists jobs longer. */
const following = (settings, { keep }) => hours(keep) > hours(settings.retention) && { retention: keep };

export function Settings({ p, settings }) {
  const admin = may("admin", p.name);
  const save = (part) => saveSettings(settings, { ...part, ...following(settings, part) });
  const [more, setMore] = useState(false), { data: cluster } = useFetched(more ? "/v1/cluster" : null, undefined, 60000);
  const saveOne = (field, value, said) => attempt("changed", () => save({ [field]: value }), { text: `${titleOfSetting(field)}: ${lower(said)}.` });
  const row = (name, value, change, note, verb) => html`<${Row} title=${titleOfSetting(name)} value=${value} note=${note} verb=${verb ?? says("change")} change=${change}/>`;
  const pick = (field, note, now = settings[field] ?? "0s") => row(field, valueInWords(field, now), admin && (async () => {
    const choices = [...new Set([now, ...offered[field]])].map((value) => [value, valueInWords(field, value, "en")]);
    const value = await chosen({ language: "en", title: titleOfSetting(field, "en"), choices, value: now, yes: "Save" });
    if (value) await saveOne(field, value, valueInWords(field, value));
  }), note);
  const toggle = (name, on, change, note) => html`<li><b>${titleOfSetting(name)}</b><span>${says(on ? "yes" : "no")}${note && html`<span class="note">${note}</span>`}</span>
    <${Switch} label=${titleOfSetting(name)} on=${on} change=${change}/></li>`;
  const describe = () => askAdmin({
    title: "Name and location", yes: "Save", done: "changed", after: "The name and location are saved.",
    work: (form) => saveSettings(settings, Object.fromEntries(form)),
    fields: html`<label class="field"><span>Name</span><input name="info" defaultValue=${settings.info}/></label><label class="field"><span>Location</span><input name="location" defaultValue=${settings.location}/></label>`,
  });
  return html`<section class="section">
    <div class="bar"><h2>${says("title")}</h2><span class="note">${says("audited")}</span></div>
    <ul class="rows">
      ${toggle("accepting", p.accepting, may("operate", p.name) && ((on) => setAccepting(p, on)), says(p.accepting ? "accepts" : "rejects"))}
      ${row("description", withPlace(nameBesidePlace(p), p.location), admin && describe)}
      ${settings.alias_of && row("alias_of", titleOf(settings.alias_of), admin && (() => changeAlias(p, (name) => save({ alias_of: name }))))}
      ${settings.alias_of && administers() && row("primary", settings.alias_of, () => promote(p, settings.alias_of), says("primary"), says("promote"))}
      ${deviceRows(settings).map(({ name, value, change, note }) => row(name, value, admin && change, note))}
      ${!settings.alias_of && row("connection", [...new Set(settings.devices.map(connectionOf))].join(", ") || says("noDevice"), admin && (() => changeDevices(printerName(p), settings.devices, (devices) => save({ devices }))))}
      ${pick("hold_for_release", holdNote(settings))}
    </ul>
    <p class="asked"><button class="word" type="button" aria-expanded=${more} onClick=${() => setMore(!more)}>${says(more ? "fewer" : "more")}</button></p>
    ${more && html`<ul class="rows asked">
      ${pick("in_doubt", settings.in_doubt && says(settings.in_doubt))}
      ${pick("ttl")}
      ${!p.only_holds && row("sign", says("sign"), () => { location.hash = `#/sign/${p.name}`; }, "", says("open"))}
      ${pick("keep", settings.warnings?.some((w) => w.code === "retention-short") && says("sooner"))}
      ${toggle("reprint_by", settings.reprint_by === "operators", admin && ((on) => saveOne("reprint_by", on ? "operators" : "owners", says(on ? "yes" : "no"))), says("operators"))}
      ${pick("retention", retentionNote(cluster?.log))}
      ${toggle("default", Boolean(p.default), admin && !p.default && (() => makeDefault(p)))}
      ${row("defaults", defaultsOf(settings.defaults), admin && (() => changeDefaults(settings.defaults ?? {}, (defaults) => save({ defaults }))))}
      ${row("offers", choicesOf(settings.choices), admin && (() => changeOffers(settings.offers, (offers) => save({ offers }))))}
      ${settings.devices.length > 1 && pick("pool")}
      ${pick("durability")}
      ${row("networks", settings.networks?.join(", ") || says("noNetworks"), admin && (() => changeNetworks(settings)), networksNote(settings))}
    </ul>`}
    ${admin && html`<p class="asked"><button class="word" type="button" onClick=${() => removePrinter(p, settings)}>${says("remove")}</button></p>`}</section>`;
}

/** A setting, and a way to change it. */
export const Row = ({ title, value, note, change, verb = "Change" }) => html`<li><b>${title}</b><span>${value}${note && html`<span class="note">${note}</span>`}</span>
  ${change && html`<button class="word" type="button" aria-label=${`${verb}: ${title}`} onClick=${change}>${verb}</button>`}</li>`;

/** It moves only when the setting has changed, which a question or a failure can prevent. */
const Switch = ({ label, on, change }) => html`<input class="switch" type="checkbox" role="switch" aria-label=${label} checked=${on} disabled=${!change} onChange=${(event) => { event.target.checked = on; change(!on); }}/>`;

const choicesOf = ({ sides = [], media = [] } = {}) => upper([sides.length > 1 && t("print.twoSided"), media.length > 1 && t("print.paper")].filter(Boolean).map(lower).join(", ")) || says("none");

const bothSides = "one-sided,two-sided-long-edge,two-sided-short-edge";
const papers = ["iso_a4_210x297mm", "iso_a5_148x210mm", "iso_a3_297x420mm", "na_letter_8.5x11in", "na_legal_8.5x14in"];

/** Changes the sides and papers that a printer offers. Its other offers stay. */
function changeOffers({ sides, media, ...others } = {}, save) {
  const old = media?.split(",") ?? [], duplex = sides?.includes("two-sided");
  const box = (name, value, on, text) => html`<label class="check"><input type="checkbox" name=${name} value=${value} defaultChecked=${on}/>${text}</label>`;
  return askAdmin({
    title: "Print options", text: "Users can choose from these. An IPP printer reports its own options.", yes: "Save", done: "changed", after: "The print options are saved.",
    fields: html`<fieldset class="field tasks"><legend>Supported options</legend>${box("sides", duplex ? sides : bothSides, duplex, "Two-sided")}
      ${[...new Set([...old, ...papers])].map((paper) => box("media", paper, old.includes(paper), paperName(paper)))}</fieldset>`,
    work: (form) => save({ ...others, sides: form.get("sides") ?? (duplex ? undefined : sides), media: form.getAll("media").join(",") || undefined }),
  });
}

const networksNote = ({ plain_networks: plain }) => inRow(says("networks"), plain && says("plain", { networks: plain.join(", ") }));

/** Changes which networks print without a password. */
const changeNetworks = (settings, old = settings.networks ?? []) => askAdmin({
  title: "Printing without sign-in", yes: "Save", done: "changed", after: "The addresses are changed.",
  fields: html`<label class="field"><span>Addresses or networks</span><input name="networks" defaultValue=${old.join(", ")} spellcheck="false" placeholder="10.1.0.0/16, 10.2.0.7"/></label>`,
  work: (form) => {
    const wanted = form.get("networks").split(/[\s,;]+/).filter(Boolean);
    return saveSettings(settings, { networks: wanted });
  },
});

async function removePrinter(p, settings) {
  const work = () => removeUnchanged(settings);
  const gone = await askAdmin({ title: `Remove ${printerName(p)}?`, text: "Its settings are lost.", yes: "Remove", done: "removed", work });
  if (gone) location.hash = "#/";
}

/** The devices of one printer. Several share its jobs. */
function Devices({ uris }) {
  const [rows, setRows] = useState((uris.length ? uris : [""]).map((uri, key) => ({ uri, key })));
  return html`${rows.map(({ uri, key }) => html`<${Device} key=${key} uri=${uri} remove=${rows.length > 1 && (() => setRows(rows.filter((r) => r.key !== key)))}>
      <${SiteField} site=${siteOf(uri ?? uris[0] ?? "")}/><//>`)}
    <button class="word" type="button" onClick=${() => setRows([...rows, { key: rows.at(-1).key + 1 }])}>Add a device to the pool</button>`;
}

/** Changes the devices of a printer. save gets their URIs. */
const changeDevices = (name, uris, save) => askAdmin({
  title: `Connection of ${name}`, text: "Choosing another type resets the printer language, size and resolution.", fields: html`<${Devices} uris=${uris}/>`, yes: "Save", done: "changed",
  after: `${name} prints there from now on.`, work: (form) => save(urisOf(form)),
});

/** Makes an alias a name for another printer. save gets that printer's name. */
const changeAlias = (p, save) => askPrinter({
  language: "en",
  title: `Which printer is ${printerName(p)} an alias of?`, yes: "Save", done: "changed", after: `${printerName(p)} prints there from now on.`,
  printers: [...printers.value.values()].filter((x) => !x.alias_of && x.name !== p.alias_of && may("admin", x.name)), near: p.alias_of,
  work: (form) => save(form.get("printer")),
});

/** Lets an alias and its printer change places. */
const promote = (p, base) => askAdmin({
  title: `Make ${p.name} the primary name?`, text: `It gets the devices, and ${base} becomes its alias. Both continue printing.`,
  yes: "Save", done: "changed", after: `${p.name} is the primary name now.`,
  work: () => post(`${pathOf(p)}/promote`).catch((caught) => {
    const unknown = [404, 405].includes(caught.status) && !caught.code;
    throw unknown ? new Problem({ outcome: "none", detail: "this server cannot do that until it is updated" }) : caught;
  }),
});

/** Removes a printer, unless its settings have changed since they were read. On success, the page does not read what is gone. */
async function removeUnchanged(settings) {
  try {
    await call("DELETE", pathOf(settings), { headers: { "If-Match": tagOf(settings) } });
  } catch (caught) {
    changes.value++;
    throw caught.status === 412 ? await changedMeanwhile(settings) : caught;
  }
}
