//! The stand-in's web services. The answers have the fields of Moodle's that a client may need.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::form::{Form, decode, parse_form};
use super::site::{ACCOUNT, Files, Grading, MAX_FILE_SIZE, Site};

const FUNCTIONS: &str = "gradereport_user_get_grade_items mod_assign_get_assignments \
    mod_assign_get_grades mod_assign_get_participant mod_assign_get_submission_status \
    mod_assign_get_submissions mod_assign_get_user_flags mod_assign_list_participants \
    mod_assign_save_grade mod_assign_submit_grading_form";

pub(super) fn error(code: &str) -> Value {
    json!({"exception": "moodle_exception", "errorcode": code, "message": "Example"})
}

/// Answers the requests to a site whose address is `base`.
pub(super) struct Services<'a> {
    pub(super) site: &'a mut Site,
    /// The draft areas, which all assignments share.
    pub(super) drafts: &'a mut Vec<Files>,
    pub(super) base: &'a str,
    pub(super) form: &'a Form,
}

impl Services<'_> {
    pub(super) fn call(&mut self, function: &str) -> Value {
        match function {
            "core_webservice_get_site_info" => {
                let names = Vec::from_iter(FUNCTIONS.split(' ').map(|name| json!({"name": name})));
                json!({"userid": ACCOUNT, "uploadfiles": 1, "downloadfiles": 1, "functions": names})
            }
            "core_course_get_course_module" => json!({"cm": {"id": 42}, "warnings": []}),
            "mod_assign_get_assignments" => self.settings(),
            "mod_assign_get_submissions" => self.submissions(),
            "mod_assign_get_grades" => self.grades(),
            "mod_assign_get_user_flags" => self.flags(),
            "mod_assign_list_participants" if self.site.is_token_of_student => {
                error("nopermission")
            }
            "mod_assign_list_participants" if self.number("onlyids") == 1 => json!([{"id": 11}]),
            "mod_assign_list_participants" => self.participants(),
            "mod_assign_get_participant" => self.participant(),
            "mod_assign_get_submission_status" => self.status(),
            "gradereport_user_get_grade_items" => self.gradebook(),
            "mod_assign_save_grade" => self.save_grade(),
            "mod_assign_submit_grading_form" => self.submit_form(),
            _ => error("accessexception"),
        }
    }

    fn number(&self, name: &str) -> i64 {
        self.form
            .get(name)
            .map_or(0, |it| it.parse().expect("a number"))
    }

    fn user(&self) -> u64 {
        self.number("userid").unsigned_abs()
    }

    fn settings(&self) -> Value {
        let site = &self.site;
        let plugin = |subtype: &str, plugin: &str, is_on: bool| {
            let value = u8::from(is_on).to_string();
            json!({"subtype": subtype, "plugin": plugin, "name": "enabled", "value": value})
        };
        let assignment = json!({
            "id": site.id(), "cmid": 42 + site.index, "course": 2, "name": "Example", "grade": site.maximum,
            "gradepenalty": u8::from(site.has_penalty), "duedate": site.due, "cutoffdate": site.cutoff,
            "submissiondrafts": u8::from(site.has_drafts), "sendstudentnotifications": 0,
            "teamsubmission": u8::from(site.has_groups), "blindmarking": u8::from(site.is_blind),
            "revealidentities": 0, "attemptreopenmethod": site.reopen_method,
            "maxattempts": site.max_attempts, "markingworkflow": u8::from(site.has_workflow),
            "markingallocation": 0,
            "configs": [
                {
                    "subtype": "assignsubmission", "plugin": "file",
                    "name": "maxsubmissionsizebytes", "value": MAX_FILE_SIZE.to_string(),
                },
                plugin("assignsubmission", "file", true),
                plugin("assignfeedback", "comments", true),
                plugin("assignfeedback", "file", site.takes_feedback_files),
            ],
        });
        json!({"courses": [{"id": 2, "assignments": [assignment]}], "warnings": []})
    }

    /// Returns the plugin that lists `files`, whose addresses continue with `area`.
    fn describe_files(&self, area: &str, files: &Files) -> Value {
        let mut listed = Vec::new();
        for (path, (time, contents)) in files {
            let (folder, name) = path.rsplit_once('/').expect("a path starts with a slash");
            let encoded: String = path.bytes().map(|byte| format!("%{byte:02X}")).collect();
            listed.push(json!({
                "filename": name, "filepath": format!("{folder}/"), "filesize": contents.len(),
                "fileurl": format!("{}/webservice/pluginfile.php/{}/{area}/{encoded}", self.base, self.site.id()),
                "timemodified": time,
            }));
        }
        json!({"type": "file", "fileareas": [{"files": listed}]})
    }

    fn describe_submission(&self, index: usize) -> Value {
        let it = &self.site.submissions[index];
        json!({
            "id": index + 1, "userid": it.user, "groupid": it.group, "attemptnumber": it.attempt,
            "timemodified": it.time, "status": it.status,
            "plugins": [self.describe_files(&format!("work-{index}"), &it.files), {"type": "comments"}],
        })
    }

    fn describe_grade(&self, user: u64, attempt: u32) -> Value {
        let Some(row) = self.site.grades.get(&(user, attempt)) else {
            return Value::Null;
        };
        json!({
            "userid": user, "attemptnumber": attempt, "timemodified": row.time,
            "grader": row.grader, "grade": format!("{:.5}", row.grade),
        })
    }

    fn describe_feedback(&self, user: u64, attempt: u32) -> Value {
        let Some(row) = self.site.grades.get(&(user, attempt)) else {
            return json!([]);
        };

        // Without these settings, Moodle cleans the text and rewrites its links.
        let is_raw = self.number("moodlewssettingraw") == 1
            && self
                .form
                .get("moodlewssettingfileurl")
                .is_some_and(|it| it == "0");
        let text = match is_raw {
            true => row.comment.clone(),
            false => format!("<div>{}</div>", row.comment),
        };
        json!([
            {"type": "comments", "editorfields": [{"text": text, "format": 1}]},
            self.describe_files(&format!("feedback-{user}-{attempt}"), &row.files),
        ])
    }

    /// Returns a list under the key `name`. An empty list of grades or flags is only a warning.
    fn list(&self, name: &str, items: Vec<Value>) -> Value {
        if !items.is_empty() {
            return json!({"assignments": [{"assignmentid": self.site.id(), name: items}], "warnings": []});
        }
        let lists = match name {
            "submissions" => json!([{"assignmentid": self.site.id(), name: []}]),
            _ => json!([]),
        };
        json!({"assignments": lists, "warnings": [{"warningcode": "3"}]})
    }

    fn submissions(&self) -> Value {
        let mut latest = BTreeMap::new();
        for (index, it) in self.site.submissions.iter().enumerate() {
            latest.insert((it.user, it.group), index);
        }

        let mut items = Vec::new();
        for index in latest.into_values() {
            let submission = &self.site.submissions[index];
            if submission.time < self.number("since") {
                continue;
            }
            items.push(self.describe_submission(index));

            // The members of a group have entries of their own, without files.
            for (id, user) in self.site.users.iter().filter(|_| self.site.has_groups) {
                if user.group == submission.group {
                    let mut own = self.describe_submission(index);
                    own["userid"] = json!(id);
                    own["groupid"] = json!(0);
                    own["plugins"] = json!([]);
                    items.push(own);
                }
            }
        }
        self.list("submissions", items)
    }

    fn grades(&self) -> Value {
        let mut items = Vec::new();
        for (&(user, attempt), row) in &self.site.grades {
            let has_entry = self.site.users.get(&user).is_none_or(|it| !it.is_latecomer);
            if has_entry && row.time >= self.number("since") && attempt == self.site.attempt(user) {
                items.push(self.describe_grade(user, attempt));
            }
        }
        self.list("grades", items)
    }

    fn flags(&self) -> Value {
        let mut items = Vec::new();
        for (id, user) in &self.site.users {
            if user.extension != 0 || user.is_locked || !user.workflow_state.is_empty() {
                items.push(json!({
                    "userid": id, "locked": u8::from(user.is_locked),
                    "extensionduedate": user.extension, "workflowstate": user.workflow_state,
                }));
            }
        }
        self.list("userflags", items)
    }

    fn participants(&mut self) -> Value {
        let mut people = Vec::new();
        for (id, user) in &mut self.site.users {
            if user.is_suspended {
                continue;
            }

            let mut person = json!({"id": id, "recordid": -1});
            if self.site.is_blind {
                person["fullname"] = json!(format!("Participant {}", id + 500));
                if user.has_number {
                    person["recordid"] = json!(id + 500);
                }
                user.has_number = true;
            } else {
                person["fullname"] = json!(format!("Example {id}"));
                person["email"] = json!(format!("s{id}@example.org"));
            }

            if self.site.has_groups && user.group != 0 {
                person["groupid"] = json!(user.group);
                person["groupname"] = json!(format!("Team {}", user.group));
            }
            people.push(person);
        }
        json!(people)
    }

    fn participant(&self) -> Value {
        if self.site.has_filter {
            return error("userisfilteredout");
        }
        let due = match self.site.users[&self.user()].overridden_due {
            0 => self.site.due,
            due => due,
        };
        json!({"duedate": due, "cutoffdate": self.site.cutoff_of(self.user())})
    }

    fn status(&mut self) -> Value {
        let id = self.user();
        let attempt = self.site.attempt(id);

        // Even reading creates the attempt.
        self.site.submission(id, attempt);
        let site = &self.site;
        let user = &site.users[&id];
        let mut attempts = site.attempts(id);
        let latest = attempts.pop().expect("the attempt was just created");

        let key = if site.has_groups {
            "teamsubmission"
        } else {
            "submission"
        };
        let state = if site.has_workflow {
            &user.workflow_state
        } else {
            "notgraded"
        };

        // Moodle ignores the student's overrides here.
        let seems_open = site.is_open(id, site.cutoff);
        let mut answer = json!({"lastattempt": {
            key: self.describe_submission(latest), "caneditowner": seems_open,
            "locked": user.is_locked,
            "extensionduedate": user.extension, "gradingstatus": state,
        }});

        if site.has_groups && !user.is_latecomer {
            let mut own = self.describe_submission(latest);
            own["plugins"] = json!([]);
            answer["lastattempt"]["submission"] = own;
        }

        // The grade alone does not make Moodle show the feedback, unless the gradebook has it.
        let row = site.grades.get(&(id, attempt));
        let has_feedback = row.is_some_and(|row| !row.comment.is_empty() || !row.files.is_empty());
        let is_released = !site.has_workflow || user.workflow_state == "released";
        if user.gradebook.is_some() || (has_feedback && is_released) {
            answer["feedback"] = json!({
                "grade": self.describe_grade(id, attempt),
                "plugins": self.describe_feedback(id, attempt),
            });
        }

        let mut previous = Vec::new();
        for index in attempts.into_iter().rev() {
            let number = site.submissions[index].attempt;
            let mut grade = self.describe_grade(id, number);
            if grade["grader"] == -1 {
                grade["grader"] = Value::Null;
            }
            previous.push(json!({
                "attemptnumber": number, "submission": self.describe_submission(index),
                "grade": grade,
                "feedbackplugins": self.describe_feedback(id, number),
            }));
        }
        answer["previousattempts"] = json!(previous);
        answer
    }

    fn gradebook(&self) -> Value {
        let wanted = self.user();
        let mut rows = Vec::new();
        for (&id, user) in &self.site.users {
            if id == wanted || (wanted == 0 && !user.is_suspended) {
                let percentage = user.gradebook.map_or("-".to_owned(), |grade| {
                    format!(
                        "{:.*} %",
                        self.site.decimals,
                        100.0 * grade / self.site.maximum
                    )
                });
                let item = json!({
                    "itemmodule": "assign", "iteminstance": self.site.id(), "itemnumber": 0,
                    "graderaw": user.gradebook, "gradeishidden": user.is_hidden,
                    "gradeislocked": self.site.is_column_locked,
                    "gradeisoverridden": user.is_overridden,
                    "gradedategraded": user.overridden_at,
                    "percentageformatted": percentage,
                });
                let total =
                    json!({"itemmodule": null, "iteminstance": self.site.id(), "itemnumber": null});
                rows.push(json!({"userid": id, "gradeitems": [total, item]}));
            }
        }
        json!({"usergrades": rows, "warnings": []})
    }

    fn save_grade(&mut self) -> Value {
        let user = self.user();
        let attempt = self.choose_attempt(self.number("attemptnumber"));
        let comment = self
            .form
            .get("plugindata[assignfeedbackcomments_editor][text]");
        if comment.is_none() && !self.site.row(user, attempt).comment.is_empty() {
            return error("dmlwriteexception");
        }

        let item = self.form.get("plugindata[files_filemanager]");
        let files = item.map(|item| self.take_draft(item));
        let names = Vec::from_iter(
            files
                .iter()
                .flat_map(Files::keys)
                .filter(|it| it.starts_with("/report-")),
        );
        self.site
            .writes
            .push(format!("report {user} {attempt} {names:?}"));

        let grading = Grading {
            grade: self.form["grade"].parse().ok(),
            comment: comment.cloned(),
            files,
            workflow_state: Some(self.form["workflowstate"].clone()),
        };
        self.apply(attempt, self.number("applytoall") == 1, &grading);
        Value::Null
    }

    /// Returns the files of the draft area `item`. Moodle silently drops those that are too large.
    fn take_draft(&self, item: &str) -> Files {
        let number: usize = item.parse().expect("an ID");
        let mut files = self.drafts[number - 1].clone();
        files.retain(|_, (_, contents)| contents.len() <= MAX_FILE_SIZE);
        files
    }

    fn submit_form(&mut self) -> Value {
        let data: String = serde_json::from_str(&self.form["jsonformdata"]).expect("a string");
        let fields = parse_form(data.as_bytes());
        let user = self.user();
        let attempt = self.choose_attempt(fields["attemptnumber"].parse().expect("a number"));
        let row = self.site.row(user, attempt).clone();

        let grade: Option<f64> = fields.get("grade").and_then(|it| it.parse().ok());
        let has_grade_field = !self.site.has_rubric && !self.site.is_column_locked;
        if has_grade_field && grade.is_some_and(|grade| grade > self.site.maximum) {
            return json!([{"warningcode": "couldnotsavegrade"}]);
        }
        if user != ACCOUNT {
            self.site
                .writes
                .push(format!("grade {user} {attempt} {grade:?}"));
        }

        // The form is filled with this student's feedback, and is for the group by default.
        let grading = Grading {
            grade,
            comment: Some(match fields.get("assignfeedbackcomments_editor[text]") {
                Some(text) => text.clone(),
                // Moodle cleans the HTML with which it fills the form.
                None => row.comment.replace("<u8>", ""),
            }),
            files: Some(row.files),
            workflow_state: None,
        };
        self.apply(
            attempt,
            fields.get("applytoall").is_none_or(|it| it == "1"),
            &grading,
        );
        json!([])
    }

    fn choose_attempt(&self, number: i64) -> u32 {
        u32::try_from(number).unwrap_or_else(|_| self.site.attempt(self.user()))
    }

    fn apply(&mut self, attempt: u32, is_for_group: bool, grading: &Grading) {
        let mut users = vec![self.user()];
        if is_for_group && self.site.has_groups {
            let group = self.site.users[&self.user()].group;
            let members = self
                .site
                .users
                .iter()
                .filter(|(_, it)| it.group == group && !it.is_suspended);
            users = members.map(|(id, _)| *id).collect();
        }

        let latest = self.site.attempt(self.user());
        for user in users {
            self.site
                .apply(ACCOUNT, user, attempt, latest, grading.clone());
        }
    }

    /// Returns the contents of the file whose address continues with `path`.
    pub(super) fn download(&self, path: &str) -> Option<Vec<u8>> {
        let (area, name) = path.split_once('/')?;
        let files = match area.split('-').collect::<Vec<_>>()[..] {
            ["work", index] => &self.site.submissions[index.parse::<usize>().ok()?].files,
            [_, user, attempt] => {
                &self.site.grades[&(user.parse().ok()?, attempt.parse().ok()?)].files
            }
            _ => return None,
        };
        Some(files.get(&decode(name.as_bytes()))?.1.clone())
    }

    /// Adds a file to a draft area.
    pub(super) fn upload(&mut self, name: &str, contents: &[u8]) -> Value {
        let mut item = self.number("itemid").unsigned_abs() as usize;
        if item == 0 {
            self.drafts.push(Files::new());
            item = self.drafts.len();
        }

        let folder = &self.form["filepath"];
        let file = (self.site.now, contents.to_vec());
        match self.drafts[item - 1].insert(format!("{folder}{name}"), file) {
            Some(_) => {
                json!([{"filename": name, "errortype": "filenameexist", "error": "It exists"}])
            }
            None => json!([{"filename": name, "filepath": folder, "itemid": item}]),
        }
    }
}
