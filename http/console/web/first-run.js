// The first run: servers work, and there is no printer yet.

import { html } from "./html.js";
import { Icon } from "./icons.js";
import { addPrinter } from "./later.js";
import { administers } from "./server.js";
import { cluster } from "./watch.js";

/** A command for a terminal, or another text to copy. */
export const Command = ({ text }) => html`<div class="cmd"><code>${text.split(" ").map((word, i) => html`${i > 0 && " "}<span>${word}</span>`)}</code>
  <button class="btn bare" type="button" aria-label=${`Copy: ${text}`} onClick=${() => navigator.clipboard?.writeText(text)}><${Icon} name="copy"/></button></div>`;

export function FirstRun() {
  const all = cluster.value.members.map((m) => m.http);
  return html`<div class="first">
    <div>
      <h1>The cluster is ready. Add\u00a0a\u00a0printer.</h1>
      ${administers()
        ? html`<p class="btns asked"><button class="btn ink" type="button" onClick=${addPrinter}>Add a printer</button></p>`
        : html`<p class="after">An administrator adds the first printer. If that is you, create an access token in a terminal on a server’s machine, and sign in with it:</p>
          <${Command} text="printq token new ana --role admin --role submit"/>`}
      <section class="section"><h2>Or in a terminal</h2><${Command} text=${`export PRINTQ_SERVER=${all.join(",")}`}/><${Command} text="printq printer add office 10.0.0.9"/>
        <p class="note after">No printer at hand? The address <code>tray:$PWD/tray</code> prints into a folder.</p></section>
    </div>
    <div class="now" role="status">
      <div class="bed"><span class="sheet" data-state="none" aria-hidden="true"></span></div>
      <p class="note after">Your first page shows up here, as it prints.</p>
    </div>
  </div>`;
}
