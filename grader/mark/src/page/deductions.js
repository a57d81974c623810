// The dialog that creates a deduction, or changes one for everyone after a preview.

import { call } from "./api.js";
import { byId, count, h, readPoints } from "./dom.js";
import { saveComment } from "./edits.js";
import { newId, send } from "./outbox.js";
import { activeCriterion, findCriterion, nameOf, state, titleOf } from "./state.js";
import { findStudent } from "./students.js";

const dialog = byId("deduction");
const form = dialog.querySelector("form");
const fields = form.elements;

/**
 * The subject of the dialog: `{ deduction }` to change a deduction, or `{ comment, work }` to turn
 * a comment into a deduction.
 */
let subject = null;
/** The change whose effects are shown, as JSON. */
let previewed = null;

/** Opens the dialog for a new deduction on one of `criteria`. The deduction replaces `comment`. */
export function createDeduction(criteria, comment) {
  subject = { comment, work: state.work };
  const chosen = [findCriterion(comment.criterion), activeCriterion()].find((it) => criteria.includes(it)) ?? criteria[0];
  show("New deduction", criteria, { criterion: chosen.name, text: comment.text });
}

export function changeDeduction(deduction) {
  subject = { deduction };
  show("Change a deduction", [findCriterion(deduction.criterion)], deduction);
}

function show(title, criteria, { criterion, points, text }) {
  byId("deduction-title").textContent = title;
  fields.criterion.replaceChildren(...criteria.map((criterion) => new Option(titleOf(criterion), criterion.name)));
  fields.criterion.value = criterion;
  fields.criterion.disabled = criteria.length === 1;
  fields.points.value = points ?? "";
  fields.points.setCustomValidity("");
  fields.text.value = text;

  forgetPreview();
  dialog.showModal();
  fields.points.focus();
  fields.points.select();
}

function forgetPreview() {
  previewed = null;
  const hint = subject.deduction
    ? "This changes it for everyone who has it. You see the effect first."
    : "All markers can then apply it with one key. It counts once for a student, however many lines have it.";
  byId("effects").replaceChildren(h("p.faint", {}, hint));
  byId("submit-deduction").textContent = subject.deduction ? "Preview" : "Create and apply";
}

/** Returns the edit that the fields describe, or null if they are invalid. */
function readEdit() {
  const { name, maximum } = findCriterion(fields.criterion.value);
  const points = readPoints(fields.points, maximum);
  if (points === null) return null;

  const { id = newId(), versions = [] } = subject.deduction ?? {};
  return { deduction: id, criterion: name, points, maximum, text: fields.text.value.trim(), replaces: versions };
}

async function preview(edit) {
  let effects;
  try {
    effects = await call({ call: "preview_deduction", edit });
  } catch (error) {
    byId("effects").replaceChildren(h("p.bad", {}, `No preview: ${error.message}.`));
    return;
  }

  const rows = effects.map(({ student, before, after }) => {
    const known = findStudent(student);
    const name = known ? nameOf(known) : "A new student";
    return h("li", {}, h("span", {}, name), h("span", {}, `${before ?? "–"} → `, h("strong", {}, `${after ?? "–"}`)));
  });
  const students = count(effects.length, "student");
  const summary = effects.length > 0 ? `This changes it for ${students}:` : "Nobody has this deduction yet.";

  previewed = JSON.stringify(edit);
  byId("effects").replaceChildren(h("p", {}, summary), h("ul", {}, rows));
  byId("submit-deduction").textContent = effects.length > 0 ? `Change for ${students}` : "Change";
}

form.addEventListener("submit", (event) => {
  event.preventDefault();
  const edit = readEdit();
  if (!edit) return;

  if (subject.deduction && previewed !== JSON.stringify(edit)) {
    preview(edit);
    return;
  }

  const { comment, work = state.work } = subject;
  send({ call: "save_deduction", student: work.student, edit });
  if (comment) {
    const { criterion, deduction } = edit;
    saveComment({ id: newId(), ...comment, criterion, deduction, text: "" }, work);
  }
  dialog.close();
  byId("listing").focus({ preventScroll: true });
});

form.addEventListener("input", forgetPreview);
byId("cancel-deduction").addEventListener("click", () => dialog.close());
fields.text.addEventListener("keydown", (event) => {
  if (event.key === "Enter" && (event.ctrlKey || event.metaKey)) form.requestSubmit();
});
