//! A *term*: a folder of classes that has a gradebook, and remembers the settings of new classes.
//!
//! The course, the rubrics and the list of students are [links](crate::FolderLink), as in a class. The
//! gradebook is derived from the recorded marks of the classes, and decides nothing itself.

use std::io;
use std::path::Path;

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

use crate::class::term_folder::FILE;
use crate::class::{folder, lock_file, waiting};
use crate::disk::ledger::{self, Ledger};
use crate::disk::storage::{self, Format, Remedy};
use crate::outputs::{GRADES, PAGE, SPREADSHEET};
use crate::uploads::roster_files;
use crate::{Class, CohortError};
use moulinette_model::advise;
use moulinette_model::dates;
use moulinette_model::language::Language;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::points::Weight;
use moulinette_model::rules::CourseRules;
use moulinette_model::scale::Scale;

mod gradebook;
mod outputs;
mod standing;

pub use crate::class::term_folder::{find_around, is_term};
use gradebook::Gradebook;

const LOCK: &str = ".term.lock";

/// The settings of a term, as the last command on the whole term has read them from the course.
#[derive(Debug, Default, Serialize, Deserialize)]
pub struct Term {
    format: Format,
    /// The language of the gradebook, and of new classes.
    pub language: Language,
    /// The value of `--sandbox` for new classes.
    pub sandbox: Option<String>,
    scale: Scale,
    time_zone: Option<String>,
    assignments: Vec<Planned>,
}

/// An assignment of the course, which may have no class yet.
#[derive(Debug, Serialize, Deserialize)]
struct Planned {
    name: String,
    due: Option<Timestamp>,
    weight: Weight,
}

/// The gradebook that a run has written.
#[derive(Debug)]
pub struct Summary {
    /// The names of the gradebook's files.
    pub files: Vec<&'static str>,
    /// The number of students.
    pub students: usize,
    /// The number of students who have a total.
    pub totals: usize,
    /// A message for each of these files that the instructor had edited.
    pub kept: Vec<Message>,
}

impl Term {
    /// Returns the settings of a term in this `language`, whose course has these `rules`.
    pub fn new(rules: &CourseRules, language: Language) -> Self {
        let mut assignments = Vec::new();
        for assignment in &rules.assignments {
            assignments.push(Planned {
                name: assignment.name.clone(),
                due: assignment.due,
                weight: assignment.weight,
            });
        }
        Self {
            format: Format::V2,
            language,
            sandbox: None,
            scale: rules.scale,
            time_zone: rules.time_zone.iana_name().map(str::to_owned),
            assignments,
        }
    }

    /// Reads the settings of the term in `dir`. Returns `None` if `dir` is no term.
    ///
    /// # Errors
    ///
    /// Fails if the settings are damaged.
    pub fn read(dir: &Path) -> Result<Option<Self>, CohortError> {
        Ok(storage::read_json(&dir.join(FILE), Remedy::StartTermAgain)?)
    }

    /// Makes the existing folder `dir` a term with these settings.
    pub fn write(&self, dir: &Path) -> io::Result<()> {
        storage::write(&dir.join(FILE), &serde_json::to_vec(self)?)
    }

    fn time_zone(&self) -> TimeZone {
        let zone = self.time_zone.as_deref().and_then(dates::find_zone);
        zone.unwrap_or(TimeZone::UTC)
    }
}

/// Creates the folder of a term, readable by this user alone, unless it exists.
///
/// # Errors
///
/// Fails if the folder cannot be created or written.
pub fn create_folder(dir: &Path) -> Result<(), CohortError> {
    lock_file(dir, LOCK, || ()).map(drop)
}

/// Returns whether the gradebook of the term in `dir` has its marks on this `scale`.
pub(crate) fn has_scale(dir: &Path, scale: Scale) -> bool {
    Term::read(dir).is_ok_and(|term| term.is_some_and(|term| term.scale == scale))
}

/// Gives each class of the term in `dir` the marks that were typed into its column of the gradebook,
/// before that file is replaced. They then wait like marks in the class's own `grades.csv`.
fn keep_typed_marks(dir: &Path, except: Option<&Path>) -> io::Result<()> {
    let bytes = storage::read(&dir.join(GRADES))?;
    let ledger = Ledger::read(dir);
    if bytes.is_none_or(|bytes| ledger.is_unedited(GRADES, &storage::digest(&bytes))) {
        return Ok(());
    }

    for class_dir in folder::list_classes(dir)? {
        let Ok(class) = Class::open(&class_dir) else {
            continue;
        };
        let marks = class.read_typed_marks_of_term()?;
        if marks.is_empty() || Some(class.absolute_dir().as_path()) == except {
            continue;
        }

        let command = advise!("cohort --output {}", class.absolute_dir().display());
        let mut notice = waiting::read(&class.dir).unwrap_or_default();
        notice.text = msg!("remark-typed-mark", command = command.to_string());
        notice.typed_marks.extend(marks);
        notice.post(&class)?;
    }
    Ok(())
}

/// Returns whether the roster at `path` can serve a whole term. A submission time, an extension or
/// the name of an upload belongs to one assignment.
///
/// # Errors
///
/// Fails if the file is no valid roster.
pub fn is_list_of_students(path: &Path) -> Result<bool, CohortError> {
    Ok(!roster_files::read_file(path, &TimeZone::UTC)?.is_for_one_assignment())
}

/// Returns whether the roster at `path` has the address of a repository.
///
/// # Errors
///
/// Fails if the file is no valid roster.
pub fn has_repositories(path: &Path) -> Result<bool, CohortError> {
    Ok(!roster_files::read_addresses(path)?.is_empty())
}

/// Writes the gradebook of the term in `dir`, as it stands at `now`.
///
/// # Errors
///
/// Fails if the term's settings are damaged, or if a file cannot be written. A class that cannot be
/// read only leaves its students without a total.
pub fn write_gradebook(dir: &Path, now: Timestamp) -> Result<Summary, CohortError> {
    let _lock = lock_file(dir, LOCK, || ())?;
    let term = Term::read(dir)?.unwrap_or_default();
    keep_typed_marks(dir, None)?;
    let gradebook = Gradebook::read(dir, &term, now)?;
    Ok(outputs::write(dir, &term, &gradebook, now)?)
}

/// Returns whether the term in `dir` has its gradebook.
pub fn has_gradebook(dir: &Path) -> bool {
    dir.join(PAGE).exists()
}

/// Takes away the gradebook of the term that has the class in `dir`, before that class's marks change.
pub(crate) fn withdraw_gradebook_around(dir: &Path) -> io::Result<()> {
    let Some(term) = find_around(dir) else {
        return Ok(());
    };
    keep_typed_marks(&term, Some(&dir.canonicalize()?))?;

    let files = [GRADES, SPREADSHEET, PAGE].map(str::to_owned);
    ledger::remove_outputs(&term, &files).map(drop)
}
