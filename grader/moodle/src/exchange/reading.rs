//! Reads everything about the assignment, including the grades that teachers have entered.

use std::mem;

use super::{Depth, Exchange, Round};
use crate::SyncError;

use crate::snapshot::Snapshot;
use moulinette_cohort::export::SentGrades;

impl Exchange<'_> {
    /// Replaces the snapshot, and takes note of each student's grade, lock and override.
    pub(super) fn read_everything(&mut self, round: &mut Round) -> Result<(), SyncError> {
        round.depth = Depth::Everything;
        let mut snapshot = Snapshot::read(&mut self.moodle)?;
        snapshot.closed_attempts = mem::take(&mut self.snapshot.closed_attempts);
        self.snapshot = snapshot;

        round.catalog = self.follow_due_date(&mut round.class)?;
        self.moodle.settings.check_for_class(&round.catalog)?;

        self.snapshot.read_gradebook(&self.moodle);

        let ids = round.class.state.ids_by_user();
        let mut sent = SentGrades::open(&self.dir, self.moodle.settings.grade)?;
        for (user, participant) in self.snapshot.participants(&self.moodle, &[]) {
            let id = match ids.get(&user) {
                Some(&id) => id.clone(),
                None => participant.new_id(),
            };

            let shown = self.snapshot.read_grade(&self.moodle, user);
            let effect = "the grade is not read";
            let Some(shown) = self.hold_back_on_fault(id.as_str(), effect, shown)? else {
                continue;
            };

            if shown.counted().is_some() {
                self.snapshot.graded_users.insert(user);
            }
            if sent.record_lms_grade(&id, &shown) {
                (self.log)(&format!("{id}: the grade has changed in Moodle"));
            }
        }
        Ok(sent.save()?)
    }
}
