//! Stores the part of a catalog that scoring needs, so that results can be scored without the
//! course.
//!
//! A snapshot has the settings of each exercise and the descriptions of its checks. It has no code
//! of a reference or of a check, and no rubric.

use std::collections::BTreeMap;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use super::{Catalog, Invalid, Package, read_rules};
use crate::{Course, Origin, Tree};
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::Phrases;

/// The exercises of a [`Catalog`], without their rubrics and their code.
#[derive(Debug, Serialize, Deserialize)]
pub struct Snapshot {
    /// The IDs of all exercises of the course, which `course.toml` may mention.
    course_exercises: Vec<String>,
    assignment: Option<String>,
    packages: BTreeMap<ExerciseId, PackageSnapshot>,
}

#[derive(Debug, Serialize, Deserialize)]
struct PackageSnapshot {
    exercise: Exercise,
    #[serde(default, skip_serializing_if = "Phrases::is_empty")]
    phrases: Phrases,
    checks: Vec<CheckInfo>,
    dropped_checks: Vec<CheckInfo>,
}

/// A file of `rubrics/`.
pub struct RubricFile {
    /// The file's name, such as `course.toml`.
    pub name: String,
    /// The contents of the file.
    pub text: String,
    /// The path by which an error names the file.
    pub source: PathBuf,
}

impl Snapshot {
    /// Returns a snapshot of `catalog`, which was read from `course`.
    pub fn new(course: &Course, catalog: &Catalog) -> Self {
        let mut packages = BTreeMap::new();
        for (id, package) in &catalog.packages {
            let snapshot = PackageSnapshot {
                exercise: package.exercise.clone(),
                phrases: package.exercise.phrases.clone(),
                checks: package.checks.clone(),
                dropped_checks: package.dropped_checks.clone(),
            };
            packages.insert(id.clone(), snapshot);
        }

        let course_exercises = match course.handout() {
            Some(handout) => handout.index.course_exercises.clone(),
            None => course.entries("exercises"),
        };
        Self {
            course_exercises,
            assignment: catalog.rules.selected_assignment.clone(),
            packages,
        }
    }

    /// Returns a catalog with these `rubrics`. The catalog scores results as the original one
    /// would, but cannot grade.
    ///
    /// # Errors
    ///
    /// Fails if a rubric is missing or invalid.
    pub fn to_catalog(&self, rubrics: Vec<RubricFile>) -> Result<Catalog, Invalid> {
        let mut course = Course::new(Tree::new(), Origin::Embedded);
        course.has_recorded_rubrics = true;
        for id in &self.course_exercises {
            course.insert(format!("exercises/{id}/exercise.toml"), String::new());
        }
        for file in rubrics {
            course.replace_rubric(&file.name, &file.text, file.source);
        }

        let mut rules = read_rules(&course)?;
        rules.selected_assignment.clone_from(&self.assignment);

        let mut packages = BTreeMap::new();
        for (id, stored) in &self.packages {
            let mut package = Package::for_scoring(
                &course,
                &stored.exercise,
                &stored.checks,
                &stored.dropped_checks,
                &rules,
            )?;
            package.exercise.phrases.clone_from(&stored.phrases);
            packages.insert(id.clone(), package);
        }
        Ok(Catalog { packages, rules })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::built_in_course;
    use moulinette_model::ids::CheckKind;

    #[test]
    fn stored_snapshot_gives_the_rubrics_of_a_reduced_catalog() {
        let course = built_in_course();
        let mut catalog = Catalog::read(&course, &[]).unwrap();
        for package in catalog.packages.values_mut() {
            let first = package.checks[0].id.clone();
            package.retain_checks(|id| *id != first).unwrap();
            package
                .retain_checks(|id| id.kind() != CheckKind::Budget)
                .unwrap();
        }

        let json = serde_json::to_string(&Snapshot::new(&course, &catalog)).unwrap();
        let snapshot: Snapshot = serde_json::from_str(&json).unwrap();

        let mut rubrics = Vec::new();
        for (name, text) in course.texts("rubrics") {
            let source = PathBuf::from(&name);
            rubrics.push(RubricFile { name, text, source });
        }
        let restored = snapshot.to_catalog(rubrics).unwrap();

        assert_eq!(restored.rules, catalog.rules);
        for (id, package) in &catalog.packages {
            assert_eq!(restored.packages[id].checks, package.checks);
            assert_eq!(restored.packages[id].rubric, package.rubric);
            assert_eq!(
                restored.packages[id].exercise.phrases,
                package.exercise.phrases
            );
        }
    }
}
