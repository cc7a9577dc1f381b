// The lines of the audit log in words. The log's page and the Servers page use these, and so does a job's story for rare lines.

import { stoppedAs } from "../jobs/job-words.js";
import { lower, plural } from "../lib/english.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { claimOf, personOf } from "../lib/sender.js";
import { parse } from "../lib/text.js";
import { titleOf } from "../lib/watch.js";
import { clock, number } from "../lib/words.js";
import { taskOf } from "../people/tasks.js";
import { changesIn } from "../printers/setting-words.js";

/** @typedef {Record<string, any>} Line As docs/reference/log-lines.md has it. */

/**
 * @typedef {object} Names What a sentence calls those that its line is about.
 * @property {string} who
 * @property {unknown} job
 * @property {unknown} ofJob " of" and the job. It is empty on the job's own page.
 * @property {unknown} printer
 * @property {string} [name] That of the job.
 */

/**
 * "canceled", or "asked to cancel" if the job had to stop first. The same for hold and move.
 * @param {Line} line
 */
const did = (line) => (line.stopping ? `asked to ${line.type}` : /** @type {Line} */ (stoppedAs)[line.type]);

/** @param {Line} line */
const rolesIn = (line) => (line.roles ?? []).map((/** @type {string} */ role) => lower(taskOf(role))).join("; ");

/** @param {Line} line */
const personIn = (line) => line.name || line.login || line.person;

/**
 * What somebody has answered about a job in doubt. Only a count says what they saw. Before cluster version 13, a line
 * has no answer: one that ended its job may also have meant that nobody needs the rest.
 * @param {Line} line
 */
function answerIn({ answer, state, printed, out = printed, came_out: seen = 0, unit, partial }) {
  const noun = unit === "format" ? "batch" : (unit ?? "page or label format");
  if (answer === "came_out") {
    const choice = { reprint: "; print the unfinished batch again", skip: "; leave out the rest of the batch" }[String(partial)] ?? "";
    return `${seen ? `${number(seen)} ${plural(seen, noun)}` : "nothing"} came out${choice}`;
  }
  if (state === "completed") return "print no more of it";
  return out > 0 ? `continue with ${noun} ${number(out + 1)}` : "print it from its beginning";
}

/** @param {{id: number, name?: string}} props */
const JobLink = ({ id, name }) => html`<a href=${`#/jobs/${id}`}>${name || `job ${id}`}</a>`;

/** @param {{name: string}} props */
export const PrinterLink = ({ name }) => html`<a href=${`#/printers/${name}`}>${titleOf(name)}</a>`;

/** @type {Record<string, (line: Line, names: Names) => unknown>} */
const sentences = {
  submit: (_, { who, job }) => html`${who} sent ${job}`,
  create: (_, { who, job }) => html`${who} sent ${job}`,
  part: (_, { who, job }) => html`${who} sent ${job}`,
  reprint: (line, { who, name }) => html`${who} reprinted <${JobLink} id=${line.of} name=${name}/> as <${JobLink} id=${line.job}/>`,
  attach: (_, { who, ofJob }) => html`${who} sent the document${ofJob}`,
  close: (_, { who, ofJob }) => html`${who} said that no further document${ofJob} follows`,
  "parts-set": (_, { who, ofJob }) => html`${who} changed what happens to further documents${ofJob}`,
  hold: (line, { who, job }) => html`${who} ${did(line)} ${job}`,
  release: (line, { who, job, ofJob }) =>
    (line.hold_until || line.duplicate_of) && !line.via ? html`The hold${ofJob} expired` : html`${who} released ${job}${line.start_over && ", to start over"}`,
  cancel: (line, { who, job }) => html`${who} ${did(line)} ${job}${line.force && " without the printer"}`,
  move: (line, { who, job }) =>
    html`${who} ${did(line)} ${job} to ${titleOf(line.to)}${line.force && ", without waiting"}${line.start_over && ", to start over"}`,
  "job-set": (line, { who, job, ofJob }) => (line.priority ? html`${who} changed the priority${ofJob}` : html`${who} changed ${job}`),
  "job-reordered": (_, { who, ofJob }) => html`${who} changed the priority${ofJob}`,
  resolve: (line, { who, job }) => html`${who} answered for ${job}: ${answerIn(line)}`,
  check: (_, { who, printer }) => html`${who} started a check of ${printer}`,
  checked: (line, { printer }) => html`The check of ${printer} ${line.state === "completed" ? "is finished" : "ended early"}`,
  "step-aside": (_, { who, job }) => html`${who} let the others go before ${job}`,
  "document-read": (_, { who, ofJob }) => html`${who} read the document${ofJob}`,

  term: () => "The leader has changed",
  printed: ({ out, printed, sent }, { ofJob }) => {
    const what = (out ?? printed) ? `${out === undefined ? "Page" : "Label or receipt"} ${number(out ?? printed)}` : "Data";
    return html`${what}${ofJob} was sent to the printer${printed > 0 && sent > printed && `, and ${number(sent - printed)} more after it`}`;
  },
  done: (line, { job, ofJob }) => (line.outcome === "completed" ? html`The last page${ofJob} was sent to the printer` : html`The printer has stopped ${job}`),
  doubt: (_, { ofJob }) => html`The printer cannot say which pages${ofJob} came out`,

  "printer-set": (line, { who, printer }) =>
    html`${who} ${line.created ? "added" : line.created === false ? "changed" : "added or changed"} ${printer}${changesIn(line)}`,
  "printer-described": (_, { who, printer }) => html`${who} changed the description of ${printer}`,
  "printer-removed": (line, { who }) => `${who} removed the printer ${line.printer}`,
  "printer-redirected": (line, { who, printer }) =>
    line.to ? html`${who} redirected ${printer} to <${PrinterLink} name=${line.to}/>` : html`${who} ended the redirect of ${printer}`,
  "printer-paused": (_, { who, printer }) => html`${who} paused ${printer}`,
  "printer-resumed": (_, { who, printer }) => html`${who} resumed ${printer}`,
  "printer-adopted": (_, { who, printer }) => html`${who} adopted ${printer}`,
  "printer-rejecting": (_, { who, printer }) => html`${who} made ${printer} refuse new jobs`,
  "printer-accepting": (_, { who, printer }) => html`${who} let ${printer} take new jobs again`,
  "new-jobs-held": (_, { who, printer }) => html`${who} made ${printer} hold new jobs`,
  "new-jobs-released": (_, { who, printer }) => html`${who} released the new jobs of ${printer}`,
  "default-set": (line, { who, printer }) => (line.printer ? html`${who} made ${printer} the default printer` : `${who} left no default printer`),
  subscribed: (line, { who }) => `${who} subscribed to notifications (subscription ${line.subscription})`,
  "subscription-renewed": (line, { who }) => `${who} renewed subscription ${line.subscription}`,
  unsubscribed: (line, { who }) => `${who} ended subscription ${line.subscription}`,

  "token-added": (line, { who }) => `${who} gave ${line.name} an access token, to ${rolesIn(line)}`,
  "access-confirmed": (_, { who }) => `${who} confirmed the access tokens and roles after a restore`,
  "token-revoked": (line, { who }) => `${who} revoked the access token of ${line.name}`,
  "sign-in-code-added": (line, { who }) => `${who} made a sign-in code for the access token of ${line.name}`,
  "sign-in-code-used": (line) => `A phone signed in as ${line.name} with a sign-in code, until ${clock(line.ends)}`,
  "role-given": (line, { who }) => `${who} let ${line.name} ${rolesIn(line)}`,
  "role-taken": (line, { who }) => `${who} no longer lets ${line.name} ${rolesIn(line)}`,
  "group-role-given": (line, { who }) => `${who} let the group ${line.group} ${rolesIn(line)}`,
  "group-role-taken": (line, { who }) => `${who} no longer lets the group ${line.group} ${rolesIn(line)}`,
  "person-added": (line) => `The account of ${personIn(line)} was first seen`,
  "person-changed": (line) => `The account of ${personIn(line)} has changed`,
  "person-disabled": (line) => `The account of ${personIn(line)} was disabled`,
  "person-blocked": (line, { who }) => `${who} blocked ${personIn(line)}`,
  "person-unblocked": (line, { who }) => `${who} unblocked ${personIn(line)}`,
  "person-signed-out": (line, { who }) => `${who} signed ${personIn(line)} out`,
  "signed-out": (_, { who }) => `${who} signed out`,
  "network-allowed": (line, { who, printer }) => html`${who} let ${line.network} print on ${printer} without signing in`,
  "network-ended": (line, { who, printer }) => html`${who} no longer lets ${line.network} print on ${printer} without signing in`,
  "authority-renewed": (_, { who }) => `${who} rotated the certificates`,
  "target-added": (line, { who }) => `${who} added the notification ${line.name}, which goes to ${line.recipients?.join(", ") ?? line.address}`,
  "target-removed": (line, { who }) => `${who} removed the notification ${line.name}`,

  "site-added": (line, { who }) => `${who} added the site ${line.site}`,
  "site-renewed": (line, { who }) => `${who} made a new code for the site ${line.site}`,
  "site-joined": (line) => `A computer has joined as the site ${line.site}`,
  "site-absent": (line) => `The site ${line.site} lost its connection at ${clock(line.since)}`,
  "site-back": (line) => `The site ${line.site} is connected again`,
  "site-cloned": (line) => `Two computers have used the key of the site ${line.site}, so both are refused`,
  "site-removed": (line, { who }) => `${who} removed the site ${line.site}`,

  "member-invited": (line, { who }) => `${who} invited server ${line.member}`,
  "member-joined": (line) => `Server ${line.member} has joined`,
  "member-promoted": (line) => `Server ${line.member} became a voter`,
  "member-removed": (line, { who }) => `${who} removed server ${line.member}`,
  "member-left": (line) => `Server ${line.member} has left`,
  "spare-used": (line) => `Server ${line.member} replaces server ${line.replaces}`,
  "leader-pinned": (line, { who }) => `${who} pinned the leader until ${clock(line.until)}`,
  "clock-unknown": () => "The servers' clocks disagree, so jobs that may be too old wait",
  "clock-known": () => "The servers' clocks agree again",
  "clock-set-back": () => "The time of this audit log was ahead, and is set back",
  "clock-confirmed": (_, { who }) => `${who} confirmed that the servers' clocks are right`,
  "leader-unpinned": (_, { who }) => `${who} unpinned the leader`,
  version: () => "The cluster version was upgraded",
  "version-held": (_, { who }) => `${who} held the cluster version`,
  "version-released": (_, { who }) => `${who} released the cluster version`,
  "log-set": (_, { who }) => `${who} changed the audit log retention`,
  void: (line, { who }) => `${who} tried something that had no effect (${line.what}: ${line.why})`,

  "backup-begun": (line, { who }) => `${who} fetched a backup of all jobs and documents${line.encrypted ? "" : ", not encrypted"}`,
  "backup-saved": (_, { who }) => `${who} stored a backup`,
  restored: () => "The cluster was restored from a backup",
  "job-restored": (_, { job }) => html`The cluster was restored from a backup, with ${job} unfinished`,
};

/**
 * Whether a person caused a line, signed in or not.
 * @param {Line} line
 */
export const isByPerson = (line) => Boolean(line.by || line.via);

/**
 * The types of line that tell people something. The others matter only to the servers.
 * Sign-in codes are left out, too.
 */
export const newsTypes = Object.keys(sentences).filter((type) => type !== "void" && !type.startsWith("sign-in-code-"));

/** The fields that say nothing in a plain form, or that are shown beside it. */
const framing = new Set(["seq", "index", "term", "time", "type", "hash", "by", "by_name", "by_login", "via", "from", "for", "why"]);

/**
 * The plain form of a line that has no words, such as one from a newer server.
 * @param {Line} line
 * @param {Names} names
 */
function plainly(line, { who }) {
  const fields = Object.entries(line).filter(([name]) => !framing.has(name));
  const details = fields.map(([name, value]) => `${name} ${typeof value === "string" ? value : JSON.stringify(value)}`).join(", ");
  return `${isByPerson(line) ? who : "The cluster"}: ${line.type}${details && ` (${details})`}`;
}

/**
 * A line as a sentence: "Ana held Rota", or on the page of that job "Ana held it".
 * @param {Line} line
 * @param {{name?: string, here?: number}} [about] The name of its job, and the job whose page it is.
 */
export function sentenceOf(line, { name, here } = {}) {
  const job = here ? "it" : html`<${JobLink} id=${line.job} name=${name}/>`;
  const printer = html`<${PrinterLink} name=${line.printer}/>`;
  return (sentences[line.type] ?? plainly)(line, { who: personOf(line), job, ofJob: here ? "" : html` of ${job}`, printer, name });
}

/**
 * For whom and why somebody says that they did it. It may be empty.
 * @param {Line} line
 */
export const remarksOf = (line) => [claimOf(line), line.why && line.type !== "void" && t("line.reason", { why: line.why })].filter(Boolean).join(", ");

/** Reads a response that has one JSON object in each line. @param {Response} answer */
export const readLines = async (answer) => (await answer.text()).split("\n").filter(Boolean).map(parse);
