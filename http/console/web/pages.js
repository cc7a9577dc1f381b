// All pages but the first one, which a browser shows before it loads the others.

import { catalogs, completeCatalog } from "./lib/messages.js";
import "./lib/upload.js"; // now, because the server may not answer when a file is to be sent
import later from "./messages/en-later.js";

export { addPrinter } from "./printers/add-printer.js";
export { Paused } from "./board/board-pauses.js";
export { Question, Said } from "./lib/dialog.js";
export { Doubt } from "./doubt/doubt.js";
export { findPrinters } from "./printers/find-printer.js";
export { Job } from "./jobs/job.js";
export { Jobs } from "./jobs/jobs.js";
export { Keys } from "./lib/keys-help.js";
export { AskLanguage } from "./printers/language.js";
export { Log } from "./audit/log.js";
export { People } from "./people/people.js";
export { leave, Phone } from "./people/phone.js";
export { Print } from "./print/print.js";
export { Printer } from "./printers/printer.js";
export { PrinterTable } from "./printers/printer-table.js";
export { Release } from "./print/release.js";
export { ReleaseSign } from "./print/release-sign.js";
export { Servers } from "./cluster/servers.js";
export { Sites } from "./cluster/sites.js";
export { Usage } from "./audit/usage.js";

Object.assign(catalogs.en, later);
const styles = new Promise((onload, onerror) => document.head.append(Object.assign(document.createElement("link"), { rel: "stylesheet", href: "styles/later.css", onload, onerror })));
await Promise.all([styles, completeCatalog()]);
