//! GitHub Actions annotations.
//!
//! GitHub keeps only ten annotations of each level (error, warning or notice) per workflow step.
//! Exercises therefore take turns, and the last annotation of a full level summarises those that
//! did not fit.

use std::collections::BTreeMap;

use moulinette_model::locale::{tr, translate_stored};
use moulinette_model::verdict::FindingKind;
use moulinette_score::scorecard::{ExerciseScore, Scorecard, State};

use super::{escape, failures, gates, lints, overall, reason, view};

/// The most annotations of one level (error, warning or notice) that GitHub keeps per workflow
/// step.
const MAX_PER_LEVEL: usize = 10;
/// The most characters of an annotation's message. GitHub cuts messages off at 4,096 characters.
const MAX_MESSAGE_CHARS: usize = 4_000;

/// The length at which the summary cuts off the message of an omitted annotation.
const MAX_EXCERPT_CHARS: usize = 90;

/// The place in an exercise that an annotation points to. The default is the exercise's root file,
/// such as `src/lib.rs`.
#[derive(Default)]
struct Location<'a> {
    file: &'a str,
    line: u32,
    column: u32,
    /// The last line of the range and the column after its end. `None` for a single position.
    end: Option<(u32, u32)>,
}

impl<'a> Location<'a> {
    /// Points to a whole `line`.
    fn at(line: &'a moulinette_model::reason::Location) -> Self {
        Self {
            file: &line.file,
            line: line.line,
            ..Self::default()
        }
    }
}

#[derive(Default)]
struct Annotation {
    level: &'static str,
    /// The exercise ID, or `moulinette` for the whole submission.
    subject: String,
    title: String,
    /// The path of the file, relative to the repository root; may be empty.
    file: String,
    /// The line, from 1; 0 if unknown.
    line: u32,
    /// The column, from 1; 0 if unknown.
    column: u32,
    end: Option<(u32, u32)>,
    message: Vec<String>,
}

/// Renders the scorecard as annotations for GitHub Actions, with one workflow command per line.
/// `directory` is the submission's path in the repository.
///
/// GitHub keeps only `MAX_PER_LEVEL` annotations of each level, so the exercises take turns, and
/// one annotation summarises the rest.
pub(crate) fn render(card: &Scorecard, directory: &str) -> String {
    // Three groups are about the whole submission, and one group follows for each exercise.
    let missing_exercises = Vec::from_iter(overall::missing(card));
    let mut groups = vec![
        vec![overall_result(card)],
        vec![submission_annotation(
            "error",
            &tr!("github-missing"),
            missing_exercises,
        )],
        vec![submission_annotation(
            "warning",
            &tr!("github-notes"),
            overall::notices(card),
        )],
    ];
    for exercise in view::submitted(card) {
        groups.push(annotate(card, exercise, directory));
    }

    let mut output = String::new();
    for level in ["error", "warning", "notice"] {
        // The queue has the first annotation of each group, then the second of each, and so on.
        let queue = interleave(&groups, level);

        // If the annotations do not all fit, the summary takes the last place.
        let shown_count = if queue.len() > MAX_PER_LEVEL {
            MAX_PER_LEVEL - 1
        } else {
            queue.len()
        };
        let (shown, omitted) = queue.split_at(shown_count);
        for annotation in shown {
            output += &annotation.command();
        }
        if !omitted.is_empty() {
            output += &summarize(level, omitted).command();
        }
    }
    output
}

/// Returns the annotation with the overall mark, the gates and the mark of each exercise.
fn overall_result(card: &Scorecard) -> Annotation {
    let mut lines = vec![overall::headline(card)];
    lines.extend(gates::texts(card));
    lines.extend(overall::ungraded(card));
    for exercise in view::submitted(card) {
        if exercise.state != State::Unfinished {
            lines.push(view::exercise_headline(card, exercise));
        }
    }

    let is_error = card.incomplete || card.unmet_gates().is_some();
    let level = if is_error { "error" } else { "notice" };
    submission_annotation(level, &tr!("github-result"), lines)
}

/// Returns the annotations of `level` that have a message: the first of each group, then the second
/// of each, and so on. Each group thus gets a share of the few annotations that GitHub keeps.
fn interleave<'a>(groups: &'a [Vec<Annotation>], level: &str) -> Vec<&'a Annotation> {
    let mut by_turn = Vec::new();
    for group in groups {
        let shown = group
            .iter()
            .filter(|annotation| annotation.level == level && !annotation.message.is_empty());
        by_turn.extend(shown.enumerate());
    }

    by_turn.sort_by_key(|(turn, _)| *turn);
    by_turn
        .into_iter()
        .map(|(_, annotation)| annotation)
        .collect()
}

/// Returns an annotation about the whole submission.
fn submission_annotation(level: &'static str, title: &str, message: Vec<String>) -> Annotation {
    Annotation {
        level,
        subject: "moulinette".to_owned(),
        title: title.to_owned(),
        message,
        ..Annotation::default()
    }
}

/// Returns an annotation that stands for the `omitted` annotations, which exceed GitHub's limit. It
/// counts them by exercise, and quotes the first of each exercise.
fn summarize(level: &'static str, omitted: &[&Annotation]) -> Annotation {
    let mut by_subject: BTreeMap<&str, Vec<&Annotation>> = BTreeMap::new();
    for annotation in omitted {
        by_subject
            .entry(&annotation.subject)
            .or_default()
            .push(annotation);
    }

    let mut message = vec![tr!("github-omitted", count = omitted.len(), level = level)];
    for (subject, annotations) in by_subject {
        let excerpt = escape::truncate(&annotations[0].message[0], MAX_EXCERPT_CHARS);
        message.push(format!("{subject} ({}): {excerpt}", annotations.len()));
    }
    submission_annotation(level, &tr!("github-summary"), message)
}

/// Returns the GitHub annotations of an exercise, most important first: a cap on its points, its
/// lateness, compiler errors, failed checks, and findings, which are remarks about the submitted
/// files.
///
/// `directory` is the submission's path in the repository. The default `Location` stands for the
/// exercise's root file, such as `src/lib.rs`.
fn annotate(card: &Scorecard, exercise: &ExerciseScore, directory: &str) -> Vec<Annotation> {
    let mut annotations = Vec::new();
    let mut add = |level, title: &str, location: Location<'_>, message| {
        annotations.push(Annotation {
            level,
            subject: exercise.id.to_string(),
            title: title.to_owned(),
            file: view::repository_path(directory, exercise, location.file),
            line: location.line,
            column: location.column,
            end: location.end,
            message,
        });
    };

    // The points are capped if a critical check did not pass.
    if let Some(cap) = view::cap(exercise) {
        let mut capping = exercise.checks.iter().filter(|check| check.triggers_cap());
        let location = capping.find_map(failures::place).map(Location::at);
        add(
            "warning",
            &view::name_cap(exercise).unwrap_or_else(|| tr!("is-capped")),
            location.unwrap_or_default(),
            vec![cap],
        );
    }
    if let Some(late) = &exercise.late {
        let message = vec![view::lateness(late)];
        add("warning", &tr!("late"), Location::default(), message);
    }

    for error in &exercise.errors {
        let location = Location {
            file: &error.file,
            line: error.line,
            ..Location::default()
        };
        add("error", &error.code, location, view::compile_error(error));
    }

    // A failure is a group of checks with the same cause, which its first check represents. A
    // failed lint gets one annotation for each finding. Any other failure gets a single annotation.
    for failure in failures::by_priority(exercise) {
        let check = failure.first();
        for finding in &check.findings {
            let location = Location {
                file: &finding.file,
                line: finding.line,
                column: finding.column,
                end: Some((finding.end_line, finding.end_column)),
            };
            let mut message = vec![lints::problem(finding)];
            message.extend(lints::advice(finding));
            message.extend(reason::lines(&view::rows(card, exercise, check)));
            add("warning", &check.id.to_string(), location, message);
        }
        if !check.findings.is_empty() {
            continue;
        }

        let level = if failure.is_inconclusive() {
            "warning"
        } else {
            "error"
        };
        let title = match failure.requirement(exercise) {
            Some(requirement) => requirement.id.as_str(),
            None => "",
        };

        let location = failure.place().map(Location::at).unwrap_or_default();
        let message = view::failure(card, exercise, &failure);
        add(level, title, location, message);
    }

    for finding in view::findings(exercise) {
        let level = match finding.kind {
            _ if !view::costs_points(exercise, finding) => "notice",
            FindingKind::Warning | FindingKind::MissingDocs => "warning",
            _ => "error",
        };
        let location = Location {
            file: &finding.file,
            line: finding.line,
            column: finding.column,
            end: None,
        };
        let message = vec![translate_stored(&finding.message)];
        add(level, &finding.rule, location, message);
    }
    annotations
}

impl Annotation {
    /// Formats the annotation as a workflow command of GitHub Actions, such as `::error
    /// file=src/lib.rs,line=3,title=ex01::message`, with a final newline.
    fn command(&self) -> String {
        let mut properties = String::new();
        if !self.file.is_empty() {
            properties += &format!("file={},line={},", property(&self.file), self.line.max(1));
        }
        match self.end {
            // GitHub accepts columns only for a single line.
            Some((line, _)) if line > self.line => properties += &format!("endLine={line},"),
            Some((_, column)) => properties += &format!("col={},endColumn={column},", self.column),
            None if self.column > 0 => properties += &format!("col={},", self.column),
            None => {}
        }
        let title = property(format!("{} {}", self.subject, self.title).trim());

        let lines: Vec<String> = self.message.iter().map(|line| escape::line(line)).collect();
        let full_text = escape::disarm(&lines.join("\n"));
        let message = escape::command(&escape::truncate(&full_text, MAX_MESSAGE_CHARS));

        format!("::{} {properties}title={title}::{message}\n", self.level)
    }
}

/// Escapes untrusted text for use as a property of a workflow command.
fn property(text: &str) -> String {
    escape::property(&escape::disarm(&escape::line(text)))
}
