//! Puts the solution's work, but none of its tests, into the repository that `init` wrote.

use std::collections::BTreeSet;

use super::{Files, documentation};
use crate::repository;
use crate::test_merge::TestMerge;
use moulinette_compile::crate_code::CrateCode;
use moulinette_course::Course;
use moulinette_course::catalog::Package;
use moulinette_course::manifest::{self, DependencyKind, Manifest, TargetList};
use moulinette_course::rust::items;
use moulinette_course::rust::module_files::other_module_file;
use moulinette_course::rust::source_edit::patch;
use moulinette_course::starters::portable_manifest::PortableManifest;
use moulinette_course::suite::file_use::is_kept_by_test_crate;
use moulinette_model::ids::ExerciseId;

/// The top-level files and folders of a reference that are never a student's work by themselves.
const NOT_WORK: [&str; 8] = [
    ".cargo",
    "Cargo.lock",
    "Cargo.toml",
    "benches",
    "examples",
    "rust-toolchain",
    "rust-toolchain.toml",
    "tests",
];

/// Edits the repository's `files` as a student would who arrives at the solution of `package`.
pub(super) fn put_in(files: &mut Files, course: &Course, package: &Package) {
    let id = &package.exercise.id;
    let folder = format!("reference/{id}");
    let mut solution = CrateCode::read(course, &folder, &package.suite);

    // Students may also write code beside the tests, and in the modules of unit tests.
    let work = &package.suite.test_work;
    let with_helpers = solution.modules.iter().filter(|_| !work.helpers.is_empty());
    for path in work.files.keys().chain(with_helpers) {
        let text = course.text(&format!("{folder}/{path}")).unwrap_or_default();
        let code = without_tests(&text, package);
        solution.code.insert(path.clone(), code);
    }

    for (course_path, bytes) in course.below(&folder) {
        let path = &course_path[folder.len() + 1..];
        if !is_work(path, package, &solution) {
            continue;
        }

        let place = format!("{id}/{path}");
        let Some(code) = solution.code.get(path) else {
            files.insert(place, bytes.to_vec());
            continue;
        };

        // The solution may have moved `name.rs` to `name/mod.rs`.
        let mut given = files.remove(&place);
        if let Some(other) = other_module_file(path)
            && !solution.code.contains_key(&other)
        {
            given = given.or_else(|| files.remove(&format!("{id}/{other}")));
        }
        let given = String::from_utf8_lossy(&given.unwrap_or_default()).into_owned();
        let merged = with_tests_of(code, &given, package);

        // Repairing the syntax of a test is a part of the work.
        if syn::parse_file(&merged).is_ok() {
            files.insert(place, merged.into_bytes());
        } else {
            files.insert(place, bytes.to_vec());
        }
    }
    complete_manifest(files, course, id, package);
    solve_earlier_labs(files, course, package);
}

/// Puts the solutions of the crates that `package` builds on into the repository's `files`.
pub(super) fn solve_earlier_labs(files: &mut Files, course: &Course, package: &Package) {
    for id in package.exercise.earlier.iter().map(|it| &it.id) {
        files.retain(|path, _| !path.starts_with(&format!("{id}/src/")));
        for (path, bytes) in course.below(&format!("reference/{id}")) {
            if !path.ends_with(manifest::FILE) {
                files.insert(path["reference/".len()..].to_owned(), bytes.to_vec());
            }
        }
        complete_manifest(files, course, id, package);
    }
}

/// Returns the Rust file `text` without its test functions.
fn without_tests(text: &str, package: &Package) -> String {
    let items = items::read(text, &package.suite.cfg());
    let tests = items::walk(&items).filter(|(item, parent)| {
        item.is_test_function && parent.is_none_or(|it| it.keyword == "mod")
    });
    patch(
        text,
        tests
            .map(|(it, _)| (it.bytes.clone(), String::new()))
            .collect(),
    )
}

/// Returns whether the reference's file at `path` is something that a student writes.
fn is_work(path: &str, package: &Package, solution: &CrateCode) -> bool {
    let suite = &package.suite;
    let own_files = &package.exercise.tests.own_files;
    if own_files.iter().any(|own| own == path) || suite.withheld.contains(path) {
        return true;
    }

    let top_level = path.split('/').next().unwrap_or(path);
    let holds_only_tests = solution.modules.contains(path) && !solution.code.contains_key(path);
    let mut programs = suite.listing.programs.iter();
    let is_for_tests = holds_only_tests
        || suite.files.contains_key(path)
        || is_kept_by_test_crate(path)
        || programs.any(|listed| listed.unit_tests.included.contains_key(path));
    !is_for_tests && !NOT_WORK.contains(&top_level)
}

/// Returns the solution's `code` with the unit tests and doctests of `given`, the file that `init`
/// wrote.
fn with_tests_of(code: &str, given: &str, package: &Package) -> String {
    let mut code = code.to_owned();
    if package.suite.graded_examples().next().is_some() {
        code = documentation::with_examples_of(&code, given);
    }

    let merge = TestMerge {
        cfg: package.suite.cfg(),
        is_test_file: false,
        is_starter: false,
    };
    merge.apply(&code, given)
}

/// Adds to the student's manifest the crates, features, targets and profiles that only the solution
/// declares. The crates for tests are not added, since `init` must provide those crates.
fn complete_manifest(files: &mut Files, course: &Course, id: &ExerciseId, package: &Package) {
    let path = format!("{id}/{}", manifest::FILE);
    let mut own = Manifest::parse_or_empty(files.get(&path).map_or(&[], Vec::as_slice));

    // A dependency is the student's work if the starter lacks it, or lacks one of its features.
    let starter = PortableManifest::starter(course, id, &package.suite).contents;
    let declared = starter.dependencies();
    let folder = format!("reference/{id}");
    let mut solution = PortableManifest::read(course, &folder);
    solution
        .contents
        .use_path_crates_of(&starter, |folder| Some(folder.to_owned()));
    solution.contents.retain_dependencies(|needed| {
        let features = BTreeSet::from_iter(needed.features());
        let is_declared = declared.iter().any(|given| {
            let is_same = given.name == needed.name && given.kind == needed.kind;
            is_same && features.is_subset(&given.features().into_iter().collect())
        });
        matches!(needed.kind, DependencyKind::Normal | DependencyKind::Build) && !is_declared
    });

    let profiles = solution.contents.excerpt(&["profile"]);

    // The path crates that `init` wrote stay as they are.
    let locate = |crate_folder: &str| match crate_folder.strip_prefix(&folder) {
        Some(rest) if rest.is_empty() || rest.starts_with('/') => format!("{id}{rest}"),
        _ => repository::locate(crate_folder),
    };
    let mut exported = solution.export_with_solutions(course, &locate);
    let added = Manifest::parse_or_empty(&exported.remove(&path).unwrap_or_default());
    for (path, bytes) in exported {
        files.entry(path).or_insert(bytes);
    }

    for dependency in added.dependencies() {
        own.set_dependency(&dependency);
    }
    for key in ["features", "lib"] {
        for (name, value) in added.copy_table(&[key]).unwrap_or_default() {
            own.section(key).entry(name).or_insert(value);
        }
    }
    if own.targets(TargetList::Programs).is_empty() {
        own.copy_targets(TargetList::Programs, &added);
    }

    // Cargo reads profiles only from the root of a workspace.
    if own.is_workspace() {
        copy_profiles(&profiles, &mut own);
    } else if let Some(bytes) = files.get_mut(manifest::FILE) {
        let mut root = Manifest::parse_or_empty(bytes);
        copy_profiles(&profiles, &mut root);
        *bytes = root.into_text().into_bytes();
    }
    files.insert(path, own.into_text().into_bytes());
}

/// Gives `root` the profiles of the `solution`. A task may be to turn off `overflow-checks`.
fn copy_profiles(solution: &Manifest, root: &mut Manifest) {
    for (name, profile) in solution.copy_table(&["profile"]).unwrap_or_default() {
        root.section("profile").insert(name, profile);
    }
}
