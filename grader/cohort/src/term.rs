//! Combines graded classes into the marks of a term. See `docs/term.md`.
//!
//! Classes are only read. Their recorded marks count, except that work on which free late days are
//! spent is scored again from its stored results.

use std::error::Error;
use std::path::PathBuf;

use super::export;
use super::{Attention, AttentionList, ClassState, CohortError, Concern, Row, Status};
use crate::scoring::entry::{self, Scorer};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;
use moulinette_model::rules::CourseRules;
use moulinette_model::term::{Statement, TermEntry, Work};
use moulinette_report::class::term::TermAssignment;
use moulinette_score as score;

mod assignment;
mod error;
mod external;
mod outputs;
mod people;
mod settings;

use assignment::GradedAssignment;
pub(super) use error::TermError;
use external::ExternalMarks;
use people::Person;

/// A function that reads the given exercises of a course in the form in which they are graded.
pub type ReadCatalog<'a> =
    dyn Fn(&Course, &[ExerciseId]) -> Result<Catalog, Box<dyn Error + Send + Sync>> + 'a;

/// The graded classes and the external marks of a term, with each student identified across them.
pub struct Term {
    /// The course's settings for the term: the weights, the number of lowest marks to drop, the
    /// free late days, the scale and the pass mark.
    pub rules: CourseRules,
    /// The language of the students' statements. It defaults to the language of the last class's
    /// reports.
    pub language: Language,
    /// The classes, one for each assignment, sorted by due date.
    assignments: Vec<GradedAssignment>,
    /// The marks from CSV files, in the order of `course.toml`. A statement lists them after the
    /// assignments.
    external: Vec<ExternalMarks>,
    /// The students of all classes, sorted by ID.
    people: Vec<Person>,
    /// Remarks on the whole term.
    notes: Vec<Attention>,
}

/// The marks of a term.
pub struct Totals<'a> {
    /// The lines of `grades.csv`.
    pub rows: Vec<Row<'a>>,
    /// For each of `rows`, the student's statement: all their marks, and how the total follows.
    statements: Vec<Statement>,
    /// The items of the attention list. An item of the kind `pending` stops the command `term`,
    /// unless `--allow-pending` is given.
    pub attention: AttentionList<'a>,
}

impl Term {
    /// Reads `paths`, and identifies the students across them. Each path is a class directory with
    /// one graded assignment, or a CSV file with external marks.
    ///
    /// `edited` is `course` with the files of `--rubrics` applied. The callback `read` loads the
    /// exercises of a course.
    ///
    /// # Errors
    ///
    /// Fails if a path cannot be read, if two classes are for the same assignment, or if the
    /// classes disagree on the settings of the term.
    pub fn open(
        paths: &[PathBuf],
        course: &Course,
        edited: &Course,
        read: &ReadCatalog<'_>,
    ) -> Result<Self, CohortError> {
        let (files, dirs): (Vec<&PathBuf>, Vec<&PathBuf>) =
            paths.iter().partition(|path| external::is_file(path));

        let mut assignments = Vec::new();
        for dir in dirs {
            assignments.push(GradedAssignment::open(dir, course)?);
        }

        // Work out the term's rules, on which the classes must agree.
        let (rules, mut notes) = settings::resolve(&assignments, edited)?;
        sort_by_due_date(&mut assignments, &rules);

        for graded in &mut assignments {
            notes.extend(graded.review_edits_and_uploads()?);

            // Free late days cancel late deductions, so late work may have to be scored again.
            let has_free_days = rules.free_day_limit(&graded.name) > 0;
            notes.extend(graded.read_exercises(read, has_free_days)?);
        }

        // Find each student in all classes, and then in the files of external marks.
        let states: Vec<&ClassState> = assignments
            .iter()
            .map(|graded| &graded.class.state)
            .collect();
        let people = people::join(&states, &mut notes);
        let external =
            external::read(&files, &rules, &people, &mut notes).map_err(TermError::from)?;
        let language = states.last().map(|last| last.language).unwrap_or_default();
        let mut term = Self {
            rules,
            language,
            assignments,
            external,
            people,
            notes,
        };

        // Add remarks on the term's settings. The parts of a term are its assignments and its
        // external marks.
        term.notes
            .extend(settings::review(&term.rules, &term.parts()));
        Ok(term)
    }

    /// Returns a text that lists the weights, how many lowest marks are dropped, and the free late
    /// days. For example: "Parts: a1 (weight 1), a2 (weight 2). Lowest marks dropped: 0. Free late
    /// days: 3." If the term has categories, the text has a line for each category.
    pub fn describe(&self) -> String {
        let term = &self.rules.term;
        let mut free_days = format!("Free late days: {}", term.free_late_days);
        if let Some(limit) = term.max_free_late_days {
            free_days += &format!(", at most {limit} per assignment");
        }

        // A term without categories has a single group with an empty name.
        let mut lines = Vec::new();
        for category in term.groups() {
            // List the name and the weight of each assignment or external mark in this category.
            let mut weights = Vec::new();
            for part in self.parts() {
                if part.category == category.name {
                    weights.push(format!("{} (weight {})", part.name, part.weight.number()));
                }
            }
            if weights.is_empty() {
                weights.push("no marks yet".to_owned());
            }

            let title = match category.name.as_str() {
                "" => "Parts".to_owned(),
                name => format!("{name} (weight {})", category.weight.number()),
            };
            lines.push(format!(
                "{title}: {}. Lowest marks dropped: {}.",
                weights.join(", "),
                category.drop_lowest
            ));
        }

        let separator = if term.categories.is_empty() {
            " "
        } else {
            "\n"
        };
        format!("{}{separator}{free_days}.", lines.join("\n"))
    }

    /// Returns the parts that make up the total, in the order of a statement: first the
    /// assignments, then the external marks.
    fn parts(&self) -> Vec<TermAssignment> {
        let mut parts = Vec::new();
        for graded in &self.assignments {
            parts.push(TermAssignment {
                name: graded.name.clone(),
                due: graded.due(),
                category: self
                    .rules
                    .assignment_category(&graded.name)
                    .unwrap_or_default()
                    .to_owned(),
                weight: self.rules.assignment_weight(&graded.name),
                source: graded.class.dir.display().to_string(),
                state_number: Some(graded.class.state.revision.number),
            });
        }
        parts.extend(self.external.iter().map(|marks| marks.part.clone()));
        parts
    }

    /// Makes each mark of a synced class pending whose grade was not sent, because a total would
    /// show the results of secret tests. Call this before computing totals that go to Moodle.
    pub fn hold_back_unsent_marks(&mut self) -> Result<(), CohortError> {
        for graded in &mut self.assignments {
            graded.hold_back_unsent_marks()?;
        }
        Ok(())
    }

    /// Computes every student's total. Fails if late work must be scored again with free late days,
    /// and its stored results cannot be read.
    pub fn totals(&self) -> Result<Totals<'_>, CohortError> {
        let mut scorers = Vec::new();
        for graded in &self.assignments {
            scorers.push(graded.scorer()?);
        }

        let mut totals = Totals::new(&self.notes);
        let people: Vec<(usize, &Person)> = self.people.iter().enumerate().collect();
        entry::stream(
            &people,
            |&(index, person)| self.total(index, person, &scorers),
            |result| -> Result<(), CohortError> {
                let (row, statement) = result?;
                totals.add(row, statement);
                Ok(())
            },
        )?;
        Ok(totals)
    }

    /// Computes the total of `person`, who is at `index` in `self.people`. Returns the student's
    /// line of `grades.csv`, and the statement that explains the total.
    ///
    /// `scorers` has an element for each assignment, which is `None` if free late days cannot
    /// change its marks.
    fn total<'a>(
        &self,
        index: usize,
        person: &'a Person,
        scorers: &[Option<Scorer<'_>>],
    ) -> Result<(Row<'a>, Statement), CohortError> {
        let mut attention = person.student.attention.clone();

        // Start with one item per assignment, which holds the mark that the class recorded.
        let mut entries = self.recorded_entries(person, &mut attention);

        // While a mark is pending, spend no free days. The pending work may turn out to need them.
        let is_pending = entries.iter().any(|entry| entry.work == Work::Pending);
        if !is_pending {
            self.spend_free_days(person, scorers, &mut entries, &mut attention)?;
        }

        for marks in &self.external {
            entries.push(marks.entry(index, &mut attention));
        }

        let statement = score::term::total(entries, &self.rules.term);
        attention.sort();
        Ok((self.row(person, &statement, attention), statement))
    }

    /// Returns the student's work on each assignment, with the mark that its class recorded. Adds
    /// remarks on missing and pending work to `attention`.
    fn recorded_entries(&self, person: &Person, attention: &mut Vec<Attention>) -> Vec<TermEntry> {
        let mut entries = Vec::new();
        for (graded, &index_in_class) in self.assignments.iter().zip(&person.index_by_class) {
            let (mut entry, remark) = graded.entry(index_in_class, &self.rules);

            let may_have_other_identity = person.is_doubtful && index_in_class.is_none();
            if may_have_other_identity {
                // The student already has a remark that says so.
                entry.work = Work::Pending;
            } else if let Some(remark) = remark {
                attention.push(remark);
            }
            entries.push(entry);
        }
        entries
    }

    /// Spends the student's free late days on the assignments, in the order of the student's own
    /// due dates, and updates the marks in `entries`. Each free day cancels the deduction for one
    /// day.
    ///
    /// `entries`, `scorers` and `person.index_by_class` each have an element per assignment. If a
    /// mark is no longer final once the days are spent, a remark is added to `attention`.
    fn spend_free_days(
        &self,
        person: &Person,
        scorers: &[Option<Scorer<'_>>],
        entries: &mut [TermEntry],
        attention: &mut Vec<Attention>,
    ) -> Result<(), CohortError> {
        let mut by_due_date: Vec<usize> = (0..entries.len()).collect();
        by_due_date.sort_by_key(|&index| entries[index].due_order());

        let mut days_left = self.rules.term.free_late_days;
        for index in by_due_date {
            if days_left == 0 {
                break;
            }

            // A class has no scorer if free days cannot change any of its marks.
            let Some(scorer) = &scorers[index] else {
                continue;
            };

            let Some(index_in_class) = person.index_by_class[index] else {
                continue;
            };

            let work = &mut entries[index].work;
            let graded = &self.assignments[index];
            let available = days_left.min(self.rules.free_day_limit(&graded.name));
            if let Some(remark) = graded.spend_free_days(scorer, index_in_class, available, work)? {
                attention.push(remark);
            }

            days_left -= work.free_days();
        }
        Ok(())
    }

    /// Returns the student's line of `grades.csv`, with the total from `statement` and the remarks
    /// in `attention`. A student without a total has the status `pending` if a mark is not final
    /// yet, and otherwise `excused`.
    fn row<'a>(
        &self,
        person: &'a Person,
        statement: &Statement,
        attention: Vec<Attention>,
    ) -> Row<'a> {
        let (status, reason) = match statement.total {
            Some(_) => (Status::Graded, String::new()),
            None if statement.is_pending() => (Status::Pending, reasons_for_pending(&attention)),
            None => (Status::Excused, "all work is excused".to_owned()),
        };
        let pass_mark = self.rules.scale.threshold(self.rules.pass_mark);

        Row {
            mark: statement.total,
            letter: statement
                .total
                .map(|total| self.rules.letter(total).to_owned()),
            passed: statement.total.map(|total| total >= pass_mark),
            scale: self.rules.scale,
            pass_mark,
            is_total: true,
            attention,
            ..Row::unmarked(&person.student, status, reason)
        }
    }
}

impl<'a> Totals<'a> {
    /// Adds a remark for each student whose total conflicts with the LMS's grade file that `review`
    /// holds, for example because a teacher has entered another grade in the LMS.
    pub fn review_export(&mut self, review: &export::Review) {
        for (index, remark) in review.remarks(&self.rows) {
            let row = &mut self.rows[index];
            self.attention
                .entry(remark.clone())
                .or_default()
                .push(row.student);
            row.attention.push(remark);
            row.attention.sort();
        }
    }

    /// Creates totals without any students. `notes` are the remarks on the whole term.
    fn new(notes: &[Attention]) -> Self {
        Self {
            rows: Vec::new(),
            statements: Vec::new(),
            attention: notes
                .iter()
                .map(|note| (note.clone(), Vec::new()))
                .collect(),
        }
    }

    fn add(&mut self, row: Row<'a>, statement: Statement) {
        for item in &row.attention {
            let students = self.attention.entry(item.clone()).or_default();
            students.push(row.student);
        }
        self.rows.push(row);
        self.statements.push(statement);
    }
}

/// Sorts the assignments by due date, with undated assignments last. Assignments with the same date
/// are in the order of `course.toml`, or else in the order of their names.
fn sort_by_due_date(assignments: &mut [GradedAssignment], rules: &CourseRules) {
    assignments.sort_by_cached_key(|graded| {
        let due = graded.due();
        let position_in_rules = rules
            .assignments
            .iter()
            .position(|known| known.name == graded.name);
        (due.is_none(), due, position_in_rules, graded.name.clone())
    });
}

fn reasons_for_pending(attention: &[Attention]) -> String {
    let reasons: Vec<&str> = attention
        .iter()
        .filter(|item| item.concern == Concern::Pending)
        .map(|item| item.text.as_str())
        .collect();
    reasons.join("; ")
}
