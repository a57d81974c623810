//! Finds the students whose work or grade has changed in Moodle since their class was last synced.
//!
//! A term is computed from the recorded marks of its classes. Without this comparison, a student
//! who uploaded after the last `sync` would get a total in which that work counts as 0.

use std::collections::BTreeSet;

use crate::exchange::stamps_by_owner;
use crate::memory;
use crate::settings::list_due_dates_of;
use crate::snapshot::Snapshot;
use crate::{Address, Connection, SyncError};
use moulinette_cohort::export::SentGrades;
use moulinette_cohort::{Class, StudentId, Term};
use moulinette_model::rules::CourseRules;

/// Holds back the total of each student of `term` for whom a synced class is out of date. `target`
/// is the address to which the totals will be sent. Nothing is written to Moodle or to the classes.
///
/// # Errors
///
/// Fails if the assignment of a synced class cannot be read.
pub fn hold_back_outdated_totals(term: &mut Term, target: &Address) -> Result<(), SyncError> {
    term.hold_back_outdated_marks(|class, rules| {
        let (address, token) = memory::recall_assignment_beside(&class.dir, target)?;
        list_outdated(class, rules, Connection::open(address, token)?)
    })
}

/// Returns the students of `class` for whom the assignment of `moodle` has another upload, group,
/// due date or teacher's grade than the class has recorded. `rules` are those of the class.
pub(crate) fn list_outdated(
    class: &Class,
    rules: &CourseRules,
    mut moodle: Connection,
) -> Result<BTreeSet<StudentId>, SyncError> {
    let mut snapshot = Snapshot::read(&mut moodle)?;
    snapshot.read_gradebook(&moodle);

    // A due date takes a request, and can only change the mark of work that may be late.
    let course_dates = list_due_dates_of(rules, &class.exercises());
    let late_users = list_late_users(&snapshot, &course_dates);
    for &user in &late_users {
        let date = moodle.read_due_date(user)?;
        snapshot.due_dates.insert(user, date);
    }

    let ids = class.state.ids_by_user();
    let stored = stamps_by_owner(&class.state.uploads);
    let mut sent = SentGrades::open(&class.dir, moodle.settings.grade)?;

    let mut outdated = BTreeSet::new();
    for (user, participant) in snapshot.participants(&moodle, &course_dates) {
        let (Some(&id), Some(recorded)) = (ids.get(&user), class.state.recall_user(user)) else {
            continue;
        };

        // `sync` holds back a student whose upload it cannot fetch. Another `sync` would not help.
        let own = stored.get(participant.owner.as_str());
        let doubt = snapshot.find_doubt(user, own.map_or(&[], Vec::as_slice));
        let has_new_upload = doubt.is_some() && !recorded.is_held_back;

        let has_other_status =
            participant.owner != recorded.owner || participant.stage != recorded.stage;
        let has_other_due_date = late_users.contains(&user) && participant.due != recorded.due;

        // `sent` is not saved, so the next `sync` notices the same grade.
        let shown = snapshot.read_grade(&moodle, user)?;
        let has_other_grade = sent.observe(id, &shown);

        if has_new_upload || has_other_status || has_other_due_date || has_other_grade {
            outdated.insert(id.clone());
        }
    }
    Ok(outdated)
}

/// Returns the users whose latest upload is after the first of the `course_dates`.
fn list_late_users(snapshot: &Snapshot, course_dates: &[i64]) -> BTreeSet<u64> {
    let mut users = BTreeSet::new();
    let Some(&first_due) = course_dates.first() else {
        return users;
    };

    for &user in snapshot.people.keys() {
        let submission = snapshot.submission(user);
        if submission.is_some_and(|submission| submission.timemodified > first_due) {
            users.insert(user);
        }
    }
    users
}
