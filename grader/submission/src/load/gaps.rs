//! Tells the student's own work from the starter, and finds work that was not read.

use std::collections::BTreeMap;

use super::{LoadOutcome, Sources, is_untouched_starter};
use crate::completion::is_outside_build;
use crate::student_manifest;
use moulinette_model::exercise::Exercise;
use moulinette_model::message::Message;

/// The IDs of the messages which say that a file is past one of the [`super::LoadLimits`].
const LIMITS: [&str; 2] = ["files-large-file", "files-large-exercise"];

/// The ID of the message which says that a file is a pointer of Git LFS.
const LFS_POINTER: &str = "files-lfs-pointer";

impl Sources {
    /// Returns the paths of the graded Rust files whose code differs from the starter of `exercise`.
    pub fn list_own_files(&self, exercise: &Exercise) -> Vec<&str> {
        let mut paths = Vec::new();
        for (path, text) in &self.files {
            let file = BTreeMap::from([(path.clone(), text.clone())]);
            if !is_outside_build(path, exercise) && !is_untouched_starter(&file, exercise) {
                paths.push(path.as_str());
            }
        }
        paths
    }

    /// Returns whether these sources have no other code than the starter of `exercise`.
    pub fn is_starter(&self, exercise: &Exercise) -> bool {
        !self.files.is_empty() && self.list_own_files(exercise).is_empty()
    }
}

impl LoadOutcome {
    /// Returns the path of a file that was not read because of a limit, and a message that names the
    /// limit.
    pub fn find_file_past_limit(&self) -> Option<(&str, &Message)> {
        self.list_unread(&LIMITS).into_iter().next()
    }

    /// Returns the path of each file that is only a pointer of Git LFS, and a message that says so.
    pub fn list_lfs_pointers(&self) -> Vec<(&str, &Message)> {
        self.list_unread(&[LFS_POINTER])
    }

    /// Like [`Self::list_lfs_pointers`], but returns the first file in which students write their
    /// work on `exercise`. The course's own data may be in Git LFS too.
    pub fn find_work_in_lfs(&self, exercise: &Exercise) -> Option<(&str, &Message)> {
        let is_work = |path: &str| {
            let is_tested_data = exercise.tests.own_files.iter().any(|file| file == path);
            let is_code = path.ends_with(".rs") && !is_outside_build(path, exercise);
            is_tested_data || is_code || path.ends_with(student_manifest::FILE)
        };
        let mut pointers = self.list_lfs_pointers().into_iter();
        pointers.find(|(path, _)| is_work(path))
    }

    /// Returns each file that was not read for a reason with one of the `ids`, and that reason.
    fn list_unread(&self, ids: &[&str]) -> Vec<(&str, &Message)> {
        let mut reasons = Vec::new();
        match self {
            Self::Received(sources) => {
                for (path, reason) in &sources.skipped {
                    reasons.push((path.as_str(), reason));
                }
            }
            Self::Malformed(findings) => {
                for finding in findings {
                    let reason = finding.message.args.get("reason");
                    reasons.extend(reason.map(|reason| (finding.file.as_str(), reason)));
                }
            }
        }

        reasons.retain(|(_, reason)| reason.id.as_deref().is_some_and(|id| ids.contains(&id)));
        reasons
    }
}
