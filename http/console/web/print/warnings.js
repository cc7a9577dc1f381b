// Warnings about a job, and the options that help.

import { useMemo, useState } from "preact/hooks";
import { html } from "../lib/html.js";
import { inEnglish, t } from "../lib/messages.js";
import { explained, kindOfWarning, warningOf } from "../lib/words.js";

/** @typedef {{option?: string, code: string, message: string}} Warning */

/**
 * The options that help, and their values.
 * @type {Record<string, string[]>}
 */
const remedies = {
  crop: ["ink", "label", "none"],
  charset:
    "windows-1252 cp850 cp437 windows-1250 cp852 windows-1251 cp866 windows-1253 windows-1254 windows-1255 windows-1256 windows-1257 shift_jis gbk big5 euc-kr".split(
      " ",
    ),
  "print-scaling": ["none", "fit"],
  "orientation-requested": ["portrait", "landscape", "reverse-portrait", "reverse-landscape", "none"],
  cpi: ["12", "17"],
  lpi: ["8", "10"],
};

/** @param {{name: string, preset?: string}} props */
function Remedy({ name, preset }) {
  /** @param {string} value */
  const option = (value) => html`<option value=${value} defaultSelected=${value === preset}>${t("option.value", { kind: `${name}=${value}` })}</option>`;
  return html`<label class="field"><span>${t("option.name", { kind: name })}</span><select name=${name}>
    <option value="">${t("option.usual")}</option>${remedies[name].map(option)}</select></label>`;
}

/** @param {Warning} warning */
function advise(warning) {
  const [what, more] = warningOf(warning);
  return html`<div class="problem"><p><mark>${what}</mark></p><p>${t("warning.advice", { kind: kindOfWarning(warning), detail: inEnglish(more) })}</p></div>`;
}

/**
 * Returns two parts of the print page: the warnings of a preview with the options that help, and the remaining options.
 * An option joins the first part once a warning names it, and stays when it has helped. One that is shown does not move.
 * @param {string | undefined} file Names the file. Both parts begin anew with another one.
 * @param {Warning[]} warnings
 * @param {string} [reason] The code of the warning that would hold the job. The page explains that one itself.
 * @param {Record<string, string>} [presets] The options that are chosen at first.
 */
export function useRemedies(file, warnings = [], reason = "", presets = {}) {
  const [opened, setOpened] = useState();
  const named = useMemo(() => new Set(Object.keys(presets)), [file]);
  if (!file) return [];
  const all = opened === file;
  if (!all) for (const { option } of warnings) named.add(option);
  if (named.has("columns")) named.add("orientation-requested").add("cpi");
  /** @param {boolean} wanted */
  const fields = (wanted) =>
    Object.keys(remedies).map((name) => named.has(name) === wanted && html`<${Remedy} key=${`${file} ${name}`} name=${name} preset=${presets[name]}/>`);
  return [
    html`<div class="warnings" role="status">${warnings.filter(({ code }) => code !== reason).map(advise)}</div>${fields(true)}`,
    all ? fields(false) : html`<p><button class="word" type="button" onClick=${() => setOpened(file)}>${t("option.more")}</button></p>`,
  ];
}

/**
 * The warnings of a job that was sent.
 * @param {{warnings: Warning[]}} props
 */
export const Warnings = ({ warnings }) => html`<ul class="rows neighbours" aria-label=${t("job.fact", { kind: "warnings" })}>${warnings.map(explain)}</ul>`;

/** @param {Warning} warning */
function explain(warning) {
  const [what, more] = warningOf(warning);
  const kind = warning.code.endsWith("-too-late") ? "too-late" : warning.code;
  return html`<li><b><mark>${what}</mark></b><span>${explained("warning.check", kind, more)}</span></li>`;
}
