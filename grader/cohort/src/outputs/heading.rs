//! Renders a student's report, with their code and a heading that says whose work it is about.

use std::collections::BTreeMap;
use std::io;

use crate::class::work_comparison::Texts;
use crate::{Class, Student};
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::rules::CourseRules;
use moulinette_model::{dates, locale};
use moulinette_report::{self as report, Format, Heading, Options};
use moulinette_score::scorecard::{Audience, Scorecard};

impl Class {
    /// Reads the stored scorecard of `student`, and renders it as a report that is addressed to
    /// `readers`.
    pub fn render_stored_report(
        &self,
        student: &Student,
        readers: &[&Student],
        rules: &CourseRules,
    ) -> io::Result<String> {
        let json = fs_err::read(self.dir.join(student.scorecard_path()))?;
        let card = serde_json::from_slice(&json)?;
        Ok(self.render_report(card, readers, rules))
    }

    /// Renders `card` as an HTML report for `students`, who are one student or the members of a
    /// team with the same mark. The report leaves out what students may not see.
    pub(crate) fn render_report(
        &self,
        card: Scorecard,
        students: &[&Student],
        rules: &CourseRules,
    ) -> String {
        let (redacted, options) = self.prepare_report(card, students, rules);
        locale::with(self.state.language, || {
            report::render(&redacted, Format::Html, &options)
        })
    }

    /// Returns what `students` may see of `card`, and the options with which their report shows it.
    pub(super) fn prepare_report(
        &self,
        card: Scorecard,
        students: &[&Student],
        rules: &CourseRules,
    ) -> (Scorecard, Options) {
        let heading = heading(&card, students, rules);
        let mut redacted = card.for_audience(Audience::Student);
        if students.iter().any(|it| it.moodle_penalty.is_some()) {
            redacted.notes.insert(0, msg!("note-moodle-penalty"));
        }

        let options = Options {
            heading: Some(heading),
            sources: self.listed_files(&redacted, students.first().copied()),
            ..Options::default()
        };
        (redacted, options)
    }

    /// Returns the files of the student's upload that the report on `card` shows: the graded files,
    /// and other files that have a marker's comment. Returns no files if the stored copy of the
    /// upload is lost.
    fn listed_files(
        &self,
        card: &Scorecard,
        student: Option<&Student>,
    ) -> BTreeMap<ExerciseId, Texts> {
        let Some(student) = student else {
            return BTreeMap::new();
        };
        let mut stored = self.files(&student.counted_version()).unwrap_or_default();

        let mut listed = BTreeMap::new();
        for exercise in &card.exercises {
            let Some(mut files) = stored.remove(&exercise.id) else {
                continue;
            };
            files.texts.retain(|path, _| {
                let mut places = exercise.comments.iter().filter_map(|it| it.place.as_ref());
                files.graded.contains(path) || places.any(|place| place.file == *path)
            });
            listed.insert(exercise.id.clone(), files.texts);
        }
        listed
    }
}

/// Returns the heading of the report on `card` for `students`, who are one student or a team. The
/// heading names the assignment, or else the exercises, and has the upload and the submission time
/// of the first student.
fn heading(card: &Scorecard, students: &[&Student], rules: &CourseRules) -> Heading {
    let assignment = match &card.assignment {
        Some(name) => name.clone(),
        None => {
            let ids: Vec<&str> = card
                .exercises
                .iter()
                .map(|exercise| exercise.id.as_str())
                .collect();
            ids.join(", ")
        }
    };
    let mut heading = Heading {
        students: students.iter().map(|student| student.label()).collect(),
        assignment,
        upload: String::new(),
        submitted_at: None,
    };

    let Some(first) = students.first() else {
        return heading;
    };
    if let Some(upload) = &first.upload {
        // The name that `sync` gives an upload, such as `user-5`, means nothing to a student.
        heading.upload = match upload.stamp() {
            Some(_) => upload.found.version.clone(),
            None => upload.label(),
        };
    }
    if let Some(time) = first.submitted_at {
        heading.submitted_at = Some(dates::show(time, &rules.time_zone));
    }
    heading
}
