// The panel of manual criteria: points, deductions and disagreements.

import { changeDeduction, createDeduction } from "./deductions.js";
import { byId, formatTime, h, kbd, keepingFocus, markup, readPoints, toast } from "./dom.js";
import { closeEditor, startCriterionComment } from "./editor.js";
import { comments, pendingEdits, save, savePoints, toggleDeduction, usesOf, withdraw } from "./edits.js";
import { selection } from "./selection.js";
import { activeCriterion, deductionsOf, isMine, on, state, takenCriteria, titleOf } from "./state.js";

const UNMARKED = { stage: "unmarked", given: [] };

const marksOf = (criterion) => state.review.marks.criteria[criterion.name] ?? UNMARKED;
const hasDeducted = (criterion) => deductionsOf(criterion).some((deduction) => usesOf(deduction).length > 0);
const pointsField = (criterion) => byId("criteria").querySelector(`[data-focus="points ${CSS.escape(criterion.name)}"]`);

function activate(criterion) {
  state.criterion = criterion.name;
  for (const section of byId("criteria").querySelectorAll(".criterion")) {
    section.classList.toggle("active", section.dataset.name === criterion.name);
  }
}

export function activateNext() {
  const criteria = takenCriteria();
  activate(criteria[(criteria.indexOf(activeCriterion()) + 1) % criteria.length]);
  byId("criteria").querySelector(".active").scrollIntoView({ block: "nearest" });
}

export function focusPoints() {
  pointsField(activeCriterion()).select();
  pointsField(activeCriterion()).focus();
}

/** Gives the maximum, less any deductions, and goes on to the next criterion. */
export function giveFullMarks(criterion = activeCriterion()) {
  if (hasDeducted(criterion)) toast(`Your deductions for ${criterion.title} still count.`);
  savePoints(criterion, criterion.maximum);
  activate(criterion);
  activateNext();
}

export function applyDeduction(deduction) {
  if (!deduction) return;
  const lines = selection();
  closeEditor();
  toggleDeduction(deduction, lines);
}

/** Returns the points from which the marker's deductions are taken, or null if they gave none. */
function startOf(criterion) {
  const pending = pendingEdits().findLast((edit) => edit.kind === "points" && edit.criterion === criterion.name);
  return (pending ?? marksOf(criterion).given.find(isMine))?.start ?? null;
}

/** Saves the points in `field` if they changed. Returns whether they are valid. */
function submitPoints(field, criterion) {
  const isBlank = field.value.trim() === "";
  const start = isBlank ? null : readPoints(field, criterion.maximum);
  if (start === null && !isBlank) return false;

  field.defaultValue = field.value;
  if (start !== startOf(criterion)) savePoints(criterion, start);
  return true;
}

function renderPoints(criterion) {
  const isDeducted = hasDeducted(criterion);
  const field = h("input", {
    "value": startOf(criterion),
    "placeholder": isDeducted ? criterion.maximum : "–",
    "inputmode": "decimal",
    "autocomplete": "off",
    "data-focus": `points ${criterion.name}`,
    "onchange": () => field.isConnected && submitPoints(field, criterion),
    "onkeydown": (event) => {
      if (event.key !== "Enter") return;
      event.preventDefault();
      if (submitPoints(field, criterion)) byId("listing").focus({ preventScroll: true });
    },
  });

  const full = { "onclick": () => giveFullMarks(criterion), "data-focus": `full ${criterion.name}` };
  return h("div.points", {},
    h("label", {}, field, isDeducted ? "before deductions" : "points", kbd("p")),
    !isDeducted && h("button", full, "Full marks ", kbd("f")));
}

function renderDeduction(deduction, at) {
  const uses = comments().filter((comment) => comment.deduction === deduction.id);
  const others = new Set(uses.filter((use) => !isMine(use)).map((use) => use.marker));

  const toggle = {
    "aria-pressed": `${uses.some(isMine)}`,
    "data-focus": `toggle ${deduction.id}`,
    "onclick": () => applyDeduction(deduction),
  };
  const change = {
    "aria-label": `Change: ${deduction.text}`,
    "data-focus": `change ${deduction.id}`,
    "onclick": () => changeDeduction(deduction),
  };
  return h("li", {},
    h("button.deduction", toggle,
      h("span.key", {}, at < 9 && kbd(`${at + 1}`)),
      h("strong.cost", {}, `−${deduction.points ?? "?"}`),
      h("div", {},
        markup("div.prose", state.review.html[deduction.text]),
        others.size > 0 && h("small.faint", {}, `Applied by ${[...others].join(", ")}`),
        deduction.points === null && h("small.bad", {}, "Two markers changed this at once. Edit it to settle its points."))),
    h("button.quiet.change", change, "Edit"));
}

/** Lists the points of everyone else who gave some, and the ways out of a disagreement. */
function renderGiven(criterion, { stage, given, sheet }) {
  const isNews = stage === "disputed" || sheet != null || given.some((entry) => !isMine(entry) || entry.problem);
  if (!isNews) return null;

  const rows = given.map((entry) => h(entry.is_overruled ? "li.overruled" : "li", {},
    h("span", {}, isMine(entry) ? "You" : entry.marker, h("small.faint", {}, ` ${formatTime(entry.time)}`)),
    h("strong", {}, `${entry.points ?? "?"}`),
    entry.problem && h("small", {}, entry.problem)));
  if (sheet != null) rows.push(h("li", {}, h("code", {}, "hand-marks.csv"), h("strong", {}, `${sheet}`)));
  if (stage !== "disputed") return h("div.given", {}, h("ul", {}, rows));

  const mine = given.find(isMine);
  const hasRival = given.some((entry) => !isMine(entry) && !entry.is_overruled && entry.points !== mine?.points);
  const overrule = () => save({ kind: "overrule", criterion: criterion.name });
  return h("div.given.disputed", {},
    h("p", {}, "The points differ, so the student waits."),
    h("ul", {}, rows),
    sheet != null && h("p", {}, h("small", {}, "The sheet's points can be changed only in the sheet.")),
    mine && h("footer", {},
      hasRival && h("button", { "onclick": overrule, "data-focus": `keep ${criterion.name}` }, "Keep mine"),
      h("button", { "onclick": () => withdraw(criterion), "data-focus": `withdraw ${criterion.name}` }, "Withdraw mine")));
}

function renderCriterion(criterion) {
  const marks = marksOf(criterion);
  const points = { marked: `${marks.points}`, disputed: "?" }[marks.stage] ?? "–";
  const action = (label, onclick, key) =>
    h("button.quiet", { onclick, "data-focus": `${label} ${criterion.name}` }, `${label} `, key && kbd(key));

  const attributes = { "data-name": criterion.name, "data-stage": marks.stage, "onfocusin": () => activate(criterion) };
  return h("section.criterion", { ...attributes, onclick: (event) => event.target.closest("button") || activate(criterion) },
    h("header", {},
      h("h3", {}, titleOf(criterion), criterion.is_hidden && h("small.faint", {}, " hidden from students")),
      h("span.score", {}, h("strong", {}, points), ` / ${criterion.maximum}`)),
    renderGiven(criterion, marks),
    h("ul.deductions", {}, deductionsOf(criterion).map(renderDeduction)),
    renderPoints(criterion),
    h("footer", {},
      action("New deduction", () => startDeduction(criterion), "d"),
      action("Comment", () => startCriterionComment(criterion))));
}

/** Asks for a new deduction, to apply to the selected lines if they are in its exercise. */
export function startDeduction(criterion = activeCriterion()) {
  const lines = selection();
  const place = lines?.exercise === criterion.exercise ? lines.place : null;
  closeEditor();
  createDeduction([criterion], { exercise: criterion.exercise, place, text: "" });
}

function render() {
  const sections = takenCriteria().map(renderCriterion);
  const problems = state.review.marks.problems.map((problem) => h("p.problem", {}, problem));
  const none = h("p.faint", {}, "The rubrics have no criterion with ", h("code", {}, "manual = true"), ". You can still comment.");

  byId("criteria").replaceChildren(...problems, ...(sections.length > 0 ? sections : [none]));
  if (sections.length > 0) activate(activeCriterion());
}

// Drawing again would swallow a click that has begun, or points that are being typed.
let isPressed = false;
let isStale = false;

function isInUse() {
  const field = document.activeElement;
  return isPressed || (field.matches("#criteria input") && field.value !== field.defaultValue);
}

function renderUnlessInUse() {
  isStale = isInUse();
  if (!isStale) keepingFocus(render);
}

// The delay lets a click or the Tab key take effect first.
function release() {
  setTimeout(() => {
    isPressed = false;
    if (isStale) renderUnlessInUse();
  });
}

byId("criteria").addEventListener("pointerdown", () => (isPressed = true));
addEventListener("pointerup", release);
addEventListener("pointercancel", release);
byId("criteria").addEventListener("keydown", (event) => (isPressed = event.key === "Tab"));
addEventListener("keyup", release);

on("marks", renderUnlessInUse);
on("work", () => keepingFocus(render));
