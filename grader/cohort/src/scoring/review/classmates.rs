//! The ways in which the rest of a class affects the remarks on one student.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use super::returned::Returns;
use super::{absence, attempt, review_team, time};
use crate::disk::storage;
use crate::scoring::entry::Scorer;
use crate::{ClassState, Student, StudentId};
use moulinette_model::rules::CourseRules;

/// The facts about a whole class that the review of each student needs.
pub(crate) struct Classmates<'a> {
    /// The members of each team, sorted by ID.
    teams: BTreeMap<&'a str, Vec<&'a Student>>,
    /// Whether the class has an upload that may be an absentee's.
    pub(super) has_unmatched_upload: bool,
    /// The students in whose groups nobody has work.
    pub(super) in_absent_groups: BTreeSet<&'a StudentId>,
    /// The time at which the newest download was made.
    pub(super) newest_download: Option<Timestamp>,
    /// Whether any attempt has a submission time.
    pub(super) has_times: bool,
    /// The earliest time that a zip of Moodle's gives to the files of an upload.
    pub(super) first_files_time: Option<Timestamp>,
    pub(super) returns: Returns<'a>,
}

impl<'a> Classmates<'a> {
    pub(crate) fn new(state: &'a ClassState, rules: &CourseRules) -> Self {
        let mut teams: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for student in state.students.iter().filter(|it| !it.team.is_empty()) {
            teams
                .entry(student.team.as_str())
                .or_default()
                .push(student);
        }

        let mut attempts = state.students.iter().flat_map(|student| &student.attempts);
        let local_times = state
            .uploads
            .iter()
            .filter_map(|upload| upload.found.files_time);
        let files_times = local_times.filter_map(|time| rules.time_zone.to_timestamp(time).ok());
        Self {
            teams,
            has_unmatched_upload: absence::has_unmatched_upload(state),
            in_absent_groups: absence::list_absent_groups(state),
            newest_download: state.facts.time_of_newest_download(),
            has_times: attempts.any(|attempt| attempt.submitted_at.is_some()),
            first_files_time: files_times.min(),
            returns: Returns::new(state),
        }
    }

    /// Returns the members of the team of `student`, or nobody if the student has no team.
    pub(crate) fn team_of(&self, student: &Student) -> &[&'a Student] {
        self.teams
            .get(student.team.as_str())
            .map_or(&[], Vec::as_slice)
    }
}

/// Returns a digest of all that the review of `student` learns from other students, and from the
/// contents of the latest download. A rule that looks at either must be called here.
pub(crate) fn digest_influence(scorer: &Scorer<'_>, student: &Student) -> String {
    let mut of_absentee = None;
    if student.last_attempt().is_none() {
        let end = absence::find_end_of_late_period(scorer, student);
        let has_looked = end.map(|end| absence::has_download_after(scorer, end));
        let may_have_work = absence::suggests_missing_work(scorer, student);
        of_absentee = Some((may_have_work, end, has_looked));
    }

    let mut of_attempts = Vec::new();
    for (number, attempt) in (1..).zip(&student.attempts) {
        of_attempts.push((
            attempt::review_choice(scorer, student, number).map(|it| it.remark),
            time::find_later_files(scorer, student, attempt),
            attempt.submitted_at.is_none() && scorer.classmates.has_times,
        ));
    }

    let former_member = review_team(scorer, student);
    let returns = scorer.classmates.returns.list_for(student);
    storage::digest_json(&(former_member, of_absentee, of_attempts, returns))
}
