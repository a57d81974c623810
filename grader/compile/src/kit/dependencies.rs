//! Collects the dependencies of an exercise, as tables for a manifest one folder below the course.
//!
//! The *reference* is the model solution, and the *starter* is the crate that students start from.

use toml::{Table, Value};

use moulinette_course::{Course, file_path};
use moulinette_model::exercise::Exercise;
use moulinette_submission::sources::words;

/// Returns the manifest tables for the crates that a submission may use.
///
/// They hold the reference's `[features]` and dependencies, the `crates` of the exercise, and the
/// starter's non-optional dependencies. The first entry for a name wins.
pub(super) fn allowed(course: &Course, exercise: &Exercise) -> Table {
    let reference = reference_folder(exercise);
    let reference_manifest = read(course, &reference);
    let mut tables = Table::new();
    if let Some(features) = reference_manifest.get("features") {
        tables.insert("features".to_owned(), features.clone());
    }
    let keep_all = |_: &str, _: &Value| true;
    add(
        &mut tables,
        &reference_manifest,
        &reference,
        "dependencies",
        &keep_all,
    );

    for name in &exercise.crates {
        let inherited = toml::toml! { workspace = true };
        table_at(&mut tables, &["dependencies"])
            .entry(name)
            .or_insert(inherited.into());
    }

    let starter = starter_folder(exercise);
    let is_required =
        |_: &str, entry: &Value| entry.get("optional").and_then(Value::as_bool) != Some(true);
    add(
        &mut tables,
        &read(course, &starter),
        &starter,
        "dependencies",
        &is_required,
    );
    tables
}

/// Returns the dev-dependencies of the reference and the starter, as `[dependencies]` tables.
///
/// Those that only benchmarks and examples use are left out, because they can take minutes to
/// build.
pub(super) fn for_tests(course: &Course, exercise: &Exercise) -> Table {
    let reference = reference_folder(exercise);
    let mut tests = Vec::new();
    let mut benches_and_examples = Vec::new();
    for (path, text) in course.texts(&reference) {
        if path.starts_with("benches/") || path.starts_with("examples/") {
            benches_and_examples.push(text);
        } else if path.ends_with(".rs") {
            tests.push(text);
        }
    }
    if let Some(spec) = course.text(&format!("exercises/{}/spec.rs", exercise.id)) {
        tests.push(spec.into_owned());
    }

    // Keep a package that the tests mention. Also keep one that no file mentions, because a test
    // may import its library under a name other than the package's.
    let is_needed =
        |name: &str, _: &Value| mention(&tests, name) || !mention(&benches_and_examples, name);
    let mut tables = Table::new();
    for folder in [reference, starter_folder(exercise)] {
        add(
            &mut tables,
            &read(course, &folder),
            &folder,
            "dev-dependencies",
            &is_needed,
        );
    }
    tables
}

/// Returns whether one of the `sources` has the name of `package` as an identifier.
fn mention(sources: &[String], package: &str) -> bool {
    let identifier = package.replace('-', "_");
    sources
        .iter()
        .any(|text| words(text).any(|word| word == identifier))
}

/// Gives the reference's `manifest` the dependencies that grading compiles it and its tests with.
pub(super) fn complete(manifest: &mut Table, course: &Course, exercise: &Exercise) {
    // Crates that only benchmarks use are not worth building.
    manifest.remove("dev-dependencies");

    for (key, tables) in [
        ("dependencies", allowed(course, exercise)),
        ("dev-dependencies", for_tests(course, exercise)),
    ] {
        for (name, entry) in entries(tables.get("dependencies")) {
            // The reference is two folders below the course, not one.
            table_at(manifest, &[key]).insert(name.clone(), moved(entry, ".."));
        }
    }
}

/// Returns the `[patch]` entries of the course and of the package in `package_folder`, with paths
/// relative to the course's root.
pub(super) fn patches(course: &Course, package_folder: &str) -> Table {
    let mut all = Table::new();
    for folder in ["", package_folder] {
        let manifest = read(course, folder);
        for (registry, crates) in entries(manifest.get("patch")) {
            let patched = table_at(&mut all, &[registry]);
            for (name, entry) in entries(Some(crates)) {
                patched.insert(name.clone(), moved(entry, folder));
            }
        }
    }
    all
}

fn reference_folder(exercise: &Exercise) -> String {
    format!("reference/{}", exercise.id)
}

fn starter_folder(exercise: &Exercise) -> String {
    format!("templates/{}", exercise.id)
}

/// Returns the keys and values of `table`. A value that is missing or no table has none.
fn entries(table: Option<&Value>) -> impl Iterator<Item = (&String, &Value)> {
    table.and_then(Value::as_table).into_iter().flatten()
}

/// Parses the manifest in `folder`. Treats an invalid one as empty: the catalog or `verify` reports
/// it.
pub(super) fn read(course: &Course, folder: &str) -> Table {
    let bytes = course.bytes(&file_path::join(folder, "Cargo.toml"));
    toml::from_slice(bytes.unwrap_or_default()).unwrap_or_default()
}

/// Copies the entries of the table `key`, such as `dev-dependencies`, from the `manifest` in
/// `folder` to the `dependencies` in `tables`. Entries for one platform stay under that platform.
///
/// An entry is copied only if `keep` accepts it and its name is new. Its `path` is rewritten to be
/// relative to a folder directly below the course.
fn add(
    tables: &mut Table,
    manifest: &Table,
    folder: &str,
    key: &str,
    keep: &dyn Fn(&str, &Value) -> bool,
) {
    // Pair each destination in `tables` with the table of `manifest` that is copied there. For
    // example, `[target.'cfg(unix)'.dev-dependencies]` goes to `[target.'cfg(unix)'.dependencies]`.
    let mut sections = Vec::new();
    for (platform, table) in entries(manifest.get("target")) {
        sections.push((vec!["target", platform, "dependencies"], table.get(key)));
    }
    sections.push((vec!["dependencies"], manifest.get(key)));

    for (destination, section) in sections {
        for (name, entry) in entries(section) {
            if keep(name, entry) {
                let relocated = moved(entry, &format!("../{folder}"));
                table_at(tables, &destination)
                    .entry(name)
                    .or_insert(relocated);
            }
        }
    }
}

/// Returns a dependency with its path, if it has one, prefixed by `folder`.
fn moved(entry: &Value, folder: &str) -> Value {
    let mut entry = entry.clone();
    if let Some(Value::String(path)) = entry.get_mut("path") {
        *path = file_path::join(folder, path);
    }
    entry
}

/// Returns the nested table under `keys`, and creates it if needed.
pub(super) fn table_at<'t>(root: &'t mut Table, keys: &[&str]) -> &'t mut Table {
    let mut table = root;
    for key in keys {
        let value = table.entry(*key).or_insert_with(|| Table::new().into());
        table = value
            .as_table_mut()
            .expect("only tables are stored under these keys");
    }
    table
}
