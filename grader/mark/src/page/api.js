// Calls the server, with the token that the printed address has in its fragment.

const TIMEOUT_MS = 30_000;

/** A failed call. `status` is 0 if the server did not answer. */
export class CallError extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

/** Moves the token out of the address bar, into storage that only this tab and port can read. */
export function takeToken() {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (token) {
    sessionStorage.setItem("token", token);
    history.replaceState(null, "", location.pathname);
  }
}

/** Makes a call at once, and returns its reply. */
export async function callNow(request) {
  let response;
  let reply;
  try {
    response = await fetch("api", {
      method: "POST",
      headers: { "Authorization": `Bearer ${sessionStorage.getItem("token")}`, "Content-Type": "application/json" },
      body: JSON.stringify(request),
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    reply = await response.json();
  } catch {
    throw new CallError(0, "the server does not answer");
  }

  if (!response.ok) throw new CallError(response.status, reply.error);
  return reply;
}

let lastCall = Promise.resolve();

/** Makes a call after all earlier calls have ended, so that an old reply never replaces a newer reply. */
export function call(request) {
  const reply = lastCall.then(() => callNow(request));
  lastCall = reply.catch(() => {});
  return reply;
}
