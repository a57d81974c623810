//! Scores a submission without its hidden checks and secret tests, for students to see until the
//! due date.

use jiff::Timestamp;

use moulinette_model::check::CheckInfo;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::msg;
use moulinette_model::result::{ExerciseResult, Session};
use moulinette_model::rubric::Rubric;
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::scorecard::{Audience, Scorecard};

/// Returns the scorecard for students, or `None` if no result is withheld.
///
/// The results are scored again, because the mark, the cap and the counts would reveal them.
pub fn before_due(
    results: &[ExerciseResult<'_>],
    rules: &CourseRules,
    session: &Session,
    withheld_until: impl Fn(&ExerciseId) -> Option<Timestamp>,
) -> Option<Scorecard> {
    let withheld_until = |result: &ExerciseResult<'_>| {
        let has_hidden = result.checks.iter().any(CheckInfo::is_hidden);
        withheld_until(&result.exercise.id).filter(|_| has_hidden)
    };
    let until = results.iter().filter_map(withheld_until).max()?;
    let parts = results
        .iter()
        .map(|result| withheld_until(result).map(|_| without_hidden(result.rubric, result.checks)));
    let parts: Vec<_> = parts.collect();
    let visible = results.iter().zip(&parts).map(|(result, part)| {
        let mut result = result.clone();
        let Some((rubric, checks)) = part else {
            return result;
        };
        result.checks = checks;
        if let RunResults::Graded {
            checks: records, ..
        } = &mut result.results
        {
            records.retain(|record| checks.iter().any(|check| check.id == record.id));
        }
        match rubric {
            Some(rubric) => result.rubric = rubric,
            None => {
                let reason = msg!("reason-withheld");
                result.results = RunResults::Unfinished { reason };
            }
        }
        result
    });
    let until = until.to_zoned(rules.time_zone.clone());
    let card = Scorecard {
        withheld_until: Some(until.strftime("%FT%T%:z").to_string()),
        letter: None,
        ..super::score(&visible.collect::<Vec<_>>(), rules, session)
    };
    Some(card.for_audience(Audience::Student))
}

/// Returns the checks that are not hidden, and their rubric, unless they carry no points.
pub fn without_hidden(rubric: &Rubric, checks: &[CheckInfo]) -> (Option<Rubric>, Vec<CheckInfo>) {
    let mut checks = checks.to_vec();
    let hidden = checks.extract_if(.., |check| check.is_hidden());
    (
        rubric.without(&hidden.map(|check| check.id).collect::<Vec<_>>()),
        checks,
    )
}
