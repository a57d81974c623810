//! The facts of a class: what downloads, rosters and worksheets have said, and which reports were
//! returned, in order of arrival.
//!
//! Facts are only ever added. [`ClassState::derive`](crate::ClassState::derive) computes each
//! student's attempts and times from them. The collections of git repositories are facts too, but
//! a whole term shares them, so they are in the [store](crate::uploads::git::Store).

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

use crate::StudentId;

/// All facts of a class, oldest first.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Facts(Vec<Fact>);

/// One thing that a class has learnt. An upload is named by its index in the class.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Fact {
    /// The class got a download.
    Download(DownloadFact),
    /// A line of a roster or a worksheet gave a time that it had not given before.
    Time(StatedTime),
    /// Moodle's worksheet showed this upload as late.
    Late(usize),
    /// A roster gave a student a new ID.
    NewId { old: StudentId, new: StudentId },
    /// A repository got a report.
    Return(ReturnFact),
}

/// One push of a report to a repository.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ReturnFact {
    /// The public address of the repository.
    pub(crate) repository: String,
    /// The students who could read the report, by their IDs of that time.
    pub(crate) students: Vec<StudentId>,
    pub(crate) time: Timestamp,
    /// The hash of the commit that the report is about. An absentee's report has none.
    pub(crate) reported: Option<String>,
    /// The hashes of commits that the repository had before the report.
    pub(crate) earlier_commits: BTreeSet<String>,
}

/// The contents of one download.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct DownloadFact {
    /// The time at which the download was made, if known.
    pub(crate) made_at: Option<Timestamp>,
    pub(crate) uploads: BTreeSet<usize>,
    /// The names of the files and folders that belong to no upload.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) ignored: Vec<String>,
}

/// A submission time from one student's line.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct StatedTime {
    pub(crate) student: StudentId,
    /// The student's latest upload when the line arrived.
    pub(crate) upload: usize,
    pub(crate) time: Timestamp,
    pub(crate) basis: Basis,
    /// Whether Moodle showed the work as a draft.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_draft: bool,
}

/// The circumstances in which a time arrived. They decide what a later time for one upload means.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Basis {
    /// The instructor gave the roster without a download or with another time zone, or gave the
    /// right worksheet after an outdated one.
    Correction,
    /// The upload has become complete: its draft was submitted, or it has gained an exercise.
    Completion,
    /// The instructor's roster came with a download that has the upload.
    RosterWithFiles,
    /// The instructor's roster came with a download that lacks the upload.
    RosterWithoutFiles,
    /// Moodle's zip shows that the student saved the same files again at that time.
    SavedAgain,
    /// Moodle's worksheet gave the time. The worksheet may be newer than any download.
    Worksheet,
    /// Moodle's worksheet gave a time after the download was made, so it is that of other files.
    AfterDownload,
}

impl Facts {
    pub(crate) fn add(&mut self, fact: Fact) {
        self.0.push(fact);
    }

    /// Returns the facts that were added since the class had the facts `earlier`.
    pub(crate) fn since(&self, earlier: &Self) -> &[Fact] {
        self.0.get(earlier.0.len()..).unwrap_or_default()
    }

    /// Returns the downloads, oldest first.
    pub(crate) fn downloads(&self) -> impl DoubleEndedIterator<Item = &DownloadFact> {
        self.0.iter().filter_map(|fact| match fact {
            Fact::Download(download) => Some(download),
            _ => None,
        })
    }

    /// Returns the pushes of reports, oldest first.
    pub(crate) fn returns(&self) -> impl Iterator<Item = &ReturnFact> {
        self.0.iter().filter_map(|fact| match fact {
            Fact::Return(fact) => Some(fact),
            _ => None,
        })
    }

    /// Adds the pushes of reports that only the facts `other` have.
    pub(crate) fn add_returns_of(&mut self, other: &Self) {
        for fact in other.returns() {
            if self.returns().all(|own| own != fact) {
                self.add(Fact::Return(fact.clone()));
            }
        }
    }

    /// Returns the download that the class got last.
    pub(crate) fn latest_download(&self) -> Option<&DownloadFact> {
        self.downloads().next_back()
    }

    /// Returns whether the download that the class got last has the upload with this `index`.
    pub(crate) fn is_in_latest_download(&self, index: usize) -> bool {
        let latest = self.latest_download();
        latest.is_some_and(|download| download.uploads.contains(&index))
    }

    /// Returns the time at which the newest download was made.
    pub(crate) fn time_of_newest_download(&self) -> Option<Timestamp> {
        self.downloads().filter_map(|it| it.made_at).max()
    }

    /// Returns the uploads that Moodle's worksheet has shown as late.
    pub(crate) fn list_late_uploads(&self) -> BTreeSet<usize> {
        let mut uploads = BTreeSet::new();
        for fact in &self.0 {
            if let Fact::Late(index) = fact {
                uploads.insert(*index);
            }
        }
        uploads
    }

    /// Returns the times that were stated for each student, oldest first, by the present ID.
    pub(crate) fn times_by_student(&self) -> BTreeMap<&StudentId, Vec<&StatedTime>> {
        let mut times: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for fact in &self.0 {
            match fact {
                Fact::Time(stated) => times.entry(&stated.student).or_default().push(stated),
                Fact::NewId { old, new } => {
                    let earlier = times.remove(old).unwrap_or_default();
                    times.entry(new).or_default().extend(earlier);
                }
                Fact::Download(_) | Fact::Late(_) | Fact::Return(_) => {}
            }
        }
        times
    }

    /// Returns the earlier IDs of the students who have had any, by the present ID.
    pub(crate) fn former_ids(&self) -> BTreeMap<&StudentId, Vec<&StudentId>> {
        let mut ids: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for fact in &self.0 {
            if let Fact::NewId { old, new } = fact {
                let mut earlier = ids.remove(old).unwrap_or_default();
                earlier.push(old);
                ids.insert(new, earlier);
            }
        }
        ids
    }

    /// Returns whether every upload that a fact names has an index below `count`.
    pub(crate) fn fit_uploads(&self, count: usize) -> bool {
        self.0.iter().all(|fact| match fact {
            Fact::Download(download) => download.uploads.iter().all(|&index| index < count),
            Fact::Time(stated) => stated.upload < count,
            Fact::Late(index) => *index < count,
            Fact::NewId { .. } | Fact::Return(_) => true,
        })
    }
}
