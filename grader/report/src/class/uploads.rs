//! The sections about the uploads: what needs attention, and each student's attempts.

use std::collections::BTreeMap;

use maud::{Markup, html};

use super::layout::{filter, frame, sortable_heading, text};
use super::{ClassPage, Row};
use crate::markup::prose;
use moulinette_model::locale::{decimal, tr};

/// The most students that an item of the attention list names directly. A longer list is folded.
const MAX_NAMES: usize = 8;

/// Renders the table of things that need attention, with links to the students concerned.
pub(super) fn attention(page: &ClassPage) -> Option<Markup> {
    if page.attention.is_empty() {
        return None;
    }
    let rows: BTreeMap<&str, &Row> = page
        .rows
        .iter()
        .map(|row| (row.student.id.as_str(), row))
        .collect();
    let names = |ids: &[String]| {
        html! {
            @for (at, row) in ids.iter().filter_map(|id| rows.get(id.as_str())).enumerate() {
                @if at > 0 { ", " }
                a href={ "#student-" (row.student.id) } { (text(&row.student.name)) }
            }
        }
    };
    Some(html! {
        div.scroll.whole { table.stacked id="attention-list" {
            thead { tr {
                (sortable_heading(&tr!("class-kind")))
                (sortable_heading(&tr!("class-students")))
                th { (tr!("class-details")) }
            } }
            tbody { @for item in &page.attention { tr {
                @let count = item.students.len();
                td.warning { (item.kind) }
                td {
                    @if count == 0 { span.faint { (tr!("class-everybody")) } }
                    @else if count <= MAX_NAMES { (names(&item.students)) }
                    @else { details { summary { (tr!("class-student-count", count = count)) } (names(&item.students)) } }
                }
                td.wide {
                    (prose(&item.text))
                    @if !item.answers.is_empty() {
                        ul { @for (name, answers) in &item.answers {
                            li { strong { (text(name)) } " · " (prose(answers)) }
                        } }
                    }
                    @if let Some(advice) = &item.for_all { (prose(advice)) }
                }
            } } }
        } }
    })
}

/// The optional columns of the table of uploads, which are shown if a student has a value.
#[derive(Clone, Copy)]
struct Columns {
    team: bool,
    adjustments: bool,
}

/// Renders the table of each student's attempts, unless the class has no students.
pub(super) fn table(page: &ClassPage) -> Option<Markup> {
    if page.rows.is_empty() {
        return None;
    }

    let columns = Columns {
        team: page.count(|row| !row.student.team.is_empty()) > 0,
        adjustments: page.count(|row| !row.adjustments.is_empty()) > 0,
    };
    let has_resubmission = page.count(|row| row.student.attempts.len() > 1) > 0;

    let table = html! {
        table.stacked id="upload-list" {
            thead { tr {
                (sortable_heading(&tr!("class-student")))
                (sortable_heading(&tr!("class-id")))
                @if columns.team { (sortable_heading(&tr!("class-team"))) }
                (sortable_heading(&tr!("class-attempts")))
                @if columns.adjustments { (sortable_heading(&tr!("class-adjustments"))) }
            } }
            tbody { @for row in &page.rows { (line(row, columns)) } }
        }
    };
    Some(html! {
        @if has_resubmission { p.faint { (tr!("class-uploads-help")) } }
        (filter("upload-list", page.rows.len()))
        (frame(page.rows.len(), &table))
    })
}

/// Renders a student's row in the table of uploads: the student's team, attempts and adjustments.
fn line(row: &Row, columns: Columns) -> Markup {
    let student = &row.student;
    let has_several_attempts = student.attempts.len() > 1;

    html! {
        tr id={ "student-" (student.id) } {
            th scope="row" {
                @if row.has_report { a href=(student.report) { (text(&student.name)) } } @else { (text(&student.name)) }
            }
            td { (student.id) }
            @if columns.team { td { (text(&student.team)) } }
            td.wide data-value=(student.attempts.len()) {
                @for (number, attempt) in (1..).zip(&student.attempts) {
                    div.counted[has_several_attempts && student.counted == Some(number)] {
                        (number) ". " (text(&attempt.upload)) " "
                        span.faint { (attempt.time) }
                    }
                }
                @if let Some(reason) = student.unmarked { div.faint { (reason.describe()) } }
            }
            @if columns.adjustments { (adjustments(row)) }
        }
    }
}

fn adjustments(row: &Row) -> Markup {
    html! {
        td.wide data-value=(row.adjustments.len()) {
            @for adjustment in &row.adjustments {
                div {
                    @if let Some(id) = &adjustment.exercise { (id) " " }
                    (decimal(adjustment.before.number())) " → " (decimal(adjustment.after.number())) " "
                    small { (text(&adjustment.reason)) }
                }
            }
        }
    }
}
