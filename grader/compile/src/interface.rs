//! Finds the public items whose type a student has replaced with a type of their own.
//!
//! A function that should return `u32` can return a type that equals every number, and so pass any
//! test. Such a type can *decide* a test. The compiler finds these items in a *probe*: a crate that
//! uses each item of the submission as the starter declares it, and requires the result to have the
//! starter's type. Aliases, macros and re-exports therefore hide nothing.
//!
//! The result is a note for the instructor. A note never changes a verdict.

use std::collections::BTreeSet;

use crate::context::Context;
use crate::reference;
use crate::rustc::{BuildError, Builder, Crates};
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::verdict::{CHANGED_SIGNATURE, Finding, FindingKind};
use moulinette_submission::sources::words;

mod declarations;
mod mirror;
mod probe;

use mirror::Mirror;
use probe::{Mismatch, Probe};

/// The name under which a probe imports the submission's library.
const SUBMISSION: &str = "moulinette_submission";

/// The traits through which assertions such as `assert_eq!` compare or negate a value. A student's
/// type that implements such a trait can decide whether an assertion holds, even if a signature
/// hides the type behind `impl` or `dyn`.
const DECIDING_TRAITS: [&str; 3] = ["PartialEq", "PartialOrd", "Not"];

/// Returns a note for each public item whose type the student has changed in a way that could cheat
/// a test, such as a return type that equals every number. `crates` holds the submission's compiled
/// library.
///
/// An item is compared with the starter's item, or with the reference's if the starter lacks the
/// item. Items that no test names are left out. So are the [`changed_signatures`], the items whose
/// type already differs between the starter and the reference.
pub(crate) fn compare(
    context: &Context,
    builder: &Builder<'_>,
    crates: &Crates,
) -> Result<Vec<Finding>, BuildError> {
    let course = &context.env.course;
    let package = &context.package;

    // A mirror lists the public items of the starter or of the reference, with their types.
    let mirrors = Mirrors::read(course, package);

    // A handout has no reference to compare the starter with, so it lists the changed signatures.
    let published = course
        .handout()
        .and_then(|handout| handout.index.exercises.get(&package.exercise.id));
    let changed = match published {
        Some(published) => published.changed_signatures.clone(),
        None => mirrors.changed_signatures(),
    };

    // A probe is a crate that compiles only if the submission's items have the expected types. One
    // probe has the starter's items, and another has the items that only the reference has.
    let test_words = test_words(package);
    let crate_name = &package.suite.crate_name;
    let starter_probe = Probe::new(&mirrors.starter, crate_name, |item| {
        test_words.contains(&item.search_word) && !changed.contains(&item.name)
    });
    let reference_probe = Probe::new(&mirrors.reference, crate_name, |item| {
        test_words.contains(&item.search_word) && !mirrors.starter.declares(&item.name)
    });

    let mut notes = run_probe(builder, crates, &starter_probe)?;
    notes.extend(run_probe(builder, crates, &reference_probe)?);
    Ok(notes)
}

/// Returns the names of the items whose type differs between the starter and the reference.
/// Students are expected to change the types of these items.
pub fn changed_signatures(course: &Course, package: &Package) -> BTreeSet<String> {
    Mirrors::read(course, package).changed_signatures()
}

/// The public items of an exercise's starter and of its reference.
struct Mirrors {
    starter: Mirror,
    reference: Mirror,
}

impl Mirrors {
    fn read(course: &Course, package: &Package) -> Self {
        Self {
            starter: Mirror::read(&reference::starter(course, package), &package.suite),
            reference: Mirror::read(&reference::sources(course, package), &package.suite),
        }
    }

    fn changed_signatures(&self) -> BTreeSet<String> {
        let mut changed = BTreeSet::new();
        for item in self.starter.items() {
            let is_kept = self
                .reference
                .items()
                .any(|other| other.name == item.name && other.expected == item.expected);
            if self.reference.declares(&item.name) && !is_kept {
                changed.insert(item.name.clone());
            }
        }
        changed
    }
}

/// Returns every word in the source code of the exercise's tests.
fn test_words(package: &Package) -> BTreeSet<String> {
    let suite = &package.suite;

    // The listing holds the code of the unit tests and the doctests.
    let mut found: BTreeSet<String> = words(&suite.listing.to_toml()).map(str::to_owned).collect();
    for (path, bytes) in &suite.files {
        if path.ends_with(".rs") {
            found.extend(words(&String::from_utf8_lossy(bytes)).map(str::to_owned));
        }
    }
    found
}

/// Compiles `probe`, a crate that compares the types of the submission's public items with the
/// expected types. Returns a note for each item whose changed type could cheat a test, as a type
/// that equals every number would.
///
/// `crates` holds the submission's compiled library.
fn run_probe(
    builder: &Builder<'_>,
    crates: &Crates,
    probe: &Probe<'_>,
) -> Result<Vec<Finding>, BuildError> {
    if probe.is_empty() {
        return Ok(Vec::new());
    }

    // The result is `None` if the compiler stopped before it had compared the types.
    let find_mismatches = |decoys: &BTreeSet<&str>| -> Result<_, BuildError> {
        let messages = builder.check_probe(&probe.source(decoys), crates)?;
        Ok(probe.mismatches(&messages))
    };

    // A comparison that the compiler cannot make says nothing about the student.
    let mismatches = find_mismatches(&BTreeSet::new())?.unwrap_or_default();
    if mismatches.is_empty() {
        return Ok(Vec::new());
    }

    // The compiler prints a type without its path if no other type has that name. So declare a
    // second type, a decoy, with each name in the mismatches, and compile again. The compiler then
    // prints full paths, which show the crate of each type.
    let mut decoys = BTreeSet::new();
    for mismatch in &mismatches {
        decoys.extend(words(&mismatch.found));
        decoys.extend(words(&mismatch.expected));
    }
    let with_paths = find_mismatches(&decoys)?.unwrap_or_default();

    let rebuilt = builder.kit.rebuilt.iter().filter(|it| it.given.is_none());
    let mut own_crates = Vec::from_iter(rebuilt.map(|it| it.library.name.as_str()));
    own_crates.push(&builder.suite.crate_name);

    // An item may be compared in several ways, but gets only one note.
    let mut noted = BTreeSet::new();
    let mut notes = Vec::new();
    for (mismatch, with_full_paths) in mismatches.iter().zip(&with_paths) {
        if can_defeat_assertions(with_full_paths, &own_crates) && noted.insert(&mismatch.item) {
            notes.push(note(msg!(
                "signature-own-type",
                item = mismatch.item.as_str(),
                found = mismatch.found.as_str(),
                expected = mismatch.expected.as_str()
            )));
        }
    }
    Ok(notes)
}

/// Returns whether the student's type in `mismatch` could make an assertion pass whatever the
/// value, as a type that equals every number would.
///
/// That is so if the student's type mentions a type of the `own_crates`, or one of the
/// [`DECIDING_TRAITS`], more often than the expected type does. Both types must be written with
/// whole paths.
fn can_defeat_assertions(mismatch: &Mismatch, own_crates: &[&str]) -> bool {
    let count = |text: &str, path: &str| paths(text).filter(|other| *other == path).count();

    paths(&mismatch.found).any(|path| {
        let is_own = path
            .split_once("::")
            .is_some_and(|(first, _)| own_crates.contains(&first));
        let is_deciding = DECIDING_TRAITS.contains(&path.rsplit("::").next().unwrap_or(path));
        let is_added = count(&mismatch.found, path) > count(&mismatch.expected, path);
        (is_own || is_deciding) && is_added
    })
}

/// Splits a type into its paths: `a::B<u8>` has `a::B` and `u8`.
fn paths(text: &str) -> impl Iterator<Item = &str> {
    text.split(|c: char| !c.is_alphanumeric() && c != '_' && c != ':')
}

fn note(message: Message) -> Finding {
    Finding {
        kind: FindingKind::Files,
        rule: CHANGED_SIGNATURE.to_owned(),
        file: String::new(),
        line: 0,
        column: 0,
        message,
        reached_from: Vec::new(),
    }
}
