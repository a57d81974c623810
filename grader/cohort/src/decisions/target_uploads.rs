//! Finds the uploads that a decision is for: from what its author could have seen when the
//! decision is new, and from its [judgement](crate::class::judgement) afterwards.

use crate::class::judgement::with_attempt;
use crate::uploads::work::{self, NO_UPLOAD};
use crate::{ClassState, Student};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

impl ClassState {
    /// Returns the versions of the uploads that a decision about `student` is for. `name` is the
    /// key of the decision's judgement, such as `ada ex00 +5`. `attempt` is the attempt number that
    /// the decision gives, if any.
    ///
    /// The list is empty if the work is not known, or if the number now stands for another upload
    /// than the author meant, as after a move to another team.
    pub(crate) fn judged_versions(
        &self,
        name: &str,
        attempt: Option<usize>,
        student: &Student,
    ) -> Vec<String> {
        let Some(judgement) = self.judgements.get(&with_attempt(name, attempt)) else {
            return Vec::new();
        };
        let mut versions = judgement.versions.clone();
        let Some(number) = attempt else {
            return versions;
        };

        // Check that the attempt with this number is still one of the uploads that the author
        // meant.
        let Some(named_attempt) = student.attempts.get(number - 1) else {
            return Vec::new();
        };
        let upload = self.upload_of(named_attempt);
        if !versions.iter().any(|version| upload.has_version(version)) {
            return Vec::new();
        }

        // The number means the whole attempt, including an exercise that was read later.
        versions.push(upload.version());
        versions
    }

    /// Returns the version of the student's attempt with this `number`, which counts from 1.
    /// Without a number, returns [`NO_UPLOAD`].
    pub(crate) fn version_of(&self, student: &Student, number: Option<usize>) -> String {
        match number {
            Some(number) => self.upload_of(student.attempt(number)).version(),
            None => NO_UPLOAD.to_owned(),
        }
    }

    /// Returns the version of the student's last upload, or [`NO_UPLOAD`].
    pub(crate) fn last_version(&self, student: &Student) -> String {
        let last = self.attempt_versions(student).pop();
        last.unwrap_or_else(|| NO_UPLOAD.to_owned())
    }

    /// Returns the versions of the student's attempts, in the order of their numbers.
    pub(crate) fn attempt_versions(&self, student: &Student) -> Vec<String> {
        let uploads = student
            .attempts
            .iter()
            .map(|attempt| self.upload_of(attempt));
        uploads.map(|upload| upload.version()).collect()
    }
}

/// Names the work that a decision was made for, such as `attempt 2`, in a message which says that
/// the decision waits.
///
/// `number` is the number of the student's attempt with that work, if there is one. `was_absent`
/// says whether the decision was made without any upload. `counted_number` is the number of the
/// attempt that counts, whose files differ from that work.
pub(crate) fn name_work(
    number: Option<usize>,
    was_absent: bool,
    counted_number: Option<usize>,
) -> Message {
    match number {
        Some(number) if Some(number) == counted_number => {
            msg!("remark-attempt-before-change", number = number.to_string())
        }
        Some(number) => msg!("remark-attempt", number = number.to_string()),
        None if was_absent => msg!("remark-absentee"),
        None => msg!("remark-another-upload"),
    }
}

/// The class as the author of a new decision could have seen it.
#[derive(Clone, Copy)]
pub(crate) struct View<'a> {
    /// The state of the class whose outputs the author of the decision could see. Before the
    /// class's first run, this state has no marks.
    pub(crate) seen: &'a ClassState,
    /// The state that this run is building, whose new uploads nobody has seen yet.
    pub(crate) now: &'a ClassState,
}

impl<'a> View<'a> {
    /// Returns the version of the upload that counted for `student` in the state that the
    /// decision's author saw.
    pub(crate) fn counted_version(self, student: &Student) -> String {
        if let Some(outcome) = self.seen.marks.get(&student.id)
            && !outcome.upload.is_empty()
        {
            return work::join_keys(&outcome.upload, &outcome.other_files);
        }

        let last_attempt = self.attempt_versions(student).pop();
        last_attempt.unwrap_or_else(|| NO_UPLOAD.to_owned())
    }

    /// Returns the versions of the attempts that `student` had in the state that the decision's
    /// author saw, in the order of their numbers.
    pub(crate) fn attempt_versions(self, student: &Student) -> Vec<String> {
        if let Some(outcome) = self.seen.marks.get(&student.id)
            && let Some(seen_student) = self.find_seen(student)
        {
            // A run that was stopped may have added attempts that no output shows.
            let mut versions = self.seen.attempt_versions(seen_student);
            versions.truncate(outcome.attempts);
            return versions;
        }

        // A decision that comes with the first download is about that download.
        let mut versions = self.now.attempt_versions(student);
        if self.seen.marks.is_empty() {
            return versions;
        }

        // The student is new, or has a new ID. The class may have shown their uploads before.
        let seen_uploads = &self.seen.uploads;
        versions.retain(|version| seen_uploads.iter().any(|seen| seen.version() == *version));
        versions
    }

    /// Returns the version of the upload that the author of a decision means by attempt `number` of
    /// `student`.
    ///
    /// An attempt that arrives only with this run cannot be meant.
    pub(crate) fn numbered_version(self, student: &Student, number: usize) -> Option<String> {
        self.attempt_versions(student).into_iter().nth(number - 1)
    }

    /// Returns the version of the upload that a `[[choice]]` in `adjustments.toml` selects as
    /// attempt `number`. That is the attempt which the instructor saw under this number. If there
    /// was none, it may be an attempt that arrives with this run.
    pub(crate) fn chosen_version(self, student: &Student, number: usize) -> Option<String> {
        let seen_version = self.numbered_version(student, number);
        let current_versions = self.now.attempt_versions(student);
        seen_version.or(current_versions.into_iter().nth(number - 1))
    }

    /// Returns the members that `team` had in the state that the decision's author saw. For a new
    /// team, returns the present members.
    pub(crate) fn members(self, team: &str) -> Vec<&'a Student> {
        let is_member = |student: &&Student| student.team == team;

        let seen_members: Vec<&Student> = self.seen.everyone().filter(is_member).collect();
        if seen_members.is_empty() {
            return self.now.everyone().filter(is_member).collect();
        }
        seen_members
    }

    /// Returns whether `student` is in a team that they were not in when the author saw the class.
    pub(crate) fn has_joined_team(self, student: &Student) -> bool {
        let seen_student = self.find_seen(student);
        let was_member = seen_student.is_some_and(|seen| seen.team == student.team);
        !student.team.is_empty() && !was_member
    }

    /// Returns the student with the same ID in the state that the decision's author saw.
    fn find_seen(self, student: &Student) -> Option<&'a Student> {
        let students = &self.seen.students;
        match students.binary_search_by(|seen| seen.id.cmp(&student.id)) {
            Ok(index) => Some(&students[index]),
            Err(_) => self.seen.removed.iter().find(|seen| seen.id == student.id),
        }
    }
}
