//! Combines the class directories that `--partition` produced.

use std::path::Path;

use super::class::{SUBMISSIONS, file_of};
use super::{Class, CohortError};

impl Class {
    /// Copies the results of this class and `others` into `output`, which may be one of them.
    ///
    /// # Errors
    ///
    /// Fails before writing anything if the settings or the students differ.
    pub fn merge(&self, others: &[Self], output: &Path) -> Result<Self, CohortError> {
        for other in others {
            if let Some(difference) = self.difference(other) {
                return Err(CohortError::Input(format!(
                    "`{}` and `{}` differ in {difference}; grade all parts with the same program, input and options",
                    self.dir.display(),
                    other.dir.display()
                )));
            }
        }
        if let Some(existing) = Self::open_if_present(output)? {
            existing.require_same(self.manifest.settings.seed, &self.exercises())?;
        }
        let merged = Self {
            dir: output.to_owned(),
            manifest: self.manifest.clone(),
        };
        let parts = || others.iter().chain([self]);
        for upload in merged.uploads() {
            for record in parts().filter_map(|part| part.record(upload)) {
                merged.improve(upload, &record)?;
            }
            let file = file_of(SUBMISSIONS, upload);
            if let Some(bytes) = parts().find_map(|part| std::fs::read(part.dir.join(&file)).ok()) {
                merged.write(file, &bytes)?;
            }
        }
        merged.save()?;
        Ok(merged)
    }

    fn difference(&self, other: &Self) -> Option<String> {
        let (ours, theirs) = (&self.manifest, &other.manifest);
        let mut students = ours.students.iter().chain(&theirs.students);
        let changed = students.find(|student| !ours.students.contains(student) || !theirs.students.contains(student));
        ours.settings
            .difference(&theirs.settings)
            .or_else(|| (ours.assignment != theirs.assignment).then(|| "the assignment".to_owned()))
            .or_else(|| changed.map(|student| format!("the upload or roster line of {}", student.id)))
    }
}
