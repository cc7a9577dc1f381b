// A client for printq that prints exactly once. Copy this file: it needs only Node.js 20 or later.
// docs/programming.md in printq's sources is the guide. To trust the cluster's certificate, set NODE_EXTRA_CA_CERTS.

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
 * @property {string} state
 * @property {"confirmed" | "sent"} [output] "sent": the printer has not confirmed the paper
 * @property {string} [reason]
 * @property {string} [waits] a sentence for a person
 * @property {Doubt} [in_doubt]
 * @property {{code: string, message: string}[]} [warnings]
 */

/** @typedef {{seq: number, hash: string, [field: string]: unknown}} Line */
/** @typedef {{detail: string, [field: string]: unknown}} Problem The body of an error (RFC 9457). */

const settled = ["completed", "canceled", "aborted", "held"];
const retry = [408, 502, 503, 504, 507];
const piece = 16 << 10; // bytes of a request that are sent at a time, and that a slow line carries in a second

/** An error that a retry does not cure. */
export class Refused extends Error {
  /** @param {number} status @param {Problem} problem */
  constructor(status, problem) {
    super(`${problem.detail} (status ${status})`);
    this.status = status;
    this.problem = problem;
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
  /** @type {Map<number, string>} */
  #failures = new Map();

  /**
   * A request is retried for timeout seconds. follow leaves a member that has sent nothing for silence seconds.
   * @param {string} members addresses or URLs, separated by commas, as in PRINTQ_SERVER
   */
  constructor(members, token = "", { timeout = 60, silence = 45 } = {}) {
    this.#members = members.split(",").map((member) => url(member.trim()));
    this.#headers = new Headers(token ? { Authorization: `Bearer ${token}` } : {});
    this.#timeout = timeout;
    this.#silence = silence;
  }

  /**
   * Makes one job for each key, however often it is called.
   * @param {string} printer
   * @param {string | Uint8Array} document
   * @param {{key: string, [field: string]: unknown}} fields the key, and those of jobs:json, such as name, copies and options
   * @returns {Promise<Job>}
   */
  async submit(printer, document, { key, ...fields }) {
    if (!key) throw new TypeError("a submit needs an idempotency key, such as order-1042");
    if (typeof document !== "string" && !(document instanceof Uint8Array)) throw new TypeError("a document is a string, a Buffer or a Uint8Array");
    const body = typeof document === "string" ? { text: document } : { content: btoa(latin1(document)) };
    return this.call("POST", `/v1/printers/${encodeURIComponent(printer)}/jobs:json`, { ...fields, ...body }, { key });
  }

  /**
   * Returns the job once it has ended or is held for a person, or as it is after that many seconds.
   * @param {Job} job
   * @returns {Promise<Job>}
   */
  async wait(job, seconds = Infinity) {
    const end = now() + seconds;
    while (!settled.includes(job.state) && now() < end) {
      const wait = Math.ceil(Math.min(end - now(), 5));
      job = await this.call("GET", `/v1/jobs/${job.id}?wait=${wait}s&until=settled`, undefined, { wait });
    }
    return job;
  }

  /**
   * Answers the job's doubt with what a person has counted, in the doubt's unit. The rest then prints.
   * @param {Job} job
   * @param {number} cameOut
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
   * @param {unknown} [body]
   */
  async call(method, path, body, { key = "", wait = 0 } = {}) {
    const request = { method, body: JSON.stringify(body), headers: new Headers(this.#headers) };
    request.headers.set("Content-Type", "application/json");
    if (key) request.headers.set("Idempotency-Key", latin1(new TextEncoder().encode(key)));
    for (const began = now(); now() - began < this.#timeout; ) {
      const member = this.#current;
      const limit = Math.floor(3 + (now() - began) / 2); // short for a member that hangs, then longer for a slow network
      request.headers.set("Prefer", `wait=${limit - 1}`);
      try {
        return JSON.parse((await this.#send(member, path, request, limit + wait)) || "null");
      } catch (error) {
        if (error instanceof Refused && !retry.includes(error.status)) throw error;
        await this.#leave(member, error);
      }
    }
    throw new Unavailable(`no member has answered: repeat the request later, with the same key (${[...this.#failures.values()].join("; ")})`);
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
   * Limits the time for each piece of the body, not for the whole upload. Earlier pieces may still be in network buffers, and extend the limit.
   * The longer the upload has made progress, the slower the line is, and the longer those buffers may take to drain.
   * @param {number} member
   * @param {string} path
   * @param {{method: string, body: string, headers: Headers}} request
   * @param {number} seconds
   */
  async #send(member, path, request, seconds) {
    const data = new TextEncoder().encode(request.body);
    const connection = new AbortController();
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
      connection.abort();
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
      for (let rest = ""; reader; ) {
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
    const failure = `${this.#members[member]}: ${(why instanceof Error && why.cause) || why}`;
    if (this.#failures.get(member) !== failure) console.warn(failure); // once, not at every retry
    this.#failures.set(member, failure);
    this.#current = (member + 1) % this.#members.length;
    await new Promise((resolve) => setTimeout(resolve, 200));
  }
}

const now = () => performance.now() / 1000;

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
  return (/^(localhost|127\.[\d.]+|\[::1\]):/.test(address) ? "http://" : "https://") + address;
}
