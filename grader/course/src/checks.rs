//! Expands an exercise's `checks.rs` into a protocol, a driver, a judge and workloads.
//!
//! Each part of a check ends up in one of the generated files. Students get only the public files.
//!
//! ```text
//! /// R1: duplicates are removed.                   judge.rs      private
//! #[check(values = vec(0..5, 0..12))]               judge.rs      private
//! fn each_appears_once(values: &[u32]) -> Vec<u32>  protocol.rs   public
//! { unique(values) }                                driver.rs     public
//! ```
//!
//! If the exercise has a hand-written judge, these files become its modules; see `placement`.
//!
//! The expansion has three steps:
//!
//! 1. `parse` sorts the items of the file into checks, budgets and helpers.
//! 2. `shape` works out the structure of each argument and result, from the starter's
//!    `declarations`. `convert` uses that structure to send values between the judge and the
//!    runner.
//! 3. `protocol`, `driver`, `judge` and `workload` each write one file, as [`code::Code`]. That
//!    type remembers where each piece came from, so that [`Expansion::origin`] can point at the
//!    author's line.

use std::collections::BTreeMap;
use std::ops::Range;

use syn::spanned::Spanned;

use crate::diagnostic::{Diagnostic, Location};
use crate::rust::source_edit::bytes;
use crate::{Course, Tree};
use code::Code;
use declarations::Declarations;
use discovery::Header;
use moulinette_model::exercise::{Budget, Exercise};
use moulinette_model::ids::ExerciseId;

pub mod acceptor;
mod budget;
mod call_text;
mod check;
mod code;
mod convert;
mod declarations;
pub mod discovery;
mod driver;
mod function;
mod helpers;
mod judge;
mod operations;
mod parse;
mod placement;
mod protocol;
mod settings;
mod shape;
mod syntax;
mod workload;

pub use placement::MODULE;
use placement::Placement;
pub(crate) use placement::{DRIVER_MODULE_FILE, ROOT_FILES};

/// Returns the path of an exercise's `checks.rs`, relative to the root of the course.
pub fn path(id: &ExerciseId) -> String {
    format!("exercises/{id}/checks.rs")
}

/// The hidden checks and budgets that a `checks.rs` declares, and the files generated from it.
#[derive(Debug)]
pub struct Expansion {
    /// The name and the doc comment of each hidden check.
    pub(crate) checks: Vec<(String, Header)>,
    /// The names of the steps of all hidden checks.
    steps: Vec<String>,
    /// The settings of each budget, in the same form as a `[[budget]]` of exercise.toml.
    budgets: Vec<Budget>,
    /// The sentence in the doc comment of each budget, by the budget's name.
    pub(crate) budget_summaries: BTreeMap<String, String>,
    /// The ID of each requirement that a check or a budget names, with the byte range of the name
    /// of that check's or budget's function.
    requirements: Vec<(String, Range<usize>)>,
    /// The generated files, by their name in `exercises/ID/`.
    files: Vec<(&'static str, Code)>,
    placement: Placement,
}

/// Expands `text` as the `checks.rs` of an exercise. Compiles nothing.
///
/// # Errors
///
/// Returns the first mistake, such as a type that cannot be compared.
fn expand(course: &Course, id: &ExerciseId, text: &str) -> Result<Expansion, Diagnostic> {
    Expansion::new(course.tree(), id, text).map_err(|mistake| mistake.locate(course, id, text))
}

/// Expands the exercise's own `checks.rs`, if it has one.
pub fn read(course: &Course, id: &ExerciseId) -> Result<Option<Expansion>, Diagnostic> {
    let text = course.text(&path(id));
    text.map(|text| expand(course, id, &text)).transpose()
}

/// Returns the names of the hidden checks that the exercise's `checks.rs` declares. Returns none if
/// that file is missing or has a mistake.
pub fn names(course: &Course, id: &ExerciseId) -> Vec<String> {
    let Ok(Some(expansion)) = read(course, id) else {
        return Vec::new();
    };
    expansion.checks.into_iter().map(|(name, _)| name).collect()
}

/// Like [`names`], but returns the names of the checks' steps.
pub fn step_names(course: &Course, id: &ExerciseId) -> Vec<String> {
    let expansion = read(course, id).ok().flatten();
    expansion.map(|it| it.steps).unwrap_or_default()
}

/// Returns whether the exercise's `checks.rs` declares a hidden check or a budget called `name`.
pub fn declares(course: &Course, id: &ExerciseId, name: &str) -> bool {
    let Ok(Some(expansion)) = read(course, id) else {
        return false;
    };
    let is_check = expansion.checks.iter().any(|(check, _)| check == name);
    is_check || expansion.budget_summaries.contains_key(name)
}

/// Returns the name and the text of each file that is generated from the exercise's `checks.rs`.
/// Returns no files if `checks.rs` is missing or has a mistake. The catalog reports mistakes later.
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

/// Adds the budgets that the exercise's `checks.rs` declares to the settings in `exercise`.
///
/// # Errors
///
/// Fails if `checks.rs` has a mistake, names an unknown requirement, or conflicts with a
/// hand-written judge or with the budgets of exercise.toml.
pub(crate) fn add_budgets(course: &Course, exercise: &mut Exercise) -> Result<(), Diagnostic> {
    let id = &exercise.id;
    let Some(expansion) = read(course, id)? else {
        return Ok(());
    };

    expansion.require_no_conflict(course, exercise)?;
    if let Err(mistake) = expansion.require_known_requirements(exercise) {
        let text = course.text(&path(id)).unwrap_or_default();
        return Err(mistake.locate(course, id, &text));
    }

    exercise.budgets.extend(expansion.budgets);
    Ok(())
}

impl Expansion {
    /// Returns the bytes of `checks.rs` from which the `bytes` of the file `name` in `exercises/ID/`
    /// were generated, and the advice for an error there. Returns `None` if there is no such origin.
    pub fn origin(&self, name: &str, bytes: &Range<usize>) -> Option<(Range<usize>, &str)> {
        let (_, code) = self.files.iter().find(|(file, _)| *file == name)?;
        code.origin(bytes)
    }

    /// Parses `text`, the `checks.rs` of the exercise `id`, and generates the protocol, the driver,
    /// the judge and the workloads from it. `files` are the course's files, in which the starter
    /// and the reference declare the types that the checks use.
    fn new(files: &Tree, id: &ExerciseId, text: &str) -> Result<Self, Mistake> {
        let items = parse::items(text)?;
        let declarations = Declarations::read(files, id, &items);
        let file = parse::File::new(text, &items, &declarations)?;

        let mut expansion = Self {
            checks: Vec::new(),
            steps: Vec::new(),
            budgets: Vec::new(),
            budget_summaries: BTreeMap::new(),
            requirements: Vec::new(),
            files: Vec::new(),
            placement: Placement::Alone,
        };
        for check in &file.checks {
            let name = &check.first_step.name;
            expansion.add_requirements(&check.header.requirements, name);
            expansion
                .checks
                .push((name.to_string(), check.header.clone()));
            for step in check.steps() {
                expansion.steps.push(step.id.clone());
            }
        }
        for budget in &file.budgets {
            let requirements = [budget.settings.requirement.clone()];
            expansion.add_requirements(&requirements, &budget.function.name);
            expansion.budgets.push(budget.settings.clone());

            let name = budget.settings.id.clone();
            expansion
                .budget_summaries
                .insert(name, budget.summary.clone());
        }

        // Generate only the files that are needed.
        if !file.checks.is_empty() {
            expansion.placement = choose_placement(files, id, &file);
            expansion.write_checks(id, &file)?;
        }
        if !file.budgets.is_empty() {
            expansion
                .files
                .push((workload::FILE, workload::write(&file)?));
        }
        Ok(expansion)
    }

    /// Generates the protocol, the driver and the judge of the checks in `file`.
    fn write_checks(&mut self, id: &ExerciseId, file: &parse::File<'_>) -> Result<(), Mistake> {
        let protocol_path = self.placement.protocol_path(id);
        let code = [
            protocol::write(file),
            driver::write(file, &protocol_path)?,
            judge::write(file, &protocol_path, self.placement),
        ];
        self.files
            .extend(self.placement.files().into_iter().zip(code));
        Ok(())
    }

    /// Returns whether the exercise's `judge.rs` is generated, so that it has no further checks.
    pub(crate) fn is_whole_judge(&self) -> bool {
        !self.checks.is_empty() && self.placement == Placement::Alone
    }

    /// Fails if the author wrote a file that must be generated from `checks.rs`, or declares budgets
    /// both in `checks.rs` and elsewhere.
    fn require_no_conflict(&self, course: &Course, exercise: &Exercise) -> Result<(), Diagnostic> {
        let id = &exercise.id;
        let conflict = |message: String, remedy: &str| {
            Err(Diagnostic::about(course.label(&path(id)), message, remedy))
        };

        for (name, code) in &self.files {
            // Generated files are added to the course in memory. So the course has the generated
            // text, unless the author wrote a file of the same name.
            let in_course = course.bytes(&format!("exercises/{id}/{name}"));
            let is_hand_written = in_course != Some(code.text.as_bytes());
            let is_workload = *name == workload::FILE;

            if is_workload && (is_hand_written || !exercise.budgets.is_empty()) {
                return conflict(
                    "this file has a `#[budget]`, but the exercise also has a `workload.rs` or a \
                     `[[budget]]` in exercise.toml"
                        .to_owned(),
                    "move all budgets into `checks.rs`, or move all of them to `workload.rs` and \
                     exercise.toml",
                );
            }
            if is_hand_written {
                return conflict(
                    format!("this file has a `#[check]`, but the exercise also has a `{name}`"),
                    "remove that file; a hand-written judge needs all of `protocol.rs`, \
                     `driver.rs` and `judge.rs`, and no module `checks_rs`",
                );
            }
        }
        Ok(())
    }

    /// Fails if a check or a budget names a requirement that exercise.toml does not have.
    fn require_known_requirements(&self, exercise: &Exercise) -> Result<(), Mistake> {
        for (id, place) in &self.requirements {
            let is_known = exercise.requirements.iter().any(|known| known.id == *id);
            if !is_known {
                return Err(Mistake {
                    place: place.clone(),
                    message: format!("exercise.toml has no requirement `{id}`"),
                    remedy: format!("add a `[[requirement]]` with `id = \"{id}\"` and a `text`"),
                });
            }
        }
        Ok(())
    }

    /// Records that `function` names these `requirements`, so that they can be validated later.
    fn add_requirements(&mut self, requirements: &[String], function: &syn::Ident) {
        for requirement in requirements {
            self.requirements
                .push((requirement.clone(), bytes(function)));
        }
    }
}

/// Returns the place for the code of the checks in `file`. The course's `files` may already have the
/// generated `judge.rs`, so only a judge with another text counts as hand-written.
fn choose_placement(files: &Tree, id: &ExerciseId, file: &parse::File<'_>) -> Placement {
    let Some(existing) = files.get(&format!("exercises/{id}/judge.rs")) else {
        return Placement::Alone;
    };

    let alone = Placement::Alone;
    let generated = judge::write(file, &alone.protocol_path(id), alone);
    if **existing == *generated.text.as_bytes() {
        Placement::Alone
    } else {
        Placement::BesideJudge
    }
}

/// A mistake in a `checks.rs` that the grader finds without the compiler.
#[derive(Debug)]
struct Mistake {
    /// The bytes of `checks.rs` that the message points at.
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

    /// Converts the mistake to a diagnostic that quotes its line. `text` is the whole `checks.rs`.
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
