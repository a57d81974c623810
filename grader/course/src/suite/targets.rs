//! Finds the targets and default features of a reference's Cargo package by cargo's rules.

use super::{CrateFiles, SPEC, Suite, Target, TargetKind};
use crate::Course;
use crate::diagnostic::Diagnostic;
use crate::manifest::types::{self, Package, Product};
use crate::manifest::{self, CargoManifest, Manifest, TargetList};
use moulinette_model::exercise::{Exercise, TestKind};

/// The reason why a Cargo package cannot be the reference of an exercise.
#[derive(Debug, thiserror::Error)]
enum PackageError {
    #[error(transparent)]
    Invalid(#[from] types::Error),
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

/// Returns a suite with the names, default features and cargo targets of the reference of
/// `exercise`. `files` are the files of the reference's Cargo package. The suite has no tests yet.
///
/// Fails if the package is invalid or its tests cannot be graded.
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

/// Returns a suite with the names, default features and cargo targets of the reference's Cargo
/// package, which consists of `files`. The suite has no tests yet.
///
/// Fails if the package is invalid or its tests cannot be graded. The caller, [`read`], adds the
/// manifest's path to the error.
fn read_package(
    course: &Course,
    exercise: &Exercise,
    files: &CrateFiles<'_>,
) -> Result<Suite, PackageError> {
    let manifest = parse_manifest(course, files)?;
    let package = manifest.package.as_ref().ok_or(PackageError::NoPackage)?;
    if has_tested_example(&Manifest::parse_or_empty(files[manifest::FILE])) {
        return Err(PackageError::TestedExample);
    }

    let features = manifest.default_features();
    let mut targets = Vec::new();

    for (kind, product) in list_products(&manifest, files) {
        // Like cargo, skip a target that requires a feature which is off by default.
        let is_built = product
            .required_features
            .iter()
            .all(|name| features.contains(&name.as_str()));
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
        must_declare: crates_to_declare(course, exercise, &manifest),
        has_proptest: has_proptest(course, exercise),
        package: package.name.clone(),
        crate_name,
        features: features.into_iter().map(str::to_owned).collect(),
        targets,
        ..Suite::default()
    })
}

/// Returns whether proptest is among the crates that the tests of `exercise` are built with.
fn has_proptest(course: &Course, exercise: &Exercise) -> bool {
    let package = "proptest";
    let id = &exercise.id;
    let folders = vec![format!("reference/{id}"), format!("templates/{id}")];

    let is_allowed = exercise.crates.iter().any(|name| name == package);
    is_allowed || super::dependencies::depends_on(course, folders, package)
}

/// Parses the Cargo.toml among `files`, and adds the values that it inherits from the course and
/// the targets that cargo finds by itself.
fn parse_manifest(course: &Course, files: &CrateFiles<'_>) -> Result<CargoManifest, types::Error> {
    let bytes = files.get(manifest::FILE).copied().unwrap_or_default();
    let mut manifest = CargoManifest::parse(&String::from_utf8_lossy(bytes))?;

    let paths = Vec::from_iter(files.keys().copied());
    manifest.complete(course.manifest(), &paths)?;
    Ok(manifest)
}

/// Returns whether an example or a benchmark has `test = true`.
///
/// A [`CargoManifest`] cannot tell, because `cargo_toml` takes a missing `test` for `true`.
fn has_tested_example(manifest: &Manifest) -> bool {
    let mut targets = manifest.targets(TargetList::Examples);
    targets.extend(manifest.targets(TargetList::Benchmarks));
    targets.iter().any(|target| target.test == Some(true))
}

/// Returns the library, the programs and the integration tests of a Cargo package that consists of
/// `files`. A `Product` is the crate `cargo_toml`'s description of such a target.
///
/// If the file `tests/spec.rs` ([`SPEC`]) exists, it is included even if the manifest does not list
/// it.
fn list_products(manifest: &CargoManifest, files: &CrateFiles<'_>) -> Vec<(TargetKind, Product)> {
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

/// Converts `product`, the manifest's description of one target of the Cargo `package`, into a
/// `Target`. The target's tests are graded if the manifest enables them and exercise.toml lists
/// their kind in `tests.kinds`.
///
/// Fails if the target is a procedural macro, or has graded tests but sets `harness = false`.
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

/// Returns the crates that students must add to their own manifest: the dependencies of the
/// `reference` that neither the starter nor exercise.toml lists. The result is empty if the starter
/// has no valid manifest.
fn crates_to_declare(
    course: &Course,
    exercise: &Exercise,
    reference: &CargoManifest,
) -> Vec<String> {
    let Some(text) = course.text(&format!("templates/{}/Cargo.toml", exercise.id)) else {
        return Vec::new();
    };
    let Ok(starter) = CargoManifest::parse(&text) else {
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
