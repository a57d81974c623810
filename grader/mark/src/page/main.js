// Starts the page. Each module draws one part of it, and listens to the events of `state.js`.

import "./adjustment.js";
import { takeToken } from "./api.js";
import { byId } from "./dom.js";
import "./first-exercise.js";
import "./keys.js";
import { openNeighbour, openNextUnmarked, refreshClass, refreshStudent, start } from "./navigation.js";
import { flush } from "./outbox.js";
import "./typeahead.js";

/** How often the page looks for the work of other markers. */
const STUDENT_REFRESH_MS = 3000;
const CLASS_REFRESH_MS = 30_000;

async function connect() {
  takeToken();
  await start();
  flush();
}

byId("previous").addEventListener("click", () => openNeighbour(-1));
byId("next").addEventListener("click", () => openNeighbour(1));
byId("next-unmarked").addEventListener("click", openNextUnmarked);

setInterval(() => document.hidden || refreshStudent(), STUDENT_REFRESH_MS);
setInterval(() => document.hidden || refreshClass(), CLASS_REFRESH_MS);
addEventListener("focus", refreshStudent);

// The address of a restarted server differs only in its fragment, so the page is not loaded again.
addEventListener("hashchange", connect);
connect();
