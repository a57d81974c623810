//! Compares an exercise's public checks with what `cargo test` lists and runs on the reference.

use std::collections::BTreeSet;
use std::sync::Arc;

use moulinette_compile::kit::CargoTests;
use moulinette_compile::reference;
use moulinette_course::catalog::Package;
use moulinette_course::listing::{Listing, TargetKind};
use moulinette_engine::grade::Grader;
use moulinette_engine::run::RunError;
use moulinette_engine::run::result_cache::Key;
use moulinette_host::scheduler::Stage;
use moulinette_model::run_results::RunResults;
use moulinette_model::scope::Scope;

/// Runs `cargo test` on the reference, and returns a message for each way in which its tests differ
/// from the exercise's public checks. The reference must have passed all checks.
///
/// The result is cached only if there is no difference.
pub(super) async fn differences(
    grader: &Grader,
    package: &Package,
) -> Result<Vec<String>, RunError> {
    let sources = reference::sources(&grader.env.course, package);
    let results_key = grader.cache_key(package, &sources, &Scope::All).to_string();
    let key = Key::new(sources.digest(), &["cargo test", &results_key]);
    if let Some(cache) = &grader.cache
        && cache.get(key).is_some()
    {
        return Ok(Vec::new());
    }

    let cargo = run_cargo_test(grader, package.clone()).await?;
    let messages = compare(package, &cargo);

    if let Some(cache) = &grader.cache
        && messages.is_empty()
    {
        // The cache can only store `RunResults`. Empty ones serve as a sentinel, whose presence means
        // that no difference was found.
        let sentinel = RunResults::Graded {
            checks: Vec::new(),
            findings: Vec::new(),
        };
        cache.insert(key, &sentinel);
    }
    Ok(messages)
}

async fn run_cargo_test(grader: &Grader, package: Package) -> Result<CargoTests, RunError> {
    let env = Arc::clone(&grader.env);
    let job = move || env.kit.cargo_test(&env.course, &package, &env.toolchain);
    let queue = grader.env.scheduler.queue();
    Ok(queue.run_now(Stage::Kit, job).await?)
}

/// Describes the tests that fail under cargo, and those that only cargo or only the listing has.
/// The listing is the exercise's `tests.lock`, which names the tests that the grader runs.
fn compare(package: &Package, cargo: &CargoTests) -> Vec<String> {
    // Cargo failed although no test did, for example because the build failed.
    if let Some(log) = &cargo.error
        && cargo.failed.is_empty()
    {
        return vec![format!("`cargo test` fails:\n{log}")];
    }
    let mut messages = Vec::new();
    for name in &cargo.failed {
        messages.push(format!(
            "`{name}` passes here, but fails under `cargo test`"
        ));
    }

    let mut listed_tests = BTreeSet::new();
    let mut listed_doctests = 0;
    for (index, program) in package.suite.listing.programs.iter().enumerate() {
        if program.kind == TargetKind::Doc {
            listed_doctests += program.examples.len();
        } else if !cargo.uncompiled.contains(&index) {
            listed_tests.extend(&program.tests);
        }
    }

    let path = Listing::path(&package.exercise.id);
    let cargo_tests: BTreeSet<_> = cargo.tests.iter().collect();
    for name in cargo_tests.difference(&listed_tests) {
        messages.push(format!(
            "`cargo test` runs `{name}`, which `{path}` lacks, so it is not graded"
        ));
    }
    for name in listed_tests.difference(&cargo_tests) {
        messages.push(format!(
            "`{path}` lists `{name}`, which `cargo test` does not run"
        ));
    }

    // Cargo's names of doctests hold line numbers and ours do not, so only the counts can agree.
    if listed_doctests != cargo.doctests.len() {
        let names = cargo.doctests.join(", ");
        messages.push(format!(
            "`{path}` lists {listed_doctests} doctests, but `cargo test` has these: {names}"
        ));
    }
    messages
}
