//! Gives collected commits to the students whose repository they come from.

use std::collections::{BTreeMap, BTreeSet};

use super::ownership::UploadSet;
use super::spellings::is_placeholder;
use crate::uploads::roster::Line;
use crate::{ClassState, Remark, RemarkKind, Student, StudentId, Upload};
use moulinette_model::locale::msg;

impl ClassState {
    /// Returns the addresses of the repositories of each student and of their team. Students without
    /// any are left out.
    pub(crate) fn list_repositories(&self) -> BTreeMap<StudentId, BTreeSet<String>> {
        let lines = self.roster.iter().flat_map(|roster| &roster.lines);

        let mut by_owner: BTreeMap<Owner<'_>, BTreeSet<String>> = BTreeMap::new();
        for line in lines.clone().filter(|line| !line.repository.is_empty()) {
            let addresses = by_owner.entry(Owner::of(line)).or_default();
            addresses.insert(line.repository.clone());
        }

        let mut by_student = BTreeMap::new();
        for line in lines {
            if let Some(addresses) = by_owner.get(&Owner::of(line)) {
                by_student.insert(line.student.id.clone(), addresses.clone());
            }
        }
        by_student
    }
}

/// A team, or a student who works alone.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Owner<'a> {
    Team(&'a str),
    Student(&'a str),
}

impl<'a> Owner<'a> {
    fn of(line: &'a Line) -> Self {
        let student = &line.student;
        if student.team.is_empty() || is_placeholder(&student.team) {
            return Self::Student(student.id.as_str());
        }
        Self::Team(&student.team)
    }

    fn name(&self) -> &'a str {
        match self {
            Self::Team(name) | Self::Student(name) => name,
        }
    }
}

/// Adds the commits of each line's repository to `own_uploads`, which has an element for each line.
pub(super) fn assign(uploads: &[Upload], lines: &[Line], own_uploads: &mut [UploadSet]) {
    let mut by_address: BTreeMap<&str, UploadSet> = BTreeMap::new();
    for (index, upload) in uploads.iter().enumerate() {
        if upload.commit().is_some() {
            by_address.entry(&upload.name).or_default().insert(index);
        }
    }

    for (line, own) in lines.iter().zip(own_uploads) {
        own.extend(
            by_address
                .get(line.repository.as_str())
                .into_iter()
                .flatten(),
        );
    }
}

/// Gives a doubt to the students who have one repository, but are no team. The address may have been
/// pasted into the wrong line. `students` has an element for each of `lines`.
pub(super) fn report_shared(lines: &[Line], students: &mut [Student]) {
    let mut owners: BTreeMap<&str, BTreeSet<Owner<'_>>> = BTreeMap::new();
    for line in lines.iter().filter(|line| !line.repository.is_empty()) {
        owners
            .entry(strip_ending(&line.repository))
            .or_default()
            .insert(Owner::of(line));
    }

    let mut remarks = BTreeMap::new();
    for sharing in owners.values().filter(|sharing| sharing.len() > 1) {
        let ids = Vec::from_iter(sharing.iter().map(Owner::name)).join(", ");
        let text = msg!("remark-shared-repository", ids = ids);
        for owner in sharing {
            remarks.insert(owner, Remark::new(RemarkKind::Identity, text.clone()));
        }
    }

    for (line, student) in lines.iter().zip(students) {
        student
            .attention
            .extend(remarks.get(&Owner::of(line)).cloned());
    }
}

/// Removes the endings with and without which servers accept an address.
pub(crate) fn strip_ending(address: &str) -> &str {
    address.trim_end_matches('/').trim_end_matches(".git")
}
