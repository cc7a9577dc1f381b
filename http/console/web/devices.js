// Devices: what a printer is connected to, as people say it and as the servers want it.

import { html } from "./html.js";
import { isolate, plain } from "./text.js";

/** The kinds of devices: what people call them, and what is around the address in the device's URI. */
const kinds = [
  ["Office printer (IPP, AirPrint)", "ipp://", "/ipp/print"],
  ["Network printer, port 9100", "socket://", ""],
  ["Label printer that knows ZPL", "socket://", "?status=zpl"],
  ["Label printer that knows EPL", "socket://", "?speaks=epl"],
  ["Label printer that knows TSPL", "socket://", "?speaks=tspl"],
  ["Receipt printer (ESC/POS)", "socket://", "?speaks=escpos"],
  ["Print server (LPD), queue lp", "lpd://", "/lp"],
  ["Print head beside the printer", "head://", ""],
  ["Something else, by its URI", "", ""],
];

/** Returns the kind of a device, and its address. */
function partsOf(uri) {
  for (const kind of kinds) {
    const [, begin, end] = kind, address = uri.slice(begin.length, uri.length - end.length);
    if (begin + address + end === uri && !/[/?]/.test(address)) return [kind, address];
  }
  return [kinds.at(-1), uri];
}

/** What people call the kind of a device; undefined if it has only a URI. */
export const kindOf = (uri) => kinds.slice(0, -1).find((kind) => kind === partsOf(uri)[0])?.[0];

/** Whether what was typed is a whole URI. HOST:PORT and an IPv6 address are not. */
export const isURI = (typed) => /^[a-z]+:(?![\da-f:]+$)/.test(typed);

/** The URIs that were filled in. A whole URI is taken as it is, whatever its kind. */
export function urisOf(form) {
  const chosen = form.getAll("kind");
  return form.getAll("address").map((typed, i) => {
    const address = typed.trim(), [, begin, end] = kinds[chosen[i]];
    return isURI(address) ? address : begin + address + end;
  });
}

export function Device({ uri = "", remove }) {
  const [kind, address] = uri ? partsOf(uri) : [kinds[0], ""];
  return html`<fieldset class="device">
    <label class="field"><span>Kind</span><select name="kind">${kinds.map((k, i) => html`<option value=${i} selected=${k === kind}>${k[0]}</option>`)}</select></label>
    <label class="field"><span>Address</span><input name="address" defaultValue=${address} required spellcheck="false" autocapitalize="off" placeholder="10.0.0.9"/></label>
    ${remove && html`<button class="word" type="button" onClick=${remove}>Remove this one</button>`}
  </fieldset>`;
}

/** Where a device is: its host, or the last part of its folder. */
export function placeOf(uri) {
  const [scheme, rest] = [uri.split(":")[0], uri.replace(/^[a-z]+:(\/\/)?/, "").replace(/[?].*$/, "")];
  return isolate(scheme === "tray" || scheme === "file" ? rest.split("/").pop() : rest.split("/")[0]);
}

/** The model of a device, if it has told: what is said about it then begins with that name, in quotes or before a colon. */
export const modelOf = ({ about = "" }) => isolate(plain(about).match(/^"([^"]+)"|^(\p{Lu}[^:]*):/u)?.slice(1).find(Boolean) ?? "");
