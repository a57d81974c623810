// Stops the keyboard once a key cannot reach the work for which it was typed.
//
// Markers type ahead without looking. After such a key, the page cannot know whom the later keys
// are for, or whether they are shortcuts or text. So all later keys do nothing either, and are
// shown, until the marker clicks or presses a key that marking never uses.

import { emit } from "./state.js";
import { load, store } from "./storage.js";

export const RESUME_KEY = "F2";

/** Event: "keyboard". */
export const keyboard = {
  /** Whether keys do nothing. */
  isStopped: false,
  /** The reason why the keyboard was stopped, until the marker dismisses the notice. */
  reason: null,
  /** The keys that did nothing, as text. */
  unused: "",
  /** The keys that wait for a student, as text. */
  waiting: "",
  ...load("keyboard"),
};

export function changeKeyboard(changes) {
  Object.assign(keyboard, changes);
  store("keyboard", { ...keyboard, waiting: "" });
  emit("keyboard");
}

/** Returns a key as the page shows it, such as "p" or " [Enter] ". */
export const describeKey = (key) => (key.length === 1 ? key : ` [${key}] `);

/** Stops the keyboard. `unused` is the text of the keys that did nothing. */
export function stopKeyboard(reason, unused) {
  changeKeyboard({ isStopped: true, reason, unused: keyboard.unused + unused });
}

/** Lets keys act again, and dismisses the notice of the unused keys. */
export function resumeKeyboard() {
  changeKeyboard({ isStopped: false, reason: null, unused: "" });
}

// The notice stays, because it may have the text of a comment that the marker wants to copy.
addEventListener("click", () => keyboard.isStopped && changeKeyboard({ isStopped: false }), { capture: true });
