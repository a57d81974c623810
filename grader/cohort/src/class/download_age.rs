//! Finds out how old a download may be.
//!
//! A new upload is normally newer than the stored uploads, because an old download has only known
//! uploads. That does not hold in a class whose first downloads were read by an earlier version.
//! This version finds work in more kinds of files, so an old download can bring a new upload.

use std::collections::BTreeSet;

use crate::{ClassState, Upload};

impl ClassState {
    /// Records how many downloads an earlier version has read. Call this before a download is added,
    /// because an upload that is read again no longer shows who read it first.
    pub(super) fn count_inherited_downloads(&mut self) {
        let is_inherited = self.uploads.iter().any(Upload::is_read_by_earlier_version);
        if self.inherited_downloads.is_none() && is_inherited {
            self.inherited_downloads = Some(self.next_download() - 1);
        }
    }

    /// Returns the numbers of the stored downloads that may be newer than the download of `uploads`.
    ///
    /// A download is at least as new as each stored upload that it has.
    pub(super) fn list_possibly_newer_downloads(&self, uploads: &[Upload]) -> BTreeSet<u32> {
        let Some(inherited_downloads) = self.inherited_downloads else {
            return BTreeSet::new();
        };
        let mut reached = BTreeSet::from([1]);
        reached.extend(uploads.iter().filter_map(|it| self.find_download_of(it)));

        // An upload that this version stored may itself be from an old download. So it says nothing
        // about the downloads of the earlier version.
        let is_inherited = |number: u32| number <= inherited_downloads;
        let is_reached = |number: u32| {
            let mut later = reached.range(number..);
            later.any(|&other| is_inherited(other) == is_inherited(number))
        };
        let stored = 1..self.next_download();
        stored.filter(|&number| !is_reached(number)).collect()
    }

    /// Returns the number of the download that first brought `upload`, or else its name.
    fn find_download_of(&self, upload: &Upload) -> Option<u32> {
        // An unreadable upload gets the number of each download that brings it again.
        let readable = || self.uploads.iter().filter(|old| old.error.is_none());
        let unchanged = readable().find(|old| old.is_same(upload));
        let first = unchanged.or_else(|| readable().find(|old| old.has_same_origin(upload)))?;
        Some(first.download_number)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::uploads::attempts;
    use crate::uploads::matching::tests::upload;
    use crate::{Download, Platform};

    /// Adds a download in which each word is an upload, such as `cy=1`: a name and its contents.
    fn add(state: &mut ClassState, words: &str) {
        let mut download = Download::default();
        for word in words.split(' ') {
            let (name, _) = word.split_once('=').unwrap();
            download.uploads.push(Upload {
                name: name.to_owned(),
                key: word.to_owned(),
                other_work: [("ex00".parse().unwrap(), String::new())].into(),
                ..upload(Platform::Folders, name.trim_end_matches(".rs"))
            });
        }
        state.add_and_match(Some(download), None);
    }

    /// Returns the uploads that may be Cy's latest, once an earlier version has read the
    /// `inherited` downloads, and this version the `later` ones.
    fn list_latest(inherited: &[&str], later: &[&str]) -> Vec<String> {
        let mut state = ClassState::default();
        for words in inherited {
            add(&mut state, words);
        }
        for upload in &mut state.uploads {
            upload.other_work.clear();
        }
        for words in later {
            add(&mut state, words);
        }

        let student = state.students.iter().find(|it| it.id.as_str() == "cy");
        let student = student.unwrap();
        let numbers = attempts::latest(&student.attempts, &state.uploads);
        let key = |number| state.upload_of(student.attempt(number)).key.clone();
        numbers.into_iter().map(key).collect()
    }

    #[test]
    fn new_work_in_an_old_download_does_not_replace_a_resubmission() {
        let unordered = ["cy=2", "cy=found"];
        let (first, second) = ("ada=1 cy=unread", "ada=1 cy=2");
        let again = "ada=1 cy=found";
        assert_eq!(list_latest(&[first, second], &[again]), unordered);
        assert_eq!(list_latest(&[first, second], &["cy=found"]), unordered);
        assert_eq!(list_latest(&[first], &[second, again]), unordered);

        // The earlier version stored nothing for a lone Rust file.
        let unordered = ["cy=2", "cy.rs=1"];
        let later = [second, "ada=1 cy.rs=1"];
        assert_eq!(list_latest(&["ada=1", second], &later), unordered);

        // The first download that is given again does not date the next.
        let inherited = ["ada=1", "ada=1 bo=1", "ada=1 bo=1 cy=2"];
        let later = ["ada=1 di.rs=1", "ada=1 bo=1 di.rs=1 cy.rs=1"];
        assert_eq!(list_latest(&inherited, &later), unordered);
    }

    #[test]
    fn a_download_that_is_known_to_be_as_new_brings_the_latest_attempt() {
        let (first, second) = ("ada=1 cy=1", "ada=2 cy=2");
        assert_eq!(list_latest(&[first], &["cy=3"]), ["cy=3"]);
        assert_eq!(list_latest(&["ada=1", "cy=2"], &["cy=3"]), ["cy=3"]);
        assert_eq!(list_latest(&[first, second], &["ada=2 cy=3"]), ["cy=3"]);
        assert_eq!(list_latest(&[first], &[second, "ada=2 cy=3"]), ["cy=3"]);
        assert_eq!(list_latest(&[], &[first, "cy=2", "cy=3"]), ["cy=3"]);
    }
}
