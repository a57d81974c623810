// Replaces the page by the file at its address, such as a report, below a bar of links.

import { h } from "./dom.js";
import { setLanguage, tr } from "./locale.js";
import { fetchFile, listLinks, locateFile } from "./pages.js";
import { ROOT } from "./storage.js";

const FILES = locateFile("");
const BAR_STYLE = "display: flex; flex-wrap: wrap; gap: .25rem 1.25rem; margin: 0 0 1rem; font-size: .875rem";

/**
 * Shows the file at `path` in the served folder.
 *
 * @param {string} path
 * @returns {Promise<void>}
 */
async function show(path) {
  const { bytes, key, is_folder: isFolder, has_gradebook: hasGradebook } = await fetchFile(path);

  // The file's own policy would forbid the calls that download the grades.
  const page = new DOMParser().parseFromString(new TextDecoder().decode(bytes), "text/html");
  page.querySelector("meta[http-equiv]")?.remove();
  page.head.append(h("link", { rel: "icon", href: `${ROOT}icon.svg` }));
  document.open();
  document.write(`<!DOCTYPE html>${page.documentElement.outerHTML}`);
  document.close();
  setLanguage(document.documentElement.lang || "en");

  // A class links to its term, which this server may not have.
  for (const link of Array.from(document.links)) {
    if (link.origin === location.origin && !link.pathname.startsWith(FILES)) link.remove();
  }

  const home = isFolder ? key && `${ROOT}-/${key}/` : ROOT;
  const folder = key ? `${path.split("/")[0]}/` : "";
  document.body.prepend(h("nav", { id: "pages", style: BAR_STYLE }, listLinks({ home, folder, isFolder, hasGradebook })));
  if (location.hash) location.replace(location.hash);
}

try {
  await show(decodeURIComponent(location.pathname.slice(FILES.length)));
} catch (error) {
  const reason = /** @type {Error} */ (error).message;
  document.body.replaceChildren(h("p", { role: "alert" }, tr("decide-cannot-show", { reason })), h("a", { href: ROOT }, tr("decide-link-start")));
}
