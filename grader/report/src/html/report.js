// Adds stepping to the diagrams. The page is complete without this script.
"use strict";
document.documentElement.classList.add("scripted");

// Scrolls `row` into the view of its diagram, without moving the page.
function reveal(row) {
  const view = row.closest(".scroll");
  const [outer, inner] = [view, row].map(element => element.getBoundingClientRect());
  view.scrollTop += Math.min(0, inner.top - outer.top - 80) || Math.max(0, inner.bottom - outer.bottom + 40);
}

function addStepping(figure) {
  const all = selector => [...figure.querySelectorAll(selector)];
  const [rows, drawings, states] = [all("li"), all(".event"), all(".states dd")];
  const [previous, slider, next, status] = all(".controls > *");

  function select(wanted) {
    // The slider clamps the value.
    slider.value = wanted;
    const at = slider.valueAsNumber;
    const changes = [];
    let call = [];
    rows.forEach((row, index) => {
      for (const element of [row, drawings[index]]) {
        element.classList.toggle("current", index === at);
        element.classList.toggle("future", index > at);
      }
      if (index > at) return;
      for (const change of row.querySelectorAll("[data-node]")) changes[change.dataset.node] = change;
      if (row.dataset.step) call = [`${row.dataset.step}. `, row.querySelector("code").cloneNode(true), "\n"];
    });
    states.forEach((state, node) => {
      state.textContent = changes[node]?.textContent ?? "";
      state.parentNode.classList.toggle("changed", rows[at].contains(changes[node] ?? null));
    });
    status.replaceChildren(...call, rows[at].querySelector("p:last-of-type").textContent);
    reveal(rows[at]);
  }

  const move = distance => select(slider.valueAsNumber + distance);
  previous.addEventListener("click", () => move(-1));
  next.addEventListener("click", () => move(1));
  slider.addEventListener("input", () => move(0));
  rows.forEach((row, index) => row.addEventListener("click", () => select(index)));
  figure.addEventListener("keydown", event => {
    const distance = { ArrowUp: -1, ArrowDown: 1, Home: -rows.length, End: rows.length }[event.key];
    if (!distance || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    move(distance);
  });
  slider.parentNode.hidden = false;
  select(rows.length);
}

// Expands the exercise or failure to which a link points.
function expand(hash) {
  let section = document.getElementById(hash.slice(1));
  for (; section; section = section.parentNode.closest("details")) section.open = true;
}

document.querySelectorAll(".space-time").forEach(addStepping);
for (const failure of document.querySelectorAll(".failure")) {
  const revealViolation = () => failure.querySelectorAll("li.current, .impossible").forEach(reveal);
  failure.addEventListener("toggle", revealViolation);
  if (failure.open) revealViolation();
}
for (const link of document.links) link.addEventListener("click", () => expand(link.hash));
expand(location.hash);
