//! The lines at the top of a report that say whose work it is about.

use std::io;

use super::{Class, Student, Upload};
use moulinette_model::locale;
use moulinette_model::rules::CourseRules;
use moulinette_model::scorecard::{Audience, Scorecard};
use moulinette_report::{self as report, Format, Heading, Options};

impl Class {
    /// Renders the scorecard file of `student` as a report for `readers`.
    pub fn render_stored_report(
        &self,
        student: &Student,
        readers: &[&Student],
        rules: &CourseRules,
    ) -> io::Result<String> {
        let card = serde_json::from_slice(&fs_err::read(self.dir.join(student.scorecard_path()))?)?;
        Ok(self.render_report(&card, readers, rules))
    }

    /// Renders the report on the counted upload of `students`: one student, or a team with one mark.
    pub(super) fn render_report(
        &self,
        card: &Scorecard,
        students: &[&Student],
        rules: &CourseRules,
    ) -> String {
        let first = students.first();
        let exercises: Vec<&str> = card
            .exercises
            .iter()
            .map(|exercise| exercise.id.as_str())
            .collect();
        let upload = first.and_then(|student| student.upload.as_ref());
        let time = first.and_then(|student| student.submitted_at);
        let heading = Heading {
            students: students.iter().map(|student| student.label()).collect(),
            assignment: card
                .assignment
                .clone()
                .unwrap_or_else(|| exercises.join(", ")),
            upload: upload.map(Upload::label).unwrap_or_default(),
            submitted_at: time.map(|time| {
                time.to_zoned(rules.time_zone.clone())
                    .strftime("%F %R %:z")
                    .to_string()
            }),
        };
        let options = Options {
            heading: Some(heading),
            ..Options::default()
        };
        let redacted = card.clone().for_audience(Audience::Student);
        locale::with(self.manifest.language, || {
            report::render(&redacted, Format::Html, &options)
        })
    }
}

impl Student {
    /// Returns the name followed by the ID, or the ID alone if the name adds nothing.
    pub fn label(&self) -> String {
        if self.name.is_empty() || self.name == self.id.as_str() {
            self.id.to_string()
        } else {
            format!("{} ({})", self.name, self.id)
        }
    }
}
