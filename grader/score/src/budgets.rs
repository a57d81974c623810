//! Lets a budget count only if the checks that the budget needs have passed.
//!
//! A stub is quick and allocates nothing, and may well be right on a budget's one input. The needs
//! follow from the rubric, so passing a further check never costs a budget.

use std::collections::BTreeMap;

use moulinette_model::ids::{CheckId, CheckKind};
use moulinette_model::locale::msg;
use moulinette_model::reason::Reason;
use moulinette_model::rubric::Rubric;
use moulinette_model::run_results::CheckRecord;
use moulinette_model::skipped_budgets;
use moulinette_model::verdict::Verdict;

/// Returns `record` as it counts. `records` has the result of each check of the exercise.
///
/// A budget that may be within its limit becomes `not_run` if a needed check has failed, and
/// otherwise inconclusive if a needed check is inconclusive, or if the budget was skipped. Any other
/// record stays as it is.
pub(crate) fn apply_needs(
    record: &CheckRecord,
    records: &BTreeMap<&CheckId, &CheckRecord>,
    rubric: &Rubric,
) -> CheckRecord {
    let mut record = record.clone();
    let is_skipped = skipped_budgets::is_skipped(&record);
    let may_be_within_limit = is_skipped || is_passed_or_undecided(record.verdict);
    if record.id.kind() != CheckKind::Budget || !may_be_within_limit {
        return record;
    }

    let verdict_of = |id: &CheckId| match records.get(id) {
        // This test passed. Its failing verdict is for a compile error in code that no test runs.
        Some(needed) if needed.is_stand_in => Verdict::Passed,
        Some(needed) => needed.verdict,
        None => Verdict::NotRun,
    };
    let needed = rubric.needed_by(&record.id);

    let failed = needed
        .iter()
        .find(|id| !is_passed_or_undecided(verdict_of(id)));
    let undecided = needed
        .iter()
        .find(|id| verdict_of(id) == Verdict::Inconclusive);

    let (verdict, actual) = match (failed, undecided) {
        (Some(id), _) => (
            Verdict::NotRun,
            msg!("actual-needed-check-fails", check = id.to_string()),
        ),
        (None, Some(id)) => (
            Verdict::Inconclusive,
            msg!("actual-needed-check-undecided", check = id.to_string()),
        ),
        (None, None) if is_skipped => (Verdict::Inconclusive, msg!("actual-budget-unmeasured")),
        (None, None) => return record,
    };
    record.verdict = verdict;
    record.detail = actual.text.clone();
    record.reason = Some(Box::new(Reason::new(msg!("expected-working-code"), actual)));
    record
}

fn is_passed_or_undecided(verdict: Verdict) -> bool {
    matches!(verdict, Verdict::Passed | Verdict::Inconclusive)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Subject, check_id, criterion, record, subject};
    use moulinette_model::rubric::{Criterion, Critical};
    use moulinette_model::run_results::RunResults;

    const BUDGET: &str = "budget/quick";
    const OTHERS: [&str; 4] = ["spec/a", "hidden/b", "lint/style", "spec/bonus"];

    fn with_critical(checks: &[&str]) -> Subject {
        let bonus = Criterion {
            bonus: true,
            ..criterion("extra", 5.0, &OTHERS[3..])
        };
        let criteria = vec![
            criterion("cost", 10.0, &[BUDGET]),
            criterion("main", 90.0, &OTHERS[..3]),
            bonus,
        ];

        let mut subject = subject("ex00", criteria);
        subject.rubric = subject.rubric.with_critical(Critical {
            checks: checks.iter().map(|id| check_id(id)).collect(),
            ..Critical::default()
        });
        subject
    }

    /// Returns the budget's verdict if all checks pass, apart from the `exceptions`.
    fn budget_verdict(subject: &Subject, exceptions: &[(&str, Verdict)]) -> Verdict {
        let result = subject.graded(Verdict::Passed, exceptions, Vec::new());
        crate::checks::list(&result)[0].verdict
    }

    /// Returns the checks whose failure takes the budget away.
    fn observe_needs(subject: &Subject) -> Vec<&'static str> {
        let mut needed = OTHERS.to_vec();
        needed.retain(|id| budget_verdict(subject, &[(id, Verdict::Failed)]) == Verdict::NotRun);
        needed
    }

    #[test]
    fn budget_needs_the_critical_checks_or_else_all_tests() {
        assert_eq!(observe_needs(&with_critical(&["hidden/b"])), ["hidden/b"]);
        assert_eq!(observe_needs(&with_critical(&[])), ["spec/a", "hidden/b"]);
        assert_eq!(
            observe_needs(&with_critical(&["lint/style", BUDGET])),
            ["spec/a", "hidden/b"]
        );
    }

    #[test]
    fn named_checks_replace_the_default_and_voided_checks_are_not_needed() {
        let mut subject = with_critical(&["hidden/b"]);
        let needs = [(check_id(BUDGET), [check_id("spec/a")].into())];
        subject.rubric = subject.rubric.with_budget_needs(needs.into());
        assert_eq!(observe_needs(&subject), ["spec/a"]);

        let voided = [(check_id("spec/a"), "unfair".into())];
        subject.rubric = subject.rubric.void(voided.into()).unwrap();
        assert!(observe_needs(&subject).is_empty());
    }

    #[test]
    fn skipped_budget_must_be_measured_once_its_need_is_lifted() {
        let skipped = CheckRecord {
            detail: skipped_budgets::DETAIL.to_owned(),
            ..record(&check_id(BUDGET), Verdict::NotRun)
        };
        let records = vec![
            record(&check_id("spec/a"), Verdict::TimedOut),
            record(&check_id("hidden/b"), Verdict::Passed),
            skipped,
        ];
        let results = RunResults::graded(records, Vec::new());

        for (critical, verdict) in [
            ("spec/a", Verdict::NotRun),
            ("hidden/b", Verdict::Inconclusive),
        ] {
            let subject = with_critical(&[critical]);
            let checks = crate::checks::list(&subject.with(results.clone()));
            assert_eq!(checks[0].verdict, verdict);

            let is_lifted = verdict == Verdict::Inconclusive;
            assert_eq!(
                skipped_budgets::needs_regrading(&results, &subject.rubric),
                is_lifted
            );
            assert_eq!(
                skipped_budgets::equals_new_grading(&results, &subject.rubric),
                !is_lifted
            );
        }
    }

    #[test]
    fn unwritten_critical_check_costs_the_budget() {
        let unwritten = [("hidden/b", Verdict::Unwritten)];
        let subject = with_critical(&["spec/a", "hidden/b"]);

        assert_eq!(budget_verdict(&subject, &unwritten), Verdict::NotRun);
    }

    #[test]
    fn inconclusive_need_makes_the_budget_inconclusive_unless_the_budget_is_lost() {
        let subject = with_critical(&[]);
        for (other, expected) in [
            (("spec/a", Verdict::Passed), Verdict::Inconclusive),
            (("spec/a", Verdict::TimedOut), Verdict::NotRun),
            ((BUDGET, Verdict::Failed), Verdict::Failed),
        ] {
            let exceptions = [("hidden/b", Verdict::Inconclusive), other];
            assert_eq!(budget_verdict(&subject, &exceptions), expected);
        }
    }
}
