// Starts the page on which the instructor answers questions, makes decisions and applies them.
//
// The page is loaded again when it comes back into view, and never by a timer, which could move
// another student's button under a click.

import "./decide-apply.js";
import { part, reload, shown, start } from "./decide-calls.js";
import "./decide-questions.js";
import "./decide-students.js";
import { tr } from "./locale.js";
import { listLinks, locateClass } from "./pages.js";
import { on } from "./state.js";

on("class", () => {
  const title = tr("marking-labelled", { label: tr("decide-page"), text: shown.info.assignment });
  document.title = title;
  part("title").textContent = title;
  part("pages").replaceChildren(...listLinks(locateClass(shown.info)));
});

on("prospect", () => {
  part("loading").hidden = true;
  part("sections").hidden = false;
});

document.addEventListener("visibilitychange", () => {
  if (!document.hidden) reload();
});

start();
