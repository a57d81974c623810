//! Combines graded classes into the marks of a term. See `docs/term.md`.
//!
//! Classes are only read. Their recorded marks count, except that work on which free late days are
//! spent is scored again from its stored results.

use std::path::PathBuf;

use super::entry::{self, Marker};
use super::{Attention, AttentionList, CohortError, Concern, Row, Status};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;
use moulinette_model::rules::CourseRules;
use moulinette_model::term::{Statement, TermEntry, Work};
use moulinette_score as score;

mod assignment;
mod outputs;
mod people;
mod settings;

use assignment::Graded;
use people::Person;

/// Reads these exercises of a course as they are graded, or describes what is wrong with them.
pub type ReadCatalog<'a> = dyn Fn(&Course, &[ExerciseId]) -> Result<Catalog, String> + 'a;

/// The classes of a term, with each student found in all of them.
pub struct Term {
    /// The weights, the drops, the free late days, the scale and the pass mark.
    pub rules: CourseRules,
    /// The language of the statements: by default, that of the last class's reports.
    pub language: Language,
    /// Sorted by due date.
    assignments: Vec<Graded>,
    /// Sorted by ID.
    people: Vec<Person>,
    /// Remarks on the whole term.
    notes: Vec<Attention>,
}

/// The marks of a term.
pub struct Totals<'a> {
    /// The lines of `grades.csv`.
    pub rows: Vec<Row<'a>>,
    /// The statement that goes with each of `rows`.
    pub statements: Vec<Statement>,
    /// The things that need attention. Those of the kind `pending` stop a run unless it is told to
    /// go on.
    pub attention: AttentionList<'a>,
}

impl Term {
    /// Reads the classes in `dirs`. `edited` is `course` with the files of `--rubrics`.
    ///
    /// # Errors
    ///
    /// Fails if a class cannot be read, if two are for the same assignment, or if their settings
    /// for the term disagree.
    pub fn open(
        dirs: &[PathBuf],
        course: &Course,
        edited: &Course,
        read: &ReadCatalog<'_>,
    ) -> Result<Self, CohortError> {
        let assignments = dirs.iter().map(|dir| Graded::open(dir, course));
        let mut assignments = assignments.collect::<Result<Vec<_>, _>>()?;
        let (rules, mut notes) = settings::resolve(&assignments, edited)?;
        assignments.sort_by_cached_key(|graded| {
            let position = rules
                .assignments
                .iter()
                .position(|known| known.name == graded.name);
            (
                graded.due().is_none(),
                graded.due(),
                position,
                graded.name.clone(),
            )
        });
        for graded in &mut assignments {
            notes.extend(graded.review()?);
            if rules.term.free_late_days > 0 {
                graded.prepare_scoring(read)?;
            }
        }
        let manifests = Vec::from_iter(assignments.iter().map(|graded| &graded.class.manifest));
        let people = people::join(&manifests, &mut notes);
        Ok(Self {
            rules,
            language: manifests
                .last()
                .map(|last| last.language)
                .unwrap_or_default(),
            assignments,
            people,
            notes,
        })
    }

    /// Returns one line with the settings in force.
    pub fn describe(&self) -> String {
        let weight = |graded: &Graded| {
            format!(
                "{} {}",
                graded.name,
                self.rules.assignment_weight(&graded.name).number()
            )
        };
        format!(
            "Weights: {}. Lowest marks dropped: {}. Free late days: {}.",
            Vec::from_iter(self.assignments.iter().map(weight)).join(", "),
            self.rules.term.drop_lowest,
            self.rules.term.free_late_days
        )
    }

    /// Computes every student's total. Fails if stored results are needed and cannot be read.
    pub fn totals(&self) -> Result<Totals<'_>, CohortError> {
        let markers = self.assignments.iter().map(Graded::marker);
        let markers = markers.collect::<Result<Vec<_>, _>>()?;
        let mut totals = Totals {
            rows: Vec::new(),
            statements: Vec::new(),
            attention: self
                .notes
                .iter()
                .map(|note| (note.clone(), Vec::new()))
                .collect(),
        };
        entry::stream(
            &self.people,
            |person| self.total(person, &markers),
            |result| {
                let (row, statement) = result?;
                for item in &row.attention {
                    totals
                        .attention
                        .entry(item.clone())
                        .or_default()
                        .push(row.student);
                }
                totals.rows.push(row);
                totals.statements.push(statement);
                Ok::<_, CohortError>(())
            },
        )?;
        Ok(totals)
    }

    fn total<'a>(
        &self,
        person: &'a Person,
        markers: &[Option<Marker<'_>>],
    ) -> Result<(Row<'a>, Statement), CohortError> {
        let mut attention = person.student.attention.clone();
        let mut entries: Vec<TermEntry> = Vec::new();
        for (graded, place) in self.assignments.iter().zip(&person.places) {
            let mut notes = Vec::new();
            let mut entry = graded.entry(
                *place,
                self.rules.assignment_weight(&graded.name),
                &mut notes,
            );
            if person.is_doubtful && place.is_none() {
                entry.work = Work::Pending;
            } else {
                attention.extend(notes);
            }
            entries.push(entry);
        }
        // Pending work may need free days that later work would take.
        let is_pending = entries.iter().any(|entry| entry.work == Work::Pending);
        let mut left = if is_pending {
            0
        } else {
            self.rules.term.free_late_days
        };
        let mut order = Vec::from_iter(0..entries.len());
        order.sort_by_key(|at| entries[*at].due_order());
        for at in order {
            if let (1.., Some(marker), Some(place)) = (left, &markers[at], person.places[at]) {
                let work = &mut entries[at].work;
                attention.extend(self.assignments[at].spend(marker, place, left, work)?);
                left -= work.free_days();
            }
        }
        let statement = score::term::total(entries, self.rules.term.drop_lowest);
        attention.sort();
        Ok((self.row(person, &statement, attention), statement))
    }

    fn row<'a>(
        &self,
        person: &'a Person,
        statement: &Statement,
        attention: Vec<Attention>,
    ) -> Row<'a> {
        let (status, reason) = match statement.total {
            Some(_) => (Status::Graded, String::new()),
            None if statement.is_pending() => {
                let pending = attention
                    .iter()
                    .filter(|item| item.concern == Concern::Pending);
                (
                    Status::Pending,
                    Vec::from_iter(pending.map(|item| item.text.as_str())).join("; "),
                )
            }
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
            attention,
            ..Row::unmarked(&person.student, status, reason)
        }
    }
}
