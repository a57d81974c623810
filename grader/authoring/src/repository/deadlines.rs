//! Keeps the due dates in the README of a student's repository up to date.

use std::io;
use std::path::Path;

use fs_err as fs;

use super::workspace;
use moulinette_course::catalog::Catalog;
use moulinette_model::deadlines;

/// The lines of the README between which `init` writes. All else is the student's.
const START: &str = "<!-- deadlines -->";
const END: &str = "<!-- /deadlines -->";

/// Writes the due dates and the late policy of `catalog` into the README in `root`, unless the
/// student has removed their place.
pub(super) fn update_readme(root: &Path, catalog: &Catalog) -> io::Result<()> {
    let path = root.join("README.md");
    let old = fs::read_to_string(&path).unwrap_or_default();
    let Some((before, rest)) = old.split_once(START) else {
        return Ok(());
    };
    let Some((old_list, after)) = rest.split_once(END) else {
        return Ok(());
    };

    let exercises = Vec::from_iter(catalog.packages.keys());
    let paragraphs = deadlines::describe(&catalog.rules, &exercises);
    let mut lines = Vec::from_iter(paragraphs.iter().map(|it| format!("- {it}")));

    // An older handout, or a choice of exercises, says nothing of the repository's other assignments.
    let is_in_catalog = |folder: &str| exercises.iter().any(|id| id.as_str() == folder);
    let crates = workspace::existing_crates(root);
    if !crates.iter().all(|(folder, _)| is_in_catalog(folder)) {
        keep_other_assignments(&mut lines, old_list);
    }

    let list = String::from_iter(lines.into_iter().map(|line| line + "\n"));
    let new = format!("{before}{START}\n{list}{END}{after}");
    if new == old {
        return Ok(());
    }
    fs::write(path, new)
}

/// Adds to `lines` each line of `old_list` on an assignment that `lines` lacks, at its old place.
fn keep_other_assignments(lines: &mut Vec<String>, old_list: &str) {
    for (index, old) in old_list.trim().lines().enumerate() {
        if let Some(name) = read_assignment(old)
            && !lines.iter().any(|line| read_assignment(line) == Some(name))
        {
            lines.insert(index.min(lines.len()), old.to_owned());
        }
    }
}

/// Returns the assignment that a `line` of the list is about. It comes first in every language.
fn read_assignment(line: &str) -> Option<&str> {
    let (name, _) = line.strip_prefix("- `")?.split_once('`')?;
    Some(name)
}
