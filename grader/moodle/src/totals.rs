//! Sends the totals of a term as the grades of an assignment, with the statements as feedback.

use std::path::Path;

use crate::feedback::{self, Delivery, Report};
use crate::grades::{Sender, Sending};
use crate::memory::Memory;
use crate::snapshot::Snapshot;
use crate::{Connection, Log, SyncError};
use moulinette_cohort::class::synced;
use moulinette_cohort::{Row, Stage, export};

/// Lists the grades that the `rows` of the term in `dir` would give in the assignment of `moodle`.
/// Sends the grades and the statements if `sending` says so.
///
/// # Errors
///
/// Fails if the assignment has groups, blind marking or uploads. A fault that concerns one student
/// is returned once all other students have their grades.
pub fn send_totals(
    dir: &Path,
    mut moodle: Connection,
    rows: &[Row<'_>],
    sending: &Sending,
    log: Log<'_>,
) -> Result<(), SyncError> {
    if moodle.settings.has_groups() || moodle.settings.is_blind() {
        return Err(SyncError::Refused(
            "totals need an assignment without groups and without blind marking".to_owned(),
        ));
    }

    let on_wait = || log("waiting for another run that sends these totals");
    let _lock = synced::lock(dir, on_wait)?;

    // The address is recorded last, so that the instructor can correct a wrong address.
    let mut snapshot = Snapshot::read(&mut moodle)?;
    require_no_uploads(&snapshot, &moodle.settings.name)?;
    Memory::open(dir, &moodle.client.address)?;

    let participants = snapshot.participants(&moodle, &[]);
    let matched = export::match_rows(rows, &Vec::from_iter(participants.values().cloned()));
    for row in rows {
        let is_matched = matched.values().any(|it| it.student.id == row.student.id);
        if !is_matched && row.mark.is_some() {
            let id = &row.student.id;
            log(&format!(
                "{id}: no grade: nobody in Moodle is certainly this student"
            ));
        }
    }

    let sender = Sender {
        moodle: &mut moodle,
        snapshot: &mut snapshot,
        dir,
        log,
        sending,
        participants: &participants,
        rows: matched.clone(),
        release: None,
    };
    let mut outcome = sender.run()?;
    if !sending.applies {
        return outcome.fault.map_or(Ok(()), Err);
    }

    for &user in &outcome.graded {
        let student = matched[&user].student;
        let html = fs_err::read_to_string(dir.join(student.statement_path()))?;
        let workflow_state = snapshot.workflow_state(user).to_owned();
        let statement = Report {
            user,
            stamp: None,
            html: &html,
            workflow_state: &workflow_state,
            dir,
        };

        let id = &student.id;
        match feedback::send(&mut moodle, &mut snapshot.grades, &statement) {
            Ok(Delivery::Done { is_new: true, .. }) => log(&format!("{id}: sent the statement")),
            Ok(Delivery::Done { .. } | Delivery::Outdated) => {}
            Ok(Delivery::Withheld(reason)) => log(&format!("{id}: no statement is sent: {reason}")),
            Err(error @ SyncError::Answer(_)) => {
                log(&format!("{id}: the statement is not sent: {error}"));
                outcome.fault = Some(error);
            }
            Err(error) => return Err(error),
        }
    }
    outcome.fault.map_or(Ok(()), Err)
}

/// Fails if a student has uploaded work to the assignment with this `name`. The assignment's grades
/// are then for that work, and totals must not take their place.
fn require_no_uploads(snapshot: &Snapshot, name: &str) -> Result<(), SyncError> {
    let mut submissions = snapshot.submissions.values();
    if submissions.all(|submission| submission.stage() == Stage::Missing) {
        return Ok(());
    }

    Err(SyncError::Refused(format!(
        "students have uploaded work to \"{name}\", so no totals were sent; create an assignment for \
         the totals, and give its address to `--moodle`"
    )))
}
