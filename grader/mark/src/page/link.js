// Takes the token from the address that the tab was opened with, or that was pasted into the tab.
//
// An edit can be saved only for its *owner*: the class and the marker for which it was made. So a
// tab that may hold edits keeps its token, unless the server says that the new token has that owner.

import { showLinkProblem } from "./alerts.js";
import { callNow, pauseBeforeRetry } from "./api.js";
import { tr } from "./locale.js";
import { hasUnsavedWork, outbox } from "./outbox.js";
import { state } from "./state.js";
import { store } from "./storage.js";

const UNAUTHORIZED = 401;

/** The token of the latest address. */
let latestToken = null;

/** Removes the token from the address bar, and returns it. Returns null if there is no token. */
function takeToken() {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (token) {
    latestToken = token;
    history.replaceState(null, "", location.pathname);
  }
  return token;
}

/** Returns the owner of `token`, or null if the token is invalid or a later address has replaced it. */
async function findOwner(token) {
  for (let failures = 0; token === latestToken; failures++) {
    try {
      const { owner } = await callNow({ call: "class" }, token);
      return owner;
    } catch (error) {
      if (error.status === UNAUTHORIZED) break;
      await pauseBeforeRetry(failures);
    }
  }
  return null;
}

/** Uses `token` if its owner is `tabOwner`. For another owner, starts afresh unless that would lose work. */
async function switchToken(token, tabOwner) {
  const owner = await findOwner(token);
  if (token !== latestToken) return;

  showLinkProblem(null);
  if (owner === null) {
    showLinkProblem(tr("marking-revoked-address"));
  } else if (owner === tabOwner) {
    store("token", token);
  } else if (hasUnsavedWork()) {
    showLinkProblem(tr("marking-foreign-address"));
  } else {
    history.replaceState(null, "", `#token=${token}`);
    location.reload();
  }
}

/** Takes the token of the address with which the page was loaded. */
export function openLink() {
  const token = takeToken();
  if (!token) return;

  const [unsaved] = outbox.pending;
  if (unsaved) {
    switchToken(token, unsaved.owner);
  } else {
    store("token", token);
  }
}

// The address of a restarted server differs only in its fragment, so the page is not loaded again.
addEventListener("hashchange", () => {
  const tabOwner = state.class?.owner ?? outbox.pending[0]?.owner;
  if (!tabOwner) {
    location.reload();
    return;
  }

  const token = takeToken();
  if (token) switchToken(token, tabOwner);
});
