// A page on the screen: its picture if it can be drawn, or else a white sheet with its number.

import { useEffect, useState } from "preact/hooks";
import { BlankSheet } from "../board/blank-sheet.js";
import { html } from "../lib/html.js";
import { inkedPart, isLong, isWide } from "../doubt/ink.js";
import { looksAlike } from "./job-words.js";
import { t } from "../lib/messages.js";
import { paperOf } from "../printers/paper.js";
import { call } from "../lib/server.js";
import { maySee, pathOf, readFields } from "./sheet-access.js";
import { afterVisit, thisVisit } from "../lib/visit.js";
import { unitName, unitOf } from "../lib/words.js";

const kept = new Map(); // pictures by path, oldest first; null: there is none
const keep = 300;
const undrawn = new Set(); // formats of documents that the servers do not draw
let turn = Promise.resolve(); // ends when no picture is on its way

afterVisit(() => {
  for (const image of kept.values()) if (image?.url) URL.revokeObjectURL(image.url);
  kept.clear();
  turn = Promise.resolve();
});

/** The width of a picture that a person compares with paper, in pixels. A label keeps its own dots. */
export const large = 1240;

/** Whether a job prints labels or receipts, which often differ only in small print. */
export const isOnRoll = (job) => ["label", "batch", "receipt"].includes(unitOf(job)) || paperOf(job) !== "sheets";

/** Reads a picture of a page: {url, width, height, shown, turn, approximate, fields}, or null if there is none. shown is the part to show, and turn by how many degrees clockwise. */
async function readPicture(job, path, wanted) {
  const visit = thisVisit(), read = async (answer) => ({ blob: await answer.blob(), approximate: answer.headers.get("Printq-Approximate") });
  const { blob, approximate } = await call("GET", path, { slow: true, repeatable: false, read }).catch((problem) => {
    if (!problem.status || problem.status === 503) throw problem;
    if (problem.code === "document-unknown") undrawn.add(job.format);
    return {};
  });
  if (!blob) return null;
  const image = await createImageBitmap(blob), { width, height } = image;
  const legible = !path.includes("width=160"), long = legible && isLong(image) && isOnRoll(job) && unitOf(job) !== "receipt" && paperOf(job) !== "receipts" && approximate !== "text";
  const compared = Boolean(job.in_doubt) && job.units > 1 && !looksAlike(job); // the question names its labels by their text
  if (compared && !wanted()) throw new Error("the question has been left"); // reading its text now would add a line to the audit log
  const { fields = [], rotation = 0 } = approximate === "drawing" && legible ? await readFields(job, path, long || compared || path.includes("&why=")) : {};
  const turn = long ? -(fields.length ? rotation : 90) : 0; // the direction of a bitmap's text is not known
  visit.throwIfAborted();
  return { url: URL.createObjectURL(blob), width, height, shown: isOnRoll(job) || isWide(image) ? inkedPart(image) : [0, 0, width, height], turn, approximate, fields };
}

/**
 * Returns a picture when it is its turn, if it is still wanted then. Drawing takes a while, and a browser opens only six
 * connections to a server: so there is one picture at a time, and what the user does never waits for them.
 */
function picture(job, path, wanted) {
  turn = turn.then(async () => {
    if (!wanted() || kept.has(path) || undrawn.has(job.format)) return;
    kept.set(path, await readPicture(job, path, wanted));
    if (kept.size <= keep) return;
    const [oldest, old] = kept.entries().next().value;
    kept.delete(oldest);
    if (old?.url) URL.revokeObjectURL(old.url);
  }).catch(() => {}); // its server has died, or is busy
  return turn.then(() => (undrawn.has(job.format) ? null : kept.get(path)));
}

/**
 * One page. unit counts over all copies. state is printed, printing, doubt, waiting or none. With label, screen readers
 * hear of it. With noted, a line above it says if the picture is approximate or missing. onText gets the texts of a ZPL label.
 * why is the reason for reading another person's document.
 */
export function Sheet({ job, unit, state, width = 160, style, label, noted, onText, why }) {
  const see = (Boolean(why) || maySee(job, unit)) && state !== "none", path = pathOf(job, unit, width, why), [image, setImage] = useState(kept.get(path));
  useEffect(() => {
    let ended = false;
    setImage(kept.get(path));
    const load = () => picture(job, path, () => !ended).then((found) => {
      if (ended) return;
      setImage(found);
      if (found === undefined && width > 160) setTimeout(load, 3000); // a question needs its picture
    });
    if (see && !kept.has(path)) load();
    return () => { ended = true; };
  }, [path, see]);
  useEffect(() => { if (image?.fields.length) onText?.(image.fields); }, [image]);
  const kind = image === null ? "none" : image?.approximate, title = kind ? t("unit.picture", { kind }) : undefined;
  const loading = see && image === undefined && width > 160, note = loading ? t("unit.loading") : noted && title;
  const spoken = label && [label, ...(image?.fields ?? [])].join(", ");
  return html`${note && html`<small class="note" data-loading=${loading || undefined}>${note}</small>`}<${BlankSheet} ...${{ job, unit, state, width, style, label: spoken, title, image }}/>`;
}

/** The label of a page for screen readers. */
export const sheetLabel = (job, unit, state) => t("unit.state", { kind: state, unit: unitName(job, unit) });
