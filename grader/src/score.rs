//! Computes a scorecard from rubrics and run results, as a pure function.
//!
//! - An exercise earns the points of its passed checks, minus penalties and the late deduction.
//! - The mark is the weighted mean of the selected exercises, including missing ones.
//! - An inconclusive check makes the mark provisional. It counts as failed in the mark and as passed
//!   in the upper bound. The letter and the pass are given only if both bounds agree on them.
//! - A check without a record is `not_run`. Of duplicate records, the worst counts.
//! - Points are whole hundredths, so the scorecard adds up exactly as displayed.

use std::collections::{BTreeMap, BTreeSet};

use jiff::Timestamp;

use crate::model::concepts::Concepts;
use crate::model::points::{Points, Weight};
use crate::model::result::{ExerciseResult, Session};
use crate::model::rules::{CourseRules, Letters};
use crate::model::scorecard::{Audience, ConceptScore, ExerciseScore, Schema, Scorecard, State, Timing};
use crate::model::verdict::Verdict;

mod adjust;
mod criteria;
mod exercise;
pub mod gates;
mod late;
mod timing;

pub use adjust::adjust;
pub use criteria::shares;

#[cfg(test)]
mod properties;
#[cfg(test)]
pub(crate) mod support;
#[cfg(test)]
mod tests;

/// Returns the unredacted scorecard. The order of `results` does not matter.
pub fn score(results: &[ExerciseResult<'_>], rules: &CourseRules, session: &Session) -> Scorecard {
    let mut results: Vec<&ExerciseResult<'_>> = results.iter().collect();
    results.sort_by_key(|result| &result.exercise.id);
    let exercises: Vec<ExerciseScore> = results
        .iter()
        .map(|result| mark(result, rules, session.submitted_at))
        .collect();
    let incomplete = exercises.iter().any(|exercise| exercise.state == State::Unfinished);
    let mark = mean(exercises.iter().map(|exercise| (exercise.percentage, exercise.weight)));
    let provisional = exercises.iter().any(|exercise| exercise.provisional);
    let at_most = mean(
        exercises
            .iter()
            .map(|exercise| (exercise.upper_bound(), exercise.weight)),
    );
    Scorecard {
        schema: Schema::V1,
        audience: Audience::Instructor,
        assignment: rules.selected_assignment.clone(),
        mark: (!incomplete).then_some(mark),
        mark_at_most: (provisional && !incomplete).then_some(at_most),
        letter: letter(&rules.letters, mark, at_most).filter(|_| !incomplete),
        pass_mark: rules.pass_mark,
        passed: !incomplete && mark >= rules.pass_mark,
        incomplete,
        provisional,
        submitted_at: session.submitted_at.map(|time| time.to_string()),
        late: exercises
            .iter()
            .filter(|exercise| exercise.late.is_some())
            .map(|exercise| exercise.id.clone())
            .collect(),
        gates: Vec::new(),
        adjustments: Vec::new(),
        notes: session.notes.clone(),
        ignored: session
            .ignored
            .iter()
            .cloned()
            .collect::<BTreeSet<_>>()
            .into_iter()
            .collect(),
        concepts: concepts(&exercises, &rules.concepts),
        exercises,
        digests: session.digests.clone(),
        toolchain: session.toolchain.clone(),
        grader: env!("CARGO_PKG_VERSION").to_owned(),
        seed: session.seed,
        sandbox: session.sandbox.clone(),
        timing: Timing {
            started_at: session.started_at.to_string(),
            wall_ms: timing::rounded(session.wall_ms),
            jobs: session.jobs,
            stages_ms: session
                .stages_ms
                .iter()
                .map(|(stage, ms)| (stage.clone(), timing::rounded(*ms)))
                .collect(),
            exercises: results
                .iter()
                .map(|result| (result.exercise.id.clone(), timing::of(result)))
                .collect(),
        },
    }
}

/// Scores an exercise and applies its weight and the late policy.
fn mark(result: &ExerciseResult<'_>, rules: &CourseRules, submitted_at: Option<Timestamp>) -> ExerciseScore {
    let mut score = exercise::score(result);
    score.weight = rules.weight(&score.id);
    if score.state == State::Missing {
        // A missing exercise has no results. Omitting its lists saves tens of kilobytes.
        return ExerciseScore {
            criteria: Vec::new(),
            requirements: Vec::new(),
            checks: Vec::new(),
            voided: Vec::new(),
            ..score
        };
    }
    let assess = |points| submitted_at.and_then(|time| late::assess(rules, &result.exercise.id, points, time));
    score.percentage_at_most = score
        .percentage_at_most
        .map(|points| assess(points).map_or(points, |late| points.less(late.lost)));
    score.late = assess(score.percentage);
    if let Some(late) = &score.late {
        score.percentage = score.percentage.less(late.lost);
    }
    score
}

/// Returns the letter that all marks from `low` to `high` share.
fn letter(letters: &Letters, low: Points, high: Points) -> Option<String> {
    (letters.of(low) == letters.of(high)).then(|| letters.of(low).to_owned())
}

/// Returns the weighted mean, or zero if there are no marks.
fn mean(marks: impl Iterator<Item = (Points, Weight)>) -> Points {
    let (sum, weights) = marks.fold((0.0, 0.0), |(sum, weights), (mark, weight)| {
        (sum + mark.number() * weight.number(), weights + weight.number())
    });
    if weights > 0.0 {
        Points::rounded(sum / weights)
    } else {
        Points::ZERO
    }
}

/// Counts passed checks per concept, skipping unfinished exercises.
fn concepts(exercises: &[ExerciseScore], known: &Concepts) -> BTreeMap<String, ConceptScore> {
    let mut table: BTreeMap<String, ConceptScore> = BTreeMap::new();
    for exercise in exercises.iter().filter(|exercise| exercise.state != State::Unfinished) {
        for check in &exercise.checks {
            let asked = exercise
                .requirements
                .iter()
                .filter(|requirement| check.requirements.contains(&requirement.id));
            let about: BTreeSet<&String> = asked.flat_map(|requirement| &requirement.concepts).collect();
            for concept in about {
                let entry = table.entry(concept.clone()).or_insert_with(|| {
                    known
                        .get(concept)
                        .map_or_else(ConceptScore::default, |concept| ConceptScore {
                            title: concept.title.base().to_owned(),
                            title_translations: concept.title.translations(),
                            ..ConceptScore::default()
                        })
                });
                entry.total += 1;
                entry.passed += u32::from(check.verdict == Verdict::Passed);
            }
        }
    }
    table
}
