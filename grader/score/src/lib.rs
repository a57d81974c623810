//! Computes a scorecard from rubrics and run results, as a pure function.
//!
//! - An exercise earns the points of its passed checks, minus penalties and the late deduction.
//! - The mark is the weighted mean of the selected exercises, including missing ones.
//! - An inconclusive check makes the mark provisional. It counts as failed in the mark and as passed
//!   in the upper bound. The letter and the pass are given only if both bounds agree on them.
//! - While hand marks are awaited, the points of the checks are rescaled to 100, and there is no letter.
//! - A check without a record is `not_run`. Of duplicate records, the worst counts.
//! - All arithmetic is exact. A mark is rounded once, on the course's scale, and the letter and the
//!   pass follow from the rounded mark.

use std::collections::{BTreeMap, BTreeSet};

use moulinette_model::concepts::Concepts;
use moulinette_model::exact::Exact;
use moulinette_model::points::Points;
use moulinette_model::result::{ExerciseResult, Session};
use moulinette_model::rules::{BonusLimit, CourseRules};
use moulinette_model::scorecard::{
    Audience, ConceptScore, ExerciseScore, Schema, Scorecard, State, Timing,
};
use moulinette_model::verdict::Verdict;

mod adjust;
mod criteria;
mod exercise;
pub mod gates;
mod late;
pub mod term;
mod timing;
mod withhold;

pub use adjust::adjust;
pub use criteria::shares;
pub use late::kept_share;
pub use withhold::{before_due, without_hidden};

#[cfg(test)]
mod hand_tests;
#[cfg(test)]
mod model_test;
#[cfg(test)]
mod properties;
pub mod testing;
#[cfg(test)]
mod tests;

/// Returns the unredacted scorecard. The order of `results` does not matter.
pub fn score(results: &[ExerciseResult<'_>], rules: &CourseRules, session: &Session) -> Scorecard {
    let mut results: Vec<&ExerciseResult<'_>> = results.iter().collect();
    results.sort_by_key(|result| &result.exercise.id);
    let exercises: Vec<ExerciseScore> = results
        .iter()
        .map(|result| mark(result, rules, session))
        .collect();
    let incomplete = exercises
        .iter()
        .any(|exercise| exercise.state == State::Unfinished);
    let provisional = exercises.iter().any(|exercise| exercise.provisional);
    let automatic_only = exercises
        .iter()
        .flat_map(|it| &it.criteria)
        .any(|it| it.awaiting);
    let [mark, at_most] = means(&exercises, rules).map(|mean| rules.scale.mark(&mean));
    let pass_mark = rules.scale.threshold(rules.pass_mark);
    Scorecard {
        schema: Schema::V2,
        audience: Audience::Instructor,
        assignment: rules.selected_assignment.clone(),
        scale: rules.scale,
        mark: (!incomplete).then_some(mark),
        mark_at_most: (provisional && !incomplete).then_some(at_most),
        letter: letter(rules, mark, at_most).filter(|_| !incomplete && !automatic_only),
        pass_mark,
        passed: !incomplete && mark >= pass_mark,
        incomplete,
        provisional,
        automatic_only,
        submitted_at: session.submitted_at.map(|time| time.to_string()),
        late: exercises
            .iter()
            .filter(|exercise| exercise.late.is_some())
            .map(|exercise| exercise.id.clone())
            .collect(),
        withheld_until: None,
        before_due: None,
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

/// Scores an exercise and applies its weight, the limit on bonuses and the late policy.
fn mark(result: &ExerciseResult<'_>, rules: &CourseRules, session: &Session) -> ExerciseScore {
    let unmarked = BTreeMap::new();
    let hand = session.hand_marks.as_ref();
    let hand = hand.map(|marks| marks.get(&result.exercise.id).unwrap_or(&unmarked));
    let mut score = exercise::score(result, hand);
    score.weight = rules.weight(&score.id);
    if score.state == State::Missing {
        // A missing exercise has no results. Omitting its lists saves tens of kilobytes.
        score.missing_checks = score.checks.drain(..).map(|check| check.id).collect();
        score
            .criteria
            .retain(|it| hand.is_some_and(|marks| marks.contains_key(&it.id)));
        (score.requirements, score.voided) = (Vec::new(), Vec::new());
        if score.criteria.is_empty() {
            return score;
        }
    }
    let limit = |percent: &Exact| match rules.bonus_limit {
        BonusLimit::Exercise => percent.clone().min(Exact::full()),
        BonusLimit::None | BonusLimit::Mark => percent.clone(),
    };
    score.late = session
        .submitted_at
        .and_then(|time| late::assess(rules, &score.id, &limit(&score.exact), time));
    let kept = kept_share(&rules.late, score.late.as_ref().map_or(0, |late| late.days));
    let remains = |percent: &Exact| limit(percent).times(&kept);
    score.set_percentage(
        remains(&score.exact),
        score.exact_at_most.as_ref().map(remains),
    );
    score
}

/// Returns the letter that all marks from `low` to `high` share.
fn letter(rules: &CourseRules, low: Points, high: Points) -> Option<String> {
    (rules.letter(low) == rules.letter(high)).then(|| rules.letter(low).to_owned())
}

/// Returns the lower and the upper bound of the overall percentage.
fn means(exercises: &[ExerciseScore], rules: &CourseRules) -> [Exact; 2] {
    [false, true].map(|is_upper| {
        let mean = Exact::mean(exercises.iter().map(|exercise| {
            let upper = exercise.exact_at_most.as_ref().filter(|_| is_upper);
            (upper.unwrap_or(&exercise.exact).clone(), exercise.weight)
        }));
        match rules.bonus_limit {
            BonusLimit::None => mean,
            BonusLimit::Exercise | BonusLimit::Mark => mean.min(Exact::full()),
        }
    })
}

/// Counts passed checks per concept, skipping unfinished exercises.
fn concepts(exercises: &[ExerciseScore], known: &Concepts) -> BTreeMap<String, ConceptScore> {
    let mut table: BTreeMap<String, ConceptScore> = BTreeMap::new();
    for exercise in exercises
        .iter()
        .filter(|exercise| exercise.state != State::Unfinished)
    {
        for check in &exercise.checks {
            let asked = exercise
                .requirements
                .iter()
                .filter(|requirement| check.requirements.contains(&requirement.id));
            let about: BTreeSet<&String> = asked
                .flat_map(|requirement| &requirement.concepts)
                .collect();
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
