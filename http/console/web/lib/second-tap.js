// The second half of a double click presses nothing. It would print twice, or reach a control that the first half has put under the pointer.

/** @type {{event: PointerEvent, control: Element | null, text?: string | null} | undefined} */
let first;

/**
 * Whether two clicks are one gesture. A finger is slower than a mouse, and less exact.
 * @param {PointerEvent} a
 * @param {PointerEvent} b
 */
function isDouble(a, b) {
  const isLoose = b.pointerType !== "mouse" || b.detail > 1;
  return b.timeStamp - a.timeStamp < (isLoose ? 1000 : 500) && Math.hypot(b.x - a.x, b.y - a.y) < (isLoose ? 30 : 4);
}

addEventListener(
  "click",
  (event) => {
    const control = /** @type {Element} */ (event.target).closest("button, a");
    if (event.detail === 0) return; // a key, or a label's click on its field
    const isOther = control !== first?.control || control?.textContent !== first.text;
    const isRepeat = (event.detail > 1 || event.pointerType === "touch") && !control?.matches("[data-repeats]");
    if (control && first?.control && (isOther || isRepeat) && isDouble(first.event, event)) {
      event.preventDefault();
      event.stopImmediatePropagation();
    } else first = { event, control, text: control?.textContent };
  },
  true,
);

addEventListener(
  "input",
  () => {
    first = undefined; // nobody types in the middle of a double click
  },
  true,
);
