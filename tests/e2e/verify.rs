//! `verify` reuses the results of unchanged cases, and tests the budgets.

use std::fs;
use std::process;

use crate::hostile::course;
use crate::support::{moulinette, repository};

/// Returns a mutant whose merge adds the counters. `note` makes its source unique.
fn mutant(note: &str) -> String {
    format!(
        r#"
[[mutant]]
name = "merge-adds-counters-{note}"
mistake = "Merging adds the counters."
file = "src/clock.rs"
find = "Some(mine) => *mine = theirs.max(*mine),"
replace = "/* {note} */ Some(mine) => *mine = mine.saturating_add(theirs.get()),"
caught_by = ["hidden/merge_takes_the_maximum_then_ticks"]
"#
    )
}

#[test]
fn unchanged_cases_come_from_the_cache() {
    let course = course::create(false);
    let mutants = course.path().join("exercises/ex00/mutants.toml");
    let verify = || {
        let arguments = ["verify", "--quiet", "ex00", "--course"].map(AsRef::as_ref);
        let answer = moulinette(arguments.into_iter().chain([course.path().as_os_str()])).stdout;
        assert!(answer.contains("no samples were checked"), "{answer}");
        answer.lines().next().unwrap_or_default().to_owned()
    };
    let six: String = (0..6).map(|note| mutant(&note.to_string())).collect();
    fs::write(&mutants, &six).expect("written");
    verify();
    let again = verify();
    // The reference, the template and the mutants; the course has no samples.
    assert!(again.contains("6/6 mutants caught"), "{again}");
    assert!(again.ends_with("8 results from the cache"), "{again}");

    fs::write(&mutants, six + &mutant(&process::id().to_string())).expect("written");
    let more = verify();
    assert!(more.contains("7/7 mutants caught"), "{more}");
    assert!(more.ends_with("8 results from the cache"), "{more}");
}

#[test]
fn slowing_the_reference_down_never_raises_its_mark() {
    let answer = moulinette(["verify", "--quiet", "ex26", "--slowdown"]);
    // The command fails unless the verdicts go from passing to failing and never improve.
    assert_eq!(answer.code, 0, "{}{}", answer.stdout, answer.stderr);
    assert!(answer.stdout.contains("; marks 100, "), "{}", answer.stdout);
}

#[test]
fn budgets_pass_correct_samples_in_every_run() {
    let arguments = ["verify", "--quiet", "ex26", "--budgets", "3", "--course"].map(AsRef::as_ref);
    let answer = moulinette(arguments.into_iter().chain([repository().as_os_str()])).expect(0);
    assert!(
        answer.stdout.contains("ex26/perfect: budget/vector-growth: "),
        "{}",
        answer.stdout
    );
}
