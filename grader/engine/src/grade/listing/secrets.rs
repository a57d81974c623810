//! Finds the tests that need a file below a folder named `secret`, `hidden` or `private`.
//!
//! Students never get such a file, so these tests become secret. They move into a record of their
//! own in the listing, whose program is built and run with the secret files.

use std::collections::BTreeSet;

use crate::run::reads::{self, Question};
use crate::run::{RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::includes::Built;
use moulinette_course::catalog::Package;
use moulinette_course::file_path::{is_in_secret_folder, join};
use moulinette_course::rust::module_files::other_module_file;
use moulinette_course::suite::Test;
use moulinette_course::suite::extracted::Example;
use moulinette_course::suite::listing::{Listed, Listing};

/// Marks the public tests of `listing` that need a file in a secret folder. `context` has a check
/// for each test, and `built` has their programs. `readable` has the secret files that tests read
/// at run time. Files that only the solution opens do not make a test secret.
///
/// Returns whether there is such a test.
pub(super) async fn separate(
    context: &Context,
    built: &Built,
    readable: &BTreeSet<String>,
    listing: &mut Listing,
) -> Result<bool, RunError> {
    let suite = &context.package.suite;

    let mut has_changed = false;
    for (index, listed) in suite.listing.programs.iter().enumerate() {
        if suite.is_secret(listed) {
            continue;
        }

        // A program that is compiled from a secret file does not build without it.
        if is_compiled_from_secret(context, built, index) {
            listing.programs[index].needs_secrets = true;
            has_changed = true;
            continue;
        }

        let mut needing = Vec::new();
        for test in suite.tests.iter().filter(|it| it.program == Some(index)) {
            let mut examples = listed.examples.iter().filter(|it| it.test == test.name);
            let is_copied = examples.any(|it| is_example_from_secret(&context.package, it));
            if is_copied || depends_on(context, built, test, readable).await? {
                needing.push(test.name.clone());
            }
        }
        if needing.is_empty() {
            continue;
        }

        has_changed = true;
        if needing.len() == listed.tests.len() {
            listing.programs[index].needs_secrets = true;
        } else {
            let secret = split_off(&mut listing.programs[index], &needing);
            listing.programs.push(secret);
        }
    }
    Ok(has_changed)
}

/// Returns whether `listing` has a copy of test code from a file in a secret folder. Unit tests and
/// doctests are copied out of the solution's files, so no observation shows that.
pub(super) fn has_copied_secrets(package: &Package, listing: &Listing) -> bool {
    listing.programs.iter().any(|listed| {
        let mut examples = listed.examples.iter();
        has_unit_tests_from_secret(package, listed)
            || examples.any(|example| is_example_from_secret(package, example))
    })
}

fn has_unit_tests_from_secret(package: &Package, listed: &Listed) -> bool {
    let tests = &listed.unit_tests;
    let of_items = tests.items.iter().map(|item| &item.file);
    let mut files = of_items
        .chain(tests.modules.keys())
        .chain(tests.included.keys());
    files.any(|path| is_secret_file(package, path))
}

fn is_example_from_secret(package: &Package, example: &Example) -> bool {
    // The name starts with a path such as `src/../hidden/examples.md`. For documentation that is
    // joined from several files, that is the path of the module.
    let file = example.rustdoc_name.split(" - ").next().unwrap_or_default();
    if is_secret_file(package, &join("", file)) {
        return true;
    }

    let suite = &package.suite;
    let documents = suite
        .in_secret_folders
        .iter()
        .filter(|it| it.ends_with(".md"));
    let mut texts = documents.filter_map(|path| suite.files.get(path));
    texts.any(|markdown| example.is_in_markdown(markdown))
}

/// Returns whether students must not get the reference's file at `path` because of its folder.
fn is_secret_file(package: &Package, path: &str) -> bool {
    let is_module = path.starts_with("src/") && path.ends_with(".rs");
    if !is_module {
        return package.suite.in_secret_folders.contains(path);
    }

    // The solution may have moved `hidden.rs` to `hidden/mod.rs`.
    let starter = &package.exercise.starter.files;
    let has_moved = other_module_file(path).is_some_and(|other| starter.contains_key(&other));
    is_in_secret_folder(path) && !starter.contains_key(path) && !has_moved
}

/// Returns whether the test code of the program at `index` of the listing includes a file in a
/// secret folder.
fn is_compiled_from_secret(context: &Context, built: &Built, index: usize) -> bool {
    let package = &context.package;
    let suite = &package.suite;

    let mut compiled = built.files_by_program.get(&index).into_iter().flatten();
    has_unit_tests_from_secret(package, &suite.listing.programs[index])
        || compiled.any(|path| {
            suite.in_secret_folders.contains(path) && !built.solution.files.contains(path)
        })
}

/// Runs `test` on the reference, and returns whether it reads one of the `files` or fails without
/// one.
async fn depends_on(
    context: &Context,
    built: &Built,
    test: &Test,
    files: &BTreeSet<String>,
) -> Result<bool, RunError> {
    // A skipped test may never end.
    if files.is_empty() || context.package.exercise.tests.skip.contains_key(&test.id) {
        return Ok(false);
    }

    let question = Question {
        tests: vec![test.id.clone()],
        files: files.clone(),
        named_in_code: files.clone(),
    };
    let reads = reads::observe(context, &built.programs, &RunOptions::default(), question).await?;
    Ok(!reads.files.is_empty())
}

/// Removes the tests with these `names` from `listed`, and returns a secret record for them.
fn split_off(listed: &mut Listed, names: &[String]) -> Listed {
    let mut secret = Listed {
        needs_secrets: true,
        ..listed.clone()
    };

    for record in [&mut secret, listed] {
        let is_secret = record.needs_secrets;
        let belongs = |name: &String| names.contains(name) == is_secret;
        record.tests.retain(belongs);
        record.ignored.retain(belongs);
        record.examples.retain(|example| belongs(&example.test));
    }
    secret
}
