//! After an edit of the course, results that are reused equal those of a new run.

use std::fs;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::path::Path;

use moulinette_model::testing::seeds;
use serde_json::Value;

use crate::support::{Site, assert_contains, copy, repository, short_course};

const SPEC: &str = "exercises/ex00/spec.rs";
const JUDGE: &str = "exercises/ex00/judge.rs";
const REFERENCE: &str = "reference/ex00/src/clock.rs";
const RUBRIC: &str = "rubrics/ex00.toml";

/// The reference's merge of two counters, and a wrong one.
const MAXIMUM: &str = "*mine = theirs.max(*mine)";
const SUM: &str = "*mine = mine.saturating_add(theirs.get())";

/// The end of `test_basic_tick`, and an end that also fails [`SUM`].
const LAST_ASSERTION: &str = "assert_eq!(clock.get(&node(\"node_a\")), 2);\n}";
const STRICTER: &str = "clock.merge(&clock.clone(), &node(\"b\"));
    assert_eq!(clock.get(&node(\"node_a\")), 2); }";

/// A file of the course, and two texts of which an edit puts one in place of the other.
const EDITS: [(&str, &str, &str); 11] = [
    (SPEC, LAST_ASSERTION, STRICTER),
    (
        SPEC,
        "\nfn test_merge() {",
        "\n// Lines\n// move.\nfn  test_merge() {",
    ),
    (
        SPEC,
        "\nfn test_caused() {",
        "\n#[test] fn test_caused () { VectorClock::new();",
    ),
    (
        SPEC,
        "/// R1: every tick",
        "fn unused(_: &VectorClock) {}\n\n/// R1:  every tick",
    ),
    (
        REFERENCE,
        "    pub fn tick(",
        "    /// One more line.\n    pub  fn tick(",
    ),
    (
        REFERENCE,
        "counter.saturating_add(1)",
        "counter.saturating_add(2 - 1)",
    ),
    (
        "templates/ex00/src/lib.rs",
        "    pub fn tick(",
        "    // A hint.\n    pub  fn tick(",
    ),
    (
        JUDGE,
        "forall(ticks_with(any_get()), matches_reference)",
        "forall(ticks_with(prop_oneof![any_merge(), any_get()]), matches_reference)",
    ),
    (
        RUBRIC,
        "'budget/compare-allocations' = 16",
        "'budget/compare-allocations' = 0",
    ),
    (
        "exercises/ex00/exercise.toml",
        "cpu_ms = 500",
        "cpu_ms = 600",
    ),
    (
        "rubrics/course.toml",
        "[late]\n",
        "[[lint]]\nid = 'format'\nrustfmt = true\npoints = 5\n\n[late] \n",
    ),
];

/// The number of edits in one history.
const STEPS: u64 = 6;

/// Replaces the text `from` by `to` in the file at `path` of `course`.
fn replace(course: &Path, path: &str, from: &str, to: &str) {
    let text = fs::read_to_string(course.join(path)).expect(path);
    assert_contains(&text, from);
    fs::write(course.join(path), text.replacen(from, to, 1)).expect(path);
}

/// Returns a site with the folders `right`, `wrong` and `broken`, which are versions of the reference.
fn write_work() -> Site {
    let site = Site::new();
    for (name, merge) in [("right", MAXIMUM), ("wrong", SUM), ("broken", "*mine = ()")] {
        let folder = site.path(&format!("{name}/ex00"));
        copy(&repository().join("reference/ex00"), &folder);
        replace(&folder, "src/clock.rs", MAXIMUM, merge);
    }
    site
}

/// Returns the scorecard of `work` without its times, and those times.
fn grade(site: &Site, work: &str, course: &Path, options: &str) -> (Value, Value) {
    let course = course.display();
    let format = "--format json --audience instructor";
    let outcome = site.run(&format!(
        "grade {work} ex00 --course {course} {format}{options}"
    ));

    let mut card = outcome.expect(0).json();
    let times = card["timing"].take()["exercises"]["ex00"]["checks"].take();
    (card, times)
}

#[test]
fn a_corrected_test_repeats_no_hidden_check() {
    let course = short_course::copy_ex00();
    let site = write_work();
    let (before, first_times) = grade(&site, "wrong", course.path(), " --no-cache");

    // The comment keeps an earlier run of this test from having cached the results.
    let corrected = format!("{STRICTER} // {}", course.path().display());
    replace(course.path(), SPEC, LAST_ASSERTION, &corrected);
    let (after, times) = grade(&site, "wrong", course.path(), "");

    assert!(after["mark"].as_f64() < before["mark"].as_f64(), "{after}");
    for id in [
        "hidden/tick_increments_only_its_node",
        "budget/merge-growth",
    ] {
        assert!(times[id]["wall_ms"].is_number(), "{times}");
        assert_eq!(times[id], first_times[id]);
    }
    assert_eq!(after, grade(&site, "wrong", course.path(), " --no-cache").0);
}

/// Returns the exit status and the lines of `verify`, without measurements and counts of cached results.
fn verify(site: &Site, course: &Path, options: &str) -> (i32, Vec<String>) {
    let outcome = site.run(&format!(
        "verify --quiet --course {}{options}",
        course.display()
    ));

    let mut lines = Vec::new();
    for line in outcome.stdout.lines() {
        let is_incidental = [
            "wrote ",
            "removed ",
            "measure",
            "changed since",
            "new tests",
        ];
        if !is_incidental.iter().any(|part| line.contains(part)) {
            let cached = line
                .rsplit_once("; ")
                .filter(|it| it.1.ends_with("the cache"));
            lines.push(cached.map_or(line, |it| it.0).to_owned());
        }
    }
    (outcome.code, lines)
}

#[test]
#[ignore = "builds several kits"]
fn reused_results_equal_new_ones_after_any_edits() {
    let site = write_work();
    let mutant = format!(
        "[[mutant]]\nname = 'sum'\nmistake = 'Adds.'\nfile = 'src/clock.rs'\nfind = '{MAXIMUM}'
        replace = '{SUM}'
        caught_by = ['spec/test_basic_tick', 'hidden/tick_increments_only_its_node']"
    );

    for seed in seeds(2) {
        let course = short_course::create(true);
        let course = course.path();
        fs::write(course.join("exercises/ex00/mutants.toml"), &mutant).expect("written");
        replace(
            course,
            RUBRIC,
            "'budget/merge-time' = 4",
            "'budget/merge-time' = 40",
        );
        replace(course, RUBRIC, "checks = [", "checks = ['spec/*', ");

        let mut history = Vec::new();
        for step in 0..=STEPS {
            for work in ["right", "wrong", "broken"] {
                let (reused, _) = grade(&site, work, course, "");
                let (new, _) = grade(&site, work, course, " --no-cache");
                assert_eq!(reused, new, "seed {seed}, {work}, after {history:?}");
            }
            let reused = verify(&site, course, "");
            assert_eq!(
                reused,
                verify(&site, course, " --no-cache"),
                "seed {seed}, {history:?}"
            );

            let draw = BuildHasherDefault::<DefaultHasher>::new().hash_one((seed, step));
            let index = draw as usize % EDITS.len();
            let (path, mut from, mut to) = EDITS[index];
            if history.iter().filter(|it| **it == index).count() % 2 == 1 {
                (from, to) = (to, from);
            }
            replace(course, path, from, to);
            history.push(index);
        }
    }
}
