//! The table of students by exercises. Each cell links to its part of the student's report.

use maud::{Markup, html};

use super::layout::sortable_heading;
use super::{ClassPage, Row};
use crate::escape;
use moulinette_model::ids::ExerciseId;
use moulinette_model::points::Points;
use moulinette_model::scale::Scale;
use moulinette_score::scorecard::State;

/// Renders the table of marks by student and exercise, with a legend, a search box, a row per
/// student and a last row of means.
pub(super) fn render(page: &ClassPage) -> Markup {
    html! {
        p.faint {
            "Click a heading to sort, or a cell to open the report. "
            "Key: – not submitted, × does not compile, ! refused, ? not graded, * provisional."
            // Hand marks are points that an instructor gives. Checks decide the automatic part.
            @if page.rows.iter().any(|row| row.is_awaiting) {
                " While hand marks are awaited, the exercises show their automatic part, rescaled to the maximum."
            }
        }
        input type="search" data-filter="heat-map" placeholder="Filter students" aria-label="Filter students";
        div.scroll {
            table id="heat-map" {
                thead { tr {
                    (sortable_heading("Student")) (sortable_heading("Mark"))
                    @for (id, stats) in &page.exercises { th title=(stats.title) { button { (id) } } }
                } }
                tbody { @for row in &page.rows { (student(page, row)) } }
                tfoot { tr {
                    th { "Mean of submitted work" } td {}
                    @for id in page.exercises.keys() {
                        @if let Some(mean) = mean(page, id) {
                            td class=(shade_class(mean, page.scale)) { (round_for_cell(mean, page.scale)) }
                        } @else { td {} }
                    }
                } }
            }
        }
    }
}

/// Renders a student's row in the table of marks: the name, the overall mark or the reason why
/// there is none, and a cell per exercise.
fn student(page: &ClassPage, row: &Row) -> Markup {
    let name = escape::line(&row.student.name);
    let same_name = page
        .rows
        .iter()
        .filter(|other| other.student.name == row.student.name);
    let has_namesake = same_name.count() > 1;

    html! {
        tr data-id=(row.student.id) {
            th scope="row" title={ (name) " (" (row.student.id) ")" } {
                @if row.has_report { a href=(row.student.report) { (name) } } @else { (name) }
                // The ID tells students with the same name apart.
                @if has_namesake { " " span.faint { (row.student.id) } }
            }
            @if let Some(mark) = row.mark {
                // A failing mark is highlighted, unless it is provisional and may still pass.
                td.bad[!row.passed && !row.is_undecided] data-value=(mark) {
                    (format!("{:.2}", mark.number()))
                    // A provisional mark is shown as a range, such as `45.00–55.00*`.
                    @if let Some(bound) = row.student.mark_at_most { (format!("–{:.2}*", bound.number())) }
                }
            } @else {
                td.faint data-value="" title=(escape::line(&row.student.note)) {
                    @if row.is_awaiting { "awaiting hand marks" } @else { "none" }
                }
            }
            @for id in page.exercises.keys() { (cell(row, id, page.scale)) }
        }
    }
}

/// Renders the table cell with a student's mark in the exercise `id`. If the exercise has no points
/// because it is missing, refused, not graded or does not compile, the cell shows a symbol for that
/// reason.
fn cell(row: &Row, id: &ExerciseId, scale: Scale) -> Markup {
    let Some(cell) = row.cells.get(id) else {
        return html! { td data-value="" {} };
    };
    let link = |text: &str| html! { a href={ (row.student.report) "#" (id) } { (text) } };
    let mut text = match cell.state {
        State::Unfinished => return html! { td data-value="" { (link("?")) } },
        State::Missing if cell.mark == Points::ZERO => return html! { td data-value="" { "–" } },
        State::Refused if cell.mark == Points::ZERO => "!".to_owned(),
        State::BuildFailed if cell.mark == Points::ZERO => "×".to_owned(),
        _ => round_for_cell(cell.mark, scale).to_string(),
    };
    if cell.is_provisional {
        text.push('*');
    }

    html! { td class=(shade_class(cell.mark, scale)) data-value=(cell.mark) { (link(&text)) } }
}

fn mean(page: &ClassPage, id: &ExerciseId) -> Option<Points> {
    let cells = page.rows.iter().filter_map(|row| row.cells.get(id));
    let graded = cells.filter(|cell| !matches!(cell.state, State::Missing | State::Unfinished));
    let sum: u64 = graded.clone().map(|cell| cell.mark.hundredths()).sum();
    sum.checked_div(graded.count() as u64)
        .map(Points::from_hundredths)
}

/// Rounds `mark` so that it fits into a table cell: to tenths on a scale below 100, and otherwise
/// to a whole number. Rounds down, so that only full marks look full.
fn round_for_cell(mark: Points, scale: Scale) -> Points {
    let step = if scale.maximum() < Points::FULL {
        10
    } else {
        100
    };
    Points::from_hundredths(mark.hundredths() / step * step)
}

/// Returns the CSS class of a mark: one for each fifth of the scale, and one for full marks.
fn shade_class(mark: Points, scale: Scale) -> String {
    format!(
        "h{}",
        (mark.hundredths() * 5 / scale.maximum().hundredths()).min(5)
    )
}
