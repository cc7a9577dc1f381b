// The words of the interface for people who print. What happened comes first, then what to do.

import { formatNumber, inEnglish, inRow, pageLanguage, t, untranslated } from "./messages.js";
import { rollName, rollsOf } from "../printers/rolls.js";
import { withPause } from "./text.js";

export const number = formatNumber;
/** The order of names. */
export const compare = new Intl.Collator("en", { numeric: true }).compare;
/** For the servers' sentences, which may be isolated (text.js), and our own words. Names keep their case. */
export const upper = (text) => text.replace(/^(?!printq\b)\u2066?./, (first) => first.toUpperCase());
export const sentence = (text) => `${upper(text)}${/[.?]\u2069?$/.test(text) ? "" : "."}`;

/** "14:06", with the day if it is not today. A list has many: toLocaleString would take most of its time. */
export function clock(time, seconds = false, language = pageLanguage()) {
  const date = new Date(time), day = date.toDateString(), today = day === new Date().toDateString(); // "Wed Dec 23 2026"
  if (language !== "en") return date.toLocaleString(language, { hour: "numeric", minute: "2-digit", second: seconds ? "2-digit" : undefined, ...(!today && { day: "numeric", month: "numeric" }) });
  const at = [date.getHours(), date.getMinutes(), date.getSeconds()].slice(0, seconds ? 3 : 2).map((n) => String(n).padStart(2, "0")).join(":");
  return today ? at : `${date.getDate()} ${day.slice(4, 7)} ${at}`;
}

/** What a printer is called: its description, with its place or else its name if another has the same. watch.js sets toldBy. */
export const printerName = (p) => (p?.toldBy === "place" ? withPlace(p.info, p.location) : nameBesidePlace(p));
/** Adds a place to a name that does not end with it already. */
export const withPlace = (name, place) => (!place || name.endsWith(place) ? name : `${name}, ${place}`);
/** Like printerName, where its place is shown anyway. */
export const nameBesidePlace = (p) => (p?.toldBy === "name" ? `${p.info} (${p.name})` : p?.info || p?.name || "");
export const byName = (printers) => [...printers].sort((a, b) => compare(printerName(a), printerName(b)));
export const jobName = (job) => job.name || t("job.name", { id: String(job.id) });

/**
 * What a person counts of a job: page, sheet, label, receipt, document (a copy that prints in one piece) or batch (a label format
 * that makes an unknown number of labels). In the console, that is a unit. A job without a document, or from the audit log, may have no progress.
 */
export function unitOf(job) {
  if (job.in_doubt?.indivisible?.some(isOpenEnded) && !hasQuantities(job)) return "batch";
  if (job.progress) return { copy: "document", format: "batch" }[job.progress.unit] ?? job.progress.unit;
  if (job.per_sheet > 1) return "sheet";
  const uneven = !job.per_sheet && (job.pages ?? job.units) !== job.units;
  if (/zpl/i.test(job.format)) return uneven ? "batch" : "label";
  if (/epl|tspl|escpos|label/i.test(job.format) && !uneven) return "label";
  if (job.reordered) return "sheet";
  return job.units === 1 && uneven ? "document" : "page";
}

/** Whether an indivisible batch is counted as one label, but may make more. */
export const isOpenEnded = ({ code, first, last }) => code === "stored-format" && first === last;

export const total = (job) => job.progress?.total ?? job.units * job.copies;
export const outOf = (job) => job.progress?.out ?? job.printed;
export const nextOf = (job) => Math.min(outOf(job) + 1, total(job));

/** Whether the document itself asks for several of a label, or some are left out. The API's units, printed and start then count something else. */
export const hasQuantities = (job) => total(job) !== job.units * job.copies || job.progress?.left_out > 0;

/** Whether a job's paper is all alike, or may be. Then only counting tells how far it has come. */
export const isCounted = (job) => unitOf(job) !== "batch" && total(job) > 1 && (hasQuantities(job) || job.units === 1 || unitOf(job) === "receipt");

/** Whether each copy goes to the printer in one piece, which may have any number of pages. */
export const isWhole = (job) => unitOf(job) === "document";

/** The first page of the document on a unit. n counts over all copies. */
export function pageOf(job, n) {
  const ranges = job.page_ranges ?? job.options?.["page-ranges"];
  let left = ((n - 1) % job.units) * (job.per_sheet ?? 1);
  for (const range of job.per_sheet && ranges ? ranges.split(",") : []) {
    const [first, last = first] = range.split("-").map(Number);
    if (first + left <= last) return first + left;
    left -= last - first + 1;
  }
  return left + 1;
}

/** "page 7", "sheet 4", or "page 7 of copy 2". n counts over all copies. Other messages may name it in another form. */
export function unitName(job, n, [name, ofCopy] = ["unit.name", "unit.ofCopy"]) {
  const kind = unitOf(job), copy = Math.ceil(n / job.units);
  if (kind === "document") return t(name, { kind: job.copies > 1 ? "copy" : kind, number: String(n) });
  if (kind === "label" && n === 1 && total(job) === 1) return t(name, { kind: "onlyLabel" });
  if (job.reordered || isCounted(job)) return t(name, { kind, number: String(n) });
  const number = String(kind === "page" ? pageOf(job, n) : n - (copy - 1) * job.units);
  return t(job.copies > 1 ? ofCopy : name, { kind, number, copy: String(copy) });
}

/** The values of a message about one unit. */
export const aboutUnit = (job, n) => ({ kind: unitOf(job), unit: unitName(job, n) });

/** The first and the last unit in doubt, counted over all copies. */
export function doubtOf(job) {
  const { at_least: least = 0, at_most: most } = job.in_doubt;
  if (most) return { from: Math.min(least + 1, most), to: most };
  const from = (job.in_doubt.copy - 1) * job.units + job.in_doubt.from;
  return { from, to: Math.max(from, Math.min(job.in_doubt.last ?? total(job), total(job))) };
}

/** What happened while a page was printing, by the code of the doubt. */
export function accident(job) {
  const { from, to } = doubtOf(job), { code } = job.in_doubt, anywhere = from < to && !/restored|beyond|cleared/.test(code);
  return t("accident", { kind: anywhere && isCounted(job) ? "somewhere" : code, unit: anywhere ? t("unit.name", { kind: "document" }) : unitName(job, from) });
}

/** "Is page 7 complete?" */
export function question(job) {
  const { from, to } = doubtOf(job);
  return t(isCounted(job) ? "question.count" : from === to ? "question.one" : "question.several", aboutUnit(job, from));
}

const labels = (p) => /label|band/i.test(`${p.name} ${p.info}`);

const away = ["away"], swapped = ["admin", "identity"];

// By prefix of printer-state-reasons: the variants of "trouble" and "remedy".
const troubles = {
  "media-empty": ["paper"],
  "media-needed": ["otherPaper"],
  "media-jam": ["jam"],
  "input-tray-missing": ["drawer", "open"],
  "cover-open": ["cover", "open"],
  "interlock-open": ["cover", "open"],
  "door-open": ["door", "open"],
  "toner-empty": ["toner"],
  "marker-supply-empty": ["ink"],
  "marker-supply-missing": ["cartridge"],
  "marker-waste-full": ["waste"],
  "output-area-full": ["output"],
  paused: ["paused"],
  offline: ["offline"],
  "restart-needed": ["restart"],
  "timed-out": away, "connecting-to-device": away, shutdown: away,
  "reserved-for-job": ["reserved"],
  "history-lost": ["admin", "history"],
  restored: ["admin", "restored"],
  "identity-changed": swapped, "key-changed": swapped,
};

/** What to do about a site, by its state. */
export const siteRemedy = (state) => t("remedy.site", { kind: state });

export const lacksDevice = (p) => p?.needs_person?.some((need) => need.cause === "no-device");

function causeOf(p) {
  if (p.reason === "no-server") return ["noServer"];
  if (rollsOf(p).length) return ["otherRoll"];
  if (lacksDevice(p)) return ["noDevice"];
  if (p.reason === "waiting-for-site") return ["site"];
  const known = Object.entries(troubles).find(([reason]) => p.reason?.startsWith(reason))?.[1];
  if (known?.[0] === "paper" && labels(p)) return ["labels"];
  if (known === away && p.detail?.startsWith("the printer is probably still waiting")) return ["lostServer"];
  if (known === away && p.since && !p.never_answered) return ["awaySince", "away"];
  return known ?? ["other"];
}

/**
 * Why a printer does not print, as [what is wrong, what to do]. The second may quote the server.
 * @returns {[string, any]}
 */
export function trouble(p) {
  const [kind, cure = kind] = causeOf(p), [needed, loaded] = rollsOf(p).map(rollName);
  const what = t("trouble", { kind, needed, loaded, id: String(p.waits_for), time: p.since && clock(p.since) });
  if (kind === "site") return [what, siteRemedy(p.waits_for_site?.state)];
  if (kind === "other" && p.detail) return [what, untranslated(upper(p.detail))];
  return [what, inRow(kind === "otherPaper" && p.detail && untranslated(sentence(p.detail)), t("remedy", { kind: cure, needed }))];
}

export const needsLabels = (p) => causeOf(p)[0] === "labels" || rollsOf(p).some((roll) => roll.endsWith(" labels"));
export const isAway = (p) => p.state === "stopped" && /^(timed-out|connecting-to-device|shutdown)/.test(p.reason ?? "");

const notices = ["toner-low", "marker-supply-low", "media-low", "media-empty", "marker-waste-almost-full", "opc-near-eol", "drawing-page", "resetting", "delivering", "label-waiting"];

/** What a printer that works has to say; "": nothing. */
export function notice(p) {
  if (p.paused || p.paused_by) return withPause(t("printer.paused"), p);
  if (!p.accepting) return t("printer.rejects");
  const kind = p.reason?.replace(/-(warning|report)$/, "");
  return notices.includes(kind) ? t("printer.notice", { kind }) : "";
}

/** Names the kind of a warning, the most exact name first. */
export const kindOfWarning = ({ code, option = "" }) => (code === "content-invalid-characters" ? ["letters"] : [`${code} ${option}`, code]);

/** A warning as [what is wrong, the servers' words]. */
export const warningOf = (warning) => [t("warning", { kind: kindOfWarning(warning) }), withoutCommands(sentence(warning.message))];

/** Matches a server's sentence from the clause on that names a command. Settings of servers stay: no page changes them. */
const terminalAdvice = /(?:[:;.] |, or )(?:(?![:;.] ).)*(?:\bprintq (?:job|member|printer|site|token)\b|\bcurl\b|[ (]--(?!device-|insecure|ldap|oidc)[a-z]|\boption raw\b).*/;

const withoutCommands = (text) => text.replace(terminalAdvice, ".");

/**
 * Returns a server's sentence on an English page, unless its advice needs a terminal. Otherwise the message for its kind stands for it,
 * and may quote it.
 */
export function explained(key, kind, detail) {
  const cause = withoutCommands(detail), own = t(key, { kind, detail: inEnglish(cause) }), quotes = typeof own !== "string";
  return pageLanguage() === "en" && (cause === detail || quotes) ? cause : own;
}

/** Why a job is held that could not be printed. */
export const failureOf = (job) => (job.reason === "language-unknown" ? t("job.noLanguage") : explained("problem", job.reason, sentence(job.failure)));

/** Whether a request was given up, by the page or by a server, because its deadline had passed. */
export const isTimeout = (problem) => problem.code === "no-answer" || Boolean(problem.type?.endsWith(":late"));
