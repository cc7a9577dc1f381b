// The page: one document, whose part after # says what it shows. So it needs its server only for data, and any server
// will do.

import "./lib/polyfills.js";
import { signal } from "@preact/signals";
import { render } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { Board } from "./board/board.js";
import { Expiry } from "./lib/expiry.js";
import { offers, Strip, Top } from "./lib/frame.js";
import { html } from "./lib/html.js";
import { later } from "./later.js";
import { chooseLanguage, readerLanguage, setTranslated, t } from "./lib/messages.js";
import { administers, may, me, onLoopback, server } from "./lib/server.js";
import { begin, ending, readPlace, signIn } from "./lib/session.js";
import { SignIn } from "./people/sign-in.js";
import { decoded } from "./lib/text.js";
import { afterVisit } from "./lib/visit.js";
import { cluster, watch } from "./lib/watch.js";

const place = signal(readPlace());
addEventListener("hashchange", () => { place.value = readPlace(); scrollTo(0, 0); });

// The next user begins at the first page, or at one that belongs to the place: the printer's release page, or the wall display.
afterVisit(() => {
  if (/^#\/(release\/|phone|wall$)/.test(location.hash)) return;
  history.replaceState(null, "", "#/");
  place.value = "#/";
});

/** The pages by the first word of the address: [component, the main link that it belongs to, title]. */
const pages = {
  "": ["Board", "printers", "frame.printers"], printers: ["Printer", "printers", "frame.printers"], jobs: ["Jobs", "jobs", "frame.jobs"],
  doubt: ["Doubt", "doubt", "frame.doubt"], servers: ["Servers", "servers", "frame.servers"],
  sites: ["Sites", "sites", "frame.sites"], people: ["People", "people", "frame.people"], print: ["Print", "", "frame.print"],
  usage: ["Usage", "usage", "frame.usage"], log: ["Log", "log", "frame.log"],
  release: ["Release", "", "title.release"], sign: ["ReleaseSign", "printers", "title.sign"], phone: ["Phone"],
};

/** Whether a page follows the browser's language, as signing in does. Only those for administrators and auditors are English. */
const isTranslated = (name) => !["People", "Sites", "Log"].includes(name) && !(name === "Servers" && (administers() || may("audit")));

const loadOthers = () => Promise.all([import("./pages.js"), import("./board/board-later.js")]).then(([others, parts]) => { later.value = { ...others, ...parts }; }, () => { later.value = { Missing }; });

/** Stands for the pages that did not load. A browser does not ask for a module twice, so only a new document helps. */
function Missing() {
  const load = () => (server.value === location.origin ? location.reload() : location.assign(`${server.value}/console/${location.hash}`));
  return html`<div class="head"><div><h1>${t("page.missing")}</h1><p>${t("page.missingWhy")}</p></div>
    <div class="btns"><button class="btn ink" type="button" onClick=${load}>${t("page.reload")}</button></div></div>`;
}

function App() {
  const [path, query] = place.value.replace(/^#\/?/, "").split("?");
  const [word, id] = path.split("/").map(decoded);
  const [name, at, title] = word === "jobs" && id ? ["Job", "jobs", "title.job"] : word === "printers" && !id ? ["PrinterTable", "printers", "board.allPrinters"] : pages[Object.hasOwn(pages, word) ? word : ""];
  const Page = { Board, ...later.value }[name] ?? (server.value === location.origin ? later.value.Missing : Missing); // a server that hangs sends no error
  const atDoor = me.value && (!me.value.roles.length || (ending.value && word !== "wall") || word === "sign-in" || word === "phone" || (word === "release" && !me.value.name));
  const shown = Boolean(cluster.value || atDoor); // the page's own server may fail while somebody types a password
  useEffect(() => { if (shown) loadOthers(); }, [shown]);
  setTranslated(!me.value || Boolean(atDoor) || isTranslated(name) || !later.value[name]); // English loads with the other pages
  const heading = t(atDoor || !title ? "frame.signIn" : title);
  useEffect(() => { document.title = `${heading} · printq`; }, [heading]);
  const last = useRef(path);
  useEffect(() => { // a link that has gone with its page takes the focus with it
    if (last.current !== path && document.activeElement === document.body) document.getElementById("main")?.focus({ preventScroll: true });
    last.current = path;
  }, [path]);
  if (!me.value) return null;
  if (word === "phone") return Page && html`<${Page}/>`;
  if (atDoor) return html`<${SignIn} address=${location.hash}/>`; // it leads on to the address, which may change
  if (word === "wall") return html`<header><${Strip} always/></header><main id="main"><${Board} wall/></main>`;
  const { Keys, Question, Said } = later.value;
  return html`
    <a class="skip" lang=${readerLanguage()} href="#main" onClick=${(event) => { event.preventDefault(); document.getElementById("main").focus(); }}>${t("frame.skip")}</a>
    <header><${Top} at=${at} leave=${later.value.leave}/><${Strip}/></header>
    <main id="main" key=${me.value.name} tabindex="-1">${Said && html`<${Said}/>`}${offers(at) ? Page && html`<${Page} key=${path} id=${id} query=${query}/>` : html`<${Closed} key=${path}/>`}</main>
    ${Question && html`<${Question}/><${Keys}/>`}<${Expiry}/>`;
}

const Closed = () => html`<div class="head"><div><h1>${t("page.closed")}</h1><p>${t("page.closedWhy")}</p></div></div>`;

async function start() {
  // The demo prints an address that signs in. Elsewhere that would let a link sign somebody in as somebody else.
  const [path, query] = location.hash.split("?"), given = new URLSearchParams(query).get("sign-in");
  if (given && onLoopback) {
    history.replaceState(null, "", path);
    place.value = path;
    await signIn(given).catch(() => {});
  }
  if (!me.value) await begin();
}

chooseLanguage().then(() => render(html`<${App}/>`, document.body));
start();
watch();
document.documentElement.dataset.started = ""; // for start-check.js, which does not wait for a top-level await
