// The field in which a device's site is chosen.

import { useEffect, useState } from "preact/hooks";
import { html } from "../lib/html.js";
import { get } from "../lib/server.js";
import { cluster } from "../lib/watch.js";
import { compare } from "../lib/words.js";
import { PrinterPicker } from "../printers/printer-picker.js";

/** No site can have this name. With an empty one, the picker would fall back on it after a typing error. */
const none = { name: "-", info: "No site", location: "The servers reach it directly" };

const words = { choose: "Choose a site", undecided: "Choose a site from the list.", none: "No site found" };

/**
 * A form reads it as "site", which is empty for none. It is hidden if there is nothing to choose.
 * @param {{site: string}} props The one that is chosen at first.
 */
export function SiteField({ site }) {
  const [value, setValue] = useState(site);
  const [names, setNames] = useState([]);
  const exist = cluster.value?.sites > 0;
  useEffect(() => {
    if (exist) readNames().then(setNames);
  }, [exist]);
  const choices = [none, ...[...new Set([site, ...names])].filter(Boolean).map((name) => ({ name }))];
  /** @param {string} name */
  const choose = (name) => setValue(name === none.name ? "" : name);
  return html`${(exist || site) && html`<${PrinterPicker} printers=${choices} value=${value || none.name} onChange=${choose} label="Site" words=${words}/>`}
    <input type="hidden" name="site" value=${value}/>`;
}

/** Returns no names if the sites cannot be read. The device then keeps the site that it has. */
async function readNames() {
  /** @type {{sites: {name: string}[]}} */
  const { sites } = await get("/v1/sites").catch(() => ({ sites: [] }));
  return sites.map((site) => site.name).sort(compare);
}
