// Shows the open student's mark with the points that are saved so far, and the adjustments in it.

import { callNow } from "./api.js";
import { byId, h } from "./dom.js";
import { formatNumber, tr, withCode } from "./locale.js";
import { emit, on, state } from "./state.js";

const RETRY_MS = 3000;

/** The reason why a student has no mark, by the student's status. */
const REASONS = {
  absent: "marking-unscored-absent",
  awaiting: "marking-unscored-absent",
  excused: "marking-unscored-excused",
  pending: "marking-unscored-pending",
  failed: "marking-unscored-failed",
  conflict: "marking-unscored-conflict",
};

/** The open student's mark, as the server last gave it, or null. Event: "mark-so-far". */
export let markSoFar = null;

/** The student and the review for which the mark was last requested. */
let requested = {};
let isLoading = false;

/** Returns a mark as text, such as "46.67 to 76.67". */
export function formatMark({ mark, mark_at_most }) {
  return mark === mark_at_most ? formatNumber(mark) : tr("marking-range", { lowest: mark, highest: mark_at_most });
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
  const isFinal = mark?.kind === "scored" && !mark.is_awaiting && !mark.is_held && mark.lapsed.length === 0;
  byId("mark-so-far").replaceChildren(h("h3", {}, tr(isFinal ? "marking-mark" : "marking-mark-so-far")), describe(mark, error));

  const remarks = mark?.kind === "scored" ? [...describeLateness(mark), ...mark.adjustments.map(describeAdjustment), ...mark.lapsed.map(describeLapse)] : [];
  if (mark?.is_held && mark.lapsed.length === 0) remarks.push(h("li.held", {}, withCode(tr("marking-held"))));
  if (error) remarks.push(h("li.bad", {}, tr("marking-unknown-reason", { reason: error.message })));
  byId("mark-remarks").replaceChildren(...remarks);
  emit("mark-so-far");
}

function describe(mark, error) {
  if (!mark) return h("span.faint", {}, error ? tr("marking-unknown") : "…");
  if (mark.kind === "other_upload") return h("span.faint", {}, tr("marking-other-upload"));
  if (mark.kind === "other_checks") return h("span.faint", {}, tr("marking-other-checks"));
  if (mark.kind === "unscored") return h("span.faint", {}, tr(REASONS[mark.status] ?? "marking-unknown"));

  const title = mark.is_awaiting && tr("marking-about-range");
  return h("span.score", { title }, h("strong", {}, formatMark(mark)), ` / ${formatNumber(mark.scale)}`);
}

function describeLateness({ exercises, late_deduction }) {
  if (late_deduction) {
    const { days, before, after } = late_deduction;
    return [h("li", {}, tr("marking-late-mark", { count: days, before, after }))];
  }

  const late = exercises.filter((exercise) => exercise.days_late > 0);
  return late.map(({ id, days_late }) => h("li", {}, tr("marking-late-exercise", { exercise: id, count: days_late })));
}

function describeAdjustment({ exercise, before, after, reason }) {
  const change = tr(exercise ? "marking-adjusted-exercise" : "marking-adjusted-mark", { exercise, before, after });
  return h("li", {}, reason ? tr("marking-labelled", { label: change, text: reason }) : `${change}.`);
}

/**
 * Returns the remark on an adjustment that was made for earlier work. An assistant gets no `reason`.
 *
 * @param {{ exercise: string | null, operator: string, points: number, reason: string }} adjustment
 * @returns {HTMLElement}
 */
function describeLapse({ exercise, operator, points, reason }) {
  const change = `${exercise ?? tr("marking-lapsed-mark")} ${operator}${formatNumber(points)}`;
  const explained = reason ? tr("marking-labelled", { label: change, text: reason }) : change;
  const remedy = tr(state.class.role === "instructor" ? "marking-lapsed-instructor" : "marking-lapsed-assistant");
  return h("li.lapsed", {}, tr("marking-lapsed", { change: explained }), " ", withCode(remedy));
}

on("marks", update);
on("work", reloadMark);
