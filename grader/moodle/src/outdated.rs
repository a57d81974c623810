//! Finds the students whose work or grade has changed in Moodle since their class was last synced.
//!
//! A term is computed from the recorded marks of its classes. Without this comparison, an absentee's
//! upload after the last `sync` would count as 0 in the total.

use std::collections::BTreeSet;

use crate::exchange::stamps_by_owner;
use crate::memory;
use crate::settings::list_due_dates_of;
use crate::snapshot::Snapshot;
use crate::{Address, Connection, SyncError};
use moulinette_cohort::export::SentGrades;
use moulinette_cohort::{Class, StudentId, Term};
use moulinette_model::rules::CourseRules;

/// Holds back the total of each student of `term` for whom a synced class is out of date. Nothing
/// is written to Moodle or to the classes.
///
/// `target` is the address to which the totals will be sent. The token for that address also serves
/// the classes on the same site.
///
/// # Errors
///
/// Fails if the assignment of a synced class cannot be read.
pub fn hold_back_outdated_totals(term: &mut Term, target: &Address) -> Result<(), SyncError> {
    term.hold_back_outdated(|class, rules| {
        let (address, token) = memory::recall_assignment_beside(&class.dir, target)?;
        list_outdated(class, rules, Connection::open(address, token)?)
    })
}

/// Returns the students for whom Moodle has another upload, status, group, due date or teacher's
/// grade than `class` has recorded. `rules` are the class's rules, and `moodle` is its assignment.
pub(crate) fn list_outdated(
    class: &Class,
    rules: &CourseRules,
    mut moodle: Connection,
) -> Result<BTreeSet<StudentId>, SyncError> {
    let mut snapshot = Snapshot::read(&mut moodle)?;
    snapshot.read_gradebook(&moodle);

    // Reading a user's due date costs one request, and matters only for work that may be late.
    let course_dates = list_due_dates_of(rules, &class.exercises());
    let late_users = list_late_users(&snapshot, &course_dates);
    for &user in &late_users {
        let date = moodle.read_due_date(user)?;
        snapshot.due_dates.insert(user, date);
    }

    let ids = class.state.ids_by_user();
    let stamps = stamps_by_owner(&class.state.uploads);
    let mut sent = SentGrades::open(&class.dir, moodle.settings.grade)?;

    let mut outdated = BTreeSet::new();
    for (user, participant) in snapshot.participants(&moodle, &course_dates) {
        // A student who enrolled after the last `sync` has no mark in this class to be out of date.
        let (Some(&id), Some(recorded)) = (ids.get(&user), class.state.recall_user(user)) else {
            continue;
        };

        // A doubt means that Moodle's upload is not the upload that the class has. If the last `sync`
        // had a doubt already, the term waits for the student, or uses a mark that was set by hand.
        let own_stamps = stamps.get(participant.owner.as_str());
        let doubt = snapshot.find_doubt(user, own_stamps.map_or(&[], Vec::as_slice));
        let has_other_upload = doubt.is_some() && !recorded.is_held_back;

        let has_other_group = participant.owner != recorded.owner;
        let has_other_status = participant.stage != recorded.stage;
        let has_other_due_date = late_users.contains(&user) && participant.due != recorded.due;

        // `observe` returns whether a teacher's grade, lock or override has appeared, changed or gone.
        // It also updates `sent`, which is not saved, so the next `sync` notices the change too.
        let shown = snapshot.read_grade(&moodle, user)?;
        let has_other_grade = sent.observe(id, &shown);

        let has_other_work = has_other_upload || has_other_group || has_other_status;
        if has_other_work || has_other_due_date || has_other_grade {
            outdated.insert(id.clone());
        }
    }
    Ok(outdated)
}

/// Returns the users whose latest upload is after the first of the `course_dates`, which are sorted.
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
