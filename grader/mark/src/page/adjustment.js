// The dialog in which the instructor raises or lowers a mark, after a preview of the new mark.

import { callNow } from "./api.js";
import { byId, h, readPoints } from "./dom.js";
import { tr, withCode } from "./locale.js";
import { formatMark, markSoFar, reloadMark } from "./mark-so-far.js";
import { send } from "./outbox.js";
import { activeCriterion, nameOf, on, state } from "./state.js";
import { findStudent } from "./students.js";

const dialog = byId("adjustment");
const form = dialog.querySelector("form");
const fields = form.elements;

/** The student, the upload and the mark for which the dialog was opened. Any input makes a new object. */
let subject = null;
/** Whether the effect of the fields is shown. */
let isPreviewed = false;

function open() {
  const { student, upload, exercises } = state.work;
  subject = { student, upload, mark: markSoFar };

  byId("adjustment-title").textContent = tr("marking-adjust", { name: nameOf(findStudent(student)) });
  byId("adjustment-scale").textContent = tr("marking-points-to-add", { scale: markSoFar.scale });
  form.reset();
  fields.exercise.replaceChildren(...exercises.map(({ id, title }) => new Option(title, id)), new Option(tr("marking-overall-mark"), ""));
  fields.exercise.value = activeCriterion()?.exercise ?? exercises[0].id;

  forgetPreview();
  dialog.showModal();
  fields.points.focus();
}

function showEffect(...paragraphs) {
  byId("adjustment-effect").replaceChildren(...paragraphs);
}

/**
 * Says at which step of the computation the points count.
 *
 * @returns {string}
 */
function describeStep() {
  if (!fields.exercise.value) return tr("marking-counts-last");
  if (!subject.mark.deducts_from_mark) return tr("marking-counts-after-lateness");
  return tr("marking-counts-before-lateness");
}

function forgetPreview() {
  subject = { ...subject };
  isPreviewed = false;
  showEffect(h("p.faint", {}, describeStep()), h("p.faint", {}, tr("marking-about-adjustment")));
  byId("submit-adjustment").textContent = tr("marking-preview");
}

/** Returns the request that the fields describe, or null if they are invalid. */
function readRequest() {
  const points = readPoints(fields.points, subject.mark.scale, -subject.mark.scale);
  if (points === null) return null;

  const { student, upload } = subject;
  return { student, edit: { upload, exercise: fields.exercise.value || null, points, reason: fields.reason.value } };
}

/** Shows the mark before and after `request`. Shows nothing if the dialog has changed meanwhile. */
async function preview(request) {
  const asked = subject;

  let after;
  try {
    after = await callNow({ call: "preview_adjustment", ...request });
    if (after.kind !== "scored") throw new Error(tr("marking-no-mark-to-adjust"));
  } catch (error) {
    if (subject === asked) showEffect(h("p.bad", {}, withCode(tr("marking-nothing-changed", { reason: error.message }))));
    return;
  }
  if (subject !== asked) return;

  const before = subject.mark;
  const { exercise } = request.edit;
  const markOf = ({ exercises }) => formatMark(exercises.find(({ id }) => id === exercise));
  const row = (label, old, changed) => h("p", {}, tr("marking-labelled", { label, text: old }), " → ", h("strong", {}, `${changed}`));
  showEffect(
    exercise && before.exercises.length > 1 ? row(exercise, markOf(before), markOf(after)) : "",
    row(tr("marking-mark"), formatMark(before), after.is_held ? tr("decide-status-held") : formatMark(after)),
    after.is_held ? h("p.warning", {}, tr("marking-held")) : "",
    h("p.faint", {}, tr("marking-adjustment-file")));

  isPreviewed = true;
  byId("submit-adjustment").textContent = tr(request.edit.points < 0 ? "marking-take-off" : "marking-give-back");
}

function save(request) {
  send({ call: "save_adjustment", ...request });
  dialog.close();
  byId("listing").focus({ preventScroll: true });
}

form.addEventListener("submit", (event) => {
  event.preventDefault();
  const request = readRequest();
  if (!request) return;

  if (isPreviewed) {
    save(request);
  } else {
    preview(request);
  }
});

form.addEventListener("input", forgetPreview);
byId("cancel-adjustment").addEventListener("click", () => dialog.close());
byId("give-back").addEventListener("click", open);

on("saved", (request) => request.call === "save_adjustment" && reloadMark());
on("mark-so-far", () => {
  const button = byId("give-back");
  button.hidden = state.class.role !== "instructor";
  button.disabled = markSoFar?.kind !== "scored" || state.work.exercises.length === 0;
});
