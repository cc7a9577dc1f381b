// What the servers tell by themselves: one stream for the whole page.

import { effect, signal } from "@preact/signals";
import { sleep } from "./clock.js";
import { ask, changes, goOn, homeId, me, server, servers, stranded } from "./server.js";
import { parse } from "./text.js";
import { afterVisit } from "./visit.js";
import { printerName } from "./words.js";

/** The printers by name, and the jobs at their devices by id. */
export const printers = signal(new Map());
export const jobs = signal(new Map());
/** Which servers work; null: not known yet. */
export const cluster = signal(null);
/** How many jobs wait for somebody to look at the paper. */
export const inDoubt = signal(0);
/** Whether the page is up to date, and when it last was. */
export const live = signal(false);
/** Whether no server has answered for some seconds. */
export const unreachable = signal(false);
export const heard = signal(new Date());

afterVisit(() => {
  printers.value = new Map();
  jobs.value = new Map();
  cluster.value = null;
  inDoubt.value = 0;
});

/** A server that says nothing for so long does not answer. It says something every 5 s. */
const silence = 12_000;

/** Whether enough servers work to print. Spare and new ones do not count. */
export function hasMajority(members, works = (m) => m.connected) {
  const voters = members.filter((m) => m.voter);
  return voters.filter(works).length > voters.length / 2;
}

/** Whether the server in use is cut off from the others, which go on without it. */
export const isCutOff = () => cluster.value?.members.some((m) => m.id === cluster.value.id && m.cut_off) ?? false;

/** Notes what tells printers with the same description apart. A printer that changes is a new object. */
function tellApart(all) {
  for (const alike of Map.groupBy(all.values(), (p) => p.info || p.name).values()) {
    const places = Map.groupBy(alike, (p) => p.location);
    for (const p of alike) {
      const toldBy = alike.length === 1 || !p.info ? undefined : p.location && places.get(p.location).length === 1 ? "place" : "name";
      if (toldBy !== p.toldBy) all.set(p.name, { ...p, toldBy });
    }
  }
}

/** A printer whose site is out is stopped, also while it has no job: what it last reported may be old. */
const withOutage = (p) => (p.waits_for_site ? { ...p, state: "stopped", reason: "waiting-for-site" } : p);

function apply(message, first) {
  const merge = (map, items, key) => {
    const next = new Map(first ? [] : map);
    for (const item of items ?? []) next.set(item[key], item);
    return next;
  };
  if (first || message.printers || message.gone) {
    const next = merge(printers.value, message.printers?.map(withOutage), "name");
    for (const name of message.gone ?? []) next.delete(name);
    tellApart(next);
    printers.value = next;
  }
  if (first || message.jobs) {
    const next = merge(jobs.value, message.jobs, "id"), printing = new Set([...printers.value.values()].flatMap((p) => p.jobs ?? []));
    for (const id of next.keys()) if (!printing.has(id)) next.delete(id);
    jobs.value = next;
  }
  if (message.roles && String(message.roles) !== String(me.value.roles)) me.value = { ...me.value, roles: message.roles };
  if (message.in_doubt !== undefined) inDoubt.value = message.in_doubt;
  if (message.cluster) {
    cluster.value = message.cluster;
    if (stranded.value !== (!hasMajority(message.cluster.members) || isCutOff())) {
      stranded.value = !stranded.value;
      changes.value++; // what was asked for before may never be answered
    }
    if (server.value === location.origin) homeId.value = message.cluster.id;
    // The addresses under which the page knows the servers may differ from theirs, as localhost does.
    const others = message.cluster.members.filter((m) => m.http && m.id !== message.cluster.id);
    servers.value = [...new Set([server.value, ...others.map((m) => `${location.protocol}//${m.http}`), location.origin])];
  }
}

/** The messages of a stream of server-sent events. Comments come as null. */
async function* messages(body) {
  let rest = "";
  const reader = body.pipeThrough(new TextDecoderStream()).getReader(); // many iPhones cannot iterate over a stream
  try {
    for (let read = await reader.read(); !read.done; read = await reader.read()) {
      const parts = (rest + read.value).split("\n\n");
      rest = parts.pop();
      for (const part of parts) yield part.startsWith("data: ") ? parse(part.slice(6)) : null;
    }
  } finally {
    reader.cancel().catch(() => {}); // fails if the stream has broken
  }
}

/**
 * A browser opens six connections to a server, for all its pages together. So at most four pages that are in sight keep a
 * stream. Each other one lets go after the first message, and looks again after a pause. Without locks, which browsers have
 * on loopback and with TLS, all keep theirs.
 */
const streams = 4, pause = 2000;
const counted = (work) => navigator.locks?.request("stream", { mode: "shared" }, work) ?? work();
const areMany = async () => (await navigator.locks?.query())?.held.length > streams;

/** The timer that runs while the page looks for a server. A failover takes less time. */
let givingUp;

/** What the printers last reported says nothing about them now. */
function giveUp() {
  unreachable.value = true;
  printers.value = new Map([...printers.value].map(([name, p]) => [name, { ...p, state: "stopped", reason: "no-server", jobs: [], paused: false, paused_by: "", pause: undefined }]));
}

/** The page leaves a server that is cut off, but only once: it may reach no other. */
let wasCutOff = false;

/** Reads the stream of one server to its end. Returns after how long to ask that server again; nothing: it has failed. */
async function follow(stop) {
  const dead = new AbortController(), began = performance.now();
  let timer = setTimeout(() => dead.abort(), silence), first = true;
  try {
    const answer = await ask("/v1/watch", { signal: AbortSignal.any([stop, dead.signal]) });
    if (answer.status === 401) return pause; // the session is renewed or ended meanwhile
    if (!answer.ok) return;
    for await (const message of messages(answer.body)) {
      clearTimeout(timer);
      timer = setTimeout(() => dead.abort(), silence);
      live.value = true;
      clearTimeout(givingUp);
      givingUp = undefined;
      if (message) unreachable.value = false;
      heard.value = new Date();
      if (!message) continue;
      apply(message, first);
      if (message.roles && !first) return 0; // a new stream begins with all that these roles may see
      if (isCutOff() !== wasCutOff) {
        wasCutOff = !wasCutOff;
        if (wasCutOff) return;
      }
      if (first && await areMany()) return pause;
      first = false;
    }
  } catch { /* the stream has broken */ } finally {
    clearTimeout(timer);
  }
  // A stream also ends with its pass. Only another try tells whether the server has failed.
  if (!first && !dead.signal.aborted && performance.now() - began > pause) return 0;
}

/** Follows the servers for as long as the page is open. A hidden page lets go of its stream. */
export async function watch() {
  for (;;) {
    await until(() => me.value?.roles.length && !hidden.value);
    const asked = server.value, who = me.value.name, stop = new AbortController();
    const release = effect(() => { if (hidden.value || me.value?.name !== who) stop.abort(); }); // the next user may see less
    const again = await counted(() => follow(stop.signal)).catch(() => {});
    if (again && !stop.signal.aborted) await Promise.race([sleep(again), new Promise((done) => { stop.signal.onabort = done; })]);
    release();
    if (again !== undefined && !stop.signal.aborted) continue;
    live.value = false;
    if (stop.signal.aborted || !me.value?.roles.length) continue;
    givingUp ??= setTimeout(giveUp, cluster.value?.members.length > 1 ? 6000 : 2000);
    await goOn(asked);
  }
}

const hidden = signal(document.hidden);
document.addEventListener("visibilitychange", () => { hidden.value = document.hidden; });

/** Waits until a condition over signals holds. */
function until(holds) {
  return new Promise((done) => {
    const end = effect(() => { if (holds()) queueMicrotask(() => { end(); done(); }); });
  });
}

/** What people call the printer with this short name. */
export const titleOf = (name) => printerName(printers.value.get(name)) || name;
