// The dialog that creates a deduction, or changes or deletes it for everyone after a preview.

import { call } from "./api.js";
import { byId, h, readPoints } from "./dom.js";
import { commentEdit, removalEdit, saveComment } from "./edits.js";
import { formatNumber, tr } from "./locale.js";
import { newId, save, send, whenSaved } from "./outbox.js";
import { activeCriterion, findCriterion, nameOf, state, titleOf } from "./state.js";
import { findStudent } from "./students.js";
import { offerUndo, remember } from "./undo.js";

const dialog = byId("deduction");
const form = dialog.querySelector("form");
const fields = form.elements;

/**
 * The subject of the dialog: `{ deduction, isDeleting }` to change or delete a deduction, or
 * `{ comment }` to turn a comment into a deduction. Any input makes a new object.
 */
let subject = null;
/** The keys of the students in the preview, or null if no preview is shown. */
let previewedStudents = null;

/** Opens the dialog for a new deduction on one of `criteria`. The deduction replaces `comment`. */
export function createDeduction(criteria, comment) {
  subject = { comment };
  const chosen = [findCriterion(comment.criterion), activeCriterion()].find((it) => criteria.includes(it)) ?? criteria[0];
  show(criteria, { criterion: chosen.name, text: comment.text });
}

export function changeDeduction(deduction) {
  subject = { deduction };
  show([findCriterion(deduction.criterion)], deduction);
}

function show(criteria, { criterion, points, text, is_bonus }) {
  fields.criterion.replaceChildren(...criteria.map((criterion) => new Option(titleOf(criterion), criterion.name)));
  fields.criterion.value = criterion;
  fields.criterion.disabled = criteria.length === 1;
  fields.points.value = formatNumber(points ?? "");
  fields.points.setCustomValidity("");
  fields.text.value = text;
  fields.bonus.checked = Boolean(is_bonus);

  forgetPreview();
  dialog.showModal();
  fields.points.focus();
  fields.points.select();
}

function describeSubject({ deduction }) {
  if (!deduction) return tr("marking-about-new-deduction");

  const scope = deduction.is_prepared ? ` ${tr("marking-about-prepared")}` : "";
  return tr("marking-about-change") + scope;
}

function forgetPreview() {
  subject = { ...subject, isDeleting: false };
  previewedStudents = null;
  form.noValidate = false;
  byId("deduction-title").textContent = tr(subject.deduction ? "marking-change-deduction" : "marking-new-deduction");
  byId("delete-deduction").hidden = !subject.deduction;
  byId("effects").replaceChildren(h("p.faint", {}, describeSubject(subject)));
  byId("submit-deduction").textContent = tr(subject.deduction ? "marking-preview" : "marking-create-and-apply");
}

/** Returns an edit that defines `deduction` again as it is, and replaces its current definitions. */
function redefine({ id, criterion, points, is_bonus, text, versions }) {
  const { maximum } = findCriterion(criterion);
  return {
    kind: "deduction",
    deduction: id,
    criterion,
    points: Math.min(points ?? 0, maximum),
    maximum,
    is_bonus,
    is_deleted: false,
    text,
    replaces: versions,
  };
}

/** Returns the edit that the dialog describes, or null if its fields are invalid. */
function readEdit() {
  if (subject.isDeleting) return { ...redefine(subject.deduction), is_deleted: true };

  const { name, maximum } = findCriterion(fields.criterion.value);
  const points = readPoints(fields.points, maximum);
  if (points === null) return null;

  const { id = newId(), versions = [] } = subject.deduction ?? {};
  const text = fields.text.value.trim();
  return redefine({ id, criterion: name, points, is_bonus: fields.bonus.checked, text, versions });
}

function close() {
  dialog.close();
  byId("listing").focus({ preventScroll: true });
}

/** Saves a new deduction, and applies it in place of the marker's comment. */
function create(edit, comment) {
  const { criterion, deduction } = edit;
  const id = comment.id ?? newId();
  save(edit);
  saveComment({ ...comment, id, criterion, deduction, text: "" });

  remember(tr("marking-applied-deduction"), [comment.text.trim() ? commentEdit(comment) : removalEdit({ id })]);
  close();
}

/** Shows whose points `edit` would change. Shows nothing if the dialog has changed meanwhile. */
async function preview(edit) {
  const asked = subject;
  await whenSaved();

  try {
    const { effects } = await call({ call: "preview_deduction", edit });
    if (subject === asked) showEffects(effects, edit.is_deleted);
  } catch (error) {
    if (subject !== asked) return;
    forgetPreview();
    byId("effects").replaceChildren(h("p.bad", {}, tr("marking-nothing-changed", { reason: error.message })));
  }
}

/**
 * Saves the change or the deletion whose preview is shown. The server refuses the edit if another
 * student has got the deduction since the preview.
 */
function change(edit) {
  const { deduction } = subject;
  const { student, upload } = state.work;
  const id = send({ call: "save_deduction", student, upload, edit, previewed: previewedStudents });
  close();

  if (edit.is_deleted && deduction.points !== null) {
    const versions = [`${state.class.marker}/${id}`];
    offerUndo(tr("marking-deleted-deduction"), [redefine({ ...deduction, versions })]);
  }
}

function showEffects(effects, isDeletion) {
  const rows = effects.map(({ student, before, after }) => {
    const known = findStudent(student);
    const name = known ? nameOf(known) : tr("marking-new-student");
    return h("li", {}, h("span", {}, name), h("span", {}, `${formatNumber(before ?? "–")} → `, h("strong", {}, formatNumber(after ?? "–"))));
  });

  const count = effects.length;
  let summary = tr("marking-unused-deduction");
  let action = tr(isDeletion ? "marking-delete-unused" : "marking-change-unused");
  if (count > 0) {
    summary = tr(isDeletion ? "marking-deletes-for" : "marking-changes-for", { count });
    action = tr(isDeletion ? "marking-delete-for" : "marking-change-for", { count });
  }

  previewedStudents = effects.map((effect) => effect.student);
  byId("effects").replaceChildren(h("p", {}, summary), h("ul", {}, rows));
  byId("submit-deduction").textContent = action;
}

form.addEventListener("submit", (event) => {
  event.preventDefault();
  const edit = readEdit();
  if (!edit) return;

  if (!subject.deduction) {
    create(edit, subject.comment);
  } else if (previewedStudents) {
    change(edit);
  } else {
    preview(edit);
  }
});

byId("delete-deduction").addEventListener("click", () => {
  forgetPreview();
  subject.isDeleting = true;
  form.noValidate = true;
  byId("deduction-title").textContent = tr("marking-delete-deduction");
  byId("delete-deduction").hidden = true;
  byId("submit-deduction").focus();
  preview(readEdit());
});

form.addEventListener("input", forgetPreview);
byId("cancel-deduction").addEventListener("click", close);
fields.text.addEventListener("keydown", (event) => {
  if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) {
    event.preventDefault();
    form.requestSubmit();
  }
});
