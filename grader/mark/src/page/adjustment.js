// The dialog in which the instructor raises or lowers a mark, after a preview of the new mark.

import { callNow } from "./api.js";
import { byId, h, readPoints } from "./dom.js";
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

  byId("adjustment-title").textContent = `Adjust the mark of ${nameOf(findStudent(student))}`;
  byId("adjustment-scale").textContent = `Points to add, of ${markSoFar.scale}`;
  form.reset();
  fields.exercise.replaceChildren(...exercises.map(({ id, title }) => new Option(title, id)), new Option("Overall mark", ""));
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
  if (!fields.exercise.value) return "The points count last, after lateness and rounding.";
  if (!subject.mark.deducts_from_mark) return "The points count after caps, penalties and lateness.";
  return "The points count after caps and penalties. Late points are then deducted from the overall mark.";
}

function forgetPreview() {
  subject = { ...subject };
  isPreviewed = false;
  showEffect(h("p.faint", {}, describeStep()), h("p.faint", {}, "A negative number lowers the mark. You see the effect first."));
  byId("submit-adjustment").textContent = "Preview";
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
    if (after.kind !== "scored") throw new Error("the student has no mark now");
  } catch (error) {
    if (subject === asked) showEffect(h("p.bad", {}, `Nothing was changed: ${error.message}.`));
    return;
  }
  if (subject !== asked) return;

  const before = subject.mark;
  const { exercise } = request.edit;
  const markOf = ({ exercises }) => formatMark(exercises.find(({ id }) => id === exercise));
  const row = (label, old, changed) => h("p", {}, `${label}: ${old} → `, h("strong", {}, `${changed}`));
  showEffect(
    exercise && before.exercises.length > 1 ? row(exercise, markOf(before), markOf(after)) : "",
    row("Mark", formatMark(before), formatMark(after)),
    h("p.faint", {}, "This goes into adjustments.toml, where you can change or remove it."));

  isPreviewed = true;
  byId("submit-adjustment").textContent = request.edit.points < 0 ? "Take off" : "Give back";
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
