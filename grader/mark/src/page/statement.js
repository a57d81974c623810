// The dialog with the statement of an exercise, as students read it.

import { callNow } from "./api.js";
import { byId, h, markup } from "./dom.js";
import { tr } from "./locale.js";
import { activeCriterion, state } from "./state.js";

const dialog = byId("statement");
const menu = byId("statement-exercise");
const text = byId("statement-text");

/** The HTML of each statement, by exercise. */
let statements = {};

/** Opens the statement of the exercise that is being marked. */
export async function showStatement() {
  const { exercises } = state.class;
  menu.replaceChildren(...exercises.map((id) => new Option(id)));
  menu.value = activeCriterion()?.exercise ?? exercises[0];
  menu.hidden = exercises.length === 1;

  // The dialog opens at once, so that the next keys do not act on the student.
  render();
  dialog.showModal();
  text.focus();

  try {
    const current = await callNow({ call: "statements" });
    if (JSON.stringify(current) === JSON.stringify(statements)) return;
    statements = current;
    render();
  } catch (error) {
    if (!statements[menu.value]) text.replaceChildren(h("p.bad", {}, tr("marking-no-statement", { reason: error.message })));
  }
}

function render() {
  const html = statements[menu.value];
  text.replaceChildren(html === undefined ? h("p.faint", {}, tr("marking-loading")) : markup("div.prose", html));

  // Following a link in this tab would leave the marking page.
  for (const link of text.querySelectorAll("a")) link.target = "_blank";
}

menu.addEventListener("change", render);
dialog.addEventListener("close", () => byId("listing").focus({ preventScroll: true }));
byId("show-statement").addEventListener("click", showStatement);
