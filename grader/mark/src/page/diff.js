// Shows how a file differs between two versions of some work.

import { h } from "./dom.js";

/** @type {Record<string, string>} */
const DIFF_CLASSES = { "+": "div.added", "-": "div.removed", "@": "div.hunk" };

/**
 * Returns the unified `diff` of the file at `path`.
 *
 * @param {{ path: string, diff: string }} change
 * @returns {HTMLElement}
 */
export function renderChange({ path, diff }) {
  const rows = diff.split("\n").map((text) => h(DIFF_CLASSES[text[0]] ?? "div", {}, text));
  return h("details.diff", { open: true }, h("summary", {}, h("code", {}, path)), h("pre", {}, rows));
}
