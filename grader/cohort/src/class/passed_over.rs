//! The entries of downloads whose work a class lacks, although this version would read that work.
//!
//! Only the [migration](super::migration) finds such entries. Each is forgotten when a download
//! brings it again. Its work may then be older than the student's later attempts.

use std::collections::BTreeMap;

use crate::uploads::input::parse_name;
use crate::{ClassState, Platform, Student};

/// The names of the entries that were passed over, each with the number of its first download.
pub(crate) type PassedOver = BTreeMap<String, u32>;

impl ClassState {
    /// Returns the entries that are named after `student` and are no upload of the class.
    pub(crate) fn list_passed_over_of(&self, student: &Student) -> Vec<&str> {
        let mut names = vec![student.id.as_str(), &student.name];
        names.extend(student.identifiers.iter().map(String::as_str));
        for attempt in &student.attempts {
            let authors = &self.upload_of(attempt).found.authors;
            names.extend(authors.iter().map(|author| author.name.as_str()));
        }

        let is_named_after_student = |entry: &str| {
            let found = parse_name(Platform::Folders, entry, false);
            let mut authors = found.iter().flat_map(|found| &found.authors);
            authors.any(|author| {
                let author = author.name.to_lowercase();
                names.iter().any(|name| name.to_lowercase() == author)
            })
        };

        let mut entries = Vec::from_iter(self.passed_over.keys().map(String::as_str));
        entries.retain(|entry| is_named_after_student(entry));
        entries.retain(|entry| self.uploads.iter().all(|upload| upload.name != *entry));
        entries
    }
}
