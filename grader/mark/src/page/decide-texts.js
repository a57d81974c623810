// Words marks and decisions.

import { h } from "./dom.js";
import { formatNumber, tr, withCode } from "./locale.js";

/** @import { Move, Saved, Standing } from "./decide-calls.js" */

/** @type {Record<string, string>} */
const STATUSES = {
  absent: "decide-status-absent",
  awaiting: "decide-status-awaiting",
  conflict: "decide-status-held",
  excused: "marking-unscored-excused",
  failed: "marking-unscored-failed",
  held: "decide-status-held",
  pending: "marking-unscored-pending",
};

/**
 * Returns the mark of `standing`, or the reason why it has none.
 *
 * @param {Standing | null} standing
 * @param {number | null} [automaticPart]
 * @returns {string}
 */
export function describeStanding(standing, automaticPart = null) {
  if (!standing) return tr("decide-status-unlisted");
  const { status, mark, mark_at_most: highest } = standing;

  if (standing.counts_as_zero) return tr("decide-status-zero");
  if (automaticPart !== null) return tr("decide-status-automatic", { mark: automaticPart });
  if (mark === null) return tr(STATUSES[status] ?? "marking-unknown");
  return highest === null ? formatNumber(mark) : tr("marking-range", { lowest: mark, highest });
}

/**
 * Returns the marks of the exercises that `move` changes, if the overall mark does not show that.
 *
 * @param {Move} move
 * @returns {string[]}
 */
export function describeExercises({ before, after }) {
  if (!before || !after || before.mark === null || before.mark !== after.mark) return [];

  const ids = Object.keys({ ...before.exercises, ...after.exercises });
  const changed = ids.filter((id) => before.exercises[id] !== after.exercises[id]);
  return changed.map((id) => `${id} ${formatNumber(before.exercises[id] ?? 0)} → ${formatNumber(after.exercises[id] ?? 0)}`);
}

/**
 * Returns a line of a list of marks that move, with `remarks` below the marks.
 *
 * @param {string} name
 * @param {string} before
 * @param {string} after
 * @param {string[]} remarks
 * @returns {HTMLElement}
 */
export function renderMove(name, before, after, remarks) {
  const notes = remarks.map((remark) => h("small.cause", {}, withCode(remark)));
  return h("li", {}, h("span", {}, name), h("span", {}, `${before} → `, h("strong", {}, after), notes));
}

/**
 * Says what a table of `adjustments.toml` decides, without its reason.
 *
 * @param {Saved} saved
 * @returns {string}
 */
export function describeDecision({ decision, time }) {
  const { kind, exercise, attempt, upload, points, mark, days } = decision;
  const date = time ?? "";

  if (kind === "excuse") return tr("decide-is-excused");
  if (kind === "extension") return days ? tr("decide-has-days", { count: days }) : tr("decide-has-until", { date });
  if (upload) return tr("decide-has-upload", { name: upload });
  if (kind === "choice" && !time) return tr("decide-has-attempt", { number: attempt ?? 0 });

  let text = tr("decide-has-time", { date });
  if (typeof mark === "number") text = tr("decide-has-mark", { mark });
  if (typeof points === "number") text = tr("decide-has-points", { count: Math.abs(points), sign: points < 0 ? "−" : "+" });

  const limits = [exercise, attempt && tr("marking-attempt", { number: attempt })].filter(Boolean);
  return limits.length > 0 ? `${text} (${limits.join(", ")})` : text;
}
