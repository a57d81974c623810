//! The sections of the class page.

use std::cmp::Reverse;

use maud::{Markup, html};

use super::checks::{ExerciseStats, FailurePattern, Group};
use super::layout::{self, share, sortable_heading, text};
use super::{ClassPage, Ratio, distribution, heat_map, uploads};
use crate::markup::prose;
use crate::view;
use moulinette_model::ids::ExerciseId;
use moulinette_score::scorecard::State;

/// The number of checks or students named where a list must be short.
const SHOWN: usize = 3;

/// Renders all sections of the class page. `similarity` is the relative URL of the similarity
/// report.
pub(super) fn body(page: &ClassPage, similarity: &str) -> Markup {
    let similarity = html! {
        p { a href=(similarity) { "Ranked pairs with matching passages" } ". Similarity never changes a mark." }
    };
    let mut sections = vec![
        ("attention", "Needs attention", uploads::attention(page)),
        ("marks", "Marks", distribution::render(page)),
        ("students", "Students", heat_map::render(page)),
        ("uploads", "Uploads", uploads::table(page)),
        ("suspects", "Checks to review", suspects(page)),
        ("concepts", "Concept mastery", concepts(page)),
        ("failures", "Common failures", failures(page)),
    ];
    if !page.uncounted.is_empty() {
        sections.push((
            "uncounted",
            "Checks that do not count",
            page.uncounted.render(page),
        ));
    }
    sections.push(("similarity", "Similarity", similarity));
    layout::sections(&sections)
}

/// Renders the table of checks that may be unfair, because strong students fail them unusually
/// often. A student is strong if they pass most other checks. The check with the highest failure
/// rate comes first.
fn suspects(page: &ClassPage) -> Markup {
    let mut suspects = Vec::new();
    for (id, stats) in &page.exercises {
        for suspect in stats.suspects(&page.rows) {
            suspects.push((id, suspect));
        }
    }
    suspects.sort_by(|(_, a), (_, b)| b.strong.value().total_cmp(&a.strong.value()));
    if suspects.is_empty() {
        return html! { p { "Strong students fail no check unusually often." } };
    }

    html! {
        p.faint {
            "Students who pass most other checks fail these unusually often. Such a check may be hard, "
            "or it may demand something that the statement does not say."
        }
        div.scroll { table {
            thead { tr {
                (sortable_heading("Check"))
                (sortable_heading("Strong students failing"))
                (sortable_heading("Others failing"))
                th { "Examples" }
            } }
            tbody { @for (id, suspect) in suspects { tr {
                td { (id) " " code { (suspect.check.id) } div.faint { (prose(&suspect.check.summary)) } }
                (ratio_cell(suspect.strong))
                (ratio_cell(suspect.others))
                td { (report_links(page, id, suspect.student_rows.iter().take(SHOWN))) }
            } } }
        } }
    }
}

/// Renders the table of concepts, each with the share of students who pass all of its checks,
/// lowest share first.
fn concepts(page: &ClassPage) -> Markup {
    let mut concepts: Vec<_> = page.concepts.iter().collect();
    concepts.sort_by(|(_, a), (_, b)| a.students.value().total_cmp(&b.students.value()));
    if concepts.is_empty() {
        return html! { p { "No graded exercise covers a concept." } };
    }
    html! {
        p.faint { "A student has mastered a concept if all its checks pass in the exercises that they submitted." }
        input type="search" data-filter="mastery" placeholder="Filter concepts" aria-label="Filter concepts";
        div.scroll.short { table id="mastery" {
            thead { tr {
                (sortable_heading("Code"))
                (sortable_heading("Concept"))
                (sortable_heading("Mastered by"))
                (sortable_heading("Checks passed"))
            } }
            tbody { @for (code, concept) in concepts { tr {
                td { (code) } td { (prose(&concept.title)) }
                (ratio_cell(concept.students))
                (share(concept.checks.value(), ""))
            } } }
        } }
    }
}

fn failures(page: &ClassPage) -> Markup {
    html! {
        p.faint { "Students are grouped when they fail exactly the same checks, which often means the same mistake." }
        @for (id, stats) in &page.exercises { (exercise_failures(page, id, stats)) }
    }
}

/// Renders the failures in the exercise `id`: the groups of students who fail the same checks,
/// largest group first, and then the students who share their failures with nobody.
fn exercise_failures(page: &ClassPage, id: &ExerciseId, stats: &ExerciseStats) -> Markup {
    let (mut shared, single): (Vec<_>, Vec<_>) = stats
        .groups
        .iter()
        .partition(|(_, group)| group.student_rows.len() > 1);
    shared.sort_by_key(|(_, group)| Reverse(group.student_rows.len()));
    let students: usize = stats
        .groups
        .values()
        .map(|group| group.student_rows.len())
        .sum();
    html! {
        details open[page.exercises.len() <= SHOWN] {
            summary { (text(&view::id_and_title(id, &stats.title))) " " span.faint { "(" (students) " with failures)" } }
            @for (FailurePattern { state, failed }, group) in shared {
                details.check {
                    summary { (group.student_rows.len()) " students: " (group_title(stats, *state, failed)) }
                    (members(page, id, group))
                    @if failed.len() > SHOWN { p { "Not passed: " (check_ids(stats, failed)) } }
                }
            }
            @if !single.is_empty() {
                p { "In no group: " (report_links(page, id, single.iter().flat_map(|(_, group)| &group.student_rows))) }
            }
        }
    }
}

/// Renders the title of a group of students who fail alike. The title says that their code does not
/// compile or was refused, or else names the failed checks. `failed` has the positions of those
/// checks in `stats.checks`.
fn group_title(stats: &ExerciseStats, state: State, failed: &[usize]) -> Markup {
    html! {
        @if state == State::BuildFailed { "does not compile" }
        @else if state == State::Refused { "refused" }
        @else if failed.len() <= SHOWN { (check_ids(stats, failed)) }
        @else if failed.len() == stats.checks.len() { "all " (failed.len()) " checks" }
        @else { (check_ids(stats, &failed[..SHOWN])) " and " (failed.len() - SHOWN) " more" }
    }
}

fn members(page: &ClassPage, id: &ExerciseId, group: &Group) -> Markup {
    html! {
        @if let Some((row, example)) = &group.example {
            p { "Example from " (report_links(page, id, [row])) ":" }
            pre { (example) }
        }
        p.members { (report_links(page, id, &group.student_rows)) }
    }
}

fn check_ids(stats: &ExerciseStats, positions: &[usize]) -> Markup {
    html! {
        @for (at, &position) in positions.iter().enumerate() { @if at > 0 { ", " } code { (stats.checks[position].id) } }
    }
}

/// Renders a link to the exercise `id` in the report of each of the students in `rows`, which are
/// indices into `page.rows`.
pub(super) fn report_links<'a>(
    page: &ClassPage,
    id: &ExerciseId,
    rows: impl IntoIterator<Item = &'a usize>,
) -> Markup {
    html! {
        @for (at, &row) in rows.into_iter().enumerate() {
            @let student = &page.rows[row].student;
            @if at > 0 { " · " }
            a href={ (student.report) "#" (id) } { (text(&student.name)) }
        }
    }
}

fn ratio_cell(ratio: Ratio) -> Markup {
    match ratio.total {
        0 => html! { td data-value="" { "–" } },
        total => share(ratio.value(), &format!("({} of {total})", ratio.count)),
    }
}
