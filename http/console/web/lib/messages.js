// Messages in the browser's language. The console's README describes the catalogs, and how to add a language.
//
// Only some pages are translated, and they share sentences with the others. So a message is in the language of the page that is
// shown, except for those of the frame around it, which are always in the reader's.

import { signal } from "@preact/signals";
import { h } from "preact";

/** @typedef {string | Record<string, string>} Message A text, or its variants by name. */

/** The languages that have a catalog, by their own names. */
export const languages = { en: "English", de: "Deutsch", es: "Español", fr: "Français" };

/** @type {Record<string, Record<string, Message>>} */
export const catalogs = { en: {} };

const reader = signal("en");
let translated = false;

/** The language of the frame, as a tag such as de-CH. */
export const readerLanguage = () => reader.value;
export const pageLanguage = () => (translated ? reader.value : "en");

/** @param {boolean} is Whether the page that is about to be drawn is translated. */
export function setTranslated(is) {
  translated = is;
  document.documentElement.lang = pageLanguage();
}

/** @param {string} tag */
export const baseOf = (tag) => tag.split("-")[0].toLowerCase();

/** How long the page waits for a catalog, in milliseconds. A server that hangs sends no error. */
const patience = 10_000;

/**
 * Loads a part of a language's catalog, and returns whether it could.
 * @param {string} language
 * @param {"" | "-later"} part The first is what the first view needs.
 */
export async function loadCatalog(language, part) {
  const late = new Promise((done) => setTimeout(done, patience));
  const module = await Promise.race([import(`../messages/${language}${part}.js`).catch(() => {}), late]);
  if (module) catalogs[language] = { ...catalogs[language], ...module.default };
  return Boolean(module);
}

/** English has nothing to fall back on, so the page waits for it as for any other module. */
const loadEnglish = async () => Object.assign(catalogs.en, (await import("../messages/en.js")).default);

/** Takes the first of the browser's languages that has a catalog. The first view loads no other. */
export async function chooseLanguage() {
  const tag = navigator.languages.find((given) => Object.hasOwn(languages, baseOf(given))) ?? "en";
  if (baseOf(tag) === "en" || !(await loadCatalog(baseOf(tag), ""))) return loadEnglish();
  try {
    [reader.value] = Intl.getCanonicalLocales(tag);
  } catch {
    reader.value = baseOf(tag);
  }
}

/** Loads the rest of the reader's catalog, and English for the other pages. Without the rest, the console continues in English. */
export async function completeCatalog() {
  if (reader.value === "en") return;
  const [loaded] = await Promise.all([loadCatalog(baseOf(reader.value), "-later"), loadEnglish()]);
  if (!loaded) reader.value = "en";
}

/** English spells these out where a message asks for it. */
export const numerals = ["no", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten", "eleven", "twelve"];

/** @type {Record<string, {numbers: Intl.NumberFormat, plurals: Intl.PluralRules}>} */
const rules = {};

/** @param {string} language */
function rulesOf(language) {
  rules[language] ??= { numbers: new Intl.NumberFormat(language), plurals: new Intl.PluralRules(language) };
  return rules[language];
}

/** @param {number} n */
export const formatNumber = (n) => rulesOf(pageLanguage()).numbers.format(n);

/**
 * Returns a message with its values filled in: a string, or the children of an element if there is markup in either.
 * Values are never read as markup. Numbers are formatted, so pass an id as a string.
 * @param {string} key
 * @param {Record<string, any>} [values] `kind` chooses a variant by its name, or the first of several, and `n` by number or plural form.
 * @returns {any}
 */
export function t(key, values = {}, language = key.startsWith("frame.") ? reader.value : pageLanguage()) {
  const { numbers, plurals } = rulesOf(language);
  const found = catalogs[baseOf(language)][key] ?? catalogs.en[key];
  const variants = typeof found === "string" ? { other: found } : found;
  const message = variants[[values.kind, values.n, plurals.select(values.n)].flat().find((name) => Object.hasOwn(variants, name)) ?? "other"];
  /** @param {string} placeholder */
  const valueFor = (placeholder) => {
    const [name, style] = placeholder.toLowerCase().split(":");
    const value = typeof values[name] === "number" ? (style && numerals[values[name]]) || numbers.format(values[name]) : values[name];
    return /^[A-Z]/.test(placeholder) ? value.charAt(0).toUpperCase() + value.slice(1) : value;
  };
  /** @param {string} text */
  const fill = (text) => text.split(/\{(.+?)\}/).map((part, i) => (i % 2 ? valueFor(part) : part));
  const parts = message
    .split(/<(\w+)>(.*?)<\/\1>/)
    .flatMap((part, i, all) => (i % 3 === 0 ? fill(part) : i % 3 === 1 ? [h(part, null, fill(all[i + 1]))] : []));
  return parts.every((part) => typeof part === "string") ? parts.join("") : parts;
}

/**
 * Marks a server's words, which are English on every page.
 * @param {string} text
 */
export const inEnglish = (text) => h("span", { lang: "en" }, text);

/**
 * Like inEnglish, but the text stays a string on an English page.
 * @param {string} text
 */
export const untranslated = (text) => (pageLanguage() === "en" ? text : inEnglish(text));

/**
 * Puts sentences in a row, without the empty ones. The result is a string unless one of them has markup.
 * @param {any[]} parts
 * @returns {any}
 */
export function inRow(...parts) {
  const spaced = parts.filter(Boolean).flatMap((part, i) => (i ? [" ", part] : [part]));
  return spaced.every((part) => typeof part === "string") ? spaced.join("") : spaced;
}
