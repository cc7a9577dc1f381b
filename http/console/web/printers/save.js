// Saves the settings of a printer without overwriting what somebody else has changed.

import { call, changes, get, Problem } from "../lib/server.js";
import { plain } from "../lib/text.js";

/** @typedef {Record<string, any>} Settings */

/** @param {Settings} settings */
export const pathOf = (settings) => `/v1/printers/${encodeURIComponent(settings.name)}`;

/** The tags after the user's own changes. The next change may come before the page has read the settings again. */
const ownTags = new WeakMap();

/** @param {Settings} settings */
export const tagOf = (settings) => ownTags.get(settings) ?? settings.etag;

/**
 * Returns the merge patch for a part of the settings. A part has all of the offers or defaults, so the others are removed.
 * @param {Settings} settings
 * @param {Settings} part
 */
function patchOf(settings, part) {
  const patch = { ...part };
  for (const field of ["offers", "defaults"].filter((name) => part[name])) {
    patch[field] = Object.fromEntries(Object.keys({ ...settings[field], ...part[field] }).map((name) => [name, part[field][name] ?? null]));
  }
  return patch;
}

/**
 * Changes a part of a printer's settings, unless they have changed since they were read.
 * @param {Settings} settings
 * @param {Settings} part
 */
export async function saveSettings(settings, part) {
  try {
    const headers = { "If-Match": tagOf(settings), "Content-Type": "application/merge-patch+json" };
    const saved = await call("PATCH", pathOf(settings), { body: plain(JSON.stringify(patchOf(settings, part))), headers });
    ownTags.set(settings, saved.etag);
    return saved;
  } catch (caught) {
    const { status } = /** @type {Settings} */ (caught);
    throw status === 412 ? await changedMeanwhile(settings) : caught;
  } finally {
    changes.value++;
  }
}

/**
 * Returns the problem that somebody else has changed a printer. The user's next try then replaces that change.
 * @param {Settings} settings
 */
export async function changedMeanwhile(settings) {
  ownTags.set(settings, (await get(pathOf(settings))).etag);
  return new Problem({ status: 412, outcome: "none", detail: "Somebody else has just changed this printer. Go back to see how, or repeat your change now." });
}
