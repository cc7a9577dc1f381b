// All pages but the first one, which a browser shows before it loads the others.

import { catalogs, completeCatalog } from "./messages.js";
import "./upload.js"; // now, because the server may not answer when a file is to be sent
import later from "./messages-en-later.js";

export { addPrinter } from "./add-printer.js";
export { Paused } from "./board-pauses.js";
export { Question, Said } from "./dialog.js";
export { Doubt } from "./doubt.js";
export { findPrinters } from "./find-printer.js";
export { Job } from "./job.js";
export { Jobs } from "./jobs.js";
export { Keys } from "./keys-help.js";
export { AskLanguage } from "./language.js";
export { Log } from "./log.js";
export { People } from "./people.js";
export { leave, Phone } from "./phone.js";
export { Print } from "./print.js";
export { Printer } from "./printer.js";
export { PrinterTable } from "./printer-table.js";
export { Release } from "./release.js";
export { ReleaseSign } from "./release-sign.js";
export { Servers } from "./servers.js";
export { Sites } from "./sites.js";
export { Usage } from "./usage.js";

Object.assign(catalogs.en, later);
const styles = new Promise((onload, onerror) => document.head.append(Object.assign(document.createElement("link"), { rel: "stylesheet", href: "later.css", onload, onerror })));
await Promise.all([styles, completeCatalog()]);
