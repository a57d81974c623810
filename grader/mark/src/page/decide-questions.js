// Shows the open questions, each with its evidence and a button for each answer.

import { callNow } from "./api.js";
import { foresee, listSeen, part, save, shown } from "./decide-calls.js";
import { confirm, openForm } from "./decide-dialog.js";
import { linkToCode } from "./decide-students.js";
import { renderChange } from "./diff.js";
import { h } from "./dom.js";
import { formatNumber, tr, withCode } from "./locale.js";
import { on } from "./state.js";

/** @import { Answer, Proposal, Question, Student } from "./decide-calls.js" */
/** @typedef {{ student: Student, question: Question }} Asked */

/** The number of questions up to which the differences between attempts are unfolded. */
const MAX_UNFOLDED = 10;

/** The differences that were loaded, by their two versions. */
const comparisons = /** @type {Map<string, Promise<{ changes: { path: string, diff: string }[] }>>} */ (new Map());

/** @param {Answer} answer */
const canBeGiven = (answer) => answer.decisions.length > 0 || answer.accept.length > 0;

/**
 * @param {Answer[]} answers
 * @returns {Proposal}
 */
function propose(answers) {
  const decisions = answers.flatMap((answer) => answer.decisions);
  const accept = answers.flatMap((answer) => answer.accept);
  return { edits: decisions.map((decision) => ({ old: null, new: decision })), answers: { accept } };
}

/**
 * Returns whether `answer` leads from `before` to the mark on its button, or only to questions that
 * the page already shows.
 *
 * @param {Answer} answer
 * @param {Student} before
 * @param {Student} after
 * @returns {boolean}
 */
function givesItsMark(answer, before, after) {
  const { standing, questions } = after;
  const mark = standing.counts_as_zero ? 0 : (after.automatic_part ?? standing.mark);
  if (mark !== null) return mark === answer.mark;

  const isShown = (/** @type {Question} */ question) => before.questions.some(({ group }) => group === question.group);
  return questions.length > 0 && questions.length < before.questions.length && questions.every(isShown);
}

/**
 * Returns the button that gives `answer`. The instructor sees a preview first, unless the result is
 * the mark on the button. The answer may raise another question, or another tab may have answered.
 *
 * @param {Student} student
 * @param {Answer} answer
 * @returns {HTMLElement}
 */
function renderAnswer(student, answer) {
  const { label, mark } = answer;

  /** @param {MouseEvent} event */
  const onclick = async (event) => {
    // The second half of a double click would answer the question that has moved up.
    if (event.detail > 1) return;
    const askFirst = () => confirm(label.replaceAll("`", ""), [student], propose([answer]));
    if (mark === null) return askFirst();

    const proposal = { ...propose([answer]), ...listSeen([student]) };
    const after = (await foresee(proposal))?.students.find(({ id }) => id === student.id);
    if (after && !givesItsMark(answer, student, after)) return askFirst();
    save(proposal);
  };
  return h("button", { onclick }, withCode(label), mark === null ? "…" : [" ", h("strong", {}, formatNumber(mark))]);
}

/**
 * Returns the due date and the attempts of `student`, with their times.
 *
 * @param {Student} student
 * @returns {HTMLElement}
 */
function renderAttempts({ attempts, counted, due }) {
  const lines = attempts.map(({ label, branch, time, first_seen: firstSeen }, at) => {
    const name = tr(at + 1 === counted && attempts.length > 1 ? "decide-counted-attempt" : "decide-attempt", { number: at + 1 });
    const times = [time ? tr("decide-dated", { date: time }) : tr("decide-undated"), firstSeen && tr("decide-first-seen", { date: firstSeen })];
    return h("li", {}, h("span.faint", {}, `${name} `), h("code", {}, branch ? `${branch} (${label})` : label), `, ${times.filter(Boolean).join(", ")}`);
  });
  return h("ul.evidence", {}, due && h("li", {}, tr("decide-due", { date: due })), lines);
}

/**
 * Returns the pairs of attempts, by their numbers, between which `question` is a choice. An absentee's
 * lack of work has the number 0.
 *
 * @param {Asked} asked
 * @returns {number[][]}
 */
function listPairs({ student, question }) {
  const choices = question.answers.flatMap(({ decisions }) => decisions.slice(0, 1));
  const others = choices.flatMap(({ kind, attempt, submitted_at: time }) => (kind === "choice" && attempt && !time ? [attempt] : []));

  if (student.standing.status === "conflict") return others.slice(1).map((number, at) => [others[at], number]);
  const counted = student.counted ?? 0;
  const isAboutNewWork = choices.some(({ kind, attempt }) => kind === "adjustment" && attempt) && counted > 1;
  return isAboutNewWork ? [[counted - 1, counted]] : others.map((number) => [counted, number]);
}

/**
 * Returns the differences between two attempts of `student`, which are loaded when they are unfolded.
 *
 * @param {Student} student
 * @param {number[]} pair
 * @param {boolean} isOpen
 * @returns {HTMLElement}
 */
function renderComparison(student, [from, to], isOpen) {
  const [old, changed] = [from, to].map((number) => student.attempts[number - 1]?.version ?? student.version);
  const key = `${old} ${changed}`;
  const body = h("div");

  const ontoggle = async () => {
    if (!comparisons.has(key)) comparisons.set(key, callNow({ call: "compare", old, new: changed }));
    try {
      const changes = (await comparisons.get(key))?.changes ?? [];
      body.replaceChildren(...(changes.length > 0 ? changes.map(renderChange) : [h("p.faint", {}, tr("decide-same-texts"))]));
    } catch (error) {
      comparisons.delete(key);
      body.replaceChildren(h("p.bad", {}, /** @type {Error} */ (error).message));
    }
  };
  const title = from > 0 ? tr("decide-difference", { from, to }) : tr("decide-files-of", { number: to });
  return h("details", { open: isOpen, ontoggle }, h("summary", {}, title), body);
}

/**
 * @param {string[]} causes
 * @returns {HTMLElement[]}
 */
function renderCauses(causes) {
  return causes.map((cause) => h("p.cause", {}, withCode(cause)));
}

/**
 * Returns the question about one student. Its causes are left out if the whole group shares them.
 *
 * @param {Asked} asked
 * @param {{ sharesCauses: boolean, isUnfolded: boolean }} options
 * @returns {HTMLElement}
 */
function renderQuestion(asked, { sharesCauses, isUnfolded }) {
  const { student, question } = asked;
  const offer = (/** @type {string} */ selector, /** @type {string} */ kind, /** @type {string} */ id) =>
    h(selector, { onclick: () => openForm(student, kind) }, tr(id));
  const hints = question.answers.filter((answer) => !canBeGiven(answer));

  return h("article.question", { "data-id": student.id },
    h("h4", {}, student.name, student.team && h("span.faint", {}, student.team), linkToCode(student)),
    !sharesCauses && renderCauses(question.causes),
    renderAttempts(student),
    listPairs(asked).map((pair) => renderComparison(student, pair, isUnfolded)),
    student.automatic_part !== null && h("p.faint", {}, tr("decide-automatic-marks")),
    h("div.answers", {},
      student.unmatched_upload && offer("button", "upload", "decide-give-upload"),
      question.answers.filter(canBeGiven).map((answer) => renderAnswer(student, answer)),
      question.is_about_time && student.attempts.length > 0 && offer("button", "time", "decide-other-time"),
      !student.unmatched_upload && offer("button.quiet", "extension", "decide-other-decision")),
    hints.map(({ label }) => h("p.faint", {}, withCode(label))));
}

/**
 * Returns a button for each answer that all questions of `group` have.
 *
 * @param {Asked[]} group
 * @returns {HTMLElement[]}
 */
function renderSharedAnswers(group) {
  const students = group.map(({ student }) => student);

  return group[0].question.answers.filter(canBeGiven).flatMap(({ label, decisions }) => {
    const answers = group.flatMap(({ question }) => question.answers.find((answer) => answer.label === label) ?? []);
    const isShared = answers.length === group.length && !decisions.some(({ upload }) => upload);
    const onclick = () => confirm(label.replaceAll("`", ""), students, propose(answers));
    return isShared ? [h("button", { onclick }, withCode(label), "…")] : [];
  });
}

/**
 * @param {Asked[]} group
 * @param {boolean} isUnfolded
 * @returns {HTMLElement}
 */
function renderGroup(group, isUnfolded) {
  const { title, kind, causes } = group[0].question;
  const sharesCauses = group.every(({ question }) => question.causes.join() === causes.join());
  const forAll = group.length > 1 ? renderSharedAnswers(group) : [];

  return h("section.group", { "data-kind": kind },
    h("header", {},
      h("h3", {}, title),
      sharesCauses && renderCauses(causes),
      forAll.length > 0 && h("div.answers", {}, h("span.faint", {}, tr("decide-for-all", { count: group.length })), forAll)),
    group.map((asked) => renderQuestion(asked, { sharesCauses, isUnfolded })));
}

function render() {
  const all = shown.prospect.students.flatMap((student) => student.questions.map((question) => ({ student, question })));
  // Another answer may show that an absentee has work.
  all.sort((first, second) => Number(first.question.kind === "absent") - Number(second.question.kind === "absent"));

  const groups = /** @type {Map<string, Asked[]>} */ (new Map());
  for (const asked of all) {
    groups.set(asked.question.group, [...(groups.get(asked.question.group) ?? []), asked]);
  }

  part("questions-title").textContent = all.length > 0 ? tr("decide-questions", { count: all.length }) : tr("decide-no-questions");
  part("questions").replaceChildren(...Array.from(groups.values(), (group) => renderGroup(group, all.length <= MAX_UNFOLDED)));
}

on("prospect", render);
