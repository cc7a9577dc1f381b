// A printer's default options.

import { paperName } from "../jobs/job-words.js";
import { confirmed } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";

/** @typedef {Record<string, string>} Options */

/** @type {Options} The options that have a field of their own, each with an example. */
const common = {
  media: "A4, Letter, 4x6in or 58mm",
  "media-source": "tray-2 or manual",
  charset: "windows-1250 or cp850",
  "print-darkness": "-100 to 100, for labels",
};

/** @param {Options} defaults */
export const defaultsOf = (defaults = {}) =>
  Object.entries(defaults)
    .map(([name, value]) => `${t("setting", { kind: name, name })}: ${name === "media" ? paperName(value) : value}`)
    .join(", ") || t("settings", { kind: "none" });

/**
 * @param {Options} defaults
 * @param {(defaults: Options) => Promise<unknown>} save
 */
export function changeDefaults(defaults, save) {
  const others = Object.entries(defaults).filter(([name]) => !common[name]);
  /** @type {(name: string, words: [string, string], value?: string) => unknown} */
  const field = (name, [title, example], value) =>
    html`<label class="field"><span>${title}</span><input name=${name} defaultValue=${value} placeholder=${example} spellcheck="false" autocapitalize="off"/></label>`;
  /** @param {FormData} form */
  const work = (form) => {
    const filled = Object.keys(common).map((name) => [name, String(form.get(name)).trim()]);
    const listed = [...String(form.get("others")).matchAll(/([^\s;=]+)(?:\s*=([^;]*))?/g)].map(([, name, value = ""]) => [name, value.trim()]);
    return save(Object.fromEntries([...filled.filter(([, value]) => value), ...listed]));
  };
  return confirmed({
    language: "en",
    title: "Default options",
    text: "They apply to new jobs that do not set these options.",
    fields: [
      ...Object.entries(common).map(([name, example]) => field(name, [t("setting", { kind: name }, "en"), example], defaults[name])),
      field("others", ["Other options", "duplex; cpi=12"], others.map((option) => option.join("=")).join("; ")),
    ],
    yes: "Save",
    done: "changed",
    after: "The default options are changed.",
    work,
  });
}
