//! Finds out how old a download may be.
//!
//! A new upload is normally newer than the stored uploads, because an old download has only known
//! uploads. That does not hold in a class with *inherited* downloads, which an earlier version read.
//! This version finds work in more kinds of files, so such a download can bring a new upload.

use crate::{Class, ClassState, Upload};

impl Class {
    /// Returns the number of the oldest inherited download that `uploads` may be. Returns `None` if
    /// they cannot be an inherited download.
    pub(super) fn find_oldest_possible_download(&self, uploads: &[Upload]) -> Option<u32> {
        // An archive that could not be opened has left a note.
        let is_whole = |old: &Upload| {
            let submission = self.submission(&old.key);
            submission.is_ok_and(|it| it.notes.is_empty())
        };
        find_oldest(&self.state, uploads, is_whole)
    }
}

impl ClassState {
    /// Returns the number of inherited downloads, or `None` if this version has read all downloads.
    pub(super) fn count_inherited_downloads(&self) -> Option<u32> {
        let is_inherited = self.uploads.iter().any(Upload::is_read_by_earlier_version);
        let all_downloads = is_inherited.then(|| self.next_download() - 1);
        self.inherited_downloads.or(all_downloads)
    }
}

/// Does the work of [`Class::find_oldest_possible_download`]. `is_whole` tells whether all files of
/// a stored upload were read, so that its fingerprint is the same in every version.
fn find_oldest(
    state: &ClassState,
    uploads: &[Upload],
    is_whole: impl Fn(&Upload) -> bool,
) -> Option<u32> {
    let inherited_downloads = state.count_inherited_downloads()?;

    // An unreadable upload has the number of the last download that brought it, not the first.
    let is_inherited =
        |old: &&Upload| old.download_number <= inherited_downloads && old.error.is_none();

    let mut oldest = 1;
    for upload in uploads {
        let inherited = state.uploads.iter().filter(is_inherited);
        let versions = Vec::from_iter(inherited.filter(|old| old.has_same_origin(upload)));
        let Some(first) = versions.first() else {
            continue;
        };

        // A download is at least as new as each stored upload that it has.
        let unchanged = versions.iter().find(|old| old.has_same_files(upload));
        oldest = oldest.max(unchanged.unwrap_or(first).download_number);

        // No inherited download has code that a student has changed since.
        let is_changed = |old: &&Upload| upload.has_other_code(old) && is_whole(old);
        if unchanged.is_none() && versions.iter().all(is_changed) {
            return None;
        }
    }
    Some(oldest)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::uploads::attempts;
    use crate::uploads::matching::tests::upload;
    use crate::{Download, Platform};
    use moulinette_model::ids::ExerciseId;

    /// Adds a download in which each word is an upload, such as `cy=1`: a name and its code. The
    /// code `unread` stands for an archive that could not be opened.
    fn add(state: &mut ClassState, words: &str) {
        let id: ExerciseId = "ex00".parse().unwrap();
        let mut download = Download::default();
        for word in words.split(' ') {
            let (name, code) = word.split_once('=').unwrap();
            let mut upload = upload(Platform::Folders, name.trim_end_matches(".rs"));
            upload.name = name.to_owned();
            upload.key = word.to_owned();
            upload.found.fingerprint = code.to_owned();
            upload.other_work = [(id.clone(), String::new())].into();
            download.uploads.push(upload);
        }
        let is_whole = |old: &Upload| old.found.fingerprint != "unread";
        download.oldest_possible_number = find_oldest(state, &download.uploads, is_whole);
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
        let unordered = ["cy=2", "cy=1"];
        let (first, second) = ("ada=1 cy=unread", "ada=1 cy=2");
        assert_eq!(list_latest(&[first, second], &["ada=1 cy=1"]), unordered);
        assert_eq!(list_latest(&[first, second], &["cy=1"]), unordered);
        assert_eq!(list_latest(&[first], &[second, "ada=1 cy=1"]), unordered);

        // The earlier version could read neither attempt.
        let inherited = ["ada=1 bo=unread cy=unread", "ada=2 bo=unread cy=unread"];
        let later = ["ada=2 bo=1 cy=2", "ada=1 bo=1 cy=1"];
        assert_eq!(list_latest(&inherited, &later), unordered);

        // The earlier version stored nothing for a lone Rust file.
        let later = [second, "ada=1 cy.rs=1"];
        assert_eq!(list_latest(&["ada=1", second], &later), ["cy=2", "cy.rs=1"]);
        let later = ["ada=2 cy.rs=2", "ada=1 cy.rs=1"];
        let latest = list_latest(&["ada=1", "ada=2"], &later);
        assert_eq!(latest, ["cy.rs=2", "cy.rs=1"]);
    }

    #[test]
    fn a_file_that_was_passed_over_waits_for_the_later_downloads_too() {
        let mut state = ClassState::default();
        for words in ["ada=1 cy=1", "ada=2", "ada=3 cy=1"] {
            add(&mut state, words);
        }
        for upload in &mut state.uploads {
            upload.other_work.clear();
        }
        state.passed_over.insert(("cy.rs".to_owned(), 2));

        add(&mut state, "ada=2 cy.rs=2");
        assert_eq!(state.passed_over, [("cy.rs".to_owned(), 3)].into());
        add(&mut state, "ada=3 cy=1");
        assert!(state.passed_over.is_empty());
    }

    #[test]
    fn a_download_that_is_known_to_be_as_new_brings_the_latest_attempt() {
        let (first, second) = ("ada=1 cy=unread", "ada=2 cy=2");
        assert_eq!(list_latest(&[first], &["cy=3"]), ["cy=3"]);
        assert_eq!(list_latest(&[first, second], &["ada=2 cy=3"]), ["cy=3"]);
        assert_eq!(list_latest(&[first], &["ada=1 cy=1", second]), ["cy=2"]);
        assert_eq!(list_latest(&["cy=1", "cy=2"], &["cy=3", "cy=4"]), ["cy=4"]);
        assert_eq!(list_latest(&[], &[first, "cy=2", "cy=3"]), ["cy=3"]);
    }
}
