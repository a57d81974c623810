//! Separates the code of a reference or a starter from its unit tests.

use std::collections::{BTreeMap, BTreeSet};

use moulinette_course::Course;
use moulinette_course::rust::source_edit::{Patch, patch};
use moulinette_course::suite::Suite;
use moulinette_model::ids::ExerciseId;
use moulinette_submission::modules;

/// The [sources](Suite::is_source) of one crate of the course. Paths are relative to the crate.
#[derive(Debug, Default)]
pub struct CrateCode {
    /// The text of each file without its unit tests. A file that has only tests is left out.
    pub code: BTreeMap<String, String>,
    /// The text of each item or file that exists only for tests.
    pub tests: Vec<String>,
    /// The paths of the files that are modules of the library, of a program or of their tests.
    pub modules: BTreeSet<String>,
}

impl CrateCode {
    /// Reads the sources of the crate in the course's `folder`, such as
    /// `reference/ex00`, and separates the ordinary code from the unit tests. `suite` gives the
    /// crate's targets and features.
    pub fn read(course: &Course, folder: &str, suite: &Suite) -> Self {
        Self::split(course.texts(folder), suite)
    }

    fn split(mut texts: BTreeMap<String, String>, suite: &Suite) -> Self {
        texts.retain(|path, _| suite.is_source(path));

        let cfg = suite.cfg();

        // Find the test items in the modules of the library and the programs. Each file with
        // ordinary code gets an entry, even if the file has no tests to delete.
        let mut split = Self::default();
        let mut deletions_by_file: BTreeMap<String, Vec<Patch>> = BTreeMap::new();
        let roots = suite.library().into_iter().chain(suite.programs());
        for module in roots.flat_map(|target| modules::read(&texts, &target.path, &cfg)) {
            split.modules.insert(module.file.clone());
            if module.is_test {
                continue;
            }

            let cuts = deletions_by_file.entry(module.file.clone()).or_default();
            for item in module.items.iter().filter(|item| item.is_test) {
                let text = &texts[&module.file][item.bytes.clone()];
                split.tests.push(text.to_owned());
                cuts.push((item.bytes.clone(), String::new()));
            }
        }

        // Sort each file into code or tests.
        for (path, text) in texts {
            if let Some(cuts) = deletions_by_file.remove(&path) {
                split.code.insert(path, patch(&text, cuts));
            } else if split.modules.contains(&path) {
                // The whole file is a test module.
                split.tests.push(text);
            } else {
                // No crate has this file as a module, but a macro may include it.
                split.code.insert(path, text);
            }
        }
        split
    }

    /// Reads the code of the exercise `id`'s solution: its sources, and its work in test code.
    pub fn of_solution(course: &Course, id: &ExerciseId, suite: &Suite) -> Self {
        let work = &suite.test_work;
        let mut texts = course.texts(&format!("reference/{id}"));
        texts.extend(work.without_helpers.clone());

        let mut solution = Self::split(texts, suite);
        for (path, file) in work.files.iter().chain(&work.helpers) {
            *solution.code.entry(path.clone()).or_default() += &file.code;
        }
        solution
    }
}
