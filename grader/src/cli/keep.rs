//! `--keep`: leaves an ordinary cargo package of what was graded, to reproduce a build by hand.

use std::fs;
use std::path::Path;

use super::CliError;
use crate::course::Course;
use crate::course::catalog::Catalog;
use crate::submission::load::{Intake, Submission};

/// How a manifest begins that was written here.
const MARK: &str = "# Written by `moulinette grade --keep`, which replaces what is here.\n";

/// Writes a workspace with a package for each received exercise: its sources, the public checks as its tests, the allowed crates.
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
    let mut members = Vec::new();
    for (id, intake) in &submission.exercises {
        let (Intake::Received(sources), Some(package)) = (intake, catalog.packages.get(id)) else {
            continue;
        };
        members.push(id.to_string());
        let root = directory.join(id.as_str());
        for (path, text) in &sources.files {
            write(&root.join(path), text)?;
        }
        let spec = course.text(&format!("exercises/{id}/spec.rs")).unwrap_or_default();
        write(&root.join("tests/spec.rs"), &spec)?;
        let crates: String = package
            .exercise
            .crates
            .iter()
            .map(|name| format!("{name}.workspace = true\n"))
            .collect();
        let manifest = format!(
            "[package]\nname = \"{id}\"\nedition = \"2024\"\n\n[lib]\npath = {:?}\n\n[dependencies]\n{crates}",
            package.exercise.entry
        );
        write(&root.join("Cargo.toml"), &manifest)?;
    }
    let mut root: toml::Table = course
        .text("Cargo.toml")
        .unwrap_or_default()
        .parse()
        .unwrap_or_default();
    let mut workspace = toml::Table::new();
    workspace.insert("resolver".into(), "3".into());
    workspace.insert(
        "members".into(),
        toml::Value::Array(members.into_iter().map(toml::Value::from).collect()),
    );
    if let Some(mut versions) = root
        .remove("workspace")
        .and_then(|mut value| value.as_table_mut()?.remove("dependencies"))
    {
        if let Some(table) = versions.as_table_mut() {
            table.retain(|_, value| value.get("path").is_none());
        }
        workspace.insert("dependencies".into(), versions);
    }
    let table = toml::Table::from_iter([("workspace".to_owned(), toml::Value::Table(workspace))]);
    write(&directory.join("Cargo.toml"), &format!("{MARK}{table}"))
}

/// Whether nothing is lost there: it is new, empty, or was written by an earlier call.
fn is_free(directory: &Path) -> bool {
    let is_ours = fs::read_to_string(directory.join("Cargo.toml")).is_ok_and(|text| text.starts_with(MARK));
    is_ours || fs::read_dir(directory).map_or(true, |mut entries| entries.next().is_none())
}

fn write(path: &Path, text: &str) -> Result<(), CliError> {
    let made = path
        .parent()
        .map_or(Ok(()), fs::create_dir_all)
        .and_then(|()| fs::write(path, text));
    made.map_err(|error| CliError::Failed(format!("cannot write `{}` for --keep: {error}", path.display())))
}
