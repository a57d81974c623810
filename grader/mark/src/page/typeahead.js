// Holds back the keys that are pressed while a student loads, and plays them once the student is shown.
//
// Otherwise they would mark the previous student, or the text of a comment would run as shortcuts.

import { byId, isField } from "./dom.js";
import { isMoving } from "./navigation.js";
import { on } from "./state.js";

const NAMED_KEYS = ["Enter", "Escape", "Tab", "Backspace", "ArrowLeft", "ArrowRight", "ArrowUp", "ArrowDown"];
/** The keys that open another student. They are dropped without a warning if there is no student to open. */
const MOVING_KEYS = ["n", "ArrowLeft", "ArrowRight"];

const queue = [];

function isForBrowser(event) {
  if (event.key === "Enter" || event.getModifierState("AltGraph")) return false;
  const isKnown = event.key.length === 1 || NAMED_KEYS.includes(event.key);
  return !isKnown || event.ctrlKey || event.metaKey;
}

function hold(event) {
  const isTyping = queue.length === 0 && (isField(event.target) || event.target.closest("dialog"));
  if (!isMoving() || isTyping || isForBrowser(event)) return;

  event.preventDefault();
  event.stopImmediatePropagation();
  queue.push(event);
}

/**
 * Performs the default action of a key, because the browser does not do so for an event that a
 * script dispatches.
 */
function performDefault(target, { key, shiftKey }) {
  if (key === "Escape") {
    target.closest("dialog")?.close();
  } else if (key === "Tab") {
    const stops = [...document.querySelectorAll(":is(button, input, select, textarea):enabled:not([tabindex])")];
    stops[stops.indexOf(target) + (shiftKey ? -1 : 1)]?.focus();
  } else if (!isField(target)) {
    if (key === "Enter" || key === " ") target.click();
  } else if (key === "Backspace") {
    document.execCommand("delete");
  } else if (key === "Enter" && target.matches("input")) {
    target.form?.requestSubmit();
  } else if (key === "Enter" || key.length === 1) {
    document.execCommand("insertText", false, key === "Enter" ? "\n" : key);
  } else if (key === "ArrowLeft" || key === "ArrowRight") {
    getSelection().modify(shiftKey ? "extend" : "move", key === "ArrowLeft" ? "left" : "right", "character");
  }
}

/** Replays the held keys, and stops at the first key that opens another student. */
function play() {
  while (queue.length > 0 && !isMoving()) {
    const event = queue.shift();
    const target = document.activeElement;
    if (target.dispatchEvent(new KeyboardEvent("keydown", event))) performDefault(target, event);
  }
}

/**
 * Drops the held keys, and shows them in a dialog. The dialog also stops later keys from marking
 * the wrong student.
 */
function discard() {
  const keys = queue.splice(0).map((event) => event.key);
  if (keys.every((key) => MOVING_KEYS.includes(key))) return;

  byId("unused-keys").textContent = keys.map((key) => (key.length === 1 ? key : ` [${key}] `)).join("");
  byId("unused").showModal();
  byId("unused-keys").focus();
}

addEventListener("keydown", hold, { capture: true });
on("moved", (hasArrived) => (hasArrived ? play() : discard()));
