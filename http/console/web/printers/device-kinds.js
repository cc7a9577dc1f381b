// The kinds of devices that a form offers.

import { t } from "../lib/messages.js";
import { socketKinds } from "./printer-languages.js";

/**
 * What people call the scheme of a URI.
 * @param {string} uri
 * @param {string} [language]
 */
export const protocolOf = (uri, language) => t("protocol", { kind: uri.split(":")[0].toLowerCase().replace("http", "ipp") }, language);

/** What people call each kind, and what is around the address in the device's URI. */
export const kinds = [
  ["Office printer (IPP, AirPrint)", "ipp://", "/ipp/print"],
  ["Network printer, port 9100", "socket://", ""],
  ...socketKinds.map(({ title, query }) => [title, "socket://", `?${query}`]),
  ["Print server (LPD), queue lp", "lpd://", "/lp"],
  ["Print agent beside the printer", "head://", ""],
  ["Custom device URI", "", ""],
];

/**
 * What follows the address in a URI of a kind. A device that is stored without the kind's resolution stays without it.
 * @param {string[]} kind
 * @param {string} stored
 */
export function endOf([, , end], stored) {
  const bare = end.replace(/&dpi=\d+/, "");
  return stored.endsWith(bare) ? bare : end;
}
