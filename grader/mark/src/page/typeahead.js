// Holds back the keys that are pressed while a student loads, and plays them once the student is shown.
//
// Otherwise they would mark the previous student, or the text of a comment would run as shortcuts.

import { byId, isField } from "./dom.js";
import { RESUME_KEY, changeKeyboard, describeKey, keyboard, resumeKeyboard, stopKeyboard } from "./keyboard.js";
import { tr } from "./locale.js";
import { isMoving, move } from "./navigation.js";
import { on } from "./state.js";
import { load, store } from "./storage.js";

const NAMED_KEYS = ["Enter", "Escape", "Tab", "Backspace", "Delete", "ArrowLeft", "ArrowRight", "ArrowUp", "ArrowDown"];

/** The keys that start an accent or move the cursor in a field, and that a script cannot play. */
const EDITING_KEYS = ["Dead", "Process", "Compose", "Home", "End", "PageUp", "PageDown"];
/** The keys that edit a field when they are pressed with Ctrl or Cmd. */
const EDITING_SHORTCUTS = ["a", "x", "y", "z", "Backspace", "Delete", "ArrowLeft", "ArrowRight", "ArrowUp", "ArrowDown"];

/**
 * The inputs that wait, in order. An input is `{ press }` with the properties of a key's event,
 * `{ text }` for pasted text, `{ move }` for a click that opens a student, or `{ unplayable }` with
 * the name of a key whose effect on a field a script cannot play.
 */
const queue = load("typeahead") ?? [];

function isForBrowser(event) {
  if (event.key === "Enter" || event.getModifierState("AltGraph")) return false;
  const isKnown = event.key.length === 1 || NAMED_KEYS.includes(event.key);
  return !isKnown || event.ctrlKey || event.metaKey;
}

/** Returns the name of the key, if a script cannot play the key's effect on a field. Otherwise returns null. */
function nameUnplayable(event) {
  if (EDITING_KEYS.includes(event.key)) return event.key;

  const key = event.key.length === 1 ? event.key.toLowerCase() : event.key;
  const isShortcut = (event.ctrlKey || event.metaKey) && !event.getModifierState("AltGraph");
  return isShortcut && EDITING_SHORTCUTS.includes(key) ? `${event.metaKey ? "Cmd" : "Ctrl"}+${key}` : null;
}

const describe = ({ press, text, unplayable }) => text ?? describeKey(press?.key ?? unplayable ?? tr("marking-click"));

function storeQueue() {
  store("typeahead", queue);
  changeKeyboard({ waiting: queue.map(describe).join("") });
}

function hold(input) {
  queue.push(input);
  storeQueue();
}

/** Keeps `event` from acting now, if the keyboard is stopped or a student is loading. */
function intercept(event, input) {
  const mustWait = isMoving() && !event.target.closest?.("dialog");
  if (!keyboard.isStopped && !mustWait) return;

  event.preventDefault();
  event.stopImmediatePropagation();
  if (keyboard.isStopped) {
    stopKeyboard(keyboard.reason, describe(input));
  } else {
    hold(input);
  }
}

function onkeydown(event) {
  const { key, code, shiftKey, ctrlKey, altKey, metaKey, repeat } = event;
  const unplayable = nameUnplayable(event);

  if (key === RESUME_KEY) {
    resumeKeyboard();
  } else if (unplayable && isMoving()) {
    intercept(event, { unplayable });
  } else if (!isForBrowser(event)) {
    intercept(event, { press: { key, code, shiftKey, ctrlKey, altKey, metaKey, repeat } });
  }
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

function play({ press, text, move: target, unplayable }) {
  const element = document.activeElement;
  if (press) {
    const event = new KeyboardEvent("keydown", { ...press, bubbles: true, cancelable: true });
    if (element.dispatchEvent(event)) performDefault(element, press);

    // The later keys were typed in the belief that Enter had closed the field.
    const isRejected = press.key === "Enter" && document.activeElement.matches("#search, dialog input:invalid");
    if (isRejected) stopKeyboard(tr("marking-stop-rejected"), "");
  } else if (target) {
    move(target);
  } else if (isField(element) && unplayable) {
    stopKeyboard(tr("marking-stop-unplayable"), describeKey(unplayable));
  } else if (isField(element)) {
    document.execCommand("insertText", false, text);
  }
}

/**
 * Plays the waiting inputs, up to the first input that opens another student. With a `doubt` about
 * the work for which they were meant, stops the keyboard instead.
 */
function playQueue(doubt) {
  if (doubt && queue.length > 0) stopKeyboard(doubt, "");

  while (queue.length > 0 && !isMoving() && !keyboard.isStopped) {
    play(queue.shift());
  }

  if (keyboard.isStopped) stopKeyboard(keyboard.reason, queue.splice(0).map(describe).join(""));
  storeQueue();
}

addEventListener("keydown", onkeydown, { capture: true });
addEventListener("paste", (event) => intercept(event, { text: event.clipboardData.getData("text") }), { capture: true });

// After a click on the search field, the waiting keys are a name, and not shortcuts.
byId("search").addEventListener("pointerdown", () => isMoving() && hold({ press: { key: "/" } }));

on("hold", hold);
on("moved", playQueue);
storeQueue();
