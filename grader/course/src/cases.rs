//! The cases of an exercise: runs of a program, each with its input and its expected results.
//!
//! A case is a group of files in `exercises/ID/cases`, which are named as for the crate trycmd. See
//! `docs/programs.md`. If a case leaves out an expected result, the reference supplies an
//! [`Answer`].

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::Course;
use crate::checks::discovery::Header;
use crate::checks::{self, acceptor};
use crate::diagnostic::Diagnostic;
use moulinette_model::check::CheckInfo;
use moulinette_model::command_line::quote;
use moulinette_model::comparison::{CaseSettings, Comparison, Mode};
use moulinette_model::ids::{CheckId, CheckKind, ExerciseId};

mod layout;
mod settings;
#[cfg(test)]
mod tests;

pub use layout::{Entry, Role, classify, is_note};

/// The name of the folder of cases, in an exercise and in a student's crate.
pub const FOLDER: &str = "cases";

/// One run of a program on a given input, with the expected output and exit status.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Case {
    /// The path of the case's files in the folder of cases, without the extension: `secret/long`.
    pub name: String,
    /// The contents of the case's files, by path in the folder of cases.
    pub files: BTreeMap<String, Vec<u8>>,
    /// The name of the program.
    pub program: String,
    /// The program's arguments.
    pub args: Vec<String>,
    /// The expected exit status. If the case states none, this is `None` until the reference's
    /// [`Answer`] is added.
    pub status: Option<Status>,
    /// The comparison for the expected results that the case's author has written.
    pub comparison: Comparison,
    /// The function of `checks.rs` that judges standard output in place of a comparison.
    pub accept: Option<String>,
    /// Whether the expected output is the reference's answer.
    is_output_recorded: bool,
    /// Whether the case is withheld from students.
    pub is_secret: bool,
    /// The requirements and the summary, from the first comment of `NAME.toml`.
    header: Header,
}

/// An expected exit status.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Status {
    /// The status must be 0.
    Success,
    /// The status must not be 0.
    Failed,
    /// The status must be exactly this number.
    Code(u8),
}

/// The reference's results on a case that does not state its expected output or exit status.
/// Answers are stored in `tests.lock`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answer {
    /// The exit status.
    pub status: u8,
    /// The standard output. `None` unless the case [needs](Case::needs_output) that output.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stdout: Option<String>,
}

impl Status {
    /// Returns whether a program's actual exit `status` meets this expectation.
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

    /// Returns the expected standard output. Returns `None` if the case has no file for the output
    /// and the reference's answer has not been added.
    pub fn output(&self) -> Option<&[u8]> {
        self.file(Role::Output).map(|(_, bytes)| bytes)
    }

    /// Returns the expected standard error, or `None` if standard error is not compared.
    pub fn error_output(&self) -> Option<&[u8]> {
        self.file(Role::ErrorOutput).map(|(_, bytes)| bytes)
    }

    /// Returns the comparison for standard output. The reference's answer is never a pattern, even
    /// if it has a line `...`.
    pub fn output_comparison(&self) -> Comparison {
        let is_answer = self.is_output_recorded || self.output().is_none();
        let mut comparison = self.comparison;
        if is_answer && comparison.mode == Mode::Pattern {
            comparison.mode = Mode::Exact;
        }
        comparison
    }

    /// Returns the files and folders that the program finds in its working directory, each with its
    /// contents.
    pub fn given_entries(&self) -> impl Iterator<Item = (Entry<'_>, &[u8])> {
        self.files
            .iter()
            .filter_map(|(path, bytes)| match classify(path)? {
                (_, Role::Given(entry)) => Some((entry, bytes.as_slice())),
                _ => None,
            })
    }

    /// Returns the files and folders that the program must leave in its working directory, each
    /// with its contents.
    pub fn expected_entries(&self) -> impl Iterator<Item = (Entry<'_>, &[u8])> {
        self.files
            .iter()
            .filter_map(|(path, bytes)| match classify(path)? {
                (_, Role::Expected(Entry::Folder(""))) => None,
                (_, Role::Expected(entry)) => Some((entry, bytes.as_slice())),
                _ => None,
            })
    }

    /// Returns whether the reference has yet to supply the expected output. That is so if the author
    /// gave no expected output, standard error or file, or if `accept` lacks its third argument.
    pub fn needs_output(&self) -> bool {
        let has_other_results =
            self.error_output().is_some() || self.expected_entries().next().is_some();
        self.output().is_none() && (self.accept.is_some() || !has_other_results)
    }

    /// Returns whether all expected results are known.
    pub fn is_complete(&self) -> bool {
        !self.needs_output() && self.status.is_some()
    }

    /// Returns the arguments as they are typed in a shell.
    pub fn quoted_args(&self) -> String {
        let words: Vec<_> = self.args.iter().map(|arg| quote(arg)).collect();
        words.join(" ")
    }

    /// Fills in the expected status and output from the reference's `answer`, where the case does
    /// not state them.
    pub(crate) fn complete(&mut self, answer: &Answer) {
        self.status.get_or_insert(Status::Code(answer.status));
        self.is_output_recorded = answer.stdout.is_some();
        if self.output().is_none()
            && let Some(stdout) = &answer.stdout
        {
            let path = format!("{}.stdout", self.name);
            self.files.insert(path, stdout.clone().into_bytes());
        }
    }

    /// Returns a sort key that puts public cases before secret cases, and the name `9` before `10`.
    pub(crate) fn rank(&self) -> (bool, &str, usize, &str) {
        let stem = self.name.trim_end_matches(|c: char| c.is_ascii_digit());
        (self.is_secret, stem, self.name.len(), &self.name)
    }

    /// Returns the description of the check `id`, which runs this case. The description includes a
    /// command with which students can run the case. If the exercise `has_other_programs`, that
    /// command names the case's program.
    pub(crate) fn describe(&self, id: CheckId, has_other_programs: bool) -> CheckInfo {
        let Header {
            requirements,
            mut summary,
        } = self.header.clone();
        // The summary comes from the first comment of the case's TOML file. In a secret case, a
        // comment that names no requirement was not written for students.
        if self.is_secret && requirements.is_empty() {
            summary.clear();
        }

        // `cargo run` would start the program without the files of the case.
        let needs_files = self.given_entries().next().is_some();
        let has_command = !self.is_secret && !needs_files;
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

/// Reads the cases of the exercise `id`, and returns them by the ID of their check. `defaults` is
/// the exercise's table `[cases]`, and `programs` are the names of the reference's programs.
pub(crate) fn read(
    course: &Course,
    id: &ExerciseId,
    defaults: &CaseSettings,
    programs: &[&str],
) -> Result<BTreeMap<CheckId, Case>, Diagnostic> {
    let folder = folder(id);
    let mut cases = BTreeMap::new();
    for mut case in group_files(course, &folder)? {
        let settings_label = course.label(&format!("{folder}/{}.toml", case.name));
        if programs.is_empty() {
            let message = format!("there are cases, but `reference/{id}` has no program");
            let remedy = "write its `src/main.rs`, or remove the cases";
            return Err(Diagnostic::about(course.label(&folder), message, remedy));
        }

        // Parse the settings file, such as the program and its arguments, into `case`.
        settings::apply(&mut case, &settings_label, defaults, programs)?;
        require_accept_function(course, id, &case)?;

        // Different file names can give the same ID, such as `a.b` and `a_b`.
        let check = CheckId::new(CheckKind::Case, layout::check_name(&case.name));
        let name = case.name.clone();
        if let Some(other) = cases.insert(check.clone(), case) {
            let message = format!("`{}` and `{name}` are both the check `{check}`", other.name);
            let remedy = "rename one of the cases";
            return Err(Diagnostic::about(course.label(&folder), message, remedy));
        }
    }
    Ok(cases)
}

/// Fails if `case` names an `accept` function that the `checks.rs` of the exercise `id` lacks. A
/// handout has the functions only in compiled form.
fn require_accept_function(
    course: &Course,
    id: &ExerciseId,
    case: &Case,
) -> Result<(), Diagnostic> {
    let Some(name) = &case.accept else {
        return Ok(());
    };
    if course.handout().is_some() || acceptor::has_function(course, id, name) {
        return Ok(());
    }

    Err(Diagnostic::about(
        course.label(&checks::path(id)),
        format!("the case `{}` needs a function `{name}`", case.name),
        format!("write `fn {name}(input: &str, output: &str, expected: &str) -> bool` here"),
    ))
}

/// Groups the files in the course's `folder` into cases by their name: `a.stdin` and `a.stdout`
/// form the case `a`. The settings of the cases are not read yet.
///
/// Fails if a file belongs to no case, or if a case has two files with the same role, such as the
/// input or the expected output.
fn group_files(course: &Course, folder: &str) -> Result<Vec<Case>, Diagnostic> {
    let mut cases: BTreeMap<&str, Case> = BTreeMap::new();
    for (location, bytes) in course.below(folder) {
        let path = &location[folder.len() + 1..];
        let Some((name, role)) = classify(path) else {
            if is_note(path, bytes) {
                continue;
            }
            return Err(Diagnostic::about(
                course.label(location),
                "the file is no part of a case",
                "name it `NAME.stdin`, `NAME.stdout`, `NAME.stderr` or `NAME.toml`, move it into a \
                 folder `NAME.in` or `NAME.out`, or remove it",
            ));
        };

        let case = cases.entry(name).or_insert_with(|| Case {
            name: name.to_owned(),
            is_secret: crate::file_path::is_in_secret_folder(name),
            ..Case::default()
        });

        // For example, `a.in` and `a.stdin` would both be the input.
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
