//! Tests that rstest, test-case, proptest, quickcheck and tokio generate.

use super::course;

const MANIFEST: &str = "[package]\nname = 'lists'\nedition = '2024'\n[dev-dependencies]
proptest = { version = '1.12.0', default-features = false, features = ['std'] }
quickcheck = { version = '1.1.0', default-features = false }
rstest = { version = '0.29.1', default-features = false }
test-case = '3.4.1'
tokio = { version = '1.54.1', features = ['macros', 'rt'] }";

const FIRST: &str = "pub fn first(values: &[u8]) -> u8 { *values.first().unwrap() }\n";
const LAST: &str = "pub fn last(values: &[u8]) -> u8 { *values.last().unwrap() }\n";
const PAIR: &str = "#[derive(Debug, Clone)] pub struct Pair(pub u8, pub u8);\n";

const TESTS: &str = r#"
use lists::{Pair, first, last};
use proptest::prelude::*;
use rstest::{fixture, rstest};
use test_case::test_case;

macro_rules! row { ($name:ident, $function:ident) => { #[test] fn $name() { assert_eq!($function(&[1]), 1); } } }
row!(row_first, first);
row!(row_last, last);

#[rstest]
#[case(last(&[1, 2]), 2)]
#[case(first(&[1, 2]), 1)]
fn cases(#[case] found: u8, #[case] wanted: u8) { assert_eq!(found, wanted); }

#[rstest]
fn values(#[values(last, first)] function: fn(&[u8]) -> u8) { assert_eq!(function(&[3]), 3); }

#[fixture]
fn pair() -> Pair { Pair(1, 2) }
#[rstest]
fn with_fixture(pair: Pair) { assert_eq!(pair.0, 1); }

#[rstest]
#[timeout(std::time::Duration::from_secs(3600))]
#[should_panic]
fn empty() { last(&[]); }

#[test_case(last => 5; "back")]
#[test_case(first => 4; "front")]
fn table(function: fn(&[u8]) -> u8) -> u8 { function(&[4, 5]) }

proptest! {
    #![proptest_config(ProptestConfig { max_shrink_iters: 0, ..ProptestConfig::with_cases(8) })]
    #[test] fn any_first(a: u8, b: u8) { prop_assert_eq!(first(&[a, b]), a); }
    #[test] fn any_last(a: u64) { prop_assert_eq!(last(&[0, 1]), 1, "{}", a); }
    #[test] fn any_pair(pair in any::<u8>().prop_map(|a| Pair(a, a))) { prop_assert_eq!(pair.0, pair.1); }
}

quickcheck::quickcheck! {
    fn quick_first(a: u8) -> bool { first(&[a, 0]) == a }
    fn quick_last(a: u8) -> bool { last(&[0, a | 1]) == a | 1 }
    fn quick_pair(a: u8) -> Result<bool, Pair> { Ok(a == a) }
}

#[tokio::test] async fn async_first() -> Result<(), String> { assert_eq!(first(&[1]), 1); Ok(()) }
#[tokio::test] async fn async_last() { assert_eq!(last(&[1]), 1); }
"#;

const USE_FIRST: &str = "row_first cases::case_2 values::function_2_first table::test_case_2_front any_first quick_first async_first";
const USE_LAST: &str = "row_last cases::case_1 values::function_1_last empty table::test_case_1_back any_last quick_last async_last";
const USE_PAIR: &str = "with_fixture any_pair quick_pair";

/// Returns the expected verdicts, given those of the tests that use `last` and `Pair`.
fn verdicts(last: &str, pair: &str) -> String {
    let groups = [(USE_FIRST, "passed"), (USE_LAST, last), (USE_PAIR, pair)];
    let each = |(names, verdict): (&str, &str)| {
        names.replace(' ', &format!("={verdict} ")) + &format!("={verdict} ")
    };
    groups.map(each).concat()
}

#[test]
#[ignore = "builds five test frameworks"]
fn generated_tests_are_listed_run_and_partly_credited() {
    let library = [FIRST, LAST, PAIR].concat();
    let files = [
        ("Cargo.toml", MANIFEST),
        // It pins the crates to the versions that CI has.
        ("Cargo.lock", include_str!("../../../../Cargo.lock")),
        ("src/lib.rs", &library),
        ("tests/generated.rs", TESTS),
    ];
    let course = course("", &files);
    let grade = |parts: &[&str]| course.submit(&[("src/lib.rs", &parts.concat())]);
    grade(&[&library]).assert_verdicts(&verdicts("passed", "passed"));

    let incomplete = grade(&[FIRST, "pub struct Pair(pub u8, pub u8);"]);
    incomplete.assert_verdicts(&(verdicts("not_compiled", "not_compiled") + "with_fixture=passed"));
    for name in USE_LAST.split(' ') {
        assert!(incomplete.detail(name).contains("`lists::last`"), "{name}");
    }
    assert!(incomplete.detail("quick_pair").contains("Debug"));

    grade(&[FIRST, "pub fn last(_: &[u8]) -> u8 { todo!() }"])
        .assert_verdicts(&verdicts("failed", "not_compiled"));

    // The message has the random input. The comments keep the results from being cached.
    let wrong = |comment| {
        grade(&[
            FIRST,
            PAIR,
            "pub fn last(values: &[u8]) -> u8 { values[0] }",
            comment,
        ])
    };
    let once = wrong("// 1");
    let again = wrong("// 2");
    assert!(once.detail("any_last").contains("minimal failing input"));
    assert_eq!(once.detail("any_last"), again.detail("any_last"));
}
