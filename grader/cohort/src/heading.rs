//! The lines at the top of a report that say whose work it is about.

use std::io;

use super::{Class, Student};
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
        let json = fs_err::read(self.dir.join(student.scorecard_path()))?;
        let card = serde_json::from_slice(&json)?;
        Ok(self.render_report(&card, readers, rules))
    }

    /// Renders the report on the counted upload of `students`: one student, or a team with one
    /// mark.
    pub(super) fn render_report(
        &self,
        card: &Scorecard,
        students: &[&Student],
        rules: &CourseRules,
    ) -> String {
        let upload = students.first().and_then(|first| first.upload.as_ref());
        let sources = upload.and_then(|upload| self.sources(upload));
        let options = Options {
            sources: sources.unwrap_or_default(),
            heading: Some(heading(card, students, rules)),
            ..Options::default()
        };
        let redacted = card.clone().for_audience(Audience::Student);
        locale::with(self.manifest.language, || {
            report::render(&redacted, Format::Html, &options)
        })
    }
}

/// Returns the heading of a report for `students`. The upload and its time are those of the first.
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
        heading.upload = upload.label();
    }
    if let Some(time) = first.submitted_at {
        let local_time = time.to_zoned(rules.time_zone.clone());
        heading.submitted_at = Some(local_time.strftime("%F %R %:z").to_string());
    }
    heading
}
