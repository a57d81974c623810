//! Resolves the dates of `course.toml`: its late policy and its assignments.

use std::collections::BTreeMap;

use jiff::Timestamp;
use jiff::tz::TimeZone;

use super::{AssignmentTable, LateTable, MAX_DAYS, MAX_GRACE_MINUTES, repositories};
use crate::config::dates::{Bound, DateValue};
use crate::config::percentages::PercentageReader;
use crate::config::source::{Source, suggest};
use moulinette_model::ids::ExerciseId;
use moulinette_model::rules::{Assignment, CourseRules, DeductFrom, HiddenResults, LatePolicy};

/// Turns the dates of `course.toml` into timestamps, and checks that the file's exercise IDs exist.
/// An invalid date is reported, and left out.
pub(super) struct Resolver<'a, 's> {
    pub(super) source: &'a mut Source<'s>,
    /// The IDs of the course's exercises.
    pub(super) known: &'a [String],
    /// The course's `time_zone`.
    pub(super) zone: Option<TimeZone>,
}

impl Resolver<'_, '_> {
    /// Requires the course to have the exercise `id`, which is written at `path`.
    pub(super) fn require_exercise(&mut self, path: &str, id: &ExerciseId) {
        if !self.known.iter().any(|name| name == id.as_str()) {
            let message = format!("the course has no exercise `{id}`");
            let remedy = suggest(id.as_str(), self.known, "correct or remove it");
            self.source.report(path, message, &remedy);
        }
    }

    /// Requires the course to have all `exercises` of the assignment with the index `assignment`.
    pub(super) fn require_exercises(&mut self, assignment: usize, exercises: &[ExerciseId]) {
        for (index, id) in exercises.iter().enumerate() {
            self.require_exercise(&format!("assignment.{assignment}.exercises.{index}"), id);
        }
    }

    /// Requires the `due` date at `path` to be after the `release` of the assignment `name`.
    fn require_order(
        &mut self,
        path: &str,
        name: &str,
        release: Option<Timestamp>,
        due: Option<Timestamp>,
    ) {
        if let Some(release) = release
            && let Some(due) = due
            && due <= release
        {
            let message = format!(
                "with this date, work of assignment `{name}` is due at or before its release"
            );
            self.source
                .report(path, message, "correct this date or `release`");
        }
    }

    /// Validates the due dates in `rules`:
    ///
    /// - A due date that an assignment inherits from the table `[late]` must be after the
    ///   assignment's release.
    /// - If `hidden_results` withholds results until the due date, some exercise must have a due
    ///   date.
    pub(super) fn check_dates(&mut self, rules: &CourseRules) {
        for assignment in &rules.assignments {
            if assignment.due.is_none() {
                self.require_order(
                    "late.due",
                    &assignment.name,
                    assignment.release,
                    rules.late.due,
                );
            }
        }

        if rules.hidden_results == HiddenResults::AfterDue
            && rules.exercises.iter().all(|id| rules.due(id).is_none())
            && !rules.assignments.iter().any(Assignment::takes_moodle_due)
        {
            let remedy = "set `due` in `[late]` or in an `[[assignment]]`";
            self.source
                .report("hidden_results", "nothing has a due date", remedy);
        }
    }

    /// Returns the instant of the date `value`, whose TOML key is `path`. `bound` says whether a
    /// date without a time means the start or the end of its day. Returns `None` if the date is
    /// absent, or after reporting that it is invalid.
    fn resolve_date(
        &mut self,
        path: &str,
        value: Option<DateValue>,
        bound: Bound,
    ) -> Option<Timestamp> {
        value?.resolve(path, bound, self.zone.as_ref(), self.source)
    }

    /// Like [`Self::resolve_date`]. A due date without a time lasts until the end of its day.
    fn resolve_due(&mut self, path: &str, value: Option<DateValue>) -> Option<Timestamp> {
        self.resolve_date(path, value, Bound::End)
    }

    /// Validates the late policy at `path`, such as the table `[late]`, and returns the policy with
    /// its dates as timestamps. Problems are reported to `self.source`, each under the dotted path
    /// of its TOML key.
    pub(super) fn resolve_late(
        &mut self,
        path: &str,
        table: LateTable,
        percentages: PercentageReader,
    ) -> LatePolicy {
        let key = |name: &str| format!("{path}.{name}");
        let source = &mut *self.source;
        source.require_range(
            &key("grace_minutes"),
            table.grace_minutes,
            0..=MAX_GRACE_MINUTES,
        );
        if let Some(days) = table.max_days {
            source.require_range(&key("max_days"), days, 0..=MAX_DAYS);
        }

        if table.percent_per_day.is_some() && table.points_per_day.is_some() {
            let message = "late work would lose both points and a percentage";
            source.report(&key("points_per_day"), message, "remove `percent_per_day`");
        }
        if table.deduct_from == DeductFrom::Mark && table.points_per_day.is_none() {
            let message = "`deduct_from` needs `points_per_day`";
            let remedy = "set `points_per_day`, or remove `deduct_from`";
            source.report(&key("deduct_from"), message, remedy);
        }

        let points_per_day =
            percentages.read_points(&key("points_per_day"), table.points_per_day, source);
        let percent_per_day =
            percentages.read_rate(&key("percent_per_day"), table.percent_per_day, source);
        let floor = percentages.read_rate(&key("floor"), table.floor, source);

        LatePolicy {
            personal_dues: BTreeMap::new(),
            grace_minutes: table.grace_minutes,
            percent_per_day,
            points_per_day,
            deduct_from: table.deduct_from,
            max_days: table.max_days.unwrap_or(u32::MAX),
            floor,
            due: self.resolve_due(&key("due"), table.due),
        }
    }

    /// Validates the `[[assignment]]` with this `index` in `course.toml`, and returns the
    /// assignment with its dates as timestamps. Problems are reported to `self.source`, each under
    /// the dotted path of its TOML key.
    pub(super) fn resolve_assignment(
        &mut self,
        index: usize,
        table: AssignmentTable,
        percentages: PercentageReader,
    ) -> Assignment {
        let path = format!("assignment.{index}");
        let reference = repositories::resolve_reference(&table, &path, self.source);
        repositories::validate_pattern(&table, &path, self.source);

        validate_assignment(&table, &path, self.source);

        // A release date without a time means the start of its day.
        let release = self.resolve_date(&format!("{path}.release"), table.release, Bound::Start);

        let due_path = format!("{path}.due");
        let due = self.resolve_due(&due_path, table.due);
        self.require_order(&due_path, &table.name, release, due);

        // Only an assignment with a date must name existing exercises here. An assignment without
        // dates is checked when it is selected, and by the command `rubric check`. So a course that
        // was cut down to a few exercises can keep its course.toml.
        if release.is_some() || due.is_some() {
            self.require_exercises(index, &table.exercises);
        }

        let late_path = format!("{path}.late");
        if table.late.as_ref().is_some_and(LateTable::says_nothing) {
            let message = "this policy does not say whether late work counts";
            let remedy =
                "write `max_days = 0` if it scores 0, or `percent_per_day = 0` if it loses nothing";
            self.source.report(&late_path, message, remedy);
        }
        let late = table
            .late
            .map(|it| self.resolve_late(&late_path, it, percentages));
        if late.as_ref().is_some_and(|late| late.due.is_some()) {
            let message = "an assignment's late policy has no date";
            let remedy = "write `due` beside the assignment's `name`";
            self.source
                .report(&format!("{late_path}.due"), message, remedy);
        }

        Assignment {
            reference,
            repository: table.repository,
            late,
            weight: table.weight,
            name: table.name,
            exercises: table.exercises,
            tests: table.tests,
            release,
            due,
            moodle: table.moodle,
        }
    }
}

/// Requires an assignment to have a name and distinct exercises, and to select `tests` only of its
/// own exercises.
///
/// `table` is an `[[assignment]]` of `course.toml`. Problems are reported to `source` under `path`,
/// the table's dotted key, such as `assignment.0`.
fn validate_assignment(table: &AssignmentTable, path: &str, source: &mut Source<'_>) {
    source.require_line(&format!("{path}.name"), &table.name);

    source.require_unique(&format!("{path}.exercises.*"), &table.exercises);
    if table.exercises.is_empty() {
        source.report(
            &format!("{path}.exercises"),
            "the assignment has no exercise",
            "list at least one",
        );
    }

    for (id, entries) in &table.tests {
        let path = format!("{path}.tests.{id}");
        if !table.exercises.contains(id) {
            let message = format!("the assignment has no exercise `{id}`");
            let remedy = suggest(id.as_str(), &table.exercises, "add it to `exercises`");
            source.report(&path, message, &remedy);
        } else if entries.is_empty() {
            let remedy = "name a file or a module, or remove the key to count all tests";
            source.report(&path, "the list selects no test", remedy);
        }
    }
}

impl LateTable {
    /// Returns whether the table has neither a deduction nor a last day.
    fn says_nothing(&self) -> bool {
        self.percent_per_day.is_none() && self.points_per_day.is_none() && self.max_days.is_none()
    }
}
