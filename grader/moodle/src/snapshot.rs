//! The assignment's students and their latest attempts, as Moodle last showed them.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use jiff::{SignedDuration, Timestamp};

use crate::answers::{self, Flags, GradeItem, Person, Submission};
use crate::record::{self, Grades, OVERLAP, RELEASED, Record};
use crate::{Connection, SyncError};
use moulinette_cohort::class::synced::Participant;
use moulinette_cohort::export::ShownGrade;
use moulinette_cohort::{MoodlePenalty, Stage, Stamp};
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

/// The owner of the work of all students who are in no group, or in several.
pub(crate) const DEFAULT_GROUP: &str = "group-0";

/// The lists of one assignment. Students are given by Moodle's ID of the user, and the owners of
/// attempts as in [`Stamp::owner`].
#[derive(Debug, Default)]
pub(crate) struct Snapshot {
    pub(crate) people: BTreeMap<u64, Person>,
    /// The students of each owner.
    pub(crate) members: BTreeMap<String, Vec<u64>>,
    /// The latest attempt of each owner.
    pub(crate) submissions: BTreeMap<String, Submission>,
    /// The earlier attempts of each owner. They take a request each, and no longer change, so they
    /// pass from one snapshot to the next.
    pub(crate) closed_attempts: BTreeMap<String, ClosedAttempts>,
    /// The students who had a grade, on any attempt, when everything was last read.
    pub(crate) graded_users: BTreeSet<u64>,
    pub(crate) flags: BTreeMap<u64, Flags>,
    pub(crate) grades: Grades,
    /// The entries of the gradebook, as far as they could be read.
    pub(crate) gradebook: BTreeMap<u64, GradeItem>,
    /// The due dates with overrides, or the reasons why they cannot be read. They take a request
    /// each, so only those that can matter are read.
    pub(crate) due_dates: BTreeMap<u64, Result<i64, Message>>,
    has_groups: bool,
    /// The time from which the next poll lists changes.
    pub(crate) since: i64,
}

/// The attempts of one owner that precede the latest attempt.
#[derive(Debug)]
pub(crate) struct ClosedAttempts {
    count: u32,
    last_submitted: Option<Submission>,
}

impl ClosedAttempts {
    /// Describes the attempts before `latest`, given `all` attempts of a student, oldest first.
    /// Returns `None` if the student no longer belongs to the owner of `latest`.
    pub(crate) fn before(latest: &Submission, all: &[Submission]) -> Option<Self> {
        if all.last()?.owner() != latest.owner() {
            return None;
        }

        let count = latest.attemptnumber;
        let mut closed = all.iter().filter(|it| it.attemptnumber < count);
        let last_submitted = closed.rfind(|it| it.stage() == Stage::Submitted).cloned();
        Some(Self {
            count,
            last_submitted,
        })
    }
}

impl Snapshot {
    /// Reads all lists but the gradebook.
    pub(crate) fn read(moodle: &mut Connection) -> Result<Self, SyncError> {
        moodle.refresh()?;
        let mut snapshot = Self {
            has_groups: moodle.settings.has_groups(),
            ..Self::default()
        };

        // The students are listed last, so that every upload has its author.
        snapshot.poll(moodle)?;
        snapshot.grades.refresh(moodle)?;
        snapshot.flags = moodle.client.list_flags(moodle.settings.id)?;
        snapshot.people = list_people(moodle)?;

        for person in snapshot.people.values() {
            let owner = owner_of(person, snapshot.has_groups);
            snapshot.members.entry(owner).or_default().push(person.id);
        }
        Ok(snapshot)
    }

    /// Reads as much of the gradebook as one request gives.
    ///
    /// The whole list can be too much for a large site, and has only one of several separate
    /// groups. [`Self::read_grade`] reads the missing entries one by one.
    pub(crate) fn read_gradebook(&mut self, moodle: &Connection) {
        let gradebook = moodle.client.read_gradebook(&moodle.settings, 0);
        self.gradebook = gradebook.unwrap_or_default();
    }

    /// Asks with one request which attempts have changed. Returns their owners.
    pub(crate) fn poll(&mut self, moodle: &Connection) -> Result<BTreeSet<String>, SyncError> {
        let asked_at = moodle.client.time();
        let listed = moodle
            .client
            .list_submissions(moodle.settings.id, self.since)?;
        self.finish_poll(asked_at);

        let mut owners = BTreeSet::new();
        for submission in listed {
            if self.is_news(&submission) {
                let owner = submission.owner();
                self.submissions.insert(owner.clone(), submission);
                owners.insert(owner);
            }
        }
        Ok(owners)
    }

    /// Returns whether `submission` is work that the snapshot lacks.
    pub(crate) fn is_news(&self, submission: &Submission) -> bool {
        // The members of a group have entries of their own, which hold nothing.
        let is_work = self.has_groups == (submission.userid == 0);
        is_work && self.submissions.get(&submission.owner()) != Some(submission)
    }

    /// Takes note that all changes before the time `asked_at` are known.
    pub(crate) fn finish_poll(&mut self, asked_at: i64) {
        self.since = self.since.max(asked_at - OVERLAP);
    }

    /// Returns the owner of the work of `user`.
    pub(crate) fn owner(&self, user: u64) -> String {
        owner_of(&self.people[&user], self.has_groups)
    }

    /// Returns the latest attempt of `user`, or of their group.
    pub(crate) fn submission(&self, user: u64) -> Option<&Submission> {
        self.submissions.get(&self.owner(user))
    }

    /// Returns the number of the latest attempt of `user`, from 0.
    pub(crate) fn attempt(&self, user: u64) -> u32 {
        self.submission(user).map_or(0, |it| it.attemptnumber)
    }

    /// Returns the status of the latest attempt of `user`.
    pub(crate) fn stage(&self, user: u64) -> Stage {
        let submission = self.submission(user);
        submission.map_or(Stage::Missing, Submission::stage)
    }

    /// Returns whether `owner` has closed attempts that have not been looked at.
    pub(crate) fn has_unread_attempts(&self, owner: &str) -> bool {
        let count = self.submissions.get(owner).map_or(0, |it| it.attemptnumber);
        let read_count = self.closed_attempts.get(owner).map_or(0, |it| it.count);
        count > 0 && count != read_count
    }

    /// Returns the last closed attempt of `user` that still holds a submitted upload.
    fn last_closed_upload(&self, user: u64) -> Option<&Submission> {
        let closed = self.closed_attempts.get(&self.owner(user))?;
        closed.last_submitted.as_ref()
    }

    /// Returns the end of the extension of `user`, or 0.
    pub(crate) fn extension(&self, user: u64) -> i64 {
        self.flags.get(&user).map_or(0, |it| it.extensionduedate)
    }

    pub(crate) fn workflow_state(&self, user: u64) -> &str {
        let flags = self.flags.get(&user);
        flags
            .and_then(|it| it.workflowstate.as_deref())
            .unwrap_or_default()
    }

    /// Returns the grade that counts for `user`, and reads whatever the lists lack for that.
    pub(crate) fn read_grade(
        &mut self,
        moodle: &Connection,
        user: u64,
    ) -> Result<ShownGrade, SyncError> {
        let attempt = self.attempt(user);
        let is_released =
            moodle.settings.markingworkflow == 0 || self.workflow_state(user) == RELEASED;
        let entry = match self.gradebook.entry(user) {
            Entry::Occupied(entry) => entry.into_mut(),
            Entry::Vacant(entry) => entry.insert(moodle.read_entry(user)?),
        };

        let shown = record::show_grade(
            moodle,
            user,
            self.grades.get(user, attempt),
            entry,
            is_released,
        );
        let may_be_unlisted = attempt > 0 || entry.graderaw.is_some();
        if shown.grade.is_some() || !may_be_unlisted {
            return Ok(shown);
        }

        // The list lacks earlier attempts, and students who joined a group after its upload.
        let record = Record::read_status(moodle, &self.grades, user)?;
        Ok(record.shown_grade(moodle, entry))
    }

    /// Describes all students, by user. `course_dates` are the course's due dates, earliest first.
    pub(crate) fn participants(
        &self,
        moodle: &Connection,
        course_dates: &[i64],
    ) -> BTreeMap<u64, Participant> {
        // Two groups may have one name, but two teams must not.
        let mut groups_by_name: BTreeMap<&str, BTreeSet<u64>> = BTreeMap::new();
        for person in self.people.values() {
            let groups = groups_by_name.entry(&person.groupname).or_default();
            groups.insert(person.groupid);
        }

        let mut participants: BTreeMap<u64, Participant> = BTreeMap::new();
        for (&user, person) in &self.people {
            let mut participant = Participant {
                user,
                owner: self.owner(user),
                stage: self.stage(user),
                has_grade: self.graded_users.contains(&user),
                ..Participant::default()
            };

            if moodle.settings.is_blind() {
                participant.anonymous_number = Some(person.recordid.unsigned_abs());
            } else {
                participant.name.clone_from(&person.fullname);
                participant.email.clone_from(&person.email);
            }

            if self.has_groups && person.groupid != 0 {
                let name = &person.groupname;
                let is_unique = !name.is_empty() && groups_by_name[name.as_str()].len() == 1;
                participant.team = if is_unique {
                    name.clone()
                } else {
                    format!("{name} ({})", participant.owner)
                };
            }

            self.add_dates(&mut participant, moodle.settings.duedate, course_dates);
            participant.grading_obstacle = self.find_grading_obstacle(moodle, user);
            participant.penalty = self.find_penalty(moodle, user);

            // A draft is handed in when it is submitted, however old its files are.
            participant.has_early_files &= moodle.settings.submissiondrafts == 0;
            participants.insert(user, participant);
        }

        // Moodle does not say which member of a group has uploaded.
        for members in self.members.values() {
            let last_due = members
                .iter()
                .filter_map(|user| participants[user].last_due)
                .max();
            for &user in members {
                participants.entry(user).or_default().last_due = last_due;
            }
        }
        participants
    }

    /// Sets the due date and the delay of `participant`. `general_due` is the assignment's due date
    /// in Moodle.
    fn add_dates(&self, participant: &mut Participant, general_due: i64, course_dates: &[i64]) {
        let user = participant.user;
        let due = self.due_date(user, general_due);
        if let Some(Err(reason)) = self.due_dates.get(&user) {
            participant.doubt = Some(reason.clone());
        }

        let last_due = due.max(course_dates.last().copied().unwrap_or(0));
        if last_due != 0 {
            participant.last_due = Timestamp::from_second(last_due).ok();
        }

        // Moodle has one date for all exercises. Unless that date is the student's own, it must not
        // replace the earlier dates of some exercises.
        let course_due = if due > general_due {
            course_dates.first()
        } else {
            course_dates.last()
        };
        if course_due.is_some_and(|&course_due| due > course_due) {
            participant.due = Timestamp::from_second(due).ok();
        }

        // An unused attempt has the time of its opening, which says nothing about the work.
        let work = match participant.stage {
            Stage::Reopened => self.last_closed_upload(user),
            _ => self.submission(user),
        };
        if let Some(submission) = work
            && due != 0
            && submission.timemodified > due
        {
            participant.delay = Some(SignedDuration::from_secs(submission.timemodified - due));

            let files = answers::files_of(&submission.plugins);
            let newest = files.map(|file| file.timemodified).max();
            participant.has_early_files = newest.is_some_and(|time| time <= due);
        }
    }

    /// Returns the due date of `user` in Moodle, with any extension and known override, or 0.
    fn due_date(&self, user: u64, general_due: i64) -> i64 {
        let due = match self.due_dates.get(&user) {
            Some(Ok(due)) => *due,
            _ => general_due,
        };
        due.max(self.extension(user))
    }

    /// Returns the facts of Moodle's own late penalty, if `user` may get that penalty.
    fn find_penalty(&self, moodle: &Connection, user: u64) -> Option<MoodlePenalty> {
        if !moodle.settings.has_penalty() {
            return None;
        }

        // The penalty goes by the time of the attempt that gets the grade, even without an upload.
        let saved_at = self.submission(user)?.timemodified;
        let general_due = moodle.settings.duedate;
        let is_late = saved_at > self.due_date(user, general_due);

        // An extension does not lift a penalty that was deducted earlier.
        let may_be_deducted = is_late || saved_at > general_due;
        may_be_deducted.then(|| MoodlePenalty {
            late_save: Timestamp::from_second(saved_at).ok().filter(|_| is_late),
            has_grade: self.graded_users.contains(&user),
        })
    }

    /// Returns the reason why an unused new attempt of `user` must not get the grade of earlier
    /// work. No other attempt can get that grade, because the gradebook follows only the latest.
    fn find_grading_obstacle(&self, moodle: &Connection, user: u64) -> Option<Message> {
        let latest = self.submission(user)?;
        if latest.stage() != Stage::Reopened {
            return None;
        }

        moodle
            .settings
            .reopens_after(latest.attemptnumber)
            .then(|| msg!("remark-unused-attempt"))
    }

    /// Returns the reason why the uploads that the class has for `user` may not be the work that
    /// Moodle shows. `stored` has the stamps of these uploads.
    pub(crate) fn find_doubt(&self, user: u64, stored: &[&Stamp]) -> Option<Message> {
        let stage = self.stage(user);
        if self.owner(user) == DEFAULT_GROUP {
            let has_work = stage != Stage::Missing;
            return has_work.then(|| msg!("remark-no-group"));
        }

        if self.has_unread_attempts(&self.owner(user)) {
            return Some(msg!("remark-unfetched-attempts"));
        }

        let stamp = self.submission(user).and_then(Submission::stamp);
        let has_this_upload = stamp.is_some_and(|stamp| stored.contains(&&stamp));
        match stage {
            Stage::Submitted if !has_this_upload => Some(msg!("remark-unfetched-upload")),
            Stage::Unsubmitted if stored.is_empty() => Some(msg!("remark-never-submitted")),
            _ if self.is_last_upload_removed(user, stored) => Some(msg!("remark-removed-upload")),
            _ => None,
        }
    }

    /// Returns whether Moodle has lost the last of the `stored` uploads of `user`, and nothing has
    /// taken the place of that upload. Opening a new attempt does not change the answer.
    fn is_last_upload_removed(&self, user: u64, stored: &[&Stamp]) -> bool {
        let last_stored = stored.iter().map(|stamp| stamp.attempt).max();
        let is_of_latest_attempt = last_stored >= Some(self.attempt(user));
        let last_kept = self.last_closed_upload(user).map(|it| it.attemptnumber);

        match self.stage(user) {
            Stage::Submitted => false,
            stage if is_of_latest_attempt => matches!(stage, Stage::Missing | Stage::Reopened),
            _ => last_stored > last_kept,
        }
    }
}

/// Returns the students, by user. Under blind marking, all of them have a participant number.
fn list_people(moodle: &Connection) -> Result<BTreeMap<u64, Person>, SyncError> {
    let is_identified = |person: &Person| !moodle.settings.is_blind() || person.recordid > 0;
    let people = moodle.client.list_people(moodle.settings.id)?;
    if people.values().all(is_identified) {
        return Ok(people);
    }

    // Moodle numbers a new student while it makes the list, so only the next list has the number.
    let mut people = moodle.client.list_people(moodle.settings.id)?;
    people.retain(|_, person| is_identified(person));
    Ok(people)
}

fn owner_of(person: &Person, has_groups: bool) -> String {
    let user = if has_groups { 0 } else { person.id };
    answers::name_owner(user, person.groupid)
}
