// Keeps data for as long as the tab is open, so that a reload loses nothing.
//
// One host can serve several classes at different paths, so the path is part of each key.

const keyOf = (name) => `${location.pathname} ${name}`;

/** Returns the value that was stored under `name`, or null. */
export function load(name) {
  return JSON.parse(sessionStorage.getItem(keyOf(name)));
}

/** Stores `value` as JSON. If the storage is full, the page works on with the value in memory. */
export function store(name, value) {
  try {
    sessionStorage.setItem(keyOf(name), JSON.stringify(value));
  } catch {
    // An older value must not come back after a reload.
    sessionStorage.removeItem(keyOf(name));
  }
}
