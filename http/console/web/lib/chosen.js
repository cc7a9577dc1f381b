// A dialog with one list to choose from.

import { confirmed } from "./dialog.js";
import { html } from "./html.js";

/**
 * Lets the user choose one of [value, label], and returns its value, or undefined. The other properties are those of confirmed.
 * @param {{choices: [unknown, string][], value?: unknown, title: string} & Record<string, unknown>} asked
 */
export async function chosen({ choices, value, ...asked }) {
  const fields = html`<label class="field"><span class="sr">${asked.title}</span><select name="choice" required>
    ${choices.map(([key, label]) => html`<option value=${key} selected=${key === value}>${label}</option>`)}</select></label>`;
  return (await confirmed({ ...asked, fields }))?.get("choice");
}
