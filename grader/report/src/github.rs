//! GitHub Actions annotations.
//!
//! The runner keeps ten annotations per level and step. Exercises therefore take turns, and the
//! last annotation of a full level summarises those that did not fit.

use std::collections::BTreeMap;

use moulinette_model::locale::{tr, translate_stored};
use moulinette_model::scorecard::{ExerciseScore, Scorecard, State};
use moulinette_model::verdict::FindingKind;

use super::{escape, failures, gates, overall, view};

/// Annotations that the runner keeps per level.
const MAX_PER_LEVEL: usize = 10;
/// The runner cuts messages off at 4,096 characters.
const MAX_MESSAGE_CHARS: usize = 4_000;

#[derive(Default)]
struct Annotation {
    level: &'static str,
    /// The exercise ID, or `moulinette` for the whole submission.
    subject: String,
    title: String,
    /// Relative to the repository root; may be empty.
    file: String,
    /// Line and column, starting at 1; 0 if unknown.
    position: (u32, u32),
    message: Vec<String>,
}

/// Renders one workflow command per line. `directory` is the submission's path in the repository.
pub fn render(card: &Scorecard, directory: &str) -> String {
    let mut result = vec![overall::headline(card)];
    result.extend(gates::texts(card));
    result.extend(overall::ungraded(card));
    result.extend(
        view::submitted(card)
            .filter(|exercise| exercise.state != State::Unfinished)
            .map(|exercise| view::exercise_headline(card, exercise)),
    );
    let mut groups = vec![
        vec![general(
            if card.incomplete || card.unmet_gates().is_some() {
                "error"
            } else {
                "notice"
            },
            &tr!("github-result"),
            result,
        )],
        vec![general(
            "error",
            &tr!("github-missing"),
            overall::missing(card).into_iter().collect(),
        )],
        vec![general(
            "warning",
            &tr!("github-notes"),
            overall::notices(card),
        )],
    ];
    groups.extend(view::submitted(card).map(|exercise| annotate(card, exercise, directory)));

    let mut output = String::new();
    for level in ["error", "warning", "notice"] {
        let is_shown =
            |annotation: &&Annotation| annotation.level == level && !annotation.message.is_empty();
        let mut queue: Vec<_> = groups
            .iter()
            .flat_map(|group| group.iter().filter(is_shown).enumerate())
            .collect();
        queue.sort_by_key(|(turn, _)| *turn);
        let omitted = (queue.len() > MAX_PER_LEVEL).then(|| queue.split_off(MAX_PER_LEVEL - 1));
        output.extend(queue.iter().map(|(_, annotation)| annotation.command()));
        output.extend(omitted.map(|omitted| summarize(level, &omitted).command()));
    }
    output
}

fn general(level: &'static str, title: &str, message: Vec<String>) -> Annotation {
    Annotation {
        level,
        subject: "moulinette".to_owned(),
        title: title.to_owned(),
        message,
        ..Annotation::default()
    }
}

fn summarize(level: &'static str, omitted: &[(usize, &Annotation)]) -> Annotation {
    let mut by_subject: BTreeMap<&str, (usize, &str)> = BTreeMap::new();
    for (_, annotation) in omitted {
        by_subject
            .entry(&annotation.subject)
            .or_insert((0, &annotation.message[0]))
            .0 += 1;
    }
    let mut message = vec![tr!("github-omitted", count = omitted.len(), level = level)];
    for (subject, (count, first)) in by_subject {
        message.push(format!(
            "{subject} ({count}): {}",
            escape::truncate(first, 90)
        ));
    }
    general(level, &tr!("github-summary"), message)
}

/// Returns the annotations of an exercise, most important first.
fn annotate(card: &Scorecard, exercise: &ExerciseScore, directory: &str) -> Vec<Annotation> {
    let mut annotations = Vec::new();
    let mut add = |level, title: &str, file: &str, position, message| {
        annotations.push(Annotation {
            level,
            subject: exercise.id.to_string(),
            title: title.to_owned(),
            file: view::repository_path(directory, exercise, file),
            position,
            message,
        });
    };
    if let Some(cap) = view::cap(exercise) {
        add("warning", &tr!("is-capped"), "", (0, 0), vec![cap]);
    }
    if let Some(late) = &exercise.late {
        add(
            "warning",
            &tr!("late"),
            "",
            (0, 0),
            vec![view::lateness(late)],
        );
    }
    for error in &exercise.errors {
        add(
            "error",
            &error.code,
            &error.file,
            (error.line, 0),
            view::compile_error(error),
        );
    }
    for failure in failures::by_priority(exercise) {
        let level = if failure.is_inconclusive() {
            "warning"
        } else {
            "error"
        };
        let title = failure
            .requirement(exercise)
            .map_or("", |requirement| &requirement.id);
        let (file, line) = failure.location().unwrap_or_default();
        add(
            level,
            title,
            file,
            (line, 0),
            view::failure(card, exercise, &failure),
        );
    }
    for finding in view::findings(exercise) {
        let level = match (finding.kind, view::costs_points(exercise, finding)) {
            (_, false) => "notice",
            (FindingKind::Warning | FindingKind::MissingDocs, true) => "warning",
            (_, true) => "error",
        };
        add(
            level,
            &finding.rule,
            &finding.file,
            (finding.line, finding.column),
            vec![translate_stored(&finding.message)],
        );
    }
    annotations
}

impl Annotation {
    /// Formats the workflow command, with its newline.
    fn command(&self) -> String {
        let property = |text: &str| escape::property(&escape::disarm(&escape::line(text)));
        let (line, column) = self.position;
        let mut properties = String::new();
        if !self.file.is_empty() {
            properties += &format!("file={},line={},", property(&self.file), line.max(1));
        }
        if column > 0 {
            properties += &format!("col={column},");
        }
        let title = property(format!("{} {}", self.subject, self.title).trim());
        let lines: Vec<String> = self.message.iter().map(|line| escape::line(line)).collect();
        let message = escape::truncate(&escape::disarm(&lines.join("\n")), MAX_MESSAGE_CHARS);
        format!(
            "::{} {properties}title={title}::{}\n",
            self.level,
            escape::command(&message)
        )
    }
}
