//! The command `sync --grades`, which sends the marks of a class as grades.

use std::collections::BTreeMap;

use super::Exchange;
use crate::SyncError;
use crate::grades::{Sender, Sending};
use moulinette_cohort::Reports;
use moulinette_model::advise;

impl Exchange<'_> {
    /// Brings the class up to date, and lists the grades that it would send. Sends them if
    /// `sending` says so, followed by the final reports.
    ///
    /// # Errors
    ///
    /// Fails if the instructor has edits that are not in the marks. A fault that concerns one
    /// student is returned once all other students have their grades.
    pub fn send_grades(&mut self, sending: &Sending) -> Result<(), SyncError> {
        let _lock = self.lock()?;
        self.needs_page = true;
        let mut round = self.work(None)?;

        if let Some(file) = round.class.unapplied_edits()?.first() {
            return Err(SyncError::Refused(format!(
                "your edits of `{file}` are not in the marks; run `{}` first",
                advise!("rescore {} --apply", self.dir.display())
            )));
        }

        let reports = Reports::new(&round.class, &round.catalog)?;
        let participants = self.describe_participants(&round, &round.class.state.uploads);
        let mut rows = BTreeMap::new();
        for &user in participants.keys() {
            if let Some(student) = reports.student(user) {
                rows.insert(user, reports.row(student)?);
            }
        }

        let sender = Sender {
            moodle: &mut self.moodle,
            snapshot: &mut self.snapshot,
            dir: &self.dir,
            log: self.log,
            sending,
            participants: &participants,
            rows: rows.iter().map(|(user, row)| (*user, row)).collect(),
        };
        let outcome = sender.run()?;
        drop(rows);
        drop(reports);

        round.concerned = outcome.concerned;
        if sending.applies {
            // A grade for a whole group replaces the other members' reports.
            for user in &outcome.regrouped {
                round.memory.reports.remove(user);
            }
            round.memory.graded.extend(&outcome.graded);
            round.memory.save(&self.dir)?;
        }
        self.needs_page = true;
        self.record(&mut round)?;

        if sending.applies {
            let round = self.work(None)?;
            let is_interim = |user: &&u64| {
                round
                    .memory
                    .reports
                    .get(user)
                    .is_some_and(|it| !it.is_final)
            };
            let count = outcome.graded.iter().filter(is_interim).count();
            if count > 0 {
                (self.log)(&format!(
                    "Students who can still upload keep their interim report ({count}). A later `sync` \
                     sends the final report once they cannot."
                ));
            }
        }
        outcome.fault.or(self.fault.take()).map_or(Ok(()), Err)
    }
}
