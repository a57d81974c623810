//! Remembers the entries of downloads that an earlier version passed over, and that this version
//! takes as uploads, such as a lone Rust file. The class has no copy of such an entry.

use std::collections::BTreeSet;

use super::{history, state_numbers};
use crate::uploads::input::parse_name;
use crate::{Class, ClassState, Download, Platform, Student, Upload};

/// The entries that were passed over, each with the number of a download that must be given again.
pub(crate) type PassedOver = BTreeSet<(String, u32)>;

impl Class {
    /// Records the entries that were passed over, if an earlier version has read all downloads.
    pub(crate) fn note_passed_over(&mut self) {
        let state = &self.state;
        let has_loose_files = state.platform == Platform::Folders && !state.has_collected();
        let is_inherited = state.inherited_downloads.is_none()
            && state.uploads.iter().any(Upload::is_read_by_earlier_version);
        if !has_loose_files || !is_inherited || !state.is_of_other_version() {
            return;
        }

        // Each state lists only the entries of its own latest download. A damaged history must not
        // keep the class from opening.
        let mut numbers = state_numbers(&self.dir).unwrap_or_default();
        numbers.retain(|&number| number < state.revision.number);

        let mut entries = PassedOver::new();
        for number in numbers {
            if let Ok(earlier) = history::read(&self.dir, number) {
                entries.extend(earlier.list_passed_over());
            }
        }
        entries.extend(state.list_passed_over());
        self.state.passed_over = entries;
    }
}

impl ClassState {
    /// Returns the ignored entries of the latest download that this version takes as uploads.
    fn list_passed_over(&self) -> PassedOver {
        let number = self.next_download() - 1;
        let mut entries = self.ignored_paths.clone();
        entries.retain(|entry| parse_name(Platform::Folders, entry, false).is_some());
        entries.into_iter().map(|entry| (entry, number)).collect()
    }

    /// Forgets the entries that waited for `download`. Each then waits for the next inherited download,
    /// in which its author may have returned to other work.
    pub(super) fn forget_passed_over(&mut self, download: &Download) {
        let Some(number) = download.oldest_possible_number else {
            return;
        };
        let has_successor = self.count_inherited_downloads() > Some(number);

        for (entry, awaited) in self.passed_over.clone() {
            let mut uploads = self.uploads.iter().chain(&download.uploads);
            if awaited != number || !uploads.any(|upload| upload.name == entry) {
                continue;
            }
            self.passed_over.remove(&(entry.clone(), number));
            if has_successor {
                self.passed_over.insert((entry, number + 1));
            }
        }
    }

    /// Returns the entries that are named after `student`, each with the number of its download.
    pub(crate) fn list_passed_over_of(&self, student: &Student) -> Vec<(&str, u32)> {
        let mut entries = Vec::new();
        for (entry, number) in &self.passed_over {
            let Some(found) = parse_name(Platform::Folders, entry, false) else {
                continue;
            };
            let mut names = vec![student.id.as_str(), &student.name];
            names.extend(student.identifiers.iter().map(String::as_str));
            for attempt in &student.attempts {
                let authors = &self.upload_of(attempt).found.authors;
                names.extend(authors.iter().map(|author| author.name.as_str()));
            }

            let is_named = |name: &str| {
                let mut authors = found.authors.iter();
                authors.any(|author| author.name.to_lowercase() == name.to_lowercase())
            };
            if names.into_iter().any(is_named) {
                entries.push((entry.as_str(), *number));
            }
        }
        entries
    }
}
