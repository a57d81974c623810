// The data that the page shows, and the events by which its parts learn of changes.

import { tr } from "./locale.js";
import { load, store } from "./storage.js";

const DEFAULT_SETTINGS = { criterion: "", hideNames: false, showStarter: false };

export const state = {
  /** The marker, the criteria and the progress of each student. Event: "class". */
  class: null,
  /** The files and results of the open student, or null. Events: "leaving", "work" and "nobody". */
  work: null,
  /** The key of the student who is open, is being opened, or was open last. */
  position: null,
  /** The names of the other markers who have a student open, by the student's key. Event: "others". */
  others: {},
  /** The saved marks of the open student, and the deductions. Event: "marks". */
  review: null,
  /** The name of the criterion that keys apply to. Event: "marks". */
  criterion: null,
  /** The choices of the marker, which last as long as the tab. Event: "settings". */
  settings: { ...DEFAULT_SETTINGS, ...load("settings") },
};

const events = new EventTarget();

export function on(name, listener) {
  events.addEventListener(name, (event) => listener(event.detail));
}

export function emit(name, detail) {
  events.dispatchEvent(new CustomEvent(name, { detail }));
}

export function changeSettings(changes) {
  Object.assign(state.settings, changes);
  store("settings", state.settings);
  emit("settings");
}

export function setOthers(others) {
  if (JSON.stringify(others) === JSON.stringify(state.others)) return;
  state.others = others;
  emit("others");
}

/** Returns the criteria that the marker has chosen to mark. */
export function takenCriteria() {
  const taken = findCriterion(state.settings.criterion);
  return taken ? [taken] : state.class.criteria;
}

export function findCriterion(name) {
  return state.class.criteria.find((criterion) => criterion.name === name);
}

export function marksOf(criterion) {
  return state.review.marks.criteria[criterion.name] ?? { stage: "unmarked", given: [] };
}

/** Returns whether the points of `marker` for a criterion give way to those of another. */
export function isOverruled(criterion, marker) {
  return marksOf(criterion).given.some((given) => given.marker === marker && given.overruled_by.length > 0);
}

/** Returns whether a file belongs to no exercise. */
export const isOutside = (path) => path.startsWith("../");

export function activeCriterion() {
  const criteria = takenCriteria();
  return criteria.find((criterion) => criterion.name === state.criterion) ?? criteria[0];
}

/** Returns the title of a criterion, with its exercise if the class has several. */
export function titleOf(criterion) {
  const isAmbiguous = state.class.exercises.length > 1;
  return isAmbiguous ? tr("marking-labelled", { label: criterion.exercise, text: criterion.title }) : criterion.title;
}

export const isMine = (entry) => entry.marker === state.class.marker;

/** Returns the name to show for a student or a team. */
export function nameOf(student) {
  return state.settings.hideNames ? student.alias : (student.name ?? student.alias);
}
