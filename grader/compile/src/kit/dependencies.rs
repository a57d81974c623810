//! Collects the dependencies of an exercise, for manifests that are one folder below the course.
//!
//! The *reference* is the model solution, and the *starter* is the crate that students start from.

use toml::Table;

use moulinette_course::Course;
use moulinette_course::config::crates::{self, GENERAL_FOLDER, extra_folder};
use moulinette_course::file_path::join;
use moulinette_course::manifest::{Dependency, DependencyKind, Manifest, table_at};
use moulinette_course::starters::portable_manifest::PortableManifest;
use moulinette_model::crates::GeneralCrate;
use moulinette_model::exercise::Exercise;
use moulinette_submission::sources::words;

/// Returns a manifest that depends on the crates that a submission may use.
///
/// The manifest has the reference's `[features]` and dependencies, the crates in the exercise's
/// setting `crates`, and the starter's non-optional dependencies. If a crate is listed twice, the
/// first mention wins.
pub(super) fn allowed(course: &Course, exercise: &Exercise) -> Manifest {
    let mut allowed = Manifest::default();

    let reference_folder = reference_folder(exercise);
    let reference = reference_manifest(course, exercise);
    if let Some(features) = reference.copy_table(&["features"]) {
        *allowed.section("features") = features;
    }
    for dependency in reference.dependencies_of(DependencyKind::Normal) {
        add(&mut allowed, &dependency, &reference_folder);
    }

    // The versions of these crates come from the course's `[workspace.dependencies]`.
    for name in &exercise.crates {
        let inherited = toml::toml! { workspace = true };
        let dependencies = allowed.section("dependencies");
        dependencies.entry(name).or_insert(inherited.into());
    }

    let starter_folder = starter_folder(exercise);
    let starter = course.manifest_in(&starter_folder);
    for dependency in starter.dependencies_of(DependencyKind::Normal) {
        if !dependency.is_optional() {
            add(&mut allowed, &dependency, &starter_folder);
        }
    }
    allowed
}

/// Returns a manifest that depends on all the general crates of `exercise`, and with `has_extra` on
/// its extra crates too.
///
/// The crates that the exercise excludes are listed as well, so that all exercises share their
/// libraries. No crate is built for being listed here.
pub(super) fn offered(course: &Course, exercise: &Exercise, has_extra: bool) -> Manifest {
    // The catalog reports an invalid manifest.
    let mut crates = crates::general(course).unwrap_or_default();
    crates.retain(|it| it.only_for.is_none());
    crates.extend(exercise.general_crates.iter().cloned());
    crates.retain(|it| has_extra || !it.is_extra);
    let mut offered = general(course, exercise, &crates);

    // The course's build dependencies fix the features of the crates that macros use.
    let listed = course.manifest_in(GENERAL_FOLDER);
    if let Some(for_macros) = listed.copy_table(&["build-dependencies"]) {
        *offered.section("build-dependencies") = for_macros;
    }
    offered
}

/// Returns a manifest that depends on these general or extra `crates` of `exercise`.
pub(super) fn general<'c>(
    course: &Course,
    exercise: &Exercise,
    crates: impl IntoIterator<Item = &'c GeneralCrate>,
) -> Manifest {
    let general = course.manifest_in(GENERAL_FOLDER);
    let extra = course.manifest_in(&extra_folder(&exercise.id));

    let crates = Vec::from_iter(crates);
    let mut manifest = Manifest::default();
    for offered in &crates {
        // Cargo refuses two names for one crate. The extra crate has the features of both.
        let is_extended = crates
            .iter()
            .any(|it| it.is_extra && it.has_series_of(offered));
        if is_extended && !offered.is_extra {
            continue;
        }

        let source = if offered.is_extra { &extra } else { &general };
        let listed = source.dependencies_of(DependencyKind::Normal);
        if let Some(dependency) = listed.iter().find(|it| it.name == offered.key) {
            // Cargo would not build an optional crate.
            let mut entry = dependency.to_table();
            entry.remove("optional");
            let features = Vec::from_iter(offered.features.iter().cloned());
            entry.insert("features".to_owned(), features.into());
            manifest
                .section("dependencies")
                .insert(offered.key.clone(), entry.into());
        }
    }
    manifest
}

/// Returns a manifest whose `[dependencies]` are the dev-dependencies of the reference and of the
/// starter.
///
/// A crate that only benchmarks and examples use is left out, because such crates can take minutes
/// to build.
pub(super) fn for_tests(course: &Course, exercise: &Exercise) -> Manifest {
    let reference = reference_folder(exercise);

    // Sort the texts of the reference's files into two groups, to see which group mentions each
    // crate. Any Rust file outside benchmarks and examples may contain tests.
    let mut tests = Vec::new();
    let mut benches_and_examples = Vec::new();
    for (path, text) in course.texts(&reference) {
        if path.starts_with("benches/") || path.starts_with("examples/") {
            benches_and_examples.push(text);
        } else if path.ends_with(".rs") {
            tests.push(text);
        }
    }

    // `spec.rs` holds the public checks that the course keeps outside the reference.
    if let Some(spec) = course.text(&format!("exercises/{}/spec.rs", exercise.id)) {
        tests.push(spec.into_owned());
    }

    let mut needed = Manifest::default();
    let starter = starter_folder(exercise);
    let manifests = [
        (reference_manifest(course, exercise), reference),
        (course.manifest_in(&starter), starter),
    ];
    for (manifest, folder) in manifests {
        for dependency in manifest.dependencies_of(DependencyKind::Dev) {
            // A crate that no file mentions is kept too, because a test may import its library
            // under a name other than the package's.
            let is_only_for_benches = is_mentioned(dependency.name, &benches_and_examples)
                && !is_mentioned(dependency.name, &tests);
            if !is_only_for_benches {
                add(&mut needed, &dependency, &folder);
            }
        }
    }
    needed
}

/// Returns whether one of the source texts `sources` has the name of the Cargo package `package` as
/// an identifier.
fn is_mentioned(package: &str, sources: &[String]) -> bool {
    let identifier = package.replace('-', "_");
    sources
        .iter()
        .any(|text| words(text).any(|word| word == identifier))
}

/// Sets the dependencies in the reference's `manifest` to those with which grading compiles the
/// reference and its tests. The crates that the exercise allows are added to `[dependencies]`, and
/// the crates for its tests replace `[dev-dependencies]`.
pub(super) fn complete(manifest: &mut Manifest, course: &Course, exercise: &Exercise) {
    // Crates that only benchmarks use are not worth building.
    manifest.remove("dev-dependencies");

    for (key, source) in [
        ("dependencies", allowed(course, exercise)),
        ("dev-dependencies", for_tests(course, exercise)),
    ] {
        for dependency in source.dependencies() {
            if dependency.platform().is_some() {
                continue;
            }

            // The reference is two folders below the course, not one.
            let entry = dependency.with_path(|path| join("..", path));
            manifest
                .section(key)
                .insert(dependency.name.to_owned(), entry);
        }
    }
}

/// Returns the table `[patch]` with the patches of the course and of the exercise's reference. The
/// paths in the table are relative to the course's root.
pub(super) fn patches(course: &Course, exercise: &Exercise) -> Option<Table> {
    let folder = reference_folder(exercise);
    let reference = reference_manifest(course, exercise);

    let mut patched = Manifest::default();
    patched.inherit_patches(&course.manifest_in(""), |path| join("", path));
    patched.inherit_patches(&reference, |path| join(&folder, path));
    patched.copy_table(&["patch"])
}

/// Returns the reference's manifest, with the starter's copy of each path crate that both depend
/// on. Students get that copy, so their work must be graded with it.
pub(super) fn reference_manifest(course: &Course, exercise: &Exercise) -> Manifest {
    let starter = PortableManifest::read(course, &starter_folder(exercise));
    let mut reference = course.manifest_in(&reference_folder(exercise));

    // The starter's paths are relative to the course, which is two folders above the reference.
    reference.use_path_crates_of(&starter.contents, |folder| {
        let is_starter = folder == starter_folder(exercise);
        (!is_starter).then(|| format!("../../{folder}"))
    });
    reference
}

fn reference_folder(exercise: &Exercise) -> String {
    format!("reference/{}", exercise.id)
}

fn starter_folder(exercise: &Exercise) -> String {
    format!("templates/{}", exercise.id)
}

/// Adds a `dependency` of the crate in `folder` to `manifest` as a normal dependency, unless
/// `manifest` already has a dependency of that name. A dependency for one platform stays under that
/// platform.
///
/// The dependency's path is rewritten to be relative to a folder directly below the course.
fn add(manifest: &mut Manifest, dependency: &Dependency<'_>, folder: &str) {
    let destination = match dependency.platform() {
        Some(platform) => table_at(manifest.section("target"), &[platform, "dependencies"]),
        None => manifest.section("dependencies"),
    };

    let entry = dependency.with_path(|path| join(&format!("../{folder}"), path));
    destination.entry(dependency.name).or_insert(entry);
}
