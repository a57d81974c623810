// Moves from one student to another.
//
// A key belongs to the student for whom it was typed, so a *move* never falls back to the student
// whom it leaves. A move closes that student at once, and keeps trying until it has opened another
// student or nobody. Meanwhile, `typeahead.js` holds the keys and further moves.

import { showReadError } from "./alerts.js";
import { call, pauseBeforeRetry } from "./api.js";
import { byId, clearToast } from "./dom.js";
import { tr } from "./locale.js";
import { hasUnsavedWork, whenSaved } from "./outbox.js";
import { opensOnDecisions } from "./pages.js";
import { emit, findCriterion, on, state } from "./state.js";
import { load, store } from "./storage.js";
import { findStudent, following, listedStudents, loadClass } from "./students.js";
import { showNobody, showWork } from "./work.js";

/** The statuses with which the server says that a student cannot be opened. */
const FAILURES = [400, 413, 500];

/**
 * The move that has not opened a student yet, which a reload makes again. A move is one of
 * `{ to: "first" }`, `{ to: "unmarked" }`, `{ to: "neighbour", direction }`, `{ to: "student", key }`
 * and `{ to: "same" }`. A move that continues on one student also has the active `criterion`.
 */
let unfinished = null;
/** The upload that this tab last showed of each student, by key. */
let seenUploads = {};
let isBusy = true;

/** Returns whether keys must wait, because the page is about to show other work or other marks. */
export const isMoving = () => isBusy;

export const openNextUnmarked = () => move({ to: "unmarked" });
export const openStudent = (key) => move({ to: "student", key });

/** Opens the next student of the list if `direction` is 1, and the previous student if it is -1. */
export const openNeighbour = (direction) => move({ to: "neighbour", direction });

/** Holds back the keys until all edits are saved. This follows an edit whose effect only the server knows. */
export const awaitMarks = () => move({ to: "same", criterion: state.criterion });

/** Makes a move, after the moves and keys that are waiting. */
export function move(target) {
  if (isBusy) {
    emit("hold", { move: target });
  } else {
    run(target.to === "neighbour" ? findNeighbour(target.direction) : target);
  }
}

/** Returns the move to the next student of the list, or to the previous student if `direction` is -1. */
function findNeighbour(direction) {
  const isBack = direction < 0;

  // After a search that found nobody, the previous student is the student who was open last.
  const hasFoundNobody = unfinished?.to === "unmarked";
  if (isBack && hasFoundNobody && findStudent(state.position)) {
    return { to: "student", key: state.position };
  }

  const others = following();
  const neighbour = isBack ? others.at(-1) : others.at(0);
  return neighbour ? { to: "student", key: neighbour.key } : { to: "unmarked" };
}

/**
 * Carries out a move, and then emits "moved", which plays the keys that were typed meanwhile.
 *
 * `doubt` is a reason not to play these keys, such as "The student has a new upload", or null. The
 * caller may have a doubt, or the move may find one. "moved" carries the first doubt.
 */
async function run(target, doubt = null) {
  setBusy(true);
  if (state.work) emit("leaving");
  clearToast();
  byId("listing").focus({ preventScroll: true });

  unfinished = target;
  if (target.to === "student") state.position = target.key;
  storePlace();

  // The marks that the move loads, and the choice of an unmarked student, include all earlier edits.
  await whenSaved();
  try {
    const newDoubt = await arrive(target);
    doubt ??= newDoubt;
  } catch (error) {
    if (error.status === undefined) reportError(error);
    showNobody(tr("marking-cannot-open"), tr("marking-cannot-open-reason", { reason: error.message }));
  }

  if (state.work) unfinished = null;
  storePlace();

  // The waiting keys are not for a dialog or a field that the marker has clicked since.
  document.querySelector("dialog[open]")?.close();
  byId("listing").focus({ preventScroll: true });
  setBusy(false);
  emit("moved", doubt);
}

function setBusy(value) {
  isBusy = value;
  byId("app").ariaBusy = `${value}`;
}

/** Loads and shows the student at `target`. Returns a reason not to play the waiting keys, or null. */
async function arrive(target) {
  if (target.to === "same" && state.work) return null;

  let reply = await loadStudent(requestFor(target));
  const [first] = listedStudents();
  if (!reply.work && target.to === "first" && first) {
    reply = await loadStudent({ call: "student", student: first.key });
  }
  if (!reply.work) {
    showEnd(reply.skipped);
    return null;
  }

  const { student, upload } = reply.work;
  const isReplaced = student in seenUploads && seenUploads[student] !== upload;
  seenUploads[student] = upload;
  showWork(reply, target.criterion);
  return isReplaced ? tr("marking-stop-new-upload") : null;
}

function requestFor({ to }) {
  if (to === "student" || to === "same") return { call: "student", student: state.position };

  const order = following().map((student) => student.key);
  return { call: "next", after: state.position, order, criterion: findCriterion(state.settings.criterion)?.name };
}

/** Makes a call that opens a student. Also loads the class again, if the class has changed. */
function loadStudent(request) {
  return keepTrying(FAILURES, async () => {
    const reply = await call(request);
    if (reply.review && reply.review.version !== state.class.version) await loadClass();
    return reply;
  });
}

/** Runs `read` until it succeeds, or fails with one of the `finalStatuses`. */
async function keepTrying(finalStatuses, read) {
  for (let failures = 0; ; failures++) {
    try {
      const result = await read();
      showReadError(null);
      return result;
    } catch (error) {
      if (error.status === undefined || finalStatuses.includes(error.status)) throw error;
      showReadError(error);
      await pauseBeforeRetry(failures);
    }
  }
}

/** Says that no student is left to mark, apart from the `skipped` students whom others have open. */
function showEnd(skipped) {
  const open = skipped > 0 ? `${tr("marking-skipped", { count: skipped })} ` : "";
  showNobody(tr("marking-nobody-left"), open + tr("marking-go-back"));
}

function storePlace() {
  const { position, criterion } = state;
  store("place", { owner: state.class.owner, position, criterion, unfinished, seenUploads });
}

/** Loads the class, and continues where the tab was before a reload. */
export async function start() {
  await keepTrying([], loadClass);
  if (opensOnDecisions(state.class) && !hasUnsavedWork()) return location.replace("decide.html");

  // The page of decisions links to single students. A reload must not return to that student.
  const key = new URLSearchParams(location.search).get("student");
  if (key) {
    history.replaceState(null, "", "?marking");
    return run({ to: "student", key }, tr("marking-stop-other-page"));
  }

  const place = load("place");
  if (place?.owner !== state.class.owner) {
    return run({ to: "first" }, place?.unfinished && tr("marking-stop-other-owner"));
  }

  seenUploads = place.seenUploads;
  state.position = place.position;
  const reopening = { to: "same", criterion: place.criterion };
  if (!place.unfinished) return run(reopening);

  // A duplicated tab has a copy of the waiting keys. Only the original tab may use them.
  const isReload = performance.getEntriesByType("navigation")[0]?.type === "reload";
  return run(place.unfinished, isReload ? null : tr("marking-stop-other-page"));
}

addEventListener("pagehide", () => state.work && storePlace());
on("open", openStudent);
