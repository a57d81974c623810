// Shows whether everything is saved, and what to do if it is not.

import { byId, count, h, keepingFocus } from "./dom.js";
import { forgetRefusal, outbox } from "./outbox.js";
import { nameOf, on, state } from "./state.js";

/** The error of the last call that loaded data, if that call failed. */
let readError = null;
let shown = "";

export function showReadError(error) {
  readError = error;
  render();
}

function render() {
  const { pending, refused, error, unsentText } = outbox;
  const isLost = Boolean(error) || refused.length > 0 || unsentText === "invalid";
  const status = byId("saving");
  status.className = isLost ? "bad" : "faint";
  status.textContent = isLost ? "Not saved" : pending.length > 0 || unsentText ? "Saving…" : "All saved";

  // The alert is drawn only when it changes. Otherwise each retry would clear a selection of its
  // text, and screen readers would read it out again.
  const trouble = error ?? readError;
  const contents = JSON.stringify([trouble?.message, error && pending.length, refused.length]);
  if (contents === shown) return;
  shown = contents;

  const alerts = refused.map(describeRefusal);
  if (trouble) alerts.unshift(describeError(trouble));
  keepingFocus(() => byId("alerts").replaceChildren(...alerts));
}

function describeError(error) {
  const waiting = outbox.error ? outbox.pending.length : 0;
  const headline = waiting > 0 ? `${count(waiting, "change")} not saved` : "Cannot read the class";
  const kept = waiting > 0 ? "Keep this tab open: it holds your changes, and keeps trying. " : "";
  const restart = [
    "If the server has stopped, start it again with ",
    h("code", {}, `--port ${location.port}`),
    " and paste its new address into this tab.",
  ];
  return h("p", {}, h("strong", {}, `${headline}: `), `${error.message}. `, kept, error.status === 0 && restart);
}

function describeRefusal(refusal) {
  const { request, reason } = refusal;
  const student = state.class?.students.find((student) => student.key === request.student);
  return h("div", {},
    h("p", {},
      h("strong", {}, student ? `Not saved for ${nameOf(student)}: ` : "Not saved: "),
      `${reason}. `,
      h("button", { "onclick": () => forgetRefusal(refusal), "data-focus": "refusal" }, "Dismiss")),
    request.edit.text && h("pre", {}, request.edit.text));
}

on("outbox", render);
on("unsent-text", render);
