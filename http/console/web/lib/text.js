// People's text must not change the order of the words around it (Unicode's bidirectional algorithm, UAX #9).
//
// Text is isolated as it arrives from a server, where its ends are still known. It is then safe in any sentence, attribute or
// title. Text that cannot affect its neighbors, such as keywords, ids and all left-to-right names, stays as it is.

/** Embeddings, overrides and isolates. They are dropped, because an unbalanced one reaches beyond any isolate. */
const controls = /[\u202a-\u202e\u2066-\u2069]/g;
/** The blocks of right-to-left scripts, and the right-to-left mark. */
const rightToLeft = /[\u0590-\u08ff\u200f\ufb1d-\ufdff\ufe70-\ufefc\u{10800}-\u{10fff}\u{1e800}-\u{1efff}]/u;
/** These include all paragraph separators, which end an isolate early. */
const breaks = /[\p{Cc}\u2029]/gu;

/**
 * Returns text that is laid out in its own direction, and leaves its neighbors alone. Use it for text that is not from a server.
 * @param {string} text
 */
export function isolate(text) {
  const bare = text.replace(controls, "");
  return rightToLeft.test(bare) ? `\u2068${bare.replace(breaks, " ")}\u2069` : bare;
}

/**
 * Isolates an English sentence from a server. It runs left to right even if it begins with a name, which it has in quotes.
 * @param {string} text
 */
function isolateSentence(text) {
  const bare = text.replace(controls, "");
  return rightToLeft.test(bare) ? `\u2066${bare.replace(breaks, " ").replace(/"([^"]*)"/g, (_, name) => `"${isolate(name)}"`)}\u2069` : bare;
}

/**
 * Returns text without its isolation, to edit it, cut it up or send it back. It may be percent-encoded.
 * @param {string} text
 */
export const plain = (text) => text.replace(/[\u2066\u2068\u2069]|%E2%81%A[689]/g, "");

/** The fields that hold sentences, and those that hold URIs. Pages take a URI apart, and isolate the part that they show. */
const sentences = new Set(["detail", "failure", "message", "note", "waits", "warning"]);
const uris = new Set(["device", "devices", "uri"]);

/**
 * @param {any} value
 * @param {string} field The name of the field that has the value, or the list that it is in.
 * @returns {any}
 */
function isolateAll(value, field) {
  if (typeof value === "string") return uris.has(field) ? value : sentences.has(field) ? isolateSentence(value) : isolate(value);
  if (Array.isArray(value)) return value.map((item) => isolateAll(item, field));
  if (value && typeof value === "object") for (const name of Object.keys(value)) value[name] = isolateAll(value[name], name);
  return value;
}

/**
 * Like JSON.parse, with all text isolated. Everything that a page reads from a server goes through it.
 * @param {string} json
 */
export function parse(json) {
  const value = JSON.parse(json);
  return /[\u0590-\uffff]|\\u/.test(json) ? isolateAll(value, "") : value; // most responses have nothing to isolate
}

/**
 * "Paused (ana: new toner)", if a reason was given.
 * @param {string} words
 * @param {Record<string, any>} p
 */
export const withPause = (words, { pause }) => (pause?.why ? `${words} (${[pause.by, pause.why].filter(Boolean).join(": ")})` : words);

/**
 * Decodes a part of an address. A part that is not percent-encoded, such as 50%, stands for itself.
 * @param {string} part
 */
export function decoded(part) {
  try {
    return decodeURIComponent(part);
  } catch {
    return part;
  }
}
