// The first page of a folder of classes, with a row for each class.

import { callNow } from "./api.js";
import { byId, h, keepingFocus } from "./dom.js";
import { setLanguage, tr } from "./locale.js";
import { locateFile } from "./pages.js";
import { load, store } from "./storage.js";

const REFRESH_MS = 30_000;

function decisions(namesByReason) {
  const items = Object.entries(namesByReason).map(([reason, names]) =>
    h("li", {}, h("strong.warning", {}, tr("marking-label", { label: reason }), " "), names.sort().join("; ")));
  return items.length > 0 ? h("ul", {}, items) : h("span.faint", {}, tr("marking-nobody"));
}

/** Returns the path of the pages of the class with this `summary`. */
function locate(summary) {
  return `${location.pathname}-/${summary.key}/`;
}

function row(summary, isInstructor) {
  const path = locate(summary);
  const hasUnsavedEdits = load("outbox", path)?.pending.length > 0;
  const name = h("th", { scope: "row" },
    h("a", { "href": path, "data-focus": summary.key }, summary.name),
    hasUnsavedEdits && h("p.bad", {}, tr("marking-open-to-save")));
  const links = isInstructor && h("p.links", {},
    h("a", { href: `${path}decide.html` }, tr("decide-page")),
    h("a", { href: `${path}?marking` }, tr("decide-link-marking")),
    h("a", { href: locateFile(`${summary.name}/index.html`) }, tr("decide-link-class")));

  if (summary.error) return h("tr", {}, name, h("td.bad", { colspan: 3 }, summary.error));
  return h("tr", {}, name,
    h("td", {}, tr("marking-uploads", { count: summary.uploads, total: summary.students })),
    h("td", {}, h(summary.unmarked > 0 ? "strong" : "span.faint", {}, `${summary.unmarked}`)),
    h("td", {}, decisions(summary.decisions), isInstructor && summary.is_pending && h("p.warning", {}, tr("decide-pending")), links));
}

async function refresh() {
  try {
    const { title, marker, role, has_gradebook, language, classes } = await callNow({ call: "overview" });
    // A restarted server's address leads here, and only the class's page can send its unsaved decision.
    const unsaved = classes.map(locate).find((path) => load("decision", path));
    if (unsaved && role === "instructor") return location.replace(`${unsaved}decide.html`);

    setLanguage(language);
    byId("title").textContent = title;
    byId("marker").textContent = marker;
    byId("gradebook").hidden = !has_gradebook;
    keepingFocus(() => byId("classes").replaceChildren(...classes.map((summary) => row(summary, role === "instructor"))));
    byId("overview").hidden = false;
    byId("alerts").replaceChildren();
  } catch (error) {
    const headline = tr("marking-label", { label: tr("marking-cannot-load") });
    byId("alerts").replaceChildren(h("p", {}, h("strong", {}, headline), " ", error.message));
  }
}

function openLink() {
  const token = new URLSearchParams(location.hash.slice(1)).get("token");
  if (token) {
    store("token", token);
    history.replaceState(null, "", location.pathname);
  }
  refresh();
}

addEventListener("hashchange", openLink);
addEventListener("pageshow", openLink);
setInterval(() => {
  if (!document.hidden) refresh();
}, REFRESH_MS);
