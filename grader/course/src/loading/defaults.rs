//! Supplies, in memory, the files that a course may leave out: the runtimes (the library crates
//! that checks are built with), the cargo manifests, the files generated from a `checks.rs`, and
//! the judge of an exercise that has only budgets. The course's own files always take precedence.

use toml::{Table, Value};

use super::skeleton::fill;
use crate::config::top_level;
use crate::files::embedded::Blob;
use crate::manifest::{Manifest, table_at};
use crate::{Course, Tree, checks};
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

/// The default `protocol.rs`. It has one step that does nothing, because a protocol needs at least
/// one step.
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

/// The files that hidden checks need, each with its default text for an exercise with only budgets.
const HIDDEN: [(&str, &str); 3] = [
    ("protocol.rs", PROTOCOL),
    ("driver.rs", DRIVER),
    ("judge.rs", JUDGE),
];

impl Course {
    /// Returns whether the exercise has hidden checks or budgets, and so needs a judge and a
    /// runner.
    pub fn has_judge(&self, id: &ExerciseId) -> bool {
        needs_judge(&self.files, id)
    }

    /// Returns whether the exercise has hidden checks. The default judge only measures budgets.
    pub fn has_hidden_checks(&self, id: &ExerciseId) -> bool {
        let judge = self.text(&format!("exercises/{id}/judge.rs"));
        self.has_judge(id) && judge.is_none_or(|text| text != fill(JUDGE, id))
    }
}

/// Adds the files of `runtimes` that the course lacks: the library crates that checks are built
/// with, the workspace manifest and the lockfile. If the course has its own workspace manifest,
/// only the dependencies of that manifest are kept.
pub(crate) fn add_runtimes(files: &mut Tree, runtimes: Blob) {
    for (path, bytes) in runtimes.files() {
        if path == "Cargo.toml"
            && let Some(own) = files.get(path)
            && let Some(merged) = merge_dependencies(bytes, own)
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
    let own = Manifest::parse(str::from_utf8(own).ok()?).ok()?;
    let added = own.copy_table(&["workspace", "dependencies"]);

    let mut merged = Manifest::parse_or_empty(built_in).into_table();
    table_at(&mut merged, &["workspace", "dependencies"]).extend(added.unwrap_or_default());
    Some(merged.to_string())
}

/// Adds the files that cargo needs to build each exercise.
pub(crate) fn add_exercise_files(files: &mut Tree) {
    let ids: Vec<ExerciseId> = files.keys().filter_map(|path| exercise_of(path)).collect();
    for id in ids {
        let settings_file = &files[&format!("exercises/{id}/exercise.toml")];
        let settings = top_level::parse(settings_file);

        let manifest_path = format!("reference/{id}/Cargo.toml");
        add_if_missing(files, manifest_path, reference_manifest(&id, &settings));

        add_generated_files(files, &id);

        if needs_judge(files, &id) {
            add_judge_files(files, &id, &settings);
        }
    }
}

/// Adds the files that are generated from the exercise's `checks.rs`. Beside a hand-written judge
/// they are modules, which the hand-written files must declare.
fn add_generated_files(files: &mut Tree, id: &ExerciseId) {
    let driver_module = format!("exercises/{id}/{}", checks::DRIVER_MODULE_FILE);
    let had_modules = files.contains_key(&driver_module);

    for (name, text) in checks::generated_files(files, id) {
        add_if_missing(files, format!("exercises/{id}/{name}"), text);
    }
    if had_modules || !files.contains_key(&driver_module) {
        return;
    }

    // The declaration comes last, so that the author's lines keep their numbers.
    for name in checks::ROOT_FILES {
        if let Some(bytes) = files.get_mut(&format!("exercises/{id}/{name}")) {
            bytes.to_mut().extend(module_declaration(name).bytes());
        }
    }
}

/// Returns the text by which the hand-written `file` declares its generated module.
fn module_declaration(file: &str) -> String {
    let module = checks::MODULE;
    if file == "protocol.rs" {
        // This file is a crate root, so rustc would look for the module beside it.
        format!("\n#[path = \"protocol/{module}.rs\"]\npub mod {module};\n")
    } else {
        format!("\npub mod {module};\n")
    }
}

/// Returns the ID in a path `exercises/ID/exercise.toml`, if it is valid exactly as written.
fn exercise_of(path: &str) -> Option<ExerciseId> {
    let name = path
        .strip_prefix("exercises/")?
        .strip_suffix("/exercise.toml")?;
    let id: ExerciseId = name.parse().ok()?;
    (id.as_str() == name).then_some(id)
}

/// Adds to the course's `files` the missing files of the crate `exercises/ID`, which builds the
/// judge. `settings` has the top-level keys of exercise.toml.
fn add_judge_files(files: &mut Tree, id: &ExerciseId, settings: &Table) {
    let folder = format!("exercises/{id}");

    // The judge does not run workloads, but compiling them finds the mistakes in `checks.rs`.
    let mut main = MAIN.to_owned();
    if files.contains_key(&checks::path(id)) && files.contains_key(&format!("{folder}/workload.rs"))
    {
        main += "mod workload;\n";
    }
    add_if_missing(files, format!("{folder}/main.rs"), main);

    // An exercise with only budgets gets default files. If the author wrote some of these files,
    // the catalog reports the other files as missing.
    if !has_hidden_file(files, id) {
        for (name, template) in HIDDEN {
            add_if_missing(files, format!("{folder}/{name}"), fill(template, id));
        }
    }

    let manifest_path = format!("{folder}/Cargo.toml");
    if !files.contains_key(&manifest_path) {
        let reference = &files[&format!("reference/{id}/Cargo.toml")];
        let manifest = checks_manifest(id, settings, reference);
        files.insert(manifest_path, manifest.into_bytes().into());
    }
}

fn add_if_missing(files: &mut Tree, path: String, text: String) {
    files.entry(path).or_insert(text.into_bytes().into());
}

/// Returns whether an exercise has any of the files of hidden checks or budgets.
fn needs_judge(files: &Tree, id: &ExerciseId) -> bool {
    has_hidden_file(files, id) || files.contains_key(&format!("exercises/{id}/workload.rs"))
}

fn has_hidden_file(files: &Tree, id: &ExerciseId) -> bool {
    HIDDEN
        .iter()
        .any(|(name, _)| files.contains_key(&format!("exercises/{id}/{name}")))
}

/// Returns the `[dependencies]` lines of a manifest, such as `serde.workspace = true`, for the
/// crates that the exercise's `settings` allow and for the `extra` crates.
fn dependencies(settings: &Table, extra: &[&str]) -> String {
    let mut names: Vec<&str> = match settings.get("crates") {
        Some(Value::Array(allowed)) => allowed.iter().filter_map(Value::as_str).collect(),
        _ => Vec::new(),
    };
    names.retain(|name| !extra.contains(name));
    names.extend(extra);

    names
        .iter()
        .map(|name| format!("{name}.workspace = true\n"))
        .collect()
}

/// Returns a default Cargo.toml for a reference solution that lacks the file.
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

/// Returns the manifest of the crate that builds the judge. `reference` holds the Cargo.toml of the
/// reference solution.
fn checks_manifest(id: &ExerciseId, settings: &Table, reference: &[u8]) -> String {
    let reference = Manifest::parse_or_empty(reference);
    let package = reference.package_name().unwrap_or(id.as_str());

    let mut manifest = fill(CHECKS_MANIFEST, id);
    manifest += &format!("{package} = {{ path = \"../../reference/{id}\" }}\n");
    manifest += &dependencies(settings, &["judge", "proptest", "runner", "serde"]);
    manifest
}
