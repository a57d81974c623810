//! `--keep`: writes the graded code as a cargo workspace, to reproduce a build by hand.

use std::fs;
use std::path::Path;

use super::CliError;
use crate::course::Course;
use crate::course::catalog::Catalog;
use crate::model::exercise::Exercise;
use crate::submission::load::{LoadOutcome, Sources, Submission};
use crate::submission::manifest::Manifest;

/// First line of the workspace manifest. It marks the directory as safe to overwrite.
const MARK: &str = "# Written by `moulinette grade --keep`, which replaces what is here.\n";

/// Writes one package per submitted exercise, with the public checks as its tests.
pub(super) fn packages(
    directory: &Path,
    course: &Course,
    catalog: &Catalog,
    submission: &Submission,
) -> Result<(), CliError> {
    if !is_free(directory) {
        return Err(CliError::Usage(format!(
            "`{}` holds other files, which `--keep` would replace; give a new directory",
            directory.display()
        )));
    }
    let root: toml::Table = course
        .text("Cargo.toml")
        .unwrap_or_default()
        .parse()
        .unwrap_or_default();
    let versions = root
        .get("workspace")
        .and_then(|workspace| workspace.get("dependencies")?.as_table().cloned())
        .unwrap_or_default();
    let mut members = Vec::new();
    for (id, outcome) in &submission.exercises {
        let (LoadOutcome::Received(sources), Some(package)) = (outcome, catalog.packages.get(id)) else {
            continue;
        };
        members.push(id.to_string());
        let root = directory.join(id.as_str());
        for (path, text) in &sources.files {
            write(&root.join(path), text)?;
        }
        for (path, bytes) in &sources.assets {
            write(&root.join(path), bytes)?;
        }
        let spec = course.text(&format!("exercises/{id}/spec.rs")).unwrap_or_default();
        write(&root.join("tests/spec.rs"), spec.as_bytes())?;
        write(
            &root.join("Cargo.toml"),
            manifest(sources, &package.exercise, &versions).to_string(),
        )?;
    }
    let table = toml::toml! { workspace = { resolver = "3", members = members } };
    write(&directory.join("Cargo.toml"), format!("{MARK}{table}"))
}

/// Returns a manifest with the submission's own settings and the course's versions of the crates.
fn manifest(sources: &Sources, exercise: &Exercise, versions: &toml::Table) -> toml::Table {
    let own = Manifest::read(sources);
    let mut dependencies = toml::Table::new();
    let declared = own.dependencies("");
    for package in &exercise.crates {
        let mut entry = match versions.get(package) {
            Some(toml::Value::Table(entry)) => entry.clone(),
            Some(version) => toml::Table::from_iter([("version".to_owned(), version.clone())]),
            None => continue,
        };
        entry.insert("package".to_owned(), package.as_str().into());
        let alias = declared.iter().find(|one| one.package == package.replace('-', "_"));
        dependencies.insert(alias.map_or(package, |one| &one.name).clone(), entry.into());
    }
    let enabled: Vec<_> = own.features().into_iter().filter(|name| *name != "default").collect();
    let mut features: toml::Table = enabled
        .iter()
        .map(|name| ((*name).to_owned(), toml::Value::Array(Vec::new())))
        .collect();
    features.insert("default".to_owned(), enabled.into());
    let (name, edition) = (exercise.id.to_string(), own.edition().to_string());
    let path = own.entry(sources, &exercise.entry).unwrap_or_default();
    let mut manifest = toml::toml! {
        package = { name = name, edition = edition, build = false }
        lib = { path = path }
    };
    manifest.insert("dependencies".to_owned(), dependencies.into());
    manifest.insert("features".to_owned(), features.into());
    manifest
}

/// Returns whether the directory is new, empty, or was written by an earlier `--keep`.
fn is_free(directory: &Path) -> bool {
    let is_ours = fs::read_to_string(directory.join("Cargo.toml")).is_ok_and(|text| text.starts_with(MARK));
    is_ours || fs::read_dir(directory).map_or(true, |mut entries| entries.next().is_none())
}

fn write(path: &Path, content: impl AsRef<[u8]>) -> Result<(), CliError> {
    let made = path
        .parent()
        .map_or(Ok(()), fs::create_dir_all)
        .and_then(|()| fs::write(path, content));
    made.map_err(|error| CliError::Failed(format!("cannot write `{}` for --keep: {error}", path.display())))
}
