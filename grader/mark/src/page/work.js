// Shows the open student: the heading, the files and the automatic results.

import { byId, h, markup } from "./dom.js";
import { renderListing } from "./listing.js";
import { tr } from "./locale.js";
import { goToPlace } from "./selection.js";
import { emit, marksOf, nameOf, on, state, takenCriteria } from "./state.js";
import { findStudent, updateProgress } from "./students.js";

/** Whether the listing was drawn with the starter unfolded. */
let isStarterShown;

/** Shows a student. `criterion` names the criterion that keys apply to, by default the first unmarked criterion. */
export function showWork({ work, review }, criterion) {
  state.work = work;
  state.review = review;
  state.position = work.student;
  state.criterion = criterion ?? findFirstCriterion()?.name;
  updateProgress(review);

  byId("app").classList.remove("nobody");
  byId("listing").scrollTop = 0;
  byId("panel").scrollTop = 0;

  renderHeading();
  renderResults();
  renderFiles();
  emit("work");
}

function findFirstCriterion() {
  const handedIn = takenCriteria().filter((criterion) => marksOf(criterion).stage !== "missing");
  return handedIn.find((criterion) => marksOf(criterion).stage !== "marked") ?? handedIn[0];
}

/** Shows a message in place of a student. */
export function showNobody(title, text) {
  state.work = null;
  state.review = null;

  byId("app").classList.add("nobody");
  byId("listing").replaceChildren(h("div.empty", {}, h("h2", {}, title), h("p", {}, text)));
  renderHeading();
  emit("nobody");
}

/** Shows new results for the open upload, after the class was graded or scored again. */
export function updateResults(work) {
  const listFiles = ({ exercises }) => JSON.stringify(exercises.map((exercise) => exercise.contents));
  const hasOtherFindings = listFiles(work) !== listFiles(state.work);
  state.work = work;

  renderResults();
  if (hasOtherFindings) renderFiles();
  emit("marks");
}

/** Shows the marks that the server has just sent, if they are for the open student. */
export function updateMarks({ others, ...review }) {
  if (review.student !== state.work?.student) return;
  if (JSON.stringify(review) === JSON.stringify(state.review)) return;

  state.review = review;
  updateProgress(review);
  renderHeading();
  emit("marks");
}

function renderFiles() {
  isStarterShown = state.settings.showStarter;
  renderListing();
  emit("listing");
  emit("marks");
}

function renderHeading() {
  const { student, attempt } = state.work ?? {};
  const known = findStudent(student);
  const markers = state.others[student] ?? [];

  byId("student").textContent = known ? nameOf(known) : "";
  byId("attempt").textContent = attempt > 1 ? tr("marking-attempt", { number: attempt }) : "";
  byId("others").textContent = markers.length > 0 ? tr("marking-also-open-for", { names: markers.join(", ") }) : "";
  byId("new-upload").hidden = !state.review?.is_replaced;
  document.title = tr("marking-title-of", { assignment: state.class.assignment });
}

function renderResults() {
  const sections = state.work.exercises.map((exercise) => {
    const none = h("section.results", {}, h("p.faint", {}, tr("marking-no-results", { title: exercise.title })));
    const section = exercise.results ? markup("section.results", exercise.results) : none;
    section.addEventListener("click", (event) => {
      const place = event.target.closest("[data-file]")?.dataset;
      if (place) goToPlace(exercise.id, place.file, Number(place.line));
    });
    return section;
  });
  byId("results").replaceChildren(...sections);
}

byId("open-upload").addEventListener("click", () => emit("open", state.work.student));

on("reply", updateMarks);
on("outbox", () => state.work && emit("marks"));
on("others", () => state.class && renderHeading());
on("settings", () => {
  renderHeading();
  if (!state.work) return;

  if (isStarterShown === state.settings.showStarter) {
    emit("marks");
  } else {
    renderFiles();
  }
});
