//! Stores the part of a catalog that scoring needs, so that results can be scored without the
//! course.
//!
//! A snapshot has the settings of each exercise and the descriptions of its checks, and the Rust
//! files of its starter. It has no code of a reference or of a check, and no rubric.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::{Catalog, Invalid, Package, read_rules};
use crate::{Course, Origin, Tree};
use moulinette_model::check::CheckInfo;
use moulinette_model::exercise::Exercise;
use moulinette_model::ids::ExerciseId;
use moulinette_model::locale::Phrases;
use moulinette_model::rules::CourseRules;

/// The exercises of a [`Catalog`], without their rubrics and their code.
#[derive(Debug, Serialize, Deserialize)]
pub struct Snapshot {
    /// The IDs of all exercises of the course, which `course.toml` may mention.
    course_exercises: Vec<String>,
    assignment: Option<String>,
    packages: BTreeMap<ExerciseId, PackageSnapshot>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
struct PackageSnapshot {
    exercise: Exercise,
    #[serde(default, skip_serializing_if = "Phrases::is_empty")]
    phrases: Phrases,
    checks: Vec<CheckInfo>,
    dropped_checks: Vec<CheckInfo>,
    /// The checks that the course has gained since, and that the rubric may select.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    later_checks: Vec<CheckInfo>,
    /// The starter's Rust files, which tell a student's own work from a gap.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    starter: BTreeMap<String, String>,
}

/// A file of `rubrics/`.
#[derive(Debug, Clone)]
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
                later_checks: Vec::new(),
                starter: list_rust_files(&package.exercise),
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
        let course = self.to_course(rubrics);
        let mut rules = read_rules(&course)?;
        if let Some(name) = &self.assignment {
            rules.select_assignment(name);
        }

        let mut packages = BTreeMap::new();
        for (id, stored) in &self.packages {
            packages.insert(id.clone(), stored.to_package(&course, &rules)?);
        }
        Ok(Catalog { packages, rules })
    }

    /// Returns a course that has only these `rubrics`, and the names of its exercises.
    pub fn to_course(&self, rubrics: Vec<RubricFile>) -> Course {
        let mut course = Course::new(Tree::new(), Origin::Embedded);
        course.has_recorded_rubrics = true;
        for id in &self.course_exercises {
            course.insert(format!("exercises/{id}/exercise.toml"), String::new());
        }
        for file in rubrics {
            course.insert(format!("rubrics/{}", file.name), file.text.clone());
            course.replace_rubric(&file.name, &file.text, file.source);
        }
        course
    }

    /// Lets the snapshot be scored by the rubric that `course` now has for the exercise of `present`.
    /// The checks that only `present` has count for nobody. Returns `false`, and changes nothing, if
    /// that rubric does not fit.
    pub fn follow_rubric(
        &mut self,
        present: &Package,
        course: &Course,
        rules: &CourseRules,
    ) -> bool {
        let Some(stored) = self.packages.get_mut(&present.exercise.id) else {
            return false;
        };

        let earlier = [&stored.checks[..], &stored.dropped_checks].concat();
        let mut later_checks = [&present.checks[..], &present.dropped_checks].concat();
        later_checks.retain(|check| earlier.iter().all(|it| it.id != check.id));

        let extended = PackageSnapshot {
            later_checks,
            ..stored.clone()
        };
        let fits = extended.to_package(course, rules).is_ok();
        if fits {
            *stored = extended;
        }
        fits
    }

    /// Returns whether `present` has a check that the snapshot neither has, nor knows from
    /// [`Self::follow_rubric`].
    pub fn lacks_checks_of(&self, present: &Package) -> bool {
        let Some(stored) = self.packages.get(&present.exercise.id) else {
            return true;
        };

        let known = [&stored.checks, &stored.dropped_checks, &stored.later_checks];
        let is_known = |check: &CheckInfo| {
            let mut known = known.into_iter().flatten();
            known.any(|it| it.id == check.id)
        };
        !present.checks.iter().all(is_known)
    }

    /// Takes the starters that the snapshot lacks from `catalog`.
    pub fn complete_starters(&mut self, catalog: &Catalog) {
        for (id, stored) in &mut self.packages {
            if let Some(package) = catalog
                .packages
                .get(id)
                .filter(|_| stored.starter.is_empty())
            {
                stored.starter = list_rust_files(&package.exercise);
            }
        }
    }

    /// Keeps only the `exercises`, and selects `assignment`. The course now also has the exercises
    /// `known`.
    pub fn restrict(
        &mut self,
        exercises: &[ExerciseId],
        assignment: Option<String>,
        known: Vec<String>,
    ) {
        self.packages.retain(|id, _| exercises.contains(id));
        self.assignment = assignment;
        self.course_exercises.extend(known);
        self.course_exercises.sort();
        self.course_exercises.dedup();
    }
}

impl PackageSnapshot {
    fn to_package(&self, course: &Course, rules: &CourseRules) -> Result<Package, Invalid> {
        let mut package = Package::for_scoring(
            course,
            &self.exercise,
            &self.checks,
            &self.dropped_checks,
            &self.later_checks,
            rules,
        )?;
        package.exercise.phrases.clone_from(&self.phrases);

        let files = self.starter.iter();
        let starter = files.map(|(path, text)| (path.clone(), text.clone().into_bytes()));
        package.exercise.starter.files = Arc::new(starter.collect());
        Ok(package)
    }
}

fn list_rust_files(exercise: &Exercise) -> BTreeMap<String, String> {
    let mut files = BTreeMap::new();
    for (path, bytes) in exercise.starter.files.iter() {
        if path.starts_with("src/") && path.ends_with(".rs") {
            files.insert(path.clone(), String::from_utf8_lossy(bytes).into_owned());
        }
    }
    files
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
