//! Decides in which order uploads are graded, grades them, and records them in the class.

use std::collections::{BTreeMap, BTreeSet};

use super::{Depth, Exchange, Round, stamps_by_owner};
use crate::SyncError;
use crate::assignment::first_due;
use moulinette_cohort::synced::Participant;
use moulinette_cohort::{CohortError, Completion, News, Status, Update, Upload};

impl Exchange<'_> {
    /// Splits `owners` into those who wait for a grading and the others. The first list of those
    /// who wait is served before the second, which has the owners who were served last time. So a
    /// student who uploads all the time delays the others by one grading at most.
    pub(super) fn queue(
        &self,
        round: &Round,
        owners: BTreeSet<String>,
    ) -> ([Vec<String>; 2], Vec<String>) {
        let state = &round.class.state;
        let ids = state.ids_by_user();
        let fetched = stamps_by_owner(&round.fetched);

        let mut last_uploads = BTreeMap::new();
        for upload in state.uploads.iter().filter(|upload| !upload.key.is_empty()) {
            last_uploads.extend(upload.stamp().map(|stamp| (&stamp.owner, upload)));
        }

        // A grading that failed is tried again whenever everything is read.
        let enough = match round.depth {
            Depth::News => Completion::Failed,
            Depth::Everything => Completion::Provisional,
        };
        let lacks_results = |owner: &String, user: &u64| {
            let outcome = ids.get(user).and_then(|id| state.marks.get(id));
            let (Some(outcome), Some(last)) = (outcome, last_uploads.get(owner)) else {
                return false;
            };
            match outcome.status {
                Status::Pending => true,
                Status::Failed => round.depth == Depth::Everything,
                // The last upload needs a report even if it does not count.
                _ => outcome.upload != last.key && round.class.completion(last) < enough,
            }
        };

        let mut waiting = [Vec::new(), Vec::new()];
        let mut finished = Vec::new();
        for owner in owners {
            let members = &self.snapshot.members[&owner];
            let is_waiting = members.iter().any(|user| lacks_results(&owner, user));
            if is_waiting || fetched.contains_key(owner.as_str()) {
                waiting[usize::from(self.served.contains(&owner))].push(owner);
            } else {
                finished.push(owner);
            }
        }

        for owners in &mut waiting {
            owners.sort_by_key(|owner| {
                self.snapshot
                    .submissions
                    .get(owner)
                    .map(|it| it.timemodified)
            });
        }
        (waiting, finished)
    }

    /// Grades the uploads of `owners` that have no final results.
    pub(super) fn grade(&mut self, round: &Round, owners: &[String]) -> Result<(), SyncError> {
        let is_theirs =
            |upload: &Upload| upload.stamp().is_some_and(|it| owners.contains(&it.owner));
        self.grade_where(round, |upload| {
            is_theirs(upload) && round.class.completion(upload) < Completion::Final
        })
    }

    /// Grades the readable uploads for which `is_wanted` is true.
    fn grade_where(
        &mut self,
        round: &Round,
        is_wanted: impl Fn(&Upload) -> bool,
    ) -> Result<(), SyncError> {
        let mut by_key = BTreeMap::new();
        for upload in round.class.state.uploads.iter().chain(&round.fetched) {
            if !upload.key.is_empty() && is_wanted(upload) {
                by_key.insert(&upload.key, upload);
            }
        }

        let uploads = Vec::from_iter(by_key.into_values());
        if uploads.is_empty() {
            return Ok(());
        }
        self.host.grade(&round.class, &uploads, &round.catalog)
    }

    /// Records the students, the fetched uploads and the new results in the class.
    pub(super) fn record(&mut self, round: &mut Round) -> Result<(), SyncError> {
        let error = match self.try_to_record(round) {
            Err(SyncError::Class(error @ CohortError::Storage(_))) => error,
            result => return result,
        };

        // One student's damaged results must not stop the class.
        (self.log)(&error.to_string());
        self.grade_where(round, |it| {
            round.class.completion(it) == Completion::Damaged
        })?;
        self.try_to_record(round)
    }

    fn try_to_record(&mut self, round: &mut Round) -> Result<(), SyncError> {
        // The class is locked only now, so other commands can change it during a grading.
        let on_wait = || (self.log)("waiting for another run that uses the class");
        let mut update = Update::begin(&self.dir, on_wait)?;
        round.catalog = self.host.catalog(&update.class)?;

        let uploads = update.class.state.uploads.iter().chain(&round.fetched);
        let news = News {
            participants: self
                .describe_participants(round, uploads)
                .into_values()
                .collect(),
            uploads: round.fetched.clone(),
            concerned: round.concerned.clone(),
            needs_page: self.needs_page,
        };
        update.follow_moodle(&news, &round.catalog)?;

        round.class = update.into_class();
        round.fetched.clear();
        round.concerned.clear();
        self.needs_page = false;

        for participant in news.participants {
            if let Some(doubt) = participant.doubt
                && let Some(id) = round.class.state.id_of_user(participant.user)
            {
                self.say_once(id.as_str(), format!("held back: {doubt}"));
            }
        }
        Ok(())
    }

    /// Describes all students, given the class's `uploads`.
    pub(super) fn describe_participants<'u>(
        &self,
        round: &Round,
        uploads: impl IntoIterator<Item = &'u Upload>,
    ) -> BTreeMap<u64, Participant> {
        let stored = stamps_by_owner(uploads);
        let mut participants = self
            .snapshot
            .participants(&self.moodle, first_due(&round.catalog));

        for (&user, participant) in &mut participants {
            let own = stored.get(participant.owner.as_str());
            let doubt = self
                .snapshot
                .find_doubt(user, own.map_or(&[], Vec::as_slice));
            if let Some(doubt) = doubt {
                participant.doubt = Some(doubt.to_owned());
            }
        }
        participants
    }
}
