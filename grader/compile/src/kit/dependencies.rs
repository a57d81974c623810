//! Collects the dependencies of an exercise, as tables for a manifest one folder below the course.

use toml::{Table, Value};

use moulinette_course::{Course, path_crates};
use moulinette_model::exercise::Exercise;
use moulinette_submission::sources::words;

/// Returns the crates that a submission may use: the reference's dependencies with its features,
/// the `crates` of the exercise, and the starter's dependencies. The first entry for a name wins.
pub(super) fn allowed(course: &Course, exercise: &Exercise) -> Table {
    let [reference, starter] = folders(exercise);
    let mut tables = Table::new();
    let manifest = read(course, &reference);
    tables.extend(
        manifest
            .get_key_value("features")
            .map(|(key, value)| (key.clone(), value.clone())),
    );
    add(
        &mut tables,
        &manifest,
        &reference,
        "dependencies",
        &|_, _| true,
    );
    let inherited = exercise
        .crates
        .iter()
        .map(|name| (name.clone(), toml::toml! { workspace = true }.into()));
    let listed = Table::from_iter([("dependencies".to_owned(), Value::Table(inherited.collect()))]);
    add(&mut tables, &listed, "", "dependencies", &|_, _| true);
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

/// Returns the dev-dependencies of the reference and the starter that a test may name. Those of
/// benchmarks and examples can take minutes to build.
pub(super) fn for_tests(course: &Course, exercise: &Exercise) -> Table {
    let [reference, starter] = folders(exercise);
    let spec = course.text(&format!("exercises/{}/spec.rs", exercise.id));
    let mut sources = course.texts(&reference);
    sources.retain(|path, _| {
        path.ends_with(".rs") && !path.starts_with("benches/") && !path.starts_with("examples/")
    });
    // The library of a package may have another name, so only benchmarks and examples rule one out.
    let mentions = |text: &str, name: &str| words(text).any(|word| word == name.replace('-', "_"));
    let others =
        ["benches", "examples"].map(|folder| course.texts(&format!("{reference}/{folder}")));
    let is_needed = |name: &str, _: &Value| {
        let mut tests = sources.values().map(String::as_str).chain(spec.as_deref());
        tests.any(|text| mentions(text, name))
            || !others
                .iter()
                .flat_map(|it| it.values())
                .any(|text| mentions(text, name))
    };
    let mut tables = Table::new();
    for folder in [&reference, &starter] {
        add(
            &mut tables,
            &read(course, folder),
            folder,
            "dev-dependencies",
            &is_needed,
        );
    }
    tables
}

/// Gives the reference's `manifest` the dependencies that grading compiles it and its tests with.
pub(super) fn complete(manifest: &mut Table, course: &Course, exercise: &Exercise) {
    // Crates that only benchmarks use are not worth building.
    manifest.remove("dev-dependencies");
    for (key, tables) in [
        ("dependencies", allowed(course, exercise)),
        ("dev-dependencies", for_tests(course, exercise)),
    ] {
        for (name, entry) in tables
            .get("dependencies")
            .and_then(Value::as_table)
            .into_iter()
            .flatten()
        {
            table_at(manifest, &[key]).insert(name.clone(), moved(entry, ".."));
        }
    }
}

/// Returns the `[patch]` table of the course and of the package in `folder`, for the course's root.
pub(super) fn patches(course: &Course, folder: &str) -> Option<(String, Value)> {
    let mut all = Table::new();
    for folder in ["", folder] {
        let manifest = read(course, folder);
        for (source, entries) in manifest
            .get("patch")
            .and_then(Value::as_table)
            .into_iter()
            .flatten()
        {
            let entries = entries.as_table().into_iter().flatten();
            table_at(&mut all, &[source])
                .extend(entries.map(|(name, entry)| (name.clone(), moved(entry, folder))));
        }
    }
    (!all.is_empty()).then(|| ("patch".to_owned(), all.into()))
}

fn folders(exercise: &Exercise) -> [String; 2] {
    ["reference", "templates"].map(|part| format!("{part}/{}", exercise.id))
}

/// Treats an invalid manifest as empty: the catalog or `verify` reports it.
fn read(course: &Course, folder: &str) -> Table {
    let bytes = course.bytes(&path_crates::join(folder, "Cargo.toml"));
    toml::from_slice(bytes.unwrap_or_default()).unwrap_or_default()
}

/// Adds the entries under `key` of the manifest in `folder` to the dependencies in `tables`, for
/// all platforms, if `keep` accepts them and their name is new.
fn add(
    tables: &mut Table,
    manifest: &Table,
    folder: &str,
    key: &str,
    keep: &dyn Fn(&str, &Value) -> bool,
) {
    let platforms = manifest
        .get("target")
        .and_then(Value::as_table)
        .into_iter()
        .flatten();
    let platforms =
        platforms.map(|(name, table)| (vec!["target", name, "dependencies"], table.get(key)));
    for (keys, entries) in platforms.chain([(vec!["dependencies"], manifest.get(key))]) {
        for (name, entry) in entries.and_then(Value::as_table).into_iter().flatten() {
            if keep(name, entry) {
                table_at(tables, &keys)
                    .entry(name)
                    .or_insert_with(|| moved(entry, &format!("../{folder}")));
            }
        }
    }
}

/// Returns a dependency with its path, if it has one, prefixed by `folder`.
fn moved(entry: &Value, folder: &str) -> Value {
    let mut entry = entry.clone();
    if let Some(Value::String(path)) = entry.get_mut("path") {
        *path = path_crates::join(folder, path);
    }
    entry
}

/// Returns the nested table under `keys`, and creates it if needed.
pub(super) fn table_at<'t>(root: &'t mut Table, keys: &[&str]) -> &'t mut Table {
    keys.iter().fold(root, |table, key| {
        let value = table.entry(*key).or_insert_with(|| Table::new().into());
        value
            .as_table_mut()
            .expect("only tables are stored under these keys")
    })
}
