//! Compares the grading of naive work, and of work that panics at large sizes, with the reference's.
//!
//! `tests/bench/slow_work` has both variants of each exercise, as edits of its reference. They are
//! model-written, from the statement and the reference alone.

use std::fs;

use moulinette_authoring::samples::Files;
use moulinette_course::Course;
use serde::Deserialize;
use serde_json::Value;

use super::session::{Session, Size};
use crate::program::Program;
use crate::{Result, class, print_table};

const FOLDER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/bench/slow_work");

const HEADER: &str = "
| Exercise | Reference: CPU s | s | Naive | Mark | Slowest check | Panics | Mark | Slowest check |
|---|--:|--:|--:|--:|---|--:|--:|---|
";

#[derive(Deserialize)]
struct Variants {
    naive: Variant,
    panics: Variant,
}

#[derive(Default, Deserialize)]
struct Variant {
    edit: Vec<Edit>,
}

#[derive(Deserialize)]
struct Edit {
    file: String,
    find: String,
    replace: String,
}

/// Prints a row for each of the `exercises`, or else for all. A variant's figure is its ratio of CPU
/// time to the reference.
pub fn compare(program: &Program, course: &Course, exercises: &[String]) -> Result<()> {
    let exercises = match exercises {
        [] => course.entries("exercises"),
        named => named.to_vec(),
    };

    print_table(HEADER)?;
    for id in exercises {
        let session = Session::new(program, course, Size::Usual)?;
        let grade = |variant: &Variant| {
            class::write(
                &session.path("work").join(&id),
                &variant.apply(course, &id)?,
            )?;
            session.run(&format!("grade work {id} --no-cache -o card.json"))
        };

        // The first grading also builds the kit, and tests the reference.
        grade(&Variant::default())?;
        let reference = grade(&Variant::default())?;
        let mut row = format!("| {id} | {:.2} | {:.2} |", reference.cpu, reference.wall);

        let variants = read_variants(&id)?;
        for variant in [variants.naive, variants.panics] {
            let ratio = grade(&variant)?.cpu / reference.cpu;
            let card: Value = serde_json::from_slice(&fs::read(session.path("card.json"))?)?;
            let slowest = describe_slowest_check(&card["timing"]["exercises"][&id]["checks"]);
            row += &format!(" {ratio:.1} | {} | {slowest} |", card["mark"]);
        }
        print_table(&(row + "\n"))?;
    }
    Ok(())
}

fn read_variants(id: &str) -> Result<Variants> {
    Ok(toml::from_slice(&fs::read(format!("{FOLDER}/{id}.toml"))?)?)
}

/// Returns the ID and the CPU time of the slowest of the `checks` in a scorecard's timing.
fn describe_slowest_check(checks: &Value) -> String {
    let mut slowest = ("", 0.0);
    for (id, timing) in checks.as_object().into_iter().flatten() {
        let seconds = timing["cpu_ms"].as_f64().unwrap_or_default() / 1e3;
        if seconds > slowest.1 {
            slowest = (id, seconds);
        }
    }
    format!("{}, {:.1} s", slowest.0, slowest.1)
}

impl Variant {
    /// Returns the sources of the reference of the exercise `id`, with these edits.
    fn apply(&self, course: &Course, id: &str) -> Result<Files> {
        let mut files = course.texts(&format!("reference/{id}"));
        files.retain(|path, _| path.starts_with("src/"));

        for Edit {
            file,
            find,
            replace,
        } in &self.edit
        {
            match files.get_mut(file) {
                Some(text) if text.matches(find).count() == 1 => {
                    *text = text.replace(find, replace);
                }
                _ => return Err(format!("reference/{id}/{file} must have `{find}` once").into()),
            }
        }
        Ok(files)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_exercise_has_variants_that_change_its_reference() {
        let course = Course::embedded(moulinette::embedded());

        for id in course.entries("exercises") {
            let reference = Variant::default().apply(&course, &id).unwrap();
            let Variants { naive, panics } = read_variants(&id).unwrap();
            assert_ne!(naive.apply(&course, &id).unwrap(), reference, "{id}");
            assert_ne!(panics.apply(&course, &id).unwrap(), reference, "{id}");
        }
    }
}
