//! A missing item costs only the checks that need it.
//!
//! Public items of the references (exports, methods, variants, fields, derives) are removed one at
//! a time, and the result is graded in process. Budgets are skipped by default.

use std::collections::{BTreeMap, BTreeSet};
use std::env;
use std::sync::Arc;

use moulinette_authoring::verify::score_results;
use moulinette_course::catalog::{Catalog, Package};
use moulinette_engine::grade::Grader;
use moulinette_host::scheduler::block_on;
use moulinette_model::ids::CheckKind;
use moulinette_model::run_results::{CheckRecord, RunResults};
use moulinette_model::scope::Scope;
use moulinette_model::verdict::Verdict;
use moulinette_submission::load::Sources;

use self::items::{Files, Lack, Way};
use self::mentions::Mentions;
use crate::support::{each, in_process};

mod items;
mod mentions;

/// The approximate number of check runs per exercise, by default.
const RUNS: usize = 120;
/// By default, one in this many exercises is tested.
const STEP: usize = 3;
/// The environment variable that selects items to remove by a substring of their title.
const CHOICE: &str = "MOULINETTE_TESTS_WITHOUT";

/// An in-process grader and its course.
struct Bench {
    grader: Grader,
    catalog: Catalog,
}

impl Bench {
    fn new() -> Self {
        let grader = in_process::grader(Arc::new(in_process::sandbox()));
        Self {
            catalog: Catalog::read_with_extensions(&grader.env.course, &[])
                .expect("the course is valid"),
            grader,
        }
    }

    fn package(&self, exercise: &str) -> &Package {
        let id = exercise.parse().expect("it is a name of an exercise");
        self.catalog.packages.get(&id).expect("the course has it")
    }

    /// Runs the public and hidden checks, and also the budgets if [`CHOICE`] is set.
    fn run_checks(&self, package: &Package, files: Files) -> RunResults {
        let sources = Sources {
            files,
            ..Sources::default()
        };
        let scope = if is_chosen() {
            Scope::All
        } else {
            Scope::WithoutBudgets
        };
        block_on(self.grader.check(package, sources, &scope)).expect("the harness does not fail")
    }

    /// Grades the reference without an item. Returns `None` if it then no longer compiles.
    fn without<'l>(&self, package: &Package, files: &Files, lack: &'l Lack) -> Option<Reduced<'l>> {
        let reduced = |way| match self.run_checks(package, items::without(files, way)) {
            RunResults::Graded { checks, .. } => Some(Reduced { way, checks }),
            RunResults::BuildFailed { .. } => None,
            other => panic!("{} leads to {other:?}", lack.title),
        };
        lack.ways.iter().find_map(reduced)
    }

    fn reference(&self, package: &Package) -> Files {
        let root = format!("reference/{}/", package.exercise.id);
        let files = self
            .grader
            .env
            .course
            .below(&root)
            .filter_map(|(path, bytes)| {
                let path = path.strip_prefix(&root)?;
                (path.starts_with("src/") && path.ends_with(".rs"))
                    .then(|| (path.to_owned(), String::from_utf8_lossy(bytes).into_owned()))
            });
        files.collect()
    }

    /// Returns the identifiers that each check can reach.
    fn names(&self, package: &Package) -> BTreeMap<String, BTreeSet<String>> {
        let folder = format!("exercises/{}", package.exercise.id);
        let text = |path: &str| {
            self.grader
                .env
                .course
                .text(path)
                .expect("the exercise has it")
                .into_owned()
        };
        let public = text(&format!("{folder}/spec.rs"));
        let mut hidden = vec![
            text(&format!("{folder}/driver.rs")),
            text(&format!("{folder}/judge.rs")),
        ];
        for modules in [format!("{folder}/driver"), format!("{folder}/judge")] {
            hidden.extend(
                self.grader
                    .env
                    .course
                    .below(&modules)
                    .map(|(path, _)| text(path)),
            );
        }
        let work = package.workload.iter().map(String::as_str);
        let public = Mentions::of([public.as_str()]);
        let work = Mentions::of(work);
        let hidden = Mentions::of(hidden.iter().map(String::as_str));
        let reach = |check: &moulinette_model::check::CheckInfo| match check.id.kind() {
            CheckKind::Spec => public.reach([check.id.name()]),
            // Every script starts with `Driver::default`.
            CheckKind::Hidden => hidden.reach([check.id.name(), "default"]),
            CheckKind::Budget => {
                let mut budgets = package.exercise.budgets.iter();
                let budget = budgets.find(|budget| budget.id == check.id.name());
                work.reach(budget.map(|budget| budget.workload.as_str()))
            }
            CheckKind::Case | CheckKind::Lint => unreachable!("the built-in course has none"),
        };
        package
            .checks
            .iter()
            .map(|check| (check.id.to_string(), reach(check)))
            .collect()
    }
}

/// The results of a reference with one item removed.
struct Reduced<'l> {
    /// The edit that removed it.
    way: &'l Way,
    /// The check results.
    checks: Vec<CheckRecord>,
}

impl Reduced<'_> {
    /// Returns the IDs of the checks that did not pass.
    fn lost(&self) -> Vec<String> {
        let lost = self
            .checks
            .iter()
            .filter(|check| check.verdict != Verdict::Passed);
        lost.map(|check| check.id.to_string()).collect()
    }

    /// Describes each unexpected result, given the identifiers that each check can reach.
    fn problems(&self, names: &BTreeMap<String, BTreeSet<String>>) -> Vec<String> {
        let mut found: Vec<String> = self
            .checks
            .iter()
            .filter_map(|check| self.problem(check, names))
            .collect();
        if self.way.names.is_empty() && self.lost().len() == self.checks.len() {
            found.push("nothing is left".to_owned());
        }
        found
    }

    fn problem(
        &self,
        check: &CheckRecord,
        names: &BTreeMap<String, BTreeSet<String>>,
    ) -> Option<String> {
        let id = check.id.to_string();
        match check.verdict {
            // An inconclusive budget is unrelated to the missing item.
            Verdict::Passed | Verdict::Inconclusive => None,
            Verdict::NotCompiled | Verdict::Unwritten if check.detail.trim().is_empty() => {
                Some(format!("{id} is not compiled and does not say why"))
            }
            Verdict::NotCompiled | Verdict::Unwritten => {
                let needed = self.way.names.is_empty()
                    || self.way.names.iter().any(|name| names[&id].contains(name));
                (!needed).then(|| format!("{id} failed without using the item: {}", check.detail))
            }
            other => Some(format!("{id} is {other}: {}", check.detail)),
        }
    }
}

#[test]
#[ignore = "builds many kits"]
fn a_missing_public_item_costs_only_the_checks_that_need_it() {
    let bench = Bench::new();
    let mut problems = Vec::new();
    let mut tried = 0;
    let mut removed = 0;
    let step = if is_chosen() { 1 } else { STEP };
    for (id, package) in bench.catalog.packages.iter().step_by(step) {
        let files = bench.reference(package);
        let mut lacks = items::public(&files, &package.exercise.entry);
        lacks
            .iter_mut()
            .for_each(|lack| lack.title = format!("{id} without {}", lack.title));
        let lacks = chosen(lacks, package.checks.len());
        let names = bench.names(package);
        let outcomes = each(&lacks, |lack| bench.without(package, &files, lack));
        for (lack, reduced) in lacks.iter().zip(&outcomes) {
            let costs = reduced
                .as_ref()
                .map_or("cannot be missed alone".to_owned(), |reduced| {
                    reduced.lost().join(" ")
                });
            println!("{}: {costs}", lack.title);
            let found = reduced.iter().flat_map(|reduced| reduced.problems(&names));
            problems.extend(found.map(|text| format!("{}: {text}", lack.title)));
        }
        removed += outcomes.iter().flatten().count();
        tried += lacks.len();
    }

    // The sample of one exercise is too small for this comparison.
    assert!(
        removed * 2 >= tried,
        "only {removed} of {tried} items can be removed individually"
    );
    assert!(problems.is_empty(), "{}", problems.join("\n"));
}

#[test]
fn unfinished_side_function_never_caps() {
    const SIGNATURE: &str = "pub fn to_bytes(&self) -> Vec<u8> {";
    const OWN_CHECK: &str = "hidden/encoding_preserves_the_causal_order";

    let bench = Bench::new();
    let package = bench.package("ex00");
    let own_check = OWN_CHECK.parse().expect("it is an ID");

    for (body, expected) in [
        (None, Verdict::Unwritten),
        (Some("todo!()"), Verdict::Unwritten),
        (
            Some("if self.counters.len() > 1 { todo!() } self.encode()"),
            Verdict::Failed,
        ),
        (Some("Vec::new()"), Verdict::Failed),
        (Some("panic!(\"not yet implemented\")"), Verdict::Failed),
    ] {
        let function = body.map_or_else(String::new, |body| format!("{SIGNATURE} {body} }}"));
        let mut files = bench.reference(package);
        let clock = files.get_mut("src/clock.rs").expect("the reference has it");
        *clock = clock.replace(
            SIGNATURE,
            &format!("{function} fn encode(&self) -> Vec<u8> {{"),
        );

        let results = bench.run_checks(package, files);

        let score = score_results(package, &bench.catalog.rules, &results);
        let check = score.checks.iter().find(|check| check.id == own_check);
        assert_eq!(check.map(|check| check.verdict), Some(expected), "{body:?}");
        assert_eq!(score.cap, None, "{body:?}");
    }
}

/// Returns whether the environment selects the items.
fn is_chosen() -> bool {
    env::var_os(CHOICE).is_some()
}

/// Returns an evenly spaced sample of the items, or those that [`CHOICE`] selects. The value
/// `without` selects all.
fn chosen(all: Vec<Lack>, checks: usize) -> Vec<Lack> {
    if let Ok(part) = env::var(CHOICE) {
        return all
            .into_iter()
            .filter(|lack| lack.title.contains(&part))
            .collect();
    }
    let step = (all.len() * checks).div_ceil(RUNS).max(1);
    all.into_iter().step_by(step).collect()
}

#[test]
#[ignore = "builds the kit of ex01"]
fn a_missing_item_costs_exactly_these_checks() {
    let expected: &[(&str, &str, &[&str])] = &[
        (
            "ex00",
            "clock.rs: VectorClock::known_nodes",
            &[
                "spec/test_known_nodes",
                "hidden/known_nodes_lists_the_nodes_that_ticked",
                "hidden/known_nodes_includes_merged_nodes",
            ],
        ),
        (
            "ex00",
            "event.rs: TimestampedEvent::caused",
            &[
                "spec/test_caused",
                "hidden/caused_agrees_with_the_event_clocks",
            ],
        ),
        (
            "ex01",
            "ring.rs: ConsistentHashRing::nodes",
            &[
                "spec/test_membership",
                "hidden/nodes_lists_the_current_members",
            ],
        ),
        (
            "ex01",
            "distribution.rs: DistributionStats.coefficient_of_variation",
            &[
                "spec/test_distribution_stats",
                "hidden/statistics_handle_unusual_samples_and_rings",
                "hidden/coefficient_of_variation_matches_the_key_counts",
            ],
        ),
    ];
    let bench = Bench::new();
    for (exercise, title, expected) in expected {
        let package = bench.package(exercise);
        let files = bench.reference(package);
        let lacks = items::public(&files, &package.exercise.entry);
        let lack = lacks.iter().find(|lack| lack.title == *title);
        let lack = lack.unwrap_or_else(|| panic!("the reference of {exercise} has no `{title}`"));
        let reduced = bench
            .without(package, &files, lack)
            .expect("the reference compiles without the item");
        assert_eq!(reduced.lost(), *expected, "{exercise} without {title}");
    }
}
