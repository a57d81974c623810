// Starts the page. Each module draws one part of it, and listens to the events of `state.js`.

import "./adjustment.js";
import { byId } from "./dom.js";
import "./first-exercise.js";
import "./keys.js";
import { openLink } from "./link.js";
import { openNeighbour, openNextUnmarked, start } from "./navigation.js";
import { flush } from "./outbox.js";
import "./refresh.js";
import { ROOT } from "./storage.js";
import "./typeahead.js";

byId("all-classes").hidden = ROOT === location.pathname;
byId("previous").addEventListener("click", () => openNeighbour(-1));
byId("next").addEventListener("click", () => openNeighbour(1));
byId("next-unmarked").addEventListener("click", openNextUnmarked);

openLink();
flush();
start();
