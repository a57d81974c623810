//! Combines the class directories that `--partition` produced.
//!
//! The parts are added to the output as a download would be, so it keeps what it had.

use super::adjustments::ADJUSTMENTS;
use super::hand_marks::{self, HAND_MARKS};
use super::{Class, CohortError, Concern, Download, Manifest, Update, Upload, announce, changes};
use moulinette_course::Course;

impl Update {
    /// Adds the uploads, the roster and the results of `parts`. The class may be one of them.
    ///
    /// # Errors
    ///
    /// Fails before writing anything if their settings, downloads or rosters differ.
    pub fn merge(&mut self, parts: &[Class]) -> Result<(), CohortError> {
        let Some((first, others)) = parts.split_first() else {
            return Ok(());
        };
        for other in others {
            if let Some(difference) = difference(&first.manifest, &other.manifest) {
                return Err(CohortError::Input(format!(
                    "`{}` and `{}` differ in {difference}; grade all parts with the same program, input and options",
                    first.dir.display(),
                    other.dir.display()
                )));
            }
        }
        self.set_settings(first.manifest.settings.clone())?;
        let manifest = &mut self.class.manifest;
        if self.saved.is_none() {
            manifest.language = first.manifest.language;
            manifest.removed.clone_from(&first.manifest.removed);
        }
        for part in parts {
            add_earlier_uploads(manifest, &part.manifest);
            for (key, &grading) in &part.manifest.regrades {
                let own = manifest.regrades.entry(key.clone()).or_default();
                *own = grading.max(*own);
            }
        }
        let download = Download {
            uploads: current(&first.manifest).cloned().collect(),
            ignored: first.manifest.ignored.clone(),
        };
        manifest.take_in(Some(download), first.manifest.latest_roster());
        parts.iter().try_for_each(|part| self.copy_results(part))
    }

    /// Puts the rubrics of `parts` into `course`, where it has no replacement yet.
    pub(super) fn apply_rubrics_of_parts(
        &self,
        course: &mut Course,
        parts: &[Class],
    ) -> Result<(), CohortError> {
        let Some((first, others)) = parts.split_first() else {
            return Ok(());
        };
        for other in others.iter().filter(|_| !self.confirmed) {
            let files = first.manifest.rubrics.files();
            let undecided = files.filter(|(name, _)| !course.has_replaced_rubric(name));
            let differences = undecided.flat_map(|(name, text)| {
                changes::in_rubric(
                    name,
                    text,
                    other.manifest.rubrics.text(name),
                    &first.manifest,
                )
            });
            let differences: Vec<_> = differences.collect();
            if !differences.is_empty() {
                let (first, other) = (first.dir.display(), other.dir.display());
                return Err(CohortError::Input(format!(
                    "`{first}` and `{other}` have different rubrics:\n{}\nNothing was changed. Give the right ones \
                     with `--rubrics`, or add `--confirm` to use those of `{first}`.",
                    announce::list(&differences)
                )));
            }
        }
        first.manifest.rubrics.apply_own(course, &first.dir);
        // Where the parts only followed a course, the class's own files come first.
        self.class
            .manifest
            .rubrics
            .apply_own(course, &self.class.dir);
        first.manifest.rubrics.apply_all(course, &first.dir);
        Ok(())
    }

    fn copy_results(&mut self, part: &Class) -> Result<(), CohortError> {
        let class = &self.class;
        for upload in part
            .manifest
            .uploads
            .iter()
            .filter(|upload| upload.error.is_none())
        {
            class.store_submission_as(&upload.key, &part.submission(&upload.key)?)?;
            if part.results_key(upload) == class.results_key(upload)
                && let Some(record) = part.record(upload)?
            {
                class.improve(upload, &record)?;
            }
        }
        let theirs = super::storage::read(&part.dir.join(HAND_MARKS))?.unwrap_or_default();
        let is_unused = !hand_marks::values(&String::from_utf8_lossy(&theirs)).is_empty()
            && super::storage::read(&class.dir.join(HAND_MARKS))? != Some(theirs);
        let own = super::storage::read(&class.dir.join(ADJUSTMENTS))?.unwrap_or_default();
        if super::storage::read(&part.dir.join(ADJUSTMENTS))?.is_some_and(|theirs| theirs != own) {
            self.note(
                Concern::Ignored,
                format!(
                    "`{}` is not used; move its entries to the {ADJUSTMENTS} of the merged class",
                    part.dir.join(ADJUSTMENTS).display()
                ),
            );
        }
        if is_unused {
            let path = part.dir.join(HAND_MARKS);
            let text = format!(
                "`{}` is not used; copy its rows to that of the merged class",
                path.display()
            );
            self.note(Concern::Ignored, text);
        }
        Ok(())
    }
}

/// Adds the uploads that `part` has from earlier downloads, unless `manifest` has them.
fn add_earlier_uploads(manifest: &mut Manifest, part: &Manifest) {
    let (mut number, mut last) = (manifest.next_download() - 1, None);
    for upload in part
        .uploads
        .iter()
        .filter(|upload| !upload.is_current && upload.error.is_none())
    {
        if !manifest.uploads.iter().any(|known| known.is_same(upload)) {
            number += u32::from(last.replace(upload.download) != Some(upload.download));
            manifest.uploads.push(Upload {
                download: number,
                ..upload.clone()
            });
        }
    }
}

fn current(manifest: &Manifest) -> impl Iterator<Item = &Upload> {
    manifest.uploads.iter().filter(|upload| upload.is_current)
}

fn difference(ours: &Manifest, theirs: &Manifest) -> Option<String> {
    let upload = || {
        let lacks =
            |manifest, upload: &Upload| !current(manifest).any(|other| other.is_same(upload));
        let mut uploads = current(ours).chain(current(theirs));
        uploads.find(|upload| lacks(ours, upload) || lacks(theirs, upload))
    };
    let line = || {
        let [ours, theirs] =
            [ours, theirs].map(|part| part.latest_roster().unwrap_or_default().lines);
        let mut lines = ours.iter().chain(&theirs);
        let changed = lines.find(|line| !ours.contains(line) || !theirs.contains(line));
        changed.map(|line| format!("the roster line of {}", line.student.id))
    };
    ours.settings
        .difference(&theirs.settings)
        .or_else(|| (ours.assignment != theirs.assignment).then(|| "the assignment".to_owned()))
        .or_else(|| upload().map(|upload| format!("the upload `{}`", upload.name)))
        .or_else(line)
}
