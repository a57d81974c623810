// Shows the comments of all markers, at their lines or above the files.

import { describeCost, describeReportedCost, findDeduction } from "./deduction-list.js";
import { byId, formatTime, h, keepingFocus, markup } from "./dom.js";
import { containerOf, describePlace, editComment, editedComment } from "./editor.js";
import { comments, keyOf, remove } from "./edits.js";
import { findLine, unfold } from "./listing.js";
import { tr } from "./locale.js";
import { findCriterion, isMine, isOverruled, on, state } from "./state.js";

/** The card of each comment, with the data from which the card was drawn. */
let cards = new Map();

/** Returns the element that shows Markdown. Text that the server has not rendered yet is shown as it is. */
export function renderMarkdown(text) {
  const { html } = state.review;
  return Object.hasOwn(html, text) ? markup("div.prose", html[text]) : h("div.prose.plain", {}, text);
}

/** Returns the element that shows the cost of a deduction. `isVoid` says that the cost does not count. */
export function renderCost(deduction, isVoid) {
  const cost = h("strong.cost", {}, describeCost(deduction));
  cost.classList.toggle("bonus", deduction.is_bonus);
  cost.classList.toggle("overruled", isVoid);
  return cost;
}

/** Returns the element that shows the deduction of a comment, if the comment has a deduction. */
function renderDeduction(comment) {
  const deduction = findDeduction(comment.deduction);
  if (!comment.deduction || deduction?.is_deleted) return null;
  if (!deduction) return h("p.bad", {}, tr("marking-lost-deduction", { id: comment.deduction }));
  return h("div.deducted", {}, renderCost(deduction, costsNothing(comment)), renderMarkdown(deduction.text));
}

/** Returns the element that shows a comment. `actions` are the card's buttons, if any. */
export function renderCard(comment, actions = []) {
  const criterion = findCriterion(comment.criterion);
  const { place } = comment;

  const isAtLine = actions.length > 0 && place && findLine(comment.exercise, place.file, place.end_line);
  const where = place && (isAtLine ? describePlace(place) : `${place.file}, ${describePlace(place)}`);
  const when = comment.isPending ? tr("marking-not-saved-yet") : comment.time && formatTime(comment.time);
  const carrier = comment.author && tr("marking-carried-by", { marker: comment.marker });
  const deduction = findDeduction(comment.deduction);
  const isCharged = deduction && !deduction.is_deleted && !costsNothing(comment);
  const facts = [criterion?.title, isCharged && describeReportedCost(deduction), where, carrier, when];

  return h(isMine(comment) ? "article.card.comment.mine" : "article.card.comment", {},
    h("header", {},
      h("strong", {}, comment.author ?? comment.marker),
      h("span.faint", {}, facts.filter(Boolean).join(" · ")),
      actions),
    renderDeduction(comment),
    comment.text && renderMarkdown(comment.text));
}

function costsNothing(comment) {
  const criterion = findCriterion(comment.criterion);
  return Boolean(criterion) && isOverruled(criterion, comment.marker);
}

function renderActions(comment) {
  if (!isMine(comment)) return [h("span")];
  return [
    !comment.author && h("button.quiet", { "onclick": () => editComment(comment), "data-focus": `edit ${comment.id}` }, tr("marking-edit")),
    h("button.quiet", { "onclick": () => remove([comment]), "data-focus": `remove ${comment.id}` }, tr("marking-remove")),
  ];
}

function markLines({ exercise, place }) {
  for (let number = place.line; number <= place.end_line; number++) {
    const line = findLine(exercise, place.file, number);
    if (!line) return;
    unfold(line);
    line.element.classList.add("commented");
  }
}

/** Draws only the cards that changed, so that nothing moves under the reader. */
function render() {
  for (const element of byId("listing").querySelectorAll(".commented")) element.classList.remove("commented");

  const earlier = cards;
  cards = new Map();
  for (const comment of comments()) {
    const deduction = findDeduction(comment.deduction);
    if (deduction?.is_deleted && !comment.text) continue;
    if (comment.place) markLines(comment);

    // A bare deduction shows in the panel of its criterion.
    const isBare = deduction && !comment.place && !comment.text;
    const key = keyOf(comment);
    const isEdited = editedComment() && key === keyOf(editedComment());
    if (isBare || isEdited) continue;

    const data = JSON.stringify([comment, deduction, costsNothing(comment), deduction && describeReportedCost(deduction)]);
    const old = earlier.get(key);
    earlier.delete(key);
    if (old?.data === data) {
      cards.set(key, old);
      continue;
    }

    const element = renderCard(comment, renderActions(comment));
    cards.set(key, { data, element });
    if (old) {
      old.element.replaceWith(element);
    } else {
      containerOf(comment)?.append(element);
    }
  }
  for (const { element } of earlier.values()) element.remove();
}

on("listing", () => cards.clear());
on("marks", () => keepingFocus(render));
