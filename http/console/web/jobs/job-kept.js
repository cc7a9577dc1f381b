// How long a job's document is kept for reprints.

import { useFetched } from "../lib/fetched.js";
import { pageLanguage, t } from "../lib/messages.js";
import { printers } from "../lib/watch.js";
import { clock } from "../lib/words.js";

/**
 * Returns the whole seconds of a duration such as 1h30m0s.
 * @param {string} duration
 */
export function secondsOf(duration) {
  const [, hours = 0, minutes = 0, seconds = 0] = duration.match(/^(?:(\d+)h)?(?:(\d+)m)?(\d+)(?:\.\d+)?s$/) ?? [];
  return Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds);
}

/**
 * "8 hours 30 minutes", or whole days.
 * @param {number} seconds
 * @param {string} [language]
 */
export function spelled(seconds, language = pageLanguage()) {
  const parts = seconds % 86400 ? { hour: Math.floor(seconds / 3600), minute: Math.floor(seconds / 60) % 60, second: seconds % 60 } : { day: seconds / 86400 };
  return Object.entries(parts)
    .flatMap(([unit, n]) => (n ? n.toLocaleString(language, { style: "unit", unit, unitDisplay: "long" }) : []))
    .join(" ");
}

/** @param {{job: Record<string, any>}} props */
export function KeptUntil({ job }) {
  const exists = printers.value.has(job.printer);
  const { data, problem } = useFetched(exists ? `/v1/printers/${encodeURIComponent(job.printer)}` : null, undefined, 60000);
  if (!data) return exists && !problem ? "" : t("job.fact", { kind: "unknown" });
  const keep = secondsOf(data.retention) < secondsOf(data.keep) ? data.retention : data.keep; // a document is deleted with its job
  if (job.ended) return clock(Date.parse(job.ended) + 1000 * secondsOf(keep));
  return t("job.kept", { n: secondsOf(keep), duration: spelled(secondsOf(keep)) });
}
