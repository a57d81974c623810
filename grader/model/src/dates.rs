//! The release and due dates that apply to an exercise, and the keys that they come from.

use jiff::{SignedDuration, Timestamp};

use super::ids::ExerciseId;
use super::rules::{Assignment, CourseRules, HiddenResults};

/// The effective dates of an exercise.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Dates {
    /// The time from which it is graded by default.
    pub release: Option<Dated>,
    /// The due date.
    pub due: Option<Dated>,
}

/// A time and the key that sets it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Dated {
    /// The time.
    pub time: Timestamp,
    /// The place in `course.toml`.
    pub origin: Origin,
}

/// A place in `course.toml` that sets a date.
#[derive(Debug, Clone, PartialEq, Eq, derive_more::Display)]
pub enum Origin {
    /// The exercise's entry in `[late.exercises]`.
    #[display("`[late.exercises]`")]
    Exercise,
    /// The assignment with this name.
    #[display("assignment `{_0}`")]
    Assignment(String),
    /// `late.due`.
    #[display("`late.due`")]
    Course,
}

/// No assignment is selected, and those of an exercise disagree on its due date.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("the due date of {exercise} differs between the assignments `{}`; choose one with `--assignment`", .assignments.join("`, `"))]
pub struct AmbiguousDueDate {
    /// The exercise.
    pub exercise: ExerciseId,
    /// The names of its assignments that have dates.
    pub assignments: Vec<String>,
}

impl CourseRules {
    /// Returns the dates of `exercise` in the named assignment, which no other assignment affects.
    ///
    /// Without a name, returns the earliest release and the latest due date among the exercise's
    /// assignments that have dates. See [`CourseRules::require_one_due_date`].
    pub fn dates(&self, assignment: Option<&str>, exercise: &ExerciseId) -> Dates {
        if let Some(name) = assignment {
            return self.dates_in(self.assignment(name), exercise);
        }
        let all: Vec<Dates> = self
            .dated(exercise)
            .map(|it| self.dates_in(Some(it), exercise))
            .collect();
        let release = all.iter().min_by_key(|dates| time(&dates.release));
        match release.zip(all.iter().max_by_key(|dates| time(&dates.due))) {
            Some((first, last)) => Dates {
                release: first.release.clone(),
                due: last.due.clone(),
            },
            None => self.dates_in(None, exercise),
        }
    }

    /// Returns the due date of `exercise` in the selected assignment.
    pub fn due(&self, exercise: &ExerciseId) -> Option<Timestamp> {
        time(
            &self
                .dates(self.selected_assignment.as_deref(), exercise)
                .due,
        )
    }

    /// Like [`CourseRules::due`], for a student in `section`.
    pub fn section_due(&self, section: &str, exercise: &ExerciseId) -> Option<Timestamp> {
        let own = self
            .due_assignment(exercise)
            .and_then(|it| it.section_due(section));
        own.or_else(|| self.due(exercise))
    }

    /// Returns the assignment that sets the due date of `exercise`, if one does.
    pub fn due_assignment(&self, exercise: &ExerciseId) -> Option<&Assignment> {
        match self
            .dates(self.selected_assignment.as_deref(), exercise)
            .due?
            .origin
        {
            Origin::Assignment(name) => self.assignment(&name),
            Origin::Exercise | Origin::Course => None,
        }
    }

    /// Returns whether `exercise` is released at `now`, when no assignment is selected.
    pub fn is_released(&self, exercise: &ExerciseId, now: Timestamp) -> bool {
        time(&self.dates(None, exercise).release).is_none_or(|release| release <= now)
    }

    /// Returns the end of the grace period of `exercise`, if its hidden results are withheld at
    /// `now`. All sections wait for the latest.
    pub fn withheld_until(&self, exercise: &ExerciseId, now: Timestamp) -> Option<Timestamp> {
        let grace = SignedDuration::from_mins(self.late.grace_minutes.into());
        let sections = self
            .due_assignment(exercise)
            .into_iter()
            .flat_map(|it| it.sections.values());
        let due = sections.copied().fold(self.due(exercise)?, Timestamp::max);
        let end = due.checked_add(grace).unwrap_or(Timestamp::MAX);
        (self.hidden_results == HiddenResults::AfterDue && now <= end).then_some(end)
    }

    /// Checks that the lateness of `exercise` can be assessed without guessing its assignment.
    pub fn require_one_due_date(&self, exercise: &ExerciseId) -> Result<(), AmbiguousDueDate> {
        let due = self.due(exercise);
        let sections = self.due_assignment(exercise).map(|it| &it.sections);
        let agrees = |assignment: &Assignment| {
            time(&self.dates_in(Some(assignment), exercise).due) == due
                && sections.is_none_or(|it| *it == assignment.sections)
        };
        if self.selected_assignment.is_some() || self.dated(exercise).all(agrees) {
            return Ok(());
        }
        Err(AmbiguousDueDate {
            exercise: exercise.clone(),
            assignments: self.dated(exercise).map(|it| it.name.clone()).collect(),
        })
    }

    fn dates_in(&self, assignment: Option<&Assignment>, exercise: &ExerciseId) -> Dates {
        let dated = |time: Option<Timestamp>, origin| {
            Some(Dated {
                time: time?,
                origin,
            })
        };
        let own = |time| dated(time, Origin::Assignment(assignment?.name.clone()));
        Dates {
            release: own(assignment.and_then(|it| it.release)),
            due: dated(self.late.exercises.get(exercise).copied(), Origin::Exercise)
                .or_else(|| own(assignment?.due))
                .or_else(|| dated(self.late.due, Origin::Course)),
        }
    }

    /// Returns the assignments of `exercise` that set a date. The others only group exercises.
    fn dated(&self, exercise: &ExerciseId) -> impl Iterator<Item = &Assignment> {
        let all = self.assignments.iter();
        all.filter(move |it| it.release.or(it.due).is_some() && it.exercises.contains(exercise))
    }
}

impl Assignment {
    /// Returns the due date of `section`, if it has its own. Case does not matter.
    pub fn section_due(&self, section: &str) -> Option<Timestamp> {
        let mut sections = self.sections.iter();
        sections
            .find_map(|(name, due)| (name.to_lowercase() == section.to_lowercase()).then_some(*due))
    }
}

fn time(date: &Option<Dated>) -> Option<Timestamp> {
    date.as_ref().map(|date| date.time)
}
