// The dialog in which the instructor makes, changes or takes back a decision, after a preview.

import { decide, listSeen, part, save, shown } from "./decide-calls.js";
import { describeExercises, describeStanding, renderMove } from "./decide-texts.js";
import { h, readPoints } from "./dom.js";
import { formatNumber, tr } from "./locale.js";

/** @import { Decision, Proposal, Prospect, Saved, Student } from "./decide-calls.js" */

const dialog = /** @type {HTMLDialogElement} */ (part("decision"));
const form = /** @type {HTMLFormElement} */ (dialog.querySelector("form"));
const fieldset = /** @type {HTMLFieldSetElement} */ (part("decision-fields"));
const submit = /** @type {HTMLButtonElement} */ (part("submit-decision"));

/** The student whom the fields are about, and the table that they change. */
let subject = { student: /** @type {Student} */ ({}), old: /** @type {Decision | null} */ (null) };

/** The proposal whose effect is shown, or is being computed. */
let asked = /** @type {Proposal | null} */ (null);

/**
 * @param {string} name
 * @returns {HTMLInputElement}
 */
function field(name) {
  return /** @type {HTMLInputElement} */ (form.elements.namedItem(name));
}

/**
 * Opens the dialog for a new decision of this `kind` about `student`, or for changing the `saved` one.
 *
 * @param {Student} student
 * @param {string} kind
 * @param {Saved} [saved]
 * @returns {void}
 */
export function openForm(student, kind, saved) {
  const { exercises, students, is_synced: isSynced } = shown.prospect;
  subject = { student, old: saved?.decision ?? null };
  form.reset();
  fieldset.hidden = false;
  part("decision-title").textContent = student.name;
  part("team-label").textContent = tr("decide-field-team", { name: student.team ?? "" });

  const listed = students.filter((it) => !it.unmatched_upload);
  const absentFirst = listed.toSorted((first, second) => first.attempts.length - second.attempts.length);
  field("student").replaceChildren(new Option("", ""), ...absentFirst.map(({ id, name }) => new Option(`${name} (${id})`, id)));
  field("exercise").replaceChildren(new Option(tr("marking-overall-mark"), ""), ...exercises.map((id) => new Option(id, id)));
  field("attempt").replaceChildren(...student.attempts.map(({ label }, at) => new Option(`${at + 1}. ${label}`, `${at + 1}`)));

  for (const option of Array.from(field("kind").querySelectorAll("option"))) {
    option.disabled = (option.value === "time" && student.attempts.length === 0) || (option.value === "extension" && isSynced);
  }
  field("kind").value = kind === "extension" && isSynced ? "excuse" : kind;
  field("attempt").value = `${student.counted ?? student.attempts.length}`;
  field("team").checked = Boolean(saved ? saved.decision.team : student.team && kind === "time");
  if (saved) fillIn(saved);

  forgetPreview();
  dialog.showModal();
}

/**
 * @param {Saved} saved
 * @returns {void}
 */
function fillIn({ decision, local_time: time }) {
  field("exercise").value = decision.exercise ?? "";
  field("value").value = formatNumber(decision.mark ?? decision.points ?? "");
  field("days").value = `${decision.days ?? ""}`;
  field("time").value = time?.slice(0, "YYYY-MM-DDThh:mm".length) ?? "";
  field("reason").value = decision.reason ?? "";
}

/**
 * Opens the dialog without fields, with the effect of `proposal` on `students` and on anybody else.
 *
 * @param {string} title
 * @param {Student[]} students
 * @param {Proposal} proposal
 * @returns {void}
 */
export function confirm(title, students, proposal) {
  fieldset.hidden = true;
  fieldset.disabled = true;
  part("decision-title").textContent = title;
  dialog.showModal();
  preview({ ...proposal, ...listSeen(students) }, students);
}

/** Shows the fields of the chosen kind, without any effect. */
function forgetPreview() {
  const { scale, time_zone: zone } = shown.prospect;
  const kind = field("kind").value;
  fieldset.disabled = false;

  for (const label of Array.from(fieldset.querySelectorAll("label"))) {
    const control = /** @type {HTMLInputElement} */ (label.control);
    const isFixed = (control.name === "kind" && subject.old) || (control.name === "team" && !subject.student.team);
    label.hidden = Boolean(isFixed) || !label.dataset.for?.split(" ").includes(kind);
    control.disabled = label.hidden;
  }

  field("time").required = kind === "time" || !field("days").value;
  // Work cannot have come in the future. Swedish writes a time as ISO 8601 does, with a space for the `T`.
  const now = new Date().toLocaleString("sv-SE", { timeZone: zone, dateStyle: "short", timeStyle: "short" });
  field("time").max = kind === "time" ? now.replace(" ", "T") : "";
  part("value-label").textContent = tr(kind === "mark" ? "decide-field-mark" : "marking-points-to-add", { scale });
  part("time-label").textContent = tr(kind === "time" ? "decide-field-time" : "decide-field-due", { zone });

  asked = null;
  part("effect").replaceChildren();
  submit.disabled = false;
  submit.textContent = tr("marking-preview");
}

/**
 * Returns the table that the fields describe, or null if they are invalid.
 *
 * @returns {Decision | null}
 */
function readDecision() {
  const { student, old } = subject;
  const kind = field("kind").value;
  const reason = field("reason").value.trim();
  const owner = field("team").checked ? { team: student.team } : { student: student.id };

  if (kind === "upload") return { kind: "choice", student: field("student").value, upload: student.unmatched_upload };
  if (kind === "excuse") return { kind, student: student.id, reason };
  if (kind === "time") return { kind: "choice", ...owner, attempt: Number(field("attempt").value), submitted_at: field("time").value };
  if (kind === "extension") {
    const length = field("days").value ? { days: Number(field("days").value) } : { due: field("time").value };
    return { kind, ...owner, ...length, reason };
  }

  const { scale } = shown.prospect;
  const value = readPoints(field("value"), scale, kind === "mark" ? 0 : -scale);
  if (value === null) return null;
  return { kind: "adjustment", ...owner, exercise: field("exercise").value || null, attempt: old?.attempt, [kind]: value, reason };
}

/**
 * Returns the set mark that `decision` replaces, if any. The report would otherwise show both.
 *
 * @param {Decision} decision
 * @returns {Decision | null}
 */
function findSetMark(decision) {
  const subjectOf = (/** @type {Decision} */ it) => JSON.stringify([it.student, it.team, it.exercise, it.attempt]);
  const isReplaced = (/** @type {Decision} */ old) => typeof old.mark === "number" && subjectOf(old) === subjectOf(decision);
  const saved = shown.prospect.decisions.map((it) => it.decision);
  return typeof decision.mark === "number" ? (saved.findLast(isReplaced) ?? null) : null;
}

/** Previews the decision in the fields. */
function previewFields() {
  const decision = readDecision();
  if (!decision) return;

  const { student } = subject;
  const edits = [{ old: subject.old ?? findSetMark(decision), new: decision }];
  // A lower mark must not make another attempt the best.
  if (typeof decision.mark === "number" && student.pin) edits.push({ old: null, new: student.pin });

  const students = [student, ...shown.prospect.students.filter(({ id }) => decision.upload && id === decision.student)];
  preview({ edits, ...listSeen(students) }, students);
}

/**
 * Shows the effect of `proposal`, which is about `students`, unless the dialog changes meanwhile.
 *
 * @param {Proposal} proposal
 * @param {Student[]} students
 * @returns {Promise<void>}
 */
async function preview(proposal, students) {
  asked = proposal;
  submit.disabled = true;
  submit.textContent = tr("decide-save");
  part("effect").replaceChildren(h("p.faint", {}, tr("decide-working")));

  try {
    const { prospect } = await decide({ preview: proposal });
    if (asked !== proposal || !prospect) return;
    part("effect").replaceChildren(h("ul.rows", {}, listEffects(prospect, students)), h("p.faint", {}, tr("decide-about-saving")));
    submit.disabled = false;
    // A long list must be read from its start.
    submit.focus({ preventScroll: true });
  } catch (error) {
    if (asked !== proposal) return;
    if (!fieldset.hidden) forgetPreview();
    part("effect").replaceChildren(h("pre.bad", {}, /** @type {Error} */ (error).message));
  }
}

/**
 * Returns a line for each of `students`, and for each other student whose result differs in `prospect`.
 *
 * @param {Prospect} prospect
 * @param {Student[]} students
 * @returns {HTMLElement[]}
 */
function listEffects(prospect, students) {
  const earlier = new Map(shown.prospect.students.map((student) => [student.id, student]));

  return prospect.students.flatMap((after) => {
    const before = earlier.get(after.id) ?? null;
    const [old, changed] = [before, after].map((it) => describeStanding(it?.standing ?? null, it?.automatic_part));
    const exercises = describeExercises({ ...after, before: before?.standing ?? null, after: after.standing });
    if (old === changed && exercises.length === 0 && !students.some(({ id }) => id === after.id)) return [];

    const due = after.due && after.due !== before?.due ? [tr("decide-due", { date: after.due })] : [];
    const lateness = after.days_late > 0 && after.days_late !== before?.days_late ? [tr("decide-days-late", { count: after.days_late })] : [];
    const causes = after.questions.flatMap((question) => question.causes);
    return [renderMove(after.name, old, changed, [...exercises, ...due, ...lateness, ...causes])];
  });
}

form.addEventListener("submit", (event) => {
  event.preventDefault();
  if (!asked) return previewFields();

  save(asked);
  dialog.close();
});

form.addEventListener("input", ({ target }) => {
  // An extension has either a number of days or a date.
  if (target === field("days")) field("time").value = "";
  if (target === field("time")) field("days").value = "";
  forgetPreview();
});

dialog.addEventListener("close", () => {
  if (!dialog.open) asked = null;
});
part("cancel-decision").addEventListener("click", () => dialog.close());
