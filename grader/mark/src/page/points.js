// The field for the points of a criterion. It saves at each key.

import { byId, describeValidPoints, h, parsePoints } from "./dom.js";
import { pointsEdit, savePoints, startOf } from "./edits.js";
import { formatNumber, tr } from "./locale.js";
import { refuse, setUnsentText } from "./outbox.js";
import { state, titleOf } from "./state.js";
import { remember } from "./undo.js";

/**
 * Returns whether a field for points has the focus. The field must then not be drawn again, or the
 * next digit would be added to the old points, and would not replace them.
 */
export const isTypingPoints = () => document.activeElement.matches("#criteria input");

/**
 * Returns the field for the points of `criterion`.
 *
 * An *edit* lasts from the first key until Enter, or until the field loses the focus. Each key saves
 * the points, and Undo takes back the whole edit.
 */
export function renderPointsField(criterion, placeholder) {
  /** The edit under way, or null. It has the points `before` its first key, and those last `saved`. */
  let edit = null;

  const field = h("input", {
    "inputmode": "decimal",
    "autocomplete": "off",
    "data-focus": `points ${criterion.name}`,
    "value": formatNumber(startOf(criterion)),
    "placeholder": placeholder,
    "oninput": saveText,
    "onblur": finishEdit,
    "onkeydown": leaveOnEnter,
  });

  // An empty field is valid, and removes the points.
  const isValid = () => field.value.trim() === "" || parsePoints(field.value, criterion.maximum) !== null;

  function saveText() {
    edit ??= { before: startOf(criterion), saved: startOf(criterion) };
    field.ariaInvalid = `${!isValid()}`;
    setUnsentText(isValid() ? null : "invalid");

    if (isValid()) {
      save(parsePoints(field.value, criterion.maximum));
    } else if (edit.saved !== edit.before) {
      // A marker who types "150" did not mean the 15 that the second key saved.
      save(edit.before);
    }
  }

  function save(points) {
    edit.saved = points;
    savePoints(criterion, points);
  }

  function finishEdit() {
    if (!edit) return;
    const { before, saved } = edit;
    edit = null;

    if (!isValid()) {
      const reason = tr("marking-invalid-points", { text: field.value, title: titleOf(criterion), advice: describeValidPoints(criterion.maximum) });
      refuse({ student: state.work.student, edit: { kind: "points", criterion: criterion.name } }, reason);
      field.value = formatNumber(saved ?? "");
    }
    if (saved !== before) {
      remember(tr("marking-changed-points", { title: titleOf(criterion) }), [pointsEdit(criterion, before)]);
    }

    field.ariaInvalid = "false";
    setUnsentText(null);
  }

  // The focus leaves even if the points are invalid, so that a following `n` opens the next student.
  function leaveOnEnter(event) {
    if (event.key !== "Enter") return;
    event.preventDefault();
    finishEdit();
    byId("listing").focus({ preventScroll: true });
  }

  return field;
}
