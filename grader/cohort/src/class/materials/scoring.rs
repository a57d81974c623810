//! Scores a class from its materials, if its course is gone or has other checks by now.

use std::path::PathBuf;

use super::Materials;
use crate::{Class, CohortError};
use moulinette_course::catalog::{Catalog, RubricFile, read_rules};
use moulinette_course::{Course, Origin};

/// The course of a class as it is now.
pub struct PresentCourse<'a> {
    /// The course, with the files of `--rubrics`.
    pub course: &'a Course,
    /// The class's exercises in `course`, unless they are invalid.
    pub catalog: Option<&'a Catalog>,
    /// Whether another version of moulinette has graded the class.
    pub is_upgraded: bool,
}

impl PresentCourse<'_> {
    /// Returns whether `--rubrics` has the rubric `name` just as an upgrade has brought it.
    fn has_plain_copy(&self, name: &str) -> bool {
        let is_given = self.course.has_replaced_rubric(name);
        self.is_upgraded && is_given && !self.course.has_edited_rubric(name)
    }
}

/// The checks that a class was graded with, and the rubrics that now score them.
pub struct StoredScoring {
    /// A course that has only these rubrics.
    pub course: Course,
    /// A catalog that scores the class's results, but cannot grade.
    pub catalog: Catalog,
    /// The materials for the class to keep.
    pub materials: Materials,
    /// The names of the rubrics in whose place the class's record is used, although they differ.
    pub passed_over: Vec<String>,
}

impl Materials {
    /// Returns a course that has only the recorded rubrics of `class`.
    pub fn to_course(&self, class: &Class) -> Course {
        self.catalog.to_course(class.list_recorded_rubrics())
    }

    /// Prepares to score `class` with its own checks, and with the `present` rubrics as far as they
    /// are for these checks.
    ///
    /// A rubric that an upgrade has brought never applies, so that one adjustment moves one mark. A
    /// rubric from `--rubrics` does, unless it is a plain copy that would first bring new checks.
    ///
    /// # Errors
    ///
    /// Fails if a rubric that applies is invalid.
    pub fn score_with(
        mut self,
        class: &Class,
        present: &PresentCourse<'_>,
    ) -> Result<StoredScoring, CohortError> {
        let course = present.course;
        let rules = read_rules(course)?;
        self.restrict(
            class,
            &class.state.assigned_exercises(&rules),
            course.entries("exercises"),
        );
        if let Some(catalog) = present.catalog {
            self.catalog.complete_starters(catalog);
        }

        let mut rubrics = Vec::new();
        let mut passed_over = Vec::new();
        for recorded in class.list_recorded_rubrics() {
            let name = recorded.name.clone();
            let path = format!("rubrics/{name}");
            match course.text(&path).filter(|text| *text != recorded.text) {
                Some(text) if self.accept_rubric(&name, present) => {
                    rubrics.push(RubricFile {
                        name,
                        text: text.into_owned(),
                        source: PathBuf::from(course.label(&path)),
                    });
                }
                Some(_) => {
                    passed_over.push(name);
                    rubrics.push(recorded);
                }
                None => rubrics.push(recorded),
            }
        }

        let catalog = self.to_catalog(class, rubrics.clone())?;
        let mut course = self.catalog.to_course(rubrics);
        course.moodle_due = class.state.rubrics.moodle_due();
        Ok(StoredScoring {
            course,
            catalog,
            materials: self,
            passed_over,
        })
    }

    /// Returns whether the `present` rubric `name`, which differs from the recorded one, applies. The
    /// materials then leave out the checks that the rubric has gained.
    fn accept_rubric(&mut self, name: &str, present: &PresentCourse<'_>) -> bool {
        let course = present.course;
        let is_given = course.has_replaced_rubric(name);
        let may_be_from_upgrade = present.is_upgraded && !is_given;
        let is_plain_copy = present.has_plain_copy(name);

        let mut exercises = self.keys.iter();
        let Some((id, key)) = exercises.find(|(id, _)| name == format!("{id}.toml")) else {
            return !(may_be_from_upgrade && *course.origin() == Origin::Embedded);
        };
        let Some((catalog, package)) = present
            .catalog
            .and_then(|it| Some((it, it.packages.get(id)?)))
        else {
            return !may_be_from_upgrade && !is_plain_copy;
        };

        // Once the class follows a rubric for the new checks, a plain copy takes back an edit.
        if is_plain_copy && self.catalog.lacks_checks_of(package) {
            return false;
        }
        if may_be_from_upgrade && (package.key != *key || *course.origin() == Origin::Embedded) {
            return false;
        }
        self.catalog.follow_rubric(package, course, &catalog.rules) || is_given
    }
}
