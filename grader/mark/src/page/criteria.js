// The panel of manual criteria: points, deductions and disagreements.

import { renderCost, renderMarkdown } from "./comments.js";
import { deductionsOf, describeReportedCost } from "./deduction-list.js";
import { changeDeduction, createDeduction } from "./deductions.js";
import { byId, formatTime, h, kbd, keepingFocus, toast } from "./dom.js";
import { closeEditor, startCriterionComment } from "./editor.js";
import { comments, pointsEdit, savePoints, startOf, toggleDeduction, usesOf, withdraw } from "./edits.js";
import { formatNumber, tr, withCode } from "./locale.js";
import { save } from "./outbox.js";
import { isTypingPoints, renderPointsField } from "./points.js";
import { selection } from "./selection.js";
import { activeCriterion, findCriterion, isMine, isOverruled, marksOf, on, state, takenCriteria, titleOf } from "./state.js";
import { findStudent } from "./students.js";
import { offerUndo, remember } from "./undo.js";

const isMissing = (criterion) => marksOf(criterion).stage === "missing";
const hasDeducted = (criterion) => deductionsOf(criterion).some((deduction) => usesOf(deduction).length > 0);
const pointsField = (criterion) => byId("criteria").querySelector(`[data-focus="points ${CSS.escape(criterion.name)}"]`);

function activate(criterion) {
  state.criterion = criterion.name;
  for (const section of byId("criteria").querySelectorAll(".criterion")) {
    section.classList.toggle("active", section.dataset.name === criterion.name);
  }
}

/** Makes the next criterion that satisfies `isWanted` the active criterion, to which keys apply. */
export function activateNext(isWanted = () => true) {
  const criteria = takenCriteria();
  const next = criteria.indexOf(activeCriterion()) + 1;
  activate([...criteria.slice(next), ...criteria.slice(0, next)].find(isWanted) ?? activeCriterion());
  byId("criteria").querySelector(".active").scrollIntoView({ block: "nearest" });
}

export function focusPoints() {
  if (isStale) renderUnlessInUse();
  pointsField(activeCriterion()).select();
  pointsField(activeCriterion()).focus();
}

/** Gives the criterion its maximum points, and activates the next criterion. */
function giveFullMarks(criterion) {
  const start = startOf(criterion);
  savePoints(criterion, criterion.maximum);

  const record = start === null ? remember : offerUndo;
  record(tr("marking-gave-full-marks", { title: titleOf(criterion) }), [pointsEdit(criterion, start)]);
  activate(criterion);
  activateNext((next) => !isMissing(next));
}

/**
 * Gives full marks from the keyboard. Because a key is easily pressed once too often, this never
 * replaces or contradicts existing points, and never gives points for missing work.
 */
export function fillInFullMarks() {
  const criterion = activeCriterion();
  const ofOther = marksOf(criterion).given.find((given) => !isMine(given));

  if (startOf(criterion) !== null || hasDeducted(criterion)) {
    toast(tr("marking-keeps-own-points", { title: titleOf(criterion) }));
  } else if (ofOther) {
    toast(tr("marking-keeps-others-points", { title: titleOf(criterion), marker: ofOther.marker }));
  } else if (isMissing(criterion)) {
    toast(tr("marking-missing-exercise", { exercise: criterion.exercise }));
  } else {
    giveFullMarks(criterion);
    return;
  }
  activateNext((next) => !isMissing(next));
}

export function applyDeduction(deduction) {
  const lines = selection();
  closeEditor();
  toggleDeduction(deduction, lines);
}

function renderPoints(criterion) {
  const isDeducted = hasDeducted(criterion);
  const field = renderPointsField(criterion, isDeducted ? formatNumber(criterion.maximum) : "–");

  const full = { "onclick": () => giveFullMarks(criterion), "data-focus": `full ${criterion.name}` };
  return h("div.points", {},
    h("label", {}, field, tr(isDeducted ? "marking-before-deductions" : "marking-points"), kbd("p")),
    !isDeducted && !isMissing(criterion) && h("button", full, tr("marking-full-marks"), " ", startOf(criterion) === null && kbd("f")));
}

/** Returns the element that shows a note of the rubric, if there is a note. */
function renderNote(note) {
  return note && h("div.marker-note", { title: tr("marking-marker-note") }, renderMarkdown(note));
}

function renderDeduction(deduction) {
  const uses = comments().filter((comment) => comment.deduction === deduction.id);
  const others = new Set(uses.filter((use) => !isMine(use)).map((use) => use.marker));
  const isVoid = uses.length > 0 && uses.every((use) => isOverruled(findCriterion(deduction.criterion), use.marker));
  const reportedCost = describeReportedCost(deduction);

  const toggle = {
    "aria-pressed": `${uses.some(isMine)}`,
    "data-focus": `toggle ${deduction.id}`,
    "onclick": () => applyDeduction(deduction),
  };
  const change = {
    "aria-label": tr("marking-labelled", { label: tr("marking-edit"), text: deduction.text }),
    "data-focus": `change ${deduction.id}`,
    "onclick": () => changeDeduction(deduction),
  };
  return h("li", {},
    h("button.deduction", toggle,
      h("span.key", {}, deduction.number <= 9 && kbd(`${deduction.number}`)),
      renderCost(deduction, isVoid),
      h("div", {},
        renderMarkdown(deduction.text),
        reportedCost && h("small.faint.reported", {}, reportedCost),
        renderNote(deduction.note),
        others.size > 0 && h("small.faint", {}, tr("marking-applied-by", { names: [...others].join(", ") })),
        deduction.points === null && h("small.bad", {}, tr("marking-disputed-deduction")))),
    h("button.quiet.change", change, tr("marking-edit")));
}

function renderMarkerRow({ marker, time, points, problem, overruled_by }) {
  const call = (name) => (name === state.class.marker ? tr("marking-by-you") : name);
  const isVoid = overruled_by.length > 0;
  const overruling = isVoid && tr("marking-overruled", { names: overruled_by.map(call).join(", ") });
  const remark = overruling || formatTime(time);
  return h("li", {},
    h("span", {}, isMine({ marker }) ? tr("marking-you") : marker, h("small.faint", {}, ` ${remark}`)),
    h(isVoid ? "strong.overruled" : "strong", {}, formatNumber(points ?? "?")),
    problem && h("small", {}, problem));
}

/** Lists the points of everyone else who gave some, and the ways out of a disagreement. */
function renderGiven(criterion, { stage, given }) {
  const isNews = stage === "disputed" || given.some((entry) => !isMine(entry) || entry.problem);
  if (!isNews) return null;

  const rows = given.map(renderMarkerRow);
  if (stage !== "disputed") return h("div.given", {}, h("ul", {}, rows));

  const mine = given.find(isMine);
  const canBeOverruled = (entry) => !isMine(entry) && entry.overruled_by.length === 0;
  const hasRival = given.some((entry) => canBeOverruled(entry) && entry.points !== mine?.points);
  const overrule = () => save({ kind: "overrule", criterion: criterion.name });
  return h("div.given.disputed", {},
    h("p", {}, tr("marking-disputed")),
    h("ul", {}, rows),
    mine && h("footer", {},
      hasRival && h("button", { "onclick": overrule, "data-focus": `keep ${criterion.name}` }, tr("marking-keep-mine")),
      h("button", { "onclick": () => withdraw(criterion), "data-focus": `withdraw ${criterion.name}` }, tr("marking-withdraw-mine"))));
}

function describeScore({ stage, points }) {
  // The members of a team may have different points, if different attempts count for them.
  if (stage === "marked") return formatNumber(points ?? tr("marking-various"));
  return stage === "disputed" ? "?" : "–";
}

/**
 * Returns the line below the title of a criterion. It gives the points on the course's scale, if
 * these differ from the points of the rubric, in which markers count.
 *
 * @param {{ name: string }} criterion
 * @returns {string}
 */
function describeWorth({ name }) {
  const criterion = findCriterion(name);
  const reported = state.review.reported.criteria[name];
  if (findStudent(state.work.student)?.is_excused) return tr("marking-worth-excused");
  if (isMissing({ name })) return tr("marking-worth-missing");
  if (!reported || reported.possible === criterion?.maximum) return "";

  const { earned, possible } = reported;
  return tr(earned === null ? "marking-worth" : "marking-worth-earned", { earned, count: possible });
}

function renderCriterion(criterion) {
  const marks = marksOf(criterion);
  const action = (label, onclick, key) =>
    h("button.quiet", { onclick, "data-focus": `${label} ${criterion.name}` }, `${label} `, key && kbd(key));

  const attributes = { "data-name": criterion.name, "data-stage": marks.stage, "onfocusin": () => activate(criterion) };
  return h("section.criterion", { ...attributes, onclick: (event) => event.target.closest("button") || activate(criterion) },
    h("header", {},
      h("h3", {}, titleOf(criterion)),
      h("span.score", {}, h("strong", {}, describeScore(marks)), ` / ${formatNumber(criterion.maximum)}`)),
    h("small.faint.worth", {}, describeWorth(criterion)),
    renderNote(criterion.note),
    renderGiven(criterion, marks),
    h("ul.deductions", {}, deductionsOf(criterion).map(renderDeduction)),
    renderPoints(criterion),
    h("footer", {},
      action(tr("marking-new-deduction"), () => startDeduction(criterion), "d"),
      action(tr("marking-comment"), () => startCriterionComment(criterion))));
}

/**
 * Opens the dialog for a new deduction. The deduction is attached to the selected lines, if these
 * are in the criterion's exercise.
 */
export function startDeduction(criterion = activeCriterion()) {
  const lines = selection();
  const place = lines?.exercise === criterion.exercise ? lines.place : null;
  closeEditor();
  createDeduction([criterion], { exercise: criterion.exercise, place, text: "" });
}

function render() {
  const sections = takenCriteria().map(renderCriterion);
  const problems = state.review.marks.problems.map((problem) => h("p.problem", {}, problem));
  const none = h("p.faint", {}, withCode(tr("marking-no-criteria")));

  byId("criteria").replaceChildren(...problems, ...(sections.length > 0 ? sections : [none]));
  if (sections.length > 0) activate(activeCriterion());
}

// Drawing again would swallow a click that has begun, or points that are being typed.
let isPressed = false;
let isStale = false;

function renderUnlessInUse() {
  if (!state.work) return;

  isStale = isPressed || isTypingPoints();
  if (isStale) {
    updateScores();
  } else {
    keepingFocus(render);
  }
}

function updateScores() {
  for (const section of byId("criteria").querySelectorAll(".criterion")) {
    const marks = marksOf({ name: section.dataset.name });
    section.dataset.stage = marks.stage;
    section.querySelector(".score strong").textContent = describeScore(marks);
    section.querySelector(".worth").textContent = describeWorth({ name: section.dataset.name });
  }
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
byId("criteria").addEventListener("focusout", () => isPressed || release());
addEventListener("keyup", release);

on("marks", renderUnlessInUse);
on("work", () => keepingFocus(render));
