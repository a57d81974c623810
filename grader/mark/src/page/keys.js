// The keyboard shortcuts, and the dialog that lists them.

import { activateNext, applyDeduction, fillInFullMarks, focusPoints, startDeduction } from "./criteria.js";
import { deductionsOf } from "./deduction-list.js";
import { byId, h, isField, kbd, toast } from "./dom.js";
import { carryOver } from "./earlier.js";
import { closeEditor, startComment } from "./editor.js";
import { describeKey, stopKeyboard } from "./keyboard.js";
import { tr } from "./locale.js";
import { openNeighbour, openNextUnmarked } from "./navigation.js";
import { goToNextFile, goToNextRemark, moveCursor } from "./selection.js";
import { activeCriterion, changeSettings, state } from "./state.js";
import { showStatement } from "./statement.js";
import { undo } from "./undo.js";

const LABELS = { ArrowDown: "↓", ArrowUp: "↑", ArrowLeft: "←", ArrowRight: "→" };
const NAMES = { Enter: "marking-enter", Escape: "marking-escape" };
const DIGITS = [..."123456789"];

const toggle = (name) => changeSettings({ [name]: !state.settings[name] });

function applyNumber(number) {
  const deduction = deductionsOf(activeCriterion()).find((deduction) => deduction.number === number);
  if (deduction) {
    applyDeduction(deduction);
  } else {
    toast(tr("marking-no-such-deduction", { number }));
  }
}

/** The shortcuts by subject: keys, description and action. Subjects and descriptions are IDs of messages. */
const SHORTCUTS = {
  "marking-keys-students": [
    [["n"], "marking-key-next-unmarked", openNextUnmarked],
    [["ArrowRight"], "marking-next", () => openNeighbour(1)],
    [["ArrowLeft"], "marking-previous", () => openNeighbour(-1)],
    [["/"], "marking-find-student", () => byId("search").focus()],
    [["h"], "marking-key-names", () => toggle("hideNames")],
    [["?"], "marking-key-list", showKeys],
  ],
  "marking-keys-code": [
    [["j", "ArrowDown"], "marking-key-down", (event) => moveCursor(1, event.shiftKey)],
    [["k", "ArrowUp"], "marking-key-up", (event) => moveCursor(-1, event.shiftKey)],
    [["e"], "marking-key-remark", goToNextRemark],
    [["o"], "marking-key-file", goToNextFile],
    [["i"], "marking-key-statement", showStatement],
    [["s"], "marking-key-starter", () => toggle("showStarter")],
  ],
  "marking-keys-comments": [
    [["c", "Enter"], "marking-key-comment", startComment],
    [["Escape"], "marking-key-close", closeEditor],
    [["u"], "marking-key-undo", undo],
    [["r"], "marking-key-carry-over", carryOver],
  ],
  "marking-keys-criteria": [
    [DIGITS, "marking-key-deduction", (_, key) => applyNumber(Number(key))],
    [["d"], "marking-new-deduction", () => startDeduction()],
    [["f"], "marking-key-full-marks", fillInFullMarks],
    [["p"], "marking-key-points", focusPoints],
    [["t"], "marking-key-criterion", () => activateNext()],
  ],
};

/** The keys that may act again while they are held down. */
const REPEATING = ["j", "k", "ArrowDown", "ArrowUp"];

function keyOf(event) {
  // Some layouts, such as the French one, give digits only with Shift.
  const digit = /^Digit([1-9])$/.exec(event.code)?.[1];
  if (digit && !event.shiftKey) return digit;
  return event.key.length === 1 ? event.key.toLowerCase() : event.key;
}

function isMeantForElement(event) {
  const { target, key } = event;
  if (target.closest("dialog")) return true;
  if (key === "Escape") return false;
  if (isField(target)) return true;
  return key === "Enter" && target.matches("a, button, input, summary");
}

/** Returns the reason why the shortcuts of `subject` have nothing to act on, or null. */
function findObstacle(subject) {
  if (subject === "marking-keys-students") return null;
  if (!state.work) return tr("marking-stop-nobody");
  if (subject === "marking-keys-criteria" && !activeCriterion()) return tr("marking-stop-no-criterion");
  return null;
}

addEventListener("keydown", (event) => {
  const hasModifier = event.ctrlKey || event.metaKey || event.altKey;
  if (!state.class || hasModifier || event.isComposing || isMeantForElement(event)) return;

  const key = keyOf(event);
  for (const [subject, shortcuts] of Object.entries(SHORTCUTS)) {
    const action = shortcuts.find(([keys]) => keys.includes(key))?.[2];
    if (!action) continue;
    event.preventDefault();

    const isHeld = event.repeat && !REPEATING.includes(key);
    if (isHeld) return;

    const obstacle = findObstacle(subject);
    if (!obstacle) {
      action(event, key);
    } else if (key === "Escape") {
      byId("listing").focus({ preventScroll: true });
    } else {
      stopKeyboard(obstacle, describeKey(event.key));
    }
  }
});

/**
 * Opens the list of shortcuts. It is drawn only now, when the language of the class is known.
 *
 * @returns {void}
 */
function showKeys() {
  const nameKey = (key) => (NAMES[key] ? tr(NAMES[key]) : (LABELS[key] ?? key));

  byId("key-list").replaceChildren();
  for (const [subject, shortcuts] of Object.entries(SHORTCUTS)) {
    const rows = shortcuts.flatMap(([keys, description]) => {
      const labels = keys === DIGITS ? ["1–9"] : keys.map(nameKey);
      return [h("dt", {}, labels.map(kbd)), h("dd", {}, tr(description))];
    });
    byId("key-list").append(h("section", {}, h("h3", {}, tr(subject)), h("dl", {}, rows)));
  }
  byId("keys").showModal();
}

byId("show-keys").addEventListener("click", showKeys);
