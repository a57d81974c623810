//! The sections of the class page.

use std::cmp::Reverse;

use maud::{Markup, html};

use super::checks::{ExerciseStats, FailurePattern, Group};
use super::layout::{filter, frame, share, sortable_heading, text};
use super::{ClassPage, Ratio, distribution, heat_map, uploads};
use crate::markup::prose;
use crate::view;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::tr;
use moulinette_score::scorecard::State;

/// The number of checks or students named where a list must be short.
const SHOWN: usize = 3;

/// Renders the sections of the class page that have something to show, with the marks first.
/// `similarity` is the relative URL of the similarity report.
pub(super) fn body(page: &ClassPage, similarity: &str) -> Markup {
    let attention_title = tr!("class-attention", count = page.attention.len());
    let candidates = [
        ("students", tr!("class-marks"), Some(heat_map::render(page))),
        ("attention", attention_title, uploads::attention(page)),
        (
            "criteria",
            tr!("class-criteria"),
            page.criteria.render(page),
        ),
        ("suspects", tr!("class-suspects"), suspects(page)),
        ("failures", tr!("class-failures"), failures(page)),
        (
            "uncounted",
            tr!("class-uncounted"),
            page.uncounted.render(page),
        ),
        ("concepts", tr!("class-concepts"), concepts(page)),
        ("uploads", tr!("class-uploads"), uploads::table(page)),
    ];

    let mut sections = Vec::new();
    for (id, title, content) in candidates {
        sections.extend(content.map(|content| (id, title, content)));
    }

    html! {
        p.footnote { (tr!("class-private")) }
        div id="deadlines" {
            @for deadline in &page.deadlines { p { (prose(deadline)) } }
            @if page.deadlines.is_empty() { p { (tr!("class-no-due-date")) } }
        }
        p id="marking" { (prose(&tr!("class-open-marking", command = page.mark_command))) }
        nav {
            @if let Some(url) = &page.term { a id="term" href=(url) { "← " (tr!("term-title")) } }
            @for (id, title, _) in &sections {
                a.warning[*id == "attention"] href={ "#" (id) } { (title) }
            }
            a id="similarity" href=(similarity) { (tr!("similarity-title")) }
        }
        section id="marks" { (distribution::render(page)) }
        @for (id, title, content) in &sections { section id=(id) { h2 { (title) } (content) } }
    }
}

/// Renders the table of checks that may be unfair, because strong students fail them unusually
/// often. A student is strong if they pass most other checks. The check with the highest failure
/// rate comes first.
fn suspects(page: &ClassPage) -> Option<Markup> {
    let mut suspects = Vec::new();
    for (id, stats) in &page.exercises {
        for suspect in stats.suspects(&page.rows) {
            suspects.push((id, suspect));
        }
    }
    suspects.sort_by(|(_, a), (_, b)| b.strong.value().total_cmp(&a.strong.value()));
    if suspects.is_empty() {
        return None;
    }

    let strong = tr!("class-strong-failing");
    let others = tr!("class-others-failing");
    Some(html! {
        p.faint { (tr!("class-suspects-help")) }
        div.scroll.whole { table.stacked {
            thead { tr {
                (sortable_heading(&tr!("class-check")))
                (sortable_heading(&strong))
                (sortable_heading(&others))
                th { (tr!("class-examples")) }
            } }
            tbody { @for (id, suspect) in suspects { tr {
                td.wide { (id) " " code { (suspect.check.id) } div.faint { (prose(&suspect.check.summary)) } }
                (ratio_cell(&strong, suspect.strong))
                (ratio_cell(&others, suspect.others))
                td.wide { (report_links(page, id, suspect.student_rows.iter().take(SHOWN))) }
            } } }
        } }
    })
}

/// Renders the table of concepts, each with the share of students who pass all of its checks,
/// lowest share first.
fn concepts(page: &ClassPage) -> Option<Markup> {
    let mut concepts: Vec<_> = page.concepts.iter().collect();
    concepts.sort_by(|(_, a), (_, b)| a.students.value().total_cmp(&b.students.value()));
    if concepts.is_empty() {
        return None;
    }

    let mastered = tr!("class-mastered-by");
    let passed = tr!("column-checks");
    let table = html! {
        table.stacked id="mastery" {
            thead { tr {
                (sortable_heading(&tr!("class-code")))
                (sortable_heading(&tr!("column-concept")))
                (sortable_heading(&mastered))
                (sortable_heading(&passed))
            } }
            tbody { @for (code, concept) in &concepts { tr {
                td.faint { (code) }
                td.wide { (prose(&concept.title)) }
                (ratio_cell(&mastered, concept.students))
                (share(&passed, concept.checks.value(), ""))
            } } }
        }
    };
    Some(html! {
        p.faint { (tr!("class-concepts-help")) }
        (filter("mastery", concepts.len()))
        (frame(concepts.len(), &table))
    })
}

/// Renders the failures of each exercise in which several students fail alike.
fn failures(page: &ClassPage) -> Option<Markup> {
    let mut exercises = Vec::from_iter(&page.exercises);
    exercises.retain(|(_, stats)| stats.groups.values().any(|it| it.student_rows.len() > 1));
    if exercises.is_empty() {
        return None;
    }

    Some(html! {
        p.faint { (tr!("class-failures-help")) }
        @for (id, stats) in exercises { (exercise_failures(page, id, stats)) }
    })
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
            summary { (text(&view::id_and_title(id, &stats.title))) " " span.faint { (tr!("class-with-failures", count = students)) } }
            @for (FailurePattern { state, failed }, group) in shared {
                details.card {
                    summary { (tr!("class-group", count = group.student_rows.len())) " " (group_title(stats, *state, failed)) }
                    (members(page, id, group))
                    @if failed.len() > SHOWN { p { (tr!("class-failed-checks")) " " (check_ids(stats, failed)) } }
                }
            }
            @if !single.is_empty() {
                p { (tr!("class-no-group")) " " (report_links(page, id, single.iter().flat_map(|(_, group)| &group.student_rows))) }
            }
        }
    }
}

/// Renders the title of a group of students who fail alike. The title says that their code does not
/// compile or was refused, or else names the failed checks. `failed` has the positions of those
/// checks in `stats.checks`.
fn group_title(stats: &ExerciseStats, state: State, failed: &[usize]) -> Markup {
    html! {
        @if state == State::BuildFailed { (tr!("state-build-failed")) }
        @else if state == State::Refused { (tr!("state-refused")) }
        @else if failed.len() <= SHOWN { (check_ids(stats, failed)) }
        @else if failed.len() == stats.checks.len() { (tr!("class-all-checks", count = failed.len())) }
        @else { (check_ids(stats, &failed[..SHOWN])) (tr!("and-more", names = "", count = failed.len() - SHOWN)) }
    }
}

fn members(page: &ClassPage, id: &ExerciseId, group: &Group) -> Markup {
    html! {
        @if let Some((row, example)) = &group.example {
            p { (tr!("class-example")) " " (report_links(page, id, [row])) }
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

fn ratio_cell(title: &str, ratio: Ratio) -> Markup {
    if ratio.total == 0 {
        return html! { td data-label=(title) data-value="" { "–" } };
    }

    let counts = tr!("part-of", part = ratio.count, total = ratio.total);
    share(title, ratio.value(), &format!("({counts})"))
}
