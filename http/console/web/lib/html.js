// Markup in JavaScript, as strings that browsers understand without a build step.

import htm from "htm";
import { h } from "preact";
import "@preact/signals"; // components are drawn again when a signal that they have read changes
import { plain } from "./text.js";

/** Makes an element. A field gets its value without isolation, which would be in the way of editing it. */
function element(type, props, ...children) {
  if (typeof type === "string") for (const name of ["value", "defaultValue"]) if (typeof props?.[name] === "string") props[name] = plain(props[name]);
  return h(type, props, ...children);
}

/** Fields that people type in get a defaultValue or defaultChecked: a value is set again whenever the page is drawn. */
export const html = htm.bind(element);

/** A component that is drawn again only if it gets other properties. */
export function memo(Component) {
  return function Memo(props) {
    this.shouldComponentUpdate = (next) => Object.keys(next).some((name) => next[name] !== this.props[name]);
    return h(Component, props);
  };
}
