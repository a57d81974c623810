//! Tells the student's own work from the starter, and finds work that a limit kept from being read.

use std::collections::BTreeMap;

use super::{LoadOutcome, Sources, is_untouched_starter};
use crate::completion::is_outside_build;
use moulinette_model::exercise::Exercise;
use moulinette_model::message::Message;

/// The IDs of the messages which say that a file is past one of the [`super::LoadLimits`].
const LIMITS: [&str; 2] = ["files-large-file", "files-large-exercise"];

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
        let mut reasons = Vec::new();
        match self {
            Self::Received(sources) => reasons.extend(&sources.skipped),
            Self::Malformed(findings) => {
                for finding in findings {
                    let reason = finding.message.args.get("reason");
                    reasons.extend(reason.map(|reason| (&finding.file, reason)));
                }
            }
        }

        let is_limit = |reason: &Message| LIMITS.iter().any(|id| reason.id.as_deref() == Some(id));
        let (path, reason) = reasons.into_iter().find(|(_, reason)| is_limit(reason))?;
        Some((path, reason))
    }
}
