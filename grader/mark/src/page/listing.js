// The student's files: their lines, the findings at those lines, and the folds of starter code.

import { byId, h, markup } from "./dom.js";
import { tr } from "./locale.js";
import { isOutside, state } from "./state.js";

/** The number of starter lines that stay visible around the student's own lines. */
const CONTEXT = 3;
/** Fewer lines than this are not worth a fold. */
const MIN_FOLD = 4;
/** Matches the path of a TOML file, of a lock file, and of a file or folder whose name starts with a dot. */
const SETTINGS_FILE = /\.(toml|lock)$|\/\.[^./]/;
const NOTE_LABELS = { error: "marking-note-error", warning: "marking-note-warning", lint: "marking-note-lint", panic: "marking-note-panic" };

/** All lines in order, each `{ index, exercise, file, number, element, fold }`. `exercise` may be null. */
export let lines = [];
/** The lines of each file, by exercise and path. */
let linesByFile = new Map();
/** The element above the files of each exercise, which shows the comments that have no line. */
let summaries = new Map();

const fileKey = (exercise, path) => (isOutside(path) ? path : `${exercise}/${path}`);

export function findLine(exercise, path, number) {
  return linesByFile.get(fileKey(exercise, path))?.[number - 1];
}

export const summaryOf = (exercise) => summaries.get(exercise);

/** Returns the line that a node is part of, unless it is in a comment or a finding. */
export function lineAt(node) {
  const element = node instanceof Element ? node : node?.parentElement;
  return lines[element?.closest(".line")?.dataset.index];
}

/** Returns the element below a line that holds its findings and comments. */
export function threadOf(line) {
  unfold(line);
  if (!line.thread) {
    line.thread = h("div.thread");
    line.element.after(line.thread);
  }
  return line.thread;
}

export function unfold({ fold }) {
  if (!fold) return;
  fold.button.remove();
  for (const line of fold.lines) {
    line.element.hidden = false;
    line.fold = null;
  }
}

export function renderListing() {
  lines = [];
  linesByFile = new Map();
  summaries = new Map();
  byId("tabs").replaceChildren();

  const sections = state.work.exercises.map(renderExercise);
  if (state.work.outside) sections.push(renderOutside(state.work.outside));

  const nothing = h("p.empty", {}, tr("marking-no-readable-upload"));
  byId("listing").replaceChildren(...(sections.length > 0 ? sections : [nothing]));
  showCurrentTab();
}

function renderExercise(exercise) {
  const isAlone = state.work.exercises.length === 1;
  const summary = h("div.summary");
  summaries.set(exercise.id, summary);

  const sections = renderContents(exercise.id, exercise.contents, isAlone ? "" : `${exercise.id}/`);
  const nothing = exercise.contents.files.length === 0 && h("p.empty", {}, tr(state.work.is_unreadable ? "marking-unreadable-upload" : "marking-no-files"));
  return h("section.exercise", {}, !isAlone && h("h2", {}, exercise.title), summary, nothing, sections);
}

function renderOutside(contents) {
  const sections = renderContents(null, contents, "");
  return h("section.exercise", {}, sections.length > 0 && h("h2", {}, tr("marking-other-files")), sections);
}

/**
 * Returns whether a file gets a tab. Unchanged files of the starter get no tab, and neither do the
 * settings of the student's workspace. The listing still shows these files.
 */
function needsTab(file) {
  if (file.notes.length > 0) return true;

  const isWorkspaceSetting = isOutside(file.path) && SETTINGS_FILE.test(file.path);
  const isChanged = file.is_starter.includes(false);
  return isChanged && !isWorkspaceSetting;
}

/** Returns a section for each file, and a section that lists the files that were not kept. */
function renderContents(exercise, { files, left_out }, prefix) {
  const sections = files.map((file) => {
    const section = renderFile(exercise, file);
    if (needsTab(file)) addTab(prefix + file.label, section);
    return section;
  });

  if (left_out.length > 0) {
    sections.push(renderLeftOut(left_out));
    addTab(tr("marking-left-out-tab", { count: left_out.length }), sections.at(-1));
  }
  return sections;
}

function renderLeftOut(files) {
  const items = files.map((file) => h("li", {}, h("code", {}, file.label), " ", h("span.faint", {}, file.reason)));
  return h("section.file.left-out", {}, h("h3", {}, tr("marking-left-out")), h("ul", {}, items));
}

function renderFile(exercise, file) {
  const own = file.lines.map((html, at) => {
    const index = lines.length + at;
    const selector = file.is_starter[at] ? "div.line.starter" : "div.line";
    const element = h(selector, { "data-index": index }, h("span.number", {}, `${at + 1}`), markup("code", html));
    return { index, exercise, file: file.path, number: at + 1, element };
  });
  lines = lines.concat(own);
  linesByFile.set(fileKey(exercise, file.path), own);

  const body = h("div.lines");
  for (const line of own) body.append(line.element);

  for (const note of file.notes) {
    // An error about the end of a file may lie beyond its last line.
    const line = own[note.line - 1] ?? own.at(-1);
    const label = h("strong", {}, tr(NOTE_LABELS[note.kind]));
    const text = h("div", {}, markup("p", note.html), note.excerpt && h("pre", {}, note.excerpt));
    line.element.classList.add(`has-${note.kind}`);
    threadOf(line).append(h(`div.note.${note.kind}`, {}, label, text));
  }
  if (!state.settings.showStarter) foldStarter(exercise, file, own);

  return h("section.file", {}, h("h3", {}, h("code", {}, file.label), h("span.faint", {}, describe(file))), body);
}

function describe(file) {
  const changed = file.is_starter.filter((isStarter) => !isStarter).length;
  let size = tr("marking-line-count", { count: file.lines.length });
  if (changed === 0) {
    size = tr(file.is_starter.length > 0 ? "marking-same-as-starter" : "marking-empty-file");
  } else if (changed < file.lines.length) {
    size = tr("marking-own-lines", { count: changed, total: size });
  }
  return file.is_graded ? size : tr("marking-not-graded-file", { size });
}

/** Folds each run of starter lines that is far from the student's lines and from any remark. */
function foldStarter(exercise, file, own) {
  const isKept = own.map((line, at) => !file.is_starter[at] || Boolean(line.thread));
  for (const { exercise: id, place } of state.review.marks.comments) {
    const isHere = place && fileKey(id, place.file) === fileKey(exercise, file.path);
    if (isHere) isKept.fill(true, place.line - 1, place.end_line);
  }

  let run = [];
  for (const [at, line] of own.entries()) {
    if (isKept.slice(Math.max(0, at - CONTEXT), at + CONTEXT + 1).includes(true)) {
      addFold(run);
      run = [];
    } else {
      run.push(line);
    }
  }
  addFold(run);
}

function addFold(run) {
  if (run.length < MIN_FOLD) return;

  const button = h("button.fold", { onclick: () => unfold(run[0]) }, tr("marking-fold", { count: run.length }));
  const fold = { button, lines: run };
  run[0].element.before(button);
  for (const line of run) {
    line.element.hidden = true;
    line.fold = fold;
  }
}

const sectionsByTab = new WeakMap();

function addTab(label, section) {
  const onclick = () => {
    section.scrollIntoView();
    selectTab(tab);
  };
  const tab = h("button", { tabindex: -1, onclick }, label);
  sectionsByTab.set(tab, section);
  byId("tabs").append(tab);
}

function selectTab(tab) {
  byId("tabs").querySelector("[aria-current]")?.removeAttribute("aria-current");
  tab?.setAttribute("aria-current", "true");
  tab?.scrollIntoView({ block: "nearest", inline: "nearest" });
}

/**
 * Highlights the tab of the file at the top of the view, unless the file that the marker chose is
 * still in view.
 */
function showCurrentTab() {
  const view = byId("listing").getBoundingClientRect();
  const bounds = (tab) => sectionsByTab.get(tab).getBoundingClientRect();

  const chosen = byId("tabs").querySelector("[aria-current]");
  if (chosen && bounds(chosen).top >= view.top && bounds(chosen).bottom <= view.bottom) return;
  selectTab([...byId("tabs").children].find((tab) => bounds(tab).bottom > view.top + 40));
}

byId("listing").addEventListener("scroll", showCurrentTab, { passive: true });
