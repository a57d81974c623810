//! Finds an assignment in Moodle, and refuses the settings under which writing to it is unsafe.

use serde_json::Value;

use crate::answers::{Settings, SiteInfo};
use crate::client::Client;
use crate::settings::refuse;
use crate::{Address, SyncError, Token};
use moulinette_course::catalog::Catalog;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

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
        let client = Client::new(address, token);
        let account = read_account(&client)?;
        let settings = read_settings(&client, None)?;
        client.require_teacher(settings.id)?;
        Ok(Self {
            client,
            account,
            settings,
        })
    }

    /// Reads the assignment's settings again. Fails if they no longer allow grades in points.
    pub(crate) fn refresh(&mut self) -> Result<(), SyncError> {
        self.settings = read_settings(&self.client, Some(self.settings.course))?;
        Ok(())
    }

    /// Returns whether `error` is about one student, so that the other students can be served. A
    /// request without an answer is about one student if the next request gets an answer.
    pub(crate) fn concerns_one_student(&self, error: &SyncError) -> bool {
        match error {
            SyncError::Answer(_) => true,
            SyncError::Unavailable(_) => self
                .client
                .read_settings(Some(self.settings.course))
                .is_ok(),
            _ => false,
        }
    }

    /// Returns the due date of `user` in seconds since 1970, or the reason why the student has no
    /// date that can be used.
    pub(crate) fn read_due_date(&self, user: u64) -> Result<Result<i64, Message>, SyncError> {
        match self.client.read_dates(self.settings.id, user) {
            Ok(dates) if dates.duedate == 0 && self.settings.duedate != 0 => {
                let reason = msg!("remark-no-own-due-date");
                Ok(Err(reason))
            }
            Ok(dates) => Ok(Ok(dates.duedate)),
            Err(SyncError::Answer(reason)) => Ok(Err(reason.into())),
            Err(error) => Err(error),
        }
    }

    /// Fails unless the assignment can serve a class of `catalog`. Otherwise returns a line for each
    /// setting whose effect the instructor should know.
    pub fn check_for_class(&self, catalog: &Catalog) -> Result<Vec<String>, SyncError> {
        self.settings.check_for_class(catalog)?;
        self.refuse_rubric()?;

        if self.client.list_people(self.settings.id)?.is_empty() {
            return Err(refuse(
                "the token's account sees no student; under separate groups, give its role the \
                 permission \"Access all groups\"",
            ));
        }
        Ok(self.settings.describe(catalog))
    }

    /// Fails if the assignment is graded with one of Moodle's rubrics or marking guides. Sending a
    /// report would then erase a grade, and a grade would be ignored.
    ///
    /// To a non-editing teacher, a lock on the gradebook's whole column looks like a rubric. So do
    /// not call this on behalf of a student whose grade is locked.
    pub(crate) fn refuse_rubric(&self) -> Result<(), SyncError> {
        if !self.has_rubric()? {
            return Ok(());
        }
        Err(refuse(
            "the assignment is graded with a rubric or a marking guide, under which a report would \
             erase the grade; set \"Grading method\" to \"Simple direct grading\". If that is set already, \
             unlock the assignment's column in the gradebook",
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
