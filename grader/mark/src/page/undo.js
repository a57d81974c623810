// Takes back the marker's actions on the open student, the latest first.

import { h, kbd, toast } from "./dom.js";
import { state } from "./state.js";

/**
 * The actions that can be undone, each as `{ description, revert, work }`. The list is lost when
 * the page is reloaded.
 */
const actions = [];

/** Records an action on `work`. `revert` saves the edits that take it back. */
export function remember(description, revert, work = state.work) {
  actions.push({ description, revert, work });
}

/** Like `remember`, for an action that discards something, and so offers to bring it back. */
export function offerUndo(description, revert, work = state.work) {
  remember(description, revert, work);
  if (isOpen(work)) toast(`${description}.`, h("button.quiet", { onclick: undo }, "Undo ", kbd("u")));
}

const isOpen = (work) => work.student === state.work.student && work.upload === state.work.upload;

export function undo() {
  const at = actions.findLastIndex((action) => isOpen(action.work));
  if (at < 0) {
    toast("There is nothing to undo for this student.");
    return;
  }

  const [{ description, revert }] = actions.splice(at, 1);
  revert();
  toast(`Undone: ${description}.`);
}
