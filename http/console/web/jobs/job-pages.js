// Reads the list of jobs.

import { useFetched } from "../lib/fetched.js";
import { atPrinter, queryOf } from "../lib/filters.js";
import { useReport, useRested } from "../lib/report.js";
import { call, me } from "../lib/server.js";

/** @typedef {{jobs: {id: number, from_log?: boolean}[], cursor?: string, known_since?: string, logged?: boolean}} Page With logged, only its jobs from the log count. */

/** The states of a job that has ended. */
export const ended = "completed,canceled,aborted";

/**
 * Reads a page of jobs. Those in the queue are kept up to date. Those that only the log knows do not change, and take longer to find, so they
 * are read apart.
 * With managed, which are names or patterns, it reads only the jobs of those printers and the user's own.
 * @param {string[]} managed
 * @param {Record<string, any>} wanted
 */
export function useJobs(managed, wanted) {
  const path = `/v1/jobs?${queryOf({ ...wanted, limit: 100 })}`,
    parts = managed.length ? [...managed.map(atPrinter), { owner: me.value.name }] : [{}];
  /** @type {(slow: boolean) => (from: string) => Promise<Page & {from: string}>} */
  const load = (slow) => async (from) => {
    const pages = await Promise.all(parts.map((part) => call("GET", [from, queryOf(part)].filter(Boolean).join("&"), { slow })));
    return { ...merged(pages), from };
  };
  const rested = useRested(path);
  const { data: live, problem } = useFetched(wanted.search ? rested : path, load(false));
  const { data, stale } = useReport(wanted.state && wanted.state !== ended ? null : `${path}&history=true`, load(true));
  const past = stale ? undefined : data;
  if (!live || !past) return { ...live, searching: stale, problem };
  return { ...merged([{ ...past, logged: true }, live]), from: live.from, knownFrom: past.known_since, problem };
}

/** Merges pages of jobs, newest first. Where one of them is cut, the others have to end, too. @param {Page[]} pages */
function merged(pages) {
  /** @param {Page} page */
  const endOf = (page) => page.jobs.at(-1)?.id ?? 0;
  const [cut] = pages.filter((page) => page.cursor).sort((a, b) => endOf(b) - endOf(a));
  const byId = new Map(pages.flatMap((page) => page.jobs.filter((job) => !page.logged || job.from_log)).map((job) => [job.id, job]));
  const jobs = [...byId.values()].filter((job) => !cut || job.id >= endOf(cut)).sort((a, b) => b.id - a.id);
  return { jobs, cursor: cut?.cursor, known_since: pages[0].known_since };
}
