// What only English needs: counts for the pages that are not translated, and lower case.

import { numerals, pageLanguage } from "./messages.js";
import { number, upper } from "./words.js";

/** @type {(n: number, noun: string) => string} */
export const plural = (n, noun) => (n === 1 ? noun : ({ copy: "copies", batch: "batches" }[noun] ?? `${noun}s`));

/**
 * "Three jobs", "13 jobs": numbers up to twelve are words at the beginning of a sentence.
 * @type {(n: number, noun: string) => string}
 */
export const count = (n, noun) => `${upper(numerals[n] ?? number(n))} ${plural(n, noun)}`;

/**
 * Begins an English text in lower case. Other languages may begin with a noun that keeps its capital.
 * @param {string} text
 */
export const lower = (text) => (pageLanguage() === "en" ? text.charAt(0).toLowerCase() + text.slice(1) : text);
