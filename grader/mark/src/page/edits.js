// The changes that a marker makes to the open student's marks.

import { h, kbd, toast } from "./dom.js";
import { newId, outbox, send } from "./outbox.js";
import { findCriterion, isMine, state } from "./state.js";

/** Saves an edit of `work`, which names a student and the upload that the marker saw. */
export function save(edit, work = state.work) {
  send({ call: "save", student: work.student, upload: work.upload, edit });
}

export function saveComment({ id, exercise, criterion, place, text, deduction }, work) {
  save({ kind: "comment", comment: id, exercise, criterion, place, text, deduction }, work);
}

export function savePoints(criterion, start) {
  save({ kind: "points", criterion: criterion.name, start, maximum: criterion.maximum });
}

/** Returns the edits of the open student that are not saved yet. */
export function pendingEdits() {
  const requests = outbox.pending.filter((request) => request.call === "save");
  return requests.filter((request) => request.student === state.work.student).map((request) => request.edit);
}

/** Returns a key that tells a comment from those of all markers. */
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

/** Applies a deduction to the selected lines or to the whole work, or takes it back if it is there. */
export function toggleDeduction(deduction, selection) {
  const criterion = findCriterion(deduction.criterion);
  const place = selection?.place;
  if (place && selection.exercise !== criterion.exercise) {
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
  saveComment({ id: newId(), exercise, criterion: name, place, text: "", deduction: deduction.id });
}

let removed = null;

/** Removes comments of the marker, and offers to bring them back. */
export function remove(own, work = state.work) {
  removed = { comments: own, work };
  for (const comment of own) save({ kind: "remove", comment: comment.id }, work);
  toast("Removed.", h("button.quiet", { onclick: undoRemoval }, "Undo ", kbd("u")));
}

export function undoRemoval() {
  if (removed?.work.student !== state.work.student) return;

  for (const comment of removed.comments) saveComment({ ...comment, id: newId() }, removed.work);
  removed = null;
  toast("Restored.");
}

/** Takes back the marker's points and deductions for a criterion. Their own words stay. */
export function withdraw(criterion) {
  for (const comment of comments()) {
    const isDeduction = isMine(comment) && comment.deduction && comment.criterion === criterion.name;
    if (isDeduction && comment.text) {
      saveComment({ ...comment, deduction: null });
    } else if (isDeduction) {
      save({ kind: "remove", comment: comment.id });
    }
  }
  savePoints(criterion, null);
}
