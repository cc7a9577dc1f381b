// Devices: what a printer is connected to, as people say it and as the servers want it.

import { endOf, kinds } from "./device-kinds.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { Problem } from "../lib/server.js";
import { isolate } from "../lib/text.js";

/** The site that a device is at; "": none. */
export const siteOf = (uri) => new URLSearchParams(uri.split("?")[1]).getAll("site").at(-1) ?? "";

const withoutSite = (uri) => uri.replace(/(?<=[?&])site=[^&]*&?/g, "").replace(/[?&]$/, "");

/** Puts a device at a site, unless its URI names one. */
export const atSite = (uri, site) => (site && !siteOf(uri) ? `${uri}${uri.includes("?") ? "&" : "?"}site=${site}` : uri);

const mediaOf = (uri) => /[?&](media=[^&]*)/.exec(uri)?.[1];

/** Returns a typed size as a URI has it. It throws if the unit is missing. */
export function sizeOf(typed) {
  const size = typed.replace(/\s/g, "").replace("×", "x").replaceAll(",", ".");
  if (/^[\d.]+(x[\d.]+)?$/i.test(size)) throw new Problem({ outcome: "none", detail: `add the unit to the size, as in ${size}mm or 4x6in` });
  return size;
}

/** Returns the kind of a device, and its address. Its site is in neither. */
function partsOf(whole) {
  const uri = withoutSite(whole);
  for (const kind of kinds) {
    const begin = kind[1], end = endOf(kind, uri), address = uri.slice(begin.length, uri.length - end.length);
    if (begin + address + end === uri && !/[/?]/.test(address)) return [kind, address];
  }
  return [kinds.at(-1), uri];
}

/** What people call the kind of a device; undefined if it has only a URI. */
export const kindOf = (uri) => kinds.slice(0, -1).find((kind) => kind === partsOf(uri)[0])?.[0];

/** Whether what was typed is a whole URI. HOST:PORT and an IPv6 address are not. */
export const isURI = (typed) => /^[a-z]+:(?![\da-f:]+$)/.test(typed);

/** Returns a device of another kind at the same host. A label printer keeps its label size. */
function withKind(uri, [, begin, end]) {
  const labels = (text) => /=(zpl|epl|tspl)\b/.test(text), keepsSize = mediaOf(uri) && labels(end) && (labels(uri) || !/speaks=|status=/.test(uri));
  const host = uri.replace(/^\w+:\/\/|[/?].*/g, "");
  return begin + (uri.startsWith(begin) ? host : host.replace(/:\d+$/, "")) + end + (keepsSize ? `&${mediaOf(uri)}` : "");
}

/** The URIs that were filled in. A whole URI is taken as it is, unless its type was changed. One that was not changed stays as it was spelled. */
export function urisOf(form) {
  const chosen = form.getAll("kind"), sites = form.getAll("site"), old = form.getAll("uri");
  return form.getAll("address").map((typed, i) => {
    const address = typed.trim(), kind = kinds[chosen[i]];
    const retyped = kind[1] && old[i] && kind !== partsOf(old[i])[0] && address === withoutSite(old[i]) && address.includes("://");
    const chosenNow = kind[1] && kind !== (old[i] ? partsOf(old[i])[0] : kinds[0]);
    if (chosenNow && !retyped && isURI(address) && partsOf(address)[0] !== kind) {
      throw new Problem({ outcome: "none", detail: "the address is a whole URI, which has its own type: enter only the host, or choose Custom device URI" });
    }
    const uri = retyped ? withKind(address, kind) : isURI(address) ? address : kind[1] + address + endOf(kind, withoutSite(old[i]));
    return uri === withoutSite(old[i]) && sites[i] === siteOf(old[i]) ? old[i] : atSite(uri, sites[i]);
  });
}

/** The fields of one device. Its child is the one for the site. */
export function Device({ uri = "", remove, children }) {
  const [kind, address] = uri ? partsOf(uri) : [kinds[0], ""];
  return html`<fieldset class="device">
    <label class="field"><span>Type</span><select name="kind">${kinds.map((k, i) => html`<option value=${i} selected=${k === kind}>${k[0]}</option>`)}</select></label>
    <label class="field"><span>Address</span><input name="address" defaultValue=${address} required spellcheck="false" autocapitalize="off" placeholder="10.0.0.9"/></label>
    ${children}<input type="hidden" name="uri" value=${uri}/>
    ${remove && html`<button class="word" type="button" onClick=${remove}>Remove this device</button>`}
  </fieldset>`;
}

/** Where a device is: its host, or the last part of its folder. */
export function placeOf(uri) {
  const [scheme, rest] = [uri.split(":")[0], uri.replace(/^[a-z]+:(\/\/)?/, "").replace(/[?].*$/, "")];
  return isolate(scheme === "tray" || scheme === "file" ? rest.split("/").pop() : rest.split("/")[0]);
}

/** The same with its site, since sites often have the same addresses. */
export const placeAndSite = (uri) => withSite(placeOf(uri), uri);

export const withSite = (place, uri) => (siteOf(uri) ? t("device.at", { place, site: isolate(siteOf(uri)) }) : place);
