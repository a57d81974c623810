//! Scores one exercise, before the late policy.

use std::collections::BTreeMap;

use moulinette_model::check::CheckInfo;
use moulinette_model::exact::Exact;
use moulinette_model::exercise::{Budget, BudgetUnit, Exercise, Requirement};
use moulinette_model::ids::{CheckId, CheckKind, CriterionId};
use moulinette_model::language::Text;
use moulinette_model::points::{Points, Weight};
use moulinette_model::result::ExerciseResult;
use moulinette_model::rubric::{Penalties, Penalty, Rubric};
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scorecard::{
    CapScore, CheckScore, CriterionScore, ExerciseScore, PenaltyScore, RequirementScore, Score,
    State, Trust, TrustScore, VoidedCheck,
};
use moulinette_model::verdict::{Finding, FindingKind, Verdict};

use super::criteria::{self, Hand};

/// Applies the rubric to the run results.
pub fn score(result: &ExerciseResult<'_>, hand: Hand<'_>) -> ExerciseScore {
    let mut checks: Vec<CheckScore> = outcomes(result);
    for check in &mut checks {
        check.trust = trust_level(&check.id, result.exercise);
        check.critical = result.rubric.critical().checks.contains(&check.id);
    }
    let voided = remove_voided(&mut checks, result.rubric.voided());
    let verdicts: BTreeMap<CheckId, Verdict> = checks
        .iter()
        .map(|check| (check.id.clone(), check.verdict))
        .collect();
    let verdict = |id: &CheckId| verdicts.get(id).copied().unwrap_or(Verdict::NotRun);
    let mut by_check: BTreeMap<CheckId, (CriterionId, Score)> = BTreeMap::new();
    let (mut scores, mut earned) = (Vec::new(), Vec::new());
    for criterion in result.rubric.criteria() {
        let marked = criteria::mark(criterion, hand, verdict);
        let by_hand = hand.and_then(|marks| marks.get(&criterion.id));
        scores.push(CriterionScore {
            id: criterion.id.clone(),
            title: criterion.title.base().to_owned(),
            title_translations: criterion.title.translations(),
            rule: criterion.rule,
            bonus: criterion.bonus,
            visibility: criterion.visibility,
            manual: criterion.manual,
            awaiting: criterion.manual && hand.is_none(),
            comment: by_hand.map(|mark| mark.comment.clone()).unwrap_or_default(),
            passed: tally(
                criterion
                    .checks
                    .iter()
                    .filter(|(id, _)| verdict(id).earns()),
            ),
            total: tally(criterion.checks.iter()),
            points: Score {
                earned: marked.earned.round(),
                possible: criterion.possible(),
            },
        });
        earned.push(marked.earned);
        by_check.extend(
            marked
                .checks
                .into_iter()
                .map(|(id, points)| (id, (criterion.id.clone(), points))),
        );
    }
    for check in &mut checks {
        if let Some((criterion, points)) = by_check.remove(&check.id) {
            check.criterion = Some(criterion);
            check.points = Some(points);
        }
    }
    let earned = criteria::total(result.rubric, hand, earned);
    let state = state(&result.results);
    let mut findings = findings(&result.results);
    // A course that does not price documentation does not ask for it.
    let price = result.rubric.penalties().missing_docs;
    findings.retain(|finding| {
        finding.kind != FindingKind::MissingDocs || price.each.min(price.cap) > Points::ZERO
    });
    let penalties = if state == State::Graded {
        penalties(result.rubric.penalties(), &findings)
    } else {
        Vec::new()
    };
    let lost: Exact = penalties
        .iter()
        .map(|penalty| Exact::from(penalty.lost))
        .sum();
    let cap = cap(&checks, &earned, result.rubric.critical().cap);
    let provisional = checks
        .iter()
        .any(|check| check.verdict == Verdict::Inconclusive);
    let exact = cap
        .as_ref()
        .map_or(earned, |cap| cap.limit.into())
        .less(&lost);
    let exact_at_most =
        provisional.then(|| best_case(result.rubric, hand, &checks, verdict).less(&lost));
    ExerciseScore {
        id: result.exercise.id.clone(),
        title: result.exercise.title.base().to_owned(),
        title_translations: result.exercise.title.translations(),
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
        percentage: exact.round(),
        percentage_at_most: exact_at_most.as_ref().map(Exact::round),
        exact,
        exact_at_most,
        cap,
        weight: Weight::ONE,
        provisional,
        criteria: scores,
        trust: Some(trust(result.rubric, result.exercise, verdict)),
        penalties,
        late: None,
        requirements: requirements(result, &checks),
        checks,
        missing_checks: Vec::new(),
        voided,
        errors: match &result.results {
            RunResults::BuildFailed { errors, .. } => errors.clone(),
            RunResults::Missing
            | RunResults::Unfinished { .. }
            | RunResults::Refused { .. }
            | RunResults::Graded { .. } => Vec::new(),
        },
        findings,
        limits: result.exercise.limits,
        network: result.exercise.network,
        digests: result.digests.clone(),
    }
}

/// Returns the points before penalties if every inconclusive check passed.
fn best_case(
    rubric: &Rubric,
    hand: Hand<'_>,
    checks: &[CheckScore],
    verdict: impl Fn(&CheckId) -> Verdict,
) -> Exact {
    let verdict = |id: &CheckId| match verdict(id) {
        Verdict::Inconclusive => Verdict::Passed,
        verdict => verdict,
    };
    let marks = rubric
        .criteria()
        .iter()
        .map(|criterion| criteria::mark(criterion, hand, verdict).earned);
    let earned = criteria::total(rubric, hand, marks);
    if checks
        .iter()
        .any(|check| check.critical && !verdict(&check.id).earns())
    {
        earned.min(rubric.critical().cap.into())
    } else {
        earned
    }
}

/// Returns the cap if it lowers the points. A check that did not compile or run triggers it too, so
/// removing faulty code does not help.
fn cap(checks: &[CheckScore], uncapped: &Exact, limit: Points) -> Option<CapScore> {
    let failed = checks
        .iter()
        .filter(|check| check.critical && !check.verdict.earns());
    let checks: Vec<CheckId> = failed.map(|check| check.id.clone()).collect();
    (*uncapped > limit.into() && !checks.is_empty()).then_some(CapScore {
        limit,
        uncapped: uncapped.round(),
        checks,
    })
}

fn remove_voided(
    checks: &mut Vec<CheckScore>,
    reasons: &BTreeMap<CheckId, Text>,
) -> Vec<VoidedCheck> {
    let voided = checks.extract_if(.., |check| reasons.contains_key(&check.id));
    voided
        .map(|check| VoidedCheck {
            reason: reasons[&check.id].base().to_owned(),
            reason_translations: reasons[&check.id].translations(),
            check,
        })
        .collect()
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

/// Sums the points by trust level.
fn trust(
    rubric: &Rubric,
    exercise: &Exercise,
    verdict: impl Fn(&CheckId) -> Verdict,
) -> TrustScore {
    let sum = |trust: Trust| {
        let has_level = |id: &CheckId| trust_level(id, exercise) == trust;
        let (mut earned, mut possible) = (Exact::ZERO, Exact::ZERO);
        for criterion in rubric.criteria() {
            let earns = criteria::earns(criterion, &verdict);
            earned = earned.plus(&criteria::share(criterion, |id| has_level(id) && earns(id)));
            possible = possible.plus(&criteria::share(criterion, has_level));
        }
        Score {
            earned: earned.round(),
            possible: possible.round(),
        }
    };
    TrustScore {
        inside: sum(Trust::Inside),
        outside: sum(Trust::Outside),
    }
}

/// Allocations and counts come from the submission's process, so they are no more trusted than
/// public checks.
fn trust_level(id: &CheckId, exercise: &Exercise) -> Trust {
    let counted = |budget: &Budget| {
        budget.id == id.name() && matches!(budget.kind, BudgetUnit::Allocations | BudgetUnit::Count)
    };
    match id.kind() {
        CheckKind::Spec => Trust::Inside,
        CheckKind::Budget if exercise.budgets.iter().any(counted) => Trust::Inside,
        CheckKind::Hidden | CheckKind::Budget => Trust::Outside,
    }
}

/// Each check of the exercise with its outcome, in the exercise's order.
fn outcomes(result: &ExerciseResult<'_>) -> Vec<CheckScore> {
    let all = |verdict, detail: &str| {
        result
            .checks
            .iter()
            .map(|info| outcome(info, verdict, detail))
            .collect()
    };
    match &result.results {
        RunResults::Missing => all(Verdict::NotRun, "the exercise was not submitted"),
        RunResults::Unfinished { reason } => all(Verdict::NotRun, reason.text.as_str()),
        RunResults::Refused { .. } => all(
            Verdict::NotRun,
            "the submission was refused; see its findings",
        ),
        RunResults::BuildFailed { .. } => {
            all(Verdict::NotCompiled, "the submission does not compile")
        }
        RunResults::Graded { checks, .. } => {
            let records = worst(checks);
            result
                .checks
                .iter()
                .map(|info| recorded(info, records.get(&info.id).copied()))
                .collect()
        }
    }
}

fn outcome(info: &CheckInfo, verdict: Verdict, detail: &str) -> CheckScore {
    CheckScore {
        id: info.id.clone(),
        requirements: info.requirements.clone(),
        summary: info.summary.clone(),
        critical: false,
        trust: Trust::default(),
        verdict,
        detail: detail.to_owned(),
        command: None,
        counterexample: None,
        resource: None,
        criterion: None,
        points: None,
    }
}

fn recorded(info: &CheckInfo, record: Option<&CheckRecord>) -> CheckScore {
    let Some(record) = record else {
        return outcome(info, Verdict::NotRun, "the check gave no verdict");
    };
    CheckScore {
        command: info
            .command
            .clone()
            .filter(|_| record.verdict != Verdict::Passed),
        counterexample: record.counterexample.clone(),
        resource: record.resource,
        ..outcome(info, record.verdict, &record.detail)
    }
}

/// Indexes the records by check, keeping the worst of any duplicates.
fn worst(records: &[CheckRecord]) -> BTreeMap<&CheckId, &CheckRecord> {
    let rank = |record: &CheckRecord| match record.verdict {
        Verdict::Passed => 2,
        Verdict::Inconclusive => 1,
        _ => 0,
    };
    let key = |record: &CheckRecord| (rank(record), record.verdict, record.detail.clone());
    let mut kept: BTreeMap<&CheckId, &CheckRecord> = BTreeMap::new();
    for record in records {
        kept.entry(&record.id)
            .and_modify(|other| {
                if key(record) < key(other) {
                    *other = record
                }
            })
            .or_insert(record);
    }
    kept
}

/// The findings in the order of the files, each once.
fn findings(results: &RunResults) -> Vec<Finding> {
    let mut findings = match results {
        RunResults::Missing | RunResults::Unfinished { .. } => Vec::new(),
        RunResults::Refused { findings }
        | RunResults::BuildFailed { findings, .. }
        | RunResults::Graded { findings, .. } => findings.clone(),
    };
    findings.sort_by(|a, b| (&a.file, a.line, a).cmp(&(&b.file, b.line, b)));
    findings.dedup();
    findings
}

/// Returns the non-zero deductions by kind of finding.
fn penalties(prices: &Penalties, findings: &[Finding]) -> Vec<PenaltyScore> {
    let priced = [
        (FindingKind::Policy, prices.policy),
        (FindingKind::Warning, prices.warning),
        (FindingKind::MissingDocs, prices.missing_docs),
    ];
    priced
        .into_iter()
        .filter_map(|(kind, Penalty { each, cap })| {
            let count = tally(findings.iter().filter(|finding| finding.kind == kind));
            let lost = each.times(u64::from(count)).min(cap);
            let capped = each.times(u64::from(count)) >= cap;
            (lost > Points::ZERO).then_some(PenaltyScore {
                kind,
                count,
                lost,
                capped,
            })
        })
        .collect()
}

fn requirements(result: &ExerciseResult<'_>, checks: &[CheckScore]) -> Vec<RequirementScore> {
    let score = |requirement: &Requirement| {
        let about = |check: &&CheckScore| check.requirements.contains(&requirement.id);
        let passed = tally(
            checks
                .iter()
                .filter(about)
                .filter(|check| check.verdict.earns()),
        );
        let total = tally(checks.iter().filter(about));
        let text = Text::from_fn(|language| requirement.summary(language));
        let hint = requirement
            .hint
            .as_ref()
            .filter(|_| passed < total)
            .map(Text::unwrapped)
            .unwrap_or_default();
        RequirementScore {
            id: requirement.id.clone(),
            text: text.base().to_owned(),
            text_translations: text.translations(),
            hint: hint.base().to_owned(),
            hint_translations: hint.translations(),
            concepts: requirement.concepts.clone(),
            passed,
            total,
        }
    };
    result
        .exercise
        .requirements
        .iter()
        .map(score)
        .filter(|score| score.total > 0)
        .collect()
}

fn tally<T>(things: impl Iterator<Item = T>) -> u32 {
    u32::try_from(things.count()).unwrap_or(u32::MAX)
}
