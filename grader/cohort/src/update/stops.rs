//! Finds all reasons to stop a run that probably has the wrong options or files.
//!
//! A *stop* changes nothing, and lasts until the instructor corrects the run or adds `--confirm`. The
//! tests on the uploads look at the whole class in each run, so the order of arrival does not matter.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::{Update, typed_marks};
use crate::class::state_diff;
use crate::disk::layout::ADJUSTMENTS;
use crate::export::Review;
use crate::{CohortError, RemarkKind};
use moulinette_course::catalog::Catalog;

mod forgotten;
mod times;
mod work;

/// The number of uploads from which a fault in most of them is hardly the students'.
const MIN_UPLOADS: usize = 5;

/// A sign that a run has the wrong options or files. It displays with its remedy.
#[derive(Debug, thiserror::Error)]
pub enum Stop {
    /// Most uploads have no work on most of the exercises.
    #[error(
        "most uploads have no work on most of {exercises}, which would count as 0; check \
         `--assignment` and the download"
    )]
    NoWork {
        /// The exercises that count.
        exercises: String,
    },
    /// Most uploads are late.
    #[error(
        "most uploads came after the due date, {due}. If nearly everybody is late, check \
         `--assignment`, the due date and the roster"
    )]
    Late {
        /// The due date of the assignment.
        due: String,
    },
    /// Most uploads predate the assignment.
    #[error(
        "most submission times are earlier than {start}; check `--assignment`, the year of its \
         dates, and that the roster is this assignment's"
    )]
    Early {
        /// The start of the assignment, such as its release.
        start: String,
    },
    /// Another class of the term has counted the same work.
    #[error(
        "most of the work that would count has already counted for `{name}`; check the \
         assignment's `exercises` and the download"
    )]
    Repeated {
        /// The other assignment.
        name: String,
    },
    /// All exercises of the course would count, and the uploads suggest fewer.
    #[error(
        "most uploads have no work on {exercises}, which would count as 0; name the work that counts \
         with `--assignment` or `--exercise`"
    )]
    ForgottenAssignment {
        /// The exercises without work.
        exercises: String,
    },
    /// No upload has a time, and a file nearby has times for them.
    #[error("no upload has a submission time, but `{0}` has times; give that file as `--roster`")]
    ForgottenRoster(PathBuf),
    /// The built-in course would apply, and a folder nearby holds an edited course.
    #[error(
        "the built-in course would apply, but `{0}` holds an edited course; if that course is \
         yours, name it with `--course`"
    )]
    ForgottenCourse(PathBuf),
    /// The scale changes, and these adjustments keep their numbers.
    #[error(
        "`scale` changes, but these numbers in {ADJUSTMENTS} do not; convert them to the new \
         scale:\n  {}",
        .0.join("\n  ")
    )]
    Unconverted(Vec<String>),
    /// An export would fill in the column of another assignment.
    #[error(
        "the marks would go into the column `{chosen}`, but the class's assignment seems to be \
         `{other}`; correct `--canvas-column`"
    )]
    OtherColumn {
        /// The column that the options name.
        chosen: String,
        /// The column that is named after the assignment.
        other: String,
    },
    /// The run would drop or pass over marks that were typed into `grades.csv`. The text has the
    /// adjustments that would keep them.
    #[error(
        "a mark was typed into grades.csv, which every run writes anew. To keep it, add this to \
         {ADJUSTMENTS}:\n\n{0}\n"
    )]
    TypedMarks(String),
}

impl Stop {
    /// Returns the cause under which a class remembers a confirmation, unless the stop concerns only
    /// one run.
    fn name_cause(&self) -> Option<String> {
        match self {
            Self::NoWork { exercises } => Some(format!("no work on {exercises}")),
            Self::Late { due } => Some(format!("later than {due}")),
            Self::Early { start } => Some(format!("earlier than {start}")),
            Self::Repeated { name } => Some(format!("counted for {name}")),
            _ => None,
        }
    }
}

impl Update {
    /// Returns all stops that the instructor has not confirmed, now or for the same cause earlier.
    /// Call this after [`Self::prepare`].
    ///
    /// A forgotten roster is sought in `folders`. `export` has the files of an LMS to fill in, and
    /// `given` has the stops that the caller has found.
    ///
    /// # Errors
    ///
    /// Fails if a stored file cannot be read.
    pub fn find_stops(
        &mut self,
        catalog: &Catalog,
        folders: &[&Path],
        export: &Review,
        given: Vec<Stop>,
    ) -> Result<Vec<Stop>, CohortError> {
        let class = &self.class;

        let mut stops = given;
        stops.extend(times::find_late_class(&class.state, catalog));
        stops.extend(times::find_early_class(&class.state, catalog));
        stops.extend(work::find_lack_of_work(class, catalog)?);
        stops.extend(work::find_repeated_work(class, catalog));
        stops.extend(self.find_unconverted_adjustments());
        stops.extend(self.find_other_column(export));

        // A run that was stopped while it graded has passed these tests.
        if self.saved_state.is_none() {
            stops.extend(forgotten::find_roster(&class.state, catalog, folders));
            if !stops.iter().any(|it| matches!(it, Stop::NoWork { .. })) {
                stops.extend(forgotten::find_assignment(class, catalog)?);
            }
        }

        let causes = BTreeSet::from_iter(stops.iter().filter_map(Stop::name_cause));
        let remembered = &mut self.class.state.confirmed_stops;
        remembered.retain(|cause| causes.contains(cause));
        stops.retain(|stop| stop.name_cause().is_none_or(|it| !remembered.contains(&it)));
        if !self.confirmed {
            return Ok(stops);
        }

        // The instructor has now answered the same question about each student.
        *remembered = causes;
        if stops.iter().any(|it| matches!(it, Stop::Early { .. })) {
            self.accept_kinds(&[RemarkKind::Early], catalog)?;
        }
        Ok(Vec::new())
    }

    /// Returns a stop if the update would drop marks that were typed into `grades.csv`.
    ///
    /// # Errors
    ///
    /// Fails if `grades.csv` cannot be read.
    pub fn find_dropped_marks(&self) -> Result<Option<Stop>, CohortError> {
        let mut marks = self.recall_typed_marks();
        marks.extend(self.find_typed_marks()?);

        let tables = typed_marks::write_adjustments(&marks);
        Ok((!marks.is_empty()).then_some(Stop::TypedMarks(tables)))
    }

    fn find_unconverted_adjustments(&self) -> Option<Stop> {
        let saved = self.saved_state.as_ref()?;
        let lines = state_diff::unconverted_adjustments(saved, &self.class.state);
        (!lines.is_empty()).then_some(Stop::Unconverted(lines))
    }

    fn find_other_column(&self, export: &Review) -> Option<Stop> {
        let assignment = self.class.state.assignment.as_ref()?;
        let (chosen, other) = export.gradebook.as_ref()?.find_better_column(assignment)?;
        let (chosen, other) = (chosen.to_owned(), other.to_owned());
        Some(Stop::OtherColumn { chosen, other })
    }
}
