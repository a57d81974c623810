// The links between the instructor's pages: term, class, decisions, marking and reports.

import { callNow } from "./api.js";
import { h } from "./dom.js";
import { language, tr } from "./locale.js";
import { HOME, ROOT, load } from "./storage.js";

/**
 * The place of a page among the others.
 *
 * @typedef {object} Site
 * @property {string | null} home The path of the class's marking page, or null on a page of the term.
 * @property {string} folder The path of the files beside the page, relative to the served folder.
 * @property {boolean} isFolder Whether the server has a folder of classes.
 * @property {boolean} hasGradebook Whether that folder is a term.
 */

/**
 * Returns the place of the pages of the class that the server has described as `info`.
 *
 * @param {{ folder: string, has_gradebook: boolean }} info
 * @returns {Site}
 */
export function locateClass(info) {
  const isFolder = ROOT !== HOME;
  const folder = isFolder ? `${info.folder}/` : "";
  return { home: HOME, folder, isFolder, hasGradebook: isFolder && info.has_gradebook };
}

/**
 * Returns the address of the file that a run has written at `path` in the served folder.
 *
 * @param {string} path
 * @returns {string}
 */
export function locateFile(path) {
  return `${ROOT}files/${path.split("/").map(encodeURIComponent).join("/")}`;
}

/**
 * Returns the server's reply with the file at `path`, and the `bytes` of the file.
 *
 * @param {string} path
 * @returns {Promise<{ bytes: Uint8Array<ArrayBuffer>, key: string | null, is_folder: boolean, has_gradebook: boolean }>}
 */
export async function fetchFile(path) {
  const reply = await callNow({ call: "file", path });
  return { ...reply, bytes: Uint8Array.from(atob(reply.base64), (letter) => letter.charCodeAt(0)) };
}

/**
 * Returns a link that downloads the file `name` in `folder`.
 *
 * @param {string} folder
 * @param {string} name
 * @returns {HTMLElement}
 */
function offerDownload(folder, name) {
  /** @param {Event} event */
  const onclick = async (event) => {
    event.preventDefault();
    try {
      const { bytes } = await fetchFile(folder + name);
      h("a", { href: URL.createObjectURL(new Blob([bytes])), download: name }).click();
    } catch (error) {
      alert(/** @type {Error} */ (error).message);
    }
  };
  return h("a", { href: "#", onclick }, `↓ ${name}`);
}

/**
 * Returns the links from a page of `site` to the other pages and to the grades.
 *
 * @param {Site} site
 * @returns {HTMLElement[]}
 */
export function listLinks({ home, folder, isFolder, hasGradebook }) {
  const targets = [
    [isFolder && ROOT, "marking-all-classes"],
    [home && `${home}decide.html`, "decide-page"],
    [home && `${home}?marking`, "decide-link-marking"],
    [home && locateFile(`${folder}index.html`), "decide-link-class"],
    [hasGradebook && locateFile("index.html"), "decide-link-term"],
  ];
  const links = targets.filter(([href]) => href).map(([href, id]) => {
    const isCurrent = href === location.pathname;
    return h("a", { href, "aria-current": isCurrent && "page" }, tr(`${id}`));
  });

  const grades = language === "en" ? ["grades.csv"] : ["grades.csv", "grades.ods"];
  return [...links, ...grades.map((name) => offerDownload(folder, name))];
}

/**
 * Returns whether the instructor's address leads to the decisions, and not to the code to mark.
 *
 * @param {{ role: string, hides_names: boolean, criteria: unknown[], has_questions: boolean }} info
 * @returns {boolean}
 */
export function opensOnDecisions(info) {
  if (info.role !== "instructor" || location.search) return false;
  if (load("decision")) return true;

  // The page of decisions shows names, and a reload must not interrupt a marker.
  const isMarking = Boolean(load("place"));
  return !info.hides_names && (info.criteria.length === 0 || (info.has_questions && !isMarking));
}
