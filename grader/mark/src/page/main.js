// Starts the page. Each module draws one part of it, and listens to the events of `state.js`.

import "./adjustment.js";
import { takeToken } from "./api.js";
import { byId } from "./dom.js";
import "./first-exercise.js";
import "./keys.js";
import { openNeighbour, openNextUnmarked, start } from "./navigation.js";
import { flush } from "./outbox.js";
import "./refresh.js";
import "./typeahead.js";

byId("previous").addEventListener("click", () => openNeighbour(-1));
byId("next").addEventListener("click", () => openNeighbour(1));
byId("next-unmarked").addEventListener("click", openNextUnmarked);

// The address of a restarted server differs only in its fragment, so the page is not loaded again.
addEventListener("hashchange", takeToken);

takeToken();
flush();
start();
