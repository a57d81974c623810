//! Turns a scorecard into a report for a terminal, a browser, a CI system or a course platform.
//!
//! Start at [`render`], which calls the module of each [`Format`]; `terminal.rs` is the default
//! one. All formats take their wording from `view.rs` (one exercise) and `overall.rs` (the whole
//! grading), group failed checks with `failures.rs`, tell each failure with `reason.rs`, and pass
//! untrusted text through [`escape`].
//!
//! The other public items serve one command each: [`explain()`], [`replay`], [`watch`], [`diff`],
//! and the pages for the course staff in [`class`].
//! [`markup`] and [`notes`] serve both the HTML report and the page for markers.
//!
//! Apart from a student's own code, reports show only facts that are in the scorecard.
//! [`Scorecard::for_audience`] removes
//! instructor-only data beforehand, so no format can leak it.

use std::collections::BTreeMap;

use moulinette_model::command_line;
use moulinette_model::gate::GateOutcome;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::{self, tr};
use moulinette_model::points::Points;
use moulinette_score::scorecard::{Audience, Scorecard};

mod breakdown;
pub mod class;
pub mod classroom50;
mod completion;
mod crates;
pub mod diff;
pub mod document;
pub mod escape;
mod excerpts;
mod explain;
mod failures;
pub mod figures;
mod gates;
mod github;
mod gradescope;
mod hand_marks;
mod hangs;
mod html;
mod json;
mod junit;
mod lints;
mod markdown;
pub mod markup;
mod next_step;
pub mod notes;
mod overall;
mod page;
pub mod practice;
mod reason;
pub mod replay;
mod replay_advice;
pub mod results;
pub mod scripts;
mod stages;
pub mod term;
mod terminal;
mod typography;
mod unwritten;
mod values;
mod view;
pub mod watch;

#[cfg(test)]
mod tests;

pub use explain::{ExplainError, explain, find_checks};
pub use next_step::find_shown_check;
pub use page::clip;
pub use view::{count, id_and_title};

/// The tag by which a report in HTML can be recognized among a student's files.
pub const GENERATOR_TAG: &str = r#"<meta name="generator" content="moulinette">"#;

/// The output format of a report.
#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum Format {
    /// A summary with the first thing to fix in each exercise.
    Terminal,
    /// The complete scorecard.
    Json,
    /// Markdown for a pull request or a job summary.
    Markdown,
    /// A self-contained web page.
    Html,
    /// JUnit XML for GitLab, Artemis and other CI systems.
    Junit,
    /// GitHub Actions annotations.
    Github,
    /// The `results.json` of a Gradescope autograder.
    Gradescope,
    /// The `result.json` of a Classroom 50 autograder.
    Classroom50,
}

/// Settings that depend on where a report is shown.
#[derive(Debug, Clone)]
pub struct Options {
    /// Whether terminal reports use ANSI colours.
    pub colors: bool,
    /// The column at which terminal reports wrap.
    pub width: usize,
    /// The path of the submission relative to the repository root, for file links in CI.
    pub directory: String,
    /// The score that a platform such as Gradescope gives for full marks. `None` keeps the course's
    /// scale.
    pub max_score: Option<Points>,
    /// The fields that identify the submission to the grading service Classroom 50.
    pub submission: classroom50::Submission,
    /// The scorecard file to name in suggested `explain` commands; `None` for the last grading.
    pub card_file: Option<String>,
    /// Whether the reader has the course, which the commands `replay` and `show` need.
    pub has_course: bool,
    /// The student and the assignment, if a report in HTML or Markdown is written for a class.
    pub heading: Option<Heading>,
    /// The student's files that an HTML report shows. For each exercise, the text of each file by
    /// its path.
    pub sources: BTreeMap<ExerciseId, BTreeMap<String, String>>,
}

/// The facts that let a student check that a report is about their work.
#[derive(Debug, Clone)]
pub struct Heading {
    /// The student, or the members of a team.
    pub students: Vec<String>,
    /// The name of the assignment, or its exercises.
    pub assignment: String,
    /// The name of the upload.
    pub upload: String,
    /// The submission time, if known.
    pub submitted_at: Option<String>,
}

impl Heading {
    /// Returns each known fact with its label, in the current language.
    fn list_facts(&self) -> Vec<(String, String)> {
        let students_label = tr!("html-students", count = self.students.len());
        let submitted_at = match &self.submitted_at {
            Some(time) => time.clone(),
            None => tr!("html-time-unknown"),
        };

        let mut facts = vec![
            (students_label, self.students.join(", ")),
            (tr!("html-assignment"), self.assignment.clone()),
            (tr!("html-upload"), self.upload.clone()),
            (tr!("html-submitted"), submitted_at),
        ];
        facts.retain(|(_, value)| !value.is_empty());
        facts
    }
}

impl Default for Options {
    fn default() -> Self {
        Self {
            colors: false,
            width: 80,
            directory: String::new(),
            max_score: None,
            submission: classroom50::Submission::new(|_| None),
            card_file: None,
            has_course: true,
            heading: None,
            sources: BTreeMap::new(),
        }
    }
}

/// Renders `card` in the current language; JSON is the same in all languages. The result is safe to
/// print to a terminal or a CI log.
pub fn render(card: &Scorecard, format: Format, options: &Options) -> String {
    // Any other report is sent to its reader, who may have neither the scorecard nor the course.
    let is_read_here = match format {
        Format::Terminal => true,
        Format::Html => card.audience == Audience::Instructor,
        _ => false,
    };
    if is_read_here && options.heading.is_none() {
        return render_format(card, format, options);
    }

    let options = Options {
        has_course: false,
        ..options.clone()
    };
    command_line::for_other_machine(|| render_format(card, format, &options))
}

fn render_format(stored: &Scorecard, format: Format, options: &Options) -> String {
    let card = match format {
        Format::Json => stored,
        _ => &*stored.for_display(locale::current()),
    };
    let max_score = options.max_score.unwrap_or(card.scale.maximum());

    match format {
        Format::Terminal => terminal::render(card, options),
        Format::Json => json::render(card),
        Format::Markdown => escape::disarm(&markdown::render(card, options.heading.as_ref())),
        Format::Html => escape::disarm(&html::render(card, options)),
        Format::Junit => escape::disarm(&junit::render(card, stored, &options.directory)),
        Format::Github => github::render(card, &options.directory),
        Format::Gradescope => gradescope::render(card, max_score),
        Format::Classroom50 => classroom50::render(card, max_score, &options.submission),
    }
}

/// Returns a line with the reason for each gate that failed or is undecided, followed by the
/// report's headline, which names these gates. Empty if there is no such gate.
pub fn unmet_gates(card: &Scorecard) -> Vec<String> {
    let mut lines = Vec::new();
    for (outcome, line) in gates::lines(card) {
        if outcome > GateOutcome::Met {
            lines.push(line);
        }
    }

    if card.unmet_gates().is_some() {
        lines.push(overall::headline(card));
    }
    lines
}

/// Makes a message that may quote a submission safe to print to a terminal or a CI log.
pub fn sanitize(message: &str) -> String {
    escape::disarm(&escape::lines(message).collect::<Vec<_>>().join("\n"))
}
