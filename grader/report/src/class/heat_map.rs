//! The table of students by exercises. Each cell links to its part of the student's report.

use std::collections::BTreeSet;

use maud::{Markup, html};

use super::layout::{filter, frame, percentage, sortable_heading};
use super::{Cell, ClassPage, Row, Unmarked};
use crate::{escape, view};
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{decimal, tr};
use moulinette_model::points::Points;
use moulinette_model::scale::Scale;
use moulinette_score::scorecard::State;

/// The symbol that follows a provisional mark.
const PROVISIONAL: &str = "*";
/// The signs that precede a capped and an adjusted mark.
const CAPPED: &str = "▼";
const ADJUSTED: &str = "✎";
/// The symbols that stand for an exercise without points, each with the message that explains it.
const SYMBOLS: [(State, &str, &str); 4] = [
    (State::Missing, "–", "state-missing"),
    (State::BuildFailed, "×", "state-build-failed"),
    (State::Refused, "!", "state-refused"),
    (State::Unfinished, "?", "state-unfinished"),
];

/// Renders the table of marks by student and exercise, with a last row of means and a key. Marks
/// are rounded as in `grades.csv`.
pub(super) fn render(page: &ClassPage) -> Markup {
    let has_late_work = page.count(|row| row.student.days_late > 0) > 0;
    let shared_names = find_shared_names(page);

    let table = html! {
        table id="heat-map" {
            thead { tr {
                (sortable_heading(&tr!("class-student")))
                (sortable_heading(&tr!("column-mark")))
                @if has_late_work { (sortable_heading(&tr!("class-days-late"))) }
                @for (id, stats) in &page.exercises { th title=(stats.title) { button { (id) } } }
            } }
            tbody { @for row in &page.rows { (student(page, row, &shared_names, has_late_work)) } }
            (footer(page, has_late_work))
        }
    };
    html! {
        (filter("heat-map", page.rows.len()))
        (frame(page.rows.len(), &table))
        p.footnote {
            @if let Some(note) = &page.rounding_note { (note) ". " }
            (tr!("class-table-help")) " " (key(page))
        }
    }
}

/// Renders the mean of each exercise and, if anybody is capped, the share of capped work.
fn footer(page: &ClassPage, has_days_late: bool) -> Markup {
    let capped = page.count_capped(None);
    html! {
        tfoot {
            tr {
                th { (tr!("class-submitted-mean")) }
                td {}
                @if has_days_late { td {} }
                @for id in page.exercises.keys() {
                    td { @if let Some(mean) = mean(page, id) { (decimal(mean.number())) } }
                }
            }
            @if capped.count > 0 {
                tr {
                    th { (tr!("class-capped-row")) }
                    td { (percentage(capped.value())) }
                    @if has_days_late { td {} }
                    @for id in page.exercises.keys() {
                        @let capped = page.count_capped(Some(id));
                        td { @if capped.total > 0 { (percentage(capped.value())) } }
                    }
                }
            }
        }
    }
}

/// Returns the names that several students have.
fn find_shared_names(page: &ClassPage) -> BTreeSet<&str> {
    let mut seen = BTreeSet::new();
    let names = page.rows.iter().map(|row| row.student.name.as_str());
    names.filter(|name| !seen.insert(*name)).collect()
}

/// Explains the symbols that the table uses.
fn key(page: &ClassPage) -> String {
    let cells = Vec::from_iter(page.rows.iter().flat_map(|row| row.cells.values()));

    let mut entries = Vec::new();
    for (_, symbol, message) in SYMBOLS {
        if cells.iter().any(|cell| find_symbol(cell) == Some(symbol)) {
            entries.push(format!("{symbol} {}", tr!(message)));
        }
    }
    let has_range = page.count(|row| row.student.mark_at_most.is_some()) > 0;
    if has_range || cells.iter().any(|cell| cell.is_provisional) {
        entries.push(format!("{PROVISIONAL} {}", tr!("provisional")));
    }
    if page.count(Row::is_capped) > 0 {
        entries.push(format!("{CAPPED} {}", tr!("class-key-capped")));
    }
    if page.count(|row| !row.adjustments.is_empty()) > 0 {
        entries.push(format!("{ADJUSTED} {}", tr!("breakdown-adjusted")));
    }

    if entries.is_empty() {
        return String::new();
    }
    tr!("class-key", entries = entries.join(", "))
}

/// Renders a student's row in the table of marks: the name, the overall mark or the reason why
/// there is none, the days late if the table has that column, and a cell per exercise.
fn student(
    page: &ClassPage,
    row: &Row,
    shared_names: &BTreeSet<&str>,
    has_days_late: bool,
) -> Markup {
    let name = escape::line(&row.student.name);
    let has_namesake = shared_names.contains(row.student.name.as_str());
    let days_late = row.student.days_late;

    html! {
        tr data-id=(row.student.id) {
            th scope="row" title={ (name) " (" (row.student.id) ")" } {
                @if row.has_report { a href=(row.student.report) { (name) } } @else { (name) }
                // The ID tells students with the same name apart.
                @if has_namesake { " " span.faint { (row.student.id) } }
                @if let Some(remarks) = remarks(row) { " " small { (remarks) } }
            }
            (overall_cell(row))
            @if has_days_late { td.warning data-value=(days_late) { @if days_late > 0 { (days_late) } } }
            @for id in page.exercises.keys() { (cell(row, id, page.scale)) }
        }
    }
}

/// Renders the cell with a student's overall mark, or with the reason why there is none.
fn overall_cell(row: &Row) -> Markup {
    if let Some(mark) = row.mark {
        return html! {
            // A failing mark is highlighted, unless it is provisional and may still pass.
            td.bad[!row.passed && !row.is_undecided] data-signs=[signs(row, None)] data-value=(mark) {
                (decimal(mark.number()))
                @if let Some(bound) = row.student.mark_at_most { "–" (decimal(bound.number())) (PROVISIONAL) }
            }
        };
    }

    let note = escape::line(&row.student.note);
    match row.student.unmarked.unwrap_or(Unmarked::Ungraded) {
        Unmarked::AbsentWithZero => html! {
            td.bad data-value=(Points::ZERO) title=(note) { (decimal(0.0)) }
        },
        reason @ (Unmarked::Held(_) | Unmarked::HeldAndAwaiting) => html! {
            td.warning data-value="" title=(note) { a href="#attention" { (reason.describe()) } }
        },
        reason => html! { td.faint data-value="" title=(note) { (reason.describe()) } },
    }
}

/// Returns the words below a student's name, if any. The filter of the table finds these words.
fn remarks(row: &Row) -> Option<String> {
    let mut remarks = Vec::new();
    if row.student.is_unmatched {
        remarks.push(tr!("class-row-unmatched"));
    }
    match row.student.unmarked {
        Some(Unmarked::Excused) => remarks.push(escape::line(&row.student.note)),
        Some(reason @ Unmarked::AbsentWithZero) => remarks.push(reason.describe()),
        _ => {}
    }
    if row.is_capped() {
        remarks.push(tr!("is-capped"));
    }
    if !row.adjustments.is_empty() {
        remarks.push(tr!("class-row-adjusted"));
    }
    (!remarks.is_empty()).then(|| remarks.join(", "))
}

/// Returns the signs of the mark in `exercise`, or for `None` of the overall mark. The style sheet
/// draws the signs, so that a copy of the table has plain numbers.
fn signs(row: &Row, exercise: Option<&ExerciseId>) -> Option<String> {
    let cell = exercise.and_then(|id| row.cells.get(id));

    let mut signs = String::new();
    if cell.is_some_and(|cell| cell.is_capped) {
        signs += CAPPED;
    }
    if row.is_adjusted(exercise) {
        signs += ADJUSTED;
    }
    (!signs.is_empty()).then_some(signs)
}

/// Returns the symbol that says why the exercise of `cell` has no points, if there is such a reason.
fn find_symbol(cell: &Cell) -> Option<&'static str> {
    if cell.mark > Points::ZERO && cell.state != State::Unfinished {
        return None;
    }
    let (_, symbol, _) = SYMBOLS.iter().find(|(state, ..)| *state == cell.state)?;
    Some(symbol)
}

/// Renders the table cell with a student's mark in the exercise `id`.
fn cell(row: &Row, id: &ExerciseId, scale: Scale) -> Markup {
    let Some(cell) = row.cells.get(id) else {
        return html! { td data-value="" {} };
    };

    let symbol = find_symbol(cell);
    let link = html! {
        a href={ (row.student.report) "#" (id) } data-signs=[signs(row, Some(id))] {
            @if let Some(symbol) = symbol { (symbol) } @else { (decimal(cell.mark.number())) }
            @if cell.is_provisional { (PROVISIONAL) }
        }
    };
    match (cell.state, symbol) {
        (State::Missing, Some(symbol)) => html! { td data-value="" { (symbol) } },
        (State::Unfinished, _) => html! { td data-value="" { (link) } },
        _ => html! { td class=(shade_class(cell.mark, scale)) data-value=(cell.mark) { (link) } },
    }
}

fn mean(page: &ClassPage, id: &ExerciseId) -> Option<Points> {
    let cells = page.counted_rows().filter_map(|row| row.cells.get(id));
    let graded = cells.filter(|cell| cell.has_work());
    view::mean(graded.map(|cell| cell.mark))
}

/// Returns the CSS class of a mark: one for each fifth of the scale, and one for full marks.
fn shade_class(mark: Points, scale: Scale) -> String {
    format!(
        "h{}",
        (mark.hundredths() * 5 / scale.maximum().hundredths()).min(5)
    )
}
