// The field for the points of a criterion. It saves at each key.

import { byId, describeValidPoints, h, parsePoints } from "./dom.js";
import { pointsEdit, savePoints, startOf } from "./edits.js";
import { refuse, setUnsentText } from "./outbox.js";
import { state, titleOf } from "./state.js";
import { remember } from "./undo.js";

/**
 * Returns whether a field for points has the focus. The field must then not be drawn again, or the
 * next digit would be added to the old points, and would not replace them.
 */
export const isTypingPoints = () => document.activeElement.matches("#criteria input");

export function renderPointsField(criterion, placeholder) {
  let isEdited = false;
  /** The points before the first key, and the points that the last key saved. */
  let before;
  let saved;

  const isValid = () => field.value.trim() === "" || parsePoints(field.value, criterion.maximum) !== null;

  // Each key saves. If the text becomes invalid, the earlier points are restored, because the
  // marker did not mean the valid start of that text.
  function oninput() {
    if (!isEdited) {
      isEdited = true;
      before = startOf(criterion);
      saved = before;
    }
    field.ariaInvalid = `${!isValid()}`;
    setUnsentText(isValid() ? null : "invalid");

    const start = isValid() ? parsePoints(field.value, criterion.maximum) : before;
    if (isValid() || start !== saved) savePoints(criterion, start);
    saved = start;
  }

  function finish() {
    if (!isEdited) return;
    isEdited = false;

    if (!isValid()) {
      const reason = `“${field.value}” for ${titleOf(criterion)}. ${describeValidPoints(criterion.maximum)}`;
      refuse({ student: state.work.student, edit: { kind: "points", criterion: criterion.name } }, reason);
      field.value = saved ?? "";
    }
    if (saved !== before) {
      remember(`Changed the points for ${titleOf(criterion)}`, [pointsEdit(criterion, before)]);
    }

    field.ariaInvalid = "false";
    setUnsentText(null);
  }

  // The focus leaves even if the points are invalid, so that a following `n` opens the next student.
  function onkeydown(event) {
    if (event.key !== "Enter") return;
    event.preventDefault();
    finish();
    byId("listing").focus({ preventScroll: true });
  }

  const attributes = { "inputmode": "decimal", "autocomplete": "off", "data-focus": `points ${criterion.name}` };
  const field = h("input", { ...attributes, value: startOf(criterion), placeholder, oninput, onblur: finish, onkeydown });
  return field;
}
