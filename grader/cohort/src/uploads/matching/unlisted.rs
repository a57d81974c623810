//! Makes students of the authors who are not on the roster, or of all authors if there is none.

use std::collections::{BTreeMap, BTreeSet};

use super::Authorship;
use crate::{Attempt, Author, Platform, Remark, RemarkKind, Student, StudentId, Upload};
use moulinette_model::locale::msg;

/// The authors who are not on the roster, in order of arrival.
pub(super) struct UnlistedAuthors {
    students: Vec<Student>,
    /// The index in `students` of each author, by platform and account. The `u8` is the `Platform`
    /// as a number.
    by_account: BTreeMap<(u8, Account), usize>,
    /// The IDs in use, in lower case because some file systems ignore case.
    used_ids: BTreeSet<String>,
}

/// The part of an author's identity that is the same in all their uploads to one platform.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Account {
    Email(String),
    NameAndNumber { name: String, lms_id: String },
    NameInUpload { name: String, upload: String },
}

impl Account {
    fn of(author: &Author, upload: &Upload) -> Self {
        let name = author.name.clone();
        // On Gradescope, only the address is sure to identify an account. Without one, a name is
        // not enough.
        match upload.found.platform {
            Platform::Gradescope if !author.email.is_empty() => {
                Self::Email(author.email.to_lowercase())
            }
            Platform::Gradescope if author.lms_id.is_empty() => Self::NameInUpload {
                name,
                upload: upload.name.clone(),
            },
            _ => Self::NameAndNumber {
                name,
                lms_id: author.lms_id.clone(),
            },
        }
    }
}

impl UnlistedAuthors {
    /// Starts an empty list, whose IDs will differ from those of the `enrolled` students.
    pub(super) fn new(enrolled: &[Student]) -> Self {
        Self {
            students: Vec::new(),
            by_account: BTreeMap::new(),
            used_ids: enrolled
                .iter()
                .map(|student| student.id.as_str().to_lowercase())
                .collect(),
        }
    }

    /// Gives `upload` as an attempt to the author in `authorship`, who is not on the roster. Adds
    /// the author to the list if this is their first upload. `remark` says why no student of the
    /// roster got the upload, and is `None` if there is no roster.
    pub(super) fn add(
        &mut self,
        upload: &Upload,
        authorship: &Authorship<'_>,
        remark: Option<Remark>,
    ) {
        let author = authorship.author;

        // An author is recognised across uploads by their account on the platform.
        let key = (upload.found.platform as u8, Account::of(author, upload));
        let index = match self.by_account.get(&key) {
            Some(&index) => index,
            None => {
                let mut student = self.create_student(author, upload);

                // If there is a roster, this student is only a placeholder for an upload that fits
                // nobody on it.
                student.is_unmatched_author = remark.is_some();

                let index = self.students.len();
                self.students.push(student);
                self.by_account.insert(key, index);
                index
            }
        };

        let student = &mut self.students[index];

        // Joint authors form a team.
        if upload.found.authors.len() > 1 {
            upload.team_name().clone_into(&mut student.team);
        }
        student.attempts.push(Attempt::of(authorship.upload));
        if let Some(remark) = remark {
            student.attention.push(remark);
        }
    }

    pub(crate) fn into_students(self) -> Vec<Student> {
        self.students
    }

    /// Returns `author` as a student with a new ID. If the upload is a folder whose name is the ID
    /// of an earlier author, apart from case, both get a remark.
    fn create_student(&mut self, author: &Author, upload: &Upload) -> Student {
        let platform = upload.found.platform;
        let mut student = author.to_student(platform);
        let is_name_taken = self.used_ids.contains(&author.name.to_lowercase());
        student.id = self.reserve_id(author, &upload.name);

        let has_similar_id =
            |other: &&mut Student| other.id.as_str().eq_ignore_ascii_case(&author.name);
        if platform == Platform::Folders
            && is_name_taken
            && let Some(other) = self.students.iter_mut().find(has_similar_id)
        {
            let text = msg!(
                "remark-more-work",
                name = upload.name.as_str(),
                id = other.id.as_str()
            );
            let remark = Remark::new(RemarkKind::Unmatched, text);
            other.attention.push(remark.clone());
            student.attention.push(remark);
        }
        student
    }

    /// Returns an unused ID, made from the author's number, address or name, or else from the name
    /// of the upload. If that ID is taken, a number is appended, as in `ada-2`.
    fn reserve_id(&mut self, author: &Author, upload_name: &str) -> StudentId {
        let by_preference = [author.lms_id.as_str(), &author.email, &author.name];
        let base = by_preference
            .into_iter()
            .find(|text| !text.is_empty())
            .unwrap_or(upload_name);

        let mut id = StudentId::new(base);
        let mut number = 1;
        while !self.used_ids.insert(id.as_str().to_lowercase()) {
            number += 1;
            // The base is shortened so that the limit on an ID's length does not cut off the
            // number.
            id = StudentId::new(&format!("{base:.25}-{number}"));
        }
        id
    }
}
