//! Proves that counterexamples are true: a replay fails on the mutant, and passes on correct work.

use std::collections::BTreeSet;

use moulinette_engine::run::{RunError, replay};
use moulinette_model::ids::CheckId;
use moulinette_model::run_results::{CheckRecord, StoredScript};
use moulinette_model::verdict::Verdict;

use super::{Failure, Problem, Prover, Subject, Version, hidden_key, test_of};
use crate::verify::results::list_steps;

impl Failure<'_> {
    /// Returns the failed check and its script, unless the script was too large to store.
    fn to_replay(&self) -> Option<(CheckId, StoredScript)> {
        let script = self.record.counterexample.as_ref()?.script.clone()?;
        Some((self.record.id.clone(), script))
    }
}

impl Prover<'_> {
    /// Replays `failure` on its mutant, as the command `replay` does. Returns a problem unless the
    /// failure recurs, or [may depend on the real clock](may_depend_on_clock).
    pub(super) async fn replay_on_mutant(
        &self,
        failure: &Failure<'_>,
        mutant: &Version,
    ) -> Result<Option<Problem>, RunError> {
        let Some((id, script)) = failure.to_replay() else {
            return Ok(None);
        };
        if may_depend_on_clock(&failure.record, self.package.has_real_deadlines()) {
            return Ok(None);
        }

        let context = self.phase.context().await?;
        let (programs, options) = self.prepare(failure.case, mutant);
        let replayed = replay::with_output(context, &programs, id, Some(script), &options).await?;

        let CheckRecord {
            id,
            verdict,
            detail,
            ..
        } = replayed.record;
        if !matches!(verdict, Verdict::Passed | Verdict::Inconclusive) {
            return Ok(None);
        }
        let message = format!(
            "the counterexample of `{id}` does not fail in a replay; make the property depend only \
             on its script and the responses. The replay is {verdict}: {detail}{}",
            list_steps(&failure.record)
        );
        Ok(Some(Problem::new(&failure.case.location, message)))
    }

    /// Replays `failures` on work that passes all its checks, and returns a problem for each
    /// counterexample that does not pass. A result without problems is cached.
    pub(super) async fn replay_on_correct(
        &self,
        failures: &[Failure<'_>],
        correct: &Subject<'_>,
    ) -> Result<Vec<Problem>, RunError> {
        let mut replays = Vec::new();
        for replay in failures.iter().filter_map(Failure::to_replay) {
            if correct.case.scope.contains(&replay.0) && !replays.contains(&replay) {
                replays.push(replay);
            }
        }

        let label = format!("replays of {replays:?}");
        let key = hidden_key(self.grader, self.package, correct.case).with(&label);
        let cache = self.grader.cache.as_ref();
        if replays.is_empty() || cache.is_some_and(|cache| cache.get_value(key) == Some(true)) {
            return Ok(Vec::new());
        }

        let Some(version) = self.build(correct).await? else {
            return Ok(Vec::new());
        };
        let context = self.phase.context().await?;
        let (programs, options) = self.prepare(correct.case, &version);

        let mut problems = Vec::new();
        while !replays.is_empty() {
            let round = take_one_per_check(&mut replays);
            let records =
                replay::counterexamples(context, &programs, round.clone(), &options).await?;

            for (replay, record) in round.iter().zip(records) {
                // A script may call an extension that the work leaves out.
                if record.verdict.is_pass() || record.verdict.lacks_code() {
                    continue;
                }
                for failure in failures {
                    if failure.to_replay().as_ref() == Some(replay) {
                        problems.push(describe_untrue(failure, correct, &record));
                    }
                }
            }
        }

        if problems.is_empty()
            && let Some(cache) = cache
        {
            cache.insert_value(key, &true);
        }
        Ok(problems)
    }
}

/// Returns whether the failure in `record` may depend on the time that has really passed. Shrinking
/// leaves such a script with just enough pauses to reach a deadline, so a faster replay can pass.
fn may_depend_on_clock(record: &CheckRecord, has_real_deadlines: bool) -> bool {
    // The judge offers a test for a wrong answer only if the clock has not affected the script.
    let is_wrong_answer = record.verdict == Verdict::Failed;
    let has_written_test = test_of(record).is_some();
    has_real_deadlines && is_wrong_answer && !has_written_test
}

/// Removes and returns the first script of each check, because a judge gives one result per check.
fn take_one_per_check(replays: &mut Vec<(CheckId, StoredScript)>) -> Vec<(CheckId, StoredScript)> {
    let mut seen = BTreeSet::new();
    replays
        .extract_if(.., |(id, _)| seen.insert(id.clone()))
        .collect()
}

/// Returns the problem that the script of `failure` has given `replayed` on `correct` work.
fn describe_untrue(
    failure: &Failure<'_>,
    correct: &Subject<'_>,
    replayed: &CheckRecord,
) -> Problem {
    let message = format!(
        "the counterexample of `{}` does not pass on {}, which is correct; make the property accept \
         this script, or use `shrink::never`. The replay is {}: {}{}",
        replayed.id,
        correct.case.location,
        replayed.verdict,
        replayed.detail,
        list_steps(&failure.record)
    );
    Problem::new(&failure.case.location, message)
}

#[cfg(test)]
mod tests {
    use moulinette_engine::run::checks;
    use serde_json::{from_value, json};

    use super::*;

    #[test]
    fn four_shipped_exercises_have_real_deadlines() {
        let mut packages = moulinette_course::testing::built_in_catalog().packages;
        packages.retain(|_, package| package.has_real_deadlines());

        let ids = Vec::from_iter(packages.keys().map(ToString::to_string));
        assert_eq!(ids, ["ex05", "ex06", "ex09", "ex10"]);
    }

    #[test]
    fn only_a_wrong_answer_without_a_written_test_may_depend_on_the_clock() {
        for (has_deadlines, verdict, test, expected) in [
            (true, Verdict::Failed, None, true),
            (true, Verdict::Failed, Some("panic!()"), false),
            (true, Verdict::TimedOut, None, false),
            (false, Verdict::Failed, None, false),
        ] {
            let found = json!({ "steps": [], "violation": "", "found_after": 1, "test": test });
            let mut record = checks::record("hidden/lease".parse().unwrap(), verdict, "");
            record.counterexample = Some(from_value(found).unwrap());

            let actual = may_depend_on_clock(&record, has_deadlines);
            assert_eq!(actual, expected, "{has_deadlines} {verdict} {test:?}");
        }
    }
}
