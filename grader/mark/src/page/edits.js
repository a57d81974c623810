// The changes that a marker makes to the open student's marks.

import { toast } from "./dom.js";
import { tr } from "./locale.js";
import { newId, outbox, save } from "./outbox.js";
import { findCriterion, isMine, isOutside, marksOf, state, titleOf } from "./state.js";
import { offerUndo, remember } from "./undo.js";

export function commentEdit({ id, exercise, criterion, place, text, deduction }) {
  return { kind: "comment", comment: id, exercise, criterion, place, text, deduction };
}

export const removalEdit = ({ id }) => ({ kind: "remove", comment: id });

export function pointsEdit(criterion, start) {
  return { kind: "points", criterion: criterion.name, start, maximum: criterion.maximum };
}

export const saveComment = (comment) => save(commentEdit(comment));
export const savePoints = (criterion, start) => save(pointsEdit(criterion, start));

/**
 * Returns the marker's starting points for the criterion, from which deductions are subtracted.
 * Returns null if the marker has given no points.
 */
export function startOf(criterion) {
  const pending = pendingEdits().findLast((edit) => edit.kind === "points" && edit.criterion === criterion.name);
  return (pending ?? marksOf(criterion).given.find(isMine))?.start ?? null;
}

/** Returns the edits of the open student that are not saved yet. */
export function pendingEdits() {
  const requests = outbox.pending.filter((request) => request.call === "save");
  return requests.filter((request) => request.student === state.work.student).map((request) => request.edit);
}

/** Returns a key for a comment that is unique among the comments of all markers. */
export const keyOf = ({ id, marker = state.class.marker }) => `${marker} ${id}`;

/** Returns the comments of all markers, as they will be once everything is saved. */
export function comments() {
  const byKey = new Map(state.review.marks.comments.map((comment) => [keyOf(comment), comment]));
  for (const edit of pendingEdits()) {
    if (edit.kind === "comment") {
      byKey.set(keyOf({ id: edit.comment }), { ...edit, id: edit.comment, marker: state.class.marker, isPending: true });
    } else if (edit.kind === "remove") {
      byKey.delete(keyOf({ id: edit.comment }));
    }
  }
  return [...byKey.values()];
}

/** Returns the marker's own comments that apply `deduction`. */
export function usesOf(deduction) {
  return comments().filter((comment) => comment.deduction === deduction.id && isMine(comment));
}

/**
 * Applies a deduction to the selected lines, or to the whole work if no line is selected. If the
 * deduction is already applied there, removes the deduction instead.
 */
export function toggleDeduction(deduction, selection) {
  const criterion = findCriterion(deduction.criterion);
  const place = selection?.place;
  if (place && !isOutside(place.file) && selection.exercise !== criterion.exercise) {
    toast(tr("marking-other-exercise", { exercise: criterion.exercise, other: selection.exercise }));
    return;
  }

  const isHere = (comment) => comment.place?.file === place.file && comment.place.line === place.line;
  const uses = place ? usesOf(deduction).filter(isHere) : usesOf(deduction);
  if (uses.length > 0) {
    remove(uses);
    return;
  }

  const { exercise, name } = criterion;
  const id = newId();
  saveComment({ id, exercise, criterion: name, place, text: "", deduction: deduction.id });
  remember(tr("marking-applied-deduction"), [removalEdit({ id })]);
}

/** Removes comments of the marker, and offers to bring them back. */
export function remove(own) {
  for (const comment of own) save(removalEdit(comment));
  offerUndo(tr(own[0].deduction ? "marking-removed-deduction" : "marking-removed-comment"), own.map(commentEdit));
}

/** Removes the marker's points and deductions for a criterion. Text that the marker wrote is kept. */
export function withdraw(criterion) {
  const start = startOf(criterion);
  const uses = comments().filter((it) => isMine(it) && it.deduction && it.criterion === criterion.name);
  for (const comment of uses) {
    if (comment.text) {
      saveComment({ ...comment, deduction: null });
    } else {
      save(removalEdit(comment));
    }
  }
  savePoints(criterion, null);

  const restoring = [...uses.map(commentEdit), pointsEdit(criterion, start)];
  offerUndo(tr("marking-withdrew-points", { title: titleOf(criterion) }), restoring);
}
