//! Interprets the settings of an assignment, and says which of them a class cannot work with.

use jiff::Timestamp;

use crate::SyncError;
use crate::answers::Settings;
use moulinette_course::catalog::Catalog;
use moulinette_model::rules::{Assignment, HiddenResults};

/// The lowest limit on the size of a file that Moodle offers for a course, in bytes.
const LOWEST_SIZE_LIMIT: u64 = 10_240;

impl Settings {
    /// Fails if a setting keeps the assignment from serving a class of `catalog`.
    pub(crate) fn check_for_class(&self, catalog: &Catalog) -> Result<(), SyncError> {
        if !self.is_enabled("assignsubmission", "file") {
            return Err(refuse(
                "students cannot upload files; enable the submission type \"File submissions\"",
            ));
        }
        if !self.takes_feedback_files() {
            return Err(refuse(
                "the assignment takes no reports; enable the feedback type \"Feedback files\"",
            ));
        }

        let rules = &catalog.rules;
        let assignment = rules
            .selected_assignment
            .as_deref()
            .and_then(|name| rules.assignment(name));
        let lacks_due = self.duedate == 0 && assignment.is_some_and(Assignment::takes_moodle_due);
        if lacks_due && rules.hidden_results == HiddenResults::AfterDue {
            return Err(refuse(
                "the course withholds hidden results until the due date; set a \"Due date\" in Moodle",
            ));
        }

        let deducts = first_due(catalog).is_some() && catalog.rules.late.deducts();
        if deducts && self.gradepenalty != 0 {
            return Err(refuse(
                "both Moodle and the course deduct points for late work; turn off the assignment's \
                 \"Grade penalties\", or the course's `[late]`",
            ));
        }
        Ok(())
    }

    /// Returns a line for each setting that changes what students get, and when.
    pub(crate) fn describe(&self, catalog: &Catalog) -> Vec<String> {
        let mut lines = vec![format!("\"{}\" is graded out of {}", self.name, self.grade)];
        let mut add = |applies: bool, text: &str| {
            if applies {
                lines.push(text.to_owned());
            }
        };

        add(
            self.markingworkflow != 0,
            "the marking workflow hides feedback, so a student gets a report only once released",
        );
        add(
            self.markingworkflow != 0 && self.markingallocation != 0,
            "a non-editing teacher sees only the students who are allocated to that account",
        );
        add(
            self.submissiondrafts != 0,
            "drafts are not graded, so a student gets a report only after pressing \"Submit\"",
        );
        add(
            self.is_enabled("assignsubmission", "onlinetext"),
            "only files are fetched, so markers cannot read the online text",
        );
        add(
            self.reopens_after(0),
            "attempts reopen automatically, so sending a grade can give a student another attempt",
        );

        // Moodle's times lack the last minute that a course's `23:59` includes.
        let last_due = list_due_dates(catalog).pop();
        let difference = last_due.map(|due| self.duedate - due);
        add(
            difference.is_none() && self.duedate != 0,
            "the course has no due date, so nothing is deducted for late work",
        );
        add(
            difference.is_some_and(|seconds| seconds.abs() > 60),
            "Moodle and the course have different due dates; the later date counts",
        );
        lines
    }

    /// Returns the due date of students without an extension or an override.
    pub(crate) fn general_due(&self) -> Option<Timestamp> {
        Timestamp::from_second(self.duedate)
            .ok()
            .filter(|_| self.duedate != 0)
    }

    /// Returns whether Moodle deducts points for late work, which it does only with a due date.
    pub(crate) fn has_penalty(&self) -> bool {
        self.gradepenalty != 0 && self.duedate != 0
    }

    pub(crate) fn takes_feedback_files(&self) -> bool {
        self.is_enabled("assignfeedback", "file")
    }

    /// Returns a size in bytes up to which Moodle certainly keeps a feedback file. The course's own
    /// limit is not shown, but is at least the limit for submissions.
    pub(crate) fn safe_file_size(&self) -> u64 {
        let limit = self.plugin_setting("assignsubmission", "file", "maxsubmissionsizebytes");
        let limit = limit.and_then(|text| text.parse().ok());
        limit.unwrap_or(0).max(LOWEST_SIZE_LIMIT)
    }

    fn is_enabled(&self, subtype: &str, plugin: &str) -> bool {
        self.plugin_setting(subtype, plugin, "enabled") == Some("1")
    }

    fn plugin_setting(&self, subtype: &str, plugin: &str, name: &str) -> Option<&str> {
        let mut settings = self.configs.iter();
        let found =
            settings.find(|it| it.subtype == subtype && it.plugin == plugin && it.name == name);
        found.map(|setting| setting.value.as_str())
    }

    pub(crate) fn has_groups(&self) -> bool {
        self.teamsubmission != 0
    }

    /// Returns whether blind marking hides the students' identities.
    pub(crate) fn is_blind(&self) -> bool {
        self.blindmarking != 0 && self.revealidentities == 0
    }

    /// Returns whether saving a grade for this `attempt`, from 0, may open the next attempt. The
    /// grade to pass is not known, so a passing grade counts too.
    pub(crate) fn reopens_after(&self, attempt: u32) -> bool {
        self.attemptreopenmethod != "manual" && self.has_attempt_after(attempt)
    }

    /// Returns whether the settings allow another attempt after this `attempt`, from 0.
    pub(crate) fn has_attempt_after(&self, attempt: u32) -> bool {
        let is_below_limit = self.maxattempts == -1 || i64::from(attempt) + 1 < self.maxattempts;
        is_below_limit && self.attemptreopenmethod != "none"
    }
}

/// Returns the due dates of the exercises of `catalog`, earliest first, in seconds since 1970.
pub(crate) fn list_due_dates(catalog: &Catalog) -> Vec<i64> {
    let mut dates = Vec::new();
    for id in catalog.packages.keys() {
        dates.extend(catalog.rules.due(id).map(|date| date.as_second()));
    }
    dates.sort_unstable();
    dates
}

/// Returns the earliest due date that any student can have in `catalog`, in seconds since 1970.
pub(crate) fn first_due(catalog: &Catalog) -> Option<i64> {
    list_due_dates(catalog).first().copied()
}

/// Returns the error for an assignment or a token that cannot be used.
pub(crate) fn refuse(reason: &str) -> SyncError {
    SyncError::Refused(reason.to_owned())
}
