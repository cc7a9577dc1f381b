// Icons are drawn on a grid of 16 pixels with lines of 1.5.

import { html } from "./html.js";

const shapes = {
  waiting: () => html`<path d="M3.5 1.5h9v13h-9z"/>`,
  printing: () => html`<path d="M3.5 1.5h9v13h-9z"/><path d="M3.5 1.5h9v6.5h-9z" fill="currentColor"/><path d="M1 8.5h14"/>`,
  printed: () => html`<path d="M3.5 1.5h9v13h-9z" fill="currentColor"/><path d="M5.8 8.2l1.6 1.7 3-3.4" stroke="var(--ground)"/>`,
  sent: () => html`<path d="M12.5 4V1.5h-9v13h9V12M7 8h8M12.8 5.8L15 8l-2.2 2.2"/>`,
  doubt: () => html`<path d="M3.5 1.5h9v13h-9z" stroke-dasharray="2 1.7"/><path d="M6.4 6.4a1.6 1.6 0 1 1 2.4 1.4c-.6.3-.8.7-.8 1.2M8 11.2v.1"/>`,
  held: () => html`<path d="M3.5 1.5h9v13h-9z"/><path d="M6.7 5.8v4.4M9.3 5.8v4.4"/>`,
  stopped: () => html`<path d="M3.5 1.5h9v13h-9z"/><path d="M8 4.8v4M8 11.2v.1"/>`,
  canceled: () => html`<path d="M3.5 1.5h9v13h-9z" opacity=".55"/><path d="M1.5 14L14.5 2"/>`,
  find: () => html`<circle cx="7" cy="7" r="4.6"/><path d="M10.5 10.5L14 14"/>`,
  close: () => html`<path d="M4 4l8 8M12 4l-8 8"/>`,
  copy: () => html`<path d="M5.5 5.5h8v8h-8zM10.5 5.5v-3h-8v8h3"/>`,
  light: () => html`<path d="M8 1.5a6.5 6.5 0 1 0 0 13z" fill="currentColor"/><circle cx="8" cy="8" r="6.5"/>`,
  printers: () => html`<path d="M4 9V2h8v7M1 9.5h14M3 9.5V14h10V9.5"/>`,
  jobs: () => html`<path d="M5.5 3h8M5.5 8h8M5.5 13h8M2.3 3v.01M2.3 8v.01M2.3 13v.01"/>`,
  usage: () => html`<path d="M1.5 14.5h13M4 12V8M8 12V2M12 12V5"/>`,
  log: () => html`<circle cx="8" cy="8" r="6.5"/><path d="M8 4v4l2.5 2"/>`,
  people: () => html`<circle cx="8" cy="5" r="3.2"/><path d="M2 14.5c0-3.3 2.4-5 6-5s6 1.7 6 5"/>`,
  sites: () => html`<path d="M2.5 14.5v-8L8 2l5.5 4.5v8zM8 14.5v-4"/>`,
  servers: () => html`<path d="M2 2.5h12v3H2zM2 6.5h12v3H2zM2 10.5h12v3H2z"/>`,
};

export const Icon = ({ name, class: kind = "i" }) => html`<svg class=${kind} viewBox="0 0 16 16" aria-hidden="true">${shapes[name]()}</svg>`;
