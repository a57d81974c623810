//! Finds the targets and default features of a reference's package by cargo's rules.

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::io;
use std::path::Path;

use cargo_toml::{AbstractFilesystem, Manifest, Product};

use super::{SPEC, Suite, Target, TargetKind};
use crate::Course;
use crate::diagnostic::Diagnostic;
use moulinette_model::exercise::{Exercise, TestKind};

/// The files of a package by relative path.
struct Files<'a>(&'a BTreeMap<&'a str, &'a [u8]>);

impl AbstractFilesystem for Files<'_> {
    fn file_names_in(&self, folder: &str) -> io::Result<HashSet<Box<str>>> {
        let below = self.0.keys().filter_map(|path| match folder {
            "" | "." => Some(*path),
            _ => path.strip_prefix(folder)?.strip_prefix('/'),
        });
        Ok(below
            .filter_map(|path| path.split('/').next())
            .map(Box::from)
            .collect())
    }
}

/// Returns a suite with the names, features and targets of the package that consists of `files`.
pub(super) fn read(
    course: &Course,
    exercise: &Exercise,
    files: &BTreeMap<&str, &[u8]>,
) -> Result<Suite, Diagnostic> {
    let file = course.label(&format!("reference/{}/Cargo.toml", exercise.id));
    let wrong = |message: String, remedy: &str| Diagnostic::about(file.clone(), message, remedy);
    let manifest =
        parse(course, files).map_err(|error| wrong(error.to_string(), "correct the manifest"))?;
    let Some(package) = &manifest.package else {
        return Err(wrong(
            "it has no `[package]`".to_owned(),
            "make the reference a single crate",
        ));
    };
    // cargo_toml takes a missing `test` for `true`, which is not cargo's default for these.
    let raw: toml::Table = toml::from_slice(files["Cargo.toml"]).unwrap_or_default();
    let others = ["example", "bench"]
        .into_iter()
        .filter_map(|key| raw.get(key)?.as_array());
    if others
        .flatten()
        .any(|target| target.get("test") == Some(&true.into()))
    {
        return Err(wrong(
            "an example or benchmark has `test = true`, but its tests cannot be graded".to_owned(),
            "move them to `tests/`, or remove that line",
        ));
    }
    let features = default_features(&manifest);
    let mut tests = manifest.test.clone();
    if files.contains_key(SPEC) && tests.iter().all(|test| test.path.as_deref() != Some(SPEC)) {
        tests.push(Product {
            name: Some("spec".to_owned()),
            path: Some(SPEC.to_owned()),
            ..Product::default()
        });
    }
    let kinds = [
        (TargetKind::Lib, TestKind::Unit, manifest.lib.as_slice()),
        (TargetKind::Bin, TestKind::Unit, &manifest.bin),
        (TargetKind::Test, TestKind::Integration, &tests),
    ];
    let is_graded = |kind| exercise.tests.kinds.contains(&kind);
    let mut targets = Vec::new();
    for (kind, test_kind, products) in kinds {
        let is_built = |product: &&Product| {
            product
                .required_features
                .iter()
                .all(|name| features.contains(name))
        };
        for product in products.iter().filter(is_built) {
            let name = product.name.clone().unwrap_or_else(|| package.name.clone());
            let has_tests = product.test && is_graded(test_kind);
            if product.proc_macro {
                return Err(wrong(
                    "the library is a procedural macro, which would run inside the compiler"
                        .to_owned(),
                    "such exercises cannot be graded",
                ));
            }
            if has_tests && !product.harness {
                return Err(wrong(
                    format!(
                        "the target `{name}` has `harness = false`, so nothing proves that its tests ran"
                    ),
                    "write `#[test]` functions, or leave it out with `test = false`",
                ));
            }
            let edition = product.edition.unwrap_or_else(|| package.edition());
            targets.push(Target {
                kind,
                name,
                path: product
                    .path
                    .as_deref()
                    .unwrap_or_default()
                    .trim_start_matches("./")
                    .to_owned(),
                edition: edition.to_string(),
                has_tests,
                has_doctests: kind == TargetKind::Lib
                    && product.doctest
                    && is_graded(TestKind::Doc),
            });
        }
    }
    // Without a library, the program of `entry` comes first.
    targets.sort_by_key(|target| {
        (
            target.kind,
            target.path != exercise.entry,
            target.name.clone(),
        )
    });
    let Some(first) = targets
        .first()
        .filter(|target| target.kind != TargetKind::Test)
    else {
        return Err(wrong(
            "the package has no library or program".to_owned(),
            &format!("write `{}`", exercise.entry),
        ));
    };
    let starter = course.bytes(&format!("templates/{}/Cargo.toml", exercise.id));
    let starter = starter.and_then(|bytes| Manifest::from_slice(bytes).ok());
    let is_added = |name: &&String| {
        !exercise.crates.contains(name)
            && starter
                .as_ref()
                .is_some_and(|it| !it.dependencies.contains_key(*name))
    };
    let added = manifest.dependencies.keys().filter(is_added);
    Ok(Suite {
        must_declare: added.map(|name| name.replace('-', "_")).collect(),
        package: package.name.clone(),
        crate_name: first.crate_name(),
        features: features.into_iter().collect(),
        targets,
        ..Suite::default()
    })
}

fn parse(course: &Course, files: &BTreeMap<&str, &[u8]>) -> Result<Manifest, cargo_toml::Error> {
    let mut manifest = Manifest::from_slice(files.get("Cargo.toml").copied().unwrap_or_default())?;
    let root = course
        .manifest()
        .filter(|_| manifest.needs_workspace_inheritance());
    manifest.complete_from_abstract_filesystem(
        Files(files),
        root.map(|root| (root, Path::new("../.."))),
    )?;
    Ok(manifest)
}

/// Returns the features that `default` enables, including those named after optional dependencies.
fn default_features(manifest: &Manifest) -> BTreeSet<String> {
    let mut enabled = BTreeSet::new();
    let mut pending = vec!["default"];
    while let Some(value) = pending.pop() {
        let name = value.split('/').next().unwrap_or(value);
        let is_optional = manifest
            .dependencies
            .get(name)
            .is_some_and(|it| it.optional());
        if (is_optional || manifest.features.contains_key(name)) && enabled.insert(name.to_owned())
        {
            pending.extend(
                manifest
                    .features
                    .get(name)
                    .into_iter()
                    .flatten()
                    .map(String::as_str),
            );
        }
    }
    enabled
}
