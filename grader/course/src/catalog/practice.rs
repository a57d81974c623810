//! Lets students practise the extensions that do not count, by running their checks for no points.

use std::collections::{BTreeMap, BTreeSet};

use super::Catalog;
use super::key::subset_key;
use super::package::Package;
use crate::rust::placeholders;
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::CheckKind;

/// The start of the line below which a file of a starter declares the extensions' own functions.
const EXTENSIONS_HEADING: &str = "// Extensions";

impl Catalog {
    /// Returns the [practice package](Package::for_practice) of each exercise that has one.
    #[must_use]
    pub fn for_practice(&self) -> Self {
        let mut practice = Self {
            packages: Default::default(),
            rules: self.rules.clone(),
        };
        for (id, package) in &self.packages {
            if let Some(package) = package.for_practice() {
                practice.packages.insert(id.clone(), package);
            }
        }
        practice
    }
}

impl Package {
    /// Returns a package whose only checks are the [`Package::practice_checks`], or `None` if there
    /// is no such check. Its rubric is a placeholder, whose points must not be shown.
    pub fn for_practice(&self) -> Option<Self> {
        if self.practice_checks.is_empty() {
            return None;
        }

        let mut package = self.clone();
        let graded = Vec::from_iter(self.checks.iter().map(|check| check.id.clone()));
        package.key = subset_key(&self.key, &graded);
        package.checks = std::mem::take(&mut package.practice_checks);
        package.rubric = package.default_rubric();
        package.parts.clear();
        package.workload = None;

        // These settings are about the graded checks.
        package.exercise.budgets.clear();
        package.exercise.lints.clear();
        package.exercise.stages.clear();
        package.exercise.completion = None;
        Some(package)
    }

    /// Returns whether the student has begun the extensions: one of their own functions is written in
    /// `files`, which has the text of each Rust file.
    ///
    /// The checks cannot tell. Many extensions ask more of a graded function, so work that ignores
    /// them fails some of their checks, and passes others by chance.
    pub fn has_begun_extensions(&self, files: &BTreeMap<String, String>) -> bool {
        let own = self.list_functions_of_extensions();
        !own.is_disjoint(&placeholders::find_written(files))
    }

    /// Returns the functions that the starter leaves unwritten below an [`EXTENSIONS_HEADING`].
    fn list_functions_of_extensions(&self) -> BTreeSet<String> {
        let mut names = BTreeSet::new();
        for (path, bytes) in self.exercise.starter.files.iter() {
            let text = String::from_utf8_lossy(bytes).into_owned();
            let is_heading = |line: &str| line.starts_with(EXTENSIONS_HEADING);
            let Some(heading) = text.lines().position(is_heading) else {
                continue;
            };

            let mut functions = placeholders::locate(&[(path.clone(), text)].into());
            functions.retain(|it| !it.is_partial && it.location.line as usize > heading);
            names.extend(functions.into_iter().map(|function| function.name));
        }
        names
    }

    /// Returns whether students may run `check` for practice. The limit of a budget and the cost of a
    /// lint are a part of the rubric, which a handout has only for the graded checks.
    pub(super) fn can_practise(&self, check: &CheckInfo) -> bool {
        let is_functional = check.id.kind().is_test() || check.id.kind() == CheckKind::Hidden;
        let is_voided = self.rubric.voided().contains_key(&check.id);
        is_functional && !is_voided && !check.is_secret
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{built_in_catalog, built_in_course};
    use moulinette_model::stage::selects_function;

    #[test]
    fn every_extension_can_be_practised_and_no_graded_check_is_among_them() {
        let course = built_in_course();
        for (id, mut package) in built_in_catalog().packages {
            assert!(package.for_practice().is_none(), "{id} counts them");

            let mut expected = package.checks.clone();
            expected.retain(|check| package.exercise.has_extension_among(&check.requirements));
            expected.retain(|check| check.id.kind() != CheckKind::Budget);
            package.drop_extensions(&course).unwrap();

            let practice = package.for_practice();
            assert!(practice.iter().all(|it| it.key != package.key), "{id}");
            let checks = practice.map(|it| it.checks).unwrap_or_default();
            assert_eq!(checks, expected, "{id}");
        }
    }

    #[test]
    fn only_a_written_function_of_an_extension_begins_the_extensions() {
        let package = &built_in_catalog().packages[&"ex12".parse().unwrap()];
        for (text, is_begun) in [
            ("", false),
            ("impl Proposer { pub fn prepare() { 1 } }", false),
            ("impl Acceptor { pub fn accept() { None } }", false),
            ("impl Proposer { pub fn accept() { todo!() } }", false),
            ("impl Proposer { fn accept() { None } }", false),
            ("impl Proposer { pub fn accept() { None } }", true),
            ("impl MultiPaxos { pub fn append() { go() } }", true),
        ] {
            let files = [("src/moved.rs".to_owned(), text.to_owned())].into();
            assert_eq!(package.has_begun_extensions(&files), is_begun, "{text}");
        }
    }

    #[test]
    fn no_starter_has_begun_its_extensions_and_no_stage_begins_them() {
        for (id, package) in built_in_catalog().packages {
            let mut files = BTreeMap::new();
            for (path, bytes) in package.exercise.starter.files.iter() {
                if path.ends_with(".rs") {
                    files.insert(path.clone(), String::from_utf8_lossy(bytes).into_owned());
                }
            }
            assert!(!package.has_begun_extensions(&files), "{id}");

            let own = package.list_functions_of_extensions();
            for entry in package.exercise.stages.iter().flat_map(|it| &it.functions) {
                let staged = own.iter().find(|name| selects_function(entry, name));
                assert_eq!(staged, None, "{id}");
            }
        }
    }

    #[test]
    fn secret_voided_and_unselected_checks_are_not_practised() {
        let mut package = built_in_catalog().packages[&"ex12".parse().unwrap()].clone();
        let mut extensions = package.checks.clone();
        extensions.retain(|check| package.exercise.has_extension_among(&check.requirements));
        let [secret, voided, unselected] = [0, 1, 2].map(|index| extensions[index].id.clone());

        for check in &mut package.checks {
            check.is_secret = check.id == secret;
        }
        let void = [(voided, "Unfair".into())].into();
        package.rubric = package.rubric.void(void).unwrap();
        package.drop_extensions(&built_in_course()).unwrap();
        package.retain_checks(|id| *id != unselected).unwrap();

        assert_eq!(package.practice_checks, extensions[3..]);
    }
}
