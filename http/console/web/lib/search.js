// Matches what a person has typed, by the rules of the servers' package search: every word must be part of some field, in any
// order. Case, accents and punctuation do not count, and a number matches only a whole number.

/** @type {Record<string, string>} */
const plainLetters = { ß: "ss", æ: "ae", œ: "oe", ø: "o", ł: "l", đ: "d", ı: "i", ς: "σ" };

/**
 * Returns a text in lower case, without accents and apostrophes: "Größe" becomes "grosse".
 * @param {string} text
 */
export const fold = (text) =>
  text
    .normalize("NFKD")
    .toLowerCase()
    .replace(/[\u0300-\u036f]|[\p{Cf}'’]/gu, "")
    .replace(/[ßæœøłđıς]/g, (letter) => plainLetters[letter]);

/**
 * Returns the numbers and the runs of letters in a text: "Büro-04" has "buro" and "4".
 * @param {string} text
 * @returns {string[]}
 */
export function tokensOf(text) {
  return (fold(text).match(/\d+|[^\d\s\p{P}]+/gu) ?? []).map((token) => token.replace(/^0+(?=\d)/, ""));
}

/**
 * Returns the text in which a record is searched. Two spaces separate its fields, so no word spans them.
 * @param {(string | undefined)[]} fields
 */
export const searchText = (fields) => fields.map((field) => ` ${tokensOf(field ?? "").join(" ")} `).join("");

/**
 * Returns what a search text must contain to have these tokens in a row. They may begin or end amid letters, but not amid digits.
 * @param {string[]} tokens
 */
const phraseOf = (tokens) => tokens.join(" ").replace(/^\d/, " $&").replace(/\d$/, "$& ");

/**
 * Returns the items that have all typed words, in two parts. The best also have each number behind the word that it was typed
 * with: "ward 4" is better matched by "Ward 4" than by "Ward 3, floor 4", even if there is no Ward 4. If the words beside a number
 * are never numbered, as in "wrist 4", the best have it in their names. The best for "ward a" have that letter by itself.
 * @template T
 * @param {T[]} items
 * @param {string} typed
 * @param {(item: T) => string} textOf Returns the searchText of an item.
 * @param {(item: T) => string} [nameOf] Returns the searchText of its names alone.
 * @returns {{best: T[], others: T[]}}
 */
export function search(items, typed, textOf, nameOf = textOf) {
  const words = typed
    .split(/\s+/)
    .map(tokensOf)
    .filter((word) => word.length > 0);
  if (words.length === 0) return { best: items, others: [] };
  const texts = items.map(textOf);
  /** @param {string[] | undefined} word */
  const isNumbered = (word) => word && texts.some((text) => text.split(`${word.join(" ")} `).some((rest, i) => i > 0 && /^\d/.test(rest)));
  const numbers = words.flatMap((word, i) => {
    if (word.length > 1 || !/^\d/.test(word[0])) return [];
    const neighbor = [words[i - 1], words[i + 1]].find(isNumbered);
    return { phrase: phraseOf([...(neighbor ?? []), ...word]), within: neighbor ? textOf : nameOf };
  });
  /** Whether a word is a single letter after another word, as in "Ward A". @type {(word: string[], i: number) => boolean} */
  const isInitial = (word, i) => i > 0 && /^\p{Ll}$/u.test(word.join(" "));
  const needed = words.map((word, i) => (isInitial(word, i) ? ` ${word[0]}` : phraseOf(word)));
  const letters = words.flatMap((word, i) => (isInitial(word, i) ? `${words[i - 1].at(-1)} ${word[0]} ` : []));
  /** "4" is not "4B", and one space never spans two fields. @type {(text: string, phrase: string) => boolean} */
  const hasAlone = (text, phrase) => text.split(phrase).some((rest, i) => i > 0 && (letters.length > 0 || !/^\p{Ll} /u.test(rest)));
  /** @type {{best: T[], others: T[]}} */
  const found = { best: [], others: [] };
  texts.forEach((text, i) => {
    if (!needed.every((word) => text.includes(word))) return;
    const isBest = numbers.every(({ phrase, within }) => hasAlone(within(items[i]), phrase)) && letters.every((phrase) => text.includes(phrase));
    found[isBest ? "best" : "others"].push(items[i]);
  });
  return found;
}
