//! Decides in which order uploads are graded, grades them, and records them in the class.

use std::collections::{BTreeMap, BTreeSet};

use super::{BATCH, Depth, Exchange, Round, stamps_by_owner};
use crate::SyncError;
use crate::settings::list_due_dates;
use moulinette_cohort::class::synced::Participant;
use moulinette_cohort::{CohortError, Completion, News, Outcome, Stamp, Status, Update, Upload};

/// The owners of one round, in the order in which they are served.
#[derive(Default)]
pub(super) struct Queue {
    /// The owners who wait for a grading, oldest upload first.
    first: Vec<String>,
    /// The same for the owners who were served last time. So a student who uploads all the time
    /// delays the others by one grading at most.
    last: Vec<String>,
    /// The owners who have nothing to grade.
    pub(super) graded: Vec<String>,
}

impl Queue {
    /// Returns the owners who wait, in the groups that are graded together.
    pub(super) fn batches(&self) -> Vec<&[String]> {
        let first = self.first.chunks(BATCH);
        first.chain(self.last.chunks(BATCH)).collect()
    }
}

impl Exchange<'_> {
    /// Sorts `owners` into a queue.
    pub(super) fn queue(&self, round: &Round, owners: BTreeSet<String>) -> Queue {
        let state = &round.class.state;
        let ids = state.ids_by_user();
        let fetched = stamps_by_owner(&round.fetched);

        let mut last_uploads = BTreeMap::new();
        for upload in &state.uploads {
            if let Some(stamp) = upload.stamp()
                && !upload.key.is_empty()
            {
                last_uploads.insert(&stamp.owner, upload);
            }
        }

        let mut queue = Queue::default();
        for owner in owners {
            let mut is_waiting = fetched.contains_key(owner.as_str());
            for user in &self.snapshot.members[&owner] {
                if let Some(id) = ids.get(user)
                    && let Some(outcome) = state.marks.get(id)
                    && let Some(last_upload) = last_uploads.get(&owner)
                {
                    is_waiting |= lacks_results(round, outcome, last_upload);
                }
            }

            if !is_waiting {
                queue.graded.push(owner);
            } else if self.served.contains(&owner) {
                queue.last.push(owner);
            } else {
                queue.first.push(owner);
            }
        }

        let submissions = &self.snapshot.submissions;
        let upload_time = |owner: &String| submissions.get(owner).map(|it| it.timemodified);
        queue.first.sort_by_key(upload_time);
        queue.last.sort_by_key(upload_time);
        queue
    }

    /// Grades the uploads of `owners` that have no final results. Returns whether some are left for
    /// the next round, because owners take turns.
    pub(super) fn grade(&mut self, round: &Round, owners: &[String]) -> Result<bool, SyncError> {
        let mut chosen = Vec::new();
        let mut has_backlog = false;
        for owner in owners {
            let mut unfinished = list_unfinished(round, owner);
            if self.takes_turns && unfinished.len() > 1 {
                let (next_completion, _) = unfinished[1];
                has_backlog |= next_completion <= Completion::Missing;
                unfinished.truncate(1);
            }
            chosen.extend(unfinished.into_iter().map(|(_, upload)| &upload.key));
        }

        self.grade_where(round, |upload| chosen.contains(&&upload.key))?;
        Ok(has_backlog)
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
        round.catalog = self.follow_due_date(&mut update.class)?;

        // Another command may have applied other checks, which the new uploads have not met.
        self.is_outdated |= update.class.state.revision != round.class.state.revision;

        let uploads = update.class.state.uploads.iter().chain(&round.fetched);
        let participants = self.describe_participants(round, uploads);
        let news = News {
            participants: participants.into_values().collect(),
            uploads: round.fetched.clone(),
            accepted: round.accepted.clone(),
            first_final_report: round.memory.first_final_report,
        };
        update.follow_moodle(&news, &round.catalog)?;

        round.class = update.into_class();
        round.fetched.clear();
        round.accepted.clear();

        self.log_held_back(round, &news.participants);
        Ok(())
    }

    /// Logs the students who are held back by a doubt, or by an upload with several versions.
    fn log_held_back(&mut self, round: &Round, participants: &[Participant]) {
        let state = &round.class.state;
        for participant in participants {
            if let Some(doubt) = &participant.doubt
                && let Some(id) = state.id_of_user(participant.user)
            {
                self.log_once(id.as_str(), format!("held back: {doubt}"));
            }
        }

        for (id, outcome) in &state.marks {
            if outcome.status == Status::Conflict {
                let text = "held back: the upload has several versions of the work with different \
                            marks, so there is no mark; `grades.csv` says how to choose one";
                self.log_once(id.as_str(), text.to_owned());
            }
        }
    }

    /// Describes all students, given the class's `uploads`.
    pub(super) fn describe_participants<'u>(
        &self,
        round: &Round,
        uploads: impl IntoIterator<Item = &'u Upload>,
    ) -> BTreeMap<u64, Participant> {
        let stored = stamps_by_owner(uploads);
        let course_dates = list_due_dates(&round.catalog);
        let mut participants = self.snapshot.participants(&self.moodle, &course_dates);

        for (&user, participant) in &mut participants {
            let own = stored.get(participant.owner.as_str());
            let own: &[&Stamp] = own.map_or(&[], Vec::as_slice);
            if let Some(doubt) = self.snapshot.find_doubt(user, own) {
                participant.doubt = Some(doubt);
            }
        }
        participants
    }
}

/// Returns the readable uploads of `owner` that have no final results, with the state of their
/// results. Uploads without results come first, and among those the newest.
fn list_unfinished<'r>(round: &'r Round, owner: &str) -> Vec<(Completion, &'r Upload)> {
    let uploads = round.class.state.uploads.iter().chain(&round.fetched);

    let mut unfinished = Vec::new();
    for upload in uploads.rev() {
        let is_theirs = upload.stamp().is_some_and(|stamp| stamp.owner == owner);
        if !is_theirs || upload.key.is_empty() {
            continue;
        }

        let completion = round.class.completion(upload);
        if completion < Completion::Final {
            unfinished.push((completion, upload));
        }
    }
    unfinished.sort_by_key(|(completion, _)| *completion);
    unfinished
}

/// Returns whether a student with this `outcome` and this `last_upload` needs a grading. A grading
/// that failed is tried again whenever everything is read.
fn lacks_results(round: &Round, outcome: &Outcome, last_upload: &Upload) -> bool {
    let retries = round.depth == Depth::Everything;
    match outcome.status {
        Status::Pending => true,
        Status::Failed => retries,
        _ if outcome.upload == last_upload.key => false,
        // The last upload needs a report even if it does not count.
        _ => match round.class.completion(last_upload) {
            Completion::Damaged | Completion::Missing => true,
            Completion::Failed => retries,
            Completion::Provisional | Completion::Final => false,
        },
    }
}
