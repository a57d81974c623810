//! Finds the cases of a program among the files of its crates.

use super::Files;
use super::crate_copy::CrateCopy;
use super::crates::Crate;
use moulinette_course::cases::{self, Role};

/// The folders of a crate that may hold cases, in the order in which they are tried.
const FOLDERS: [&str; 3] = [cases::FOLDER, "tests/cases", "tests"];

/// If `solution` has a program, removes the files of its cases from `template` and `reference`, the
/// copies of the starter and the solution. Returns those files, by path in the exercise's folder of
/// cases.
pub(super) fn take_if_program(
    solution: &Crate,
    template: &mut CrateCopy<'_>,
    reference: &mut CrateCopy<'_>,
) -> Files {
    if solution.programs().next().is_none() {
        return Files::new();
    }
    take(&mut template.files, &mut reference.files)
}

/// Removes the files of cases from the starter's files, `template`, and from the solution's files,
/// `reference`. Returns the removed files. If both crates have a file, the reference's copy is
/// returned.
fn take(template: &mut Files, reference: &mut Files) -> Files {
    let Some(folder) = find_folder(template, reference) else {
        return Files::new();
    };

    let mut taken = Files::new();
    for files in [template, reference] {
        let is_part_of_case = |path: &String, _: &mut Vec<u8>| role(path, folder).is_some();
        for (path, bytes) in files.extract_if(.., is_part_of_case) {
            let path_in_folder = &path[folder.len() + 1..];
            taken.insert(path_in_folder.to_owned(), bytes);
        }
    }
    taken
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
mod tests {
    use super::*;

    fn taken(reference: &[(&str, &str)]) -> Vec<String> {
        let files = reference.iter();
        let mut files = files
            .map(|(path, text)| ((*path).to_owned(), text.as_bytes().to_vec()))
            .collect();
        take(&mut Files::new(), &mut files).into_keys().collect()
    }

    #[test]
    fn only_cases_that_no_code_reads_are_taken() {
        let test = ("tests/all.rs", "");
        let reader = ("src/main.rs", r#"include_str!("../cases/1.in")"#);

        assert_eq!(taken(&[("tests/1.in", ""), ("tests/run.sh", "")]), ["1.in"]);
        assert_eq!(taken(&[("tests/cases/secret/1.in", "")]), ["secret/1.in"]);
        assert_eq!(taken(&[("cases/1.in", ""), test]), ["1.in"]);
        assert_eq!(taken(&[("tests/1.in", ""), test]), [""; 0]);
        assert_eq!(taken(&[("cases/1.in", ""), reader]), [""; 0]);
    }
}
