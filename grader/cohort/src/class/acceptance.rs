//! Remembers the remarks that the instructor has accepted.
//!
//! An accepted remark is no longer listed, and holds no mark. The decision is for one remark on the
//! work that the student had then, so another remark or new work needs a new decision.

use serde::{Deserialize, Serialize};

use crate::disk::storage;
use crate::{ClassState, Remark, RemarkKind, Student, StudentId};
use moulinette_model::message::Message;

/// The instructor's acceptance of one remark.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(crate) struct Acceptance {
    /// The student whom the remark concerns, or `None` for a remark on the whole class.
    pub(crate) student: Option<StudentId>,
    pub(crate) concern: RemarkKind,
    /// A digest of the remark and of the student's attempts.
    digest: String,
}

impl ClassState {
    /// Returns the acceptance that `remark` on the present work of `student` needs.
    pub(crate) fn name_acceptance(&self, student: Option<&Student>, remark: &Remark) -> Acceptance {
        let mut parts = Vec::new();
        collect_facts(&remark.text, &mut parts);

        // A remark that names its commit is not about any other work.
        let names_commit = matches!(
            remark.concern,
            RemarkKind::Unverified | RemarkKind::Returned
        );
        let author = student.filter(|_| !names_commit);

        // The keys of an upload's files would change when an exercise is added to the class.
        for attempt in author.iter().flat_map(|student| &student.attempts) {
            let upload = self.upload_of(attempt);
            parts.push(upload.download_number.to_string());
            parts.push(upload.found.version.clone());
            parts.push(upload.found.fingerprint.clone());
        }
        let last_synced_upload = student.and_then(|student| student.last_synced_upload);
        parts.extend(last_synced_upload.map(|index| index.to_string()));

        // An absentee who gets more time may still hand in work.
        if let Some(student) = student.filter(|_| remark.concern == RemarkKind::Absent) {
            parts.push(student.extension_days.to_string());
            parts.extend(student.due.map(|due| due.to_string()));
            if let Some(extension) = &student.extension {
                parts.push(extension.days.to_string());
                parts.extend(extension.due.map(|due| due.to_string()));
            }
        }

        Acceptance {
            student: student.map(|student| student.id.clone()),
            concern: remark.concern,
            digest: storage::digest(parts.join("\n").as_bytes()),
        }
    }

    /// Returns whether the instructor has accepted `remark` on the present work of `student`.
    pub(crate) fn is_accepted(&self, student: Option<&Student>, remark: &Remark) -> bool {
        !self.accepted.is_empty()
            && self
                .accepted
                .contains(&self.name_acceptance(student, remark))
    }
}

/// Adds the ID and the arguments of `message` to `facts`. The wording may change between releases,
/// and an advised command changes with the current folder, so both are left out.
fn collect_facts(message: &Message, facts: &mut Vec<String>) {
    facts.push(message.id.as_ref().unwrap_or(&message.text).clone());
    for (name, argument) in &message.args {
        if name != "command" {
            collect_facts(argument, facts);
        }
    }
}
