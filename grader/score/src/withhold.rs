//! Scores a submission without its hidden checks and secret tests, for students to see until the
//! due date.

use std::collections::BTreeMap;

use jiff::Timestamp;

use crate::scorecard::{Audience, Scorecard};
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::{CheckId, ExerciseId};
use moulinette_model::locale::msg;
use moulinette_model::result::{ExerciseResult, Session};
use moulinette_model::rubric::Rubric;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;

/// The part of an exercise that students see until it is due.
struct PublicPart {
    /// The rubric without the hidden checks and secret tests. `None` if the other checks carry no
    /// points.
    rubric: Option<Rubric>,
    checks: Vec<CheckInfo>,
}

/// Returns the scorecard that students see while the results of hidden checks and secret tests are
/// withheld, or `None` if no result is withheld. `withheld_until` gives the time until which an
/// exercise's results are withheld, if they are.
///
/// The public results are scored again, because the mark, the cap and the counts of the full
/// scorecard would reveal the hidden results.
pub fn before_due(
    results: &[ExerciseResult<'_>],
    rules: &CourseRules,
    session: &Session,
    withheld_until: impl Fn(&ExerciseId) -> Option<Timestamp>,
) -> Option<Scorecard> {
    // For each exercise with withheld results, collect the checks and the rubric that remain
    // without the hidden checks and secret tests. The key is the index in `results`.
    let mut public_parts = BTreeMap::new();
    let mut release_times = Vec::new();
    for (index, result) in results.iter().enumerate() {
        if let Some(time) = withheld_until(&result.exercise.id)
            && result.checks.iter().any(CheckInfo::is_hidden)
        {
            let (rubric, checks) = without_hidden(result.rubric, result.checks);
            public_parts.insert(index, PublicPart { rubric, checks });
            release_times.push(time);
        }
    }
    // Without any release time, nothing is withheld.
    let last_release = release_times.into_iter().max()?;

    let mut visible = results.to_vec();
    for (&index, part) in &public_parts {
        restrict(&mut visible[index], part);
    }

    let local_time = last_release.to_zoned(rules.time_zone.clone());
    let mut card = crate::score(&visible, rules, session);
    card.withheld_until = Some(local_time.strftime("%FT%T%:z").to_string());
    card.letter = None;

    // The scorecard no longer lists the secret checks, but its totals include their times.
    let mut checks = results.iter().flat_map(|result| result.checks);
    if checks.any(|check| check.is_secret) {
        card.remove_durations();
    }
    Some(card.for_audience(Audience::Student))
}

/// Removes from `result` all checks except those of `part`, which students see before the due date.
/// If these checks carry no points, the exercise counts as unfinished, and so gets no mark.
fn restrict<'a>(result: &mut ExerciseResult<'a>, part: &'a PublicPart) {
    result.checks = &part.checks;
    if let RunResults::Graded {
        checks: records, ..
    } = &mut result.results
    {
        let is_shown = |id: &CheckId| part.checks.iter().any(|check| check.id == *id);
        records.retain(|record| is_shown(&record.id));
    }

    match &part.rubric {
        Some(rubric) => result.rubric = rubric,
        None => {
            let reason = msg!("reason-withheld");
            result.results = RunResults::Unfinished { reason };
        }
    }
}

/// Returns `rubric` and `checks` without the hidden checks and secret tests. The rubric is `None`
/// if the remaining checks would earn only bonus points, or none.
pub fn without_hidden(rubric: &Rubric, checks: &[CheckInfo]) -> (Option<Rubric>, Vec<CheckInfo>) {
    let mut public = Vec::new();
    let mut hidden_ids = Vec::new();
    for check in checks {
        if check.is_hidden() {
            hidden_ids.push(check.id.clone());
        } else {
            public.push(check.clone());
        }
    }
    (rubric.without(&hidden_ids), public)
}
