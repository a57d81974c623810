//! Generates an example class from the templates, samples and mutants.
//!
//! Of all submitted exercises, 15 % are untouched starters, 5 % do not compile and 2 % hang. The
//! others alternate between samples and mutants, each made distinct by an extra item.

use std::path::{Path, PathBuf};

use moulinette_authoring::samples::{self, Files};
use moulinette_course::Course;
use serde::Deserialize;

use crate::Result;
use crate::stage;

pub mod hangs;

use hangs::SITES;

#[derive(Deserialize)]
struct Mutants {
    mutant: Vec<Mutant>,
}

#[derive(Deserialize)]
struct Mutant {
    file: String,
    find: String,
    replace: String,
}

/// Writes one folder per student, and returns the folders.
pub fn generate(
    course: &Course,
    exercises: &[String],
    root: &Path,
    students: usize,
) -> Result<Vec<PathBuf>> {
    let class: Vec<_> = (0..students)
        .map(|number| root.join(format!("example-{number:04}")))
        .collect();
    let sites: Vec<_> = SITES
        .iter()
        .filter(|site| exercises.iter().any(|id| id == site.0))
        .collect();
    // Only some exercises have a place for a hang, so they share the quota.
    let hangs = if sites.is_empty() {
        0
    } else {
        (students * exercises.len() + 25) / 50
    };
    for (column, id) in exercises.iter().enumerate() {
        let mut own_hangs = (0..hangs).filter(|hang| sites[hang % sites.len()].0 == id);
        for (number, folder) in class.iter().enumerate() {
            // 37 is coprime to 100, so every 100 students take each percentile once.
            let percentile = (number * 37 + column * 20) % 100;
            let mut files = if percentile < 15 {
                write(&folder.join(id), &course.texts(&format!("templates/{id}")))?;
                continue;
            } else if percentile >= 20
                && number >= students * column / exercises.len()
                && let Some(hang) = own_hangs.next()
            {
                hanging(course, *sites[hang % sites.len()], hang)?
            } else if number % 2 == 0 {
                sample(course, id, number / 2)?
            } else {
                mutant(course, id, number / 2)?
            };
            let kind = if percentile < 20 { "bool" } else { "usize" };
            for (_, text) in files.iter_mut().filter(|(path, _)| path.ends_with(".rs")) {
                *text += &format!("\nconst _: {kind} = {number};\n");
            }
            write(&folder.join(id), &files)?;
        }
    }
    Ok(class)
}

fn sample(course: &Course, id: &str, index: usize) -> Result<Files> {
    let mut names = course.entries(&format!("{}/{id}", samples::FOLDER));
    names.retain(|name| name != "does-not-compile");
    let name = names
        .iter()
        .cycle()
        .nth(index)
        .ok_or("the exercise has no samples")?;
    Ok(samples::files(course, &format!("{id}/{name}"))?)
}

fn mutant(course: &Course, id: &str, index: usize) -> Result<Files> {
    let all: Mutants = toml::from_str(
        &course
            .text(&format!("exercises/{id}/mutants.toml"))
            .unwrap_or_default(),
    )?;
    let mutant = &all.mutant[index % all.mutant.len()];
    edit_reference(course, id, &mutant.file, |text| {
        Some(text.replacen(&mutant.find, &mutant.replace, 1))
    })
}

fn hanging(
    course: &Course,
    (id, file, function): (&str, &str, &str),
    index: usize,
) -> Result<Files> {
    let (_, code) = hangs::faults(function)
        .cycle()
        .nth(index / SITES.len())
        .ok_or("no fault fits")?;
    edit_reference(course, id, file, |text| hangs::insert(text, function, code))
}

fn edit_reference(
    course: &Course,
    id: &str,
    file: &str,
    edit: impl FnOnce(&str) -> Option<String>,
) -> Result<Files> {
    let mut files = course.texts(&format!("reference/{id}"));
    files.retain(|path, _| path.starts_with("src/"));
    let edited = files.get(file).and_then(|text| edit(text));
    files.insert(
        file.to_owned(),
        edited.ok_or_else(|| format!("cannot edit reference/{id}/{file}"))?,
    );
    Ok(files)
}

pub fn write(folder: &Path, files: &Files) -> Result<()> {
    for (path, text) in files {
        stage::write(&folder.join(path), text.as_bytes())?;
    }
    Ok(())
}
