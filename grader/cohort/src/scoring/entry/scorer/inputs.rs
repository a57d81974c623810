//! Digests of everything that a student's line of grades, scorecard and report depend on.
//!
//! Equal digests spare the scoring, so an input that is missing here gives stale marks. A new field
//! of [`ClassState`], [`Student`] or [`Upload`] counts without a change to this module.

use std::collections::{BTreeMap, BTreeSet};
use std::io;

use jiff::Timestamp;

use super::Scorer;
use crate::class::acceptance::Acceptance;
use crate::class::judgement::Judgement;
use crate::class::marker_files::{DEDUCTIONS_FILE, files_about};
use crate::disk::storage;
use crate::scoring::review;
use crate::uploads::work;
use crate::{ClassState, Student, StudentId, Upload};
use moulinette_model::rules::HiddenResults;

/// The inputs of a [`Scorer`] other than its catalog, sorted by the students whom they concern.
pub(crate) struct Inputs<'a> {
    scorer: &'a Scorer<'a>,
    /// The digest of the part of the state that concerns everybody.
    shared: String,
    accepted: BTreeMap<&'a StudentId, Vec<&'a Acceptance>>,
    /// The judgements with the names of their decisions, by the student's ID.
    judgements: BTreeMap<&'a str, Vec<(&'a str, &'a Judgement)>>,
    /// For each version, the first upload that has or had that version.
    uploads: BTreeMap<String, &'a Upload>,
}

impl<'a> Inputs<'a> {
    pub(crate) fn new(scorer: &'a Scorer<'a>) -> Self {
        let state = &scorer.class.state;

        let mut accepted: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for acceptance in &state.accepted {
            if let Some(id) = &acceptance.student {
                accepted.entry(id).or_default().push(acceptance);
            }
        }

        // The name of a decision starts with the student's ID, which has no space.
        let mut judgements: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (name, judgement) in &state.judgements {
            let id = name.split(' ').next().unwrap_or_default();
            judgements
                .entry(id)
                .or_default()
                .push((name.as_str(), judgement));
        }

        let mut uploads = BTreeMap::new();
        for upload in &state.uploads {
            for version in upload
                .earlier_versions
                .iter()
                .cloned()
                .chain([upload.version()])
            {
                uploads.entry(version).or_insert(upload);
            }
        }

        Self {
            scorer,
            shared: digest_shared(state),
            accepted,
            judgements,
            uploads,
        }
    }

    /// Returns the digest of the inputs for `student`.
    ///
    /// # Errors
    ///
    /// Fails if a stored file exists and cannot be read.
    pub(crate) fn digest(&self, student: &Student) -> io::Result<String> {
        Ok(storage::digest_json(&(
            &self.shared,
            self.digest_enrolment(student),
            self.digest_attempts(student)?,
            self.digest_decisions(student),
            self.digest_sources(student)?,
            self.list_withheld(student),
            review::digest_influence(self.scorer, student),
        )))
    }

    /// Returns a digest of who `student` is, and of what the roster and the collections say.
    fn digest_enrolment(&self, student: &Student) -> String {
        let state = &self.scorer.class.state;

        // The attempt that counts is a result of scoring, and no input.
        let mut student = student.clone();
        student.select_attempt(None, &state.uploads);

        storage::digest_json(&(
            &student,
            self.scorer.line_of(&student),
            state.unlisted.contains(&student.id),
            state.collected.get(&student.id),
        ))
    }

    /// Returns a digest of the uploads of `student`, and of their stored results.
    fn digest_attempts(&self, student: &Student) -> io::Result<String> {
        let class = self.scorer.class;
        let roster = class.state.roster.as_ref();

        let mut attempts = Vec::new();
        for attempt in &student.attempts {
            let upload = class.state.upload_of(attempt);
            let lacks_hour = roster
                .zip(attempt.submitted_at)
                .is_some_and(|(roster, time)| roster.days_without_hour.contains(&time));
            attempts.push((
                upload,
                lacks_hour,
                class.results_key(upload),
                class.digest_results(upload)?,
            ));
        }
        Ok(storage::digest_json(&attempts))
    }

    /// Returns a digest of what instructors, markers and teachers have decided about `student`.
    fn digest_decisions(&self, student: &Student) -> String {
        let state = &self.scorer.class.state;
        let decisions = &self.scorer.decisions;
        let id = student.id.as_str();
        let files = files_about(student);

        storage::digest_json(&(
            format!("{:?}", decisions.adjustments.get(id)),
            decisions.choices.get(id),
            format!("{:?}", decisions.times.get(id)),
            decisions.excused.get(id),
            decisions.extensions.get(id),
            self.judgements.get(id),
            self.accepted.get(&student.id),
            state.teachers_grades.get(&student.id),
            Vec::from_iter(files.iter().map(|file| state.marks_files.texts_of(file))),
        ))
    }

    /// Returns a digest of the stored files of the [versions](Self::list_versions) that concern
    /// `student`. A key names the contents of its file, but the file can be damaged, lost or restored.
    fn digest_sources(&self, student: &Student) -> io::Result<String> {
        let versions = self.list_versions(student);

        let mut keys: BTreeSet<&str> = BTreeSet::new();
        let mut present_versions = Vec::new();
        for version in &versions {
            let (sources_key, other_files_key) = work::split_version(version);
            keys.extend([sources_key, other_files_key]);

            // An upload that was read again supplies the files that an older version lacks.
            let upload = self.uploads.get(version);
            keys.extend(upload.map(|upload| upload.other_files.as_str()));
            present_versions.push(upload.map(|upload| upload.version()));
        }

        let mut digests = Vec::new();
        for key in keys.into_iter().filter(|key| !key.is_empty()) {
            digests.push((key, self.scorer.class.digest_copy(key)?));
        }
        Ok(storage::digest_json(&(present_versions, digests)))
    }

    /// Returns the versions of the student's attempts, and of the work that decisions were made for.
    fn list_versions(&self, student: &Student) -> BTreeSet<String> {
        let state = &self.scorer.class.state;
        let mut versions = BTreeSet::from_iter(state.attempt_versions(student));

        let judgements = self.judgements.get(student.id.as_str());
        for (_, judgement) in judgements.into_iter().flatten() {
            versions.extend(judgement.versions.iter().cloned());
        }
        if let Some(grade) = state.teachers_grades.get(&student.id) {
            versions.extend(grade.versions.iter().cloned());
        }

        let entries = state.marks_files.history(student).entries;
        versions.extend(entries.into_iter().map(|entry| entry.version));
        versions
    }

    /// Returns the times until which results are withheld from `student` now, and from the class.
    fn list_withheld(&self, student: &Student) -> Vec<Option<Timestamp>> {
        let catalog = self.scorer.catalog;
        if catalog.rules.hidden_results == HiddenResults::Immediate {
            return Vec::new();
        }

        let own_rules = self.scorer.rules_of(student);
        let now = Timestamp::now();

        let mut times = Vec::new();
        for id in catalog.packages.keys() {
            times.push(own_rules.withheld_until(id, now));
            times.push(catalog.rules.withheld_until(id, now));
        }
        times
    }
}

/// Returns a digest of `state` without its personal parts, and without the parts that scoring does
/// not read.
fn digest_shared(state: &ClassState) -> String {
    let mut shared = state.clone();

    // Scoring does not read these.
    shared.revision = Default::default();
    shared.unannounced_changes = None;
    shared.sandbox = None;
    shared.marks.clear();
    shared.removed.clear();
    shared.confirmed_stops.clear();

    // `Inputs::digest` covers each student's share of these.
    shared.students.clear();
    shared.uploads.clear();
    shared.collected.clear();
    shared.facts = Default::default();
    shared.unlisted.clear();
    shared.regrades.clear();
    shared.adjustments.clear();
    shared.accepted.clear();
    shared.teachers_grades.clear();
    shared.marks_files = Default::default();
    shared.judgements.clear();
    if let Some(roster) = &mut shared.roster {
        roster.lines.clear();
        roster.days_without_hour.clear();

        // Scoring does not read these either.
        roster.warnings.clear();
        roster.file_digest = None;
    }

    let deductions = state.marks_files.texts_of(DEDUCTIONS_FILE);
    storage::digest_json(&(shared, state.has_collected(), deductions))
}
