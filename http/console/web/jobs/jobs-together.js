// One action on many jobs.

import { Problem, post } from "../lib/server.js";

/**
 * Acts on jobs in one request, so that they keep their order. Returns the result for each job.
 * @param {string} verb
 * @param {Record<string, any>[]} jobs
 * @param {object} [body]
 * @returns {Promise<{id: number, job?: any, problem?: Problem}[]>}
 */
export async function postForJobs(verb, jobs, body) {
  const items = await post(`/v1/jobs:${verb}`, { ...body, jobs: jobs.map((job) => job.id) });
  if (!Array.isArray(items)) throw new Problem({ outcome: "done" }); // the results were lost
  return items.map((item) => ({ ...item, problem: item.problem && new Problem(item.problem) }));
}
