//! Gives students the uploads that a `[[choice]]` in `adjustments.toml` calls theirs.

use std::collections::{BTreeMap, BTreeSet};

use toml::{Table, Value};

use super::stated_times::Occasion;
use crate::uploads::matching;
use crate::{ClassState, Student, Upload};

impl ClassState {
    /// Makes `text` the copy of `adjustments.toml`, and matches the uploads again if it chooses others.
    pub(crate) fn set_adjustments(&mut self, text: String) {
        let chooses_others = list_chosen(&text) != list_chosen(&self.adjustments);
        self.adjustments = text;

        // The roster's time for a student is now that of the upload.
        if chooses_others && !self.is_synced() {
            self.record_times(&Occasion::default());
            self.derive();
        }
    }

    /// Matches `uploads` with the roster, as if its column `upload` named the chosen uploads too.
    pub(super) fn match_with_choices(&self, uploads: &[Upload]) -> Vec<Student> {
        let students = matching::students(uploads, self.roster.as_ref());
        let mut chosen = list_chosen(&self.adjustments);
        let has_choices = !chosen.is_empty() && !self.is_synced();
        let Some(mut roster) = self.roster.as_ref().filter(|_| has_choices).cloned() else {
            return students;
        };

        // A line that names an upload is matched with no other.
        for student in &students {
            if let Some(names) = chosen.get_mut(student.id.as_str()) {
                let own = student.attempts.iter().map(|it| &uploads[it.upload]);
                names.extend(own.map(|upload| upload.name.clone()));
            }
        }
        for line in &mut roster.lines {
            if let Some(names) = chosen.remove(line.student.id.as_str()) {
                line.upload = Vec::from_iter(names).join("|");
            }
        }
        matching::students(uploads, Some(&roster))
    }
}

/// Returns the names of the uploads that `text` chooses, by student. A mistake in the text is reported
/// when it is validated.
fn list_chosen(text: &str) -> BTreeMap<String, BTreeSet<String>> {
    let file: Table = text.parse().unwrap_or_default();
    let choices = file.get("choice").and_then(Value::as_array);

    let mut chosen: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    for choice in choices.into_iter().flatten() {
        let cell = |key| Some(choice.get(key)?.as_str()?.to_owned());
        if let (Some(id), Some(name)) = (cell("student"), cell("upload")) {
            chosen.entry(id).or_default().insert(name);
        }
    }
    chosen
}
