// The field in which a comment is written. It saves after each pause in typing, and when it closes.

import { deductionsOf, describeCost, findDeduction } from "./deduction-list.js";
import { createDeduction } from "./deductions.js";
import { byId, h, kbd } from "./dom.js";
import { remove, saveComment, toggleDeduction } from "./edits.js";
import { stopKeyboard } from "./keyboard.js";
import { findLine, summaryOf, threadOf } from "./listing.js";
import { tr } from "./locale.js";
import { newId, setUnsentText } from "./outbox.js";
import { clearSelection, selection } from "./selection.js";
import { activeCriterion, emit, findCriterion, on, state, takenCriteria } from "./state.js";

const PAUSE_MS = 1000;

/** The open editor: `{ comment, element, field, isSaved, timer }`. `comment` is as last saved. */
let editor = null;

export const editedComment = () => editor?.comment;

/** Returns the element that shows a comment: below its last line, or else above the files. */
export function containerOf({ exercise, place }) {
  const line = place && findLine(exercise, place.file, place.end_line);
  return line ? threadOf(line) : summaryOf(exercise);
}

export function describePlace({ line, end_line }) {
  return line === end_line ? tr("marking-line", { line }) : tr("marking-lines", { first: line, last: end_line });
}

/** Starts a comment on the selected lines, or on the whole exercise if there are none. */
export function startComment() {
  const exercise = activeCriterion()?.exercise ?? state.work.exercises[0]?.id;
  const subject = selection() ?? { exercise };

  const active = activeCriterion();
  const isAboutActive = active?.exercise === subject.exercise && state.settings.criterion;
  const criterion = isAboutActive ? active.name : null;
  open({ id: newId(), ...subject, criterion, text: "" }, false);
}

export function startCriterionComment(criterion) {
  clearSelection();
  open({ id: newId(), exercise: criterion.exercise, criterion: criterion.name, text: "" }, false);
}

export function editComment(comment) {
  clearSelection();
  open(comment, true);
}

function open(comment, isSaved) {
  finish();
  const container = containerOf(comment);
  if (!container) {
    // The text of the comment would otherwise run as shortcuts.
    stopKeyboard(tr("marking-stop-no-work"), "");
    return;
  }

  const subject = comment.place ? describePlace(comment.place) : (findCriterion(comment.criterion)?.title ?? tr("marking-whole-work"));
  const label = comment.deduction ? tr("marking-add-to-deduction", { text: findDeduction(comment.deduction)?.text }) : tr("marking-comment-on", { subject });
  const field = h("textarea", { "rows": 2, "aria-label": label, "placeholder": tr("marking-in-markdown", { label }), oninput, onkeydown });
  field.value = comment.text;

  const canDeduct = !comment.deduction && criteriaOf(comment).length > 0;
  const element = h("div.card.editor", {},
    field,
    canDeduct && !isSaved && renderChips(comment),
    h("footer", {},
      canDeduct && h("button.quiet", { onclick: keepAsDeduction }, tr("marking-keep-as-deduction")),
      h("span.faint", {}, tr("marking-saved-as-typed")),
      h("button", { onclick: closeEditor }, tr("marking-done"), " ", kbd(tr("marking-escape")))));

  editor = { comment, element, field, isSaved };
  container.append(element);
  emit("marks");
  fitField();
  field.focus({ preventScroll: true });
  element.scrollIntoView({ block: "nearest" });
}

const criteriaOf = (comment) => takenCriteria().filter((criterion) => criterion.exercise === comment.exercise);

/**
 * Shows a button for each existing deduction in the editor, so that the marker can apply one
 * without moving to the panel.
 */
function renderChips(comment) {
  const chips = criteriaOf(comment).flatMap(deductionsOf).map((deduction) => {
    const onclick = () => {
      closeEditor();
      toggleDeduction(deduction, comment);
    };
    return h("button", { onclick, title: deduction.text }, h("strong", {}, `${describeCost(deduction)} `), deduction.text);
  });
  return chips.length > 0 && h("div.chips", {}, chips);
}

function fitField() {
  editor.field.style.height = "auto";
  editor.field.style.height = `${editor.field.scrollHeight}px`;
}

function oninput() {
  fitField();
  clearTimeout(editor.timer);
  editor.timer = setTimeout(saveText, PAUSE_MS);
  setUnsentText("waiting");
}

function onkeydown(event) {
  if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) {
    event.preventDefault();
    closeEditor();
  }
}

const isBlank = () => editor.field.value.trim() === "" && !editor.comment.deduction;

function saveText() {
  clearTimeout(editor.timer);
  const text = editor.field.value;
  if (text !== editor.comment.text && !isBlank()) {
    editor.comment = { ...editor.comment, text };
    editor.isSaved = true;
    saveComment(editor.comment);
  }

  // A comment whose text was deleted is removed only when the editor closes.
  setUnsentText(editor.isSaved && isBlank() ? "waiting" : null);
}

/** Saves the text and closes the editor. If the marker deleted the text, the comment is removed. */
function finish() {
  if (!editor) return;
  saveText();

  const { comment, element, isSaved } = editor;
  const isDeleted = isSaved && isBlank();
  editor = null;
  element.remove();
  if (isDeleted) remove([comment]);
  setUnsentText(null);
}

export function closeEditor() {
  finish();
  clearSelection();
  emit("marks");
  byId("listing").focus({ preventScroll: true });
}

function keepAsDeduction() {
  saveText();
  const comment = { ...editor.comment, text: editor.field.value };
  const criteria = criteriaOf(comment);
  closeEditor();
  createDeduction(criteria, comment);
}

on("leaving", () => editor && closeEditor());

// The same files were drawn again, so the editor moves into the new listing.
on("listing", () => {
  if (!editor) return;
  containerOf(editor.comment).append(editor.element);
  editor.field.focus();
});

on("comment", startComment);

// This listener must precede the listener that warns of edits that are not sent.
addEventListener("beforeunload", () => editor && saveText(), { capture: true });
