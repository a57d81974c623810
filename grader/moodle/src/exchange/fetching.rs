//! Fetches the uploads that a round will grade, and the due dates that they are measured against.

use std::collections::BTreeSet;

use jiff::Timestamp;

use super::{Exchange, Round, stamps_by_owner};
use crate::SyncError;
use crate::fetch::Fetcher;
use crate::settings::first_due;
use crate::snapshot::DEFAULT_GROUP;
use moulinette_cohort::{Class, Stamp};
use moulinette_course::catalog::Catalog;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::rules::HiddenResults;

impl Exchange<'_> {
    /// Downloads the uploads of `owners` that the class lacks, and reads their due dates.
    pub(super) fn fetch(
        &mut self,
        round: &mut Round,
        owners: &BTreeSet<String>,
    ) -> Result<(), SyncError> {
        let exercises = round.class.exercises();
        let stored = stamps_by_owner(round.class.state.list_complete_uploads(&exercises));

        for owner in owners {
            let Some(latest) = self.snapshot.submissions.get(owner) else {
                continue;
            };
            let own: &[&Stamp] = stored.get(owner.as_str()).map_or(&[], Vec::as_slice);

            let is_new = latest.stamp().is_some_and(|stamp| !own.contains(&&stamp));
            let may_lack_earlier = self.snapshot.has_unread_attempts(owner);
            let is_complete = !is_new && !may_lack_earlier;
            if is_complete || owner == DEFAULT_GROUP {
                continue;
            }

            let fetcher = Fetcher {
                moodle: &self.moodle,
                snapshot: &self.snapshot,
                class: &round.class,
                catalog: &round.catalog,
            };
            let result = fetcher.fetch(owner, own, self.host);
            let name = self.name_owner(&round.class, owner);
            let effect = "the upload is not fetched";
            let Some((uploads, closed)) = self.hold_back_on_fault(&name, effect, result)? else {
                continue;
            };

            if !uploads.is_empty() {
                (self.log)(&format!("{name}: fetched an upload"));
            }
            let was_replaced = is_new && uploads.is_empty();
            self.is_outdated |= was_replaced || closed.is_none();
            if let Some(closed) = closed {
                self.snapshot.closed_attempts.insert(owner.clone(), closed);
            }
            round.fetched.extend(uploads);
        }
        self.read_due_dates(round, owners)
    }

    /// Fetches the uploads that have arrived during a long round, before later uploads replace them.
    /// Returns whether there are any, which the next round must then serve.
    pub(super) fn fetch_news(&mut self, round: &mut Round) -> Result<bool, SyncError> {
        let mut owners = self.snapshot.poll(&self.moodle)?;
        let has_news = !owners.is_empty();

        owners.retain(|owner| self.is_known(owner));
        self.fetch(round, &owners)?;
        Ok(has_news)
    }

    /// Reads the due dates of the students of `owners`, as far as an override could matter.
    fn read_due_dates(
        &mut self,
        round: &Round,
        owners: &BTreeSet<String>,
    ) -> Result<(), SyncError> {
        let due_in_moodle = Some(self.moodle.settings.duedate).filter(|due| *due != 0);
        let Some(due) = first_due(&round.catalog).or(due_in_moodle) else {
            return Ok(());
        };

        // Moodle's penalty follows an override even to an earlier date.
        let needs_all_dates =
            may_release_results(&round.catalog) || self.moodle.settings.has_penalty();
        for owner in owners {
            let submission = self.snapshot.submissions.get(owner);
            let may_be_late = match submission.filter(|it| it.stamp().is_some()) {
                Some(submitted) => submitted.timemodified > due,
                // An override delays the 0 of an absentee.
                None => self.moodle.client.time() > due,
            };
            let needs_dates = may_be_late || (needs_all_dates && submission.is_some());
            if !needs_dates {
                continue;
            }

            for user in self.snapshot.members[owner].clone() {
                let date = self.read_due_date(user)?;
                self.snapshot.due_dates.insert(user, date);
            }
        }
        Ok(())
    }

    /// Like [`Connection::read_due_date`](crate::Connection::read_due_date), but a fault that
    /// concerns only `user` holds back that student, and does not end the round.
    fn read_due_date(&mut self, user: u64) -> Result<Result<i64, Message>, SyncError> {
        match self.moodle.read_due_date(user) {
            Err(error) if self.moodle.concerns_one_student(&error) => {
                self.fault = Some(error);
                Ok(Err(msg!("remark-unread-dates")))
            }
            result => result,
        }
    }

    /// Returns the name of `owner` for the log. Blind marking must not show the ID of a user.
    fn name_owner(&self, class: &Class, owner: &str) -> String {
        if self.moodle.settings.has_groups() {
            return owner.to_owned();
        }

        let user = self.snapshot.members[owner][0];
        match class.state.id_of_user(user) {
            Some(id) => id.to_string(),
            None if self.moodle.settings.is_blind() => {
                self.snapshot.people[&user].recordid.to_string()
            }
            None => owner.to_owned(),
        }
    }
}

/// Returns whether `hidden_results` now shows results to students who have no later due date.
pub(super) fn may_release_results(catalog: &Catalog) -> bool {
    let withholds_results = catalog.rules.hidden_results == HiddenResults::AfterDue;
    let now = Timestamp::now().as_second();
    withholds_results && first_due(catalog).is_some_and(|due| due <= now)
}
