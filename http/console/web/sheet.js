// A page on the screen: its picture if it can be drawn, the texts of a ZPL label, or else a white sheet with its number.

import { useEffect, useState } from "preact/hooks";
import { BlankSheet } from "./blank-sheet.js";
import { html } from "./html.js";
import { t } from "./messages.js";
import { call, mayAnswer, owns } from "./server.js";
import { afterVisit, thisVisit } from "./visit.js";
import { doubtOf, hasQuantities, pageOf, unitName } from "./words.js";

const kept = new Map(); // pictures by path, oldest first; null: there is none
const keep = 300;
const undrawn = new Set(); // formats of documents that the servers do not draw
let turn = Promise.resolve(); // ends when no picture is on its way

afterVisit(() => {
  for (const image of kept.values()) if (image?.url) URL.revokeObjectURL(image.url);
  kept.clear();
  turn = Promise.resolve();
});

const isZPL = (job) => /zpl/.test(job.format);

function pathOf(job, unit, width) {
  const query = [!isZPL(job) && `width=${width}`, hasQuantities(job) ? `piece=${unit}` : job.reordered && "unit=true"].filter(Boolean).join("&");
  return `/v1/jobs/${job.id}/pages/${job.reordered ? unit : pageOf(job, unit)}${isZPL(job) ? "/fields" : ""}${query && `?${query}`}`;
}

/** Reads a picture of a page: {url, width, height}, {fields} for a ZPL label, or null if there is none. */
async function readPicture(job, path) {
  const visit = thisVisit(), options = { slow: true, repeatable: false, ...(!isZPL(job) && { read: (answer) => answer.blob() }) };
  const blob = await call("GET", path, options).catch((problem) => {
    if (!problem.status) throw problem;
    if (problem.code === "document-unknown") undrawn.add(job.format);
    return null;
  });
  if (!blob || isZPL(job)) return blob;
  const image = await createImageBitmap(blob);
  visit.throwIfAborted();
  return { url: URL.createObjectURL(blob), width: image.width, height: image.height };
}

/**
 * Returns a picture when it is its turn, if it is still wanted then. Drawing takes a while, and a browser opens only six
 * connections to a server: so there is one picture at a time, and what the user does never waits for them.
 */
function picture(job, path, wanted) {
  turn = turn.then(async () => {
    if (!wanted() || kept.has(path) || undrawn.has(job.format)) return;
    kept.set(path, await readPicture(job, path));
    if (kept.size <= keep) return;
    const [oldest, old] = kept.entries().next().value;
    kept.delete(oldest);
    if (old?.url) URL.revokeObjectURL(old.url);
  }).catch(() => {}); // its server has died
  return turn.then(() => kept.get(path));
}

/** Whether the user may see a page: the job's owner, and if it is in doubt or next to one that is, who answers for it. */
function maySee(job, unit) {
  if (job.document_gone) return false;
  if (owns(job)) return true;
  if (!job.in_doubt || job.state !== "held" || !mayAnswer(job)) return false;
  const { from, to } = doubtOf(job);
  return unit >= from - 1 && unit <= to + 1;
}

/**
 * One page. unit counts over all copies. state is printed, printing, doubt, waiting or none. With label, screen readers
 * hear of it.
 */
export function Sheet({ job, unit, state, width = 160, style, label }) {
  const see = maySee(job, unit) && state !== "none", path = pathOf(job, unit, width), [image, setImage] = useState(kept.get(path));
  useEffect(() => {
    let ended = false;
    setImage(kept.get(path));
    if (see && !kept.has(path)) picture(job, path, () => !ended).then((found) => { if (!ended) setImage(found); });
    return () => { ended = true; };
  }, [path, see]);
  return html`<${BlankSheet} ...${{ job, unit, state, width, style, label, image }}/>`;
}

/** The label of a page for screen readers. */
export const sheetLabel = (job, unit, state) => t("unit.state", { kind: state, unit: unitName(job, unit) });
