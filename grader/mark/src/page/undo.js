// Takes back the marker's actions on the open student, the latest first.

import { h, kbd, toast } from "./dom.js";
import { tr } from "./locale.js";
import { save } from "./outbox.js";
import { state } from "./state.js";
import { load, store } from "./storage.js";

/** The most actions that are kept, so that they cannot fill the tab's storage. */
const MAX_ACTIONS = 200;

/** The actions that can be undone, each as `{ description, edits, owner, student, upload }`. */
let actions = load("undo") ?? [];

/** Records an action on the open student. `edits` are the edits that take the action back. */
export function remember(description, edits) {
  const { student, upload } = state.work;
  actions.push({ description, edits, owner: state.class.owner, student, upload });
  actions = actions.slice(-MAX_ACTIONS);
  store("undo", actions);
}

/** Like `remember`, for an action that discards something, and so offers to bring it back. */
export function offerUndo(description, edits) {
  remember(description, edits);
  toast(`${description}.`, h("button.quiet", { onclick: undo }, tr("marking-undo"), " ", kbd("u")));
}

function isOnOpenWork({ owner, student, upload }) {
  return owner === state.class.owner && student === state.work.student && upload === state.work.upload;
}

export function undo() {
  const at = actions.findLastIndex(isOnOpenWork);
  if (at < 0) {
    toast(tr("marking-nothing-to-undo"));
    return;
  }

  const [{ description, edits }] = actions.splice(at, 1);
  store("undo", actions);
  for (const edit of edits) save(edit);
  toast(tr("marking-undone", { action: description }));
}
