// Says whether the reports are current, and applies a list of marks that the instructor has read.

import { decide, part, reload, shown } from "./decide-calls.js";
import { describeExercises, describeStanding, renderMove } from "./decide-texts.js";
import { h, toast } from "./dom.js";
import { tr, withCode } from "./locale.js";
import { on } from "./state.js";

/** @import { Prospect } from "./decide-calls.js" */

const dialog = /** @type {HTMLDialogElement} */ (part("apply"));
const submit = /** @type {HTMLButtonElement} */ (part("submit-apply"));

/** The digest of the list in the dialog. No reload changes that list. */
let digest = "";

function renderState() {
  const { is_pending: isPending, moves } = shown.prospect;
  const text = isPending
    ? h("p", {}, h("strong", {}, tr("decide-pending")), " ", moves.length > 0 ? tr("decide-moves", { count: moves.length }) : tr("decide-no-moves"))
    : h("p", {}, tr("decide-current"));

  const onclick = () => {
    showList(shown.prospect);
    dialog.showModal();
    dialog.scrollTop = 0;
  };
  const button = h(isPending ? "button.primary" : "button.quiet", { onclick }, tr(isPending ? "decide-review" : "decide-write-again"));
  part("state").replaceChildren(h(isPending ? "div.pending" : "div", {}, text, button));
}

/**
 * Fills the dialog with the marks that `prospect` moves, below a `notice`.
 *
 * @param {Prospect} prospect
 * @param {string} [notice]
 * @returns {void}
 */
function showList(prospect, notice) {
  const { moves, warnings, changes } = prospect;
  digest = prospect.digest;

  const rows = moves.map((move) => renderMove(move.name, describeStanding(move.before), describeStanding(move.after), describeExercises(move)));
  const parts = [
    notice && h("p.problem", { role: "alert" }, notice),
    ...warnings.map((text) => h("div.problem", {}, h("strong", {}, tr("decide-check-first")), h("pre", {}, withCode(text)))),
    h("p", {}, rows.length > 0 ? tr("decide-moves", { count: rows.length }) : tr("decide-no-moves")),
    rows.length > 0 && h("ul.rows", {}, rows),
    changes.length > 0 && h("details", {}, h("summary", {}, tr("decide-changes", { count: changes.length })), h("pre", {}, changes.join("\n"))),
    h("p.faint", {}, tr("decide-about-applying")),
  ];
  part("moves").replaceChildren(...parts.filter(Boolean));
  submit.textContent = tr(warnings.length > 0 ? "decide-apply-anyway" : "decide-apply");
}

async function apply() {
  const label = submit.textContent;
  submit.disabled = true;
  submit.textContent = tr("decide-working");

  try {
    // The server sends a list only in place of applying ours.
    const { prospect } = await decide({ apply: digest });
    await reload();
    if (prospect?.is_pending) {
      showList(prospect, tr("decide-list-changed"));
      dialog.scrollTop = 0;
    } else {
      dialog.close();
      toast(tr("decide-applied"));
    }
  } catch (error) {
    submit.textContent = label;
    part("moves").querySelector(".bad")?.remove();
    part("moves").append(h("pre.bad", { role: "alert" }, /** @type {Error} */ (error).message));
  }
  submit.disabled = false;
}

submit.addEventListener("click", (event) => {
  event.preventDefault();
  // The second half of a double click has not read a new list.
  if (event.detail <= 1) apply();
});
part("cancel-apply").addEventListener("click", () => dialog.close());
on("prospect", renderState);
