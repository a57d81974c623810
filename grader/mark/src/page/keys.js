// The keyboard shortcuts, and the dialog that lists them.

import { activateNext, applyDeduction, fillInFullMarks, focusPoints, startDeduction } from "./criteria.js";
import { deductionsOf } from "./deduction-list.js";
import { byId, h, isField, kbd, toast } from "./dom.js";
import { carryOver } from "./earlier.js";
import { closeEditor, startComment } from "./editor.js";
import { describeKey, stopKeyboard } from "./keyboard.js";
import { openNeighbour, openNextUnmarked } from "./navigation.js";
import { goToNextFile, goToNextRemark, moveCursor } from "./selection.js";
import { activeCriterion, changeSettings, state } from "./state.js";
import { showStatement } from "./statement.js";
import { undo } from "./undo.js";

const LABELS = { ArrowDown: "↓", ArrowUp: "↑", ArrowLeft: "←", ArrowRight: "→", Escape: "Esc" };
const DIGITS = [..."123456789"];

const toggle = (name) => changeSettings({ [name]: !state.settings[name] });
const showKeys = () => byId("keys").showModal();

function applyNumber(number) {
  const deduction = deductionsOf(activeCriterion()).find((deduction) => deduction.number === number);
  if (deduction) {
    applyDeduction(deduction);
  } else {
    toast(`There is no deduction ${number}.`);
  }
}

/** The shortcuts by subject: keys, description and action. */
const SHORTCUTS = {
  Students: [
    [["n"], "Next unmarked student", openNextUnmarked],
    [["ArrowRight"], "Next student", () => openNeighbour(1)],
    [["ArrowLeft"], "Previous student", () => openNeighbour(-1)],
    [["/"], "Find a student", () => byId("search").focus()],
    [["h"], "Hide or show names", () => toggle("hideNames")],
    [["?"], "This list", showKeys],
  ],
  Code: [
    [["j", "ArrowDown"], "Line down; with Shift, select a range", (event) => moveCursor(1, event.shiftKey)],
    [["k", "ArrowUp"], "Line up", (event) => moveCursor(-1, event.shiftKey)],
    [["e"], "Next finding or comment", goToNextRemark],
    [["o"], "Next file", goToNextFile],
    [["i"], "Show the statement", showStatement],
    [["s"], "Unfold or fold the starter", () => toggle("showStarter")],
  ],
  Comments: [
    [["c", "Enter"], "Comment on the selection, or on the whole work", startComment],
    [["Escape"], "Close the comment, or drop the selection", closeEditor],
    [["u"], "Undo points, a deduction or a removal", undo],
    [["r"], "Carry marks over to a resubmission", carryOver],
  ],
  Criteria: [
    [DIGITS, "Apply a deduction, or take it back", (_, key) => applyNumber(Number(key))],
    [["d"], "New deduction", () => startDeduction()],
    [["f"], "Full marks if unmarked, then the next criterion", fillInFullMarks],
    [["p"], "Type the points", focusPoints],
    [["t"], "Next criterion", () => activateNext()],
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
  if (subject === "Students") return null;
  if (!state.work) return "No student is open";
  if (subject === "Criteria" && !activeCriterion()) return "No criterion is marked by hand";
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

for (const [subject, shortcuts] of Object.entries(SHORTCUTS)) {
  const rows = shortcuts.flatMap(([keys, description]) => {
    const labels = keys === DIGITS ? ["1–9"] : keys.map((key) => LABELS[key] ?? key);
    return [h("dt", {}, labels.map(kbd)), h("dd", {}, description)];
  });
  byId("key-list").append(h("section", {}, h("h3", {}, subject), h("dl", {}, rows)));
}
byId("show-keys").addEventListener("click", showKeys);
