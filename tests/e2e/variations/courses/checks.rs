//! Hidden checks and budgets in `checks.rs`.

use std::fs;

use super::handouts::{cargo_test, search, student};
use super::{Example, Graded, MANIFEST, course};
use crate::support::assert_contains;

const CHECKS: &str = include_str!("checks/checks.rs.in");
const REFERENCE: &str = include_str!("checks/reference.rs.in");
const STARTER: &str = include_str!("checks/starter.rs.in");

const REQUIREMENTS: &str = "[[requirement]]\nid = 'R1'\ntext = 'It is right.'\n\
    [[requirement]]\nid = 'R2'\ntext = 'It is frugal.'\n";
const TEST: &str = "#[test]\nfn shares() { assert_eq!(lists::share(4, 2), 2); }\n";

/// Edits of the reference that each fail one check.
const MISTAKES: [(&str, &str); 12] = [
    (".sqrt()", ".sqrt() + 0.02"),
    (
        "number.to_string()",
        "number.to_string().trim_start_matches('0')",
    ),
    ("values.reverse();", "values.sort();"),
    ("to.extend(last);", "to.extend(None::<char>);"),
    ("values.sort_by_key(|value| value % 2);", ""),
    ("own != name", "own != name || count == 1"),
    ("seen.insert(*value)", "seen.insert(Box::new(*value % 4))"),
    (
        "position(|value| value == largest)",
        "position(|value| value <= largest)",
    ),
    ("or_default() +=", "or_default() ="),
    ("total / people", "total.div_ceil(people)"),
    ("self.values.clear()", "self.values.pop_back()"),
    ("ok_or(Error::Empty)", "ok_or(Error::Full(0))"),
];

/// The checks that all [`MISTAKES`] together fail, with an optimised judge and without.
const FAILED_BY_MISTAKES: [&str; 13] = [
    "budget/unique_seldom_allocates",
    "hidden/digits_are_counted",
    "hidden/each_value_appears_once",
    "hidden/errors_name_their_cause",
    "hidden/even_values_come_first",
    "hidden/largest_is_found",
    "hidden/last_letter_is_moved",
    "hidden/names_are_found_again",
    "hidden/root_is_close",
    "hidden/shares_are_equal",
    "hidden/values_are_reversed",
    "hidden/values_leave_in_order",
    "hidden/weights_are_added",
];

fn with_hidden_checks() -> Example {
    let example = course(
        REQUIREMENTS,
        &[("src/lib.rs", REFERENCE), ("tests/share.rs", TEST)],
    );
    example.write("course/templates/lists", &[("src/lib.rs", STARTER)]);
    write_checks(&example, CHECKS);
    example.set_limits("unique_seldom_allocates=40");
    example
}

fn write_checks(example: &Example, text: &str) {
    example.write("course/exercises/lists", &[("checks.rs", text)]);
}

fn edit(text: &str, edits: &[(&str, &str)]) -> String {
    let mut text = text.to_owned();
    for (old, new) in edits {
        assert_contains(&text, old);
        text = text.replace(old, new);
    }
    text
}

/// Returns the IDs of the checks that did not pass.
fn lost(graded: &Graded) -> Vec<&str> {
    let mut checks = graded.checks();
    checks.retain(|_, (verdict, _)| *verdict != "passed");
    checks.into_keys().collect()
}

#[test]
fn hand_written_file_beside_checks_rs_is_named() {
    for (file, attribute) in [("driver.rs", "#[check]"), ("workload.rs", "#[budget]")] {
        let example = with_hidden_checks();
        example.write("course/exercises/lists", &[(file, "// By hand.\n")]);

        let error = example.run("list").expect(3).stderr;
        assert_contains(
            &error,
            &format!("has a `{attribute}`, but the exercise also has a `{file}`"),
        );
    }
}

#[test]
#[ignore = "builds a judge"]
fn other_right_answers_pass_and_missing_items_cost_only_their_checks() {
    let example = with_hidden_checks();
    let other_design = [
        (".position(", ".rposition("),
        (".sqrt()", ".sqrt() + 0.005"),
        ("Error::Full(self.capacity)", "Error::Full(0)"),
        (
            "f64::from(item.weight) / grams",
            "f64::from(item.weight) * (1.0 / grams)",
        ),
        ("#[derive(Debug)]", ""),
        ("|value| value % 2)", "|value| (value % 2, *value))"),
    ];
    let graded = example.submit(&[("src/lib.rs", &edit(REFERENCE, &other_design))]);
    assert_eq!(graded.checks().len(), 15);
    assert_eq!(lost(&graded), [""; 0]);

    let needs = "[budget_needs]\n'budget/unique_seldom_allocates' = ['hidden/each_value*']\n";
    let rubric = example.text("course/rubrics/lists.toml") + needs;
    example.write("course/rubrics", &[("lists.toml", &rubric)]);

    let missing = [("fn peek", "fn look"), ("fn weigh", "fn add_up")];
    let graded = example.submit(&[("src/lib.rs", &edit(REFERENCE, &missing))]);
    assert_eq!(
        lost(&graded),
        ["hidden/next_value_is_seen", "hidden/weights_are_added"]
    );
}

#[test]
#[ignore = "builds a judge"]
fn failure_is_shrunk_replayed_and_written_as_a_test() {
    let example = with_hidden_checks();
    let graded = example.submit(&[("src/lib.rs", &edit(REFERENCE, &MISTAKES))]);
    assert_eq!(lost(&graded), FAILED_BY_MISTAKES);

    example.write("", &[("card.json", &graded.0.to_string())]);
    let replay = |check: &str| example.run(&format!("replay card.json student --check {check}"));
    assert_contains(
        &replay("shares_are_equal").expect(1).stdout,
        "lists::share(1, ",
    );
    assert_contains(
        &replay("errors_name_their_cause").expect(1).stdout,
        "expected: Err(Empty)",
    );

    let moved = replay("last_letter_is_moved").expect(1).stdout;
    assert_contains(&moved, "lists::move_last(&mut from, &mut to)");
    assert_contains(&moved, r#"true, with from = "" and to = ['a']"#);
    assert_contains(
        &replay("names_are_found_again").expect(1).stdout,
        r#"names.remove("aaaa")"#,
    );

    replay("last_letter_is_moved --write-test").expect(0);
    replay("weights_are_added --write-test").expect(0);
    replay("values_leave_in_order --write-test").expect(0);
    let folder = example.path().join("student/lists");
    assert_contains(
        &cargo_test(&folder).stdout,
        "last_letter_is_moved ... FAILED",
    );
    assert_eq!(search(&example, "student/lists/tests", "private_"), "");

    example.write("student/lists", &[("src/lib.rs", REFERENCE)]);
    replay("values_leave_in_order").expect(0);
    cargo_test(&folder).expect(0);
}

#[test]
#[ignore = "builds an optimised judge"]
fn handout_grades_like_the_class_without_the_source_of_generators() {
    let example = with_hidden_checks();
    example.run("verify").expect(0);

    let wrong = edit(REFERENCE, &MISTAKES);
    example.write(
        "uploads/ada/lists",
        &[("Cargo.toml", MANIFEST), ("src/lib.rs", &wrong)],
    );
    example.run("cohort uploads --output class").expect(0);
    let card = fs::read_to_string(example.path().join("class/scorecards/ada.json")).unwrap();
    let in_class = Graded(serde_json::from_str(&card).unwrap());

    example.run("handout handout").expect(0);
    let at_home = Graded(
        student(&example, "grade uploads/ada --format json")
            .expect(0)
            .json(),
    );
    assert_eq!(lost(&in_class), FAILED_BY_MISTAKES);
    assert_eq!(lost(&at_home), FAILED_BY_MISTAKES);

    student(&example, "init work").expect(0);
    assert_ne!(search(&example, "handout", "index_of_largest(values)"), "");
    for private in ["fn private_", "vec(0..5, 0..12)", "values.iter().max()"] {
        assert_eq!(search(&example, "handout", private), "");
        assert_eq!(search(&example, "work", private), "");
    }
}

#[test]
#[ignore = "builds several judges"]
fn compiler_error_is_shown_at_the_line_of_the_author() {
    let example = with_hidden_checks();
    example.write(
        "student/lists",
        &[("Cargo.toml", MANIFEST), ("src/lib.rs", REFERENCE)],
    );

    let mistakes = [
        ("lists::share(total, people)", "lists::share(total)"),
        ("total = 0..20", "total = \"[a-z]\""),
        ("fn peek(&self)", "fn top(&self)"),
        ("unique(values).len()", "unique(values).size()"),
    ];
    for (right, wrong) in mistakes {
        let mut text = edit(CHECKS, &[(right, wrong)]);
        if !text.contains("fn peek") {
            text = text.replace("peek", "top");
        }
        write_checks(&example, &text);

        let line = text.lines().position(|line| line.contains(wrong)).unwrap() + 1;
        let printed = example.run("grade student").expect(3).stderr;
        assert_contains(&printed, &format!("checks.rs:{line}:"));
        assert_contains(&printed, wrong);
    }
}

#[test]
#[ignore = "builds several judges"]
fn mistake_of_the_author_gives_no_mark() {
    let example = with_hidden_checks();
    example.write(
        "student/lists",
        &[("Cargo.toml", MANIFEST), ("src/lib.rs", REFERENCE)],
    );

    for (right, wrong, reason) in [
        (
            ", reference_panics = skip",
            "",
            "the reference panics in `lists::share(",
        ),
        (
            "values.iter().max()",
            "values.iter().min()",
            "is not accepted",
        ),
        ("vec(0..5, ", "vec(-5..5, ", "which is no `u32`"),
        (
            "    unique(values)\n",
            "    Vec::from_iter(std::collections::HashSet::<u32>::from_iter(unique(values)))\n",
            "varies between runs",
        ),
        (
            "unique(values).len()",
            "unique(values)[999] as usize",
            "`unique_seldom_allocates` has a mistake",
        ),
    ] {
        write_checks(&example, &edit(CHECKS, &[(right, wrong)]));

        let printed = example.run("grade student").expect(3).stderr;
        assert_contains(&printed, "course/exercises/lists/checks.rs: `");
        assert_contains(&printed, reason);
    }
}

#[test]
#[ignore = "builds a judge"]
fn verify_finds_weak_generators_and_rare_panics() {
    let checks = "/// R1: digits are counted.
        #[check(number = 1_000_000..9_000_000)]
        fn constant(number: u32) -> usize { lists::digit_count(number) }

        /// R1: names are removed.
        #[check]
        fn names() -> lists::Names { Default::default() }

        #[operations]
        impl lists::Names {
            #[inputs(name = \"[a-z]\")] fn add(&mut self, name: &str);
            #[inputs(name = \"[A-Z]\")] fn remove(&mut self, name: &str) -> bool;
        }

        /// R1: shares are equal.
        #[check(seed = 0..9_000_000, cases = 4)]
        fn rare(seed: u64) -> u64 { lists::share(5000, (seed + 77) % 1009) }

        /// R1: a largest value is found.
        #[check(values = vec(0..3, 1..6), accept = is_largest)]
        fn largest(values: &[u8]) -> Option<usize> { lists::index_of_largest(values) }

        fn is_largest(values: &[u8], index: Option<usize>) -> bool {
            values.get(index.unwrap()) == values.iter().max()
        }";
    let example = with_hidden_checks();
    write_checks(&example, checks);
    example.set_limits("");

    let verified = example.run("verify");
    let printed = verified.stdout + &verified.stderr;
    assert_contains(&printed, "`constant`: `7` in");
    assert_contains(&printed, "\"rare-success/names/remove\"");
    assert_contains(&printed, "`rare` has a mistake: the reference panics");

    // The reference never gives the answer on which `accept` panics.
    let gives_up = [("values.iter().max()?", "values.get(9)?")];
    let library = edit(REFERENCE, &gives_up);
    example.write(
        "student/lists",
        &[("Cargo.toml", MANIFEST), ("src/lib.rs", &library)],
    );
    let printed = example.run("grade student --seed 1").expect(3).stderr;
    assert_contains(&printed, "`largest` has a mistake, so no mark is given");
    assert_contains(&printed, "`accept` panics in line 24");
}

#[test]
#[ignore = "builds a judge, and measures time"]
fn each_run_of_a_budget_gets_a_new_input_that_is_not_measured() {
    let budgets = "
        /// R2: it is not quadratic.
        #[budget(growth, sizes = [64, 256, 1024], values = (0..size as u32).rev().collect())]
        fn scales(values: &mut [u32]) -> u32 { lists::sort(values); values[0] }

        /// R2: it is quick.
        #[budget(time, size = 500, values = (0..size as u32).rev().collect())]
        fn is_quick(values: &mut Vec<u32>) -> u32 { lists::sort(values); values[0] }

        /// R2: it works in place.
        #[budget(allocations, size = 9, seed = vec![3, 1], values = seed.clone(), (a, b) = (1, 2))]
        fn is_in_place(seed: &[u32], mut values: Vec<u32>, a: &u32, b: u32, size: usize) -> usize {
            assert_eq!(values, seed);
            lists::sort(&mut values);
            (values[0] + a + b) as usize + size
        }

        /// R2: it takes constant time.
        #[budget(growth, sizes = [1000, 10000, 100000], values = vec![1; size])]
        fn is_too_quick(values: &mut [u32]) -> u32 { lists::sort(&mut values[..2]); values[0] }";
    let reference = "pub fn sort(values: &mut [u32]) { values.sort_unstable() }";
    let test = "#[test]\nfn sorts() { lists::sort(&mut []); }\n";
    let example = course(
        REQUIREMENTS,
        &[("src/lib.rs", reference), ("tests/sort.rs", test)],
    );
    write_checks(&example, budgets);
    example.set_limits("scales=1.6 is_quick=5 is_in_place=0 is_too_quick=0.5");

    // It takes linear time on values that an earlier run has sorted.
    let insertion_sort = "pub fn sort(values: &mut [u32]) {
        for mut place in 1..values.len() {
            while place > 0 && values[place - 1] > values[place] {
                values.swap(place - 1, place);
                place -= 1;
            }
        }
    }";
    for (library, verdict) in [(reference, "passed"), (insertion_sort, "failed")] {
        let graded = example.submit(&[("src/lib.rs", library)]);
        let checks = graded.checks();
        assert_eq!(checks["budget/is_in_place"].0, "passed");
        assert_eq!(checks["budget/is_too_quick"].0, "inconclusive");

        if !checks["budget/scales"].1.contains("too coarse") {
            assert_contains(checks["budget/is_too_quick"].1, "too quick to time");
            assert_eq!(checks["budget/scales"].0, verdict);
            assert_eq!(checks["budget/is_quick"].0, verdict);
        }
    }
}

/// At the ends of these ranges, proptest 1.12 fails a debug assertion (`float_samplers.rs`).
#[test]
#[ignore = "builds a judge"]
fn float_ranges_are_tried_at_their_ends() {
    let example = with_hidden_checks();
    let float_check = "
        /// R1: any total is shared.
        #[check(part = 0.1..0.9, offset = -3.7..11.3)]
        fn computed_totals_are_shared(part: f64, offset: f64) -> u64 {
            lists::share((100.0 * part + offset) as u64, 2)
        }";
    write_checks(&example, &format!("{CHECKS}{float_check}"));

    let graded = example.submit(&[("src/lib.rs", REFERENCE)]);
    assert_eq!(lost(&graded), [""; 0]);
}
