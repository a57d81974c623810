//! The sections about the uploads: what needs attention, and each student's attempts.

use std::collections::BTreeMap;

use maud::{Markup, html};

use super::layout::{sortable_heading, text};
use super::{ClassPage, Row};
use crate::markup::prose;

/// The most students that an item of the attention list names directly. A longer list is folded.
const MAX_NAMES: usize = 8;

/// Renders the table of things that need attention, with links to the students concerned.
pub(super) fn attention(page: &ClassPage) -> Markup {
    if page.attention.is_empty() {
        return html! { p { "Nothing needs attention." } };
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
    html! {
        div.scroll.whole { table id="attention-list" {
            thead { tr {
                (sortable_heading("Kind"))
                (sortable_heading("Students"))
                th { "Details" }
            } }
            tbody { @for item in &page.attention { tr {
                td.warning { (item.kind) }
                td {
                    @if item.students.is_empty() { span.faint { "The class" } }
                    @else if item.students.len() <= MAX_NAMES { (names(&item.students)) }
                    @else { details { summary { (item.students.len()) " students" } (names(&item.students)) } }
                }
                td { (prose(&item.text)) }
            } } }
        } }
    }
}

pub(super) fn table(page: &ClassPage) -> Markup {
    html! {
        p.faint { "The attempt that counts is in bold." }
        input type="search" data-filter="upload-list" placeholder="Filter uploads" aria-label="Filter uploads";
        div.scroll { table id="upload-list" {
            thead { tr {
                (sortable_heading("Student"))
                (sortable_heading("ID"))
                (sortable_heading("Team"))
                (sortable_heading("Attempts"))
                (sortable_heading("Days late"))
                (sortable_heading("Adjustments"))
            } }
            tbody { @for row in &page.rows { (line(row)) } }
        } }
    }
}

/// Renders a student's row in the table of uploads: the student's team, attempts, days late and
/// adjustments.
fn line(row: &Row) -> Markup {
    let student = &row.student;

    html! {
        tr id={ "student-" (student.id) } {
            th scope="row" {
                @if row.has_report { a href=(student.report) { (text(&student.name)) } } @else { (text(&student.name)) }
            }
            td { (student.id) }
            td { (text(&student.team)) }
            td data-value=(student.attempts.len()) {
                @for (number, attempt) in (1..).zip(&student.attempts) {
                    // Highlight the upload that counts for the mark.
                    div.counted[student.counted == Some(number)] {
                        (number) ". " (text(&attempt.upload)) " "
                        span.faint { (attempt.time) }
                    }
                }
            }
            td.bad data-value=(student.days_late) { @if student.days_late > 0 { (student.days_late) } }
            td data-value=(row.adjustments.len()) {
                @for adjustment in &row.adjustments {
                    div {
                        @if let Some(id) = &adjustment.exercise { (id) ": " }
                        (adjustment.before.number()) " → " (adjustment.after.number()) " "
                        span.faint { (text(&adjustment.reason)) }
                    }
                }
            }
        }
    }
}
