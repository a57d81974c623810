// The data that the page shows, and the events by which its parts learn of changes.

const DEFAULT_SETTINGS = { criterion: "", share: 1, shares: 1, hideNames: false, showStarter: false };

export const state = {
  /** The marker, the criteria and the progress of each student. Event: "class". */
  class: null,
  /** The files and results of the open student. Event: "work". */
  work: null,
  /** The saved marks of the open student, and the deductions. Event: "marks". */
  review: null,
  /** The name of the criterion that keys apply to. Event: "marks". */
  criterion: null,
  /** The choices of the marker, which last as long as the tab. Event: "settings". */
  settings: { ...DEFAULT_SETTINGS, ...JSON.parse(sessionStorage.getItem("settings")) },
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
  sessionStorage.setItem("settings", JSON.stringify(state.settings));
  emit("settings");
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
  return isAmbiguous ? `${criterion.exercise}: ${criterion.title}` : criterion.title;
}

export function deductionsOf(criterion) {
  return state.review.deductions.filter((deduction) => deduction.criterion === criterion.name);
}

export function findDeduction(id) {
  return state.review.deductions.find((deduction) => deduction.id === id);
}

export const isMine = (entry) => entry.marker === state.class.marker;

/** Returns the name to show for a student or a team. */
export function nameOf(student) {
  return state.settings.hideNames ? student.alias : (student.name ?? student.alias);
}

/** Says which member of the team has the sheet's row or comment with this `key`. */
export function describeMember(key) {
  const name = !state.settings.hideNames && state.review.member_names[key];
  return `for ${name || "one member"}`;
}
