// Starts the page. Each module draws one part of it, and listens to the events of `state.js`.

import "./adjustment.js";
import { byId, h } from "./dom.js";
import "./first-exercise.js";
import "./keys.js";
import { openLink } from "./link.js";
import { tr } from "./locale.js";
import { openNeighbour, openNextUnmarked, start } from "./navigation.js";
import { flush } from "./outbox.js";
import { locateClass, locateFile } from "./pages.js";
import "./refresh.js";
import { on, state } from "./state.js";
import { ROOT } from "./storage.js";
import "./typeahead.js";

byId("all-classes").hidden = ROOT === location.pathname;
byId("previous").addEventListener("click", () => openNeighbour(-1));
byId("next").addEventListener("click", () => openNeighbour(1));
byId("next-unmarked").addEventListener("click", openNextUnmarked);

on("class", () => {
  if (state.class.role !== "instructor" || byId("pages").hasChildNodes()) return;
  const classPage = locateFile(`${locateClass(state.class).folder}index.html`);
  byId("pages").append(
    h("a", { href: "decide.html" }, tr(state.class.hides_names ? "decide-link-with-names" : "decide-page")),
    state.class.hides_names ? "" : h("a", { href: classPage }, tr("decide-link-class")));
});

openLink();
flush();
start();
