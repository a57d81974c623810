//! Finds the targets and default features of a reference's package by cargo's rules.

use std::collections::{BTreeSet, HashSet};
use std::io;
use std::path::Path;

use cargo_toml::{AbstractFilesystem, Dependency, Manifest, Package, Product};

use super::{CrateFiles, SPEC, Suite, Target, TargetKind};
use crate::Course;
use crate::diagnostic::Diagnostic;
use moulinette_model::exercise::{Exercise, TestKind};

/// The reason why a package cannot be the reference of an exercise.
#[derive(Debug, thiserror::Error)]
enum PackageError {
    #[error(transparent)]
    Invalid(#[from] cargo_toml::Error),
    #[error("it has no `[package]`")]
    NoPackage,
    #[error("an example or benchmark has `test = true`, but its tests cannot be graded")]
    TestedExample,
    #[error("the library is a procedural macro, which would run inside the compiler")]
    ProcMacro,
    #[error("the target `{target}` has `harness = false`, so nothing proves that its tests ran")]
    NoHarness { target: String },
    #[error("the package has no library or program")]
    NoSolution,
}

impl PackageError {
    fn remedy(&self, exercise: &Exercise) -> String {
        match self {
            Self::Invalid(_) => "correct the manifest".to_owned(),
            Self::NoPackage => "make the reference a single crate".to_owned(),
            Self::TestedExample => "move them to `tests/`, or remove that line".to_owned(),
            Self::ProcMacro => "such exercises cannot be graded".to_owned(),
            Self::NoHarness { .. } => {
                "write `#[test]` functions, or leave it out with `test = false`".to_owned()
            }
            Self::NoSolution => format!("write `{}`", exercise.entry),
        }
    }
}

/// Lets `cargo_toml` discover targets among files in memory.
struct InMemory<'a>(&'a CrateFiles<'a>);

impl AbstractFilesystem for InMemory<'_> {
    fn file_names_in(&self, folder: &str) -> io::Result<HashSet<Box<str>>> {
        let prefix = match folder {
            "" | "." => String::new(),
            _ => format!("{folder}/"),
        };

        let mut names = HashSet::new();
        for path in self.0.keys() {
            if let Some(below) = path.strip_prefix(&prefix) {
                names.insert(below.split('/').next().unwrap_or(below).into());
            }
        }
        Ok(names)
    }
}

/// Returns a suite with the names, features and targets of the package that consists of `files`.
pub(super) fn read(
    course: &Course,
    exercise: &Exercise,
    files: &CrateFiles<'_>,
) -> Result<Suite, Diagnostic> {
    read_package(course, exercise, files).map_err(|error| {
        let file = course.label(&format!("reference/{}/Cargo.toml", exercise.id));
        Diagnostic::about(file, error.to_string(), error.remedy(exercise))
    })
}

/// Returns a suite with the names, default features and targets of the package in `files`, which is
/// the reference (the model solution) of `exercise`.
///
/// Fails if the package is invalid or its tests cannot be graded.
fn read_package(
    course: &Course,
    exercise: &Exercise,
    files: &CrateFiles<'_>,
) -> Result<Suite, PackageError> {
    let manifest = parse_manifest(course, files)?;
    let package = manifest.package.as_ref().ok_or(PackageError::NoPackage)?;
    if has_tested_example(files["Cargo.toml"]) {
        return Err(PackageError::TestedExample);
    }

    let features = default_features(&manifest);
    let mut targets = Vec::new();
    for (kind, product) in list_products(&manifest, files) {
        // Like cargo, skip a target that requires a feature which is off by default.
        let is_built = product
            .required_features
            .iter()
            .all(|name| features.contains(name));
        if is_built {
            targets.push(to_target(kind, &product, package, exercise)?);
        }
    }

    // Sort by kind: the library, then the programs, then the tests. Within a kind, the target whose
    // root file is `exercise.entry` comes first.
    targets.sort_by_key(|target| {
        let is_entry = target.path == exercise.entry;
        (target.kind, !is_entry, target.name.clone())
    });

    // The solution's crate is the library, or the first program if there is no library.
    let crate_name = match targets.first() {
        Some(first) if first.kind != TargetKind::Test => first.crate_name(),
        _ => return Err(PackageError::NoSolution),
    };

    Ok(Suite {
        // Students must add the dependencies that only the reference has to their own manifest.
        must_declare: crates_to_declare(course, exercise, &manifest),
        package: package.name.clone(),
        crate_name,
        features: features.into_iter().collect(),
        targets,
        ..Suite::default()
    })
}

/// Parses the Cargo.toml of `files`, with the values that it inherits and the targets that cargo
/// finds by itself.
fn parse_manifest(course: &Course, files: &CrateFiles<'_>) -> Result<Manifest, cargo_toml::Error> {
    let bytes = files.get("Cargo.toml").copied().unwrap_or_default();
    let mut manifest = Manifest::from_slice(bytes)?;

    let workspace = match course.manifest() {
        Some(root) if manifest.needs_workspace_inheritance() => Some((root, Path::new("../.."))),
        _ => None,
    };
    manifest.complete_from_abstract_filesystem(InMemory(files), workspace)?;
    Ok(manifest)
}

/// Returns whether an example or a benchmark has `test = true`.
fn has_tested_example(manifest: &[u8]) -> bool {
    // cargo_toml takes a missing `test` for `true`, which is not cargo's default for these.
    let table: toml::Table = toml::from_slice(manifest).unwrap_or_default();
    for key in ["example", "bench"] {
        if let Some(toml::Value::Array(targets)) = table.get(key)
            && targets
                .iter()
                .any(|target| target.get("test") == Some(&true.into()))
        {
            return true;
        }
    }
    false
}

/// Returns the library, the programs and the integration tests of a package. If the file
/// `tests/spec.rs` ([`SPEC`]) exists, it is included even if the manifest does not list it.
fn list_products(manifest: &Manifest, files: &CrateFiles<'_>) -> Vec<(TargetKind, Product)> {
    let mut products = Vec::new();
    if let Some(library) = &manifest.lib {
        products.push((TargetKind::Lib, library.clone()));
    }
    for program in &manifest.bin {
        products.push((TargetKind::Bin, program.clone()));
    }
    for test in &manifest.test {
        products.push((TargetKind::Test, test.clone()));
    }

    let lists_spec = manifest
        .test
        .iter()
        .any(|test| test.path.as_deref() == Some(SPEC));
    if files.contains_key(SPEC) && !lists_spec {
        let spec = Product {
            name: Some("spec".to_owned()),
            path: Some(SPEC.to_owned()),
            ..Product::default()
        };
        products.push((TargetKind::Test, spec));
    }
    products
}

/// Describes one crate of the `package`, given its entry in the manifest, `product`. Its tests are
/// graded if the manifest enables them, and the exercise lists their kind in `tests.kinds`.
fn to_target(
    kind: TargetKind,
    product: &Product,
    package: &Package,
    exercise: &Exercise,
) -> Result<Target, PackageError> {
    let graded_kinds = &exercise.tests.kinds;
    let test_kind = match kind {
        TargetKind::Test => TestKind::Integration,
        _ => TestKind::Unit,
    };
    let has_tests = product.test && graded_kinds.contains(&test_kind);
    let has_doctests =
        kind == TargetKind::Lib && product.doctest && graded_kinds.contains(&TestKind::Doc);

    let name = product.name.as_ref().unwrap_or(&package.name).clone();
    if product.proc_macro {
        return Err(PackageError::ProcMacro);
    }
    if has_tests && !product.harness {
        return Err(PackageError::NoHarness { target: name });
    }

    let path = product.path.as_deref().unwrap_or_default();
    let edition = product.edition.unwrap_or_else(|| package.edition());
    Ok(Target {
        kind,
        name,
        path: path.trim_start_matches("./").to_owned(),
        edition: edition.to_string(),
        has_tests,
        has_doctests,
    })
}

/// Returns the dependencies of the `reference` that neither the starter nor exercise.toml has.
/// Without a valid manifest in the starter, there are none.
fn crates_to_declare(course: &Course, exercise: &Exercise, reference: &Manifest) -> Vec<String> {
    let Some(bytes) = course.bytes(&format!("templates/{}/Cargo.toml", exercise.id)) else {
        return Vec::new();
    };
    let Ok(starter) = Manifest::from_slice(bytes) else {
        return Vec::new();
    };

    let mut names = Vec::new();
    for name in reference.dependencies.keys() {
        if !exercise.crates.contains(name) && !starter.dependencies.contains_key(name) {
            names.push(name.replace('-', "_"));
        }
    }
    names
}

/// Returns the features that `default` enables, including those named after optional dependencies.
fn default_features(manifest: &Manifest) -> BTreeSet<String> {
    let mut enabled = BTreeSet::new();
    let mut pending = vec!["default"];
    while let Some(value) = pending.pop() {
        // `serde/rc` enables `serde`.
        let name = value.split('/').next().unwrap_or(value);
        let is_optional_dependency = manifest
            .dependencies
            .get(name)
            .is_some_and(Dependency::optional);
        if !is_optional_dependency && !manifest.features.contains_key(name) {
            continue;
        }

        let is_new = enabled.insert(name.to_owned());
        if is_new && let Some(implied) = manifest.features.get(name) {
            pending.extend(implied.iter().map(String::as_str));
        }
    }
    enabled
}
