//! `moulinette init`: starter crates for a student.

use std::fs;
use std::path::Path;

use super::{CliError, Common, Exit, output, selection, session};
use crate::course::catalog::Package;
use crate::course::{Course, statement};
use crate::model::ids::{CheckId, CheckKind, ExerciseId};

/// Writes starter crates, statements and public tests into `dir`. Existing files are kept.
pub(super) fn run(dir: &Path, exercises: &[ExerciseId], common: &Common) -> Result<Exit, CliError> {
    let course = session::course(common)?;
    let mut catalog = selection::catalog(&course, exercises, common)?;
    if exercises.is_empty() {
        selection::retain_released(&mut catalog, jiff::Timestamp::now(), common)?;
    }
    let chosen: Vec<&str> = catalog.packages.keys().map(ExerciseId::as_str).collect();
    let (mut written, mut kept) = (0, 0);
    for (id, package) in &catalog.packages {
        let folder = format!("templates/{id}");
        let files = course
            .below(&folder)
            .map(|(path, bytes)| (path["templates/".len()..].to_owned(), bytes.to_vec()));
        let beside = [
            ("STATEMENT.md", statement::render(&course, package)),
            ("tests/spec.rs", public_tests(&course, package)),
        ]
        .map(|(path, text)| (format!("{id}/{path}"), text.into_bytes()));
        for (path, bytes) in files.chain(beside) {
            let path = dir.join(path);
            if path.exists() {
                kept += 1;
                continue;
            }
            let made = path
                .parent()
                .map_or(Ok(()), fs::create_dir_all)
                .and_then(|()| fs::write(&path, bytes));
            made.map_err(|error| CliError::Failed(format!("cannot write `{}`: {error}", path.display())))?;
            written += 1;
        }
    }
    let also = if kept > 0 {
        format!(", kept {kept} that were there")
    } else {
        String::new()
    };
    output::print(&format!(
        "wrote {written} files for {} into `{}`{also}\nnext: `cargo test` in a crate runs its public checks, `moulinette grade {}` grades everything",
        chosen.join(", "),
        dir.display(),
        dir.display()
    ))?;
    Ok(Exit::Done)
}

/// Returns `spec.rs`, with `#[ignore]` on the tests of extensions that are switched off.
fn public_tests(course: &Course, package: &Package) -> String {
    let path = format!("exercises/{}/spec.rs", package.exercise.id);
    let mut text = course.text(&path).unwrap_or_default().into_owned();
    for spec in &package.specs.specs {
        let id = CheckId::new(CheckKind::Spec, &spec.name);
        if package.checks.iter().all(|check| check.id != id)
            && let Some(at) = text.find(&format!("fn {}(", spec.name))
        {
            let line_start = text[..at].rfind('\n').map_or(0, |end| end + 1);
            text.insert_str(line_start, "#[ignore = \"extension, not graded\"]\n");
        }
    }
    text
}
