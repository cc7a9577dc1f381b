// News about jobs that were told to stop. It is withdrawn when it is no longer true.

import { useEffect } from "preact/hooks";
import { say } from "../lib/dialog.js";
import { useFetched } from "../lib/fetched.js";
import { html } from "../lib/html.js";
import { get } from "../lib/server.js";

/** @typedef {{id: number, stopping?: string}} Job */
/** @typedef {(left: Job[]) => unknown} Rest */

/**
 * Says a text until one of the jobs has stopped.
 * @param {unknown} text
 * @param {Job[]} jobs Those that have yet to stop.
 * @param {Rest} rest Gets the jobs that are still stopping then, and returns what to say instead, if anything.
 */
export function sayUntilStopped(text, jobs, rest = () => "") {
  say(jobs.length ? html`${text}<${Watcher} key=${jobs} jobs=${jobs} rest=${rest}/>` : text);
}

/** @param {{jobs: Job[], rest: Rest}} props */
function Watcher({ jobs, rest }) {
  const { data } = useFetched("stopping", () => Promise.all(jobs.map((job) => get(`/v1/jobs/${job.id}`))));
  useEffect(() => {
    const left = data?.filter((/** @type {Job} */ job) => job.stopping) ?? jobs;
    if (left.length < jobs.length) sayUntilStopped(rest(left), left, rest);
  }, [data]);
  return null;
}
