// The addresses that computers and programs use to print to a printer.

import { Command } from "../lib/command.js";
import { html } from "../lib/html.js";
import { t } from "../lib/messages.js";
import { onLoopback } from "../lib/server.js";
import { cluster } from "../lib/watch.js";
import { printsOnRolls } from "./device-settings.js";

/** @type {(kind: string, values?: object) => string} */
const says = (kind, values) => t("connect", { kind, ...values });

/** @param {{name: string, settings: {status: {uri: string}[]}}} props */
export function Connect({ name, settings }) {
  const [scheme, port] = location.protocol === "https:" ? ["ipps", 443] : ["ipp", 80]; // a server also serves IPP on the console's port
  const failoverPort = cluster.value?.ipp_port;
  const server = `${scheme}://${location.hostname}:${failoverPort ?? (location.port || port)}`;
  const ipp = `${server}/ipp/print/${name}`;
  // A driverless queue would print the commands of a label or receipt as text.
  const cups = printsOnRolls(settings)
    ? ["cups", "rawFor", `lpadmin -p ${name} -E -v '${server}/printers/${name}'`]
    : ["cups", "cupsFor", `lpadmin -p ${name} -E -v '${ipp}' -m everywhere`];
  const ways = [["ipp", "ippFor", ipp], cups, ["http", "httpFor", `${location.origin}/v1/printers/${name}/jobs`]];
  const notes = [
    onLoopback && says(scheme === "ipp" ? "plainHost" : "host", { host: location.hostname }),
    cluster.value?.members.length > 1 && says(failoverPort ? "name" : "nameAndPort"),
    says("windows"),
  ];
  return html`<section class="section connect"><div class="bar"><h2>${says("title")}</h2></div>
    <ul class="rows"><li><b>${says("queue")}</b><span>${name}</span></li>
      ${ways.map(([title, note, text]) => html`<li><b>${says(title)}<span class="note">${says(note)}</span></b><${Command} text=${text}/></li>`)}</ul>
    <p class="note asked">${notes.filter(Boolean).join(" ")}</p></section>`;
}
