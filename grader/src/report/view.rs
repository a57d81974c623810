//! What reports for people have in common: what does not hold, told once, in the statement's order.

use std::collections::BTreeSet;

use crate::model::ids::CheckKind;
use crate::model::points::Points;
use crate::model::run_results::{CompileError, Counterexample, Measurement, StoryLine};
use crate::model::scorecard::{
    CheckScore, ExerciseScore, Lateness, RequirementScore, Scorecard, State, TrustScore, Worth,
};
use crate::model::verdict::{Finding, FindingKind, Resource, Verdict};

use super::escape;

/// What every report says instead of a mark when something was not examined.
pub const INCOMPLETE: &str = "not everything was examined; the exercises that were not say why";

/// The mark of an exercise; one that was not examined has none.
pub fn mark(exercise: &ExerciseScore) -> String {
    match exercise.state {
        State::Unfinished => "-".to_owned(),
        _ => format!("{:.2}", exercise.percentage.number()),
    }
}

/// The exercises that were not handed in, in one line; nothing if all were.
pub fn missing(card: &Scorecard) -> Option<String> {
    let missing = card
        .exercises
        .iter()
        .filter(|exercise| exercise.state == State::Missing);
    let names: Vec<&str> = missing.map(|exercise| exercise.id.as_str()).collect();
    (!names.is_empty()).then(|| format!("not handed in: {}", names.join(", ")))
}

/// Folders of the submission that belong to no exercise, in one line; nothing if there are none.
pub fn ignored(card: &Scorecard) -> Option<String> {
    let names = card.ignored.iter().take(IGNORED);
    let names: Vec<String> = names.map(|name| escape::line(&escape::short(name, LONG))).collect();
    (!names.is_empty()).then(|| format!("ignored: {} (no exercise of the course)", names.join(", ")))
}

/// Folders that are named at most.
const IGNORED: usize = 10;

/// Answers longer than this are compared part by part.
pub const LONG: usize = 60;

/// A requirement and what does not hold of it.
pub struct Section<'c> {
    /// The requirement; checks without one come last.
    pub requirement: Option<&'c RequirementScore>,
    /// What does not hold.
    pub troubles: Vec<Trouble<'c>>,
}

/// Checks that do not hold for one and the same reason.
pub struct Trouble<'c> {
    /// The checks, never empty.
    pub checks: Vec<&'c CheckScore>,
}

/// The mark in one line, or that there is none.
pub fn headline(card: &Scorecard) -> String {
    let (Some(mark), Some(letter)) = (card.mark, &card.letter) else {
        return format!("No mark: {INCOMPLETE}");
    };
    let outcome = if card.passed { "passed" } else { "not passed" };
    let provisional = if card.provisional { ", provisional" } else { "" };
    format!("Mark {:.2} / 100, {letter}, {outcome}{provisional}", mark.number())
}

/// How far an exercise came, in a few words.
pub fn state(exercise: &ExerciseScore) -> String {
    match exercise.state {
        State::Missing => "not handed in".to_owned(),
        State::Unfinished => {
            let reason = exercise.checks.first().map_or("", |check| check.detail.as_str());
            format!("not examined: {}", escape::line(reason))
        }
        State::Refused => "refused".to_owned(),
        State::Unbuildable => "does not compile".to_owned(),
        State::Examined => format!("{} of {}", exercise.passed(), exercise.checks.len()),
    }
}

/// What is said of an exercise of which nothing is wrong but its state.
pub fn summary(exercise: &ExerciseScore) -> String {
    match exercise.state {
        State::Examined => format!("all {} checks hold", exercise.checks.len()),
        _ => state(exercise),
    }
}

/// Whether there is nothing to say of an exercise but its mark.
pub fn is_quiet(exercise: &ExerciseScore, sections: &[Section<'_>]) -> bool {
    sections.is_empty() && exercise.findings.is_empty() && exercise.errors.is_empty() && exercise.late.is_none()
}

/// What does not hold in an exercise that was examined.
pub fn sections(exercise: &ExerciseScore) -> Vec<Section<'_>> {
    if exercise.state != State::Examined {
        return Vec::new();
    }
    let mut troubles: Vec<Trouble<'_>> = Vec::new();
    for check in exercise.open() {
        match troubles.iter_mut().find(|trouble| same_reason(trouble.first(), check)) {
            Some(trouble) => trouble.checks.push(check),
            None => troubles.push(Trouble { checks: vec![check] }),
        }
    }
    let places = exercise.requirements.iter().map(Some).chain([None]);
    let mut sections: Vec<Section<'_>> = places
        .map(|requirement| Section {
            requirement,
            troubles: Vec::new(),
        })
        .collect();
    for trouble in troubles {
        let first = trouble.first().requirements.first();
        let place = exercise
            .requirements
            .iter()
            .position(|requirement| Some(&requirement.id) == first);
        sections[place.unwrap_or(exercise.requirements.len())]
            .troubles
            .push(trouble);
    }
    sections.retain(|section| !section.troubles.is_empty());
    sections
}

/// Whether two checks tell the same: one story, or one missing item, or one requirement with one message.
fn same_reason(left: &CheckScore, right: &CheckScore) -> bool {
    if left.verdict != right.verdict || left.resource != right.resource {
        return false;
    }
    match (&left.story, &right.story) {
        (Some(left), Some(right)) => left.lines == right.lines && left.violation == right.violation,
        (None, None) => {
            let alike = !left.detail.is_empty() && left.detail == right.detail;
            let anywhere = matches!(left.verdict, Verdict::NotCompiled | Verdict::NotRun);
            alike && (anywhere || left.requirements.first() == right.requirements.first())
        }
        _ => false,
    }
}

impl<'c> Trouble<'c> {
    /// The check that tells it.
    pub fn first(&self) -> &'c CheckScore {
        self.checks[0]
    }

    /// What happened, in words.
    pub fn outcome(&self) -> &'static str {
        let check = self.first();
        match (check.verdict, check.resource) {
            (Verdict::Passed, _) => "holds",
            (Verdict::Failed, _) => "does not hold",
            (Verdict::TimedOut, _) => "took too long",
            (Verdict::Crashed, _) => "crashed",
            (Verdict::Exhausted, Some(Resource::Memory)) => "used up its memory",
            (Verdict::Exhausted, Some(Resource::Output)) => "printed too much",
            (Verdict::Exhausted, Some(Resource::Processes)) => "started too many threads",
            (Verdict::Exhausted, Some(Resource::Disk)) => "wrote too much",
            (Verdict::Exhausted, None) => "used up what it may use",
            (Verdict::NotCompiled, _) => "is missing or does not compile",
            (Verdict::NotRun, _) => "was not run",
            (Verdict::Inconclusive, _) => "could not be decided, and costs nothing",
        }
    }

    /// Why, one line; empty if the story says it.
    pub fn reason(&self) -> &'c str {
        let check = self.first();
        match &check.story {
            Some(story) => &story.violation,
            None => &check.detail,
        }
    }
}

/// The figures of a budget, in words.
pub fn figures(card: &Scorecard, exercise: &ExerciseScore, check: &CheckScore) -> Option<String> {
    if check.id.kind() != CheckKind::Budget {
        return None;
    }
    let Measurement {
        unit,
        value,
        low,
        high,
        limit,
        ..
    } = card
        .timing
        .exercises
        .get(&exercise.id)?
        .checks
        .get(&check.id)?
        .measurement
        .as_ref()?;
    let what = match unit.as_str() {
        "ratio" => "times the reference's time",
        "exponent" => "as the exponent of its growth",
        other => other,
    };
    let spread = if low == high {
        String::new()
    } else {
        format!(" (between {low:.2} and {high:.2})")
    };
    Some(format!("measured {value:.2} {what}{spread}, at most {limit}"))
}

/// What the compiler said, as it said it.
pub fn compile_error(error: &CompileError) -> Vec<String> {
    if !error.rendered.trim().is_empty() {
        return escape::lines(error.rendered.trim_end()).collect();
    }
    let code = match error.code.as_str() {
        "" => String::new(),
        code => format!("[{code}]"),
    };
    vec![
        escape::line(&format!("error{code}: {}", error.message)),
        escape::line(&format!("at {}:{}", error.file, error.line)),
    ]
}

/// A finding in one line: where, what, and the rule to look up.
pub fn finding(finding: &Finding) -> String {
    let place = match finding.file.as_str() {
        "" => String::new(),
        file => format!("{}{}: ", escape::line(file), position(finding)),
    };
    format!("{place}{}{}", escape::line(&finding.message), rule(finding))
}

/// The rule of the policy that a finding is about, to be looked up; nothing for other findings.
pub fn rule(finding: &Finding) -> String {
    match finding.kind {
        FindingKind::Policy => format!(" [{}]", escape::line(&finding.rule)),
        FindingKind::Intake | FindingKind::Warning | FindingKind::MissingDocs => String::new(),
    }
}

/// Where in its file a finding is: `:3:5`, `:3`, or nothing.
pub fn position(finding: &Finding) -> String {
    match (finding.line, finding.column) {
        (0, _) => String::new(),
        (line, 0) => format!(":{line}"),
        (line, column) => format!(":{line}:{column}"),
    }
}

/// On whose word the points rest, for who may know.
pub fn trust(card: &Scorecard) -> Option<String> {
    let graded = card
        .exercises
        .iter()
        .filter(|exercise| exercise.state == State::Examined);
    let known: Vec<(&ExerciseScore, TrustScore)> = graded
        .filter_map(|exercise| exercise.trust.map(|trust| (exercise, trust)))
        .collect();
    let sums = |worth: fn(&TrustScore) -> Worth| {
        let sums = known.iter().map(|(exercise, trust)| {
            let Worth { earned, possible } = worth(trust);
            format!("{} {earned} of {possible}", exercise.id)
        });
        sums.collect::<Vec<_>>().join(", ")
    };
    (!known.is_empty()).then(|| {
        format!(
            "on the submission's own word (public checks, counts of allocations): {}; judged outside of it: {}",
            sums(|trust| trust.inside),
            sums(|trust| trust.outside)
        )
    })
}

/// The steps of a story as lines to show.
pub fn steps(story: &Counterexample) -> impl Iterator<Item = String> {
    story.lines.iter().flat_map(step)
}

/// A step of a story as lines to show: the call, and what it answered.
pub fn step(line: &StoryLine) -> Vec<String> {
    let call = escape::line(&line.call);
    let actual = escape::line(&line.actual);
    match &line.expected {
        Some(expected) => {
            let expected = escape::line(expected);
            let mut lines = vec![call];
            if expected.chars().count().max(actual.chars().count()) <= LONG {
                lines.push(format!("// expected: {}", named(&expected)));
                lines.push(format!("// actual:   {}", named(&actual)));
            } else {
                lines.push("// expected -, actual +".to_owned());
                lines.extend(compared(&expected, &actual));
            }
            lines
        }
        None if actual.is_empty() => vec![call],
        None => vec![format!("{call}  // {actual}")],
    }
}

/// An answer, or a word for one that has no text.
pub fn named(answer: &str) -> &str {
    if answer.is_empty() { "returns" } else { answer }
}

/// A unified diff of two answers, one part a line.
fn compared(expected: &str, actual: &str) -> Vec<String> {
    let parts = |text: &str| text.replace(", ", ",\n") + "\n";
    let (expected, actual) = (parts(expected), parts(actual));
    let diff = similar::TextDiff::from_lines(expected.as_str(), actual.as_str());
    let text = diff.unified_diff().context_radius(2).to_string();
    text.lines().map(|line| format!("// {line}")).collect()
}

/// Points with their word.
pub fn points(points: Points) -> String {
    let word = if points == Points::from_hundredths(100) {
        "point"
    } else {
        "points"
    };
    format!("{points} {word}")
}

/// A concept that a student has to work on.
pub struct WeakConcept {
    /// Its title and code, or its code alone if the course has no title for it.
    pub name: String,
    /// How many checks about it hold.
    pub passed: u32,
    /// How many there are.
    pub total: u32,
}

/// Concepts of which some check does not hold, those that hold least first. What only exercises are about that were not handed in is not
/// known to be weak.
pub fn weak_concepts(card: &Scorecard) -> Vec<WeakConcept> {
    let handed_in = card
        .exercises
        .iter()
        .filter(|exercise| exercise.state != State::Missing);
    let requirements = handed_in.flat_map(|exercise| &exercise.requirements);
    let tried: BTreeSet<&String> = requirements.flat_map(|requirement| &requirement.concepts).collect();
    let weak = card
        .concepts
        .iter()
        .filter(|(code, score)| !score.holds() && tried.contains(code));
    let mut weak: Vec<WeakConcept> = weak
        .map(|(code, score)| WeakConcept {
            name: match score.title.as_str() {
                "" => code.clone(),
                title => format!("{title} ({code})"),
            },
            passed: score.passed,
            total: score.total,
        })
        .collect();
    weak.sort_by_key(|concept| u64::from(concept.passed) * 1_000_000 / u64::from(concept.total.max(1)));
    weak
}

/// What findings of a kind are called.
pub fn kind(kind: FindingKind, count: u32) -> &'static str {
    match (kind, count) {
        (FindingKind::Intake, 1) => "problem of its files",
        (FindingKind::Intake, _) => "problems of its files",
        (FindingKind::Policy, 1) => "violation of the rules",
        (FindingKind::Policy, _) => "violations of the rules",
        (FindingKind::Warning, 1) => "warning of the compiler",
        (FindingKind::Warning, _) => "warnings of the compiler",
        (FindingKind::MissingDocs, 1) => "public item without documentation",
        (FindingKind::MissingDocs, _) => "public items without documentation",
    }
}

/// What lateness cost, in words.
pub fn lateness(late: &Lateness) -> String {
    let days = if late.days == 1 { "day" } else { "days" };
    format!(
        "late: due {}, handed in {} {days} after that, begun ones counted; {} % of the mark is kept, {} lost",
        late.due,
        late.days,
        late.kept_percent,
        points(late.lost)
    )
}
