// The list of students: the progress of marking, and whom the other markers have open.

import { CallError, call } from "./api.js";
import { byId, h } from "./dom.js";
import { setLanguage, tr } from "./locale.js";
import { hasUnsavedWork } from "./outbox.js";
import { changeSettings, emit, findCriterion, nameOf, on, state, takenCriteria, titleOf } from "./state.js";

const STATUS_LABELS = {
  unmarked: "marking-status-unmarked",
  started: "marking-status-started",
  marked: "marking-status-marked",
  disputed: "marking-status-disputed",
  outdated: "marking-status-outdated",
  absent: "marking-status-absent",
  excused: "marking-status-excused",
};

/** The students in the order of the list. */
let listed = [];
/** The button of each listed student, by key. */
let buttons = new Map();

export const listedStudents = () => listed;

export function findStudent(key) {
  return state.class.students.find((student) => student.key === key);
}

const isNeeded = (stage) => stage !== undefined && stage !== "missing";

/** Returns one status for a student, from the stages of the criteria that the marker has chosen. */
function statusOf(student, criteria = takenCriteria()) {
  if (student.is_excused) return "excused";

  const stages = criteria.map((criterion) => student.criteria[criterion.name]).filter(isNeeded);
  if (stages.includes("disputed")) return "disputed";
  if (stages.includes("outdated") || student.has_earlier) return "outdated";
  if (stages.length === 0) return "absent";
  if (stages.every((stage) => stage === "marked")) return "marked";
  return stages.includes("marked") ? "started" : "unmarked";
}

/** Returns the other students of the list, starting after the open student and wrapping around. */
export function following() {
  const at = listed.findIndex((student) => student.key === state.position);
  return [...listed.slice(at + 1), ...listed.slice(0, Math.max(at, 0))];
}

/** Returns the students by name. The server's order, which is used while names are hidden, reveals no name. */
function sortStudents() {
  const students = [...state.class.students];
  const collator = new Intl.Collator([], { numeric: true });
  return state.settings.hideNames ? students : students.sort((a, b) => collator.compare(a.name ?? "", b.name ?? ""));
}

/** Loads the criteria and the list of students. */
export async function loadClass() {
  const loaded = await call({ call: "class" });

  // A server of another class accepts this tab's link. The tab's edits belong to the first class.
  if (state.class && loaded.owner !== state.class.owner) {
    if (!hasUnsavedWork()) location.reload();
    throw new CallError(409, tr("marking-error-other-class"));
  }

  state.class = loaded;
  setLanguage(loaded.language);
  byId("app").hidden = false;
  emit("class");
}

function renderList() {
  const students = sortStudents();
  const isSame = (student, at) => student.key === listed[at].key && buttons.get(student.key).textContent === nameOf(student);
  const isUnchanged = students.length === listed.length && students.every(isSame);
  listed = students;

  if (!isUnchanged) {
    buttons = new Map(listed.map((student) => [student.key, createButton(student)]));
    byId("students").replaceChildren(...[...buttons.values()].map((button) => h("li", {}, button)));
    filter();
    showOpenStudent();
  }
  listed.forEach(showStatus);
  showOthers();
  renderProgress();
}

// The Tab key skips these buttons, or it would have to pass the whole class.
function createButton(student) {
  return h("button", { tabindex: -1, onclick: () => emit("open", student.key) }, nameOf(student));
}

function showStatus(student) {
  const button = buttons.get(student.key);
  const status = statusOf(student);
  if (button && button.dataset.status !== status) {
    button.dataset.status = status;
    button.title = tr(STATUS_LABELS[status]);
  }
}

/** Writes the names of other markers beside the students whom they have open. */
function showOthers() {
  for (const label of byId("students").querySelectorAll(".others")) label.remove();
  for (const [key, markers] of Object.entries(state.others)) {
    const names = markers.join(", ");
    buttons.get(key)?.after(h("span.others", { title: tr("marking-open-for", { names }) }, names));
  }
}

function renderProgress() {
  const criteria = takenCriteria();
  const statuses = listed.map((student) => statusOf(student, criteria));
  const number = (wanted) => statuses.filter((status) => status === wanted).length;
  const total = listed.length - number("absent") - number("excused");

  const progress = tr("marking-progress", { count: number("marked"), total });
  const text = number("disputed") > 0 ? tr("marking-progress-disputed", { progress, count: number("disputed") }) : progress;
  byId("progress-text").textContent = criteria.length > 0 ? text : tr("marking-comments-only");
  byId("progress").value = total > 0 ? number("marked") / total : 0;
}

function showOpenStudent() {
  byId("students").querySelector("[aria-current]")?.removeAttribute("aria-current");
  const button = buttons.get(state.work?.student);
  button?.setAttribute("aria-current", "true");
  button?.scrollIntoView({ block: "nearest" });
}

/** Updates a student's stages in the list from the marks that the server has just sent. */
export function updateProgress({ student: key, marks, is_replaced }) {
  const student = findStudent(key);
  if (!student || is_replaced) return;

  for (const name of Object.keys(student.criteria)) {
    student.criteria[name] = marks.criteria[name]?.stage;
  }
  student.has_earlier = marks.earlier.length > 0;
  showStatus(student);
  renderProgress();
}

const withoutAccents = (text) => text.normalize("NFD").replace(/\p{Mark}/gu, "").toLowerCase();

/** Hides the students who do not match the search. Returns the first student who matches. */
function filter() {
  const wanted = withoutAccents(byId("search").value.trim());
  let first = null;
  for (const student of listed) {
    const isMatch = withoutAccents(nameOf(student)).includes(wanted);
    buttons.get(student.key).parentElement.hidden = !isMatch;
    if (isMatch) first ??= student;
  }
  return first;
}

function renderSettings() {
  const { criterion, hideNames, showStarter } = state.settings;
  const options = state.class.criteria.map((criterion) => new Option(tr("marking-only-criterion", { title: titleOf(criterion) }), criterion.name));
  byId("only-criterion").replaceChildren(new Option(tr("marking-all-criteria"), ""), ...options);
  byId("only-criterion").value = findCriterion(criterion)?.name ?? "";
  byId("only-criterion").hidden = options.length < 2;
  byId("hide-names").checked = hideNames || state.class.hides_names;
  byId("hide-names").disabled = state.class.hides_names;
  byId("show-starter").checked = showStarter;
}

byId("only-criterion").addEventListener("change", (event) => {
  byId("listing").focus({ preventScroll: true });
  changeSettings({ criterion: event.target.value });
});
byId("hide-names").addEventListener("change", (event) => changeSettings({ hideNames: event.target.checked }));
byId("show-starter").addEventListener("change", (event) => changeSettings({ showStarter: event.target.checked }));
byId("search").addEventListener("input", filter);
byId("search").addEventListener("keydown", (event) => {
  const first = event.key === "Enter" && filter();
  if (!first) return;
  event.preventDefault();
  event.target.value = "";
  filter();
  byId("listing").focus({ preventScroll: true });
  emit("open", first.key);
});

on("class", () => {
  byId("assignment").textContent = state.class.assignment;
  byId("marker").textContent = state.class.marker;
  if (document.activeElement !== byId("only-criterion")) renderSettings();
  renderList();
});
on("settings", () => {
  renderSettings();
  renderList();
});
on("work", showOpenStudent);
on("nobody", showOpenStudent);
on("others", showOthers);
