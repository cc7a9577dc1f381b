// Prints the calls of QZ Tray's JavaScript library through printq. Keep this file next to printq.mjs.
// docs/printing/web-pages.md in printq's sources is the guide.

import { Unavailable } from "./printq.mjs";

/** @typedef {import("./printq.mjs").Job} Job */
/** @typedef {Pick<import("./printq.mjs").Client, "submit" | "call">} Client */
/** @typedef {Record<string, any>} Fields An object that is defined by QZ Tray. */
/** @typedef {{format: string, flavor: string, data: unknown, options: Fields}} Part An element of the data of qz.print. */

/**
 * @typedef {object} Options
 * @property {string} [defaultPrinter] the result of qz.printers.getDefault, instead of printq's default printer
 * @property {string} [ttl] how long a job may wait to be started, including its time behind other jobs, such as "2m"
 * @property {(job: Job) => unknown} [onJob] receives each job when printq has stored it
 */

/** @type {WeakMap<object, Tray>} */
const trays = new WeakMap();

/**
 * Makes qz print through the client. Calling it again replaces the client and the options.
 * If qz is already connected to QZ Tray, the promise resolves when that connection has been replaced.
 * @param {Fields} qz the library qz-tray
 * @param {Client} client
 * @param {Options} [options]
 * @returns {Promise<void>}
 */
export async function connectQZ(qz, client, options = {}) {
  const known = trays.get(qz);
  if (known) return void Object.assign(known, { client, options, names: [] });
  const tray = new Tray(client, options);
  trays.set(qz, tray);

  // printq needs no signatures. An application's signer could fail without its key, or finish calls out of order.
  qz.api.setSha256Type(() => "");
  qz.security.setCertificatePromise((/** @type {() => void} */ resolve) => resolve());
  qz.security.setSignaturePromise(() => (/** @type {() => void} */ resolve) => resolve());
  qz.api.setSha256Type = qz.security.setCertificatePromise = qz.security.setSignaturePromise = () => {};

  // The library refuses to connect or disconnect twice, which happens when an application's print actions overlap.
  const { connect, disconnect, isActive } = qz.websocket;
  const inTurn = sequence();
  qz.websocket.connect = (/** @type {Fields} */ settings) => inTurn(() => (isActive() ? undefined : connect(settings)));
  // Disconnecting waits for all answers. Otherwise, the library would reject calls that still print.
  qz.websocket.disconnect = () => inTurn(() => tray.idle().then(() => (isActive() ? disconnect() : undefined)));

  qz.api.setWebSocketType(socketTo(tray));
  if (isActive()) await Promise.all([qz.websocket.disconnect(), qz.websocket.connect()]);
}

/** Returns a function that runs tasks one at a time, in order. */
function sequence() {
  /** @type {Promise<unknown>} */
  let last = Promise.resolve();
  return (/** @type {() => unknown} */ task) => {
    const result = last.then(task);
    last = result.catch(() => {});
    return result;
  };
}

/** Returns a replacement for WebSocket that opens no connection. @param {Tray} tray */
function socketTo(tray) {
  return class extends EventTarget {
    static CONNECTING = 0;
    static OPEN = 1;
    static CLOSING = 2;
    static CLOSED = 3;
    readyState = 0;

    /** @param {string} url */
    constructor(url) {
      super();
      this.url = url;
      queueMicrotask(() => this.#emit(new Event("open"), 1));
    }

    /** @param {string} text */
    async send(text) {
      if (text !== "ping") this.#emit(new MessageEvent("message", { data: await tray.reply(text) }));
    }

    close() {
      this.readyState = 2;
      queueMicrotask(() => this.#emit(new Event("close"), 3));
    }

    /** @param {Event} event */
    #emit(event, state = this.readyState) {
      this.readyState = state;
      this.dispatchEvent(event);
      /** @type {Fields} */ (this)[`on${event.type}`]?.(event);
    }
  };
}

/** Answers the library's calls in place of the program QZ Tray. */
class Tray {
  /** @type {string[]} All printers, as last listed. Printing to one of them needs no further request. */
  names = [];
  #inTurn = sequence();
  #outages = 0;
  /** @type {Set<Promise<unknown>>} */
  #unanswered = new Set();

  /** @param {Client} client @param {Options} options */
  constructor(client, options) {
    this.client = client;
    this.options = options;
  }

  /** @param {string} message */
  async reply(message) {
    const { uid, call, params } = JSON.parse(message);
    const answer = this.#answer(call, params);
    this.#unanswered.add(answer);
    try {
      return JSON.stringify({ uid, result: await answer });
    } catch (error) {
      return JSON.stringify({ uid, error: /** @type {Error} */ (error).message });
    } finally {
      this.#unanswered.delete(answer);
    }
  }

  /** Resolves when every call has been answered, and the application has had a turn to make its next call. */
  async idle() {
    do {
      await Promise.allSettled(this.#unanswered);
      await new Promise((resolve) => setTimeout(resolve));
    } while (this.#unanswered.size > 0);
  }

  /** @param {string | undefined} call @param {Fields} params @returns {Promise<unknown>} */
  async #answer(call, params) {
    if (call === undefined) return null; // the certificate
    if (call === "getVersion") return "2.2.6"; // For older versions, the library would rewrite the calls.
    if (call === "printers.getDefault") return this.#default();
    if (call === "printers.find") return params.query ? this.#find(params.query) : (await this.#list()).map(({ name }) => name);
    if (call === "printers.detail") return (await this.#list()).map((printer) => ({ name: printer.name, default: printer.default === true }));
    if (call === "print") return this.#enqueue(params);
    if (call.startsWith("printers.")) throw new Error(`printq does not support ${call}: use client.watch for a printer's state, and the console for its jobs`);
    throw new Error(`printq does not support ${call}: if the device is a printer, add it to printq and use qz.print; otherwise, keep QZ Tray for this page`);
  }

  /** Returns the printers that the token may submit to, or all if it has no such role. @returns {Promise<{name: string, default?: boolean}[]>} */
  async #list() {
    /** @type {[{printers: {name: string}[]}, {roles: string[]}]} */
    const [{ printers }, { roles }] = await Promise.all([this.client.call("GET", "/v1/printers"), this.client.call("GET", "/v1/whoami")]);
    this.names = printers.map(({ name }) => name);
    const scopes = roles.filter((role) => role.startsWith("submit")).map((role) => role.split(":")[1] ?? "*");
    const covers = (/** @type {string} */ name) => scopes.some((scope) => (scope.endsWith("*") ? name.startsWith(scope.slice(0, -1)) : name === scope));
    return printers.filter(({ name }) => scopes.length === 0 || covers(name));
  }

  async #default() {
    if (this.options.defaultPrinter) return this.options.defaultPrinter;
    const printers = await this.#list();
    return printers.find((printer) => printer.default || printers.length === 1)?.name ?? null;
  }

  /** Ignores case and punctuation, so that "Zebra ZD420" finds zebra-zd420. @param {string} query */
  async #find(query) {
    const usable = this.names.includes(query) ? [] : (await this.#list()).map(({ name }) => name);
    if (this.names.includes(query)) return query;
    const equal = usable.filter((name) => simple(name) === simple(query));
    const matches = equal.length > 0 ? equal : usable.filter((name) => simple(query) && simple(name).includes(simple(query)));
    if (matches.length === 1) return matches[0];
    if (matches.length > 1) throw new Error(`"${query}" matches several printers: use one of ${matches.slice(0, 10).join(", ")}`);
    throw new Error(`no printer matches "${query}": add it to printq, or use a name from qz.printers.find(), such as ${usable[0] ?? "(none)"}`);
  }

  /** When printq stops answering, the waiting calls fail at once, and do not print after a gap. @param {Fields} params */
  #enqueue(params) {
    const outages = this.#outages;
    return this.#inTurn(async () => {
      if (this.#outages > outages) throw new Error("printq did not answer an earlier call, so this call was not sent: print it again later");
      await this.#print(params).catch((error) => {
        if ((error.cause ?? error) instanceof Unavailable) this.#outages++;
        throw error;
      });
      return null;
    });
  }

  /** Checks and downloads every document before it submits the first. @param {Fields} params */
  async #print({ printer, options, data }) {
    if (printer?.host || printer?.file) throw new Error("printq does not print to a host or file that a page names: add it as a printer, and use its name");
    const documents = await documentsOf([data].flat().map(partOf), options);
    const query = printer?.name || (await this.#default());
    if (!query) throw new Error("there is no default printer: name a printer in qz.configs.create, or pass defaultPrinter to connectQZ");
    const name = await this.#find(query);
    const fields = { name: options.jobName ? String(options.jobName) : undefined, copies: Number(options.copies) || 1, ttl: this.options.ttl };
    for (const [index, document] of documents.entries()) {
      const key = `qz-${crypto.getRandomValues(new Uint32Array(4)).join("-")}`; // randomUUID needs https
      const job = await this.client.submit(name, document.bytes, { ...fields, key, options: document.options }).catch((cause) => {
        const progress = documents.length > 1 ? `document ${index + 1} of ${documents.length} (only those before it are sure to print): ` : "";
        // The client's advice to repeat the key is of no use here, but its causes in parentheses are.
        const doubt = "printq did not answer, but may have stored the job: check the printer's jobs before you print again ";
        throw new Error(progress + (cause instanceof Unavailable ? cause.message.replace(/^[^(]*/, doubt) : cause.message), { cause });
      });
      for (const warning of job.warnings ?? []) console.warn(`printq job ${job.id}: ${warning.message}`);
      queueMicrotask(() => this.options.onJob?.(job)); // An error in the callback must not reject a call that prints.
    }
  }
}

const simple = (/** @type {unknown} */ name) => `${name}`.toLowerCase().replace(/[^\p{L}\p{N}]/gu, "");
const bytesOf = (/** @type {string} */ latin1) => Uint8Array.from(latin1, (character) => character.charCodeAt(0));

/** Also reads the form of version 2.0, whose type and format are now called format and flavor. @param {Fields | string} part @returns {Part} */
function partOf(part) {
  const fields = typeof part === "object" && part ? part : { data: part };
  const words = [fields.type, fields.format, fields.flavor].filter(Boolean).map(simple);
  const formats = ["html", "pdf", "image", "command"];
  const format = words.find((word) => formats.includes(word)) ?? (words.includes("pixel") ? "image" : "command");
  const flavor = words.findLast((word) => !["raw", "pixel", ...formats].includes(word)) ?? (format === "command" ? "plain" : "file");
  if (format === "html") throw new Error("printq does not print HTML: send a PDF or an image, or use window.print()");
  const isGraphic = format === "image" && words.includes("raw") && fields.options?.language;
  return { format: isGraphic ? "graphic" : format, flavor, data: fields.data, options: fields.options ?? {} };
}

/** Returns one document for all raw parts together, or one for each PDF and image. @param {Part[]} parts @param {Fields} config */
async function documentsOf(parts, config) {
  const isRaw = (/** @type {Part} */ part) => part.format === "command" || part.format === "graphic";
  if (parts.every(isRaw)) {
    const alone = parts.every((part) => part.format === "graphic");
    const pieces = await Promise.all(parts.map((part) => (part.format === "graphic" ? graphicOf(part, alone, config) : read(part, config.encoding))));
    const bytes = new Uint8Array(await new Blob(pieces).arrayBuffer());
    if (bytes.length === 0) throw new Error("there is nothing to print: pass qz.print an array with commands, a PDF or an image");
    return [{ bytes, options: { raw: "true" } }];
  }
  if (parts.some(isRaw)) {
    throw new Error("printq cannot mix raw commands with a page: give an image the type raw and the language ESCPOS or ZPL, and print a PDF in its own call");
  }
  return Promise.all(
    parts.map(async (part) => {
      const options = layoutOf(part, config);
      const bytes = await read(part);
      const signature = part.format === "pdf" ? /%PDF-/ : /^(\x89PNG|\xff\xd8|GIF8|II\*|MM.\*)/;
      if (signature.test(String.fromCharCode(...bytes.subarray(0, 1024)))) return { bytes, options };
      throw new Error(
        `the data is not a ${part.format === "pdf" ? "PDF" : "PNG, JPEG, GIF or TIFF image"}: check its format and flavor, and what its URL returns`,
      );
    }),
  );
}

/** Converts a raw image to the printer's commands. @param {Part} part @param {boolean} alone whether the call has no commands @param {Fields} config */
async function graphicOf(part, alone, config) {
  const degrees = Number(config.rotation ?? 0) + ({ landscape: 270, reverselandscape: 90, reverseportrait: 180 }[simple(config.orientation)] ?? 0);
  if (degrees % 90 !== 0) throw new Error(`printq cannot apply the rotation ${config.rotation} to a raw image: use a multiple of 90`);
  const { language, dotDensity = "single", imageEncoding } = part.options;
  if (/^zpl/i.test(language)) {
    const rows = await dotsOf(part, degrees);
    const hex = rows.map((row) => Array.from(row, (byte) => byte.toString(16).padStart(2, "0")).join("")).join("");
    const field = `^GFA,${hex.length / 2},${hex.length / 2},${rows[0].length},${hex.toUpperCase()}^FS`; // The application's ^FO places it.
    return alone ? `^XA${field}^XZ` : field;
  }
  const cure = "send the image as the printer's own commands, or print the whole page as one image of the type pixel";
  if (!/^(esc|epson)/i.test(language)) throw new Error(`printq converts raw images only to ESCPOS and ZPL, not ${language}: ${cure}`);
  const normal = /^gs/i.test(imageEncoding) || /^(double|33$)/i.test(dotDensity);
  if (!normal && !/^(single|32$)/i.test(dotDensity)) throw new Error(`printq cannot apply the dotDensity ${dotDensity}: use single or double`);
  const rows = await dotsOf(part, degrees);
  const pieces = [bytesOf("\x1bJ\x00")]; // Prints any unfinished line, because GS v 0 works only at the start of a line.
  while (rows.length > 0) {
    const band = rows.splice(0, 255); // Printers limit the height of one image.
    const width = band[0].length;
    pieces.push(Uint8Array.of(0x1d, 0x76, 0x30, normal ? 0 : 1, width % 256, width >> 8, band.length, 0), ...band); // Mode 1 doubles the width.
  }
  return new Blob(pieces);
}

/** Returns the rows of an image with one bit for each pixel, which is set for black. @param {Part} part @param {number} degrees clockwise */
async function dotsOf(part, degrees) {
  const image = await createImageBitmap(new Blob([await read(part)])).catch(() => {
    throw new Error("the browser cannot read the raw image: use a PNG, JPEG or GIF, and check its flavor and what its URL returns");
  });
  const [width, height] = degrees % 180 === 0 ? [image.width, image.height] : [image.height, image.width];
  if (Math.max(width, height) > 4096) throw new Error(`the raw image has ${width}x${height} pixels: scale it down to at most 4096 on each side`);
  const context = /** @type {OffscreenCanvasRenderingContext2D} */ (new OffscreenCanvas(width, height).getContext("2d", { willReadFrequently: true }));
  context.translate(width / 2, height / 2);
  context.rotate((degrees * Math.PI) / 180);
  context.drawImage(image, -image.width / 2, -image.height / 2);
  const quantization = simple(part.options.quantization);
  const threshold = quantization === "black" ? 1 : (part.options.threshold ?? 127);
  return Array.from({ length: height }, (_, y) => {
    const { data } = context.getImageData(0, y, width, 1);
    const row = new Uint8Array(Math.ceil(width / 8));
    for (let x = 0; x < width; x++) {
      const [red, green, blue, alpha] = data.subarray(4 * x, 4 * x + 4);
      const onWhite = 255 - ((255 - 0.299 * red - 0.587 * green - 0.114 * blue) * alpha) / 255;
      if (quantization === "alpha" ? alpha > threshold : onWhite < threshold) row[x >> 3] |= 0x80 >> (x % 8);
    }
    return row;
  });
}

/** Returns the job options for a PDF or an image. The library's defaults leave the printer's defaults in effect. @param {Part} part @param {Fields} config */
function layoutOf(part, config) {
  const { margins, bounds, rotation, size, duplex, printerTray, scaleContent } = config;
  const { pageWidth, pageHeight, x, y, overlay, pageRanges } = part.options;
  const density = part.format === "image" && scaleContent === false && config.density; // Only then does it decide the size on paper.
  for (const [name, value] of Object.entries({ margins, bounds, rotation, density, pageWidth, pageHeight, x, y, overlay })) {
    const values = typeof value === "object" ? Object.values(value ?? {}) : [value ?? 0];
    if (values.some((each) => Number(each) !== 0))
      throw new Error(`printq cannot apply ${name}: remove it, and set size and orientation or change the document`);
  }
  const lengths = [size?.width, size?.height].map((length) => Number(length ?? 0) * (config.units === "cm" ? 10 : 1));
  if (lengths[1] && !lengths[0]) throw new Error("size has a height but no width: set both");
  const edge = /tumble|short/i.test(duplex) ? "short" : "long";
  const options = {
    media: lengths[0] && lengths.filter(Boolean).join("x") + (["mm", "cm"].includes(config.units) ? "mm" : "in"),
    sides: duplex && (/^(one|single|simplex|false|none)/i.test(duplex) ? "one-sided" : `two-sided-${edge}-edge`),
    "media-source": printerTray && String(printerTray).replace(/^\d+$/, "tray-$&"),
    "orientation-requested": config.orientation,
    "print-color-mode": /gr[ae]y|black/i.test(config.colorType) && "monochrome",
    "print-scaling": scaleContent === false && "none",
    "page-ranges": pageRanges && String(pageRanges),
  };
  return Object.fromEntries(Object.entries(options).filter(([, value]) => value));
}

/** @param {Part} part @param {string | Fields} [encoding] @returns {Promise<Uint8Array<ArrayBuffer>>} */
async function read({ flavor, data }, encoding) {
  if (typeof data !== "string" && typeof data !== "number") throw new Error("a part's data must be a string: send bytes with the flavor base64 or hex");
  if (typeof encoding === "object" && encoding?.from) throw new Error("printq cannot apply encoding.from: remove it, and send plain text");
  const text = String(data);
  if (flavor === "plain") return encode(text, (typeof encoding === "object" ? encoding?.to : encoding) || "UTF-8");
  if (flavor === "base64") return fromBase64(text);
  if (flavor === "hex") return fromHex(text);
  if (flavor !== "file") throw new Error(`printq does not support the flavor ${flavor}: use plain, base64, hex or file`);
  try {
    const response = await fetch(text, { signal: AbortSignal.timeout(60_000) });
    if (!response.ok) throw new Error(`status ${response.status}`);
    return new Uint8Array(await response.arrayBuffer());
  } catch (error) {
    throw new Error(`the page cannot download ${text.slice(0, 200)} (${error}): check the URL and its CORS headers, or use the flavor base64`);
  }
}

/** @param {string} text */
function fromBase64(text) {
  // Odoo's point of sale opens the drawer with this pulse twice, once marked as base64. QZ Tray decodes that part to no bytes.
  if (text === "\x1bp\x00\x19\x19") return new Uint8Array();
  const digits = text.replace(/^data:[^,]*;base64,/, "");
  try {
    return bytesOf(atob(digits.replaceAll("-", "+").replaceAll("_", "/")));
  } catch {
    throw new Error("the data is not valid base64: encode it, or change its flavor");
  }
}

/** @param {string} text */
function fromHex(text) {
  const byte = /[\s,]*(?:0?x)?([\da-f]{2})[\s,]*/giy;
  if (text.replace(byte, "")) throw new Error("the data is not valid hex: write two digits for each byte, such as 1B40 or x1Bx40");
  return Uint8Array.from(text.matchAll(byte), (match) => Number.parseInt(match[1], 16));
}

/** @type {Record<string, string>} The characters from 0x80 up, in the code pages of receipt printers that TextDecoder lacks. */
const codePages = {
  437: "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐└┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\xa0",
  850: "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜø£Ø×ƒáíóúñÑªº¿®¬½¼¡«»░▒▓│┤ÁÂÀ©╣║╗╝¢¥┐└┴┬├─┼ãÃ╚╔╩╦╠═╬¤ðÐÊËÈıÍÎÏ┘┌█▄¦Ì▀ÓßÔÒõÕµþÞÚÛÙýÝ¯´\xad±‗¾¶§÷¸°¨·¹³²■\xa0",
  852: "ÇüéâäůćçłëŐőîŹÄĆÉĹĺôöĽľŚśÖÜŤťŁ×čáíóúĄąŽžĘę¬źČş«»░▒▓│┤ÁÂĚŞ╣║╗╝Żż┐└┴┬├─┼Ăă╚╔╩╦╠═╬¤đĐĎËďŇÍÎě┘┌█▄ŢŮ▀ÓßÔŃńňŠšŔÚŕŰýÝţ´\xad˝˛ˇ˘§÷¸°¨˙űŘř■\xa0",
};
codePages[858] = codePages[850].replace("ı", "€");

/** @type {Map<string, Map<string, string>>} For each encoding that has been used, the bytes of each character, as Latin-1. */
const encodings = new Map();

/** Typographic characters, by the ASCII text that replaces them in an encoding that lacks them. */
const asciiForms = Object.entries({ " ": /\p{Zs}/u, "'": /[‘’‚‛‹›ʼ]/, '"': /[“”„‟«»]/, "-": /[\u2010-\u2015\u2212]/, "...": /…/ });

/** @param {string} text @param {string} name */
function encode(text, name) {
  if (simple(name) === "legacy")
    throw new Error('printq cannot tell the code page of this computer: name it, as in qz.configs.setDefaults({ encoding: "Cp1252" })');
  // biome-ignore lint/suspicious/noControlCharactersInRegex: the times of a drawer pulse are bytes in every encoding
  const pieces = text.split(/(\x1bp[\0\x0101][\0-\xff]{2})/);
  return bytesOf(pieces.map((piece, index) => (index % 2 === 1 ? piece : encodeText(piece, name))).join(""));
}

/** Returns the bytes of a text, as Latin-1. @param {string} text @param {string} name */
function encodeText(text, name) {
  if (simple(name) === "utf8") return Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte)).join("");
  const table = encodings.get(name) ?? tableOf(name);
  encodings.set(name, table);
  const encoded = Array.from(text, (character) => {
    const bytes = character < "\x80" ? character : (table.get(character) ?? asciiForms.find(([, pattern]) => pattern.test(character))?.[0]);
    if (bytes) return bytes;
    const code = character.codePointAt(0)?.toString(16).toUpperCase().padStart(4, "0");
    throw new Error(`the encoding ${name} has no "${character}" (U+${code}): replace the character, or choose another encoding`);
  });
  return encoded.join("");
}

/** @type {Record<string, Record<string, string>>} The codes that inverting a decoder does not find (WHATWG Encoding, sections 11 and 12). */
const standardCodes = {
  big5: { 十: "\xa4\x51", 卅: "\xa4\xca" },
  shift_jis: { "¥": "\x5c", "‾": "\x7e", "〜": "\x81\x60" },
  "euc-kr": { "₩": "\x5c" },
};

/** @param {string} name */
function tableOf(name) {
  const high = Array.from({ length: 128 }, (_, index) => String.fromCharCode(0x80 + index));
  const characters = ["iso88591", "latin1"].includes(simple(name)) ? high : codePages[simple(name).replace(/^(cp|ibm)0*/, "")];
  if (characters) return new Map(high.map((byte, index) => [characters[index], byte]));
  try {
    const decoder = new TextDecoder(name.replace(/^iso8859_/i, "iso-8859-"));
    if (/^(utf|iso-2022)/.test(decoder.encoding)) throw new RangeError("its characters have no fixed bytes");
    // Chinese, Japanese and Korean encodings have characters of two bytes. Of two forms of a character, the first wins.
    const pairs = high.flatMap((first) => Array.from({ length: 191 }, (_, index) => first + String.fromCharCode(0x40 + index)));
    const usable = pairs.filter((bytes) => decoder.encoding !== "big5" || bytes >= "\xa1"); // Lower codes are Hong Kong's.
    const table = new Map([...high, ...usable].reverse().map((bytes) => [decoder.decode(bytesOf(bytes)), bytes]));
    for (const [character, bytes] of Object.entries(standardCodes[decoder.encoding] ?? {})) table.set(character, bytes);
    table.delete("\ufffd");
    return table;
  } catch {
    throw new Error(`printq does not know the encoding ${name}: use one such as UTF-8, Cp858 or Cp1252, or send bytes with the flavor base64`);
  }
}
