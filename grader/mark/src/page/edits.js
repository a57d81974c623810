// The changes that a marker makes to the open student's marks.

import { toast } from "./dom.js";
import { newId, outbox, send } from "./outbox.js";
import { findCriterion, isMine, isOutside, marksOf, state, titleOf } from "./state.js";
import { offerUndo, remember } from "./undo.js";

/** Saves an edit, and returns the edit's ID. `work` names the student and the upload that the marker saw. */
export function save(edit, work = state.work) {
  return send({ call: "save", student: work.student, upload: work.upload, edit });
}

export function saveComment({ id, exercise, criterion, place, text, deduction }, work) {
  save({ kind: "comment", comment: id, exercise, criterion, place, text, deduction }, work);
}

export function savePoints(criterion, start, work) {
  save({ kind: "points", criterion: criterion.name, start, maximum: criterion.maximum }, work);
}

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
    toast(`This deduction is for ${criterion.exercise}, and the selected lines are in ${selection.exercise}.`);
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
  remember("Applied a deduction", () => save({ kind: "remove", comment: id }));
}

/** Removes comments of the marker, and offers to bring them back. */
export function remove(own, work = state.work) {
  for (const comment of own) save({ kind: "remove", comment: comment.id }, work);

  const restore = () => own.forEach((comment) => saveComment(comment));
  offerUndo(own[0].deduction ? "Removed a deduction" : "Removed a comment", restore, work);
}

/** Removes the marker's points and deductions for a criterion. Text that the marker wrote is kept. */
export function withdraw(criterion) {
  const start = startOf(criterion);
  const uses = comments().filter((it) => isMine(it) && it.deduction && it.criterion === criterion.name);
  for (const comment of uses) {
    if (comment.text) {
      saveComment({ ...comment, deduction: null });
    } else {
      save({ kind: "remove", comment: comment.id });
    }
  }
  savePoints(criterion, null);

  offerUndo(`Withdrew your points for ${titleOf(criterion)}`, () => {
    uses.forEach((comment) => saveComment(comment));
    savePoints(criterion, start);
  });
}
