// The field for the points of a criterion. It saves at each key.

import { byId, describeValidPoints, h, parsePoints, readPoints } from "./dom.js";
import { savePoints, startOf } from "./edits.js";
import { refuse, setUnsentText } from "./outbox.js";
import { state, titleOf } from "./state.js";
import { remember } from "./undo.js";

/** Returns whether the marker is typing points, so that the field must not be drawn again. */
export const isTypingPoints = () => document.activeElement.matches("#criteria input[data-edited]");

export function renderPointsField(criterion, placeholder) {
  const { work } = state;
  let before = startOf(criterion);
  let saved = before;

  const isValid = () => field.value.trim() === "" || parsePoints(field.value, criterion.maximum) !== null;

  // Each key saves. If the text becomes invalid, the earlier points are restored, because the
  // marker did not mean the valid start of that text.
  function oninput() {
    field.toggleAttribute("data-edited", true);
    field.ariaInvalid = `${!isValid()}`;
    setUnsentText(isValid() ? null : "invalid");

    const start = isValid() ? parsePoints(field.value, criterion.maximum) : before;
    if (start !== saved) savePoints(criterion, start, work);
    saved = start;
  }

  function onblur() {
    if (!field.hasAttribute("data-edited")) return;

    if (!isValid()) {
      const reason = `“${field.value}” for ${titleOf(criterion)}. ${describeValidPoints(criterion.maximum)}`;
      refuse({ student: work.student, edit: { kind: "points", criterion: criterion.name } }, reason);
      field.value = saved ?? "";
    }
    if (saved !== before) {
      const earlier = before;
      remember(`Changed the points for ${titleOf(criterion)}`, () => savePoints(criterion, earlier), work);
    }

    before = saved;
    field.removeAttribute("data-edited");
    field.ariaInvalid = "false";
    field.setCustomValidity("");
    setUnsentText(null);
  }

  function onkeydown(event) {
    if (event.key !== "Enter") return;
    event.preventDefault();
    if (isValid()) {
      byId("listing").focus({ preventScroll: true });
    } else {
      readPoints(field, criterion.maximum);
    }
  }

  const attributes = { "inputmode": "decimal", "autocomplete": "off", "data-focus": `points ${criterion.name}` };
  const field = h("input", { ...attributes, value: before, placeholder, oninput, onblur, onkeydown });
  return field;
}
