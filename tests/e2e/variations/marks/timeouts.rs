//! The table `[timeouts]`, and the report of a hang at the deadline.

use crate::courses::{Example, MANIFEST, course};
use crate::support::assert_contains;

const TESTS: &str = "#[test] fn a() { lists::work() } #[test] fn b() { lists::work() }";
const SLEEPS: &str = "pub fn work() { std::thread::sleep(std::time::Duration::from_secs(2)) }";

fn with_timeouts(entries: &str, reference: &str) -> Example {
    let files = [("src/lib.rs", reference), ("tests/a.rs", TESTS)];
    course(&format!("[timeouts]\n{entries}"), &files)
}

#[test]
fn a_test_waits_only_as_long_as_its_entry_allows() {
    let entries = "default = { cpu_ms = 250, wait_ms = 250 }\n'spec/b' = { sleep_ms = 2000 }";
    let example = with_timeouts(entries, "pub fn work() {}");

    let graded = example.submit(&[("src/lib.rs", SLEEPS)]);
    graded.assert_verdicts("a=timed_out b=passed");
}

#[test]
fn verify_demands_a_margin_beyond_the_planned_sleep() {
    let entries = "default = { wait_ms = 4000 }\n'spec/b' = { sleep_ms = 2000 }";
    let example = with_timeouts(entries, SLEEPS);

    // The second run has cached results.
    for _ in 0..2 {
        let output = example.run("verify").expect(1).stdout;
        assert_contains(&output, r#""spec/a" = { wait_ms = "#);
        assert!(!output.contains(r#""spec/b""#), "{output}");
    }
}

#[test]
fn an_entry_that_can_have_no_effect_is_refused() {
    for (entry, message) in [
        ("'spec/c' = { cpu_ms = 50 }", "no test or hidden check"),
        ("default = { cpu_ms = 2001 }", "2000"),
        ("default = { wait = 50 }", "wait_ms"),
        ("cpu_ms = 50", "`default = { cpu_ms"),
    ] {
        let outcome = with_timeouts(entry, "pub fn work() {}").run("verify");
        assert_contains(&(outcome.stdout + &outcome.stderr), message);
    }
}

#[test]
fn printing_takes_none_of_the_time_of_a_hidden_check() {
    let settings = "[[requirement]]\nid = 'R1'\ntext = 'It returns.'";
    let example = course(settings, &[("src/lib.rs", "pub fn work() -> u8 { 1 }")]);
    let check =
        "/// R1: it returns.\n#[check(n = 0..9)]\nfn works(n: u8) -> u8 { lists::work() + n }";
    example.write("course/exercises/lists", &[("checks.rs", check)]);

    let work = r#"
        use std::fmt;
        struct Huge;
        impl fmt::Debug for Huge {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.debug_list().entries(0..u32::MAX).finish()
            }
        }
        pub fn work() -> u8 { println!("{Huge:#?}"); dbg!(Huge); 1 }"#;
    let graded = example.submit(&[("src/lib.rs", work)]);
    assert_eq!(graded.check("hidden/works")["verdict"], "passed");
}

#[test]
#[ignore = "waits for the deadline"]
fn the_deadline_names_the_call_that_hangs() {
    // The second check outlasts the deadline, in the same batch as the first.
    let settings = "limits.cpu_ms = 600000\n\
        timeouts.'hidden/first' = { cpu_ms = 250, wait_ms = 250 }\n\
        [[requirement]]\nid = 'R1'\ntext = 'It returns.'";
    let example = course(settings, &[("src/lib.rs", "pub fn work() -> u8 { 1 }")]);

    let check = |name| {
        format!(
            "/// R1: it returns.\n#[check(n = 0..9)]\nfn {name}(n: u8) -> u8 {{ lists::work() + n }}\n"
        )
    };
    let checks = check("first") + &check("second");
    example.write("course/exercises/lists", &[("checks.rs", &checks)]);
    example.submit(&[("src/lib.rs", "pub fn work() -> u8 { 2 }")]);

    let work =
        "pub fn work() -> u8 { loop { std::thread::sleep(std::time::Duration::from_secs(1)) } }";
    example.write(
        "work/lists",
        &[("Cargo.toml", MANIFEST), ("src/lib.rs", work)],
    );
    let outcome = example.run("grade work -f json --deadline 40").expect(70);
    assert!(outcome.json()["mark"].is_null());
    assert_contains(&outcome.stdout, "did not return in `hidden/first`");
}
