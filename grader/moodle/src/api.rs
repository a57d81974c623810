//! One function for each call that reads from Moodle.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::SyncError;
use crate::answers::{Dates, Flags, Grade, GradeItem, Person, Settings, Status, Submission};
use crate::client::{Client, LIST_PEOPLE};

/// The answer to a call that lists something for several assignments.
#[derive(Deserialize)]
struct Lists<T> {
    assignments: Vec<List<T>>,
    warnings: Vec<Warning>,
}

#[derive(Deserialize)]
struct List<T> {
    assignmentid: u64,
    #[serde(alias = "submissions", alias = "grades", alias = "userflags")]
    items: Vec<T>,
}

#[derive(Deserialize)]
struct Warning {
    warningcode: String,
}

/// The code of the warning that a list is empty.
const EMPTY_LIST: &str = "3";

impl Client {
    /// Returns the settings of the assignment at the client's address, if the account can see it.
    /// Giving the ID of its `course` makes the answer shorter.
    pub(crate) fn read_settings(&self, course: Option<u64>) -> Result<Option<Settings>, SyncError> {
        #[derive(Deserialize)]
        struct Answer {
            courses: Vec<Course>,
        }
        #[derive(Deserialize)]
        struct Course {
            assignments: Vec<Settings>,
        }

        let arguments = Vec::from_iter(course.map(|id| ("courseids[0]", id.to_string())));
        let answer: Answer = self.call("mod_assign_get_assignments", &arguments)?;
        let mut assignments = answer.courses.into_iter().flat_map(|it| it.assignments);
        Ok(assignments.find(|settings| Some(settings.cmid) == self.address.module))
    }

    /// Returns the latest attempts that have changed at or after the time `since`.
    pub(crate) fn list_submissions(
        &self,
        id: u64,
        since: i64,
    ) -> Result<Vec<Submission>, SyncError> {
        self.list("mod_assign_get_submissions", id, Some(since))
    }

    /// Like [`Self::list_submissions`], with one request for all the assignments `ids`. An assignment
    /// that is deleted or forbidden is left out.
    pub(crate) fn list_submissions_of_all(
        &self,
        ids: &[u64],
        since: i64,
    ) -> Result<BTreeMap<u64, Vec<Submission>>, SyncError> {
        let names = Vec::from_iter((0..ids.len()).map(|index| format!("assignmentids[{index}]")));
        let mut arguments = vec![("since", since.to_string())];
        for (name, id) in names.iter().zip(ids) {
            arguments.push((name, id.to_string()));
        }

        let answer: Lists<Submission> = self.call("mod_assign_get_submissions", &arguments)?;
        let lists = answer.assignments.into_iter();
        Ok(lists.map(|list| (list.assignmentid, list.items)).collect())
    }

    /// Returns the grades of the latest attempts that have changed at or after the time `since`.
    pub(crate) fn list_grades(&self, id: u64, since: i64) -> Result<Vec<Grade>, SyncError> {
        self.list("mod_assign_get_grades", id, Some(since))
    }

    /// Returns the extensions, locks and workflow states, by user.
    pub(crate) fn list_flags(&self, id: u64) -> Result<BTreeMap<u64, Flags>, SyncError> {
        let flags: Vec<Flags> = self.list("mod_assign_get_user_flags", id, None)?;
        Ok(flags.into_iter().map(|it| (it.userid, it)).collect())
    }

    fn list<T: serde::de::DeserializeOwned>(
        &self,
        function: &str,
        id: u64,
        since: Option<i64>,
    ) -> Result<Vec<T>, SyncError> {
        let mut arguments = vec![("assignmentids[0]", id.to_string())];
        arguments.extend(since.map(|time| ("since", time.to_string())));
        let answer: Lists<T> = self.call(function, &arguments)?;

        // An assignment that is deleted or forbidden gives no error, but only a missing list.
        let is_empty = answer
            .warnings
            .iter()
            .any(|it| it.warningcode == EMPTY_LIST);
        match answer.assignments.into_iter().next() {
            Some(list) => Ok(list.items),
            None if is_empty => Ok(Vec::new()),
            None => Err(SyncError::Answer(
                "the assignment is gone, or the token's account may not grade it".to_owned(),
            )),
        }
    }

    /// Fails unless the token's account may see the students of the assignment, as a teacher may.
    pub(crate) fn require_teacher(&self, id: u64) -> Result<(), SyncError> {
        let arguments = [
            ("assignid", id.to_string()),
            ("groupid", "0".to_owned()),
            ("filter", String::new()),
            ("limit", "1".to_owned()),
            ("onlyids", "1".to_owned()),
        ];
        self.call::<IgnoredAny>(LIST_PEOPLE, &arguments).map(drop)
    }

    /// Returns the students who are not suspended, by user.
    pub(crate) fn list_people(&self, id: u64) -> Result<BTreeMap<u64, Person>, SyncError> {
        let arguments = [
            ("assignid", id.to_string()),
            ("groupid", "0".to_owned()),
            ("filter", String::new()),
            ("includeenrolments", "0".to_owned()),
        ];
        let people: Vec<Person> = self.call(LIST_PEOPLE, &arguments)?;
        Ok(people.into_iter().map(|it| (it.id, it)).collect())
    }

    /// Returns the dates of `user`, with overrides but without an extension.
    pub(crate) fn read_dates(&self, id: u64, user: u64) -> Result<Dates, SyncError> {
        let arguments = [("assignid", id.to_string()), ("userid", user.to_string())];
        match self.call("mod_assign_get_participant", &arguments) {
            // The usual cause is a filter that the account has set in the browser.
            Err(SyncError::Answer(reason)) => Err(SyncError::Answer(format!(
                "the student's dates cannot be read ({reason}); clear the filters on the \
                 assignment's page of submissions, as the token's account"
            ))),
            result => result,
        }
    }

    /// Returns the attempts of `user`, with their feedback.
    pub(crate) fn read_status(&self, id: u64, user: u64) -> Result<Status, SyncError> {
        let arguments = [("assignid", id.to_string()), ("userid", user.to_string())];
        self.call("mod_assign_get_submission_status", &arguments)
    }

    /// Returns the assignment's entries in the gradebook, by user: that of `user`, or all if `user`
    /// is 0. An entry that does not show its flags is left out.
    pub(crate) fn read_gradebook(
        &self,
        settings: &Settings,
        user: u64,
    ) -> Result<BTreeMap<u64, GradeItem>, SyncError> {
        #[derive(Deserialize)]
        struct Answer {
            usergrades: Vec<UserGrades>,
        }
        #[derive(Deserialize)]
        struct UserGrades {
            userid: u64,
            gradeitems: Vec<GradeItem>,
        }

        let arguments = [
            ("courseid", settings.course.to_string()),
            ("userid", user.to_string()),
        ];
        let answer: Answer = self.call("gradereport_user_get_grade_items", &arguments)?;

        // The assignment's further items, with other numbers, are its outcomes.
        let is_wanted = |item: &GradeItem| {
            item.itemmodule.as_deref() == Some("assign")
                && item.iteminstance == Some(settings.id)
                && item.itemnumber == Some(0)
                && item.gradeisoverridden.is_some()
        };
        let mut entries = BTreeMap::new();
        for grades in answer.usergrades {
            if let Some(item) = grades.gradeitems.into_iter().find(is_wanted) {
                entries.insert(grades.userid, item);
            }
        }
        Ok(entries)
    }
}
