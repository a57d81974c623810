// Sends edits in order, and keeps each until the server has it on disk.
//
// The queue survives a reload. Each edit has an ID, so sending it twice does no harm.

import { call, pauseBeforeRetry } from "./api.js";
import { keyboard } from "./keyboard.js";
import { emit, state } from "./state.js";
import { load, store } from "./storage.js";

/** The statuses with which the server refuses an edit for good. */
const REFUSALS = [400, 413];

const stored = load("outbox");

/** Events: "outbox" and "unsent-text", and "saved" with each request that the server has saved. */
export const outbox = {
  /** The requests that are not saved yet. */
  pending: stored?.pending ?? [],
  /** The requests that the server refused, each with the `reason`. */
  refused: stored?.refused ?? [],
  /** The error that holds up `pending`, if any. */
  error: null,
  /** The state of typed text that is in no request yet: "waiting", "invalid" or null. */
  unsentText: null,
};

/** A promise that lasts while requests are being sent, or else null. */
let sending = null;

export const newId = () => crypto.randomUUID();

/** Returns whether closing the tab would lose something that the marker has typed. */
export function hasUnsavedWork() {
  const hasEdits = outbox.pending.length > 0 || outbox.refused.length > 0;
  return hasEdits || Boolean(outbox.unsentText || keyboard.waiting || keyboard.unused);
}

/** Queues a request that writes, and returns its ID. */
export function send(request) {
  const id = newId();
  outbox.pending.push({ ...request, id, owner: state.class.owner });
  outbox.refused = outbox.refused.filter((refusal) => !givesSamePoints(refusal.request, request));
  storeOutbox();
  flush();
  return id;
}

/**
 * Queues an edit of the open student's marks, or of a deduction, and returns the edit's ID. The
 * request names the student and the upload that are on the screen, however late it is sent.
 */
export function save(edit) {
  const { student, upload } = state.work;
  return send({ call: edit.kind === "deduction" ? "save_deduction" : "save", student, upload, edit });
}

function givesSamePoints(first, second) {
  const arePoints = first.edit.kind === "points" && second.edit.kind === "points";
  return arePoints && first.student === second.student && first.edit.criterion === second.edit.criterion;
}

/** Adds an invalid request to the list of refused requests, without sending the request. */
export function refuse(request, reason) {
  outbox.refused.push({ request, reason });
  storeOutbox();
}

export function setUnsentText(unsentText) {
  if (unsentText === outbox.unsentText) return;
  outbox.unsentText = unsentText;
  emit("unsent-text");
}

/** Sends the queued requests. Does nothing if they are already being sent. */
export function flush() {
  if (outbox.pending.length > 0) sending ??= sendAll();
}

/** Waits until the server has saved or refused every queued request. */
export async function whenSaved() {
  while (sending) await sending;
}

async function sendAll() {
  let failures = 0;
  while (outbox.pending.length > 0) {
    if (await sendFirst()) {
      failures = 0;
    } else {
      await pauseBeforeRetry(failures++);
    }
  }
  sending = null;
}

/**
 * Sends the first queued request. Returns whether the server saved or refused the request, which
 * then leaves the queue.
 */
async function sendFirst() {
  const [request] = outbox.pending;
  let reply;
  try {
    reply = await call(request);
  } catch (error) {
    if (!REFUSALS.includes(error.status)) {
      outbox.error = error;
      emit("outbox");
      return false;
    }
    outbox.refused.push({ request, reason: error.message });
  }

  outbox.pending.shift();
  outbox.error = null;
  if (reply) {
    emit("reply", reply);
    emit("saved", request);
  }
  storeOutbox();
  return true;
}

export function forgetRefusal(refusal) {
  outbox.refused = outbox.refused.filter((other) => other !== refusal);
  storeOutbox();
}

function storeOutbox() {
  store("outbox", { pending: outbox.pending, refused: outbox.refused });
  emit("outbox");
}
