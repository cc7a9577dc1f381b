// Counts things on the pages that are only in English.

import { numerals } from "./messages.js";
import { number, upper } from "./words.js";

/** @type {(n: number, noun: string) => string} */
export const plural = (n, noun) => (n === 1 ? noun : ({ copy: "copies", batch: "batches" }[noun] ?? `${noun}s`));

/**
 * "Three jobs", "13 jobs": numbers up to twelve are words at the beginning of a sentence.
 * @type {(n: number, noun: string) => string}
 */
export const count = (n, noun) => `${upper(numerals[n] ?? number(n))} ${plural(n, noun)}`;
