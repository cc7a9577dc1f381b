// Matches what a person has typed, by the rules of the servers' package search: every word must be part of some field, in any
// order. Case, accents and punctuation do not count, and a number matches only a whole number.

/** @type {Record<string, string>} */
const plainLetters = { ß: "ss", æ: "ae", œ: "oe", ø: "o", ł: "l", đ: "d", ı: "i", ς: "σ" };

/**
 * Returns the numbers and the runs of letters in a text: "Büro-04" has "buro" and "4".
 * @param {string} text
 * @returns {string[]}
 */
export function tokensOf(text) {
  const folded = text
    .normalize("NFKD")
    .toLowerCase()
    .replace(/[\u0300-\u036f]|[\p{Cf}'’]/gu, "")
    .replace(/[ßæœøłđıς]/g, (letter) => plainLetters[letter]);
  return (folded.match(/\d+|[^\d\s\p{P}]+/gu) ?? []).map((token) => token.replace(/^0+(?=\d)/, ""));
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
 * with: "ward 4" is better matched by "Ward 4" than by "Ward 3, floor 4".
 * @template T
 * @param {T[]} items
 * @param {string} typed
 * @param {(item: T) => string} textOf Returns the searchText of an item.
 * @returns {{best: T[], others: T[]}}
 */
export function search(items, typed, textOf) {
  const words = typed
    .split(/\s+/)
    .map(tokensOf)
    .filter((word) => word.length > 0);
  if (words.length === 0) return { best: items, others: [] };
  const texts = items.map(textOf);
  const pairs = words.flatMap((word, i) => {
    if (word.length > 1 || !/^\d/.test(word[0])) return [];
    const phrases = [words[i - 1], words[i + 1]].filter(Boolean).map((neighbor) => phraseOf([...neighbor, ...word]));
    return phrases.find((phrase) => texts.some((text) => text.includes(phrase))) ?? [];
  });
  const needed = words.map(phraseOf);
  /** @type {{best: T[], others: T[]}} */
  const found = { best: [], others: [] };
  texts.forEach((text, i) => {
    if (needed.every((word) => text.includes(word))) found[pairs.every((pair) => text.includes(pair)) ? "best" : "others"].push(items[i]);
  });
  return found;
}
