// The settings that are part of a device's URI. The page reads them from the URI and from what was detected, and the member changes them.

import { protocols } from "./device-kinds.js";
import { placeAndSite, siteOf } from "./devices.js";
import { confirmed } from "./dialog.js";
import { html } from "./html.js";
import { paperName } from "./job-words.js";
import { askLanguage, withoutLanguage } from "./language.js";
import { languages, synonyms } from "./printer-languages.js";
import { saveSettings } from "./save.js";
import { isolate } from "./text.js";

/** @typedef {import("./save.js").Settings} Settings */
/** @typedef {ReturnType<typeof read>} Device */
/**
 * @typedef {object} Field
 * @property {"address" | "language" | "media" | "dpi"} name As in the API's device_settings.
 * @property {string} title
 * @property {string} help
 * @property {(device: Device) => string} show
 * @property {string[][]} [choices] Values and their titles. Without them, the value is typed.
 */

/** @type {Record<string, string>} The kinds of printer that answer status queries, by language. */
const withStatus = { zpl: "zebra", escpos: "epson" };

/**
 * @param {string} uri
 * @param {Settings} settings
 */
function read(uri, { status }) {
  const device = status.find((/** @type {{uri: string}} */ d) => d.uri === uri);
  const options = Object.fromEntries(new URLSearchParams((device?.effective_uri ?? uri).split("?")[1]));
  const typed = (options.speaks ?? options.status ?? "").toLowerCase().replace(/,.*|[ _/-]/g, "");
  const speaks = languages.find((l) => l.keyword === (synonyms[typed] ?? typed));
  const formats = device?.formats ?? [];
  return {
    uri,
    title: speaks?.title,
    paper: speaks?.paper ?? "sheets",
    needsSize: speaks?.needsSize,
    detected: languages.filter((l) => formats.includes(l.format)).map((l) => l.title),
    address: uri.split("?")[0].replace(/^\w+:(\/\/([^/]*@)?)?/, ""),
    language: (options.status && withStatus[speaks?.keyword ?? ""]) || (speaks?.keyword ?? ""),
    media: options.media ?? "",
    dpi: options.dpi?.replace(/dpi$/i, "") ?? "",
  };
}

/** @type {Field} */
const address = {
  name: "address",
  title: "Address",
  help: "An IP address or host name, or the path of a USB or serial port. If you leave out the port number or the queue, it stays the same.",
  show: (d) => isolate(d.address),
};

/** @type {Record<string, string>} */
const languageTitles = {
  ...Object.fromEntries(languages.map((l) => [l.keyword, l.title])),
  zebra: "ZPL with Zebra status",
  epson: "ESC/POS with Epson status",
};

/** @type {Field} */
const language = {
  name: "language",
  title: "Printer language",
  help: "The wrong language gives garbled output. A change resets the old language’s options, such as status queries, so check the size and resolution afterwards.",
  show: (d) => languageTitles[d.language] ?? (d.detected.length ? `${d.detected.join(", ")} (detected)` : "Not set"),
  choices: Object.entries(languageTitles).sort(([, a], [, b]) => a.localeCompare(b)),
};

/** @type {Record<string, string[]>} The title, the help and the default of the size, by the kind of paper. */
const sizeWords = {
  sheets: ["Paper size", "Such as A4 or Letter.", "Default (A4)"],
  labels: ["Label size", "Width and height, such as 100x50mm or 4x6in.", "Same as each page"],
  receipts: ["Paper width", "Such as 58mm or 80mm.", "Default"],
};

/** @type {(paper: string) => Field} */
const size = (paper) => ({
  name: "media",
  title: sizeWords[paper][0],
  help: `${sizeWords[paper][1]} Leave it empty for the default.`,
  show: (d) => paperName(d.media.replace(/^(?:([\d.]+)x)?([\d.]+)(mm|in)$/, (_, w, h, unit) => `${w ? `${w} × ` : ""}${h} ${unit}`)) || sizeWords[d.paper][2],
});

/** @type {Field} */
const resolution = {
  name: "dpi",
  title: "Resolution",
  help: "In dpi, such as 203, 300 or 600. Labels and receipts print at the wrong size unless it matches the printer. Leave it empty for the default.",
  show: (d) => (d.dpi ? `${d.dpi} dpi` : d.needsSize ? "Default (203 dpi)" : "Default"),
};

/**
 * Asks for one setting of each device, and saves the values that have changed.
 * @param {Settings} settings
 * @param {Device[]} devices
 * @param {Field} field
 */
function change(settings, devices, { name, title, help, choices }) {
  /** @param {string} now */
  const control = (now) =>
    choices
      ? html`<select name=${name}><option value="">As the printer reports</option>
          ${choices.map(([value, text]) => html`<option value=${value} selected=${value === now}>${text}</option>`)}</select>`
      : html`<input name=${name} defaultValue=${now} required=${name === "address"} spellcheck="false" autocapitalize="off"/>`;
  const pool = settings.devices.length > 1;
  return confirmed({
    title: `Change the ${title.toLowerCase()}`,
    text: help,
    fields: devices.map((d) => html`<label class="field"><span>${pool ? placeAndSite(d.uri) : title}</span>${control(d[name])}</label>`),
    yes: "Save",
    done: "saved",
    after: `The ${title.toLowerCase()} is saved.`,
    work: (/** @type {FormData} */ form) => {
      const changed = form.getAll(name).flatMap((value, i) => (value === devices[i][name] ? [] : [[devices[i].uri, { [name]: value }]]));
      return saveSettings(settings, { device_settings: Object.fromEntries(changed) });
    },
  });
}

/**
 * Returns the rows for the list of settings. In a pool, a row names each device if their values differ.
 * @param {Settings} settings
 * @returns {{title: string, value: unknown, note?: string, change?: () => unknown}[]}
 */
export function deviceRows(settings) {
  /** @type {Device[]} */
  const all = settings.devices.map((/** @type {string} */ uri) => read(uri, settings));
  if (settings.alias_of || !all.length) return [];
  const editable = all.filter((d) => /^(socket|lpd|file):/i.test(d.uri));
  /** @param {Field} field */
  const row = (field, devices = editable) => {
    const values = devices.map(field.show);
    const same = devices.length === all.length && new Set(values).size === 1;
    const value = same ? values[0] : devices.map((d, i) => html`<div>${field !== address && `${placeAndSite(d.uri)}: `}${values[i]}</div>`);
    return { title: field.title, value, change: () => change(settings, devices, field) };
  };
  if (!editable.length) return [row(address, all), ...reportedRows(all[0])];
  const unknown = { note: "PDFs, images and text can be held until it is set.", change: () => askLanguage(settings.name) };
  const media = settings.defaults?.media;
  return [
    row(address, all),
    { ...row(language), ...(withoutLanguage({ status: settings.status }).length > 0 && unknown) },
    { ...row(size(editable[0].paper)), note: media && `The default options override this with ${paperName(media)}.` },
    row(resolution),
  ];
}

/**
 * Returns the languages and label sizes that a printer's device URIs set, such as "ZPL, 100x50mm".
 * @param {{status: {uri: string}[]}} settings
 * @returns {string[]}
 */
export function kindsOf(settings) {
  const devices = settings.status.map((d) => read(d.uri, settings));
  return [...new Set(devices.map((d) => [d.title, d.media].filter(Boolean).join(", ")).filter(Boolean))];
}

/**
 * Reports whether a printer prints labels or receipts.
 * @param {{status: {uri: string}[]}} settings
 */
export const printsOnRolls = (settings) => settings.status.some((d) => read(d.uri, settings).paper !== "sheets");

/**
 * Says where the settings of a device come from if its URI does not have them.
 * @param {Device} device
 */
function reportedRows({ uri }) {
  if (/^tray:/i.test(uri)) return [];
  return [{ title: "Language, paper size and resolution", value: /^head:/i.test(uri) ? "Set at the print agent" : "Reported by the printer" }];
}

/**
 * "Raw TCP at shop-17"
 * @param {string} uri
 */
export const connectionOf = (uri) => [protocols[uri.split(":")[0].toLowerCase()] ?? "Other", isolate(siteOf(uri))].filter(Boolean).join(" at ");
