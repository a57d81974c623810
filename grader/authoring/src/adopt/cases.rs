//! Finds the cases of a program among the files of its crates, and accounts for every other file
//! that lies beside them.

use std::collections::{BTreeMap, BTreeSet};

use super::Files;
use super::crate_copy::CrateCopy;
use super::crates::Crate;
use crate::names::list_some;
use moulinette_course::cases::{self, Role};
use moulinette_course::suite::Suite;

/// The folders of a crate that may hold cases, in the order in which they are tried.
const FOLDERS: [&str; 3] = [cases::FOLDER, "tests/cases", "tests"];

/// The extensions of the files that describe a case to people, as in programming contests.
const DESCRIPTIONS: [&str; 7] = ["desc", "hint", "jpeg", "jpg", "pdf", "png", "svg"];

/// The cases of one exercise.
#[derive(Default)]
pub(super) struct TakenCases {
    /// The files of the cases, by path in the exercise's folder of cases.
    pub(super) files: Files,
    /// The lines of the summary about the files that were not taken as they are.
    pub(super) remarks: Vec<String>,
}

/// If `solution` has a program, removes the files of its cases from `template` and `reference`, the
/// copies of the starter and the solution, and returns the cases.
pub(super) fn take_if_program(
    solution: &Crate,
    template: &mut CrateCopy<'_>,
    reference: &mut CrateCopy<'_>,
) -> TakenCases {
    if solution.programs().next().is_none() {
        return TakenCases::default();
    }
    take(&mut template.files, &mut reference.files)
}

/// Removes the files of cases from the starter's files, `template`, and from the solution's files,
/// `reference`. If both crates have a file, the reference's copy is taken.
fn take(template: &mut Files, reference: &mut Files) -> TakenCases {
    let mut taken = TakenCases::default();
    let chosen = find_folder(template, reference);

    if let Some(folder) = chosen {
        for files in [&mut *template, &mut *reference] {
            taken.add_files(files, folder);
        }
        for files in [&mut *template, &mut *reference] {
            taken.leave_out_unknown_cases(files, folder);
        }
        taken.turn_on_patterns();
    }

    let mut unused = BTreeSet::new();
    for folder in FOLDERS {
        // Without cases, `tests/` is an ordinary folder.
        let is_for_cases =
            folder != "tests" || chosen == Some(folder) || has_cases(reference, folder);
        if is_for_cases && !may_be_read(reference, folder) {
            let prefix = format!("{folder}/");
            let paths = template.keys().chain(reference.keys());
            unused.extend(paths.filter(|path| path.starts_with(&prefix) && !taken.mentions(path)));
        }
    }
    if !unused.is_empty() {
        let paths = list_some(unused);
        let remark = format!("not graded, since they are no part of a case: {paths}");
        taken.remarks.push(remark);
    }
    taken
}

impl TakenCases {
    /// Moves the files of the cases in `folder` here from the `files` of a crate.
    fn add_files(&mut self, files: &mut Files, folder: &str) {
        let is_part_of_case = |path: &String, _: &mut Vec<u8>| role(path, folder).is_some();
        for (path, bytes) in files.extract_if(.., is_part_of_case) {
            let path_in_folder = path[folder.len() + 1..].to_owned();
            if self
                .files
                .get(&path_in_folder)
                .is_some_and(|it| *it != bytes)
            {
                self.remarks.push(format!(
                    "the starter's `{path}` is ignored, since the solution has another version"
                ));
            }
            self.files.insert(path_in_folder, bytes);
        }
    }

    /// Leaves out each case for which a crate's `files` have a file of unknown purpose in `folder`,
    /// such as `two.expected` or `two.args`. Without that file, the case would be another case than
    /// its author wrote.
    fn leave_out_unknown_cases(&mut self, files: &mut Files, folder: &str) {
        let names: BTreeSet<String> = self.files.keys().filter_map(|it| case_name(it)).collect();

        let mut unknown: BTreeMap<String, String> = BTreeMap::new();
        for (path, bytes) in files.iter() {
            if let Some(inside) = path.strip_prefix(&format!("{folder}/"))
                && let Some(name) = find_owner(inside, &names)
                && !is_description(path, bytes)
                && !self.mentions(path)
            {
                unknown.insert(path.clone(), name.to_owned());
            }
        }

        for (path, name) in unknown {
            // The file may hold a secret answer, so it must not stay in the starter.
            files.remove(&path);
            self.files
                .retain(|path, _| case_name(path).as_ref() != Some(&name));
            self.remarks.push(format!(
                "the case `{name}` is not graded, because `{path}` has no known meaning; rename \
                 that file as in \"The files of a case\" in the manual, or remove it"
            ));
        }
    }

    /// Returns whether the settings of a case name the file at `path`, as an argument would.
    fn mentions(&self, path: &str) -> bool {
        let mut settings = self.files.iter().filter(|(it, _)| it.ends_with(".toml"));
        settings.any(|(_, text)| String::from_utf8_lossy(text).contains(path))
    }

    /// Sets `compare = "pattern"` in the cases that were written for trycmd and that use its
    /// patterns, which trycmd always applies.
    fn turn_on_patterns(&mut self) {
        let mut with_patterns = BTreeSet::new();
        for (path, bytes) in &self.files {
            if let Some((name, Role::Output | Role::ErrorOutput | Role::Expected(_))) =
                cases::classify(path)
                && has_patterns(&String::from_utf8_lossy(bytes))
            {
                with_patterns.insert(format!("{name}.toml"));
            }
        }

        let mut changed = Vec::new();
        for path in with_patterns {
            if let Some(bytes) = self.files.get_mut(&path)
                && let Some(text) = with_pattern_mode(&String::from_utf8_lossy(bytes))
            {
                *bytes = text.into_bytes();
                changed.push(path);
            }
        }
        if !changed.is_empty() {
            let paths = list_some(&changed);
            let remark = format!("`compare = \"pattern\"` is added, as trycmd would read: {paths}");
            self.remarks.push(remark);
        }
    }
}

/// Returns the lines of the summary that name the graded cases whose expected results come from the
/// solution, and the cases that expect no particular standard output. The usual exit status 0 is
/// not worth a line.
pub(super) fn describe_answers(suite: &Suite) -> Vec<String> {
    let mut outputs = Vec::new();
    let mut empty_outputs = Vec::new();
    let mut statuses = Vec::new();
    for (id, answer) in &suite.listing.answers {
        if suite.test(id).is_none() {
            continue;
        }

        match &answer.stdout {
            Some(text) if text.trim().is_empty() => empty_outputs.push(id),
            Some(_) => outputs.push(id),
            None => {}
        }
        if answer.status != 0 {
            statuses.push(id);
        }
    }

    let mut lines = Vec::new();
    for (result, ids) in [
        ("output", outputs),
        ("empty output", empty_outputs),
        ("exit status other than 0", statuses),
    ] {
        if !ids.is_empty() {
            let ids = list_some(ids);
            lines.push(format!("the solution's {result} is expected in {ids}"));
        }
    }

    let mut uncompared = Vec::new();
    for (id, case) in &suite.cases {
        if case.output().is_none() && !case.needs_output() && suite.test(id).is_some() {
            uncompared.push(id);
        }
    }
    if !uncompared.is_empty() {
        let ids = list_some(uncompared);
        lines.push(format!(
            "any standard output is right in {ids}; add `NAME.stdout` to compare it"
        ));
    }
    lines
}

fn case_name(path: &str) -> Option<String> {
    cases::classify(path).map(|(name, _)| name.to_owned())
}

/// Returns the case among `names` after which the file at `path`, or its folder, is named.
fn find_owner<'p>(path: &'p str, names: &BTreeSet<String>) -> Option<&'p str> {
    let mut stems = path.rmatch_indices('.').map(|(dot, _)| &path[..dot]);
    stems.find(|stem| names.contains(*stem))
}

fn is_description(path: &str, contents: &[u8]) -> bool {
    let extension = path.rsplit('.').next().unwrap_or_default();
    DESCRIPTIONS.contains(&extension) || cases::is_note(path, contents)
}

fn has_patterns(text: &str) -> bool {
    text.contains("[..]") || text.contains("[EXE]") || text.lines().any(|line| line == "...")
}

/// Returns the `settings` of a case with `compare = "pattern"`, if they name a program as trycmd
/// demands, and choose no comparison.
fn with_pattern_mode(settings: &str) -> Option<String> {
    let table: toml::Table = settings.parse().ok()?;
    let keys = ["compare", "binary", "tolerance", "accept"];
    if !table.contains_key("bin") || keys.iter().any(|key| table.contains_key(*key)) {
        return None;
    }

    // The first comment describes the case, and must stay first.
    let comments = settings.split_inclusive('\n');
    let comments: String = comments.take_while(|it| it.starts_with('#')).collect();
    let rest = &settings[comments.len()..];
    Some(format!("{comments}compare = \"pattern\"\n{rest}"))
}

/// Returns the first of [`FOLDERS`] that holds cases in either crate, and that no code reads.
fn find_folder(template: &Files, reference: &Files) -> Option<&'static str> {
    for folder in FOLDERS {
        let holds_cases = has_cases(reference, folder) || has_cases(template, folder);
        if holds_cases && !may_be_read(reference, folder) {
            return Some(folder);
        }
    }
    None
}

/// Returns the role of the file at `path` in a case, such as the case's input. Returns `None` if
/// the file is outside `folder` or belongs to no case.
fn role<'p>(path: &'p str, folder: &str) -> Option<Role<'p>> {
    let inside = path.strip_prefix(folder)?.strip_prefix('/')?;
    cases::classify(inside).map(|(_, role)| role)
}

/// Returns whether `folder` holds the input or the output of a case. A TOML file alone counts as a
/// case only in the folder `cases`, since other folders may have TOML files for other purposes.
fn has_cases(files: &Files, folder: &str) -> bool {
    let mut roles = files.keys().filter_map(|path| role(path, folder));
    roles.any(|role| role != Role::Settings || folder == cases::FOLDER)
}

/// Returns whether a cargo test or the solution itself may read the files in `folder`. Such files
/// must stay where that code expects them.
fn may_be_read(reference: &Files, folder: &str) -> bool {
    let mentions = [
        format!("\"{folder}/"),
        format!("\"{folder}\""),
        format!("/{folder}/"),
    ];

    for (path, bytes) in reference {
        if !path.ends_with(".rs") {
            continue;
        }
        let text = String::from_utf8_lossy(bytes);
        let is_test_beside_folder = path.starts_with("tests/") && folder.starts_with("tests");
        let names_folder = mentions.iter().any(|mention| text.contains(mention));
        if is_test_beside_folder || names_folder {
            return true;
        }
    }
    false
}

#[cfg(test)]
mod tests;
