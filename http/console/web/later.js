// What the first view does not wait for.

import { signal } from "@preact/signals";
import { say } from "./dialog.js";

/**
 * What pages.js exports, as soon as it has loaded.
 * @type {{value: Record<string, any>}}
 */
export const later = signal({});

/** Opens the dialog that adds a printer, also if the button is pressed before that has loaded. */
export const addPrinter = () =>
  import("./add-printer.js").then(
    (part) => part.addPrinter(),
    () => say("A part of this page did not load. Load the page again.", undefined),
  );
