// Supplies the built-in functions that the oldest supported browsers lack. main.js imports this module first.

/**
 * Adds a method that is not enumerable, like a built-in one, unless the browser has it.
 * @param {object} owner
 * @param {string} name
 * @param {(this: any, ...args: any[]) => unknown} value
 */
function supply(owner, name, value) {
  if (!(name in owner)) Object.defineProperty(owner, name, { value, writable: true, configurable: true });
}

supply(Array.prototype, "toSorted", function (compare) {
  return [...this].sort(compare);
});
supply(Array.prototype, "toReversed", function () {
  return [...this].reverse();
});

supply(Map, "groupBy", (items, keyOf) => {
  const groups = new Map();
  for (const [i, item] of [...items].entries()) {
    const key = keyOf(item, i);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(item);
  }
  return groups;
});
supply(Object, "groupBy", (items, keyOf) => Object.setPrototypeOf(Object.fromEntries(Map.groupBy(items, keyOf)), null));

// Unlike the built-in function, this one keeps its listeners until a source aborts. So abort a source when the work is done.
supply(AbortSignal, "any", (sources) => {
  const any = new AbortController();
  for (const source of sources) {
    if (source.aborted) any.abort(source.reason);
    source.addEventListener("abort", () => any.abort(source.reason), { signal: any.signal });
  }
  return any.signal;
});
