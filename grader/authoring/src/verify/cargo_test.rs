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

/// Returns a message for each difference. The reference must have passed all checks.
pub(super) async fn differences(
    grader: &Grader,
    package: &Package,
) -> Result<Vec<String>, RunError> {
    let sources = reference::sources(&grader.env.course, package);
    let results = grader.cache_key(package, &sources, &Scope::All).to_string();
    let key = Key::new(sources.digest(), &["cargo test", &results]);
    if grader
        .cache
        .as_ref()
        .is_some_and(|cache| cache.get(key).is_some())
    {
        return Ok(Vec::new());
    }
    let (env, own) = (Arc::clone(&grader.env), package.clone());
    let run = move || env.kit.cargo_test(&env.course, &own, &env.toolchain);
    let found = compare(
        package,
        &grader
            .env
            .scheduler
            .queue()
            .run_now(Stage::Kit, run)
            .await?,
    );
    if let Some(cache) = grader.cache.as_ref().filter(|_| found.is_empty()) {
        let (checks, findings) = Default::default();
        cache.insert(key, &RunResults::Graded { checks, findings });
    }
    Ok(found)
}

fn compare(package: &Package, cargo: &CargoTests) -> Vec<String> {
    let mut found = Vec::from_iter(
        cargo
            .failed
            .iter()
            .map(|name| format!("`{name}` passes here, but fails under `cargo test`")),
    );
    if let Some(log) = cargo.error.as_ref().filter(|_| found.is_empty()) {
        return vec![format!("`cargo test` fails:\n{log}")];
    }
    let programs = package.suite.listing.programs.iter();
    let (doctests, others): (Vec<_>, Vec<_>) =
        programs.partition(|listed| listed.kind == TargetKind::Doc);
    let ours: BTreeSet<_> = others.iter().flat_map(|listed| &listed.tests).collect();
    let theirs: BTreeSet<_> = cargo.tests.iter().collect();
    let path = Listing::path(&package.exercise.id);
    found.extend(theirs.difference(&ours).map(|name| {
        format!("`cargo test` runs `{name}`, which `{path}` lacks, so it is not graded")
    }));
    found.extend(
        ours.difference(&theirs)
            .map(|name| format!("`{path}` lists `{name}`, which `cargo test` does not run")),
    );
    // The names of doctests hold line numbers, so the checks have others.
    let count: usize = doctests.iter().map(|listed| listed.examples.len()).sum();
    if count != cargo.doctests.len() {
        let names = cargo.doctests.join(", ");
        found.push(format!(
            "`{path}` lists {count} doctests, but `cargo test` has these: {names}"
        ));
    }
    found
}
