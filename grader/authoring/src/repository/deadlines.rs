//! Keeps the due dates in the README of a student's repository up to date.

use std::io;
use std::path::Path;

use fs_err as fs;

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
    let Some((_, after)) = rest.split_once(END) else {
        return Ok(());
    };

    let exercises = Vec::from_iter(catalog.packages.keys());
    let mut list = String::new();
    for paragraph in deadlines::describe(&catalog.rules, &exercises) {
        list += &format!("- {paragraph}\n");
    }

    let new = format!("{before}{START}\n{list}{END}{after}");
    if new == old {
        return Ok(());
    }
    fs::write(path, new)
}
