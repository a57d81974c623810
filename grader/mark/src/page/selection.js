// Selects lines with the mouse or the keyboard.

import { byId, h, kbd } from "./dom.js";
import { findLine, lineAt, lines, unfold } from "./listing.js";
import { tr } from "./locale.js";
import { activeCriterion, emit, on, state } from "./state.js";

/** The line at which the selection began, or null if there is none. */
let anchor = null;
/**
 * The line at the other end of the selection. The cursor stays after the selection is cleared, so
 * that the arrow keys continue from that line.
 */
let cursor = null;
let isDragging = false;

const commentButton = h("button.primary.comment-here", { onclick: () => emit("comment") }, " ", kbd("c"));

function selectedLines() {
  if (!anchor) return [];
  return lines.slice(Math.min(anchor.index, cursor.index), Math.max(anchor.index, cursor.index) + 1);
}

/** Returns the exercise and the place of the selected lines, or null. */
export function selection() {
  const selected = selectedLines();
  if (selected.length === 0) return null;

  // A comment needs an exercise, even if its file belongs to none.
  const [{ file, number }] = selected;
  const exercise = selected[0].exercise ?? activeCriterion()?.exercise ?? state.work.exercises[0].id;
  return { exercise, place: { file, line: number, end_line: selected.at(-1).number } };
}

const isSameFile = (a, b) => a.exercise === b.exercise && a.file === b.file;

function select(line, isExtended = false) {
  if (isExtended && anchor && !isSameFile(anchor, line)) return;

  const start = isExtended && anchor ? anchor : line;
  clearSelection();
  anchor = start;
  cursor = line;

  for (const selected of selectedLines()) {
    unfold(selected);
    selected.element.classList.add("selected");
  }
  commentButton.firstChild.data = `${tr("marking-comment")} `;
  if (!isDragging) cursor.element.append(commentButton);
}

export function clearSelection() {
  for (const line of selectedLines()) line.element.classList.remove("selected");
  commentButton.remove();
  anchor = null;
}

function goTo(line, block, isExtended) {
  if (!line) return;
  select(line, isExtended);
  cursor.element.scrollIntoView({ block });
  byId("listing").focus({ preventScroll: true });
}

function isInView(line) {
  const view = byId("listing").getBoundingClientRect();
  const { top, bottom } = line.element.getBoundingClientRect();
  return !line.fold && bottom > view.top && top < view.bottom;
}

/** Moves by one visible line, down if `step` is 1 and up if it is -1. */
export function moveCursor(step, isExtended) {
  if (!cursor || !isInView(cursor)) {
    const visible = lines.filter(isInView);
    const first = visible.find((line) => !line.element.matches(".starter")) ?? visible[0];
    goTo(first ?? lines.find((line) => !line.fold), "nearest");
    return;
  }

  let index = cursor.index + step;
  while (lines[index]?.fold) index += step;
  goTo(lines[index], "nearest", isExtended);
}

/** Goes to the next line that satisfies `isWanted`, starting again from the top. */
function goToNext(isWanted) {
  const wanted = lines.filter(isWanted);
  goTo(wanted.find((line) => line.index > (cursor?.index ?? -1)) ?? wanted[0], "center");
}

export const goToNextRemark = () => goToNext((line) => line.thread?.childElementCount > 0);
export const goToNextFile = () => goToNext((line) => line.number === 1);
export const goToPlace = (exercise, file, number) => goTo(findLine(exercise, file, number), "center");

// Dragging over the numbers selects lines. Dragging over the code selects text too, to copy it.
byId("listing").addEventListener("mousedown", (event) => {
  const line = lineAt(event.target);
  const isRange = event.shiftKey || event.target.matches(".number");
  if (!line || event.button !== 0 || !isRange) return;

  event.preventDefault();
  isDragging = true;
  select(line, event.shiftKey);
});

byId("listing").addEventListener("mouseover", (event) => {
  const line = isDragging && lineAt(event.target);
  if (line) select(line, true);
});

addEventListener("mouseup", (event) => {
  if (isDragging) {
    isDragging = false;
    emit("comment");
    return;
  }

  const line = lineAt(event.target);
  if (!line || event.button !== 0 || event.target.closest("button")) return;

  const text = getSelection();
  const start = !text.isCollapsed && lineAt(text.anchorNode);
  select(start || line);
  if (start) {
    select(line, true);
  } else {
    emit("comment");
  }
});

on("leaving", () => {
  clearSelection();
  cursor = null;
  isDragging = false;
});

// The same files were drawn again, so the same lines stay selected.
on("listing", () => {
  const [oldAnchor, oldCursor] = [anchor, cursor].map((line) => line && findLine(line.exercise, line.file, line.number));
  anchor = null;
  cursor = oldCursor;

  if (oldAnchor && oldCursor) {
    select(oldAnchor);
    select(oldCursor, true);
  }
});
