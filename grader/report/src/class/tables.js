// Sorts and filters tables. The page is complete without this script.
"use strict";
const collator = new Intl.Collator(undefined, { numeric: true });

function sortBy(heading) {
  const sign = heading.ariaSort === "ascending" ? -1 : 1;
  for (const other of heading.parentElement.cells) other.ariaSort = null;
  heading.ariaSort = sign > 0 ? "ascending" : "descending";
  const body = heading.closest("table").tBodies[0];
  const cells = Array.from(body.rows, (row) => row.cells[heading.cellIndex]);
  cells.sort((a, b) => {
    const [x, y] = [a.dataset.value, b.dataset.value];
    if (x === undefined) return sign * collator.compare(a.textContent, b.textContent);
    // Cells without a value come last in both directions.
    return (x === "") - (y === "") || sign * (x - y);
  });
  body.replaceChildren(...cells.map((cell) => cell.parentElement));
}

// A cell with only a mark is left out, so that a student's number finds no marks.
function isSearched(cell) {
  return cell.dataset.value === undefined || /\p{L}/u.test(cell.textContent);
}

function filterBy(input) {
  const fold = (text) => text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase();
  const wanted = fold(input.value.trim());
  for (const row of document.getElementById(input.dataset.filter).tBodies[0].rows) {
    const texts = Array.from(row.cells).filter(isSearched).map((cell) => cell.textContent);
    row.hidden = !fold([row.dataset.id, ...texts].join(" ")).includes(wanted);
  }
}

for (const button of document.querySelectorAll("thead button")) {
  button.addEventListener("click", () => sortBy(button.parentElement));
}
for (const input of document.querySelectorAll("input[data-filter]")) {
  input.addEventListener("input", () => filterBy(input));
}
