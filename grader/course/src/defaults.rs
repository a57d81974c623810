//! Supplies, in memory, the files that a course may leave out: the runtimes, the cargo manifests,
//! and the judge of an exercise that has only budgets. The course's own files always win.

use toml::{Table, Value};

use super::Tree;
use super::embedded::Blob;
use super::skeleton::fill;
use moulinette_model::ids::ExerciseId;

const CHECKS_MANIFEST: &str = r#"[package]
name = "{id}-checks"
edition = "2024"

[lib]
name = "{crate}_protocol"
path = "protocol.rs"

[[bin]]
name = "{id}-judge"
path = "main.rs"

[dependencies]
"#;

const MAIN: &str = "mod driver;\nmod judge;\nuse crate::judge::main;\n";

/// A protocol needs at least one step.
const PROTOCOL: &str = "runner::protocol! { pub trait Steps { fn idle() => \"\"; } }\n";

const DRIVER: &str = "#[derive(Default)]
pub struct Driver;

impl {crate}_protocol::Steps for Driver {
    fn idle(&mut self) {}
}
";

const JUDGE: &str = "pub fn main() -> std::process::ExitCode {
    judge::main::<{crate}_protocol::Script>(&[], || Box::new(crate::driver::Driver))
}
";

const HIDDEN: [(&str, &str); 3] = [
    ("protocol.rs", PROTOCOL),
    ("driver.rs", DRIVER),
    ("judge.rs", JUDGE),
];

/// Returns the source of a judge that has no hidden checks. It still measures budgets.
pub(super) fn judge(id: &ExerciseId) -> String {
    fill(JUDGE, id)
}

/// Adds the program's runtimes, workspace manifest and lockfile.
pub(super) fn add_runtimes(files: &mut Tree, runtimes: Blob) {
    for (path, bytes) in runtimes.files() {
        if path == "Cargo.toml"
            && let Some(merged) = files
                .get(path)
                .and_then(|own| merge_dependencies(bytes, own))
        {
            files.insert(path.to_owned(), merged.into_bytes().into());
        } else {
            files.entry(path.to_owned()).or_insert(bytes.into());
        }
    }
}

/// Returns the `built_in` manifest with the `[workspace.dependencies]` of `own` added. Returns
/// `None` if `own` is not TOML, which the catalog reports.
fn merge_dependencies(built_in: &[u8], own: &[u8]) -> Option<String> {
    fn dependencies(manifest: &mut Table) -> Option<&mut Table> {
        manifest
            .get_mut("workspace")?
            .get_mut("dependencies")?
            .as_table_mut()
    }
    let mut merged: Table = toml::from_slice(built_in).ok()?;
    let mut own: Table = toml::from_slice(own).ok()?;
    dependencies(&mut merged)?.extend(dependencies(&mut own).cloned().unwrap_or_default());
    Some(merged.to_string())
}

/// Adds the files that cargo needs to build each exercise.
pub(super) fn add_exercise_files(files: &mut Tree) {
    let names = files.keys().filter_map(|path| {
        path.strip_prefix("exercises/")?
            .strip_suffix("/exercise.toml")
    });
    let ids: Vec<ExerciseId> = names
        .filter_map(|name| {
            name.parse()
                .ok()
                .filter(|id: &ExerciseId| id.as_str() == name)
        })
        .collect();
    for id in ids {
        let path = |name: &str| format!("exercises/{id}/{name}");
        let settings = toml::from_slice(&files[&path("exercise.toml")]).unwrap_or_default();
        let reference = format!("reference/{id}/Cargo.toml");
        let manifest = files
            .entry(reference)
            .or_insert_with(|| reference_manifest(&id, &settings).into_bytes().into())
            .clone();
        if !needs_judge(files, &id) {
            continue;
        }
        let mut added = vec![(path("main.rs"), MAIN.to_owned())];
        // With only some of the three, the catalog reports the others as missing.
        if HIDDEN
            .iter()
            .all(|(name, _)| !files.contains_key(&path(name)))
        {
            added.extend(HIDDEN.map(|(name, text)| (path(name), fill(text, &id))));
        }
        if !files.contains_key(&path("Cargo.toml")) {
            added.push((
                path("Cargo.toml"),
                checks_manifest(&id, &settings, &manifest),
            ));
        }
        for (path, text) in added {
            files.entry(path).or_insert(text.into_bytes().into());
        }
    }
}

/// Returns whether an exercise has any of the files of hidden checks or budgets.
pub(super) fn needs_judge(files: &Tree, id: &ExerciseId) -> bool {
    let mut names = HIDDEN.iter().map(|(name, _)| *name).chain(["workload.rs"]);
    names.any(|name| files.contains_key(&format!("exercises/{id}/{name}")))
}

/// Returns the lines that depend on the allowed crates and on `extra`. The catalog reports invalid
/// `settings`.
fn dependencies(settings: &Table, extra: &[&str]) -> String {
    let allowed = settings
        .get("crates")
        .and_then(Value::as_array)
        .into_iter()
        .flatten();
    let allowed = allowed
        .filter_map(Value::as_str)
        .filter(|name| !extra.contains(name));
    let lines = allowed.chain(extra.iter().copied());
    lines
        .map(|name| format!("{name}.workspace = true\n"))
        .collect()
}

fn reference_manifest(id: &ExerciseId, settings: &Table) -> String {
    let library = match settings.get("entry") {
        Some(entry) if entry.as_str() != Some("src/main.rs") => format!("[lib]\npath = {entry}\n"),
        _ => String::new(),
    };
    let dependencies = dependencies(settings, &[]);
    format!(
        "[package]\nname = \"{id}\"\nedition = \"2024\"\n{library}[dependencies]\n{dependencies}"
    )
}

fn checks_manifest(id: &ExerciseId, settings: &Table, reference: &[u8]) -> String {
    let reference: Table = toml::from_slice(reference).unwrap_or_default();
    let package = reference
        .get("package")
        .and_then(|package| package.get("name")?.as_str());
    let package = package.unwrap_or(id.as_str());
    fill(CHECKS_MANIFEST, id)
        + &format!("{package} = {{ path = \"../../reference/{id}\" }}\n")
        + &dependencies(settings, &["judge", "proptest", "runner", "serde"])
}
