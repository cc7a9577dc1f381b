// Finds printers by their names, places, sites, addresses, models and low supplies, for the board and the printer picker.

import { signal } from "@preact/signals";
import { search, searchText } from "../lib/search.js";
import { get } from "../lib/server.js";
import { afterVisit } from "../lib/visit.js";
import { placeOf } from "./devices.js";

/** @typedef {{name: string, info?: string, location?: string, low_supplies?: {name: string, type?: string}[]}} Printer */

/**
 * The search text of each printer's devices, by its name. The stream lacks them, so they are read when somebody searches.
 * @type {{value: Map<string, string>}}
 */
const devices = signal(new Map());
/** When they are read again, by performance.now. */
let due = 0;
afterVisit(() => {
  devices.value = new Map();
  due = 0;
});

async function readDevices() {
  if (performance.now() < due) return;
  due = performance.now() + 60_000;
  try {
    /** @type {{printers: {name: string, status: {uri: string, model?: string, site?: string}[]}[]}} */
    const { printers } = await get("/v1/printers");
    devices.value = new Map(printers.map((p) => [p.name, searchText(p.status.flatMap((d) => [placeOf(d.uri), d.model, d.site]))]));
  } catch {
    due = Math.min(due, performance.now() + 5000); // names and places are found meanwhile
  }
}

/**
 * The search text of each printer. A printer that changes is a new object.
 * @type {WeakMap<Printer, string>}
 */
const texts = new WeakMap();

/**
 * The words that find a printer whose supplies are low. People say toner for all of them.
 * @param {Printer} p
 */
const lowWords = (p) => (p.low_supplies ?? []).flatMap((supply) => ["low supplies toner", supply.name, supply.type]);

/**
 * Returns the printers that match what was typed, as search does.
 * @template {Printer} P
 * @param {P[]} printers
 * @param {string} typed
 */
export function findPrinters(printers, typed) {
  if (typed.trim()) readDevices();
  /** @param {Printer} p */
  const textOf = (p) => {
    if (!texts.has(p)) texts.set(p, searchText([p.name, p.info, p.location, ...lowWords(p)]));
    return `${texts.get(p)}${devices.value.get(p.name) ?? ""}`;
  };
  return search(printers, typed, textOf, (p) => searchText([p.name, p.info]));
}
