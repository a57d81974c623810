//! Turns the candidates of one repository into the uploads of a class.

use std::io;

use super::candidates::{Candidate, Candidates, Search};
use super::reading::{ReadError, Reader};
use super::timeline::Timeline;
use crate::class::collected::{Collected, Scope, Selected};
use crate::class::deadline::Deadline;
use crate::uploads::found::NAME_SEPARATOR;
use crate::uploads::git::Commit;
use crate::{Class, Found, Upload};
use moulinette_model::rules::Reference;

/// The selection of one student's commits from one repository.
pub(super) struct Selection<'a> {
    pub(super) class: &'a mut Class,
    pub(super) reader: &'a Reader<'a>,
    pub(super) deadline: &'a Deadline<'a>,
    /// The number of the download that new uploads belong to.
    pub(super) download: u32,
    pub(super) collected: &'a mut Collected,
}

/// Work that the branch or tag which counts does not have, with the names of those that have it.
struct OtherWork {
    candidate: Candidate,
    names: Vec<String>,
}

impl Selection<'_> {
    /// Adds the commits in `timeline` that may count in `scope`, and those of the other branches
    /// and tags.
    pub(super) fn add(mut self, timeline: &Timeline, scope: &Scope) -> io::Result<()> {
        let reference = &scope.reference;
        let mut errors = Vec::new();
        let mut search = self.search(reference, &mut errors);
        search.doubts_dates = !scope.trusts_dates;
        let pushes = timeline.list_pushes(reference);
        let Candidates {
            mut replaced,
            earlier,
            on_time,
            late,
        } = search.find(&pushes);

        // If the gap has brought no work, the work was probably deleted before the due time.
        let deleted = replaced.take_if(|_| on_time.is_empty());
        let mut counting = [on_time, late].concat();

        // A student without any other attempt gets an overdue one, so that the class shows the work.
        if counting.is_empty() {
            let last = pushes.last().and_then(|push| search.read_tip(push));
            counting.extend(last.filter(|it| self.deadline.is_closed_at(it.time)));
        }

        let mut others = Vec::from_iter(deleted.map(|candidate| {
            let names = vec![format!("{:.12}", candidate.reading.hash)];
            OtherWork { candidate, names }
        }));
        for (name, candidate) in self.list_on_others(timeline, reference, &mut errors) {
            self.add_other_work(name, candidate, &counting, &mut others);
        }

        for candidate in replaced.iter().chain(&earlier).chain(&counting) {
            self.store(candidate, None)?;
        }
        for OtherWork { candidate, names } in &others {
            self.store(candidate, Some(&names.join(NAME_SEPARATOR)))?;
        }
        self.note_unreadable(errors)
    }

    fn search<'s>(&self, reference: &Reference, errors: &'s mut Vec<ReadError>) -> Search<'s>
    where
        Self: 's,
    {
        Search {
            reader: self.reader,
            deadline: self.deadline,
            grows: !matches!(reference, Reference::Tag(_)),
            doubts_dates: false,
            errors,
        }
    }

    /// Returns the candidates of all branches and tags but `counting`, each with that name. The least
    /// late come first, and among those the tips.
    fn list_on_others(
        &self,
        timeline: &Timeline,
        counting: &Reference,
        errors: &mut Vec<ReadError>,
    ) -> Vec<(String, Candidate)> {
        let mut all = Vec::new();
        for reference in timeline.list_references() {
            let (Reference::Branch(name) | Reference::Tag(name)) = &reference else {
                continue;
            };
            if timeline.is_same(counting, &reference) {
                continue;
            }

            let pushes = timeline.list_pushes(&reference);
            let Candidates { on_time, late, .. } = self.search(&reference, errors).find(&pushes);
            all.extend(on_time.into_iter().chain(late).map(|it| (name.clone(), it)));
        }

        all.sort_by_key(|(_, it)| (self.deadline.count_days(it.time), !it.is_tip));
        all
    }

    /// Adds `candidate`, from the branch or tag `name`, to `others`, unless an attempt that is no later
    /// has the same sources and the same written answers.
    fn add_other_work(
        &self,
        name: String,
        candidate: Candidate,
        counting: &[Candidate],
        others: &mut Vec<OtherWork>,
    ) {
        let days = |it: &Candidate| self.deadline.count_days(it.time);
        let is_as_good = |other: &Candidate| {
            let has_same_work = other.reading.sources == candidate.reading.sources
                && other.reading.exercise_files == candidate.reading.exercise_files;
            has_same_work && days(other) <= days(&candidate)
        };
        if counting.iter().any(is_as_good) {
            return;
        }

        let Some(known) = others.iter_mut().find(|it| is_as_good(&it.candidate)) else {
            let names = vec![name];
            others.push(OtherWork { candidate, names });
            return;
        };
        let is_equal = candidate.is_tip && days(&known.candidate) == days(&candidate);
        if is_equal && !known.names.contains(&name) {
            known.names.push(name);
        }
    }

    /// Selects `candidate`, and stores it unless the class has its files. `branch` names the branches and
    /// tags that have it, unless it may count.
    fn store(&mut self, candidate: &Candidate, branch: Option<&str>) -> io::Result<()> {
        for (found, submission) in &candidate.reading.versions {
            let found = Found {
                submitted_at: Some(candidate.time),
                branch: branch.map(str::to_owned),
                commit: Some(Commit {
                    hash: candidate.reading.hash.clone(),
                    found_at: candidate.found_at,
                }),
                ..found.clone()
            };
            let new = self.class.store_upload(found, submission)?;
            let upload = self.add_upload(new);

            self.collected.selected.push(Selected {
                upload,
                rank: candidate.rank,
                time: candidate.time,
                found_at: candidate.found_at,
            });
        }
        Ok(())
    }

    /// Adds `new` to the class, unless an upload that is not selected yet has its commit or its files.
    /// Returns the index of the upload. A commit that a reset brings back is a second upload.
    fn add_upload(&mut self, new: Upload) -> usize {
        let is_alike = |old: &Upload| {
            let has_same_role = old.found.branch.is_some() == new.found.branch.is_some();
            old.name == new.name && old.found.version == new.found.version && has_same_role
        };
        let has_commit = |old: &Upload| {
            let [old_hash, hash] = [old, &new].map(|it| it.commit().map(|commit| &commit.hash));
            is_alike(old) && old_hash == hash
        };
        let has_files = |old: &Upload| {
            let has_same_reading = old.key == new.key && old.found.notes == new.found.notes;
            is_alike(old) && has_same_reading && old.has_same_files(&new)
        };

        let uploads = &self.class.state.uploads;
        let unselected = || (0..uploads.len()).filter(|&index| !self.is_selected(index));
        let with_commit = unselected().find(|&index| has_commit(&uploads[index]));
        let with_files = unselected().find(|&index| has_files(&uploads[index]));

        let uploads = &mut self.class.state.uploads;
        match (with_commit, with_files) {
            // The class may have gained an exercise.
            (Some(index), _) => {
                uploads[index].read_again(new);
                index
            }
            (None, Some(index)) => {
                uploads[index].found.branch = new.found.branch;
                index
            }
            (None, None) => {
                uploads.push(Upload {
                    download_number: self.download,
                    ..new
                });
                uploads.len() - 1
            }
        }
    }

    fn is_selected(&self, upload: usize) -> bool {
        self.collected.selected.iter().any(|it| it.upload == upload)
    }

    fn note_unreadable(&mut self, errors: Vec<ReadError>) -> io::Result<()> {
        let unreadable = &mut self.collected.unreadable;
        for error in errors {
            match error {
                ReadError::Commit(reason) if unreadable.contains(&reason) => {}
                ReadError::Commit(reason) => unreadable.push(reason),
                ReadError::Host(error) => return Err(error),
            }
        }
        Ok(())
    }
}
