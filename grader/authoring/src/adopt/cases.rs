//! Finds the cases of a program among the files of its crates.

use super::Files;
use moulinette_course::cases::{self, Role};

/// The folders of a crate that may hold cases, in the order in which they are tried.
const FOLDERS: [&str; 3] = [cases::FOLDER, "tests/cases", "tests"];

/// Takes the cases out of both crates, and returns their files by path in a folder of cases. The
/// reference's version of a file wins.
pub(super) fn take(template: &mut Files, reference: &mut Files) -> Files {
    let is_folder_of_cases = |folder: &&str| {
        let has_cases = has_cases(reference, folder) || has_cases(template, folder);
        has_cases && !may_be_read(reference, folder)
    };
    let Some(folder) = FOLDERS.into_iter().find(is_folder_of_cases) else {
        return Files::new();
    };

    let mut taken = Files::new();
    for files in [template, reference] {
        let is_of_case = |path: &String, _: &mut Vec<u8>| role(path, folder).is_some();
        for (path, bytes) in files.extract_if(.., is_of_case) {
            taken.insert(path[folder.len() + 1..].to_owned(), bytes);
        }
    }
    taken
}

/// Returns the role of the crate's file at `path`, if it is part of a case in `folder`.
fn role<'p>(path: &'p str, folder: &str) -> Option<Role<'p>> {
    let inside = path.strip_prefix(folder)?.strip_prefix('/')?;
    cases::classify(inside).map(|(_, role)| role)
}

/// Returns whether `folder` has the input or the output of a case. Only `cases` is taken on the
/// evidence of a TOML file.
fn has_cases(files: &Files, folder: &str) -> bool {
    let mut roles = files.keys().filter_map(|path| role(path, folder));
    roles.any(|role| role != Role::Settings || folder == cases::FOLDER)
}

/// Returns whether the files in `folder` may be the data of cargo tests, or of the solution itself.
/// They then stay where that code expects them.
fn may_be_read(reference: &Files, folder: &str) -> bool {
    let mentions = [
        format!("\"{folder}/"),
        format!("\"{folder}\""),
        format!("/{folder}/"),
    ];
    let mut sources = reference.iter().filter(|(path, _)| path.ends_with(".rs"));
    sources.any(|(path, bytes)| {
        let text = String::from_utf8_lossy(bytes);
        let is_beside_test = path.starts_with("tests/") && folder.starts_with("tests");
        is_beside_test || mentions.iter().any(|mention| text.contains(mention))
    })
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
