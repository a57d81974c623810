//! The page of a term: every student's marks and total, for the course staff.

use std::collections::BTreeMap;

use jiff::Timestamp;
use maud::{Markup, html};

use super::layout::{self, sortable_heading, text};
use super::{Attention, ClassPage, Row, Student, distribution, heat_map, uploads};
use crate::{count, escape, view};
use moulinette_model::dates;
use moulinette_model::points::{Points, Weight};
use moulinette_model::rules::CourseRules;
use moulinette_model::term::{Statement, TermEntry, Work};

/// The data of the page that shows the marks of a term to the course staff.
#[derive(Debug)]
pub struct TermPage<'a> {
    /// The rules of the term.
    pub rules: &'a CourseRules,
    /// The assignments, in the order in which each student's `Statement` lists them.
    pub assignments: Vec<TermAssignment>,
    /// The students, each with their marks for the term. A student's `report` is the URL of their
    /// statement.
    pub students: Vec<(Student, &'a Statement)>,
    /// The things that need attention, most urgent first.
    pub attention: Vec<Attention>,
}

/// An assignment or an external mark, as listed on the page.
#[derive(Debug, Clone)]
pub struct TermAssignment {
    /// The assignment's name.
    pub name: String,
    /// The due date of students who have none of their own.
    pub due: Option<Timestamp>,
    /// The name of the assignment's category; empty if the term has none.
    pub category: String,
    /// The assignment's weight in the category.
    pub weight: Weight,
    /// The path of the class directory, or of the file with external marks.
    pub source: String,
    /// The number of the class's saved state from which the marks were read. `None` for external
    /// marks.
    pub state_number: Option<u32>,
}

impl TermPage<'_> {
    /// Renders the page of the term for the course staff: the things that need attention, the
    /// distribution of totals, a table of assignments and a table of students.
    pub fn render(&self) -> String {
        let pass_mark = self.rules.scale.threshold(self.rules.pass_mark);
        let rows = self.students.iter().map(|(student, statement)| Row {
            student: student.clone(),
            mark: statement.total,
            passed: statement.total >= Some(pass_mark),
            ..Row::default()
        });

        // The first two sections are rendered by the code of the class page. It gets a class in
        // which each student's mark is their total for the term.
        let overview = ClassPage {
            attention: self.attention.clone(),
            pass_mark,
            scale: self.rules.scale,
            rows: rows.collect(),
            ..ClassPage::default()
        };
        let sections = [
            (
                "attention",
                "Needs attention",
                uploads::attention(&overview),
            ),
            ("marks", "Totals", distribution::render(&overview)),
            ("assignments", "Assignments", self.assignments()),
            ("students", "Students", self.students(&overview.rows)),
        ];
        layout::document("Term results", &layout::sections(&sections))
    }

    /// Renders the term's rules on free late days, dropped marks and categories, followed by a
    /// table with a row for each assignment.
    fn assignments(&self) -> Markup {
        let term = &self.rules.term;
        html! {
            p.faint {
                "Marks are out of " (self.rules.scale) ". Each student has "
                (count(term.free_late_days as usize, "free late day"))
                @if term.categories.is_empty() { ", and " (count(term.drop_lowest as usize, "lowest mark")) " dropped" }
                "."
                @for category in &term.categories {
                    " The category " b { (text(&category.name)) } " weighs " (category.weight.number())
                    @if category.drop_lowest > 0 { " and drops " (count(category.drop_lowest as usize, "lowest mark")) }
                    "."
                }
            }
            div.scroll { table id="assignment-list" {
                thead { tr {
                    @for title in ["Assignment", "Due", "Weight", "Mean if submitted", "Missing", "Excused", "Pending", "Dropped", "Source"] {
                        (sortable_heading(title))
                    }
                } }
                tbody { @for (at, assignment) in self.assignments.iter().enumerate() { (self.assignment(at, assignment)) } }
            } }
        }
    }

    /// Renders the table row of one assignment: its due date, weight, mean mark, numbers of
    /// students by status, and the class directory that its marks were read from.
    ///
    /// Each student has a statement with one entry per assignment, and `at` is this assignment's
    /// index among those entries.
    fn assignment(&self, at: usize, assignment: &TermAssignment) -> Markup {
        let mut marks = Vec::new();
        let mut missing = 0;
        let mut excused = 0;
        let mut pending = 0;
        let mut dropped = 0;
        for (_, statement) in &self.students {
            let entry = &statement.entries[at];
            match entry.work {
                Work::Marked { mark, .. } | Work::External { mark, .. } => marks.push(mark),
                Work::Missing => missing += 1,
                Work::Excused(_) => excused += 1,
                Work::Pending => pending += 1,
            }

            // A student's lowest marks may be dropped, so that they do not count.
            if entry.is_dropped {
                dropped += 1;
            }
        }

        let mean = view::mean(marks.into_iter());
        let figures = [
            assignment.weight.number().to_string(),
            mean.map(decimal).unwrap_or_default(),
            missing.to_string(),
            excused.to_string(),
            pending.to_string(),
            dropped.to_string(),
        ];

        html! {
            tr {
                th scope="row" { (text(&assignment.name)) " " span.faint { (text(&assignment.category)) } }
                td { @if let Some(due) = assignment.due { (dates::show(due, &self.rules.time_zone)) } }
                @for figure in &figures { td.number data-value=(figure) { (figure) } }

                td {
                    code { (text(&assignment.source)) }
                    @if let Some(state) = assignment.state_number { " " span.faint { "state " (state) } }
                }
            }
        }
    }

    /// Renders the table of each student's total and marks. `rows` has the totals, in the order of
    /// `self.students`.
    ///
    /// A student's `statement` holds their marks for the term, with one item in `entries` per
    /// assignment. Free days are days of lateness that a student may use without a deduction.
    fn students(&self, rows: &[Row]) -> Markup {
        // Students who share a name are shown with their IDs.
        let mut name_counts = BTreeMap::<&str, usize>::new();
        for row in rows {
            *name_counts.entry(&row.student.name).or_default() += 1;
        }
        html! {
            p.faint {
                "Click a heading to sort, or a name to open the statement. "
                "Key: " s { "dropped" } ", +2 free late days used."
            }
            input type="search" data-filter="heat-map" placeholder="Filter students" aria-label="Filter students";
            div.scroll { table.term id="heat-map" {
                thead { tr {
                    (sortable_heading("Student"))
                    (sortable_heading("Total"))
                    (sortable_heading("Letter"))
                    @for assignment in &self.assignments { (sortable_heading(&escape::line(&assignment.name))) }
                    @for category in &self.rules.term.categories { (sortable_heading(&format!("Mean of {}", escape::line(&category.name)))) }
                    (sortable_heading("Free days used"))
                } }
                tbody { @for (row, (student, statement)) in rows.iter().zip(&self.students) {
                    tr id={ "student-" (student.id) } data-id=(student.id) {
                        th scope="row" title={ (escape::line(&student.name)) " (" (student.id) ")" } {
                            a href=(student.report) { (text(&student.name)) }
                            @if name_counts[student.name.as_str()] > 1 { " " span.faint { (student.id) } }
                        }
                        @if let Some(total) = row.mark {
                            td.bad[!row.passed] data-value=(total) { (decimal(total)) }
                            td { (text(self.rules.letter(total))) }
                        } @else {
                            td.faint data-value="" title=(escape::line(&student.note)) { "none" }
                            td {}
                        }
                        @for entry in &statement.entries { (self.cell(entry)) }
                        @for category in &self.rules.term.categories {
                            @let mean = statement.means.get(&category.name).copied().map(decimal).unwrap_or_default();
                            td data-value=(mean) { (mean) }
                        }
                        td data-value=(statement.free_days()) { (statement.free_days()) }
                    }
                } }
            } }
        }
    }

    /// Renders the table cell with a student's mark in one assignment, or the reason why there is
    /// no mark. A dropped mark is struck out, and the number of free late days spent is added as a
    /// superscript.
    fn cell(&self, entry: &TermEntry) -> Markup {
        let (shade, shown) = match &entry.work {
            Work::Marked { mark, .. } | Work::External { mark, .. } => (
                Some(heat_map::shade_class(*mark, self.rules.scale)),
                decimal(*mark),
            ),
            Work::Missing => (None, "missing".to_owned()),
            Work::Excused(_) => (None, "excused".to_owned()),
            Work::Pending => (None, "pending".to_owned()),
        };
        let value = entry
            .work
            .mark()
            .map(|mark| mark.to_string())
            .unwrap_or_default();
        html! {
            td class=[shade] data-value=(value) {
                @if entry.is_dropped { s { (shown) } }
                @else { (shown) }
                @if entry.work.free_days() > 0 { " " sup { "+" (entry.work.free_days()) } }
            }
        }
    }
}

fn decimal(mark: Points) -> String {
    format!("{:.2}", mark.number())
}
