// Loads the class and its students, and follows what other markers and commands change.

import { showReadError } from "./alerts.js";
import { call, callNow } from "./api.js";
import { byId, h, isField, markup, toast } from "./dom.js";
import { renderListing } from "./listing.js";
import { goToPlace } from "./selection.js";
import { emit, marksOf, nameOf, on, state, takenCriteria } from "./state.js";
import { findStudent, following, listedStudents, needsMarking, updateProgress } from "./students.js";

/** Runs `read`, and shows its error if it fails. */
async function reading(read) {
  try {
    await read();
    showReadError(null);
  } catch (error) {
    if (error.status === undefined) throw error;
    showReadError(error);
  }
}

// This call takes longer in a large class, so it does not hold up the others.
async function loadClass() {
  state.class = await callNow({ call: "class" });
  byId("app").hidden = false;
  emit("class");
}

async function loadStudent(key) {
  const reply = await call({ call: "student", student: key });
  updateProgress(key, reply.review.marks);
  return reply;
}

/** The version of the class from which the open student's files were read. */
let shownVersion;

function show({ work, review }) {
  shownVersion = review.version;
  const isOtherStudent = work.student !== state.work?.student;
  state.work = work;
  state.review = review;
  sessionStorage.setItem("student", work.student);

  if (isOtherStudent) {
    const handedIn = takenCriteria().filter((criterion) => marksOf(criterion).stage !== "missing");
    const first = handedIn.find((criterion) => marksOf(criterion).stage !== "marked") ?? handedIn[0];
    state.criterion = first?.name;
    byId("listing").focus({ preventScroll: true });
    byId("listing").scrollTop = 0;
    byId("panel").scrollTop = 0;
  }
  render();
  emit("work");
}

let isStarterShown;

function render() {
  isStarterShown = state.settings.showStarter;
  renderHeading();
  renderResults();
  renderListing();
  emit("listing");
  emit("marks");
}

function renderHeading() {
  const { student, attempt } = state.work;
  const known = findStudent(student);
  byId("student").textContent = known ? nameOf(known) : "";
  byId("attempt").textContent = attempt > 1 ? `attempt ${attempt}` : "";
  document.title = `Marking ${state.class.assignment}`;
}

function renderResults() {
  const sections = state.work.exercises.map((exercise) => {
    const none = h("section.results", {}, h("p.faint", {}, `${exercise.title} has no automatic results.`));
    const section = exercise.results ? markup("section.results", exercise.results) : none;
    section.addEventListener("click", (event) => {
      const place = event.target.closest("[data-file]")?.dataset;
      if (place) goToPlace(exercise.id, place.file, Number(place.line));
    });
    return section;
  });
  byId("results").replaceChildren(...sections);
}

let moves = Promise.resolve();
let pendingMoves = 0;

/** Returns whether another student is about to replace the one on the screen. */
export const isMoving = () => pendingMoves > 0;

/**
 * Queues a move to another student. After the last queued move, the event "moved" says whether a
 * student was opened.
 */
function move(step) {
  pendingMoves++;
  byId("app").ariaBusy = "true";

  moves = moves.then(async () => {
    const { work } = state;
    await reading(step).catch(reportError);

    pendingMoves--;
    if (isMoving()) return;
    byId("app").ariaBusy = "false";
    emit("moved", state.work !== work);
  });
  return moves;
}

const open = (key) => move(async () => show(await loadStudent(key)));

/** Opens the next student of the list if `direction` is 1, and the previous one if it is -1. */
export function openNeighbour(direction) {
  move(async () => {
    const student = following().at(direction > 0 ? 0 : -1);
    if (student) show(await loadStudent(student.key));
  });
}

export function openNextUnmarked() {
  if (state.class.criteria.length === 0) return openNeighbour(1);

  move(async () => {
    for (const student of following()) {
      if (!needsMarking(student)) continue;

      // Another marker may have been quicker.
      const reply = await loadStudent(student.key);
      if (needsMarking(findStudent(student.key))) return show(reply);
    }
    const isLeft = listedStudents().some(needsMarking);
    toast(isLeft ? "This is the last student to mark." : "Everyone on your list is marked.");
  });
}

/**
 * Opens the student who was open before the tab was reloaded, or else the first student who needs
 * marking.
 */
async function openFirst() {
  const students = listedStudents();
  const last = students.find((student) => student.key === sessionStorage.getItem("student"));
  const first = last ?? students.find(needsMarking) ?? students[0];
  if (first) {
    show(await loadStudent(first.key));
  } else {
    toast("There are no students on your list.");
  }
}

/** Loads the class, at the start or after it was graded again. */
export function start() {
  return move(async () => {
    const upload = state.work?.upload;
    const student = state.work?.student;
    await loadClass();
    await openFirst();
    if (state.work?.student === student && state.work?.upload !== upload) toast("This student has a new upload.");
  });
}

function receive(review) {
  updateProgress(review.student, review.marks);

  // A new upload closes the editor, after which the rest of a comment would run as shortcuts.
  const isTyping = isField(document.activeElement) || document.querySelector("dialog[open]");
  if (review.version !== shownVersion && !isMoving() && !isTyping) start();

  const isNews = review.student === state.work?.student && JSON.stringify(review) !== JSON.stringify(state.review);
  if (isNews) {
    state.review = review;
    emit("marks");
  }
}

export function refreshStudent() {
  if (!state.work || isMoving()) return;
  reading(async () => receive(await call({ call: "review", student: state.work.student })));
}

export function refreshClass() {
  if (!state.work || isMoving()) return;
  reading(loadClass);
}

on("open", open);
on("reply", (review) => state.class && receive(review));
on("outbox", () => state.work && emit("marks"));
on("settings", () => {
  const isListed = listedStudents().some((student) => student.key === state.work?.student);
  if (!isListed) return move(openFirst);

  if (isStarterShown !== state.settings.showStarter) return render();
  renderHeading();
  emit("marks");
});
