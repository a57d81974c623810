//! Lets students practise the extensions that do not count, by running their checks for no points.

use super::Catalog;
use super::key::subset_key;
use super::package::Package;
use moulinette_model::check::CheckInfo;
use moulinette_model::ids::CheckKind;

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
