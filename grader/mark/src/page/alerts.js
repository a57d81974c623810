// Shows whether everything is saved, and what to do if it is not.

import { byId, h, kbd, keepingFocus } from "./dom.js";
import { RESUME_KEY, keyboard, resumeKeyboard } from "./keyboard.js";
import { tr, withCode } from "./locale.js";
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
  if (error || refused.length > 0 || unsentText === "invalid" || keyboard.reason || areKeysStuck) return "marking-not-saved";
  return pending.length > 0 || unsentText || keyboard.waiting ? "marking-saving" : "marking-saved";
}

function render() {
  const { pending, refused, error } = outbox;
  const status = describeStatus();
  byId("saving").className = status === "marking-not-saved" ? "bad" : "faint";
  byId("saving").textContent = tr(status);

  // The alert is drawn only when it changes. Otherwise each retry would clear a selection of its
  // text, and screen readers would read it out again.
  const trouble = error ?? readError;
  const waiting = trouble && keyboard.waiting;
  const refusals = refused.map((refusal) => [refusal, nameStudent(refusal.request)]);
  const contents = JSON.stringify([trouble?.message, error && pending.length, refusals, waiting, keyboard.reason && keyboard, linkProblem, state.class?.language]);
  if (contents === shown) return;
  shown = contents;

  const alerts = [
    linkProblem && describeLinkProblem(),
    trouble && describeError(trouble),
    waiting && h("div", {}, h("p", {}, tr("marking-waiting-keys")), h("pre", {}, waiting)),
    keyboard.reason && describeUnusedKeys(),
    ...refused.map(describeRefusal),
  ];
  keepingFocus(() => byId("alerts").replaceChildren(...alerts.filter(Boolean)));
}

function describeLinkProblem() {
  const dismiss = { "onclick": () => showLinkProblem(null), "data-focus": "link" };
  return h("p", {}, h("strong", {}, tr("marking-unused-address")), ` ${linkProblem} `, h("button", dismiss, tr("marking-dismiss")));
}

function describeUnusedKeys() {
  const { reason, isStopped, unused } = keyboard;
  const resume = { "onclick": resumeKeyboard, "data-focus": "resume" };
  return h("div", {},
    h("p", {},
      h("strong", {}, tr("marking-unused-keys", { reason }), " "),
      isStopped && `${tr("marking-keys-stopped")} `,
      h("button", resume, tr("marking-continue"), " ", kbd(RESUME_KEY))),
    h("pre", { id: "unused-keys" }, unused));
}

function describeError(error) {
  const waiting = outbox.error ? outbox.pending.length : 0;
  const headline = waiting > 0 ? tr("marking-unsaved-changes", { count: waiting }) : tr("marking-cannot-update");
  const kept = waiting > 0 ? `${tr("marking-keep-tab")} ` : "";
  return h("p", {}, h("strong", {}, tr("marking-label", { label: headline })), ` ${error.message}. `, kept, error.status === 0 && adviseRestart());
}

function adviseRestart() {
  if (state.class?.role !== "instructor") return tr("marking-tell-instructor");

  // Behind a reverse proxy, the page does not know the server's port.
  const isDirect = location.protocol === "http:";
  return isDirect ? withCode(tr("marking-restart-on-port", { port: location.port })) : tr("marking-restart");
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
      h("strong", {}, tr("marking-label", { label: name ? tr("marking-not-saved-for", { name }) : tr("marking-not-saved") })),
      ` ${reason}. `,
      h("button", { "onclick": () => forgetRefusal(refusal), "data-focus": "refusal" }, tr("marking-dismiss"))),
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
