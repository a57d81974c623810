//! Finds the tests that need a file below a folder named `secret`, `hidden` or `private`.
//!
//! Students never get such a file, so these tests become secret. They move into a record of their
//! own in the listing, whose program is built and run with the secret files.

use std::collections::BTreeSet;

use crate::run::reads::{self, Question};
use crate::run::{RunError, RunOptions};
use moulinette_compile::context::Context;
use moulinette_compile::includes::Built;
use moulinette_course::file_path::is_in_secret_folder;
use moulinette_course::listing::{Listed, Listing};
use moulinette_course::suite::Test;

/// Marks the public tests of `listing` that need a file in a secret folder. `context` has a check
/// for each test, and `built` has their programs. Of the files that are read while a test runs,
/// only those in `readable` count; the solution opens the others of its own accord.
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
            if depends_on(context, built, test, readable).await? {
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

/// Returns whether the test code of the program at `index` of the listing includes a file in a
/// secret folder.
fn is_compiled_from_secret(context: &Context, built: &Built, index: usize) -> bool {
    let package = &context.package;
    let suite = &package.suite;

    let mut unit_test_files = suite.listing.programs[index].unit_tests.modules.keys();
    let has_secret_module = unit_test_files.any(|path| {
        is_in_secret_folder(path) && !package.exercise.starter.files.contains_key(path)
    });

    let mut compiled = built.files_by_program.get(&index).into_iter().flatten();
    has_secret_module
        || compiled.any(|path| suite.guarded.contains(path) && !built.solution.files.contains(path))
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
    if context.package.exercise.tests.skip.contains_key(&test.id) {
        return Ok(false);
    }

    let question = Question {
        tests: vec![test.id.clone()],
        files: files.clone(),
        named: files.clone(),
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
