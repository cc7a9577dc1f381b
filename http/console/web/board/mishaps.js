// The jobs that the board asks somebody to check.

import { useLayoutEffect } from "preact/hooks";
import { useFetched } from "../lib/fetched.js";

/** @typedef {Record<string, any>} Job */

/** How long the board names a job that has ended, in milliseconds. */
const lately = 15 * 60 * 1000;

/** Options without which the paper still has the right content. If the content does not fit the paper, another warning says so. */
const cosmetic = /^(media|media-type|print-(color-mode|quality|speed|content-optimize|rendering-intent)|printer-resolution|output-bin|job-sheets)$/;

/**
 * Whether a warning can mean that the output is wrong or incomplete.
 * @param {{code: string, option: string}} warning
 */
const matters = ({ code, option }) =>
  /^option-(ignored|unsupported)$/.test(code) ? !cosmetic.test(option) : !/^(content-scaled|document-preamble|(hold|move)-too-late)$/.test(code);

/** @param {Job} job */
const isMishap = (job) => job.state === "aborted" || (job.warnings?.length > 0 && job.state !== "canceled" && !job.failure);

/** Those of the latest jobs that were given up or may have printed wrongly, with only the warnings that say so. */
export function useMishaps() {
  const { data, reload } = useFetched("/v1/jobs?limit=20", undefined, 3000);
  /** @type {Job[]} */
  const latest = data?.jobs.map((/** @type {Job} */ job) => ({ ...job, warnings: job.warnings?.filter(matters) })) ?? [];
  const found = latest.filter((job) => isMishap(job) && (!job.ended || Date.now() - Date.parse(job.ended) < lately));
  useLayoutEffect(() => {
    const timer = found.length > 0 ? setInterval(reload, 60000) : undefined; // they also go when nothing else happens
    return () => clearInterval(timer);
  }, [found.length > 0]);
  return found;
}
