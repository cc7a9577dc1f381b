// A command for a terminal, or another text to copy.

import { html } from "./html.js";
import { Icon } from "./icons.js";
import { t } from "./messages.js";

/** @param {{text: string}} props */
export const Command = ({ text }) => html`<div class="cmd"><code>${text.split(" ").map((word, i) => html`${i > 0 && " "}<span>${word}</span>`)}</code>
  <button class="btn bare" type="button" aria-label=${t("command.copy", { text })} onClick=${() => navigator.clipboard?.writeText(text)}><${Icon} name="copy"/></button></div>`;
