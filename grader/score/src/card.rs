//! Builds the scorecard of a submission from the results of its exercises.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use crate::criteria::Hand;
use crate::scorecard::{Audience, ExerciseScore, Schema, Scorecard, State};
use crate::{exercise, late, overall, requirements, timing};
use moulinette_model::exact::Exact;
use moulinette_model::result::{ExerciseResult, Session};
use moulinette_model::rules::{BonusLimit, CourseRules};

/// Scores the `results` of all exercises of a submission, and returns the scorecard for
/// instructors, from which nothing is redacted. The order of `results` does not matter. `session`
/// has the circumstances of the grading, such as the submission time and the hand marks.
///
/// If the grading of an exercise is unfinished, the scorecard is incomplete and has no overall
/// mark. It is provisional if a check was inconclusive, and "automatic only" while points that an
/// instructor gives by hand are awaited.
pub fn score(results: &[ExerciseResult<'_>], rules: &CourseRules, session: &Session) -> Scorecard {
    let mut sorted: Vec<&ExerciseResult<'_>> = results.iter().collect();
    sorted.sort_by_key(|result| &result.exercise.id);

    let mut exercises = Vec::new();
    let mut late = Vec::new();
    let mut incomplete = false;
    let mut provisional = false;
    let mut automatic_only = false;
    for result in &sorted {
        let mut exercise = score_in_course(result, rules, session);
        exercise.update_mark(rules.scale);
        if exercise.late.is_some() {
            late.push(exercise.id.clone());
        }
        incomplete |= exercise.state == State::Unfinished;
        provisional |= exercise.provisional;
        automatic_only |= exercise.criteria.iter().any(|criterion| criterion.awaiting);
        exercises.push(exercise);
    }

    // The lower bound counts inconclusive checks as failed, and the upper bound as passed.
    let mean = overall::mean(&exercises, rules);
    let mark = rules.scale.mark(&mean.lower);
    let mark_at_most = rules.scale.mark(&mean.upper);
    let pass_mark = rules.scale.threshold(rules.pass_mark);
    let letter = if incomplete || automatic_only {
        None
    } else {
        overall::letter(rules, mark, mark_at_most)
    };

    let late_deduction = if incomplete {
        None
    } else {
        overall::describe_late_deduction(&exercises, rules)
    };

    let ignored: BTreeSet<_> = session.ignored.iter().cloned().collect();
    Scorecard {
        schema: Schema::V2,
        audience: Audience::Instructor,
        assignment: rules.selected_assignment.clone(),
        scale: rules.scale,
        rounding: rules.rounding,
        mark: (!incomplete).then_some(mark),
        mark_at_most: (provisional && !incomplete).then_some(mark_at_most),
        letter,
        pass_mark,
        passed: !incomplete && mark >= pass_mark,
        incomplete,
        provisional,
        automatic_only,
        submitted_at: session.submitted_at.as_ref().map(Timestamp::to_string),
        late,
        late_deduction,
        withheld_until: None,
        before_due: None,
        gates: Vec::new(),
        adjustments: Vec::new(),
        notes: session.notes.clone(),
        ignored: ignored.into_iter().collect(),
        concepts: requirements::count_by_concept(&exercises, &rules.concepts),
        exercises,
        digests: session.digests.clone(),
        toolchain: session.toolchain.clone(),
        tools: session.tools.clone(),
        grader: env!("CARGO_PKG_VERSION").to_owned(),
        seed: Some(session.seed),
        sandbox: session.sandbox.clone(),
        timing: timing::of_session(session, &sorted),
    }
}

/// Scores an exercise by its rubric, then applies the rules of the course: the exercise's weight,
/// the limit on bonuses and the late policy.
fn score_in_course(
    result: &ExerciseResult<'_>,
    rules: &CourseRules,
    session: &Session,
) -> ExerciseScore {
    // Unless the hand marks of the whole submission are still awaited, an exercise without hand
    // marks gets an empty map.
    let no_marks = BTreeMap::new();
    let hand_marks = session
        .hand_marks
        .as_ref()
        .map(|marks| marks.get(&result.exercise.id).unwrap_or(&no_marks));

    let mut score = exercise::score(result, rules, hand_marks);
    score.weight = rules.weight(&score.id);

    if score.state == State::Missing {
        // An exercise that was not submitted can still get points by hand. This call keeps only the
        // criteria that have a hand mark. If none remains, there are no points to adjust.
        drop_details_of_missing(&mut score, hand_marks);
        let has_hand_marks = !score.criteria.is_empty();
        if !has_hand_marks {
            return score;
        }
    }

    let percent = limit_bonus(&score.exact, rules);
    if let Some(submitted_at) = session.submitted_at {
        score.late = late::assess(rules, &score.id, &percent, submitted_at);
    }

    // The late penalty also applies to the upper bound, which exists if a check was inconclusive.
    let days_late = score.late.as_ref().map_or(0, |late| late.days);
    let apply_rules = |bound: &Exact| {
        let bound = limit_bonus(bound, rules);
        bound.times(&late::fraction_kept_by_exercise(
            &rules.late,
            days_late,
            &bound,
        ))
    };
    let lower = apply_rules(&score.exact);
    let upper = score.exact_at_most.as_ref().map(apply_rules);
    score.gate_bound = score.gate_bound.as_ref().map(apply_rules);
    score.set_percentage(lower, upper);
    score
}

/// Reduces the score of an exercise that was not submitted to the IDs of its checks and the
/// criteria that have hand marks in `hand`. Such an exercise has no results, and omitting its lists
/// saves tens of kilobytes.
fn drop_details_of_missing(score: &mut ExerciseScore, hand: Hand<'_>) {
    score.missing_checks = score.checks.drain(..).map(|check| check.id).collect();
    match hand {
        Some(marks) => score
            .criteria
            .retain(|criterion| marks.contains_key(&criterion.id)),
        None => score.criteria.clear(),
    }
    score.requirements = Vec::new();
    score.voided = Vec::new();
}

/// Limits the percentage of an exercise to 100, if the course limits bonuses per exercise.
fn limit_bonus(percent: &Exact, rules: &CourseRules) -> Exact {
    match rules.bonus_limit {
        BonusLimit::Exercise => percent.clone().min(Exact::hundred()),
        BonusLimit::None | BonusLimit::Mark => percent.clone(),
    }
}
