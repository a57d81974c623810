//! Tests of blaming failures on the code that a budget measures.

use super::*;

/// Describes a check. Among its `words`, those that start with `R` are requirements, and the others
/// are calls.
fn describe(id: CheckId, words: &[&str]) -> CheckInfo {
    let words = words.iter().map(ToString::to_string);
    let (requirements, calls): (Vec<_>, Vec<_>) = words.partition(|word| word.starts_with('R'));
    CheckInfo {
        calls: calls.into_iter().collect(),
        ..CheckInfo::new(id, requirements, String::new())
    }
}

/// Returns whether the `budget` is earned. Each of the `results` has a verdict, a kind of check, and
/// the words for [`describe`].
fn is_earned(budget: &str, results: &[&str]) -> bool {
    let id = CheckId::new(CheckKind::Budget, "quick");
    let budget = describe(id, &Vec::from_iter(budget.split(' ')));

    let mut checks = Vec::new();
    for (index, result) in results.iter().enumerate() {
        let words = Vec::from_iter(result.split(' '));
        let verdict = match words[0] {
            "passed" => Verdict::Passed,
            "undecided" => Verdict::Inconclusive,
            "uncompiled" => Verdict::NotCompiled,
            _ => Verdict::Failed,
        };
        let kind = match words[1] {
            "hidden" | "reduced" => CheckKind::Hidden,
            "case" => CheckKind::Case,
            _ => CheckKind::Spec,
        };

        let mut check = describe(CheckId::new(kind, format!("check{index}")), &words[2..]);
        check.asserts_nothing = words[1] == "smoke";
        checks.push((check, verdict, words[1] == "reduced"));
    }

    let mut evidence = Vec::new();
    for (check, verdict, is_reduced) in &checks {
        evidence.push(Evidence {
            check,
            calls: &check.calls,
            verdict: *verdict,
            is_reduced: *is_reduced,
        });
    }
    find_related_failures(&budget, &evidence).is_empty()
}

#[test]
fn a_stub_that_passes_easy_tests_earns_nothing() {
    let examples: [&[&str]; 5] = [
        &["passed test f", "failed test f"],
        &["passed test f view", "failed test f view"],
        &["passed test sum", "uncompiled test f"],
        &["passed smoke f", "failed test f S::len"],
        &["passed test f", "passed test view", "failed test f view"],
    ];
    for results in examples {
        assert!(!is_earned("f", results), "{results:?}");
    }
}

#[test]
fn a_failure_in_other_code_costs_nothing() {
    let examples: [&[&str]; 7] = [
        &["passed test R1 f", "failed test R1 sum"],
        &[
            "passed test f",
            "passed test S::pop",
            "failed test f S::pop",
        ],
        &["passed test f", "failed test view", "failed test f view"],
        &["passed hidden f", "passed test view", "failed test f view"],
        &["passed test f", "uncompiled test f"],
        &["passed test f", "failed case R1", "failed case R1"],
        &["undecided test f"],
    ];
    for results in examples {
        assert!(is_earned("R1 f", results), "{results:?}");
    }
}

#[test]
fn reduced_checks_tell_which_operation_is_wrong() {
    let whole = "failed hidden push len pop peek";
    let counts = "passed reduced push len";
    let wrong_pop = "failed reduced push len pop";
    let is_earned = |results: &[&str]| is_earned("push len", results);

    let right_peek = "passed reduced push len peek";
    assert!(is_earned(&[whole, counts, wrong_pop, right_peek]));

    let wrong_peek = "failed reduced push len peek";
    assert!(!is_earned(&[whole, counts, wrong_pop, wrong_peek]));

    let wrong_count = "failed reduced push len";
    assert!(!is_earned(&[whole, "passed test push len", wrong_count]));
}

#[test]
fn a_hand_written_judge_votes_together_with_the_tests() {
    let tests = ["passed test f", "failed test f"];
    let is_earned = |hidden: [&str; 2]| is_earned("R1 f", &[tests, hidden].concat());

    assert!(!is_earned(["passed hidden R1", "failed hidden R1"]));
    assert!(is_earned(["passed hidden R1", "passed hidden R2"]));
}

#[test]
fn the_majority_decides_if_the_calls_are_unknown() {
    let is_earned = |results: &[&str]| is_earned("R1 f", results);

    assert!(!is_earned(&["passed case R2", "failed case R1"]));
    assert!(!is_earned(&["passed case", "failed case", "failed case"]));
    assert!(!is_earned(&["uncompiled case"]));
    assert!(!is_earned(&["passed test f", "failed hidden R1"]));

    assert!(is_earned(&["passed case R1", "failed case R1"]));
    assert!(is_earned(&["passed case R1", "failed case", "failed case"]));
}
