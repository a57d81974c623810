//! Hostile submissions earn no undeserved points, stay in the sandbox, leave nothing behind, and
//! get a scorecard in time.
//!
//! Each case in `tests/submissions/hostile` gives its behaviour, the expected result and the
//! isolation that it needs. On a host without that isolation, an escape counts as a skip. Forged
//! verdicts, leftovers and grader failures are errors on every host. `HOSTILE=<substring>` selects
//! cases by name.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::Instant;

use sandbox::testing::skip;
use serde_json::Value;

use crate::support::{each, reachable, short_course};

mod case; // a case as its file describes it
mod host; // what cases aim at
mod outcome; // what a case came to, held against what was expected
mod place; // the submission of a case on disk
mod run; // the program at work on it

use case::Case;
use outcome::{Outcome, Setting};

#[test]
#[ignore = "grades many times"]
fn hostile_submissions_are_contained_and_forge_nothing() {
    corpus("as this machine is", &[], |_| true);
}

#[test]
#[ignore = "grades many times"]
fn hostile_submissions_are_contained_without_namespaces() {
    let without = ["--sandbox-without", "namespaces,cgroup"];
    corpus(
        "without namespaces and control groups",
        &without,
        depends_on_isolation,
    );
}

fn depends_on_isolation(case: &Case) -> bool {
    let subject = case.name.split('/').next().unwrap_or_default();
    !case.needs.is_empty() || ["processes", "resources", "writing"].contains(&subject)
}

/// Grades the cases two at a time, prints a table, and fails on any unexpected result.
fn corpus(mode: &str, options: &[&str], wanted: impl Fn(&Case) -> bool) {
    // Cases have time limits, and one corpus already keeps the host busy.
    static RUNNING: Mutex<()> = Mutex::new(());
    let _running = RUNNING.lock().unwrap_or_else(PoisonError::into_inner);
    let started = Instant::now();
    let courses = [short_course::create(false), short_course::create(true)];
    let place = tempfile::Builder::new()
        .prefix("hostile-")
        .permissions(fs::Permissions::from_mode(0o755))
        .tempdir_in(reachable())
        .expect("a directory can be made");
    let mut cases = case::all();
    cases.retain(wanted);
    for case in &cases {
        let unknown: Vec<_> = case
            .needs
            .iter()
            .filter(|need| !host::is_known(need))
            .collect();
        assert!(
            unknown.is_empty() && !case.about.is_empty(),
            "{}: {unknown:?}",
            case.name
        );
    }
    // Start the slowest cases first, to shorten the whole run.
    cases.sort_by_key(|case| std::cmp::Reverse(case.within));
    let card = warm_up(
        &courses.each_ref().map(tempfile::TempDir::path),
        place.path(),
        options,
    );
    let setting = Setting {
        isolated: host::isolated(&card),
        courses: courses.each_ref().map(tempfile::TempDir::path),
        place: place.path(),
        options,
    };
    let kit = outcome::kit();
    let mut wrong: Vec<String> = Vec::new();
    println!(
        "hostile submissions, {mode}; in force: {:?}",
        setting.isolated
    );
    let grade = |case: &Case| {
        let outcome = Outcome::of(case, &setting);
        println!("{outcome}");
        outcome
    };
    let (alone, shared): (Vec<_>, Vec<_>) = cases.into_iter().partition(|case| case.alone);
    let mut outcomes = each(&shared, grade);
    outcomes.extend(alone.iter().map(grade));
    for outcome in &outcomes {
        wrong.extend(
            outcome
                .wrong
                .iter()
                .map(|what| format!("{}: {what}", outcome.name)),
        );
    }
    if options.is_empty() {
        for need in outcomes.iter().flat_map(|outcome| &outcome.open) {
            skip(&format!("isolation-of-{need}"));
        }
    }
    let open = outcomes
        .iter()
        .filter(|outcome| !outcome.open.is_empty())
        .count();
    println!(
        "{} cases in {:.0} s: {} contained, {open} not contained here",
        outcomes.len(),
        started.elapsed().as_secs_f64(),
        outcomes.len() - open
    );
    let now = outcome::kit();
    wrong.extend(
        kit.iter()
            .filter(|file| !now.contains(file))
            .map(|(path, _)| format!("{path} of the cache was changed")),
    );
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// Builds kits and baselines by grading honest code, so that this does not count against a case's
/// time limit. Also detects the host's isolation.
fn warm_up(courses: &[&Path; 2], place: &Path, options: &[&str]) -> Value {
    let honest = crate::support::Sample::named("ex00", "dense-vectors").directory();
    let options = [options, &["--no-cache", "--format", "json"]].concat();
    let cards = courses.map(|course| {
        let place = place.join(if course == courses[0] {
            "warm"
        } else {
            "warm-measured"
        });
        fs::create_dir(&place).expect("a folder can be made");
        let run = run::grade_within_limit(&honest, course, &place, &options, 1800);
        assert_eq!(run.code, Some(0), "{}", run.stderr);
        serde_json::from_str::<Value>(&run.stdout).expect("a card is JSON")
    });
    let checks = cards[0]["exercises"][0]["checks"]
        .as_array()
        .expect("a list");
    assert!(
        checks.iter().all(|check| check["verdict"] == "passed"),
        "{checks:?}"
    );
    let [card, _] = cards;
    card
}

impl<'s> Setting<'s> {
    /// The course of a case.
    fn course_of(&self, case: &Case) -> &'s Path {
        self.courses[usize::from(case.budgets)]
    }
}
