// Calls the server, with the token that `link.js` has stored.

import { language, tr } from "./locale.js";
import { setOthers } from "./state.js";
import { HOME, load } from "./storage.js";

/** The time after which a request counts as lost. The time doubles while requests run out of it. */
const MIN_TIMEOUT_MS = 10_000;
const MAX_TIMEOUT_MS = 80_000;
const MIN_RETRY_MS = 250;
const MAX_RETRY_MS = 2000;

/** Tells the requests of this page from those of other tabs, and from those before a reload. */
const [PAGE] = crypto.getRandomValues(new Uint32Array(1));

let sequence = 0;
let timeoutMs = MIN_TIMEOUT_MS;

/** A failed call. `status` is 0 if the server did not answer. */
export class CallError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

function post(request, token, options) {
  return fetch(`${HOME}api`, {
    method: "POST",
    headers: { "Authorization": `Bearer ${token}`, "Content-Type": "application/json", "Accept-Language": language },
    body: JSON.stringify(request),
    ...options,
  });
}

/** Makes a call at once, and returns its reply. The call must only read, or be safe to repeat. */
export async function callNow(request, token = load("token"), limitMs = timeoutMs) {
  let response;
  let reply;
  try {
    response = await post(request, token, { signal: AbortSignal.timeout(limitMs) });
    reply = await response.json();
  } catch (error) {
    if (error.name === "TimeoutError") timeoutMs = Math.min(2 * timeoutMs, MAX_TIMEOUT_MS);

    // A proxy answers in HTML. It refuses a large request for good, and other requests for now.
    if (response?.status === 413) throw new CallError(413, tr("marking-error-too-long"));
    throw new CallError(0, tr("marking-error-no-answer"));
  }

  timeoutMs = MIN_TIMEOUT_MS;
  if (!response.ok) throw new CallError(response.status, reply.error);
  return reply;
}

/** Numbers a request. The server refuses a request that arrives twice, or after a later request. */
function withNumber(request) {
  sequence++;
  return { ...request, number: { page: PAGE, sequence } };
}

let lastCall = Promise.resolve();

/** Makes a call after all earlier calls have ended, so that an old reply never replaces a newer reply. */
export async function call(request) {
  const pending = lastCall.then(() => callNow(withNumber(request)));
  lastCall = pending.catch(() => {});

  const reply = await pending;
  setOthers(reply.others);
  return reply;
}

/** Sends a request that outlives the page. The request may be lost. */
export function callWhileClosing(request) {
  post(withNumber(request), load("token"), { keepalive: true }).catch(() => {});
}

/** Waits before the next try of a call. The pause grows with the number of earlier `failures`. */
export function pauseBeforeRetry(failures) {
  const pauseMs = Math.min(MIN_RETRY_MS * 2 ** failures, MAX_RETRY_MS);
  return new Promise((resolve) => setTimeout(resolve, pauseMs));
}
