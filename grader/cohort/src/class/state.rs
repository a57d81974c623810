//! The contents of `class.json`: everything that a class remembers, apart from sources and
//! verdicts.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::{Deserialize, Serialize};

use super::acceptance::Acceptance;
use super::collected::Collected;
use super::facts::Facts;
use super::judgement::Judgements;
use super::marker_files::MarkerFiles;
use super::passed_over::PassedOver;
use super::rubrics::Rubrics;
use super::setting_change::Change;
use super::teachers_grades::TeachersGrade;
use crate::disk::storage::StateFormat;
use crate::uploads::work;
use crate::{Attempt, Platform, RemarkKind, Roster, Status, Student, StudentId, Upload};
use moulinette_course::catalog::Catalog;
use moulinette_engine::grade::Grader;

use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;
use moulinette_model::points::Points;
use moulinette_model::verdict_rules::VerdictRules;
use moulinette_report::diff::Marks;

/// One state of a class, as stored in `class.json`. Together with the stored results, the state
/// determines every mark.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct ClassState {
    /// The format version.
    pub(crate) format: StateFormat,
    /// The version of moulinette that computes the marks. Some versions wrote only their major
    /// number.
    #[serde(rename = "scoring")]
    pub(crate) scored_by: String,
    /// The last change that was recorded in the history.
    pub revision: Revision,
    /// The settings that a run changed, if the run has saved this state but has not recorded the
    /// new marks yet. `None` once the run has finished.
    #[serde(rename = "unannounced")]
    pub(crate) unannounced_changes: Option<Vec<Change>>,
    /// The settings that verdicts depend on.
    pub settings: Settings,
    /// The settings that the results were graded with, if exercises have since been removed from
    /// `settings`. The names of the stored results depend on these settings.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) graded_with: Option<Settings>,
    /// Whether the instructor chose the exercises with `--exercise`. The class then does not get
    /// exercises that are added to its assignment.
    pub(crate) has_named_exercises: bool,
    /// The selected assignment, if any.
    pub assignment: Option<String>,
    /// The language of the students' reports.
    pub language: Language,
    /// Whether the marks of work that lacks a completion are final.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub requires_completions: bool,
    /// The names that the instructor has given to `--refuse-crate`.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub refused_crates: BTreeSet<String>,
    /// The value of `--sandbox` for runs that give none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sandbox: Option<String>,
    /// The LMS that uploads came from, if any.
    pub platform: Platform,
    /// Each student's mark, as calculated when this state was recorded; see [`Self::revision`].
    pub marks: BTreeMap<StudentId, Outcome>,
    /// The students, sorted by ID. They are [derived](Self::derive) from the facts and the roster.
    pub students: Vec<Student>,
    /// The students whom the instructor removed. Their uploads are kept.
    pub(crate) removed: Vec<Student>,
    /// Every upload, in order of arrival.
    pub uploads: Vec<Upload>,
    /// The facts about the uploads, from downloads, rosters and worksheets.
    #[serde(default)]
    pub(crate) facts: Facts,
    /// The entries of earlier downloads whose work the class lacks.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) passed_over: PassedOver,
    /// How far the repositories of each student were collected.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) collected: BTreeMap<StudentId, Collected>,
    /// The latest roster, plus the lines of students whom only earlier rosters list.
    pub roster: Option<Roster>,
    /// The students whom only an earlier roster lists.
    pub(crate) unlisted: BTreeSet<StudentId>,
    /// For each upload that was graded again with `--regrade`, the number of the grading that
    /// counts. The map is indexed by the key of the upload.
    pub(crate) regrades: BTreeMap<String, u32>,
    /// The text of `adjustments.toml`.
    pub(crate) adjustments: String,
    /// The remarks that the instructor has accepted.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) accepted: BTreeSet<Acceptance>,
    /// The grades that teachers have entered in Moodle.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) teachers_grades: BTreeMap<StudentId, TeachersGrade>,
    /// The time at which `sync` first sent a final report, by Moodle's clock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) first_final_report: Option<Timestamp>,
    /// The texts of the files in `marks/`.
    #[serde(default, skip_serializing_if = "MarkerFiles::is_empty")]
    pub(crate) marks_files: MarkerFiles,
    /// For each decision, such as an adjustment, the versions of the work that the decision is for.
    pub(crate) judgements: Judgements,
    /// The causes of the stops that the instructor has confirmed, as long as these causes last.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) confirmed_stops: BTreeSet<String>,
    /// The texts of the rubrics that the marks were computed with.
    pub rubrics: Rubrics,
    /// The version of the course that `sync` grades with. `None` unless the class is synced.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) course_version: Option<CourseVersion>,
}

/// The course as the instructor last applied it to a class.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct CourseVersion {
    /// The digest of the files of the class's exercises.
    pub(crate) digest: String,
    /// All exercises of the course, which the recorded `course.toml` may name.
    pub(crate) exercises: Vec<String>,
}

/// The description of one state in the history of a class.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Revision {
    /// The number of the state, from 1. It is 0 in a class that has no marks yet.
    pub number: u32,
    /// The time at which the state was recorded.
    pub time: Timestamp,
    /// The command that recorded the state, such as `rescore`.
    pub command: String,
    /// A line of text that says how many changes led to the state.
    pub summary: String,
    /// The text in which the command described the changes to the instructor.
    pub details: String,
}

/// The recorded mark of a student, with the attempt and the results that the mark came from.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outcome {
    /// The phase that grading reached.
    pub status: Status,
    /// The overall mark and the marks of the exercises. Empty if the student has no mark.
    pub marks: Marks,
    /// The overall mark that the student would have, if a doubt did not hold it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) held_mark: Option<Points>,
    /// Whether the student is absent, and counts with 0 in totals and in the LMS.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) counts_as_zero: bool,
    /// The number of the attempt that counts, from 1.
    pub attempt: Option<usize>,
    /// The number of attempts that the student had.
    pub attempts: usize,
    /// The digest of the graded sources of the upload that counts, or empty if no attempt counts.
    pub upload: String,
    /// The digest of the ungraded files of the upload that counts, or empty if none are stored.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub other_files: String,
    /// The digest that names the stored results of the upload that counts, or empty if no attempt
    /// counts.
    #[serde(rename = "results")]
    pub results_key: String,
    /// The greatest number of days by which an exercise was late.
    pub days_late: u32,
    /// The number of manual adjustments that apply.
    pub adjustments: usize,
    /// The kinds of attention for which the student is listed.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub concerns: BTreeSet<RemarkKind>,
}

/// Everything that verdicts depend on, apart from the upload.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Settings {
    /// The seed of generated scripts.
    pub seed: u64,
    /// The graded exercises, each with the digest of its checks and reference.
    pub exercises: BTreeMap<ExerciseId, String>,
    /// The limits of budgets and the checks of weight 0, for each exercise that has any.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) verdict_rules: BTreeMap<ExerciseId, VerdictRules>,
    /// The digest of the grading engine and the key of the kit, joined by `-`.
    pub grader: String,
    /// The version of the compiler.
    pub toolchain: String,
}

impl ClassState {
    /// Records the general `due` date that the class's assignment has in Moodle.
    pub fn set_moodle_due(&mut self, due: Option<Timestamp>) {
        self.rubrics
            .set_moodle_due(self.assignment.clone().zip(due));
    }

    /// Returns the `time_zone` of the class's `course.toml`, or else UTC.
    pub fn time_zone(&self) -> TimeZone {
        self.rubrics.time_zone()
    }

    /// Returns all students of the class, followed by the removed students.
    pub fn everyone(&self) -> impl Iterator<Item = &Student> {
        self.students.iter().chain(&self.removed)
    }

    /// Returns the upload that `attempt` refers to.
    pub(crate) fn upload_of(&self, attempt: &Attempt) -> &Upload {
        &self.uploads[attempt.upload]
    }

    /// Sets each student's `upload` and `submitted_at` from the attempt that counts. That is the
    /// attempt of the recorded mark, or the last attempt if no mark is recorded.
    pub(crate) fn select_attempts(&mut self) {
        for student in self.students.iter_mut().chain(&mut self.removed) {
            let recorded = self
                .marks
                .get(&student.id)
                .and_then(|outcome| outcome.attempt);
            student.select_attempt(recorded, &self.uploads);
        }
    }
}

impl Settings {
    /// Returns the settings with which `grader` grades the exercises of `catalog`.
    pub fn of(grader: &Grader, catalog: &Catalog) -> Self {
        let mut exercises = BTreeMap::new();
        for (id, package) in &catalog.packages {
            exercises.insert(id.clone(), package.key.clone());
        }

        let toolchain = grader.env.toolchain.version().lines().next();
        Self {
            seed: grader.options.seed,
            exercises,
            verdict_rules: BTreeMap::new(),
            grader: format!("{:.16}-{}", grader.env.engine_digest, grader.env.kit.key()),
            toolchain: toolchain.unwrap_or_default().to_owned(),
        }
        .with_verdict_rules(catalog)
    }

    /// Returns these settings with the limits and the checks of weight 0 that `catalog` has.
    #[must_use]
    pub fn with_verdict_rules(mut self, catalog: &Catalog) -> Self {
        for (id, package) in &catalog.packages {
            let rules = package.rubric.verdict_rules();
            self.verdict_rules.insert(id.clone(), rules.clone());
        }
        self.verdict_rules
            .retain(|_, rules| *rules != VerdictRules::default());
        self
    }

    /// Returns the limits and the checks of weight 0 of one exercise.
    pub(crate) fn verdict_rules_of(&self, id: &ExerciseId) -> VerdictRules {
        self.verdict_rules.get(id).cloned().unwrap_or_default()
    }

    /// Returns the name and the digest of both parts of [`Self::grader`].
    pub(crate) fn grader_parts(&self) -> [(&'static str, &str); 2] {
        let (engine, kit) = self.grader.split_once('-').unwrap_or((&self.grader, ""));
        [
            ("version of moulinette", engine),
            ("build of the course's crates", kit),
        ]
    }

    /// Returns whether the version of moulinette with this `engine_digest` has graded the class.
    pub fn has_version(&self, engine_digest: &str) -> bool {
        let [(_, version), _] = self.grader_parts();
        engine_digest.starts_with(version)
    }

    /// Returns whether both settings have the same version of moulinette, the same compiler, and the
    /// same checks in the exercises that they share.
    pub(crate) fn has_checks_of(&self, other: &Self) -> bool {
        let [(_, version), _] = other.grader_parts();
        let has_same_tools = self.has_version(version) && self.toolchain == other.toolchain;
        has_same_tools && work::agree(&self.exercises, &other.exercises)
    }

    /// Returns the name of the first setting that differs from `other`, for a message, or `None` if
    /// all settings are equal. The values of seeds are left out, since a seed may be secret.
    pub fn difference(&self, other: &Self) -> Option<String> {
        if self.seed != other.seed {
            return Some("the seed".to_owned());
        }
        if !self.exercises.keys().eq(other.exercises.keys()) {
            return Some("the selection of exercises".to_owned());
        }
        for (id, digest) in &self.exercises {
            if *digest != other.exercises[id] {
                return Some(format!("the course version (the checks of {id})"));
            }
        }
        if self.toolchain != other.toolchain {
            return Some(format!(
                "the compiler ({} and {})",
                self.toolchain, other.toolchain
            ));
        }
        for (own, other) in self.grader_parts().into_iter().zip(other.grader_parts()) {
            if own != other {
                return Some(format!("the {}", own.0));
            }
        }
        if self.verdict_rules != other.verdict_rules {
            return Some("a budget's limit or a weight of 0".to_owned());
        }
        None
    }
}

#[cfg(test)]
mod tests {
    use super::Settings;

    #[test]
    fn other_crates_are_no_other_version_of_moulinette() {
        let settings = |grader: &str| Settings {
            grader: grader.to_owned(),
            ..Settings::default()
        };
        let difference = |grader| settings("a-b").difference(&settings(grader)).unwrap();

        assert_eq!(difference("a-c"), "the build of the course's crates");
        assert_eq!(difference("c-d"), "the version of moulinette");
    }
}
