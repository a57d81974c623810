// Keeps data for as long as the tab is open, so that a reload loses nothing.
//
// One host can serve several classes at different paths, so the path is part of each key.

/** The path of the folder that has this page's scripts. */
export const HOME = new URL(".", import.meta.url).pathname;

/** The path of the server's first page. The classes of a folder are below it, and share the token. */
export const ROOT = HOME.replace(/\/-\/[^/]+\/$/, "/");

const keyOf = (name, path = HOME) => `${name === "token" ? ROOT : path} ${name}`;

/** Returns the value that this page, or the page at `path`, has stored under `name`, or null. */
export function load(name, path) {
  return JSON.parse(sessionStorage.getItem(keyOf(name, path)));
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
