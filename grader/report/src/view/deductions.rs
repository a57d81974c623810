//! Wording about lost points: criteria, caps, penalties, and the findings and errors behind them.

use jiff::tz::TimeZone;

use crate::failures::lacks_code;
use moulinette_model::locale::{tr, translate_stored};
use moulinette_model::points::Points;
use moulinette_model::run_results::CompileError;
use moulinette_model::scale::Scale;
use moulinette_model::verdict::{Finding, FindingKind, Verdict};
use moulinette_model::{dates, deadlines};
use moulinette_score::scorecard::{
    CriterionScore, ExerciseScore, Lateness, PenaltyScore, Score, Scorecard, State,
};

use super::{points, state};
use crate::escape;

/// Returns lines that explain the points that an exercise lost: the automatic criteria that
/// did not earn full points, then the [`cap`], then the penalties and lateness ([`deductions`]).
/// Work on which no check ran can lose only the points that it got by hand.
pub fn lost_points(exercise: &ExerciseScore) -> Vec<String> {
    let is_graded = exercise.state == State::Graded;
    let mut criteria = exercise.criteria.iter();
    if !is_graded && criteria.all(|it| it.points.earned == Points::ZERO) {
        return Vec::new();
    }

    let mut lines = Vec::new();
    for criterion in &exercise.criteria {
        let has_lost_points = criterion.points.earned < criterion.points.possible;
        if is_graded && !criterion.manual && has_lost_points {
            lines.push(criterion_points(exercise, criterion));
        }
    }

    if let Some(cap) = cap(exercise) {
        lines.push(cap);
    }
    lines.extend(deductions(exercise));
    lines
}

/// Returns a line with the points of a criterion. The points are stated as a lower bound if one of
/// the criterion's checks was inconclusive.
fn criterion_points(exercise: &ExerciseScore, criterion: &CriterionScore) -> String {
    let Score { earned, possible } = criterion.points;
    let mut share = tr!("part-of", part = earned, total = points(possible));
    let is_lower_bound = exercise.open().any(|check| {
        check.criterion.as_ref() == Some(&criterion.id) && check.verdict == Verdict::Inconclusive
    });
    if is_lower_bound {
        share = tr!("at-least", text = share);
    }

    if let Some(each) = criterion.per_finding {
        share += &format!(" ({})", tr!("lint-deduction", points = points(each)));
    }

    let bonus = if criterion.bonus { " (bonus)" } else { "" };
    let label = format!("{}{bonus}", criterion.title);
    tr!("labelled", label = label, text = share)
}

/// Returns a sentence that states the cap on an exercise's points, the points without the cap, and
/// the number of critical checks behind the cap. Returns `None` if there is no cap.
pub fn cap(exercise: &ExerciseScore) -> Option<String> {
    let cap = exercise.cap.as_ref()?;
    if exercise.state != State::Graded {
        return Some(tr!(
            "cap-unchecked",
            limit = cap.limit,
            uncapped = points(cap.uncapped),
            scaled = cap.scaled,
            state = state(exercise)
        ));
    }

    let is_unfinished = |id: &_| {
        let check = exercise.checks.iter().find(|it| it.id == *id);
        check.is_some_and(|it| lacks_code(exercise, it))
    };

    let effect = tr!(
        "cap-scales",
        limit = cap.limit,
        uncapped = points(cap.uncapped),
        scaled = cap.scaled
    );
    Some(tr!(
        if exercise.is_cap_undecided() {
            "capped-undecided"
        } else if !cap.checks.is_empty() && cap.checks.iter().all(is_unfinished) {
            "capped-unfinished"
        } else {
            "capped"
        },
        effect = effect,
        count = cap.checks.len()
    ))
}

/// Counts the findings behind a penalty, as in `3 compiler warnings`.
pub fn penalty_cause(penalty: &PenaltyScore) -> String {
    let message = match penalty.kind {
        FindingKind::CompileError => return tr!("compile-errors"),
        FindingKind::Files => "file-problems",
        FindingKind::Policy => "policy-violations",
        FindingKind::Warning => "compiler-warnings",
        FindingKind::MissingDocs => "undocumented-items",
    };
    tr!(message, count = penalty.count)
}

/// Lists the penalties for findings and for lateness.
pub fn deductions(exercise: &ExerciseScore) -> Vec<String> {
    let mut lines = Vec::new();
    for penalty in &exercise.penalties {
        let message = if penalty.capped {
            "penalty-capped"
        } else {
            "penalty"
        };
        let cause = penalty_cause(penalty);
        lines.push(tr!(message, cause = cause, points = points(penalty.lost)));
    }

    if let Some(late) = &exercise.late {
        lines.push(lateness(late));
    }
    lines
}

/// Returns the kind of days that `late` counts, and its due date.
pub fn describe_due_date(late: &Lateness) -> (String, String) {
    let kind = match &late.time_zone {
        Some(zone) => tr!("calendar-days", zone = zone),
        None => tr!("days-of-24-hours"),
    };
    (kind, show_time(late, &late.due))
}

/// Formats `time`, which the scorecard has in UTC, in the time zone of `late`.
fn show_time(late: &Lateness, time: &str) -> String {
    let zone = late.time_zone.as_deref().and_then(dates::find_zone);
    match time.parse() {
        Ok(time) => dates::show(time, &zone.unwrap_or(TimeZone::UTC)),
        Err(_) => time.to_owned(),
    }
}

/// States the rule that applied to `late` work, with its rate, its floor and its last day. Returns
/// `None` if the scorecard has no rule.
pub(crate) fn late_rule(late: &Lateness, scale: Scale) -> Option<String> {
    let rule = late.rule.as_ref()?;
    let policy = rule.to_policy();

    let mut sentences = vec![deadlines::describe_late_rule(&policy, scale)?];
    if policy.grace_minutes > 0 {
        sentences.insert(0, tr!("deadline-grace", minutes = policy.grace_minutes));
    }
    if let Some(end) = rule.end.as_ref().filter(|_| policy.max_days > 0) {
        sentences.push(tr!("late-rule-end", date = show_time(late, end)));
    }
    Some(sentences.join(". "))
}

/// Describes a late penalty.
pub fn lateness(late: &Lateness) -> String {
    let (kind, due) = describe_due_date(late);

    // An LMS may deduct a penalty of its own, so a report never says that lateness was free.
    let is_free = late.lost == Points::ZERO && late.kept_percent >= 100.0;
    tr!(
        if is_free {
            "lateness-without-penalty"
        } else {
            "lateness"
        },
        days = tr!("days", count = late.days),
        kind = kind,
        due = due,
        points = points(late.lost),
        kept = late.kept_percent
    )
}

/// Returns whether `finding` is of a kind that cost the exercise a penalty, or for which the
/// exercise was refused.
pub fn costs_points(exercise: &ExerciseScore, finding: &Finding) -> bool {
    if exercise.state != State::Refused {
        return exercise
            .penalties
            .iter()
            .any(|penalty| penalty.kind == finding.kind);
    }
    // The policy is checked only after loading succeeds, so findings from loading are then notes.
    let by_policy = exercise
        .findings
        .iter()
        .any(|finding| finding.kind == FindingKind::Policy);
    let refused_for = if by_policy {
        FindingKind::Policy
    } else {
        FindingKind::Files
    };
    finding.kind == refused_for
}

/// Returns the findings of an exercise. The findings that cost points come first.
pub fn findings(exercise: &ExerciseScore) -> Vec<&Finding> {
    let mut findings: Vec<&Finding> = exercise.findings.iter().collect();
    findings.sort_by_cached_key(|finding| (!costs_points(exercise, finding), finding.kind));
    findings
}

/// Formats a finding as `file:line:column: message [policy rule]`.
pub fn finding(finding: &Finding) -> String {
    let location = match (finding.file.as_str(), finding.line, finding.column) {
        ("", ..) => String::new(),
        (file, 0, _) => format!("{file}: "),
        (file, line, 0) => format!("{file}:{line}: "),
        (file, line, column) => format!("{file}:{line}:{column}: "),
    };
    let message = translate_stored(&finding.message);
    match finding.kind {
        FindingKind::Policy => format!("{location}{message} [{}]", finding.rule),
        _ => location + &message,
    }
}

/// Returns a line that follows the compiler's errors, if `exercise` has any. The line names the
/// grader's Rust, and the release of the crate that the first error concerns.
pub fn compiler_note(card: &Scorecard, exercise: &ExerciseScore) -> Option<String> {
    let error = exercise.errors.iter().find(|it| !it.rendered.is_empty())?;

    // The compiler's version starts like `rustc 1.95.0`.
    let rust = card.toolchain.split(' ').nth(1)?;
    let note = match &error.release {
        Some(release) => tr!(
            "compiler-and-release",
            rust = rust,
            release = release.as_str()
        ),
        None => tr!("compiler-version", rust = rust),
    };
    match exercise.suspected_release() {
        Some(request) => Some(tr!(
            "compiler-later-release",
            text = note,
            name = request.to_string()
        )),
        None => Some(note),
    }
}

/// Returns the escaped lines of the compiler's message.
pub fn compile_error(error: &CompileError) -> Vec<String> {
    if !error.rendered.trim().is_empty() {
        return escape::lines(error.rendered.trim_end()).collect();
    }

    let heading = match error.code.as_str() {
        "" => tr!("own-error", text = error.message),
        code => format!("error[{code}]: {}", error.message),
    };
    let mut lines = vec![escape::line(&heading)];
    match (error.file.as_str(), error.line) {
        ("", _) => {}
        (file, 0) => lines.push(escape::line(&tr!("own-error-place", place = file))),
        (file, line) => {
            let place = format!("{file}:{line}");
            lines.push(escape::line(&tr!("own-error-place", place = place)));
        }
    }
    lines
}
