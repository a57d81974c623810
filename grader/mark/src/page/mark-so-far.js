// Shows the open student's mark with the points that are saved so far, and the adjustments in it.

import { callNow } from "./api.js";
import { byId, count, h } from "./dom.js";
import { emit, on, state } from "./state.js";

const RETRY_MS = 3000;

/** The reason why a student has no mark, by the student's status. */
const REASONS = {
  absent: "no upload",
  awaiting: "no upload",
  excused: "excused",
  pending: "not graded yet",
  failed: "could not be graded",
  conflict: "no attempt is chosen",
};

/** The open student's mark, as the server last gave it, or null. Event: "mark-so-far". */
export let markSoFar = null;

/** The student and the review for which the mark was last requested. */
let requested = {};
let isLoading = false;

/** Returns a mark as text, such as "46.67 to 76.67". */
export function formatMark({ mark, mark_at_most }) {
  return mark === mark_at_most ? `${mark}` : `${mark} to ${mark_at_most}`;
}

/** Requests the mark again if the student or the student's marks have changed. */
async function update() {
  if (!state.work) return;
  const { student, upload } = state.work;
  const wanted = { student, review: JSON.stringify(state.review) };
  if (wanted.student === requested.student && wanted.review === requested.review) return;

  // An outdated mark is dimmed, and another student's mark is never shown.
  if (wanted.student !== requested.student) show(null);
  byId("mark-so-far").ariaBusy = "true";
  if (isLoading) return;

  requested = wanted;
  isLoading = true;
  const reply = await callNow({ call: "mark_so_far", student, upload }).catch((error) => ({ error }));
  isLoading = false;

  const isCurrent = wanted.student === state.work?.student && wanted.review === JSON.stringify(state.review);
  if (!isCurrent) return reloadMark();

  byId("mark-so-far").ariaBusy = "false";
  show(reply.error ? null : reply, reply.error);
  if (reply.error) setTimeout(reloadMark, RETRY_MS);
}

/** Requests the mark again, even if the student's marks are unchanged. */
export function reloadMark() {
  requested.review = null;
  update();
}

function show(mark, error) {
  markSoFar = mark;
  const isFinal = mark?.kind === "scored" && !mark.is_awaiting && mark.lapsed.length === 0;
  byId("mark-so-far").replaceChildren(h("h3", {}, isFinal ? "Mark" : "Mark so far"), describe(mark, error));

  const remarks = mark?.kind === "scored" ? [...describeLateness(mark), ...mark.adjustments.map(describeAdjustment), ...mark.lapsed.map(describeLapse)] : [];
  if (error) remarks.push(h("li.bad", {}, `The mark is unknown: ${error.message}.`));
  byId("mark-remarks").replaceChildren(...remarks);
  emit("mark-so-far");
}

function describe(mark, error) {
  if (!mark) return h("span.faint", {}, error ? "unknown" : "…");
  if (mark.kind === "other_upload") return h("span.faint", {}, "there is a new upload");
  if (mark.kind === "other_checks") return h("span.faint", {}, "the checks have changed");
  if (mark.kind === "unscored") return h("span.faint", {}, REASONS[mark.status] ?? mark.status);

  const title = mark.is_awaiting && "From no points to full points for the criteria that are not marked yet";
  return h("span.score", { title }, h("strong", {}, formatMark(mark)), ` / ${mark.scale}`);
}

function describeLateness({ exercises, late_deduction }) {
  if (late_deduction) {
    const { days, before, after } = late_deduction;
    return [h("li", {}, `The work is ${count(days, "day")} late, so the overall mark goes from ${before} to ${after}.`)];
  }

  const late = exercises.filter((exercise) => exercise.days_late > 0);
  return late.map(({ id, days_late }) => h("li", {}, `${id} is ${count(days_late, "day")} late.`));
}

function describeAdjustment({ exercise, before, after, reason }) {
  const change = `${exercise ?? "The mark"} is adjusted from ${before} to ${after}`;
  return h("li", {}, reason ? `${change}: ${reason}` : `${change}.`);
}

/**
 * Returns the remark on an adjustment that was made for earlier work. An assistant gets no `reason`.
 *
 * @param {{ exercise: string | null, operator: string, points: number, reason: string }} adjustment
 * @returns {HTMLElement}
 */
function describeLapse({ exercise, operator, points, reason }) {
  const change = `${exercise ?? "mark"} ${operator}${points}`;
  const remedy = state.class.role === "instructor"
    ? "The student has no mark until you decide: in adjustments.toml, give it the new attempt, or delete it."
    : "The student has no mark until the instructor decides.";
  return h("li.lapsed", {}, `The adjustment (${reason ? `${change}: ${reason}` : change}) was for earlier work. ${remedy}`);
}

on("marks", update);
on("work", reloadMark);
