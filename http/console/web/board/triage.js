// Which printers are the user's, and which need a person.

import { computed } from "@preact/signals";
import { mayAnswer, me } from "../lib/server.js";
import { printers } from "../lib/watch.js";
import { isAway } from "../lib/words.js";
import { needOf } from "./needs.js";

/** @typedef {Record<string, any>} Printer As the stream shows it. */
/** @typedef {{printer: string, prints_at?: string, reserved?: number}} Job */

/** Whether the user looks after all printers. */
export const answersAll = () => ["operate", "admin"].some((role) => me.value.roles.includes(role));

/**
 * The names and patterns of printers in the user's roles. There are none for somebody who looks after all printers.
 * @returns {string[]}
 */
export const scopes = () => (answersAll() ? [] : [...new Set(/** @type {string[]} */ (me.value.roles).flatMap((role) => role.split(":")[1] ?? []))]);

/**
 * Returns the printers that the user's roles name. Whoever looks after all printers, or has no role for particular ones, has all.
 * @param {Printer[]} all
 */
export function ownPrinters(all) {
  const named = scopes();
  const own = all.filter((p) => named.some((scope) => (scope.endsWith("*") ? p.name.startsWith(scope.slice(0, -1)) : p.name === scope)));
  return own.length > 0 ? own : all;
}

/**
 * The printer in which the paper of a job lies.
 * @param {Job} job
 */
export const paperAt = (job) => (printers.value.has(job.prints_at) ? job.prints_at : job.printer);

/**
 * Whether a printer's pages come out at another place than usual. An alias follows the printer that it is a name for.
 * @param {Printer} p
 */
export const isRedirected = (p) => Boolean(p.prints_at) && p.prints_at !== p.alias_of;

/** @param {Printer} p */
export const isStopped = (p) => Boolean((p.state === "stopped" && !p.paused && !p.paused_by) || p.waits_for) && !needOf(/** @type {any} */ (p), "cannot-stop");

/** The needs that an alias or a redirected printer has only because of the printer at which its pages come out. */
const inherited = ["printer-stopped", "blocked", "no-device"];
/** The needs that a printer has only because it waits for its site. */
const ofSite = ["printer-stopped", "blocked", "cannot-stop"];

/**
 * Sorts out what needs a person. Trouble is counted once, at the printer or the site to which somebody has to go.
 * @param {Job[]} doubts The jobs in doubt, oldest first.
 */
export function triage(doubts) {
  /** @param {Job} job */
  const rank = (job) => 2 * Number(mayAnswer(job)) + Number(Boolean(job.reserved));
  const ranked = doubts.toReversed().sort((a, b) => rank(a) - rank(b));
  const doubtAt = new Map(ranked.map((job) => [paperAt(job), job]));
  const doubtsOf = new Set(doubts.map((job) => job.printer));

  /** Returns the printer whose trouble stops p, if that is another one. @param {Printer} p */
  const causeOf = (p) => {
    const host = printers.value.get(p.prints_at);
    return host && (isStopped(host) || needOf(host, "cannot-stop")) ? host : undefined;
  };
  /** Returns the needs that no other printer shows. @param {Printer} p @returns {{cause: string}[]} */
  const needsOf = (p) =>
    (p.needs_person ?? []).filter((/** @type {{cause: string}} */ { cause }) => {
      const follows = causeOf(p) && !p.own_reason;
      return cause === "in-doubt" ? !p.prints_at && !doubtsOf.has(p.name) : !(p.waits_for_site ? ofSite : follows ? inherited : []).includes(cause);
    });
  /** @param {Printer} p */
  const stops = (p) => isStopped(p) && !causeOf(p) && !p.waits_for_site;
  /** @param {Printer} p */
  const kindOf = (p) => {
    if (doubtAt.has(p.name) || needsOf(p).length > 0) return "needed";
    if (stops(p)) return isAway(p) && !needsAttention(p) ? "off" : "needed";
    if ((p.paused || p.paused_by) && (!p.processing || needsAttention(p))) return "paused";
    if (isRedirected(p)) return "redirected";
    if (causeOf(p)) return "follows";
    if (p.waits_for_site) return "waiting";
    return p.processing > 0 || p.state === "processing" ? "printing" : "ready";
  };
  /** Adds the printers at which the trouble of these is shown. @param {Printer[]} list @returns {Printer[]} */
  const withCauses = (list) => {
    const names = new Set(list.map((p) => p.name));
    const papers = doubts.filter((job) => names.has(job.printer)).map((job) => printers.value.get(paperAt(job)));
    return [...new Set([...list, ...list.map(causeOf), ...papers])].filter(Boolean);
  };
  /** The higher, the earlier: doubts that the user can answer, other doubts, then printers at which jobs wait. @param {Printer} p */
  const urgency = (p) => {
    const doubt = doubtAt.get(p.name);
    return doubt ? 2 + Number(mayAnswer(doubt)) : Number(Boolean(p.needs_person) || waitingAt(p) > 0);
  };
  return { doubts, doubtAt, needsOf, stops, kindOf, withCauses, urgency };
}

const byHost = computed(() => Map.groupBy(printers.value.values(), (/** @type {Printer} */ p) => p.prints_at));

/**
 * The other printers whose pages come out at p.
 * @param {Printer} p
 * @returns {Printer[]}
 */
export const followersOf = (p) => byHost.value.get(p.name) ?? [];

/**
 * Whether the servers say that a printer needs attention, or one whose pages come out there.
 * @param {Printer} p
 */
export const needsAttention = (p) => [p, ...followersOf(p)].some((x) => x.needs_attention);

/**
 * How many jobs wait for a printer's devices.
 * @param {Printer} p
 */
export const waitingAt = (p) => [p, ...followersOf(p)].reduce((sum, x) => sum + x.pending + x.stopped + x.processing, 0);
