// The sheet as the printer will get it, before paper is spent.

import { useEffect, useRef, useState } from "preact/hooks";
import { confirmed } from "../lib/dialog.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { call, Problem } from "../lib/server.js";
import { explained, sentence } from "../lib/words.js";
import { languages } from "../printers/printer-languages.js";

/**
 * @typedef {object} Preview The schema of that name in openapi.json, as far as it is shown here.
 * @property {string} format
 * @property {number} pages
 * @property {number} copies
 * @property {number} sheets
 * @property {number} sides
 * @property {string} [png]
 * @property {number} width
 * @property {number} height
 * @property {string[]} [fields]
 * @property {string} [note]
 */

/**
 * Like call, with a file as the body. A browser refuses to read a file that has changed since it was chosen, and its upload would look
 * like a server that does not answer.
 * @param {string} path
 * @param {{body: File} & Record<string, unknown>} request
 */
export async function postFile(path, request) {
  try {
    await request.body.slice(0, 1).arrayBuffer();
  } catch {
    throw new Problem({ status: 400, outcome: "none", code: "file-changed", detail: "The file has changed since you chose it. Choose it again." });
  }
  return call("POST", path, request);
}

/** How long the options must stay the same before the file is sent again, in milliseconds. */
const pause = 250;

/**
 * Follows the preview of a file. The last one stays while the next is on its way, and is stale then.
 * @param {File | null} file
 * @param {string | undefined} printer
 * @param {string} options The parameters of the job.
 * @param {string} revision Changes when the printer does.
 */
export function usePreview(file, printer, options, revision) {
  const job = `${printer} ${options} ${revision}`;
  const [turned, setTurned] = useState({});
  const [answer, setAnswer] = useState({});
  const { sheet = 1, side = 1 } = turned.file === file && turned.job === job ? turned : {};
  const asked = `${job} ${sheet} ${side}`;
  const last = useRef(Promise.resolve()); // one request at a time: a browser has few connections, and Print needs one
  useEffect(() => {
    if (!file || !printer) return;
    let wanted = true;
    const read = async () => {
      if (!wanted) return;
      const path = `/v1/printers/${encodeURIComponent(printer)}/preview?${options}&sheet=${sheet}&side=${side}`;
      const request = { body: file, headers: { "Content-Type": "application/octet-stream" }, repeatable: false, change: false, slow: true };
      const found = await postFile(path, request).then(
        (preview) => ({ preview }),
        (problem) => ({ problem }),
      );
      if (wanted) setAnswer({ ...found, file, asked });
    };
    const timer = setTimeout(() => {
      last.current = last.current.then(read);
    }, pause);
    return () => {
      wanted = false;
      clearTimeout(timer);
    };
  }, [file, asked]);
  const { preview, problem } = answer.file === file ? answer : {};
  /** @param {number} by Sides forward. */
  const turn = (by) => {
    const at = (sheet - 1) * preview.sides + side - 1 + by;
    if (at >= 0 && at < preview.sheets * preview.sides) setTurned({ file, job, sheet: Math.floor(at / preview.sides) + 1, side: (at % preview.sides) + 1 });
  };
  return { preview, problem, stale: answer.file !== file || answer.asked !== asked, sheet, side, turn };
}

/** @param {{name: string, preview?: Preview, stale: boolean, unplaced: boolean}} props unplaced says that no printer is chosen. */
export function Paper({ name, preview, stale, unplaced }) {
  const [measured, setMeasured] = useState(1); // a picture of only the text has no paper size
  const shape = preview?.png ? preview.width / preview.height || measured : 210 / 297;
  const label = [t("preview.of", { name }), ...(preview?.fields ?? [])].join(", ");
  /** @param {{target: HTMLImageElement}} event */
  const measure = ({ target }) => setMeasured(target.naturalWidth / target.naturalHeight);
  const shown = preview?.png && html`<img src=${`data:image/png;base64,${preview.png}`} alt="" onLoad=${measure}/>`;
  return html`<div class="sheet preview" data-state=${shown ? "printed" : "none"} style=${`--shape: ${shape}`} role="img" aria-label=${label} aria-busy=${stale && !unplaced}>
    ${shown || html`<b>${t(unplaced ? "picker.choose" : stale ? "preview.busy" : "preview.none")}</b>`}</div>`;
}

/**
 * Shows a picture large enough to check single letters.
 * @param {string} png
 */
const enlarge = (png) =>
  confirmed({
    title: t("preview.title"),
    fields: html`<div class="enlarged" tabindex="0" role="img" aria-label=${t("preview.enlarged")}><img src=${`data:image/png;base64,${png}`} alt=""/></div>`,
    yes: t("preview.close"),
    no: "",
  });

/** @param {{preview: Preview, sheet: number, side: number, turn: (by: number) => void}} props */
export function Caption({ preview, sheet, side, turn }) {
  const { format, pages, copies, sheets, sides, width, height, note, png } = preview;
  const kind = languages.find((l) => l.format === format)?.paper ?? "sheets";
  const pieces = kind === "sheets" ? 0 : (pages || sheets) * copies;
  const missing = kind === "sheets" ? "none" : "failed";
  const facts = [
    pieces > 0 && t(kind === "labels" ? "preview.labels" : "preview.receipts", { n: pieces }),
    sheets > (pieces ? 1 : 0) && t(pieces ? "preview.picture" : "preview.sheet", { at: sheet, all: sheets }),
    png && sides > 1 && t(side === 1 ? "preview.front" : "preview.back"),
    width && `${Math.round(width / 100)} × ${Math.round(height / 100)} mm`,
  ];
  /** @type {(text: string, by: number, end: boolean) => unknown} */
  const button = (text, by, end) =>
    sheets * sides > 1 &&
    html`<button class="btn" type="button" data-repeats aria-disabled=${end ? "true" : undefined} onClick=${() => turn(by)}>${text}</button>`;
  return html`<p class="leaves">${button(t("preview.previous"), -1, sheet * side === 1)}<span>${facts.filter(Boolean).join(", ")}</span>
    ${button(t("preview.next"), 1, sheet === sheets && side === sides)}</p>
    ${png && html`<p class="note"><button class="word" type="button" onClick=${() => enlarge(png)}>${t("preview.enlarge")}</button></p>`}
    ${note && html`<p class="note">${explained("preview.note", !png ? missing : width ? "approximate" : "texts", sentence(note))}</p>`}`;
}
