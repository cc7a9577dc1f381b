// Who did something. The servers verify a job's owner and a line's by. A job's user and a line's for are only claimed.

import { html } from "./html.js";
import { t } from "./messages.js";

/** @typedef {{owner?: string, owner_name?: string, owner_login?: string, user?: string}} Job */
/** @typedef {{by?: string, by_name?: string, by_login?: string, via?: string, for?: string}} Line */

/**
 * Returns a claimed name, marked as such. It is empty if the claim adds nothing to what is verified.
 * @param {string | undefined} claimed
 * @param {string | undefined} id
 * @param {string | undefined} name
 */
function claim(claimed, id, name) {
  if (!claimed || [id, name].some((known) => known?.toLowerCase() === claimed.toLowerCase())) return "";
  return t(id ? "sender.for" : "sender.claimed", { name: claimed });
}

/**
 * "Ana Berg (aberg)". Two people may have one name, but not one user name.
 * @param {string | undefined} name
 * @param {string | undefined} login
 */
const withLogin = (name, login) => (name && login && login !== name ? `${name} (${login})` : name);

/** @param {Job} job */
const partsOf = (job) => [withLogin(job.owner_name, job.owner_login) || job.owner, claim(job.user, job.owner, job.owner_name)];

/**
 * "Ana", "Ana, for “Finance” (not verified)" or "“Finance” (not verified)". It is empty if the user may not know, or nobody does.
 * @param {Job} job
 */
export const senderOf = (job) => partsOf(job).filter(Boolean).join(", ");

/**
 * The same for a table, with the claim in a line of its own.
 * @param {{job: Job}} props
 */
export function Sender({ job }) {
  const [owner, claimed] = partsOf(job);
  return owner && claimed ? html`${owner} <span class="note block">${claimed}</span>` : owner || claimed;
}

/**
 * Who caused a line of the log, as the subject of a sentence.
 * @param {Line} line
 */
export const personOf = (line) => withLogin(line.by_name, line.by_login) || line.by || t(line.via ? "sender.anonymous" : "doubt.somebody");

/**
 * For whom a line says that it was done: "for “Finance” (not verified)". It may be empty.
 * @param {Line} line
 */
export function claimOf(line) {
  const claimed = claim(line.for, line.by, line.by_name);
  return claimed && !line.by ? t("sender.as", { name: claimed }) : claimed;
}
