//! The cases of an exercise: runs of a program, each with its input and its expected results.
//!
//! They are the files in `exercises/ID/cases`, named as for the crate trycmd. See
//! `docs/programs.md`. The reference supplies the results that a case leaves out; see [`Answer`].

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::Course;
use crate::diagnostic::Diagnostic;
use crate::discovery::Header;
use moulinette_model::check::CheckInfo;
use moulinette_model::command_line::quote;
use moulinette_model::ids::{CheckId, CheckKind, ExerciseId};

mod layout;
mod settings;
#[cfg(test)]
mod tests;

pub use layout::{Role, classify};

/// The name of the folder of cases, in an exercise and in a student's crate.
pub const FOLDER: &str = "cases";

/// One run of a program.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Case {
    /// The path of its files in the folder of cases, without their extension: `secret/long`.
    name: String,
    /// Its files, by path in that folder.
    pub files: BTreeMap<String, Vec<u8>>,
    /// The name of the program.
    pub program: String,
    /// The program's arguments.
    pub args: Vec<String>,
    /// The expected exit status. `None` until the reference has given one.
    pub status: Option<Status>,
    /// Whether outputs are compared byte for byte.
    pub is_binary: bool,
    /// Whether it is withheld from students.
    pub is_secret: bool,
    header: Header,
}

/// An expected exit status.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    /// 0.
    Success,
    /// Any other than 0.
    Failed,
    /// Exactly this one.
    Code(u8),
}

/// The results of the reference on a case that does not state them all. `tests.lock` keeps them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The exit status.
    pub status: u8,
    /// Standard output, unless the case has a file for it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stdout: Option<String>,
}

impl Status {
    /// Returns whether a program may exit with `status`.
    pub fn accepts(self, status: i32) -> bool {
        match self {
            Self::Success => status == 0,
            Self::Failed => status != 0,
            Self::Code(code) => status == i32::from(code),
        }
    }
}

impl Case {
    /// Returns the contents of standard input.
    pub fn input(&self) -> &[u8] {
        self.file(Role::Input).map_or(&[], |(_, bytes)| bytes)
    }

    /// Returns the expected standard output, unless the reference has yet to give it.
    pub fn output(&self) -> Option<&[u8]> {
        self.file(Role::Output).map(|(_, bytes)| bytes)
    }

    /// Returns the files of the program's working directory, by path in it.
    pub fn working_files(&self) -> impl Iterator<Item = (&str, &[u8])> {
        self.files
            .iter()
            .filter_map(|(path, bytes)| match classify(path)? {
                (_, Role::Data(inner)) => Some((inner, bytes.as_slice())),
                _ => None,
            })
    }

    /// Returns whether both the expected output and the expected status are known.
    pub fn is_complete(&self) -> bool {
        self.output().is_some() && self.status.is_some()
    }

    /// Returns the arguments as they are typed in a shell.
    pub fn quoted_args(&self) -> String {
        let words: Vec<_> = self.args.iter().map(|arg| quote(arg)).collect();
        words.join(" ")
    }

    /// Takes the results that the case lacks from the reference's `answer`.
    pub(crate) fn complete(&mut self, answer: &Answer) {
        self.status.get_or_insert(Status::Code(answer.status));
        if self.output().is_none()
            && let Some(stdout) = &answer.stdout
        {
            let path = format!("{}.stdout", self.name);
            self.files.insert(path, stdout.clone().into_bytes());
        }
    }

    /// Returns a key that puts public cases first, and `9` before `10`.
    pub(crate) fn rank(&self) -> (bool, &str, usize, &str) {
        let stem = self.name.trim_end_matches(|c: char| c.is_ascii_digit());
        (self.is_secret, stem, self.name.len(), &self.name)
    }

    /// Describes its check. `has_other_programs` tells whether cargo needs the program's name.
    pub(crate) fn describe(&self, id: CheckId, has_other_programs: bool) -> CheckInfo {
        let Header {
            requirements,
            mut summary,
        } = self.header.clone();
        // A comment without a requirement was not written for students.
        if self.is_secret && requirements.is_empty() {
            summary.clear();
        }

        // `cargo run` would start the program without the files of the case.
        let has_command = !self.is_secret && self.working_files().next().is_none();
        CheckInfo {
            is_secret: self.is_secret,
            command: has_command.then(|| self.command(has_other_programs)),
            ..CheckInfo::new(id, requirements, summary)
        }
    }

    /// Returns the command that runs the case in a student's crate.
    fn command(&self, has_other_programs: bool) -> String {
        let mut command = "cargo run".to_owned();
        if has_other_programs {
            command += &format!(" --bin {}", self.program);
        }
        if !self.args.is_empty() {
            command += &format!(" -- {}", self.quoted_args());
        }

        let input = match self.file(Role::Input) {
            Some((path, _)) => format!("{FOLDER}/{path}"),
            None => "/dev/null".to_owned(),
        };
        format!("{command} < {}", quote(&input))
    }

    /// Returns the path and the contents of the file that has this `role`.
    fn file(&self, role: Role<'_>) -> Option<(&str, &[u8])> {
        let has_role = |path: &str| classify(path).is_some_and(|(_, found)| found == role);
        let (path, bytes) = self.files.iter().find(|(path, _)| has_role(path))?;
        Some((path, bytes))
    }
}

/// Returns the path in the course of an exercise's folder of cases.
pub fn folder(id: &ExerciseId) -> String {
    format!("exercises/{id}/{FOLDER}")
}

/// Reads the cases of an exercise whose reference has these `programs`.
pub(crate) fn read(
    course: &Course,
    id: &ExerciseId,
    programs: &[&str],
) -> Result<BTreeMap<CheckId, Case>, Diagnostic> {
    let folder = folder(id);
    let mut cases = BTreeMap::new();
    for mut case in group_files(course, &folder)? {
        let label = course.label(&format!("{folder}/{}.toml", case.name));
        if programs.is_empty() {
            let message = format!("there are cases, but `reference/{id}` has no program");
            let remedy = "write its `src/main.rs`, or remove the cases";
            return Err(Diagnostic::about(course.label(&folder), message, remedy));
        }

        settings::apply(&mut case, &label, programs)?;

        let check = CheckId::new(CheckKind::Case, layout::check_name(&case.name));
        let name = case.name.clone();
        if let Some(other) = cases.insert(check.clone(), case) {
            let message = format!("`{}` and `{name}` are both the check `{check}`", other.name);
            return Err(Diagnostic::about(
                course.label(&folder),
                message,
                "rename one",
            ));
        }
    }
    Ok(cases)
}

/// Returns a case for each name in `folder`, with only its files.
fn group_files(course: &Course, folder: &str) -> Result<Vec<Case>, Diagnostic> {
    let mut cases: BTreeMap<&str, Case> = BTreeMap::new();
    for (location, bytes) in course.below(folder) {
        let path = &location[folder.len() + 1..];
        let Some((name, role)) = classify(path) else {
            if path.ends_with(".md") {
                continue;
            }
            return Err(Diagnostic::about(
                course.label(location),
                "the file is no part of a case",
                "name it `NAME.stdin`, `NAME.stdout` or `NAME.toml`, or remove it",
            ));
        };

        let case = cases.entry(name).or_insert_with(|| Case {
            name: name.to_owned(),
            is_secret: layout::is_secret(name),
            ..Case::default()
        });
        if let Some((other, _)) = case.file(role) {
            let message = format!("`{other}` has the same meaning");
            return Err(Diagnostic::about(
                course.label(location),
                message,
                "keep one of them",
            ));
        }
        case.files.insert(path.to_owned(), bytes.to_vec());
    }
    Ok(cases.into_values().collect())
}
