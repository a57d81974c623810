//! Refuses classes that moulinette 1.0 wrote, and converts classes that moulinette 1.1 wrote.
//!
//! Version 1.1 compared only the graded sources of uploads to decide whether a cell of the sheet or
//! an adjustment still applied. The conversion keeps the marks that this gave, and makes every
//! later change of a text file count.

use std::collections::BTreeMap;
use std::path::Path;

use serde::Deserialize;

use super::{Class, ClassError, read_state};
use crate::judgement::{Judgement, Judgements};
use crate::layout::{STATE_FILE, history_file};
use crate::storage::{self, Format, Remedy};
use crate::student::CombinedUploads;
use crate::work::{self, NO_UPLOAD, OtherTexts};
use crate::{ClassState, CohortError, Concern, Student, Upload};
use crate::{attempts, matching};
use moulinette_model::ids::ExerciseId;
use moulinette_submission::load::{LoadOutcome, Submission};

/// The keys of `class.json` that tell whether moulinette 1.0 or a later release wrote the file.
#[derive(Deserialize)]
struct VersionKeys {
    #[serde(rename = "format")]
    _format: Format,
    /// Whether the marks follow the rules of moulinette 1.0. Release 1.0 did not write this key, so
    /// `None` means `true`. Release 1.1 writes `true` until it has graded the class itself.
    has_old_rules: Option<bool>,
}

impl Class {
    /// Fails if `dir` holds a class of moulinette 1.0, whose marks follow other rules. Nothing is
    /// written. A missing or damaged `class.json` passes, and is reported when the class is opened.
    pub fn refuse_version_1_0(dir: &Path) -> Result<(), CohortError> {
        let Ok(Some(bytes)) = storage::read(&dir.join(STATE_FILE)) else {
            return Ok(());
        };
        let Ok(keys) = serde_json::from_slice::<VersionKeys>(&bytes) else {
            return Ok(());
        };
        if keys.has_old_rules == Some(false) {
            return Ok(());
        }

        let dir = dir.to_owned();
        Err(ClassError::ClassOfVersion1_0 { dir }.into())
    }

    /// Returns the class in `dir` with a `state` that was read from `class.json` or the history. A
    /// state that moulinette 1.1 wrote is converted in memory, and is saved with the class's next
    /// change.
    pub(crate) fn with_stored_state(dir: &Path, state: ClassState) -> Self {
        let mut class = Self {
            dir: dir.to_owned(),
            state,
        };
        if class.state.is_of_version_1_1 {
            class.add_digests_of_other_texts();
            class.add_combined_uploads();
            class.add_other_files_to_outcomes();
            class.convert_judgements();
            class.state.is_of_version_1_1 = false;
        }
        class
    }

    /// Gives each upload the digests of its text files that are not graded, by which a change to a
    /// file such as a written answer is recognised.
    fn add_digests_of_other_texts(&mut self) {
        for index in 0..self.state.uploads.len() {
            // Without a stored copy the texts stay unknown, until a download brings them.
            if let Some(texts) = self.read_other_texts(&self.state.uploads[index]) {
                self.state.uploads[index].other_texts = texts;
            }
        }
    }

    /// Returns the digests of the upload's other text files, or `None` if they are not stored.
    fn read_other_texts(&self, upload: &Upload) -> Option<OtherTexts> {
        if upload.other_files.is_empty() {
            return None;
        }
        let files = self.other_files(&upload.other_files).ok()?;
        let exercises: Vec<ExerciseId> = upload.work.keys().cloned().collect();
        Some(work::digest_other_texts(&files, &exercises))
    }

    /// Gives each attempt the uploads that moulinette 1.1 counted as that attempt. A resubmission
    /// with the same sources replaced the attempt's other files, so only the history has them all.
    fn add_combined_uploads(&mut self) {
        let mut combined = vec![CombinedUploads::default(); self.state.uploads.len()];
        let mut last_keys = BTreeMap::new();
        for number in 1..=self.state.revision.number {
            let path = history_file(&self.dir, number);
            if let Ok(Some(earlier)) = read_state(&path, Remedy::ChooseAnotherState) {
                self.collect_uploads(&earlier, &mut combined, &mut last_keys);
            }
        }
        self.collect_uploads(&self.state, &mut combined, &mut last_keys);

        for (upload, combined) in self.state.uploads.iter_mut().zip(combined) {
            upload.combined = Some(combined);
        }
    }

    /// Adds the texts and the times of the uploads in the state `earlier` to `combined`, which has
    /// an element for each upload of the class. `last_keys` has the key of the other files that were
    /// added last, by the index of the upload.
    fn collect_uploads(
        &self,
        earlier: &ClassState,
        combined: &mut [CombinedUploads],
        last_keys: &mut BTreeMap<usize, String>,
    ) {
        // This maps the index of each resubmitted upload in `earlier` to its index in the class.
        let mut resubmitted = BTreeMap::new();
        for (old_index, old) in earlier.uploads.iter().enumerate() {
            let Some(index) = self.state.uploads.iter().position(|upload| {
                upload.download == old.download
                    && upload.has_key(&old.key)
                    && upload.has_same_origin(old)
            }) else {
                continue;
            };

            let last_key = last_keys.insert(index, old.other_files.clone());
            if last_key.as_ref() == Some(&old.other_files) {
                continue;
            }

            let known = &mut combined[index];
            known.times.extend(old.roster_times.values());
            let is_resubmission = !known.other_texts.is_empty();
            if let Some(texts) = self.read_other_texts(old)
                && known.other_texts.insert(texts)
                && is_resubmission
            {
                resubmitted.insert(old_index, index);
            }
        }
        if resubmitted.is_empty() {
            return;
        }

        // 1.1 did not store the time that Moodle's worksheet gave for a resubmission.
        for student in matching::students(&earlier.uploads, earlier.roster.as_ref()) {
            for attempt in &student.attempts {
                if let Some(&index) = resubmitted.get(&attempt.upload) {
                    let time = attempts::roster_time(&student, attempt);
                    combined[index].times.extend(time);
                }
            }
        }
    }

    /// Adds to each recorded mark the key of the stored files that are not graded, from the upload
    /// that counted. Release 1.1 did not record this key.
    fn add_other_files_to_outcomes(&mut self) {
        let state = &mut self.state;
        for student in &state.students {
            if let Some(outcome) = state.marks.get_mut(&student.id)
                && let Some(upload) = &student.upload
                && upload.has_key(&outcome.upload)
            {
                outcome.other_files.clone_from(&upload.other_files);
            }
        }
    }

    /// Makes each decision apply to the same attempts as in moulinette 1.1, and to no later work.
    ///
    /// Release 1.1 recorded only the key of the graded sources that a decision was for, and applied
    /// the decision to every attempt with those sources. The judgement now lists the versions of
    /// those attempts.
    fn convert_judgements(&mut self) {
        let mut converted = self.state.judgements.clone();
        for student in self.state.everyone() {
            for (name, decision, old) in list_judgements(&self.state.judgements, student) {
                let new = converted
                    .get_mut(name)
                    .expect("both maps have the same names");

                // Points that release 1.1 ignored, because their maximum had changed, apply to no
                // work.
                if self.was_set_aside(student, name, decision) {
                    new.versions.clear();
                    continue;
                }

                for upload in self.find_covered_uploads(student, decision, old) {
                    new.versions.retain(|version| *version != upload.key);
                    if !new.versions.contains(&upload.version()) {
                        new.versions.push(upload.version());
                    }
                }
            }
        }
        self.state.judgements = converted;
    }

    /// Returns the student's uploads to which moulinette 1.1 applied a decision, so that the
    /// upgraded class can apply the decision to the same uploads.
    ///
    /// `decision` is the decision's name without its owner, such as `ex00/design 12`. In a
    /// `judgement` of release 1.1, `versions` holds keys, which are digests of the graded sources
    /// alone.
    fn find_covered_uploads(
        &self,
        student: &Student,
        decision: &str,
        judgement: &Judgement,
    ) -> Vec<&Upload> {
        let attempts = student.attempts.iter();
        let mut uploads: Vec<&Upload> = attempts.map(|it| self.state.upload_of(it)).collect();

        // A decision may name an attempt by its number. If that attempt has or once had one of the
        // judged keys, the decision was for the attempt's current sources. Otherwise, the decision
        // applied to nothing.
        let mut judged_keys = judgement.versions.clone();
        if let Some(number) = judgement.attempt {
            match uploads.get(number - 1) {
                Some(named) if judged_keys.iter().any(|key| named.has_key(key)) => {
                    judged_keys = vec![named.key.clone()];
                }
                _ => return Vec::new(),
            }
        }

        // A decision whose first word is an exercise is about that exercise only. Any other
        // decision, such as `mark 80`, is about all exercises.
        let mut exercises = self.exercises();
        let first_word = decision.split([' ', '/']).next();
        if let Some(id) = exercises.iter().find(|id| Some(id.as_str()) == first_word) {
            exercises = vec![id.clone()];
        }

        // Release 1.1 applied the decision to every upload with the judged sources for these
        // exercises.
        uploads.retain(|upload| {
            let is_covered = |key: &String| self.has_same_sources(key, &upload.key, &exercises);
            judged_keys.iter().any(is_covered)
        });
        uploads
    }

    /// Returns whether the uploads with these keys have the same graded sources for `exercises`.
    fn has_same_sources(
        &self,
        first_key: &str,
        second_key: &str,
        exercises: &[ExerciseId],
    ) -> bool {
        if first_key == second_key {
            return true;
        }

        let read = |key: &str| match key {
            NO_UPLOAD => Ok(Submission::default()),
            _ => self.submission(key),
        };
        let (Ok(first), Ok(second)) = (read(first_key), read(second_key)) else {
            return false;
        };

        // The sources of a malformed exercise are not stored, so they may differ.
        let is_malformed = |id| matches!(first.exercises.get(id), Some(LoadOutcome::Malformed(_)));
        !exercises.iter().any(is_malformed)
            && work::digest_sources(&first, exercises) == work::digest_sources(&second, exercises)
    }

    /// Returns whether moulinette 1.1 gave the student a mark while ignoring a hand mark, because
    /// the criterion's maximum had changed since the points were given. Under the present rules,
    /// such points would leave the student without a mark.
    ///
    /// `name` is the key of the hand mark's judgement, such as `ada ex00/design 12, attempt 2` for
    /// 12 points in the criterion `design`. `decision` is the same name without its owner, here
    /// `ex00/design 12, attempt 2`.
    fn was_set_aside(&self, student: &Student, name: &str, decision: &str) -> bool {
        // Such a student has a mark, and is on the attention list because of a decision.
        let has_listed_mark = self.state.marks.get(&student.id).is_some_and(|outcome| {
            outcome.status.has_mark() && outcome.concerns.contains(&Concern::Decision)
        });
        if !has_listed_mark {
            return false;
        }

        // The maximum is recorded under the name without the attempt, `ada ex00/design 12`.
        let name_of_points = name
            .rsplit_once(", attempt ")
            .map_or(name, |(start, _)| start);
        let judgement = self.state.judgements.get(name_of_points);
        let Some(marked_maximum) = judgement.and_then(|judgement| judgement.maximum) else {
            return false;
        };

        let mut words = decision.split(['/', ' ']);
        let exercise = words.next().and_then(|word| word.parse().ok());
        let criterion = words.next().and_then(|word| word.parse().ok());
        let (Some(exercise), Some(criterion)) = (exercise, criterion) else {
            return false;
        };
        let current_maximum = self.state.rubrics.points(&exercise, &criterion);

        // Zero is the same out of any maximum.
        let is_zero = name_of_points.ends_with(" 0");
        decision.contains('/') && !is_zero && current_maximum.is_some_and(|it| it != marked_maximum)
    }
}

/// Lists the judgements of the decisions about `student` and their team. Each comes with its whole
/// name, such as `ada ex00 +5`, and with the name without its owner, such as `ex00 +5`.
fn list_judgements<'a>(
    judgements: &'a Judgements,
    student: &Student,
) -> Vec<(&'a str, &'a str, &'a Judgement)> {
    let mut found = Vec::new();
    for owner in [
        format!("{} ", student.id),
        format!("team {} ", student.team),
    ] {
        for (name, judgement) in judgements.range(owner.clone()..) {
            let Some(decision) = name.strip_prefix(&owner) else {
                break;
            };
            found.push((name.as_str(), decision, judgement));
        }
    }
    found
}
