// Shows what a resubmission changed, and offers to carry the earlier marks over.

import { renderCard } from "./comments.js";
import { renderChange } from "./diff.js";
import { h, kbd, keepingFocus } from "./dom.js";
import { pendingEdits } from "./edits.js";
import { summaryOf } from "./listing.js";
import { formatNumber, tr } from "./locale.js";
import { awaitMarks } from "./navigation.js";
import { save } from "./outbox.js";
import { findCriterion, on, state } from "./state.js";
import { offerUndo } from "./undo.js";

let notices = [];
let shown = "";

/** Returns the marks on earlier work that the marker has neither carried over nor dismissed. */
function undecided() {
  const decisions = pendingEdits().filter((edit) => ["carry_over", "dismiss"].includes(edit.kind));
  return state.review.marks.earlier.filter(({ exercise }) => !decisions.some((edit) => edit.exercise === exercise));
}

/** Carries the marks on earlier work over to the current work, for the first exercise that has such marks. */
export function carryOver() {
  const [first] = undecided();
  if (first) carryExerciseOver(first.exercise);
}

// Later keys must know the carried points: `f` keeps them, and a digit takes a deduction back.
function carryExerciseOver(exercise) {
  save({ kind: "carry_over", exercise });
  awaitMarks();
}

function dismiss(exercise) {
  const dismissal = save({ kind: "dismiss", exercise });
  offerUndo(tr("marking-set-aside"), [{ kind: "reopen", dismissal }]);
}

function renderNotice({ exercise, points, comments, changes }, at) {
  const given = Object.entries(points).map(([name, value]) => {
    const criterion = findCriterion(name);
    return criterion ? `${criterion.title} ${formatNumber(value)} / ${formatNumber(criterion.maximum)}` : `${name} ${formatNumber(value)}`;
  });
  if (comments.length > 0) given.push(tr("marking-comment-count", { count: comments.length }));

  const afresh = { "onclick": () => dismiss(exercise), "data-focus": `dismiss ${exercise}` };
  const carry = { "onclick": () => carryExerciseOver(exercise), "data-focus": `carry ${exercise}` };
  return h("section.earlier", {},
    h("header", {},
      h("div", {}, h("h3", {}, tr("marking-resubmitted")), h("p", {}, tr("marking-earlier", { marks: given.join(", ") }))),
      h("button", afresh, tr("marking-afresh")),
      h("button.primary", carry, tr("marking-carry-over"), " ", at === 0 && kbd("r"))),
    changes.map(renderChange),
    comments.length > 0 && h("details", {}, h("summary", {}, tr("marking-earlier-comments")), comments.map((one) => renderCard(one))));
}

function render() {
  const earlier = undecided();
  const data = JSON.stringify(earlier);
  if (data === shown) return;
  shown = data;

  for (const notice of notices) notice.remove();
  notices = earlier.map(renderNotice);
  earlier.forEach(({ exercise }, at) => summaryOf(exercise)?.prepend(notices[at]));
}

on("listing", () => (shown = ""));
on("marks", () => keepingFocus(render));
