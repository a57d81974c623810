//! Decides whether work is *closed*: nobody can upload it again, now or later, unless a teacher
//! takes back a decision. Only closed work gets a final report, so any doubt counts as open.
//!
//! Moodle's own answer, `caneditowner`, is not enough. That field ignores the student's overrides,
//! and is also false before the assignment opens and while submissions are turned off.

use crate::answers::Submission;
use crate::record::Record;
use crate::snapshot::Snapshot;
use crate::{Connection, SyncError};
use moulinette_cohort::Stage;

/// Returns whether the work of `user` is closed for that student and for all teammates.
pub(super) fn is_closed(
    moodle: &Connection,
    snapshot: &Snapshot,
    user: u64,
) -> Result<bool, SyncError> {
    if !may_be_closed(moodle, snapshot, user) {
        return Ok(false);
    }

    let listed = snapshot.submission(user).map(identify);
    for &member in &snapshot.members[&snapshot.owner(user)] {
        let record = Record::read_status(moodle, &snapshot.grades, member)?;
        let has_changed = record.latest().map(identify) != listed;
        if has_changed || !is_closed_for(moodle, &record)? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns whether the lists show anything that could close the work of `user`. To be sure takes
/// two requests for each student.
fn may_be_closed(moodle: &Connection, snapshot: &Snapshot, user: u64) -> bool {
    let flags = snapshot.flags.get(&user);
    let is_locked = flags.is_some_and(|flags| flags.locked != 0);
    let has_drafts = moodle.settings.submissiondrafts != 0;
    is_locked || has_drafts || has_passed(moodle, moodle.settings.cutoffdate)
}

/// Returns whether the one student whose `record` this is can upload no more.
fn is_closed_for(moodle: &Connection, record: &Record) -> Result<bool, SyncError> {
    let settings = &moodle.settings;
    let status = &record.status.lastattempt;
    let attempt = record.latest_attempt();
    if status.caneditowner {
        return Ok(false);
    }

    // Moodle removes the lock when it reopens an attempt, as it may when a grade is released.
    if status.locked && !settings.reopens_after(attempt) {
        return Ok(true);
    }

    // While attempts are left, a submitted attempt only waits for the next one to be granted.
    let is_submitted = record.latest().map(Submission::stage) == Some(Stage::Submitted);
    if settings.submissiondrafts != 0 && is_submitted && !settings.has_attempt_after(attempt) {
        return Ok(true);
    }

    let cutoff = moodle
        .client
        .read_dates(settings.id, record.user)?
        .cutoffdate;
    let extension = record.extension();
    Ok(has_passed(moodle, cutoff) && extension < moodle.client.time())
}

/// Returns whether `date` is set, and is over by Moodle's clock.
fn has_passed(moodle: &Connection, date: i64) -> bool {
    date != 0 && date < moodle.client.time()
}

/// Returns the facts by which two descriptions of an attempt can be compared.
fn identify(attempt: &Submission) -> impl PartialEq + use<> {
    (attempt.id, attempt.stage(), attempt.stamp())
}
