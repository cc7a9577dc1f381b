// Warnings about a job, and the options that help.

import { useRef, useState } from "preact/hooks";
import { html } from "./html.js";
import { warningOf } from "./words.js";

/** @typedef {{option?: string, code: string, message: string}} Warning */

/**
 * The options that help, with their titles and the names of their values.
 * @type {Record<string, [string, Record<string, string>]>}
 */
const remedies = {
  crop: ["Blank edges", { ink: "Cut them off", none: "Keep them" }],
  charset: [
    "The text is written in",
    {
      "windows-1252": "A Western European language",
      cp850: "A Western European language, by an old program",
      cp437: "English, by an old program",
      "windows-1250": "Polish, Czech or Hungarian",
      cp852: "Polish, Czech or Hungarian, by an old program",
      "windows-1251": "Russian or Ukrainian",
      cp866: "Russian, by an old program",
      "windows-1253": "Greek",
      "windows-1254": "Turkish",
      "windows-1255": "Hebrew",
      "windows-1256": "Arabic",
      "windows-1257": "A Baltic language",
      shift_jis: "Japanese",
      gbk: "Simplified Chinese",
      big5: "Traditional Chinese",
      "euc-kr": "Korean",
    },
  ],
  "print-scaling": ["Size", { none: "Actual size", fit: "Fit it to the paper" }],
  "orientation-requested": ["Direction", { portrait: "Upright", landscape: "Sideways", none: "Whichever fits" }],
  cpi: ["Letters of a text", { 12: "Narrow", 17: "Very narrow" }],
  lpi: ["Lines of a text", { 8: "Close", 10: "Very close" }],
};

/**
 * The warnings of a preview. An option is offered once a warning names it, and stays when it has helped.
 * @param {{warnings?: Warning[]}} props
 */
export function Remedies({ warnings = [] }) {
  const [all, setAll] = useState(false);
  const named = useRef(new Set()).current;
  for (const { option } of warnings) named.add(option);
  if (named.has("columns")) named.add("orientation-requested").add("cpi");
  const offered = Object.entries(remedies).filter(([name]) => all || named.has(name));
  const said = warnings.map(warningOf).map(([what, more, remedy]) => html`<div class="problem"><p><mark>${what}</mark></p><p>${remedy ?? more}</p></div>`);
  const fields = offered.map(
    ([name, [title, values]]) => html`<label class="field" key=${name}><span>${title}</span><select name=${name}><option value="">As usual</option>
      ${Object.entries(values).map(([value, text]) => html`<option value=${value}>${text}</option>`)}</select></label>`,
  );
  return html`<div class="warnings" role="status">${said}</div>${fields}
    ${!all && html`<p><button class="word" type="button" onClick=${() => setAll(true)}>More options</button></p>`}`;
}

/**
 * The warnings of a job that was sent.
 * @param {{warnings: Warning[]}} props
 */
export const Warnings = ({ warnings }) =>
  html`<ul class="rows neighbours" aria-label="Warnings">${warnings.map(warningOf).map(([what, more]) => html`<li><b><mark>${what}</mark></b><span>${more}</span></li>`)}</ul>`;
