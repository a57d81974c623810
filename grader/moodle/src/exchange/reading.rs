//! Reads everything about the assignment, including the grades that teachers have entered.

use super::{Depth, Exchange, Round};
use crate::SyncError;

use crate::snapshot::Snapshot;
use moulinette_cohort::export::SentGrades;

impl Exchange<'_> {
    /// Replaces the snapshot, and takes note of each student's grade, lock and override.
    pub(super) fn read_everything(&mut self, round: &mut Round) -> Result<(), SyncError> {
        round.depth = Depth::Everything;
        self.snapshot = Snapshot::read(&mut self.moodle)?;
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
            if let Some(shown) =
                self.hold_back_on_fault(id.as_str(), "the grade is not read", shown)?
                && sent.record_lms_grade(&id, &shown)
            {
                (self.log)(&format!("{id}: the grade has changed in Moodle"));
                round.concerned.insert(id);
            }
        }
        Ok(sent.save()?)
    }
}
