//! The page of a term's gradebook, for the course staff. It is in the current language.

use maud::{Markup, html};

use crate::class::layout::{self, filter, frame, sortable_heading, text};
use crate::escape;
use crate::markup::prose;
use moulinette_model::locale::{decimal, tr};
use moulinette_model::points::{Points, Weight};
use moulinette_model::scale::Scale;

/// The data of the page.
#[derive(Debug)]
pub struct TermPage {
    /// The scale of all marks.
    pub scale: Scale,
    /// The time for which the totals hold, as it is shown.
    pub time: String,
    /// The reasons why classes wait, such as an edit that is not applied.
    pub notices: Vec<String>,
    /// The columns.
    pub assignments: Vec<Assignment>,
    /// The rows.
    pub students: Vec<Student>,
}

/// A column of the page.
#[derive(Debug)]
pub struct Assignment {
    /// The assignment's name.
    pub name: String,
    /// The name of the class directory beside the page, if the assignment has a class.
    pub folder: Option<String>,
    /// The weight in the total.
    pub weight: Weight,
    /// The mean that the class page shows, on the term's scale, if a student has a mark.
    pub mean: Option<Points>,
    /// Whether the mean has only the automatic part of some marks.
    pub awaits_hand_marks: bool,
}

/// A row of the page.
#[derive(Debug)]
pub struct Student {
    /// The identifier within the term.
    pub id: String,
    /// The display name.
    pub name: String,
    /// A cell for each assignment.
    pub cells: Vec<Cell>,
    /// The weighted mean, if the student has one.
    pub total: Option<Points>,
    /// The reasons why there is no total.
    pub reasons: Vec<String>,
}

/// One student's result in one assignment.
#[derive(Debug)]
pub struct Cell {
    /// The mark that counts.
    pub mark: Option<Points>,
    /// A word such as `excused`, or empty for an ordinary mark.
    pub status: String,
    /// The URL of the student's report, relative to the class directory.
    pub report: Option<String>,
    /// Whether this result keeps the student from having a total.
    pub is_open: bool,
}

impl TermPage {
    /// Renders the page.
    pub fn render(&self) -> String {
        let mut without_total = Vec::from_iter(&self.students);
        without_total.retain(|student| student.total.is_none());
        let count = self.students.len() - without_total.len();

        let body = html! {
            p { (tr!("term-summary", count = count, total = self.students.len(), date = self.time)) }
            @for notice in &self.notices { p.warning { (prose(notice)) } }
            section {
                h2 { (tr!("term-marks", scale = self.scale)) }
                (self.render_marks())
                p.footnote { (tr!("term-help")) " " (tr!("term-mean-help")) }
            }
            @if !without_total.is_empty() {
                section #reasons {
                    h2 { (tr!("term-without-total")) }
                    (render_reasons(&without_total))
                }
            }
        };
        layout::document(&tr!("term-title"), &body)
    }

    fn render_marks(&self) -> Markup {
        let table = html! {
            table id="heat-map" {
                thead { tr {
                    (sortable_heading(&tr!("class-student")))
                    (sortable_heading(&tr!("term-total")))
                    @for assignment in &self.assignments {
                        th {
                            button { (text(&assignment.name)) }
                            @if assignment.weight != Weight::ONE {
                                small { (tr!("term-weight", count = assignment.weight.number())) }
                            }
                        }
                    }
                } }
                tbody { @for student in &self.students { (self.render_row(student)) } }
                tfoot { (self.render_means()) }
            }
        };

        html! {
            nav {
                @for assignment in &self.assignments {
                    @if let Some(url) = assignment.locate("index.html") { a href=(url) { (text(&assignment.name)) } }
                }
            }
            (filter("heat-map", self.students.len()))
            (frame(self.students.len(), &table))
        }
    }

    /// Renders the row with the mean of each class, which links to that class.
    fn render_means(&self) -> Markup {
        html! {
            tr {
                th scope="row" { (tr!("term-class-mean")) }
                td {}
                @for assignment in &self.assignments {
                    td { @if let Some(mean) = assignment.mean {
                        a href=[assignment.locate("index.html")] { (decimal(mean.number())) }
                        @if assignment.awaits_hand_marks { small { (tr!("term-automatic-part")) } }
                    } }
                }
            }
        }
    }

    fn render_row(&self, student: &Student) -> Markup {
        html! {
            tr data-id=(student.id) {
                th scope="row" {
                    (text(&student.name))
                    @if student.name != student.id { " " span.faint { (student.id) } }
                }
                @if let Some(total) = student.total {
                    td data-value=(total) { (decimal(total.number())) }
                } @else {
                    td.warning data-value="" title=(escape::line(&student.reasons.join("; "))) {
                        a href={ "#reason-" (student.id) } { (tr!("none")) }
                    }
                }
                @for (cell, assignment) in student.cells.iter().zip(&self.assignments) {
                    (render_cell(cell, assignment))
                }
            }
        }
    }
}

impl Assignment {
    /// Returns the URL of the file at the relative URL `path` in the assignment's class.
    fn locate(&self, path: &str) -> Option<String> {
        let mut url = String::new();
        for byte in self.folder.as_ref()?.bytes() {
            if byte.is_ascii_alphanumeric() || b"-._".contains(&byte) {
                url.push(char::from(byte));
            } else {
                url += &format!("%{byte:02X}");
            }
        }
        Some(format!("{url}/{path}"))
    }
}

/// Renders a mark that links to its report, or a status that links to its class.
fn render_cell(cell: &Cell, assignment: &Assignment) -> Markup {
    let url = assignment.locate(cell.report.as_deref().unwrap_or("index.html"));
    let value = cell.mark.map(|mark| mark.to_string()).unwrap_or_default();

    html! {
        td.warning[cell.is_open].faint[!cell.is_open && cell.mark.is_none()] data-value=(value) {
            a href=[url] {
                @if let Some(mark) = cell.mark {
                    @if !cell.status.is_empty() { span.faint { (cell.status) } " " }
                    (decimal(mark.number()))
                } @else {
                    (cell.status.replace('_', " "))
                }
            }
        }
    }
}

fn render_reasons(students: &[&Student]) -> Markup {
    html! {
        table.stacked { tbody {
            @for student in students {
                tr id={ "reason-" (student.id) } {
                    th scope="row" { (text(&student.name)) }
                    td.wide { @for reason in &student.reasons { div { (prose(&escape::line(reason))) } } }
                }
            }
        } }
    }
}
