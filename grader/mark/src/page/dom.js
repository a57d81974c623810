// Builds elements. Text is always added as text; only `markup` parses HTML.

import { region, tr } from "./locale.js";

export const byId = (id) => document.getElementById(id);

/** Returns an element such as `h("p.faint", { title }, "text")`. Skips children that are falsy. */
export function h(selector, attributes = {}, ...children) {
  const [tag, ...classes] = selector.split(".");
  const element = document.createElement(tag);
  element.classList.add(...classes);

  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) {
      element.addEventListener(name.slice(2), value);
    } else if (value !== false && value != null) {
      element.setAttribute(name, value === true ? "" : value);
    }
  }
  element.append(...children.flat().filter(Boolean));
  return element;
}

/** Returns an element with HTML that the server has rendered and escaped. */
export function markup(selector, html) {
  const element = h(selector);
  element.innerHTML = html;
  return element;
}

export const kbd = (key) => h("kbd", {}, key);

/** Returns whether `element` is a text field or a menu, in which keys are not shortcuts. */
export const isField = (element) => element.matches("textarea, select, input:not([type=checkbox])");

/** Runs `render`, and returns the focus to the new element that has the same `data-focus`. */
export function keepingFocus(render) {
  const key = document.activeElement?.dataset.focus;
  render();
  if (key && document.activeElement === document.body) {
    const successor = document.querySelector(`[data-focus="${CSS.escape(key)}"]`);
    (successor ?? byId("listing")).focus({ preventScroll: true });
  }
}

const TOAST_MS = 6000;
let toastTimer;

/** Shows a message for a few seconds. */
export function toast(...children) {
  byId("toast").replaceChildren(h("p", {}, ...children));
  clearTimeout(toastTimer);
  toastTimer = setTimeout(clearToast, TOAST_MS);
}

export const clearToast = () => byId("toast").replaceChildren();

export function formatTime(time) {
  return new Date(time).toLocaleString(region, { month: "short", day: "numeric", hour: "numeric", minute: "2-digit" });
}

/** Returns the points in `text`, with a decimal point or comma, or null if they are invalid. */
export function parsePoints(text, maximum, minimum = 0) {
  const number = text.trim().replace(",", ".").replace("−", "-");
  const digits = minimum < 0 ? number.replace(/^[-+]/, "") : number;
  const isValid = /^(\d+(\.\d{0,2})?|\.\d{1,2})$/.test(digits) && Number(number) >= minimum && Number(number) <= maximum;
  return isValid ? Number(number) : null;
}

export const describeValidPoints = (maximum, minimum = 0) => tr("marking-valid-points", { minimum, maximum });

/** Returns the points in a field. If they are invalid, says so and returns null. */
export function readPoints(field, maximum, minimum = 0) {
  const points = parsePoints(field.value, maximum, minimum);
  field.setCustomValidity(points === null ? `${describeValidPoints(maximum, minimum)}.` : "");
  field.addEventListener("input", () => field.setCustomValidity(""), { once: true });
  field.reportValidity();
  return points;
}
