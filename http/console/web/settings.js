// The settings of a printer.

import { useState } from "preact/hooks";
import { makeDefault } from "./actions.js";
import { changeDefaults, defaultsOf } from "./defaults.js";
import { connectionOf, deviceRows } from "./device-settings.js";
import { Device, siteOf, urisOf } from "./devices.js";
import { chosen } from "./chosen.js";
import { attempt, confirmed } from "./dialog.js";
import { useFetched } from "./fetched.js";
import { html } from "./html.js";
import { paperName } from "./job-words.js";
import { setAccepting } from "./printer-actions.js";
import { askPrinter } from "./printer-picker.js";
import { changedMeanwhile, pathOf, saveSettings, tagOf } from "./save.js";
import { administers, call, changes, may, post, Problem } from "./server.js";
import { settingWords, spelled } from "./setting-words.js";
import { SiteField } from "./site-field.js";
import { printers, titleOf } from "./watch.js";
import { lower, nameBesidePlace, printerName, sentence, upper } from "./words.js";

const doubtNotes = {
  wait: "No page is duplicated, lost or mixed with another job. Other jobs wait behind one that is partly printed.",
  hold: "No page is duplicated or lost. Other jobs may print in the middle of this one.", reprint: "It may come out twice.", skip: "It may be missing.",
};

/** A job outlives its printer's retention in the audit log. */
const retentionNote = (log) => `Their ${log?.job_names === false ? "senders" : "names and senders"} stay in the audit log, and on the page Jobs${log?.keep ? `, for up to ${spelled(log.keep)}` : ""}.`;

const holdNote = ({ warnings = [] }) => warnings.filter((w) => w.code === "held-by-route").map((w) => sentence(w.message)).join(" ");

const hours = (time) => Number(time?.match(/^(\d+)h/)?.[1] ?? 0);

/** A file goes when its job is no longer listed, so keeping files longer lists jobs longer. */
const following = (settings, { keep }) => hours(keep) > hours(settings.retention) && { retention: keep };

export function Settings({ p, settings }) {
  const admin = may("admin", p.name);
  const save = (part) => saveSettings(settings, { ...part, ...following(settings, part) });
  const [more, setMore] = useState(false), { data: cluster } = useFetched(more ? "/v1/cluster" : null, undefined, 60000);
  const pick = (field, note, { title, values: options } = settingWords[field], now = settings[field] ?? "0s") => html`<${Row} title=${title} value=${options[now] ?? spelled(now)} note=${note} change=${admin && (async () => {
    const value = await chosen({ title, choices: Object.entries({ [now]: spelled(now), ...options }), value: now, yes: "Save" });
    if (value) await attempt("changed", () => save({ [field]: value }), { text: `${title}: ${lower(options[value] ?? spelled(value))}.` });
  })}/>`;
  const reprintTitle = settingWords.reprint_by.title, operatorsReprint = settings.reprint_by === "operators";
  const describe = () => confirmed({
    title: "Name and location", yes: "Save", done: "changed", after: "The name and location are saved.",
    work: (form) => saveSettings(settings, Object.fromEntries(form)),
    fields: html`<label class="field"><span>Name</span><input name="info" defaultValue=${settings.info}/></label><label class="field"><span>Location</span><input name="location" defaultValue=${settings.location}/></label>`,
  });
  return html`<section class="section">
    <div class="bar"><h2>Settings</h2><span class="note">Every change is recorded in the audit log</span></div>
    <ul class="rows">
      <li><b>Accepting jobs</b><span>${p.accepting ? "Yes" : "No"}<span class="note">${p.accepting ? "If you switch this off, the" : "The"} jobs that are here still print.</span></span>
        <${Switch} label="Accepting jobs" on=${p.accepting} change=${may("operate", p.name) && ((on) => setAccepting(p, on))}/></li>
      <${Row} title="Name and location" value=${[nameBesidePlace(p), p.location].filter(Boolean).join(", ")} change=${admin && describe}/>
      ${settings.alias_of && html`<${Row} title="Alias of" value=${titleOf(settings.alias_of)} change=${admin && (() => changeAlias(p, (name) => save({ alias_of: name })))}/>`}
      ${settings.alias_of && administers() && html`<${Row} title="Primary name" value=${settings.alias_of} note="The devices belong to it, so it cannot be removed." verb="Make this primary" change=${() => promote(p, settings.alias_of)}/>`}
      ${deviceRows(settings).map((row) => html`<${Row} key=${row.title} ...${row} change=${admin && row.change}/>`)}
      ${!settings.alias_of && html`<${Row} title="Connection" value=${[...new Set(settings.devices.map(connectionOf))].join(", ") || "None: its jobs are released at other printers"} change=${admin && (() => changeDevices(printerName(p), settings.devices, (devices) => save({ devices })))}/>`}
      ${pick("hold_for_release", holdNote(settings))}
    </ul>
    <p class="asked"><button class="word" type="button" aria-expanded=${more} onClick=${() => setMore(!more)}>${more ? "Fewer settings" : "More settings"}</button></p>
    ${more && html`<ul class="rows asked">
      ${pick("in_doubt", doubtNotes[settings.in_doubt])}
      ${pick("ttl")}
      ${!p.only_holds && html`<${Row} title="Release sign" value="A QR code that users scan to release their jobs here" verb="Open" change=${() => { location.hash = `#/sign/${p.name}`; }}/>`}
      ${pick("keep", settings.warnings?.some((w) => w.code === "retention-short") && "Documents are deleted sooner, because the job history is shorter.")}
      <li><b>${reprintTitle}</b><span>${operatorsReprint ? "Yes" : "No"}<span class="note">Applies to other people’s jobs, and only on this printer. Operators still cannot open the documents.</span></span>
        <${Switch} label=${reprintTitle} on=${operatorsReprint} change=${admin && ((on) => attempt("changed", () => save({ reprint_by: on ? "operators" : "owners" }), { text: `${reprintTitle}: ${on ? "yes" : "no"}.` }))}/></li>
      ${pick("retention", retentionNote(cluster?.log))}
      <li><b>Default printer</b><span>${p.default ? "Yes" : "No"}</span><${Switch} label="Default printer" on=${Boolean(p.default)} change=${admin && !p.default && (() => makeDefault(p))}/></li>
      <${Row} title="Default options" value=${defaultsOf(settings.defaults)} change=${admin && (() => changeDefaults(settings.defaults ?? {}, (defaults) => save({ defaults })))}/>
      <${Row} title="Print options" value=${choicesOf(settings.choices)} change=${admin && (() => changeOffers(settings.offers, (offers) => save({ offers })))}/>
      ${settings.devices.length > 1 && pick("pool")}
      ${pick("durability")}
      <${Row} title="Printing without sign-in" value=${settings.networks?.join(", ") || "No networks"} note=${networksNote(settings)} change=${admin && (() => changeNetworks(settings))}/>
    </ul>`}
    ${admin && html`<p class="asked"><button class="word" type="button" onClick=${() => removePrinter(p, settings)}>Remove this printer</button></p>`}</section>`;
}

/** A setting, and a way to change it. */
export const Row = ({ title, value, note, change, verb = "Change" }) => html`<li><b>${title}</b><span>${value}${note && html`<span class="note">${note}</span>`}</span>
  ${change && html`<button class="word" type="button" aria-label=${`${verb}: ${title}`} onClick=${change}>${verb}</button>`}</li>`;

/** It moves only when the setting has changed, which a question or a failure can prevent. */
const Switch = ({ label, on, change }) => html`<input class="switch" type="checkbox" role="switch" aria-label=${label} checked=${on} disabled=${!change} onChange=${(event) => { event.target.checked = on; change(!on); }}/>`;

const choicesOf = ({ sides = [], media = [] } = {}) => upper([sides.length > 1 && "two-sided", media.length > 1 && "paper size"].filter(Boolean).join(", ") || "none");

const bothSides = "one-sided,two-sided-long-edge,two-sided-short-edge";
const papers = ["iso_a4_210x297mm", "iso_a5_148x210mm", "iso_a3_297x420mm", "na_letter_8.5x11in", "na_legal_8.5x14in"];

/** Changes the sides and papers that a printer offers. Its other offers stay. */
function changeOffers({ sides, media, ...others } = {}, save) {
  const old = media?.split(",") ?? [], duplex = sides?.includes("two-sided");
  const box = (name, value, on, text) => html`<label class="check"><input type="checkbox" name=${name} value=${value} defaultChecked=${on}/>${text}</label>`;
  return confirmed({
    title: "Print options", text: "Users can choose from these. An IPP printer reports its own options.", yes: "Save", done: "changed", after: "The print options are saved.",
    fields: html`<fieldset class="field tasks"><legend>Supported options</legend>${box("sides", duplex ? sides : bothSides, duplex, "Two-sided")}
      ${[...new Set([...old, ...papers])].map((paper) => box("media", paper, old.includes(paper), paperName(paper)))}</fieldset>`,
    work: (form) => save({ ...others, sides: form.get("sides") ?? (duplex ? undefined : sides), media: form.getAll("media").join(",") || undefined }),
  });
}

const networksNote = ({ plain_networks: plain }) => `Add the addresses of devices and programs that cannot sign in.${plain ? ` Also without encryption: ${plain.join(", ")}.` : ""}`;

/** Changes which networks print without a password. */
const changeNetworks = (settings, old = settings.networks ?? []) => confirmed({
  title: "Printing without sign-in", yes: "Save", done: "changed", after: "The addresses are changed.",
  fields: html`<label class="field"><span>Addresses or networks</span><input name="networks" defaultValue=${old.join(", ")} spellcheck="false" placeholder="10.1.0.0/16, 10.2.0.7"/></label>`,
  work: (form) => {
    const wanted = form.get("networks").split(/[\s,;]+/).filter(Boolean);
    return saveSettings(settings, { networks: wanted });
  },
});

async function removePrinter(p, settings) {
  const work = () => removeUnchanged(settings);
  const gone = await confirmed({ title: `Remove ${printerName(p)}?`, text: "Its settings are lost.", yes: "Remove", done: "removed", work });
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
const changeDevices = (name, uris, save) => confirmed({
  title: `Connection of ${name}`, text: "Choosing another type resets the printer language, size and resolution.", fields: html`<${Devices} uris=${uris}/>`, yes: "Save", done: "changed",
  after: `${name} prints there from now on.`, work: (form) => save(urisOf(form)),
});

/** Makes an alias a name for another printer. save gets that printer's name. */
const changeAlias = (p, save) => askPrinter({
  title: `Which printer is ${printerName(p)} an alias of?`, yes: "Save", done: "changed", after: `${printerName(p)} prints there from now on.`,
  printers: [...printers.value.values()].filter((x) => !x.alias_of && x.name !== p.alias_of && may("admin", x.name)), near: p.alias_of,
  work: (form) => save(form.get("printer")),
});

/** Lets an alias and its printer change places. */
const promote = (p, base) => confirmed({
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
    throw caught.status === 412 ? changedMeanwhile() : caught;
  }
}
