// Talks to the servers. A page begins at the one that it came from, and goes on at another when that does not answer.

import { signal } from "@preact/signals";
import { earliest, setClock, sleep } from "./clock.js";
import { parse, plain } from "./text.js";
import { transfer } from "./transfer.js";
import { isAbandoned, lookForSignOut, thisVisit } from "./visit.js";

const home = location.origin;
/** Whether the servers run on the computer of the page, as for a trial. */
export const onLoopback = /^(localhost|127\.|\[::1\])/.test(location.hostname);

/** The server in use. */
export const server = signal(home);
/** The id of the member that the page came from; 0: not known. */
export const homeId = signal(0);
/** All servers, in the order in which they are tried. whoami names them, and later the watch stream. */
export const servers = signal([home]);
/** Who uses the page: name and roles. null: not known yet. */
export const me = signal(null);
/** The user's session, as /v1/session has it; null: none. Its pass shows who asks, because the cookie travels only home. */
export const session = signal(null);
/** How often a server has not known who asks. */
export const refusals = signal(0);

/** What a server answered instead of what was asked for. Its outcome says whether anything was done. */
export class Problem extends Error {
  constructor({ status = 0, detail = "", outcome = "", type = "", code = "" }) {
    super(detail);
    Object.assign(this, { status, outcome, type, code });
  }
}

/** Whether too few servers work to agree on anything. What they know can still be read, though it may be old. */
export const stranded = signal(false);

/** Aborts the requests at the server in use, when the page leaves it. */
let stay = new AbortController();
/** The servers that have told their time. Older ones know no deadlines, and refuse the header from another server's page. */
const timed = new Set();

/** Returns the response of a server, and sets the clock by it. */
async function reach(at, path, options) {
  const asked = performance.now(), answer = await transfer(at + path, options), time = answer.headers.get("Printq-Time");
  if (time) setClock(time, asked);
  if (at === home && !homeId.peek()) homeId.value = Number(answer.headers.get("Printq-Member")); // its stream may never begin
  timed[time ? "add" : "delete"](at);
  return answer;
}

/** Like fetch, by default at the server in use. It is aborted when the page leaves that server. deadline is by the servers' clock. */
export async function ask(path, { at = server.value, deadline, pass = session.value?.pass, signal = thisVisit(), ...options } = {}) {
  lookForSignOut(); // which aborts the signal
  if (stranded.value && (options.method ?? "GET") === "GET" && /^\/v1\/(jobs|printers|cluster|log|usage|tokens|groups|people)/.test(path)) path += `${path.includes("?") ? "&" : "?"}consistency=stale`;
  const headers = new Headers(options.headers);
  if (pass && !headers.has("Authorization")) headers.set("Authorization", `Bearer ${pass}`);
  if (deadline && (at === home || timed.has(at))) headers.set("Printq-Deadline", new Date(deadline).toISOString());
  // A 401 from home must not raise the browser's own login prompt. In a secure context, the server knows that without being told.
  if (at === home && !isSecureContext) headers.set("X-Requested-With", "XMLHttpRequest");
  const credentials = options.credentials ?? (isAbandoned() ? "omit" : "same-origin");
  const cache = path.startsWith("/v1/jobs/") ? "no-store" : "default"; // documents and their pages must not stay on a shared computer's disk
  const answer = await reach(at, plain(path), { ...options, headers, credentials, cache, signal: AbortSignal.any([stay.signal, signal]) });
  if (answer.status === 401) refusals.value++;
  return answer;
}

/**
 * The times of a request, in milliseconds. It has to be done within limit, or it is never done. After suspicion without progress,
 * the page checks that the server lives; after stall it tries the next one anyway, because a balancer may hide which one hangs.
 */
const usual = { limit: 20_000, stall: 12_000 }, lengthy = { limit: 120_000, stall: 60_000 }, suspicion = 2000;
/** How long the page waits beyond a deadline before it gives up: the servers' clocks may differ a little. */
const margin = 2000;

/** How many changes are on their way. */
export const underWay = signal(0);
/** How often a file that the user sends has made progress. */
export const uploadProgress = signal(0);

/**
 * Sends a request until a server answers or its deadline has passed, and returns the JSON, or what read makes of the response.
 * A change has a key, so it is done once however often it is sent. slow is for what a healthy server may need a minute for.
 * If the user leaves meanwhile, the request is aborted and call never returns: nothing that was to follow reaches the next user.
 * If a change is given up with an unknown outcome, its problem has settled: a promise of the problem that says what came of it.
 */
export async function call(method, path, options = {}) {
  const { change = method !== "GET", slow = false, signal = thisVisit() } = options, times = slow ? lengthy : usual;
  const headers = { ...(change && { "Idempotency-Key": newKey() }), ...options.headers };
  const request = { read: readJSON, repeatable: true, ...options, ...times, method, path, headers, change, signal, deadline: earliest() + times.limit };
  if (change) underWay.value++;
  try {
    return await repeat(request);
  } finally {
    if (change) underWay.value--;
    if (signal.aborted) await new Promise(() => {});
  }
}

const readJSON = async (answer) => (answer.status === 204 ? null : parse(await answer.text()));

async function repeat(request) {
  const left = () => request.deadline + margin - earliest();
  let open = false; // an earlier try may have been done, or may still be done
  for (let tries = 0; left() > 0; tries++) {
    const asked = server.value, { result, problem, restarted } = await tryOnce(request, left);
    if (request.signal.aborted) return;
    if (result !== undefined) return result;
    if (restarted) continue;
    if (problem?.outcome === "done" && problem.status < 500 && !problem.type.endsWith(":repeated")) return {};
    open ||= request.change && (!problem || problem.outcome === "unknown");
    if (problem && (!open || problem.status < 500 || !request.repeatable)) throw problem;
    const found = goOn(asked);
    if (!request.repeatable) throw new Problem({ outcome: "unknown", detail: "The server stopped before it could answer." });
    await Promise.race([found.then(() => sleep(Math.min(tries * 250, 1000))), sleep(left())]);
  }
  throw open ? Object.assign(noAnswer("unknown"), { settled: settle(request) }) : noAnswer("none");
}

const noAnswer = (outcome) => new Problem({ outcome, code: "no-answer", detail: "No server has answered in time." });

/** How long the page tries to find out what came of a change that it has given up, in milliseconds. */
const inquiry = 10 * 60_000;

/** Repeats a change with its key and its past deadline. That does nothing: a server answers as it did before, or that it is late. */
async function settle(request) {
  const end = earliest() + inquiry, left = () => end - earliest();
  for (; left() > 0 && !request.signal.aborted; await sleep(1000)) {
    const asked = server.value;
    if (!timed.has(asked)) continue; // it would ignore the deadline, and do it now
    const { result, problem } = await tryOnce({ ...request, givenUp: true }, left);
    if (request.signal.aborted) break;
    if (result !== undefined || problem?.outcome === "done") {
      changes.value++;
      return problem ?? new Problem({ outcome: "done" });
    }
    if (problem?.type.endsWith(":late")) return problem;
    if (problem?.status < 500) break; // a refusal says nothing about the earlier tries
    await Promise.race([goOn(asked), sleep(left())]);
  }
  return request.signal.aborted ? new Promise(() => {}) : noAnswer("unknown");
}

/** Sends a request once. Returns its result, or the server's problem, or that it has to be restarted; none of them if there was no answer. */
async function tryOnce(request, left) {
  const { method, path, body, headers, keepalive, credentials, pass } = request, at = server.value, stop = new AbortController(), began = performance.now();
  let moved = began, restarted = false;
  const onDownload = () => { moved = performance.now(); };
  // A deadline cannot be changed once it is sent. So an upload that is too slow for its deadline begins again, with a later one.
  const onUpload = (share) => {
    onDownload();
    if (request.givenUp) return;
    uploadProgress.value++;
    const needs = (moved - began) / share;
    if (moved - began < suspicion || share === 1 || needs * (1 - share) < left() - request.limit / 4) return;
    request.deadline = earliest() + 2 * needs + request.limit;
    restarted = true;
    stop.abort();
  };
  let arriving = false;
  const watchdog = setInterval(() => {
    const still = performance.now() - moved;
    if (still > request.stall || (left() <= 0 && !arriving)) stop.abort();
    else if (still > suspicion) check(at);
  }, 500);
  try {
    const signal = AbortSignal.any([request.signal, stop.signal]), deadline = method !== "GET" && request.deadline;
    const answer = await ask(path, { method, body, headers, keepalive, credentials, pass, deadline, signal, onUpload, onDownload });
    arriving = true;
    if (answer.ok) return { result: await request.read(answer) };
    const text = await answer.text(); // a refusal that is cut off is no answer: its reason decides what follows
    const details = await Promise.resolve(text).then(parse).catch(() => ({}));
    return { problem: Object.assign(new Problem({ status: answer.status, ...details }), { details }) };
  } catch {
    return { restarted };
  } finally {
    clearInterval(watchdog);
    stop.abort(); // frees the listeners of AbortSignal.any in polyfills.js
  }
}

export const get = (path) => call("GET", path);
/** How often the user has changed something: what the page shows is then read again at once. */
export const changes = signal(0);

/** A new idempotency key. Pages without TLS have no crypto.randomUUID. */
export const newKey = () => crypto.getRandomValues(new Uint32Array(4)).join("-");

const changing = (method) => async (path, body = {}, options = {}) => {
  const answer = await call(method, path, { body: plain(JSON.stringify(body)), ...options });
  changes.value++;
  return answer;
};
export const post = changing("POST"), put = changing("PUT"), remove = changing("DELETE");

/** Asks a server how it is. Returns null if it does not answer at once. */
const probe = (at, path, options) => reach(at, path, { signal: AbortSignal.timeout(2000), ...options }).catch(() => null);

function use(next) {
  if (next === server.value) return;
  const left = stay;
  stay = new AbortController();
  server.value = next;
  left.abort();
}

let checking = false;

/** Leaves a server that keeps a request waiting, unless it lives and is only slow. */
async function check(at) {
  if (checking || going) return;
  checking = true;
  // Without credentials it takes a connection of its own, and does not queue behind the requests that wait.
  if (await probe(at, "/livez", { credentials: "omit", signal: AbortSignal.timeout(3000) })) await sleep(suspicion);
  else goOn(at);
  checking = false;
}

/** Goes back to the page's own server if that works. Only there does the cookie count. */
export async function goHome() {
  if (server.value !== home && (await probe(home, "/readyz"))?.ok) use(home);
}

let going = null;

/** Finds a server that works after one has failed. Everybody who waits for one waits for the same. */
export function goOn(failed) {
  if (server.value !== failed) return Promise.resolve();
  going ??= findServer(failed).finally(() => { going = null; });
  return going;
}

/** How long a page looks for a server that can do everything, in milliseconds. Choosing a new leader takes less. */
const patience = 5000;

async function findServer(failed) {
  const began = performance.now();
  for (let i = servers.value.indexOf(failed) + 1; server.value === failed; i++) {
    const next = servers.value[i % servers.value.length], answer = await probe(next, "/readyz");
    // One without a majority still says so, and shows what it knows.
    if (answer && (answer.ok || performance.now() - began > patience)) return use(next);
    if (next === failed) await sleep(500);
  }
}

/** Whether the user has a role for a printer; without a printer, for any. */
export function may(role, printer) {
  return (me.value?.roles ?? []).some((given) => {
    const [name, only] = given.split(":");
    return name === role && (!only || !printer || only === printer || (only.endsWith("*") && printer.startsWith(only.slice(0, -1))));
  });
}

export const owns = (job) => Boolean(job.owner) && job.owner === me.value?.name;

/** Whether the user may say what came out of a job, and let others go before it. */
export const mayAnswer = (job) => may("operate", job.printer) || may("admin", job.printer) || (owns(job) && may("submit"));

/** Whether the user has no business with other people's jobs, and sees not even their names. */
export const onlyPrints = () => !["operate", "admin", "audit"].some((role) => may(role));

/** Whether the user looks after everything, and not only after some printers. */
export const administers = () => me.value.roles.includes("admin");
