//! The parts of Moodle's answers that are used. Times are in seconds since 1970, and 0 means none.
//!
//! A field has a default only if Moodle 5.1.3 leaves the field out at times. Any other missing
//! field is an error, so that half an answer is never taken for "no grade" or "no files".

use serde::Deserialize;

use moulinette_cohort::{Stage, Stamp};

/// The answer to `core_webservice_get_site_info`.
#[derive(Debug, Deserialize)]
pub(crate) struct SiteInfo {
    pub(crate) userid: u64,
    pub(crate) functions: Vec<Named>,
    pub(crate) uploadfiles: u8,
    #[serde(default)]
    pub(crate) downloadfiles: Option<u8>,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Named {
    pub(crate) name: String,
}

/// The settings of an assignment, from `mod_assign_get_assignments`.
#[derive(Debug, Clone, PartialEq, Deserialize)]
pub(crate) struct Settings {
    pub(crate) id: u64,
    pub(crate) cmid: u64,
    pub(crate) course: u64,
    pub(crate) name: String,
    /// The maximum grade. It is 0 without grades, and negative for a scale.
    pub(crate) grade: f64,
    #[serde(default)]
    pub(crate) gradepenalty: u8,
    pub(crate) duedate: i64,
    pub(crate) submissiondrafts: u8,
    pub(crate) sendstudentnotifications: u8,
    pub(crate) teamsubmission: u8,
    pub(crate) blindmarking: u8,
    pub(crate) revealidentities: u8,
    pub(crate) attemptreopenmethod: String,
    /// The number of attempts, or -1 for any number.
    pub(crate) maxattempts: i64,
    pub(crate) markingworkflow: u8,
    pub(crate) markingallocation: u8,
    pub(crate) configs: Vec<PluginSetting>,
}

#[derive(Debug, Clone, PartialEq, Deserialize)]
pub(crate) struct PluginSetting {
    pub(crate) subtype: String,
    pub(crate) plugin: String,
    pub(crate) name: String,
    pub(crate) value: String,
}

/// One attempt of a student or a group.
#[derive(Debug, Clone, PartialEq, Deserialize)]
pub(crate) struct Submission {
    pub(crate) id: u64,
    /// The student, or 0 for a group.
    pub(crate) userid: u64,
    /// The group, or 0 for a student and for the default group.
    pub(crate) groupid: u64,
    pub(crate) attemptnumber: u32,
    pub(crate) timemodified: i64,
    pub(crate) status: String,
    #[serde(default)]
    pub(crate) plugins: Vec<Plugin>,
}

/// The contents of one type of submission or of feedback.
#[derive(Debug, Clone, PartialEq, Deserialize)]
pub(crate) struct Plugin {
    #[serde(rename = "type")]
    kind: String,
    #[serde(default)]
    fileareas: Vec<FileArea>,
    #[serde(default)]
    editorfields: Vec<Text>,
}

#[derive(Debug, Clone, PartialEq, Deserialize)]
struct FileArea {
    #[serde(default)]
    files: Vec<File>,
}

#[derive(Debug, Clone, PartialEq, Deserialize)]
pub(crate) struct File {
    pub(crate) filename: String,
    /// The folder, which starts and ends with a slash.
    pub(crate) filepath: String,
    pub(crate) filesize: u64,
    pub(crate) fileurl: String,
    pub(crate) timemodified: i64,
}

#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
pub(crate) struct Text {
    pub(crate) text: String,
    pub(crate) format: u8,
}

/// An element of the answer to `mod_assign_list_participants`.
#[derive(Debug, Clone, Deserialize)]
pub(crate) struct Person {
    pub(crate) id: u64,
    pub(crate) fullname: String,
    #[serde(default)]
    pub(crate) email: String,
    /// The participant number under blind marking, or -1 if the student has none yet.
    #[serde(default)]
    pub(crate) recordid: i64,
    /// The group in which the student hands in, or 0 for none.
    #[serde(default)]
    pub(crate) groupid: u64,
    #[serde(default)]
    pub(crate) groupname: String,
}

/// The dates of one student, from `mod_assign_get_participant`.
#[derive(Debug, Deserialize)]
pub(crate) struct Dates {
    pub(crate) duedate: i64,
}

/// An element of the answer to `mod_assign_get_user_flags`.
#[derive(Debug, Clone, Default, Deserialize)]
pub(crate) struct Flags {
    pub(crate) userid: u64,
    pub(crate) extensionduedate: i64,
    pub(crate) workflowstate: Option<String>,
}

/// The grade of one attempt.
#[derive(Debug, Clone, PartialEq, Deserialize)]
pub(crate) struct Grade {
    pub(crate) userid: u64,
    pub(crate) attemptnumber: u32,
    pub(crate) timemodified: i64,
    /// The account that saved the grade last. Moodle gives -1 if there is none or it is hidden, but
    /// `null` in that case for an earlier attempt.
    grader: Option<i64>,
    grade: Option<String>,
}

/// A student's entry for one item of the gradebook. Moodle leaves the flags out if the gradebook's
/// report is set not to show grades.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default)]
pub(crate) struct GradeItem {
    pub(crate) itemmodule: Option<String>,
    pub(crate) iteminstance: Option<u64>,
    pub(crate) itemnumber: Option<u64>,
    pub(crate) graderaw: Option<f64>,
    pub(crate) gradedategraded: Option<i64>,
    /// The grade as a percentage with the item's number of decimals, such as `72.00 %`.
    percentageformatted: Option<String>,
    pub(crate) gradeishidden: Option<bool>,
    pub(crate) gradeislocked: Option<bool>,
    pub(crate) gradeisoverridden: Option<bool>,
}

/// The answer to `mod_assign_get_submission_status`.
#[derive(Debug, Deserialize)]
pub(crate) struct Status {
    pub(crate) lastattempt: LastAttempt,
    /// The feedback on the latest attempt. Moodle leaves it out if it is empty or not released.
    pub(crate) feedback: Option<Feedback>,
    #[serde(default)]
    pub(crate) previousattempts: Vec<PreviousAttempt>,
}

#[derive(Debug, Deserialize)]
pub(crate) struct LastAttempt {
    pub(crate) submission: Option<Submission>,
    pub(crate) teamsubmission: Option<Submission>,
    pub(crate) extensionduedate: Option<i64>,
    /// Under a marking workflow, the state in that workflow.
    pub(crate) gradingstatus: String,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Feedback {
    pub(crate) grade: Option<Grade>,
    #[serde(default)]
    pub(crate) plugins: Vec<Plugin>,
}

#[derive(Debug, Deserialize)]
pub(crate) struct PreviousAttempt {
    pub(crate) attemptnumber: u32,
    pub(crate) submission: Option<Submission>,
    pub(crate) grade: Option<Grade>,
    #[serde(default)]
    pub(crate) feedbackplugins: Vec<Plugin>,
}

impl Submission {
    /// Returns the name of the student or the group whose attempt this is.
    pub(crate) fn owner(&self) -> String {
        name_owner(self.userid, self.groupid)
    }

    pub(crate) fn stage(&self) -> Stage {
        match self.status.as_str() {
            "submitted" => Stage::Submitted,
            "draft" => Stage::Unsubmitted,
            "reopened" => Stage::Reopened,
            _ => Stage::Missing,
        }
    }

    /// Returns the identity of the upload that this attempt now holds, or `None` unless the attempt
    /// is submitted.
    pub(crate) fn stamp(&self) -> Option<Stamp> {
        if self.stage() != Stage::Submitted {
            return None;
        }

        let mut files = Vec::new();
        for file in files_of(&self.plugins) {
            let File {
                filepath,
                filename,
                filesize,
                timemodified,
                ..
            } = file;
            files.push(format!("{filepath}{filename} {filesize} {timemodified}"));
        }
        files.sort();

        let text = format!("{} {} {}", self.id, self.timemodified, files.join("\n"));
        Some(Stamp {
            owner: self.owner(),
            attempt: self.attemptnumber,
            digest: blake3::hash(text.as_bytes()).to_hex()[..16].to_owned(),
        })
    }
}

impl Grade {
    /// Returns when and by whom the grade was last saved.
    pub(crate) fn last_save(&self) -> (i64, i64) {
        (self.timemodified, self.grader.unwrap_or(-1))
    }

    /// Returns the account that saved the grade last, if that is known.
    pub(crate) fn grader(&self) -> Option<u64> {
        u64::try_from(self.grader?).ok()
    }

    /// Returns the stored number, which is -1 for "no grade".
    pub(crate) fn stored(&self) -> f64 {
        let number = self.grade.as_deref().and_then(|text| text.parse().ok());
        number.unwrap_or(-1.0)
    }

    pub(crate) fn number(&self) -> Option<f64> {
        Some(self.stored()).filter(|number| *number >= 0.0)
    }
}

impl GradeItem {
    /// Returns the number of decimals with which Moodle shows the grade, if the entry tells.
    pub(crate) fn decimals(&self) -> Option<usize> {
        let number = self.percentageformatted.as_ref()?.strip_suffix('%')?.trim();
        let parts = number.split_once(|c: char| !c.is_ascii_digit());
        Some(parts.map_or(0, |(_, decimals)| decimals.len()))
    }

    /// Returns whether the gradebook has a lock or an override.
    pub(crate) fn is_locked(&self) -> bool {
        self.gradeislocked == Some(true) || self.gradeisoverridden == Some(true)
    }
}

/// Returns the [`Stamp::owner`] for the student `user`, or for `group` if `user` is 0.
pub(crate) fn name_owner(user: u64, group: u64) -> String {
    match user {
        0 => format!("group-{group}"),
        _ => format!("user-{user}"),
    }
}

/// Returns the submitted files or the feedback files among `plugins`.
pub(crate) fn files_of(plugins: &[Plugin]) -> impl Iterator<Item = &File> {
    let of_files = plugins.iter().filter(|plugin| plugin.kind == "file");
    let areas = of_files.flat_map(|plugin| &plugin.fileareas);
    areas.flat_map(|area| &area.files)
}

/// Returns the feedback comment among `plugins`.
pub(crate) fn comment_of(plugins: &[Plugin]) -> Option<&Text> {
    let plugin = plugins.iter().find(|plugin| plugin.kind == "comments")?;
    plugin.editorfields.first()
}
