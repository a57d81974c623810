//! Finds the tests of one exercise in the folder that `--tests` names.

use std::collections::BTreeMap;
use std::path::Path;

use super::crates::{self, Crate, Pair};
use super::differences::{host_cfg, rust_texts};
use super::{AdoptError, Files};
use moulinette_course::source_edit::{Patch, patch};
use moulinette_submission::modules::{self, Module};

/// Returns the files for the reference's `tests/`, by path in the crate.
///
/// The tests are in a crate, a folder or a file that is named like the exercise. If the starter is
/// the whole of `--starters`, they may also be directly in `root`.
pub(super) fn read(root: &Path, pair: &Pair) -> Result<Files, AdoptError> {
    let names = [&pair.starter, &pair.solution].into_iter().flat_map(|one| {
        let last = one.folder.rsplit('/').next().unwrap_or_default();
        [one.package.name.as_str(), &one.folder, last]
    });
    let mut names: Vec<&str> = names.collect();
    // Package names can repeat, so the whole path comes first.
    names.sort_by_key(|name| (name.is_empty(), *name != pair.starter.folder));
    let named = names
        .iter()
        .flat_map(|name| [root.join(name), root.join(format!("{name}.rs"))]);
    let mut places = pair
        .tests
        .iter()
        .map(|tests| tests.dir.clone())
        .chain(named);
    let Some(place) = places.find(|place| place.exists()) else {
        let (root, name) = (root.display(), pair.starter.label());
        return Err(AdoptError::Input(format!(
            "`{root}` has no tests named `{name}`"
        )));
    };
    let files = if place.is_file() {
        let name = place
            .file_name()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned();
        Files::from([(name, fs_err::read(&place)?)])
    } else if place.join("Cargo.toml").exists() || place.join("tests").is_dir() {
        crates::read_files(&place.join("tests"), |_| false)?
    } else {
        crates::read_files(&place, |_| false)?
    };
    Ok(files
        .into_iter()
        .map(|(path, bytes)| (format!("tests/{path}"), bytes))
        .collect())
}

/// Gives `reference` the unit tests of the crate `tests` in place of its own, if that has any.
/// Returns the kinds of tests that it has in `src/`, as `[tests]` names them.
pub(super) fn take_unit_tests(
    tests: &Crate,
    reference: &mut Files,
) -> Result<Vec<&'static str>, AdoptError> {
    let (given, own, cfg) = (
        rust_texts(&tests.files()?),
        rust_texts(reference),
        host_cfg(),
    );
    let test_items = |module: &Module| {
        Vec::from_iter(
            module
                .items
                .iter()
                .filter(|it| it.is_test)
                .map(|it| it.bytes.clone()),
        )
    };
    let (mut patches, mut has_tests) = (BTreeMap::<String, Vec<Patch>>::new(), false);
    let mut added = Files::new();
    for root in tests.roots() {
        let (theirs, ours) = (
            modules::read(&given, &root, &cfg),
            modules::read(&own, &root, &cfg),
        );
        let mut code = BTreeMap::new();
        for module in &theirs {
            let text = &given[&module.file];
            if !module.is_test {
                code.insert(
                    &module.path,
                    Vec::from_iter(test_items(module).into_iter().map(|at| &text[at])),
                );
            } else if theirs
                .iter()
                .all(|other| other.is_test || other.file != module.file)
            {
                added.insert(module.file.clone(), text.clone().into_bytes());
            }
        }
        has_tests |= code.values().any(|items| !items.is_empty());
        for module in ours.iter().filter(|module| !module.is_test) {
            let (old, new) = (
                test_items(module),
                code.remove(&module.path).unwrap_or_default(),
            );
            if old
                .iter()
                .map(|at| &own[&module.file][at.clone()])
                .ne(new.iter().copied())
            {
                let patches = patches.entry(module.file.clone()).or_default();
                patches.extend(old.into_iter().map(|at| (at, String::new())));
                patches.push((
                    module.body.end..module.body.end,
                    format!("\n{}\n", new.join("\n\n")),
                ));
            }
        }
        if let Some((path, _)) = code.iter().find(|(_, items)| !items.is_empty()) {
            let problem = format!(
                "the solution lacks the module `crate::{path}` of `{root}`, which has unit tests"
            );
            return Err(AdoptError::Input(problem));
        }
    }
    let mut kinds = Vec::new();
    if has_tests {
        reference.extend(added);
        reference.extend(
            patches
                .into_iter()
                .map(|(file, edits)| (file.clone(), patch(&own[&file], edits).into_bytes())),
        );
        kinds.push("unit");
    }
    // Doctests cannot be moved, so those of the solution stand in.
    let has_examples =
        |(path, text): (&String, &String)| path.starts_with("src/") && text.contains("```");
    kinds.extend(given.iter().any(has_examples).then_some("doc"));
    Ok(kinds)
}
