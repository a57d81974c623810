// Lists the students who wait for something else than an answer, the decisions, and all marks.

import { part, shown } from "./decide-calls.js";
import { confirm, openForm } from "./decide-dialog.js";
import { describeDecision, describeStanding } from "./decide-texts.js";
import { h } from "./dom.js";
import { tr, withCode } from "./locale.js";
import { locateClass, locateFile } from "./pages.js";
import { on } from "./state.js";

/** @import { Saved, Student } from "./decide-calls.js" */

const filter = /** @type {HTMLInputElement} */ (part("filter"));

/**
 * Returns a link to the work of `student` on the marking page, if there is one.
 *
 * @param {Student} student
 * @returns {HTMLElement | null}
 */
export function linkToCode({ id, attempts }) {
  const key = shown.keys?.[id];
  return key && attempts.length > 0 ? h("a", { href: `./?student=${key}` }, tr("decide-link-code")) : null;
}

/**
 * Fills the section `id` with `rows` below a `title`, or empties it.
 *
 * @param {string} id
 * @param {string} title
 * @param {HTMLElement[]} rows
 * @returns {void}
 */
function fillSection(id, title, rows) {
  part(id).replaceChildren(...(rows.length > 0 ? [h("h2", {}, title), h("ul.rows", {}, rows)] : []));
}

function renderWaiting() {
  const unasked = shown.prospect.students.filter((it) => it.questions.length === 0 && !it.unmatched_upload);
  const stuck = unasked.filter(({ standing }) => ["failed", "held", "pending", "provisional"].includes(standing.status));
  const rows = stuck.map((student) => h("li", { "data-id": student.id }, h("span", {}, student.name), h("p.cause", {}, withCode(student.reason)), renderActions(student)));

  const count = unasked.filter(({ standing }) => standing.status === "awaiting").length;
  if (count > 0) {
    const link = h("a", { href: "./?marking" }, tr("decide-link-marking"));
    rows.push(h("li", {}, h("span", {}, tr("decide-count-students", { count })), h("p.cause", {}, tr("decide-status-awaiting")), h("span.actions", {}, link)));
  }
  fillSection("waiting", tr("decide-waiting"), rows);
}

/**
 * Returns the line of a table of `adjustments.toml`.
 *
 * @param {Saved} saved
 * @returns {HTMLElement}
 */
function renderDecision(saved) {
  const { decision } = saved;
  const students = shown.prospect.students.filter(({ id, team }) => id === decision.student || (team && team === decision.team));
  const name = decision.team ?? students[0]?.name ?? decision.student;
  const text = describeDecision(saved);

  const formKind = decision.kind === "adjustment" ? (typeof decision.mark === "number" ? "mark" : "points") : decision.kind;
  const canChange = students.length > 0 && decision.kind !== "choice";
  const takeBack = () => confirm(tr("decide-take-back-title", { name: `${name}`, text: text.replaceAll("`", "") }), students, { edits: [{ old: decision, new: null }] });

  return h("li", { "data-id": decision.student ?? decision.team },
    h("span", {}, name),
    h("span", {}, withCode(text), decision.reason && h("span.faint", {}, ` — ${decision.reason}`)),
    h("span.actions", {},
      canChange && h("button", { onclick: () => openForm(students[0], formKind, saved) }, tr("decide-change")),
      h("button", { onclick: takeBack }, tr("decide-take-back"))));
}

/**
 * Returns a line for each kind of remark on `student` that the instructor has accepted.
 *
 * @param {Student} student
 * @returns {HTMLElement[]}
 */
function renderAcceptances(student) {
  return Object.entries(student.accepted).map(([kind, unaccept]) => {
    const text = tr("decide-has-accepted", { kind });
    const onclick = () => confirm(tr("decide-take-back-title", { name: student.name, text }), [student], { answers: { unaccept } });
    return h("li", { "data-id": student.id }, h("span", {}, student.name), h("span", {}, text), h("span.actions", {}, h("button", { onclick }, tr("decide-take-back"))));
  });
}

/**
 * @param {Student} student
 * @returns {HTMLElement}
 */
function renderActions(student) {
  const report = student.report && locateFile(locateClass(shown.info).folder + student.report);
  const onclick = () => openForm(student, student.unmatched_upload ? "upload" : "extension");
  return h("span.actions", {}, report && h("a", { href: report }, tr("decide-link-report")), linkToCode(student), h("button", { onclick }, tr("decide-decide")));
}

function renderMarks() {
  const fold = (/** @type {string} */ text) => text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
  const moves = new Map(shown.prospect.moves.map((move) => [move.id, move]));

  const rows = shown.prospect.students.flatMap((student) => {
    const { id, name, team, standing } = student;
    const mark = describeStanding(standing, student.automatic_part);
    if (!fold(`${id} ${name} ${team ?? ""} ${mark}`).includes(fold(filter.value.trim()))) return [];

    const move = moves.get(id);
    const note = student.unmatched_upload ? tr("marking-decision-unmatched") : (team ?? (id === name ? "" : id));
    return h("li", { "data-id": id },
      h("span", {}, name, " ", h("span.faint", {}, note)),
      h("span.mark", {}, move && h("span.faint", {}, `${describeStanding(move.before)} → `), h(standing.mark === null ? "span" : "strong", {}, mark)),
      renderActions(student));
  });
  part("marks").replaceChildren(...rows);
}

filter.addEventListener("input", renderMarks);

on("prospect", () => {
  const { decisions, students } = shown.prospect;
  renderWaiting();
  fillSection("saved", tr("decide-saved"), [...decisions.map(renderDecision), ...students.flatMap(renderAcceptances)]);
  renderMarks();
});
