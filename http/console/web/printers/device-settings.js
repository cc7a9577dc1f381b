// The settings that are part of a device's URI. The page reads them from the URI and from what was detected, and the member changes them.

import { paperName } from "../jobs/job-words.js";
import { confirmed } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { isolate } from "../lib/text.js";
import { compare } from "../lib/words.js";
import { protocolOf } from "./device-kinds.js";
import { placeAndSite, sizeOf, withSite } from "./devices.js";
import { askLanguage, withoutLanguage } from "./language.js";
import { languages, synonyms } from "./printer-languages.js";
import { saveSettings } from "./save.js";

/** @typedef {import("./save.js").Settings} Settings */
/** @typedef {ReturnType<typeof read>} Device */
/**
 * @typedef {object} Field
 * @property {"address" | "language" | "media" | "dpi"} name As in the API's device_settings.
 * @property {string} setting The variant of the message that names it.
 * @property {string} help
 * @property {(device: Device) => string} show
 * @property {string[]} [choices] The languages to choose from. Without them, the value is typed.
 */

/** @type {(kind: string, values?: object) => string} */
const says = (kind, values) => t("settings", { kind, ...values });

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
  setting: "address",
  help: "An IP address or host name, or the path of a USB or serial port. If you leave out the port number or the queue, it stays the same.",
  show: (d) => isolate(d.address),
};

/** @type {(keyword: string, language?: string) => string | undefined} */
const titleOfLanguage = (keyword, language) =>
  Object.values(withStatus).includes(keyword) ? t("settings", { kind: keyword }, language) : languages.find((l) => l.keyword === keyword)?.title;

/** @type {Field} */
const language = {
  name: "language",
  setting: "language",
  help: "The wrong language gives garbled output. A change resets the old language’s options, such as status queries, so check the size and resolution afterwards.",
  show: (d) => titleOfLanguage(d.language) ?? says(d.detected.length ? "detected" : "unset", { names: d.detected.join(", ") }),
  choices: [...languages.map((l) => l.keyword), ...Object.values(withStatus)],
};

/** @type {Record<string, string>} The help for the size, by the kind of paper. */
const sizeHelp = { sheets: "Such as A4 or Letter.", labels: "Width and height, such as 100x50mm or 4x6in.", receipts: "Such as 58mm or 80mm." };

/** @type {(paper: string) => Field} */
const size = (paper) => ({
  name: "media",
  setting: paper,
  help: `${sizeHelp[paper]} Leave it empty for the default.`,
  show: (d) =>
    paperName(d.media.replace(/^(?:([\d.]+)x)?([\d.]+)(mm|in)$/, (_, w, h, unit) => `${w ? `${w} × ` : ""}${h} ${unit}`)) ||
    says(d.paper === "receipts" ? "default" : d.paper),
});

/** @type {Field} */
const resolution = {
  name: "dpi",
  setting: "dpi",
  help: "In dpi, such as 203, 300 or 600. Labels and receipts print at the wrong size unless it matches the printer. Leave it empty for the default.",
  show: (d) => (d.dpi ? `${d.dpi} dpi` : says(d.needsSize ? "dpi" : "default")),
};

/**
 * Asks for one setting of each device, and saves the values that have changed.
 * @param {Settings} settings
 * @param {Device[]} devices
 * @param {Field} field
 */
function change(settings, devices, { name, setting, help, choices }) {
  const title = t("setting", { kind: setting }, "en");
  /** @param {string} keyword */
  const titleFor = (keyword) => titleOfLanguage(keyword, "en") ?? keyword;
  /** @param {string} now */
  const control = (now) =>
    choices
      ? html`<select name=${name}><option value="">As the printer reports</option>
          ${choices.toSorted((a, b) => compare(titleFor(a), titleFor(b))).map((value) => html`<option value=${value} selected=${value === now}>${titleFor(value)}</option>`)}</select>`
      : html`<input name=${name} defaultValue=${now} required=${name === "address"} spellcheck="false" autocapitalize="off"/>`;
  const pool = settings.devices.length > 1;
  return confirmed({
    language: "en",
    title: `Change the ${title.toLowerCase()}`,
    text: help,
    fields: devices.map((d) => html`<label class="field"><span>${pool ? placeAndSite(d.uri) : title}</span>${control(d[name])}</label>`),
    yes: "Save",
    done: "saved",
    after: `The ${title.toLowerCase()} is saved.`,
    work: (/** @type {FormData} */ form) => {
      const changed = form
        .getAll(name)
        .flatMap((value, i) => (value === devices[i][name] ? [] : [[devices[i].uri, { [name]: name === "media" ? sizeOf(`${value}`) : value }]]));
      return saveSettings(settings, { device_settings: Object.fromEntries(changed) });
    },
  });
}

/**
 * Returns the rows for the list of settings. In a pool, a row names each device if their values differ.
 * @param {Settings} settings
 * @returns {{name: string, value: unknown, note?: string, change?: () => unknown}[]}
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
    return { name: field.setting, value, change: () => change(settings, devices, field) };
  };
  if (!editable.length) return [row(address, all), ...reportedRows(all[0])];
  const unknown = { note: t("printer.page", { kind: "noLanguageWhy" }), change: () => askLanguage(settings.name) };
  const media = settings.defaults?.media;
  return [
    row(address, all),
    { ...row(language), ...(withoutLanguage({ status: settings.status }).length > 0 && unknown) },
    { ...row(size(editable[0].paper)), note: media && says("overridden", { paper: paperName(media) }) },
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
  return [{ name: "reported", value: says(/^head:/i.test(uri) ? "atAgent" : "reported") }];
}

/**
 * "Raw TCP at shop-17"
 * @param {string} uri
 */
export const connectionOf = (uri) => withSite(protocolOf(uri), uri);
