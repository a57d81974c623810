// The dialog in which the instructor gives points back, after a preview of the new mark.

import { callNow } from "./api.js";
import { byId, h, readPoints, toast } from "./dom.js";
import { formatMark, markSoFar, reloadMark } from "./mark-so-far.js";
import { activeCriterion, nameOf, on, state } from "./state.js";
import { findStudent } from "./students.js";

const dialog = byId("adjustment");
const form = dialog.querySelector("form");
const fields = form.elements;

/** The student, the upload and the mark for which the dialog was opened. */
let subject = null;
/** The request whose effect is shown, as JSON. */
let previewed = null;

function open() {
  const { student, upload, exercises } = state.work;
  subject = { student, upload, owner: state.class.owner, name: nameOf(findStudent(student)), mark: markSoFar };

  byId("adjustment-title").textContent = `Give points back to ${subject.name}`;
  byId("adjustment-scale").textContent = `Points, of ${markSoFar.scale}`;
  form.reset();
  fields.exercise.replaceChildren(...exercises.map(({ id, title }) => new Option(title, id)));
  fields.exercise.value = activeCriterion()?.exercise ?? exercises[0].id;

  forgetPreview();
  dialog.showModal();
  fields.points.focus();
}

function showEffect(...paragraphs) {
  byId("adjustment-effect").replaceChildren(...paragraphs);
}

function forgetPreview() {
  previewed = null;
  showEffect(h("p.faint", {}, "The points are added after caps, penalties and lateness. You see the effect first."));
  byId("submit-adjustment").textContent = "Preview";
}

/** Returns the request that the fields describe, or null if they are invalid. */
function readRequest() {
  const points = readPoints(fields.points, subject.mark.scale);
  if (points === null) return null;

  const { student, upload, owner } = subject;
  return { student, owner, edit: { upload, exercise: fields.exercise.value, points, reason: fields.reason.value } };
}

async function preview(request) {
  const before = subject.mark;
  const after = await callNow({ call: "preview_adjustment", ...request });
  if (after.kind !== "scored") throw new Error("the student has no mark now");

  const { exercise } = request.edit;
  const markOf = ({ exercises }) => exercises.find(({ id }) => id === exercise).mark;
  const row = (label, old, changed) => h("p", {}, `${label}: ${old} → `, h("strong", {}, `${changed}`));
  showEffect(
    before.exercises.length > 1 ? row(exercise, markOf(before), markOf(after)) : "",
    row("Mark", formatMark(before), formatMark(after)),
    h("p.faint", {}, "This goes into adjustments.toml, where you can change or remove it."));

  previewed = JSON.stringify(request);
  byId("submit-adjustment").textContent = "Give back";
}

// The server saves an adjustment only once, so the instructor can try again after any error.
async function save(request) {
  const { name } = subject;
  await callNow({ call: "save_adjustment", ...request });
  dialog.close();
  byId("listing").focus({ preventScroll: true });
  toast(`Saved the adjustment for ${name}.`);
  reloadMark();
}

form.addEventListener("submit", async (event) => {
  event.preventDefault();
  const request = readRequest();
  if (!request || form.ariaBusy === "true") return;

  const isConfirmed = previewed === JSON.stringify(request);
  form.ariaBusy = "true";
  try {
    await (isConfirmed ? save(request) : preview(request));
  } catch (error) {
    const mayBeSaved = isConfirmed && (error.status === 0 || error.status >= 500);
    const text = mayBeSaved ? `Perhaps not saved: ${error.message}. Try again.` : `Not saved: ${error.message}.`;
    showEffect(h("p.bad", {}, text));
  }
  form.ariaBusy = "false";
});

form.addEventListener("input", forgetPreview);
byId("cancel-adjustment").addEventListener("click", () => dialog.close());
byId("give-back").addEventListener("click", open);

on("mark-so-far", () => {
  const button = byId("give-back");
  button.hidden = state.class.role !== "instructor";
  button.disabled = markSoFar?.kind !== "scored" || state.work.exercises.length === 0;
});
