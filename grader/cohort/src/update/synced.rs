//! The update with which `sync` records what Moodle shows.
//!
//! Nobody watches this update, so it applies none of the instructor's edits and asks for no
//! confirmation.

use std::collections::BTreeMap;

use jiff::Timestamp;

use super::Update;
use crate::class::facts::{DownloadFact, Fact};
use crate::class::state_diff;
use crate::class::synced::Participant;
use crate::decisions::adjustments;
use crate::disk::layout::{ADJUSTMENTS, APPLIED_RUBRICS};
use crate::disk::storage;
use crate::scoring::entry::Scorer;
use crate::uploads::roster::{GroupChange, Line};
use crate::{ClassState, CohortError, RemarkKind, Upload};
use moulinette_course::catalog::Catalog;
use moulinette_model::locale::msg;

/// The command's name in the history.
const COMMAND: &str = "sync";

/// The students that Moodle shows now, and the work that `sync` has done since its last update.
#[derive(Debug, Default)]
pub struct News {
    /// All students of the assignment.
    pub participants: Vec<Participant>,
    /// The uploads that the class lacks, oldest first.
    pub uploads: Vec<Upload>,
    /// The kinds of remarks that the instructor accepts.
    pub accepted: Vec<RemarkKind>,
    /// The time at which the first final report was sent, by Moodle's clock.
    pub first_final_report: Option<Timestamp>,
}

impl Update {
    /// Records `news` in a synced class, and writes the outputs that change. `catalog` must have
    /// the rubrics that the class has recorded.
    pub fn follow_moodle(&mut self, news: &News, catalog: &Catalog) -> Result<(), CohortError> {
        // Results that are lost give the status `pending`, and are then graded again.
        self.confirmed = true;
        self.judge_unapplied_adjustments(catalog)?;
        self.take_in_news(&news.participants, news.uploads.clone(), catalog);

        let state = &mut self.class.state;
        state.first_final_report = state.first_final_report.or(news.first_final_report);

        let saved = self
            .saved_state
            .as_ref()
            .expect("`sync` creates the class first");
        let state = &self.class.state;
        self.changes = saved.unannounced_changes.clone().unwrap_or_default();
        self.changes.extend(state_diff::between(saved, state));
        self.give_chosen_times(catalog)?;
        self.follow_online_grades(&catalog.rules)?;
        self.accept_kinds(&news.accepted, catalog)?;

        // The rubrics that the instructor has edited stay as they are.
        let mut edited = Vec::new();
        for (name, _) in self.class.edited_rubrics()? {
            edited.push(format!("{APPLIED_RUBRICS}/{name}"));
        }
        self.record_and_publish(catalog, COMMAND, |_| Ok(()), &edited)?;
        Ok(())
    }

    /// Records which work the new adjustments in `adjustments.toml` are for, without applying them.
    /// Otherwise they would later be taken for decisions about the uploads that arrive now.
    fn judge_unapplied_adjustments(&mut self, catalog: &Catalog) -> Result<(), CohortError> {
        let state = &self.class.state;
        let bytes = storage::read(&self.class.dir.join(ADJUSTMENTS))?.unwrap_or_default();
        let text = String::from_utf8_lossy(&bytes);
        if text == state.adjustments {
            return Ok(());
        }

        let mut edited = self.class.clone();
        edited.state.adjustments = text.into_owned();

        // `rescore` will tell the instructor of a mistake in the file.
        if let Ok(judgements) = adjustments::import(&edited, state, catalog.rules.scale) {
            self.class.state.judgements.extend(judgements);
        }
        Ok(())
    }

    /// Replaces the roster with `participants`, and adds `uploads`.
    fn take_in_news(
        &mut self,
        participants: &[Participant],
        uploads: Vec<Upload>,
        catalog: &Catalog,
    ) {
        let state = &mut self.class.state;
        let roster = state.roster.as_mut().expect("a synced class has a roster");

        let mut earlier = BTreeMap::new();
        for line in roster.lines.drain(..) {
            earlier.insert(line.moodle_user.unwrap_or_default(), line);
        }

        // A student whom Moodle no longer lists keeps their line.
        let mut lines = BTreeMap::new();
        for participant in participants {
            let line = participant.to_line(earlier.get(&participant.user));
            lines.insert(participant.user, line);
        }
        state.unlisted.clear();
        for (user, line) in &earlier {
            if !lines.contains_key(user) {
                state.unlisted.insert(line.student.id.clone());
                lines.insert(*user, line.clone());
            }
        }

        for versions in uploads.chunk_by(|a, b| a.stamp() == b.stamp()) {
            let versions = state.merge_unchanged(versions.to_vec());
            state.add_synced_uploads(versions, &lines);
        }
        for (user, line) in &mut lines {
            line.group_change = earlier
                .get(user)
                .and_then(|old| state.find_group_change(old, line));
            if line.group_change.is_some() {
                line.student.hold_back(msg!("remark-changed-group"));
            }
        }
        state.replace_lines(&lines);

        // A decision becomes invalid if the team or the attempt that it names is gone. That must
        // not stop the class, so the students who moved stay in their earlier teams.
        let mut moved = earlier;
        moved.retain(|user, line| {
            let new = &lines[user];
            line.student.team != new.student.team || line.upload != new.upload
        });
        if moved.is_empty() || Scorer::new(&self.class, catalog).is_ok() {
            return;
        }
        for (user, mut line) in moved {
            line.student.hold_back(msg!("remark-needed-group"));
            lines.insert(user, line);
        }
        self.class.state.replace_lines(&lines);
    }
}

impl ClassState {
    /// Returns the change of group that puts a student's work in doubt, given their `old` and `new`
    /// lines. Groups are often changed for the next assignment, and that must not change this mark.
    fn find_group_change(&self, old: &Line, new: &Line) -> Option<GroupChange> {
        let has_uploaded = |owner: &str, since: usize| {
            let mut stamps = self.uploads.iter().skip(since).filter_map(Upload::stamp);
            stamps.any(|stamp| stamp.owner == owner)
        };
        let has_moved = old.upload != new.upload;

        // A student without a group who joins one has only been enrolled late.
        let had_group = !old.student.team.is_empty();
        let changes_work = || has_uploaded(&old.upload, 0) || has_uploaded(&new.upload, 0);

        let mut change = match &old.group_change {
            Some(change) => change.clone(),
            None if has_moved && had_group && changes_work() => GroupChange {
                from: old.upload.clone(),
                upload_count: 0,
            },
            None => return None,
        };
        if has_moved {
            change.upload_count = self.uploads.len();
        }

        let is_back = change.from == new.upload;
        let has_new_work = has_uploaded(&new.upload, change.upload_count);
        (!is_back && !has_new_work).then_some(change)
    }

    /// Lets work keep its time if it was only saved again, which moves its time in Moodle. Takes
    /// the `versions` in one upload, and returns those that the class must still add.
    fn merge_unchanged(&mut self, mut versions: Vec<Upload>) -> Vec<Upload> {
        let stamp = versions[0]
            .stamp()
            .cloned()
            .expect("the upload is from Moodle");
        let has_owner = |old: &&mut Upload| old.stamp().is_some_and(|it| it.owner == stamp.owner);
        let mut previous = Vec::from_iter(self.uploads.iter_mut().filter(has_owner));
        let last_download = previous.iter().map(|old| old.download_number).max();
        previous.retain(|old| {
            Some(old.download_number) == last_download && old.stamp() != Some(&stamp)
        });

        let old_contents = previous.iter().map(|old| old.version());
        let is_readable = versions.iter().all(|new| new.error.is_none());
        if !is_readable || !old_contents.eq(versions.iter().map(Upload::version)) {
            return versions;
        }

        if previous[0]
            .stamp()
            .is_some_and(|old| old.attempt == stamp.attempt)
        {
            for old in &mut previous {
                old.found.stamp = Some(stamp.clone());
            }
            return Vec::new();
        }

        // Moodle keeps the uploads of both attempts, so the class needs both stamps.
        for new in &mut versions {
            new.found.submitted_at = new.found.submitted_at.min(previous[0].found.submitted_at);
        }
        versions
    }

    /// Appends `uploads`, which have one stamp and count as one download. Names each after its owner
    /// among `lines`.
    fn add_synced_uploads(&mut self, uploads: Vec<Upload>, lines: &BTreeMap<u64, Line>) {
        let number = self.next_download();
        let mut download = DownloadFact::default();
        for mut upload in uploads {
            let stamp = upload.stamp().cloned().expect("the upload is from Moodle");

            // A single student's upload is named by the student's ID, which blind marking may show.
            let author = lines.values().find(|line| line.upload == stamp.owner);
            upload.name = match author {
                Some(line) if line.student.team.is_empty() => line.student.id.to_string(),
                _ => stamp.owner.clone(),
            };
            self.passed_over.remove(&upload.name);
            upload.found.name.clone_from(&upload.name);
            upload.found.authors[0].name.clone_from(&upload.name);

            // An upload that is fetched again, as after an exercise was added, stays the same attempt.
            let is_same = |old: &&mut Upload| {
                old.stamp() == Some(&stamp) && old.found.version == upload.found.version
            };
            if let Some(known) = self.uploads.iter_mut().find(is_same) {
                known.read_again(upload);
                continue;
            }

            upload.download_number = number;
            download.uploads.insert(self.uploads.len());
            self.uploads.push(upload);
        }

        if !download.uploads.is_empty() {
            self.facts.add(Fact::Download(download));
        }
    }

    /// Replaces the lines of the roster, and gives the students their uploads again.
    fn replace_lines(&mut self, lines: &BTreeMap<u64, Line>) {
        if let Some(roster) = &mut self.roster {
            roster.lines = lines.values().cloned().collect();
        }
        self.derive();
    }
}
