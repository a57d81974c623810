//! Renders the reports that `sync` sends to students.
//!
//! A student first gets an *interim* report on each upload, which holds nothing private. The
//! *final* report is the student's ordinary report in `reports/`.

use std::cell::LazyCell;
use std::collections::BTreeMap;

use jiff::Timestamp;
use maud::{DOCTYPE, html};

use crate::disk::storage::digest_json;
use crate::scoring::entry::Scorer;
use crate::scoring::review;
use crate::{Attempt, Class, CohortError, Record, Row, Student, Upload};
use moulinette_course::catalog::Catalog;
use moulinette_model::locale::{self, msg, tr};

mod interim;

/// The reports and marks of the students of a synced class.
pub struct Reports<'a> {
    scorer: Scorer<'a>,
    /// The students, by Moodle's ID of the user. Removed students are left out.
    students: BTreeMap<u64, &'a Student>,
    /// The catalog without secret checks.
    public: LazyCell<Catalog, Box<dyn FnOnce() -> Catalog + 'a>>,
    /// The digest of the class's inputs to all interim reports.
    public_inputs: String,
    /// The digest of the class's further inputs to final reports.
    private_inputs: String,
}

impl<'a> Reports<'a> {
    /// Prepares the reports of `class`. Fails if its adjustments are invalid.
    pub fn new(class: &'a Class, catalog: &'a Catalog) -> Result<Self, CohortError> {
        let state = &class.state;

        let mut students = BTreeMap::new();
        for (user, id) in state.ids_by_user() {
            if let Ok(index) = state.students.binary_search_by(|it| it.id.cmp(id)) {
                students.insert(user, &state.students[index]);
            }
        }

        Ok(Self {
            scorer: Scorer::new(class, catalog)?,
            students,
            public: LazyCell::new(Box::new(|| interim::without_secret_checks(catalog))),
            public_inputs: digest_json(&(
                &state.rubrics,
                &state.settings,
                &state.course_version,
                state.language,
                state.requires_completions,
                &state.refused_crates,
            )),
            private_inputs: digest_json(&(&state.adjustments, &state.marks_files)),
        })
    }

    /// Returns the student who is the Moodle user with this ID.
    pub fn student(&self, user: u64) -> Option<&'a Student> {
        self.students.get(&user).copied()
    }

    /// Returns the last upload of `student`, which need not be the upload that counts.
    pub fn last_upload(&self, student: &'a Student) -> Option<&'a Upload> {
        let index = student.last_synced_upload?;
        self.scorer.class.state.uploads.get(index)
    }

    /// Returns whether the last upload of `student` needs the instructor's acceptance, and lacks it.
    pub fn has_unaccepted_upload(&self, student: &Student) -> Result<bool, CohortError> {
        self.scorer.has_unaccepted_upload(student)
    }

    /// Scores `student`, and returns their line of `grades.csv`.
    pub fn row(&self, student: &'a Student) -> Result<Row<'a>, CohortError> {
        Ok(review::score(&self.scorer, student)?.row)
    }

    /// Returns the status and the mark that the class has recorded for `student`, without scoring.
    pub fn recorded_row(&self, student: &'a Student) -> Option<Row<'a>> {
        let outcome = self.scorer.class.state.marks.get(&student.id)?;
        Some(Row::recorded(student, outcome, &self.scorer.catalog.rules))
    }

    /// Returns a name for the work that the student's mark is for. The name changes with each upload
    /// that may count.
    pub fn name_marked_work(&self, student: &Student) -> String {
        let state = &self.scorer.class.state;
        let counted = state.marks.get(&student.id).map(|outcome| &outcome.upload);

        // `sync` stores this name, so it must not change with what else is known about an attempt.
        let mut attempts = Vec::new();
        for attempt in &student.attempts {
            if !state.needs_acceptance(student, attempt) {
                attempts.push(Attempt {
                    submitted_at: attempt.submitted_at,
                    ..Attempt::of(attempt.upload)
                });
            }
        }
        digest_json(&(counted, attempts))
    }

    /// Returns a digest of everything that the student's interim or final report depends on. The
    /// digest is much quicker to compute than the report.
    pub fn digest_inputs(&self, student: &'a Student, is_final: bool) -> String {
        let state = &self.scorer.class.state;
        let outcome = state.marks.get(&student.id);
        let upload = self.last_upload(student);

        let public = (
            &self.public_inputs,
            (&student.name, student.due, self.is_withheld(student)),
            upload.map(|upload| (upload.stamp(), state.regrades.get(&upload.key))),
            outcome.map(|outcome| outcome.status),
            student.moodle_penalty.is_some(),
            self.scorer.has_unaccepted_upload(student).ok(),
        );
        let private = is_final.then_some((&self.private_inputs, outcome));
        digest_json(&(public, private))
    }

    /// Returns whether `hidden_results` still withholds results from `student`.
    fn is_withheld(&self, student: &Student) -> bool {
        let catalog = self.scorer.catalog;
        let now = Timestamp::now();
        let mut exercises = catalog.packages.keys();
        if catalog.rules.hidden_results != moulinette_model::rules::HiddenResults::AfterDue {
            return false;
        }

        let own_rules = self.scorer.rules_of(student);
        exercises.any(|id| {
            let for_class = catalog.rules.withheld_until(id, now);
            for_class.or(own_rules.withheld_until(id, now)).is_some()
        })
    }

    /// Returns the HTML of the interim report on the student's last upload, or of a page that says
    /// why the upload has no results. Returns `None` if there is no upload, or if the upload is not
    /// graded yet.
    pub fn render_interim(&self, student: &'a Student) -> Result<Option<String>, CohortError> {
        let class = self.scorer.class;
        let Some(upload) = self.last_upload(student) else {
            return Ok(None);
        };
        let submitted_at = upload.found.submitted_at;

        if let Some(reason) = &upload.error {
            let text = || {
                tr!(
                    "upload-unreadable",
                    reason = locale::translate_stored(reason)
                )
            };
            return Ok(Some(self.render_notice(submitted_at, text)));
        }

        let mut grading = match class.read_results(upload)? {
            None => return Ok(None),
            Some(Record::Graded(grading)) => *grading,
            // The grader's own error may quote anything, so only the instructor reads it.
            Some(Record::Failed(_)) => {
                let text = || tr!("upload-grader-failed");
                return Ok(Some(self.render_notice(submitted_at, text)));
            }
        };

        interim::remove_private_results(&mut grading, self.scorer.catalog, &self.public);
        grading.session.submitted_at = submitted_at.map(|time| class.state.counted_time(time));

        // Whether the versions have different marks may depend on secret tests, so always warn.
        if upload.is_unordered_version() {
            let version = upload.found.version.as_str();
            let note = msg!("note-several-versions", version = version);
            grading.session.notes.push(note);
        }

        if self.scorer.has_unaccepted_upload(student)? {
            grading.session.notes.push(msg!("note-not-accepted"));
        }

        // The student can mend this doubt, whatever the upload has earned.
        let mut attempts = student.attempts.iter();
        if let Some(attempt) = attempts.find(|it| Some(it.upload) == student.last_synced_upload) {
            let dropped = review::list_dropped_work(class, self.scorer.catalog, student, attempt)?;
            for problem in dropped.into_values() {
                let note = msg!("note-upload-everything", problem = problem);
                grading.session.notes.push(note);
            }
        }

        let mut card = grading.score(&self.public, &self.scorer.rules_of(student));
        card.letter = None;

        let reader = Student {
            upload: Some(upload.clone()),
            submitted_at,
            ..student.clone()
        };
        let rules = &self.scorer.catalog.rules;
        Ok(Some(class.render_report(card, &[&reader], rules)))
    }

    /// Returns the HTML of the student's final report, or `None` if the student has no scorecard.
    /// A doubt does not withdraw the report on a grade that was sent before.
    pub fn render_final(&self, student: &'a Student) -> Result<Option<String>, CohortError> {
        let rules = &self.scorer.catalog.rules;
        let card = self.scorer.mark(student)?.card;
        Ok(card.map(|card| self.scorer.class.render_report(card, &[student], rules)))
    }

    /// Returns the HTML of a page that tells a student without a group why the upload of
    /// `submitted_at` is not graded.
    pub fn render_missing_group(&self, submitted_at: Timestamp) -> String {
        self.render_notice(Some(submitted_at), || tr!("upload-without-group"))
    }

    /// Returns the HTML of a page with the `text` about an upload, in the language of the class.
    fn render_notice(&self, submitted_at: Option<Timestamp>, text: impl Fn() -> String) -> String {
        let zone = &self.scorer.catalog.rules.time_zone;
        let time = moulinette_model::dates::show(submitted_at.unwrap_or_default(), zone);

        locale::with(self.scorer.class.state.language, || {
            let title = tr!("upload-not-graded", time = time);
            let page = html! {
                (DOCTYPE)
                html {
                    head { meta charset="utf-8"; title { (title) } }
                    body { h1 { (title) } p { (text()) } }
                }
            };
            page.into_string()
        })
    }
}
