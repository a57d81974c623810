//! Finds an assignment in Moodle, and refuses the settings under which writing to it is unsafe.

use serde_json::Value;

use crate::answers::{Settings, SiteInfo};
use crate::client::Client;
use crate::{Address, SyncError, Token};
use moulinette_course::catalog::Catalog;

/// The web services without which `sync` cannot work.
const FUNCTIONS: [&str; 10] = [
    "gradereport_user_get_grade_items",
    "mod_assign_get_assignments",
    "mod_assign_get_grades",
    "mod_assign_get_participant",
    "mod_assign_get_submission_status",
    "mod_assign_get_submissions",
    "mod_assign_get_user_flags",
    "mod_assign_list_participants",
    "mod_assign_save_grade",
    "mod_assign_submit_grading_form",
];

/// Access to one assignment in Moodle.
pub struct Connection {
    pub(crate) client: Client,
    /// Moodle's ID of the token's account.
    pub(crate) account: u64,
    /// The assignment's settings when they were last read.
    pub(crate) settings: Settings,
}

impl Connection {
    /// Finds the assignment at `address`. Fails if the token cannot be used for that assignment.
    pub fn open(address: Address, token: Token) -> Result<Self, SyncError> {
        Self::open_with_retries(address, token, |_| false)
    }

    /// Like [`Self::open`], but starts again for as long as `retries` accepts the error.
    pub(crate) fn open_with_retries(
        address: Address,
        token: Token,
        mut retries: impl FnMut(&SyncError) -> bool,
    ) -> Result<Self, SyncError> {
        let client = Client::new(address, token);
        loop {
            let found =
                read_account(&client).and_then(|id| Ok((id, read_settings(&client, None)?)));
            match found {
                Ok((account, settings)) => {
                    return Ok(Self {
                        client,
                        account,
                        settings,
                    });
                }
                Err(error) if retries(&error) => {}
                Err(error) => return Err(error),
            }
        }
    }

    /// Reads the assignment's settings again. Fails if they no longer allow grades in points.
    pub(crate) fn refresh(&mut self) -> Result<(), SyncError> {
        self.settings = read_settings(&self.client, Some(self.settings.course))?;
        Ok(())
    }

    /// Fails unless the assignment can serve a class of `catalog`. Otherwise returns a line for each
    /// setting whose effect the instructor should know.
    pub fn check_for_class(&self, catalog: &Catalog) -> Result<Vec<String>, SyncError> {
        self.settings.check_for_class(catalog)?;
        self.refuse_rubric()?;

        if self.client.list_people(self.settings.id)?.is_empty() {
            return Err(refuse(
                "the token's account sees no student; under separate groups, add it to every group",
            ));
        }
        Ok(self.settings.describe(catalog))
    }

    /// Fails if the assignment is graded with one of Moodle's rubrics or marking guides. Sending a
    /// report would then erase a grade, and a grade would be ignored.
    pub(crate) fn refuse_rubric(&self) -> Result<(), SyncError> {
        if !self.has_rubric()? {
            return Ok(());
        }
        Err(refuse(
            "the assignment is graded with a rubric or a marking guide, under which a report would \
             erase the grade; set \"Grading method\" to \"Simple direct grading\"",
        ))
    }

    fn has_rubric(&self) -> Result<bool, SyncError> {
        // Only an editing teacher is told the grading method.
        let arguments = [("cmid", self.settings.cmid.to_string())];
        let answer = self
            .client
            .call("core_course_get_course_module", &arguments);
        let module: Value = match answer {
            Err(SyncError::Answer(_)) => Value::Null,
            other => other?,
        };
        if let Some(areas) = module["cm"]["advancedgrading"].as_array() {
            let mut methods = areas.iter().filter_map(|area| area["method"].as_str());
            return Ok(methods.any(|method| !method.is_empty()));
        }

        // The grading form refuses a grade above the maximum, unless a rubric replaces that field.
        // Nothing is graded either way, and the form is for our own account, which is no student.
        let form = format!(
            "attemptnumber=-1&grade={}&applytoall=0&sendstudentnotifications=0",
            self.settings.grade + 1.0
        );
        self.submit_form(self.account, &form)
    }

    /// Submits the grading form of `user`. Returns whether Moodle accepted `form`.
    pub(crate) fn submit_form(&self, user: u64, form: &str) -> Result<bool, SyncError> {
        let arguments = [
            ("assignmentid", self.settings.id.to_string()),
            ("userid", user.to_string()),
            ("jsonformdata", Value::from(form).to_string()),
        ];
        let function = "mod_assign_submit_grading_form";
        let warnings: Vec<Value> = self.client.call(function, &arguments)?;
        Ok(warnings.is_empty())
    }
}

/// Returns the ID of the token's account. Fails if the token lacks a right that `sync` needs.
fn read_account(client: &Client) -> Result<u64, SyncError> {
    let info: SiteInfo = client.call("core_webservice_get_site_info", &[])?;

    let remedy = "get a token for the service `moodle_mobile_app`";
    for function in FUNCTIONS {
        if !info.functions.iter().any(|it| it.name == function) {
            return Err(refuse(&format!(
                "the token may not call `{function}`; {remedy}"
            )));
        }
    }
    if info.uploadfiles == 0 || info.downloadfiles == Some(0) {
        return Err(refuse(&format!(
            "the token may not upload and download files; {remedy}"
        )));
    }
    Ok(info.userid)
}

/// Reads the settings of the assignment at the address of `client`, and checks those that every
/// write depends on.
fn read_settings(client: &Client, course: Option<u64>) -> Result<Settings, SyncError> {
    let Some(settings) = client.read_settings(course)? else {
        return Err(SyncError::Refused(format!(
            "the token's account sees no assignment at {}; check the address, and enrol the account \
             in that course as a non-editing teacher",
            client.address
        )));
    };

    // Without a maximum, Moodle would store the invalid grade that goes with a report.
    if settings.grade <= 0.0 {
        return Err(refuse(
            "the assignment has no maximum grade; set its grade type to \"Point\"",
        ));
    }
    Ok(settings)
}

fn refuse(reason: &str) -> SyncError {
    SyncError::Refused(reason.to_owned())
}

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

        let deducts = first_due(catalog).is_some() && catalog.rules.late.percent_per_day > 0.0;
        if deducts && self.gradepenalty != 0 {
            return Err(refuse(
                "both Moodle and the course deduct points for late work; turn off the assignment's \
                 \"Grade penalties\", or the course's `[late]`",
            ));
        }
        Ok(())
    }

    /// Returns a line for each setting that changes what students get, and when.
    fn describe(&self, catalog: &Catalog) -> Vec<String> {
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
            self.submissiondrafts != 0,
            "drafts are not graded, so a student gets a report only after pressing \"Submit\"",
        );
        add(
            self.submissiondrafts == 0 && self.cutoffdate == 0,
            "without a cut-off date students can always upload again, and never get a final report",
        );
        add(
            self.reopens_after(0),
            "attempts reopen automatically, so sending a grade can give a student another attempt",
        );

        // Moodle's times lack the last minute that a course's `23:59` includes.
        let difference = first_due(catalog).map(|due| self.duedate - due);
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

    pub(crate) fn takes_feedback_files(&self) -> bool {
        self.is_enabled("assignfeedback", "file")
    }

    fn is_enabled(&self, subtype: &str, plugin: &str) -> bool {
        self.configs.iter().any(|it| {
            it.subtype == subtype && it.plugin == plugin && it.name == "enabled" && it.value == "1"
        })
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
        let is_automatic = !matches!(self.attemptreopenmethod.as_str(), "none" | "manual");
        let has_more = self.maxattempts == -1 || i64::from(attempt) + 1 < self.maxattempts;
        is_automatic && has_more
    }
}

/// Returns the earliest due date that any student can have in `catalog`, in seconds since 1970.
pub(crate) fn first_due(catalog: &Catalog) -> Option<i64> {
    let mut dates = Vec::new();
    for id in catalog.packages.keys() {
        dates.extend(catalog.rules.due(id));
    }
    dates.into_iter().min().map(|date| date.as_second())
}
