// A client for printq that prints exactly once. Copy this file: it needs only Node.js 26 or later, or a browser.
// The guides are docs/programming.md and docs/printing/web-pages.md in printq's sources.
// To trust the cluster's certificate in Node.js, set NODE_EXTRA_CA_CERTS.

/**
 * @typedef {object} Doubt Between at_least and at_most of the job's units came out.
 * @property {number} id
 * @property {string} unit such as "label" or "sheet"
 * @property {number} at_least
 * @property {number} at_most
 * @property {string} why
 */

/**
 * @typedef {object} Job The main fields of a job. /openapi.json describes all.
 * @property {number} id
 * @property {string} printer
 * @property {string} name
 * @property {string} [key] the idempotency key
 * @property {"pending" | "held" | "processing" | "stopped" | "completed" | "canceled" | "aborted"} state
 * @property {"confirmed" | "sent"} [output] "sent": the printer has not confirmed the paper
 * @property {string} [reason]
 * @property {string} [waits] a sentence for a person
 * @property {string} [wait_cause] the same as a keyword, such as "paused"
 * @property {string} [needs_person] set if only a person can make the job move, such as "printer-stopped"
 * @property {boolean} [needs_attention] set with needs_person, and also at a paused printer or an absent site
 * @property {Doubt} [in_doubt]
 * @property {{code: string, message: string}[]} [warnings]
 */

/**
 * @typedef {object} Printer The main fields of a printer. /openapi.json describes all.
 * @property {string} name
 * @property {"idle" | "processing" | "stopped" | "unreachable"} state "unreachable": no member answers
 * @property {string} [reason] why the printer is stopped or unreachable
 */

/**
 * @typedef {object} JobFields
 * @property {string} key the idempotency key, such as order-1042
 * @property {string} [name]
 * @property {string} [user]
 * @property {string} [format] a media type, for a document whose format printq cannot detect
 * @property {number} [copies]
 * @property {number} [priority] 1 to 100
 * @property {boolean} [hold]
 * @property {string} [ttl] how long the job may wait to start, such as "10m"
 * @property {"majority" | "zones" | "all"} [durability]
 * @property {Record<string, string>} [options] job options, such as { media: "4x6in" }
 */

/**
 * @typedef {object} Selection The jobs of an action: give jobs, under, or printer with all.
 * @property {number[]} [jobs] IDs
 * @property {string} [under] a key, or the beginning of keys up to a slash
 * @property {string} [printer]
 * @property {boolean} [all]
 * @property {string} [starting] leaves out the jobs before this ID or key
 * @property {string} [user]
 * @property {string} [key] the idempotency key of the action
 */

/** @typedef {Selection & Record<string, unknown>} Action A selection, and further fields of the request, such as force. */
/** @typedef {{id: number, status: number, job?: Job, problem?: Problem}} Result What an action has done with a job. After a reprint, job is the new job. */
/** @typedef {{seq: number, hash: string, [field: string]: unknown}} Line */
/** @typedef {{detail: string, [field: string]: unknown}} Problem The body of an error (RFC 9457). */

const settled = ["completed", "canceled", "aborted", "held"];
const retry = [408, 502, 503, 504, 507];
const wrongOrigin = "does not allow this page's origin";
const piece = 16 << 10; // bytes of a request that are sent at a time, and that a slow line carries in a second
const large = 1 << 20; // a page sends up to this many bytes in JSON, because each URL with other parameters needs its own preflight
const inline = 256 << 10; // a member looks for the printer before it reads a body with more bytes
const inPage = "isSecureContext" in globalThis; // also true in a web worker

/** An error that a retry does not cure. */
export class Refused extends Error {
  /** @param {number} status @param {Problem} problem */
  constructor(status, problem) {
    super(`${problem.detail} (status ${status})`);
    this.status = status;
    this.problem = problem;
  }
}

/** An action was refused for the jobs in refused, and was carried out for the other jobs in results. */
export class JobsRefused extends Refused {
  /** @param {Result[]} results @param {Result[]} refused */
  constructor(results, refused) {
    super(refused[0].status, /** @type {Problem} */ (refused[0].problem));
    this.message = `${refused.length} of ${results.length} jobs were refused, first job ${refused[0].id}: ${this.message}`;
    this.results = results;
    this.refused = refused;
  }
}

/** The log cannot be continued: the next lines are deleted (410), or it has another history (409). */
export class LogGap extends Refused {}

/** No member has answered. The request may have been carried out: repeat it later, with the same key. */
export class Unavailable extends Error {}

/** Talks to one member until that fails, and then to the next. */
export class Client {
  #members;
  #headers;
  #timeout;
  #silence;
  #current = 0;
  #reached = false; // whether any member has ever responded
  /** @type {Map<number, string>} */
  #failures = new Map();

  /**
   * A request is retried for timeout seconds. follow leaves a member that has sent nothing for silence seconds.
   * @param {string | string[]} members addresses or URLs, in an array or separated by commas, as in PRINTQ_SERVER
   */
  constructor(members, token = "", { timeout = inPage ? 20 : 60, silence = 45 } = {}) {
    this.#members = (Array.isArray(members) ? members.join() : members).split(",").map((member) => url(member.trim()));
    this.#headers = new Headers(token ? { Authorization: `Bearer ${token}` } : {});
    this.#timeout = timeout;
    this.#silence = silence;
  }

  /**
   * Makes one job for each key, however often it is called.
   * @param {string} printer
   * @param {string | Blob | ArrayBuffer | ArrayBufferView} document
   * @param {JobFields} fields
   * @returns {Promise<Job>}
   */
  async submit(printer, document, fields) {
    if (!fields) throw new TypeError('a submit needs an idempotency key: call submit(printer, document, { key: "order-1042" })');
    const { key, ...rest } = fields;
    if (!key) throw new TypeError("a submit needs an idempotency key, such as order-1042");
    const path = `/v1/printers/${encodeURIComponent(printer)}/jobs`;
    const chosen = Object.entries(rest.options ?? {}).filter(([, value]) => value !== undefined);
    rest.options &&= Object.fromEntries(chosen.map(([name, value]) => [name, String(value ?? "")]));
    if (typeof document === "string") return this.call("POST", `${path}:json`, { ...rest, text: document }, { key });
    const blob = blobOf(document);
    if (!inPage || blob.size > large) return this.call("POST", `${path}?${query(rest)}`, blob, { key });
    const content = btoa(latin1(new Uint8Array(await blob.arrayBuffer())));
    return this.call("POST", `${path}:json`, { ...rest, content }, { key });
  }

  /**
   * Returns the job once it has ended or is held for a person, or as it is after that many seconds.
   * With attention, it also returns once the job waits for a person, as when its printer has a jam or is paused.
   * @param {Job} job
   * @returns {Promise<Job>}
   */
  async wait(job, seconds = Infinity, { attention = false } = {}) {
    if (!job?.id) throw new TypeError("wait needs a job: call wait(await client.submit(...)), or wait({ id: 17 })");
    const end = now() + seconds;
    while (!settled.includes(job.state) && now() < end) {
      // A browser has six connections to a member for all its tabs, so a page polls instead of holding one open.
      if (inPage) await sleep(Math.min(end - now(), 1));
      const wait = inPage ? 0 : Math.ceil(Math.min(end - now(), 5));
      job = await this.call("GET", `/v1/jobs/${job.id}${inPage ? "" : `?wait=${wait}s&until=${attention ? "attention" : "settled"}`}`, undefined, { wait });
      if (attention && job.needs_attention) break;
    }
    return job;
  }

  /**
   * Cancels jobs. Like the other actions, it throws JobsRefused if any job is refused.
   * @param {Action} selection
   */
  cancel(selection) {
    return this.#act("cancel", selection);
  }

  /** @param {Action} selection */
  hold(selection) {
    return this.#act("hold", selection);
  }

  /** @param {Action} selection */
  release(selection) {
    return this.#act("release", selection);
  }

  /**
   * Moves jobs to another printer, in their order.
   * @param {Action & {to: string}} selection
   */
  move(selection) {
    return this.#act("move", selection);
  }

  /**
   * Prints jobs again, once for each key. labels or pages chooses a part of each job, such as "3" or "17-19".
   * @param {Action & {key: string, to?: string, labels?: string, pages?: string, priority?: number}} selection
   */
  async reprint(selection) {
    if (!selection?.key) throw new TypeError("a reprint needs an idempotency key, such as w7-reprint-1");
    return this.#act("reprint", selection);
  }

  /** @param {string} action @param {Action} selection */
  async #act(action, { key, ...fields }) {
    key ||= crypto.getRandomValues(new Uint32Array(4)).join("-"); // a page without https has no randomUUID
    /** @type {Result[]} */
    const results = await this.call("POST", `/v1/jobs:${action}`, fields, { key });
    const refused = results.filter((result) => result.problem);
    if (refused.length > 0) throw new JobsRefused(results, refused);
    return results;
  }

  /**
   * Reads the printer every two seconds, and yields it at first and when it has changed, until the signal aborts.
   * After ten seconds in which no member has answered, it yields the state "unreachable", and keeps trying.
   * @param {string} printer
   * @param {{signal?: AbortSignal}} [options]
   * @returns {AsyncGenerator<Printer, void>}
   */
  async *watch(printer, { signal } = {}) {
    const path = `/v1/printers/${encodeURIComponent(printer)}`;
    let failingSince = Infinity;
    for (let last = ""; !signal?.aborted;) {
      const member = this.#current;
      let text = last;
      try {
        text = JSON.stringify(JSON.parse(await this.#send(member, path, { method: "GET", headers: this.#headers }, 5, signal))); // a proxy may answer in HTML
        failingSince = Infinity;
      } catch (error) {
        if (signal?.aborted) return;
        if (error instanceof Refused && error.status < 500 && !retry.includes(error.status)) throw error;
        failingSince = Math.min(failingSince, now());
        await this.#leave(member, error);
        if (now() - failingSince > 10) text = JSON.stringify({ name: printer, state: "unreachable", reason: [...this.#failures.values()].join("; ") });
      }
      if (text !== last && !signal?.aborted) yield JSON.parse(text);
      last = text;
      await sleep(2, signal);
    }
  }

  /**
   * Answers the job's doubt with what a person has counted, in the doubt's unit. The rest then prints.
   * @param {Job} job
   * @param {number} cameOut
   * @param {Record<string, unknown>} [fields] further fields of the request, such as partial
   * @returns {Promise<Job>}
   */
  async resolve(job, cameOut, fields = {}) {
    if (!job.in_doubt) throw new TypeError(`job ${job.id} is not in doubt`);
    if (!Number.isInteger(cameOut)) throw new TypeError(`the count must be a whole number, got ${cameOut}`);
    const doubt = job.in_doubt.id;
    return this.call("POST", `/v1/jobs/${job.id}/resolve`, { ...fields, doubt, came_out: cameOut }, { key: `doubt-${doubt}` });
  }

  /**
   * Sends JSON to any route. A change needs a key, since it may be sent twice. wait is how many seconds the path asks to wait.
   * @param {string} method
   * @param {string} path
   * @param {unknown} [body] a Blob is sent as it is
   */
  async call(method, path, body, { key = "", wait = 0 } = {}) {
    const raw = body instanceof Blob;
    const request = { method, body: raw ? body : JSON.stringify(body), headers: new Headers(this.#headers) };
    request.headers.set("Content-Type", raw ? "application/octet-stream" : "application/json");
    if (key) request.headers.set("Idempotency-Key", latin1(new TextEncoder().encode(key)));
    for (const began = now(); now() - began < this.#timeout;) {
      const member = this.#current;
      const limit = Math.floor(3 + (now() - began) / 2); // short for a member that hangs, then longer for a slow network
      request.headers.set("Prefer", `wait=${limit - 1}`);
      try {
        return JSON.parse((await this.#send(member, path, request, limit + wait)) || "null");
      } catch (error) {
        if (error instanceof Refused && !retry.includes(error.status)) throw error;
        const cutOff = inPage && raw && error instanceof TypeError && (await this.#checkUpload(member, path, request, limit));
        await this.#leave(member, cutOff || error);
      }
    }
    const failures = [...this.#failures.values()].join("; ");
    const summary = failures.includes(wrongOrigin) // without parentheses, since qz.mjs looks for the first
      ? `a member ${wrongOrigin}: start every member with --allow-origin ${origin}, and repeat the request`
      : "no member has answered: repeat the request later";
    throw new Unavailable(`${summary}, with the same key (${failures})`);
  }

  /**
   * Yields each line of the audit log once, without end: those after a line's seq and hash, or all that are kept.
   * @param {Line} [after]
   * @returns {AsyncGenerator<Line>}
   */
  async *follow(after) {
    let position = after ? `from=${after.seq + 1}&hash=${after.hash}` : "from=beginning";
    for (;;) {
      const member = this.#current;
      try {
        for await (const line of this.#lines(member, `/v1/log?follow=true&${position}`)) {
          if (line.seq) {
            position = `from=${line.seq + 1}&hash=${line.hash}`;
            yield line;
          } else if (line.problem) {
            throw new Refused(line.problem.status, line.problem);
          }
        }
        await this.#leave(member, "it has ended the stream");
      } catch (error) {
        if (error instanceof Refused && [409, 410].includes(error.status)) throw new LogGap(error.status, error.problem);
        if (error instanceof Refused && error.status < 500) throw error;
        await this.#leave(member, error);
      }
    }
  }

  /**
   * Returns the body of the response. A member that makes no progress for that many seconds has failed.
   * @param {number} member
   * @param {string} path
   * @param {{method: string, body?: string | Blob, headers: Headers}} request
   * @param {number} seconds
   * @param {AbortSignal} [signal]
   */
  async #send(member, path, request, seconds, signal) {
    const connection = new AbortController();
    signal?.addEventListener("abort", () => connection.abort(), { signal: connection.signal });
    try {
      if (!inPage) return await this.#stream(member, path, request, seconds, connection);
      this.#guard(member, new Blob([request.body ?? ""]).size, seconds, connection);
      return await (await this.#open(member, path, { ...request, signal: connection.signal })).text();
    } finally {
      connection.abort();
    }
  }

  /**
   * Finds out why an upload has failed, because Firefox drops a refusal that arrives before the body is sent. It repeats the request
   * with a small form that has no boundary. A member checks the token, the parameters, the printer and the key as for the upload,
   * and then refuses the form with 415, so no job is created. Throws an earlier refusal, which a retry of the upload would also get.
   * @param {number} member
   * @param {string} path
   * @param {{method: string, headers: Headers}} upload
   * @param {number} seconds
   * @returns {Promise<string | undefined>} the likely cause, if the member has passed those checks
   */
  async #checkUpload(member, path, upload, seconds) {
    if (!/^\/v1\/printers\/[^/]+\/jobs(\?|$)/.test(path)) return;
    const request = { method: upload.method, headers: new Headers(upload.headers), body: new Blob([new Uint8Array(inline + 1)]) };
    request.headers.set("Content-Type", "multipart/form-data");
    const error = await this.#send(member, path, request, seconds).catch((error) => error);
    if (!(error instanceof Refused)) return;
    if ([400, 401, 403, 404].includes(error.status)) throw error;
    if (error.status === 415) return "the upload was cut off: the document may be larger than --max-document, or in a format that the printer does not take";
  }

  /**
   * Aborts a page's request when its time is over. A page cannot stream a body or see its progress, so the request gets one more
   * second for each piece of the body, but only while the member answers health checks.
   * @param {number} member
   * @param {number} size of the body, in bytes
   * @param {number} seconds
   * @param {AbortController} connection
   */
  async #guard(member, size, seconds, connection) {
    const end = now() + seconds + size / piece;
    do await sleep(seconds, connection.signal);
    while (!connection.signal.aborted && size > piece && now() < end && (await answers(this.#members[member], "no-cors", seconds)));
    connection.abort(new Error("timed out"));
  }

  /**
   * Limits the time for each piece of the body, not for the whole upload. Earlier pieces may still be in network buffers, and extend the limit.
   * The longer the upload has made progress, the slower the line is, and the longer those buffers may take to drain.
   * @param {number} member
   * @param {string} path
   * @param {{method: string, body?: string | Blob, headers: Headers}} request
   * @param {number} seconds
   * @param {AbortController} connection
   */
  async #stream(member, path, request, seconds, connection) {
    const data = request.body instanceof Blob ? await request.body.bytes() : new TextEncoder().encode(request.body);
    const expire = () => connection.abort(new Error("timed out"));
    let timer = setTimeout(expire, 1000 * seconds);
    let sent = 0;
    const began = now();
    /** @param {ReadableStreamDefaultController<Uint8Array>} stream */
    const pull = (stream) => {
      if (sent >= data.length || connection.signal.aborted) return stream.close();
      clearTimeout(timer);
      timer = setTimeout(expire, 1000 * (seconds + Math.min(sent / piece, this.#timeout / 2 + now() - began)));
      stream.enqueue(data.subarray(sent, sent + piece));
      sent += piece;
    };
    const options = { ...request, signal: connection.signal };
    if (data.length > piece) {
      request.headers.set("Content-Length", String(data.length));
      // With credentials, fetch may try to repeat the request after a 401, which fails for a stream.
      Object.assign(options, { body: new ReadableStream({ pull }), duplex: "half", credentials: "omit" });
    }
    try {
      return await (await this.#open(member, path, options)).text();
    } finally {
      clearTimeout(timer);
    }
  }

  /** @param {number} member @param {string} path */
  async *#lines(member, path) {
    const connection = new AbortController();
    /** @type {<T>(step: Promise<T>) => Promise<T>} */
    const unlessSilent = (step) => {
      const timer = setTimeout(() => connection.abort(new Error("timed out")), 1000 * this.#silence);
      return step.finally(() => clearTimeout(timer));
    };
    try {
      const response = await unlessSilent(this.#open(member, path, { headers: this.#headers, signal: connection.signal }));
      const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
      for (let rest = ""; reader;) {
        const { done, value } = await unlessSilent(reader.read());
        if (done) return;
        const texts = (rest + value).split("\n");
        rest = texts.pop() ?? "";
        for (const text of texts) yield JSON.parse(text);
      }
    } finally {
      connection.abort();
    }
  }

  /** @param {number} member @param {string} path @param {RequestInit} request */
  async #open(member, path, request) {
    const response = await fetch(this.#members[member] + path, request);
    this.#reached = true;
    if (!response.ok) {
      const text = await response.text();
      const ours = response.headers.get("Content-Type")?.startsWith("application/problem+json"); // a proxy's is not
      throw new Refused(response.status, ours ? JSON.parse(text) : { detail: text.trim().slice(0, 200) });
    }
    this.#failures.delete(member);
    return response;
  }

  /** @param {number} member @param {unknown} why */
  async #leave(member, why) {
    if (inPage && why instanceof Error && !(why instanceof Refused)) why = await likelyCause(this.#members[member], why, this.#reached);
    const failure = `${this.#members[member]}: ${(why instanceof Error && why.cause) || why}`;
    if (this.#failures.get(member) !== failure) console.warn(failure); // once, not at every retry
    this.#failures.set(member, failure);
    this.#current = (member + 1) % this.#members.length;
    await sleep(0.2);
  }
}

const now = () => performance.now() / 1000;

/**
 * Resolves after that many seconds, or as soon as the signal aborts.
 * @param {number} seconds
 * @param {AbortSignal} [signal]
 * @returns {Promise<void>}
 */
function sleep(seconds, signal) {
  return new Promise((resolve) => {
    const wake = () => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", wake);
      resolve();
    };
    const timer = setTimeout(wake, signal?.aborted ? 0 : 1000 * seconds);
    signal?.addEventListener("abort", wake);
  });
}

/**
 * Reports whether a page gets any response from a member. The mode "no-cors" does not need an allowed origin.
 * @param {string} member
 * @param {RequestMode} mode
 */
function answers(member, mode, seconds = 2) {
  const request = fetch(`${member}/livez`, { method: "HEAD", mode, cache: "no-store", signal: AbortSignal.timeout(1000 * seconds) });
  return request.then(Boolean, () => false);
}

/**
 * Explains why a page's request got no response. Browsers report every cause as the same TypeError.
 * @param {string} member
 * @param {Error} error
 * @param {boolean} reached whether a member has responded before, which rules out Local Network Access
 */
async function likelyCause(member, error, reached) {
  const local = onThisMachine(member.split("://")[1]);
  const name = /** @type {PermissionName} */ (local ? "loopback-network" : "local-network");
  const permission = await navigator.permissions?.query({ name }).catch(() => undefined); // not every browser has this permission
  const access = reached ? undefined : permission?.state;
  if (!(error instanceof TypeError)) return access === "prompt" ? `${error.message}: if the browser asks for Local Network Access, allow it` : error;
  if (await answers(member, "no-cors")) {
    return (await answers(member, "cors")) ? error : `the member ${wrongOrigin}: start it with --allow-origin ${origin}`;
  }
  if (origin.startsWith("https:") && member.startsWith("http:") && !local) return "an https page may not call an http address (mixed content): use https://";
  if (isSecureContext && access === "denied") return "the browser denies this page Local Network Access: allow it in the site's settings";
  const causes = ["the member is down"];
  if (member.startsWith("https:")) causes.push(`the browser does not trust its certificate (open ${member}/livez to check)`);
  if (!isSecureContext && !reached) causes.push("this page is on the internet and needs https for Local Network Access");
  if (isSecureContext && access === "prompt") causes.push("this page is on the internet and was not granted Local Network Access");
  return causes.join(", or ");
}

/** @param {Blob | ArrayBuffer | ArrayBufferView} document */
function blobOf(document) {
  if (document instanceof Blob) return document;
  if (document instanceof ArrayBuffer) return new Blob([document]);
  if (!ArrayBuffer.isView(document)) throw new TypeError("a document is a string, a Blob, an ArrayBuffer, or a view such as a Buffer or a Uint8Array");
  return new Blob([new Uint8Array(document.buffer, document.byteOffset, document.byteLength).slice()]); // a Blob refuses shared memory
}

/**
 * Returns the fields of jobs:json as the parameters of jobs. The default format says that the body is the document, whatever it looks like.
 * @param {Omit<JobFields, "key">} fields
 */
function query({ options, ...fields }) {
  fields.format ||= "application/octet-stream";
  const given = Object.entries(fields).filter(([, value]) => (value ?? "") !== "");
  const chosen = Object.entries(options ?? {}).map(([name, value]) => [`options[${name}]`, value]);
  return new URLSearchParams([...given, ...chosen].map(([name, value]) => [name, String(value)]));
}

/**
 * Returns one character for each byte, as btoa and headers take them.
 * @param {Uint8Array} bytes
 */
function latin1(bytes) {
  let text = "";
  for (let i = 0; i < bytes.length; i += 8192) text += String.fromCharCode(...bytes.subarray(i, i + 8192));
  return text;
}

/**
 * An address without a scheme gets TLS, unless it is on this machine, and by default the port 8631.
 * @param {string} member
 */
function url(member) {
  if (!member) throw new TypeError("a member's address is empty: give HOST:PORT,HOST:PORT,HOST:PORT");
  if (member.includes("://")) return member.replace(/\/+$/, "");
  const address = /:\d+$/.test(member) ? member : `${member}:8631`;
  return (onThisMachine(address) ? "http://" : "https://") + address;
}

/** @param {string} address */
const onThisMachine = (address) => /^(localhost|127\.[\d.]+|\[::1\])(:|$)/.test(address);
