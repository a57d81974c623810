// Shows whether everything is saved, and what to do if it is not.

import { byId, count, h, kbd, keepingFocus } from "./dom.js";
import { RESUME_KEY, keyboard, resumeKeyboard } from "./keyboard.js";
import { forgetRefusal, hasUnsavedWork, outbox } from "./outbox.js";
import { nameOf, on, state } from "./state.js";

/** The error of the last call that loaded data, if that call failed. */
let readError = null;
/** The reason why the tab does not use the address that was pasted into it, or null. */
let linkProblem = null;
let shown = "";

export function showLinkProblem(problem) {
  linkProblem = problem;
  render();
}

export function showReadError(error) {
  readError = error;
  render();
}

function describeStatus() {
  const { pending, refused, error, unsentText } = outbox;
  const areKeysStuck = keyboard.waiting && readError;
  if (error || refused.length > 0 || unsentText === "invalid" || keyboard.reason || areKeysStuck) return "Not saved";
  return pending.length > 0 || unsentText || keyboard.waiting ? "Saving…" : "All saved";
}

function render() {
  const { pending, refused, error } = outbox;
  const status = describeStatus();
  byId("saving").className = status === "Not saved" ? "bad" : "faint";
  byId("saving").textContent = status;

  // The alert is drawn only when it changes. Otherwise each retry would clear a selection of its
  // text, and screen readers would read it out again.
  const trouble = error ?? readError;
  const waiting = trouble && keyboard.waiting;
  const refusals = refused.map((refusal) => [refusal, nameStudent(refusal.request)]);
  const contents = JSON.stringify([trouble?.message, error && pending.length, refusals, waiting, keyboard.reason && keyboard, linkProblem]);
  if (contents === shown) return;
  shown = contents;

  const alerts = [
    linkProblem && describeLinkProblem(),
    trouble && describeError(trouble),
    waiting && h("div", {}, h("p", {}, "These keys wait for the student to open:"), h("pre", {}, waiting)),
    keyboard.reason && describeUnusedKeys(),
    ...refused.map(describeRefusal),
  ];
  keepingFocus(() => byId("alerts").replaceChildren(...alerts.filter(Boolean)));
}

function describeLinkProblem() {
  const dismiss = { "onclick": () => showLinkProblem(null), "data-focus": "link" };
  return h("p", {}, h("strong", {}, "The new address is not used. "), `${linkProblem} `, h("button", dismiss, "Dismiss"));
}

function describeUnusedKeys() {
  const { reason, isStopped, unused } = keyboard;
  const resume = { "onclick": resumeKeyboard, "data-focus": "resume" };
  return h("div", {},
    h("p", {},
      h("strong", {}, `${reason}, so these keys did nothing. `),
      isStopped && "Further keys do nothing until you continue. ",
      h("button", resume, "Continue ", kbd(RESUME_KEY))),
    h("pre", { id: "unused-keys" }, unused));
}

function describeError(error) {
  const waiting = outbox.error ? outbox.pending.length : 0;
  const headline = waiting > 0 ? `${count(waiting, "change")} not saved` : "The page cannot be updated";
  const kept = waiting > 0 ? "Keep this tab open: it holds your changes, and keeps trying. " : "";
  return h("p", {}, h("strong", {}, `${headline}: `), `${error.message}. `, kept, error.status === 0 && adviseRestart());
}

function adviseRestart() {
  if (state.class?.role !== "instructor") return "If this lasts, tell the instructor.";

  // Behind a reverse proxy, the page does not know the server's port.
  const isDirect = location.protocol === "http:";
  const port = isDirect ? [" with ", h("code", {}, `--port ${location.port}`)] : [];
  return ["If the server has stopped, start it again", ...port, " and paste its new address into this tab."];
}

/** Returns the name of the student whom `request` is for, or null if there is none or it is unknown. */
function nameStudent(request) {
  if (request.call === "save_deduction") return null;

  const student = state.class?.students.find((student) => student.key === request.student);
  return student ? nameOf(student) : null;
}

function describeRefusal(refusal) {
  const { request, reason } = refusal;
  const name = nameStudent(request);
  const text = request.edit.text ?? request.edit.reason;
  return h("div", {},
    h("p", {},
      h("strong", {}, name ? `Not saved for ${name}: ` : "Not saved: "),
      `${reason}. `,
      h("button", { "onclick": () => forgetRefusal(refusal), "data-focus": "refusal" }, "Dismiss")),
    text && h("pre", {}, text));
}

on("class", render);
on("settings", render);
on("outbox", render);
on("unsent-text", render);
on("keyboard", render);

addEventListener("beforeunload", (event) => {
  if (hasUnsavedWork()) event.preventDefault();
});
