//! Joins the classes of a term into one table, and computes the totals.

use std::collections::BTreeMap;
use std::path::Path;

use jiff::Timestamp;

use super::Term;
use super::standing::{Standing, Standings};
use crate::class::{folder, waiting};
use crate::{Class, CohortError, Student};
use moulinette_model::advise;
use moulinette_model::exact::Exact;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::points::Weight;

/// The standing of each student in each assignment.
pub(super) struct Gradebook {
    pub(super) columns: Vec<Column>,
    /// The students, sorted by ID.
    pub(super) rows: Vec<Row>,
}

/// An assignment of the term.
pub(super) struct Column {
    /// The name of the assignment, or else that of the class directory.
    pub(super) name: String,
    /// The name of the class directory, unless the assignment has no class yet.
    pub(super) folder: Option<String>,
    pub(super) weight: Weight,
    /// The reason why the class waits, if it does.
    pub(super) notice: Option<Message>,
    /// Whether the class was graded for an assignment.
    has_assignment: bool,
    pub(super) standings: Standings,
}

/// A student of the term.
pub(super) struct Row {
    /// The student, as the last of their classes has them.
    pub(super) student: Student,
    /// For each column whose class has the student, their index in that class.
    places: BTreeMap<usize, usize>,
}

impl Gradebook {
    /// Reads the classes of `term`, which are in `dir`, at the time `now`.
    pub(super) fn read(dir: &Path, term: &Term, now: Timestamp) -> Result<Self, CohortError> {
        let mut columns = Vec::new();
        for class_dir in folder::list_classes(dir)? {
            columns.push(read_column(&class_dir, now));
        }
        withhold_repeated(&mut columns);
        withhold_orphans(&mut columns, term, dir);

        // Leaving out a week that nobody has graded would give totals that are too early.
        for planned in &term.assignments {
            if let Some(column) = columns.iter_mut().find(|it| it.name == planned.name) {
                column.weight = planned.weight;
            } else if planned.due.is_some_and(|due| due < now) {
                columns.push(Column {
                    name: planned.name.clone(),
                    folder: None,
                    weight: planned.weight,
                    notice: None,
                    has_assignment: true,
                    standings: Standings::unknown(msg!("term-no-class")),
                });
            }
        }

        let place_in_course = |column: &Column| {
            term.assignments
                .iter()
                .position(|it| it.name == column.name)
        };
        columns.sort_by_key(place_in_course);
        let rows = join_students(&columns);
        Ok(Self { columns, rows })
    }

    /// Returns the student of `row` as the class at the index `column` has them, with their standing.
    pub(super) fn cell(&self, row: &Row, column: usize) -> (Option<&Student>, &Standing) {
        let standings = &self.columns[column].standings;
        match row.places.get(&column) {
            Some(&place) => {
                let (student, standing) = &standings.students[place];
                (Some(student), standing)
            }
            None => (None, &standings.of_others),
        }
    }

    /// Returns the weighted mean of the marks of `row`, in percent. Returns `None` if a mark is not
    /// final, or if no assignment counts.
    pub(super) fn total(&self, row: &Row) -> Option<Exact> {
        let mut marks = Vec::new();
        for (index, column) in self.columns.iter().enumerate() {
            match self.cell(row, index).1 {
                Standing::Final(percent) => marks.push((percent.clone(), column.weight)),
                Standing::Absent => marks.push((Exact::ZERO, column.weight)),
                Standing::Excused | Standing::NotDue => {}
                Standing::Open(..) => return None,
            }
        }
        (!marks.is_empty()).then(|| Exact::mean(marks))
    }
}

fn read_column(dir: &Path, now: Timestamp) -> Column {
    let folder = folder::name_of(dir);
    let class = Class::open(dir);
    let assignment = class
        .as_ref()
        .ok()
        .and_then(|it| it.state.assignment.clone());

    let standings = class.and_then(|class| Standings::read(&class, now));
    Column {
        has_assignment: assignment.is_some(),
        name: assignment.unwrap_or_else(|| folder.clone()),
        folder: Some(folder),
        weight: Weight::ONE,
        notice: waiting::read(dir).map(|notice| notice.text),
        standings: standings.unwrap_or_else(|error| {
            Standings::unknown(msg!("term-unreadable", reason = error.to_string()))
        }),
    }
}

/// Withholds the marks of each further class of an assignment, such as a backup. They would count
/// twice.
fn withhold_repeated(columns: &mut [Column]) {
    for index in 0..columns.len() {
        let mut earlier = columns[..index].iter();
        if earlier.any(|other| other.name == columns[index].name) {
            let name = columns[index].folder.clone().unwrap_or_default();
            columns[index].standings = Standings::unknown(msg!("term-repeated", name = name));
        }
    }
}

/// Withholds the marks of each class whose assignment the course no longer has. Only the instructor
/// knows whether it was renamed or is to be left out.
fn withhold_orphans(columns: &mut [Column], term: &Term, dir: &Path) {
    for column in columns.iter_mut().filter(|it| it.has_assignment) {
        if term.assignments.iter().any(|it| it.name == column.name) {
            continue;
        }

        let class = dir.join(column.folder.as_deref().unwrap_or_default());
        let class = class.canonicalize().unwrap_or(class);
        let command = advise!(
            "cohort --output {} --assignment {}",
            class.display(),
            "NAME"
        );
        let reason = msg!("term-orphan", command = command.to_string());
        column.standings = Standings::unknown(reason);
    }
}

/// Returns a row for each person in the classes of `columns`.
///
/// Moodle's participant numbers differ between assignments, so an email address also identifies a
/// person. One ID with another name and another address is another person.
fn join_students(columns: &[Column]) -> Vec<Row> {
    let mut rows: Vec<Row> = Vec::new();
    let mut by_id = BTreeMap::new();
    let mut by_email = BTreeMap::new();

    for (column, class) in columns.iter().enumerate() {
        for (place, (student, _)) in class.standings.students.iter().enumerate() {
            let email = student.email.to_lowercase();
            let may_be_student = |index: &usize| {
                let row: &Row = &rows[*index];
                !row.places.contains_key(&column) && !is_other_person(&row.student, student)
            };
            let with_id = by_id.get(&student.id).copied().filter(may_be_student);
            let with_email = by_email.get(&email).copied().filter(may_be_student);

            let index = with_id.or(with_email).unwrap_or(rows.len());
            if index == rows.len() {
                rows.push(Row {
                    student: Student::default(),
                    places: BTreeMap::new(),
                });
            }
            rows[index].student = student.clone();
            rows[index].places.insert(column, place);

            by_id.insert(&student.id, index);
            if !email.is_empty() {
                by_email.insert(email, index);
            }
        }
    }

    rows.sort_by(|a, b| a.student.id.cmp(&b.student.id));
    rows
}

fn is_other_person(first: &Student, second: &Student) -> bool {
    let differ = |first: &str, second: &str| {
        !first.is_empty() && !second.is_empty() && first.to_lowercase() != second.to_lowercase()
    };
    let has_same_email = !first.email.is_empty() && first.email.eq_ignore_ascii_case(&second.email);
    let has_same_name = first.name == second.name;
    let is_contradicted = differ(&first.name, &second.name) || differ(&first.email, &second.email);
    is_contradicted && !has_same_email && !(has_same_name && first.id == second.id)
}
