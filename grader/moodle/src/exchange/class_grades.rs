//! The command `sync --grades`, which sends the marks of a class as grades.

use std::collections::BTreeMap;

use super::{Exchange, Round};
use crate::SyncError;
use crate::grades::{Outcome, Release, Sender, Sending};
use crate::settings::list_due_dates;
use moulinette_cohort::{Class, Reports};
use moulinette_model::advise;

impl Exchange<'_> {
    /// Brings the class up to date, and lists the grades that it would send. Sends them if
    /// `sending` says so, followed by the final reports.
    ///
    /// # Errors
    ///
    /// Fails if the instructor has edits that are not in the marks. A fault that concerns one
    /// student is returned once all other students have their grades.
    pub(crate) fn send_grades(&mut self, sending: &Sending) -> Result<(), SyncError> {
        let _lock = self.lock()?;
        let mut round = self.work(None)?;

        self.require_applied_edits(&round.class)?;

        // A grade goes out only with its mark, so `--export-anyway` first releases the mark.
        let accepted = Vec::from_iter(sending.allowed.iter().filter_map(|kind| kind.concern()));
        if sending.applies && !accepted.is_empty() {
            round.accepted = accepted;
            self.record(&mut round)?;
        } else {
            round.class.assume_accepted(&accepted, &round.catalog)?;
        }

        let outcome = self.run_sender(&round, sending)?;
        self.record(&mut round)?;

        if sending.applies {
            // This round sends the final reports.
            self.work(None)?;
        }
        match outcome.fault.or(self.fault.take()) {
            Some(fault) => Err(fault),
            None => Ok(()),
        }
    }

    /// Returns a reason to send no grades if the assignment may still be running. A command for
    /// the whole term must not publish the final reports of such an assignment.
    pub(crate) fn find_reason_to_postpone(&self) -> Result<Option<&'static str>, SyncError> {
        let catalog = self.follow_due_date(&mut Class::open(&self.dir)?)?;
        let due = list_due_dates(&catalog)
            .into_iter()
            .fold(self.moodle.settings.duedate, i64::max);
        let reason = match due {
            0 => "there is no due date; to send them, name this class with `--assignment`",
            _ if due >= self.moodle.client.time() => "the work is not due yet",
            _ => return Ok(None),
        };
        Ok(Some(reason))
    }

    /// Fails if the marks of `class` do not reflect an edit of the class's files, or of the course's
    /// rubrics.
    fn require_applied_edits(&self, class: &Class) -> Result<(), SyncError> {
        // An edit of the course may be half made, so the advice must not skip its preview.
        if let Some(setting) = self.host.list_course_edits(class)?.first() {
            let preview = advise!("rescore {}", self.dir.display());
            return Err(SyncError::Refused(format!(
                "the marks do not reflect your edit of the course ({setting}); preview the edit \
                 with `{preview}`, then add `--apply`"
            )));
        }

        if let Some(file) = class.unapplied_edits()?.first() {
            let rescore = advise!("rescore {} --apply", self.dir.display());
            return Err(SyncError::Refused(format!(
                "your edits of `{file}` are not in the marks; run `{rescore}` first"
            )));
        }
        Ok(())
    }

    /// Scores the class, and lists or sends its marks.
    fn run_sender(&mut self, round: &Round, sending: &Sending) -> Result<Outcome, SyncError> {
        let reports = Reports::new(&round.class, &round.catalog)?;
        let participants = self.describe_participants(round, &round.class.state.uploads);
        let mut rows = BTreeMap::new();
        let mut work = BTreeMap::new();
        for &user in participants.keys() {
            if let Some(student) = reports.student(user) {
                rows.insert(user, reports.row(student)?);
                work.insert(user, reports.name_marked_work(student));
            }
        }

        let sender = Sender {
            moodle: &mut self.moodle,
            snapshot: &mut self.snapshot,
            dir: &self.dir,
            log: &*self.log,
            sending,
            participants: &participants,
            rows: rows.iter().map(|(user, row)| (*user, row)).collect(),
            release: Release {
                work,
                earlier_work: round.memory.graded.clone(),
                course_due: list_due_dates(&round.catalog).pop().unwrap_or(0),
                zone: round.catalog.rules.time_zone.clone(),
                due_dates: BTreeMap::new(),
            },
        };
        sender.run()
    }
}
