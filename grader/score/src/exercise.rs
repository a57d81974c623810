//! Scores one exercise by its rubric, before the late policy.

use std::collections::{BTreeMap, BTreeSet};

use crate::criteria::{self, FindingCounts, Hand};
use crate::scorecard::{
    CapScore, CheckScore, CriterionScore, ExerciseScore, Score, State, Visibility,
};
use crate::{checks, completion, count, penalties, placeholders, requirements, stand_in, trust};
use moulinette_model::crates::{CrateRequest, RequestKind, take_extra_crates};
use moulinette_model::exact::Exact;
use moulinette_model::ids::CheckId;
use moulinette_model::language::Text;
use moulinette_model::points::{Points, Weight};
use moulinette_model::result::ExerciseResult;
use moulinette_model::rubric::{Criterion, Critical, Rubric};
use moulinette_model::rules::CourseRules;
use moulinette_model::run_results::RunResults;
use moulinette_model::verdict::Verdict;

/// Applies the rubric to the run results: sums the points of the criteria, caps them if a critical
/// check did not pass, and then subtracts the penalties.
///
/// If a check was inconclusive, or waits for a missing completion or crate, the score also has an
/// upper bound, in which that check passes. A check that needs an unwritten function does not wait.
///
/// `hand` has the points that an instructor gave by hand, or is `None` while they are awaited.
pub(crate) fn score(
    result: &ExerciseResult<'_>,
    rules: &CourseRules,
    hand: Hand<'_>,
) -> ExerciseScore {
    let rubric = result.rubric;
    let state = state(&result.results);

    let mut checks = checks::list(result);

    // A compile error in code that no test runs costs one test, the *stand-in*. Move that failure
    // to the test that costs the fewest points.
    stand_in::move_to_cheapest(result, hand, &mut checks);
    CheckScore::store_translations(&mut checks, result.exercise);

    // The rubric can void a check, which then does not count at all.
    let mut voided = checks::remove_voided(&mut checks, rubric.voided());
    voided.retain(|voided| !result.exercise.is_completion_check(&voided.check.id));
    let verdicts: BTreeMap<CheckId, Verdict> = checks
        .iter()
        .map(|check| (check.id.clone(), check.verdict))
        .collect();
    let verdict_of = |id: &CheckId| verdicts.get(id).copied().unwrap_or(Verdict::NotRun);

    let finding_counts = criteria::count_findings(&checks);

    // This call also writes the criterion and the points of each check into `checks`.
    let (criteria, earned) = score_criteria(rubric, hand, verdict_of, &finding_counts, &mut checks);

    let cap = if rules.ignores_caps {
        None
    } else {
        find_cap(&checks, &earned, rubric.critical())
    };
    let capped = match &cap {
        Some(_) => rubric.critical().apply_cap(&earned),
        None => earned,
    };

    // Findings such as compiler warnings cost penalties. A warning that a lint also reports is
    // removed, so that it is not counted twice.
    let mut findings = penalties::list_findings(&result.results, rubric.penalties());
    penalties::remove_linted(&mut findings, &checks);
    let extra_crates = take_extra_crates(&mut findings);
    let penalties = if state == State::Graded {
        penalties::charge(rubric.penalties(), &findings)
    } else {
        Vec::new()
    };
    let lost: Exact = penalties
        .iter()
        .map(|penalty| Exact::from(penalty.lost))
        .sum();

    let exact = capped.saturating_sub(&lost);

    let missing_completion = completion::find_missing(result);
    let mut undecided = BTreeSet::new();
    if missing_completion.is_some() && !rules.requires_completions {
        undecided = completion::list_waiting_checks(result);
    }
    let requests = list_open_requests(result, rules, &checks);
    let awaits_crate = requests
        .iter()
        .any(|it| it.kind() != RequestKind::LaterRelease);
    let mut inconclusive = BTreeSet::new();
    for check in &checks {
        if check.verdict == Verdict::Inconclusive {
            inconclusive.insert(check.id.clone());
        } else if awaits_crate && !check.verdict.is_pass() {
            undecided.insert(check.id.clone());
        }
    }
    undecided.retain(|id| !placeholders::prevent_pass(result, id));
    undecided.extend(inconclusive.iter().cloned());

    // The upper bound of a provisional percentage, in which every undecided check passes.
    // With the crate that it lacks, the work may also compile, and have no penalty.
    let awaits_build = awaits_crate && !result.results.errors().is_empty();
    let score_if_passed =
        |passed: &BTreeSet<CheckId>| best_case(rubric, hand, verdict_of, passed, &finding_counts);
    let provisional = awaits_build || checks.iter().any(|check| undecided.contains(&check.id));
    let certainly_lost = if awaits_build {
        Exact::from(Points::ZERO)
    } else {
        lost.clone()
    };
    let exact_at_most =
        provisional.then(|| score_if_passed(&undecided).saturating_sub(&certainly_lost));
    let gate_bound =
        (undecided != inconclusive).then(|| score_if_passed(&inconclusive).saturating_sub(&lost));

    let notation = match &result.exercise.notation {
        Some(notation) if state == State::Graded => notation.with_joined_lines(),
        _ => Text::default(),
    };

    let has_work_left = state == State::Graded && checks.iter().any(|it| !it.verdict.is_pass());
    let stages = if has_work_left {
        result.exercise.stages.clone()
    } else {
        Vec::new()
    };

    // The caller fills in the exercise's mark, weight and lateness, which depend on the course's rules.
    ExerciseScore {
        id: result.exercise.id.clone(),
        title: result.exercise.title.default_wording().to_owned(),
        title_translations: result.exercise.title.translations(),
        notation: notation.default_wording().to_owned(),
        notation_translations: notation.translations(),
        folder: result.folder.clone(),
        entry: result.exercise.entry.clone(),
        state,
        reason: match &result.results {
            RunResults::Unfinished { reason } => Some(reason.clone()),
            RunResults::Missing
            | RunResults::Refused { .. }
            | RunResults::BuildFailed { .. }
            | RunResults::Graded { .. } => None,
        },
        mark: None,
        percentage: exact.round(),
        percentage_at_most: exact_at_most.as_ref().map(Exact::round),
        exact,
        exact_at_most,
        gate_bound,
        cap,
        weight: Weight::ONE,
        provisional,
        missing_completion,
        unwritten: match &result.results {
            RunResults::Graded { unwritten, .. } => unwritten.clone(),
            _ => Vec::new(),
        },
        stages,
        requested_crates: requests.iter().map(ToString::to_string).collect(),
        extra_crates,
        criteria,
        // The points, grouped by how far the verdicts of their checks can be trusted.
        trust: Some(trust::sum_by_level(
            rubric,
            result.exercise,
            verdict_of,
            &finding_counts,
        )),
        penalties,
        late: None,
        requirements: requirements::count_by_requirement(result.exercise, result.checks, &checks),
        invariants: match state {
            State::Graded => requirements::list_invariants(result.exercise, &checks),
            _ => Vec::new(),
        },
        checks,
        missing_checks: Vec::new(),
        comments: Vec::new(),
        voided,
        errors: result.results.errors().to_vec(),
        findings,
        limits: result.exercise.limits,
        network: result.exercise.network,
        digests: result.digests.clone(),
    }
}

/// Returns the crates that the submission lacks, unless they are refused or have cost nothing.
fn list_open_requests(
    result: &ExerciseResult<'_>,
    rules: &CourseRules,
    checks: &[CheckScore],
) -> BTreeSet<CrateRequest> {
    if result.results.errors().is_empty() && checks.iter().all(|it| it.verdict.is_pass()) {
        return BTreeSet::new();
    }

    let mut requests = BTreeSet::from_iter(CrateRequest::list_in(&result.results));
    requests.retain(|it| !rules.refused_crates.iter().any(|name| it.is_named_by(name)));
    requests
}

/// Returns the score of each criterion, and their total before the cap and the penalties. Also
/// gives each of `checks` its criterion and its points.
///
/// `hand` has the points that an instructor gave by hand, or is `None` while they are awaited.
/// `findings` has the number of findings of each failed lint.
fn score_criteria(
    rubric: &Rubric,
    hand: Hand<'_>,
    verdict_of: impl Fn(&CheckId) -> Verdict,
    findings: &FindingCounts,
    checks: &mut [CheckScore],
) -> (Vec<CriterionScore>, Exact) {
    let mut scores = Vec::new();
    let mut earned = Vec::new();
    let mut points_by_check = BTreeMap::new();
    for criterion in rubric.criteria() {
        let criterion_points = criteria::score(criterion, hand, &verdict_of, findings);
        scores.push(describe_criterion(
            criterion,
            criterion_points.earned.round(),
            hand,
            &verdict_of,
        ));
        earned.push(criterion_points.earned);
        for (check_id, points) in criterion_points.checks {
            points_by_check.insert(check_id, (criterion.id.clone(), points));
        }
    }

    for check in checks {
        if let Some((criterion_id, points)) = points_by_check.remove(&check.id) {
            check.criterion = Some(criterion_id);
            check.points = Some(points);
        }
    }

    (scores, criteria::rescaled_total(rubric, hand, earned))
}

/// Returns the description of `criterion` for the scorecard, given the points that it `earned`.
///
/// `hand` has the points that an instructor gave by hand, or is `None` while they are awaited. A
/// manual criterion gets its points in that way.
fn describe_criterion(
    criterion: &Criterion,
    earned: Points,
    hand: Hand<'_>,
    verdict_of: impl Fn(&CheckId) -> Verdict,
) -> CriterionScore {
    let comment = match criteria::hand_mark(criterion, hand) {
        Some(mark) => mark.comment.clone(),
        None => String::new(),
    };

    let passed_checks = criterion
        .checks
        .iter()
        .filter(|(id, _)| verdict_of(id).is_pass());

    CriterionScore {
        id: criterion.id.clone(),
        title: criterion.title.default_wording().to_owned(),
        title_translations: criterion.title.translations(),
        rule: criterion.rule,
        per_finding: criterion.cost_per_finding(),
        bonus: criterion.bonus,
        visibility: Visibility::Public,
        manual: criterion.manual,
        awaiting: criterion.manual && hand.is_none(),
        comment,
        passed: count(passed_checks),
        total: count(criterion.checks.iter()),
        points: Score {
            earned,
            possible: criterion.possible(),
        },
    }
}

/// Returns the points before penalties if all `undecided` checks passed.
fn best_case(
    rubric: &Rubric,
    hand: Hand<'_>,
    verdict_of: impl Fn(&CheckId) -> Verdict,
    undecided: &BTreeSet<CheckId>,
    findings: &FindingCounts,
) -> Exact {
    let best_verdict_of = |id: &CheckId| {
        if undecided.contains(id) {
            Verdict::Passed
        } else {
            verdict_of(id)
        }
    };
    criteria::points_before_penalties(rubric, hand, best_verdict_of, findings)
}

/// Returns the cap on the exercise, if a critical check did not pass and the cap lowers the
/// `uncapped` points.
fn find_cap(checks: &[CheckScore], uncapped: &Exact, critical: &Critical) -> Option<CapScore> {
    let mut failed = Vec::new();
    for check in checks {
        if check.triggers_cap() {
            failed.push(check.id.clone());
        }
    }

    let scaled = critical.apply_cap(uncapped);
    if failed.is_empty() || scaled == *uncapped {
        return None;
    }
    Some(CapScore {
        limit: critical.cap,
        uncapped: uncapped.round(),
        scaled: scaled.round(),
        checks: failed,
    })
}

fn state(results: &RunResults) -> State {
    match results {
        RunResults::Missing => State::Missing,
        RunResults::Unfinished { .. } => State::Unfinished,
        RunResults::Refused { .. } => State::Refused,
        RunResults::BuildFailed { .. } => State::BuildFailed,
        RunResults::Graded { .. } => State::Graded,
    }
}
