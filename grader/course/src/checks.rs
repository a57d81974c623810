//! Expands an exercise's `checks.rs` into a protocol, a driver, a judge and workloads.
//!
//! ```text
//! /// R1: duplicates are removed.                   judge.rs      private
//! #[check(values = vec(0..5, 0..12))]               judge.rs      private
//! fn each_appears_once(values: &[u32]) -> Vec<u32>  protocol.rs   public
//! { unique(values) }                                driver.rs     public
//! ```
//!
//! `parse` reads the file. `shape` decides how each type is sent to the judge, with the starter's
//! `declarations`, and `convert` writes the conversions. A module for each generated file then
//! puts the author's text together with generated [`code`], which remembers where each piece came
//! from, so that [`CompilerError`] can point at the author's line.

use std::ops::Range;

use syn::spanned::Spanned;

use crate::diagnostic::{Diagnostic, Location};
use crate::discovery::Header;
use crate::source_edit::bytes;
use crate::{Course, Tree};
use code::Code;
use declarations::Declarations;
use moulinette_model::exercise::{Budget, Exercise};
use moulinette_model::ids::ExerciseId;

mod budget;
mod call_text;
mod check;
mod code;
mod compiler_error;
mod convert;
mod declarations;
mod driver;
mod function;
mod helpers;
mod judge;
mod parse;
mod protocol;
mod settings;
mod shape;
mod workload;

pub use compiler_error::{CompilerError, Highlight};

/// Returns the path of the file in a course.
pub fn path(id: &ExerciseId) -> String {
    format!("exercises/{id}/checks.rs")
}

/// The meaning of a `checks.rs`.
#[derive(Debug)]
pub struct Expansion {
    /// The name and the doc comment of each hidden check.
    pub(crate) checks: Vec<(String, Header)>,
    budgets: Vec<Budget>,
    /// Each requirement that a check or a budget names, with the place of that function's name.
    requirements: Vec<(String, Range<usize>)>,
    /// The generated files, by their name in `exercises/ID/`.
    files: Vec<(&'static str, Code)>,
}

/// Expands `text` as the `checks.rs` of an exercise. Compiles nothing.
///
/// # Errors
///
/// Returns the first mistake, such as a type that cannot be compared.
pub fn expand(course: &Course, id: &ExerciseId, text: &str) -> Result<Expansion, Diagnostic> {
    Expansion::new(course.tree(), id, text).map_err(|mistake| mistake.locate(course, id, text))
}

/// Expands the exercise's own `checks.rs`, if it has one.
pub(crate) fn read(course: &Course, id: &ExerciseId) -> Result<Option<Expansion>, Diagnostic> {
    let text = course.text(&path(id));
    text.map(|text| expand(course, id, &text)).transpose()
}

/// Returns the names and texts of the files that the exercise's `checks.rs` stands for. There are
/// none if it has a mistake, which the catalog reports.
pub(crate) fn generated_files(files: &Tree, id: &ExerciseId) -> Vec<(&'static str, String)> {
    let Some(bytes) = files.get(&path(id)) else {
        return Vec::new();
    };
    let Ok(expansion) = Expansion::new(files, id, &String::from_utf8_lossy(bytes)) else {
        return Vec::new();
    };

    let generated = expansion.files.into_iter();
    generated.map(|(name, code)| (name, code.text)).collect()
}

/// Adds the budgets of the exercise's `checks.rs` to its settings.
///
/// # Errors
///
/// Fails if the file has a mistake, or disagrees with the exercise's other files.
pub(crate) fn add_budgets(course: &Course, exercise: &mut Exercise) -> Result<(), Diagnostic> {
    let id = &exercise.id;
    let Some(expansion) = read(course, id)? else {
        return Ok(());
    };

    for (name, code) in &expansion.files {
        let used = course.bytes(&format!("exercises/{id}/{name}"));
        let has_own_budgets = *name == workload::FILE && !exercise.budgets.is_empty();
        if used != Some(code.text.as_bytes()) || has_own_budgets {
            return Err(Diagnostic::about(
                course.label(&path(id)),
                format!("this file stands for `{name}`, which the exercise also has or needs"),
                "write all hidden checks in one way, and all budgets in one way",
            ));
        }
    }

    for (requirement, place) in expansion.requirements {
        let mut known = exercise.requirements.iter();
        if !known.any(|known| known.id == requirement) {
            let mistake = Mistake {
                place,
                message: format!("exercise.toml has no requirement `{requirement}`"),
                remedy: format!(
                    "add a `[[requirement]]` with `id = \"{requirement}\"` and a `text`"
                ),
            };
            let text = course.text(&path(id)).unwrap_or_default();
            return Err(mistake.locate(course, id, &text));
        }
    }

    exercise.budgets.extend(expansion.budgets);
    Ok(())
}

impl Expansion {
    fn new(files: &Tree, id: &ExerciseId, text: &str) -> Result<Self, Mistake> {
        let items = parse::items(text)?;
        let declarations = Declarations::read(files, id, &items);
        let file = parse::File::new(text, &items, &declarations)?;
        let protocol_crate = format!("{}_protocol", id.crate_name());

        let mut expansion = Self {
            checks: Vec::new(),
            budgets: Vec::new(),
            requirements: Vec::new(),
            files: Vec::new(),
        };
        for check in &file.checks {
            let name = &check.first.name;
            expansion.add_requirements(&check.header.requirements, name);
            expansion
                .checks
                .push((name.to_string(), check.header.clone()));
        }
        for budget in &file.budgets {
            let requirements = [budget.settings.requirement.clone()];
            expansion.add_requirements(&requirements, &budget.function.name);
            expansion.budgets.push(budget.settings.clone());
        }

        if !file.checks.is_empty() {
            expansion.files.extend([
                ("protocol.rs", protocol::write(&file)),
                ("driver.rs", driver::write(&file, &protocol_crate)?),
                ("judge.rs", judge::write(&file, &protocol_crate)),
            ]);
        }
        if !file.budgets.is_empty() {
            expansion
                .files
                .push((workload::FILE, workload::write(&file)?));
        }
        Ok(expansion)
    }

    fn add_requirements(&mut self, requirements: &[String], function: &syn::Ident) {
        for requirement in requirements {
            self.requirements
                .push((requirement.clone(), bytes(function)));
        }
    }
}

/// A mistake that the grader finds without the compiler.
#[derive(Debug)]
struct Mistake {
    /// A range of bytes in `checks.rs`.
    place: Range<usize>,
    message: String,
    remedy: String,
}

impl Mistake {
    fn new(at: &impl Spanned, message: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self {
            place: bytes(at),
            message: message.into(),
            remedy: remedy.into(),
        }
    }

    fn locate(self, course: &Course, id: &ExerciseId, text: &str) -> Diagnostic {
        Diagnostic {
            file: course.label(&path(id)),
            location: Some(Location::of(text, self.place)),
            message: self.message,
            remedy: self.remedy,
        }
    }
}

impl From<syn::Error> for Mistake {
    fn from(error: syn::Error) -> Self {
        Self {
            place: error.span().byte_range(),
            message: error.to_string(),
            remedy: "correct the syntax; see \"The file checks.rs\" in the manual".to_owned(),
        }
    }
}

#[cfg(test)]
mod tests;
