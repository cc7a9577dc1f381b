// What a page reads from the server, and reads again when something has changed.

import { effect } from "@preact/signals";
import { useLayoutEffect, useState } from "preact/hooks";
import { needOf } from "../board/needs.js";
import { changes, get, me } from "./server.js";
import { inDoubt, jobs, printers } from "./watch.js";

const same = (a, b) => JSON.stringify(a) === JSON.stringify(b);

/**
 * Returns {data, problem, reload} for a path, null for none. The old data stays while new data is on its way or cannot
 * be had. load is what reads it, and pause the least time between two reads, in milliseconds, or a function
 * that gives it for a result. With a version, only a new version, the user's own change or a reconnect reads the data again.
 * @param {number} [version]
 */
export function useFetched(path, load = get, pause = 1000, version = undefined) {
  const [state, setState] = useState({});
  const [again, setAgain] = useState(0);
  useLayoutEffect(() => { // the request is on its way while the browser paints
    if (!path) return;
    let turn = 0, busy = false, missed = false, changed = changes.value, timer;
    const read = async () => {
      if (busy) { missed = true; return; }
      busy = true;
      missed = false;
      const mine = ++turn;
      const next = await load(path).then((data) => ({ data }), (problem) => ({ problem }));
      if (mine !== turn) return; // the page is gone, or a later answer counts
      if (next.problem?.code === "no-answer") missed = true;
      setState((old) => (same(old, next) ? old : { data: old.data, ...next })); // the same state is not drawn again
      if (version && next.data) return; // busy stays set
      timer = setTimeout(() => { busy = false; if (missed) read(); }, typeof pause === "function" ? pause(next) : pause);
    };
    const release = effect(() => {
      void [printers.value, jobs.value, inDoubt.value, me.value];
      if (changed !== changes.value) {
        changed = changes.value;
        busy = false;
        clearTimeout(timer);
      }
      read();
    });
    return () => { turn = -1; clearTimeout(timer); release(); };
  }, [path, again, version]);
  return { ...(path && state), reload: () => setAgain((n) => n + 1) };
}

/** Reads all pages of a list of jobs. */
export async function getAllJobs(path) {
  const jobs = [];
  for (let page = ""; ;) {
    const list = await get(`${path}&limit=1000${page}`);
    jobs.push(...list.jobs);
    if (!list.cursor) return { jobs };
    page = `&cursor=${list.cursor}`;
  }
}

/** The jobs in doubt, oldest first. pause is as for useFetched. */
export function useDoubts(pause) {
  const { data, ...rest } = useFetched(inDoubt.value ? "/v1/jobs?state=held&reason=in-doubt" : null, getAllJobs, pause);
  return { doubts: inDoubt.value ? data?.jobs.toReversed() : [], ...rest };
}

/** The jobs that are held because they could not be printed: the newest thousand. */
export function useFailed() {
  const held = (p) => needOf(p, "failed");
  const { data } = useFetched([...printers.value.values()].some(held) ? "/v1/jobs?state=held&failed=true&limit=1000" : null, get, 3000);
  return data?.jobs.filter((job) => held(printers.value.get(job.printer))) ?? [];
}
