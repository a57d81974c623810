// The deductions as they will be once everything is saved, and the digit that applies each.

import { formatNumber, tr } from "./locale.js";
import { outbox } from "./outbox.js";
import { state } from "./state.js";
import { load, store } from "./storage.js";

/** Returns all deductions by ID, including the deleted deductions. */
function listDeductions() {
  const byId = new Map(state.review.deductions.map((deduction) => [deduction.id, deduction]));
  for (const { call, id, edit } of outbox.pending) {
    if (call !== "save_deduction") continue;

    const versions = [`${state.class.marker}/${id}`];
    byId.set(edit.deduction, { ...byId.get(edit.deduction), ...edit, id: edit.deduction, versions });
  }
  return byId;
}

export const findDeduction = (id) => listDeductions().get(id);

/**
 * Returns the deductions of a criterion, each with its `number`, which counts from 1.
 *
 * A deduction keeps its number for as long as the tab is open. Otherwise a digit would apply
 * another deduction than the marker meant, whenever somebody else had just deleted a deduction.
 */
export function deductionsOf(criterion) {
  const all = [...listDeductions().values()];
  const deductions = all.filter((deduction) => deduction.criterion === criterion.name && !deduction.is_deleted);

  const name = `deductions ${state.class.owner} ${criterion.name}`;
  const knownIds = load(name) ?? [];
  const ids = [...new Set([...knownIds, ...deductions.map((deduction) => deduction.id)])];
  if (ids.length > knownIds.length) store(name, ids);

  const numbered = deductions.map((deduction) => ({ ...deduction, number: ids.indexOf(deduction.id) + 1 }));
  return numbered.sort((a, b) => a.number - b.number);
}

/** Returns the points of a deduction with their sign, such as "−3", or "+2" for a bonus. */
export function describeCost({ points, is_bonus }) {
  return `${is_bonus ? "+" : "−"}${formatNumber(points ?? "?")}`;
}

/**
 * Returns the cost of a deduction on the course's scale, or null if the rubric has the same figure.
 *
 * @param {{ id: string, points: number | null, is_bonus: boolean }} deduction
 * @returns {string | null}
 */
export function describeReportedCost(deduction) {
  const points = state.review.reported.deductions[deduction.id];
  if (points === undefined || points === deduction.points) return null;
  return tr("marking-reported-cost", { cost: describeCost({ ...deduction, points }) });
}
