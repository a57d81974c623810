//! The part of the course that a class keeps, so that the class can be marked and scored without the
//! course.
//!
//! A class may be copied to people who must not see the solutions. So its materials have only what
//! students get: the statements, the descriptions of the checks, and the starters.

use std::collections::BTreeMap;
use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::ClassError;
use crate::disk::layout::APPLIED_RUBRICS;
use crate::disk::storage::{self, Format, Remedy};
use crate::{Class, CohortError};
use moulinette_course::Course;
use moulinette_course::catalog::{Catalog, Invalid, Package, RubricFile, Snapshot};
use moulinette_course::starters::translation::Translation;
use moulinette_model::ids::ExerciseId;
use moulinette_model::language::Language;

mod scoring;

pub use scoring::{PresentCourse, StoredScoring};

const FILE: &str = "materials.json";
/// The folder of the materials that were replaced, which earlier states need.
const EARLIER: &str = "history/materials";

/// The number of hexadecimal digits in the digest of a line.
const LINE_DIGEST_DIGITS: usize = 10;

/// The files that students were given for one exercise. Each path has the [digests](digest_lines)
/// of the original text, followed by those of its translations.
pub(crate) type Starter = BTreeMap<String, Vec<String>>;

/// Everything that marking and scoring need from a course, apart from the rubrics.
#[derive(Debug, Serialize, Deserialize)]
pub struct Materials {
    format: Format,
    /// The digest of each exercise's checks, as the settings of a class have it.
    keys: BTreeMap<ExerciseId, String>,
    catalog: Snapshot,
    /// The statement of each exercise, in Markdown.
    pub(crate) statements: BTreeMap<ExerciseId, String>,
    pub(crate) starters: BTreeMap<ExerciseId, Starter>,
}

impl Materials {
    /// Collects the materials for the exercises of `catalog`. `render_statement`
    /// returns the statement of an exercise as students read it.
    pub fn new(
        course: &Course,
        catalog: &Catalog,
        render_statement: impl Fn(&Package) -> String,
    ) -> Self {
        let mut keys = BTreeMap::new();
        let mut statements = BTreeMap::new();
        let mut starters = BTreeMap::new();
        for (id, package) in &catalog.packages {
            keys.insert(id.clone(), package.key.clone());

            let statement = render_statement(package);
            starters.insert(id.clone(), read_starter(course, package, &statement));
            statements.insert(id.clone(), statement);
        }

        Self {
            format: Format::V2,
            keys,
            catalog: Snapshot::new(course, catalog),
            statements,
            starters,
        }
    }

    /// Returns whether `class` was graded with the checks that these materials describe. Other
    /// checks would give a wrong mark to its stored results.
    pub fn fit(&self, class: &Class) -> bool {
        let graded = &class.state.settings.exercises;
        self.keys
            .iter()
            .all(|(id, key)| graded.get(id) == Some(key))
    }

    /// Reads the materials for the checks that `class` was graded with. Returns `None` if the class
    /// has none that fit its recorded rubrics.
    pub fn read(class: &Class) -> Result<Option<Self>, CohortError> {
        let mut earlier = Vec::new();
        for entry in class.dir.join(EARLIER).read_dir().into_iter().flatten() {
            earlier.push(entry?.path());
        }
        earlier.retain(|path| path.extension().is_some_and(|it| it == "json"));
        earlier.sort();

        let graded = &class.state.settings.exercises;
        for path in [class.dir.join(FILE)].into_iter().chain(earlier) {
            let remedy = Remedy::Rescore {
                class: class.dir.clone(),
            };
            let Some(mut materials) = storage::read_json::<Self>(&path, remedy)? else {
                continue;
            };

            let has_checks = graded
                .iter()
                .all(|(id, key)| materials.keys.get(id) == Some(key));
            materials.restrict(class, &class.exercises(), Vec::new());
            if has_checks
                && materials
                    .to_catalog(class, class.list_recorded_rubrics())
                    .is_ok()
            {
                return Ok(Some(materials));
            }
        }
        Ok(None)
    }

    /// Keeps only the `exercises` of `class`. Its course now also has the exercises `known`.
    fn restrict(&mut self, class: &Class, exercises: &[ExerciseId], known: Vec<String>) {
        self.keys.retain(|id, _| exercises.contains(id));
        self.catalog
            .restrict(exercises, class.state.assignment.clone(), known);
    }

    /// Stores the materials in the class in `dir`, and keeps those that they replace.
    pub(crate) fn write(&self, dir: &Path) -> io::Result<()> {
        let path = dir.join(FILE);
        let json = serde_json::to_vec(self)?;
        match storage::read(&path)? {
            Some(old) if old == json => return Ok(()),
            Some(old) if serde_json::from_slice::<Self>(&old).is_ok() => {
                let name = format!("{}.json", storage::digest(&old));
                storage::write(&dir.join(EARLIER).join(name), &old)?;
            }
            _ => {}
        }
        storage::write(&path, &json)
    }

    /// Returns a catalog that scores the results of `class` with the recorded rubrics.
    ///
    /// # Errors
    ///
    /// Fails if a file in `applied-rubrics/` was edited, or if a recorded rubric is invalid.
    pub fn catalog(&self, class: &Class) -> Result<Catalog, CohortError> {
        if let Some((name, _)) = class.edited_rubrics()?.first() {
            let path = class.dir.join(APPLIED_RUBRICS).join(name);
            return Err(ClassError::EditedRecord { path }.into());
        }
        Ok(self.to_catalog(class, class.list_recorded_rubrics())?)
    }

    /// Returns a catalog that scores the results of `class` with these `rubrics`.
    pub(crate) fn to_catalog(
        &self,
        class: &Class,
        rubrics: Vec<RubricFile>,
    ) -> Result<Catalog, Invalid> {
        let mut catalog = self.catalog.to_catalog(rubrics)?;
        for (id, package) in &mut catalog.packages {
            package.key = self.keys.get(id).cloned().unwrap_or_default();
        }
        if let Some((assignment, due)) = class.state.rubrics.moodle_due() {
            catalog.rules.set_moodle_due(&assignment, due);
        }
        Ok(catalog)
    }
}

impl Class {
    /// Returns the checks and the rubrics that the marks were computed with, unless the class has
    /// lost its materials.
    pub(crate) fn read_recorded_catalog(&self) -> Option<Catalog> {
        let materials = Materials::read(self).ok()??;
        materials
            .to_catalog(self, self.list_recorded_rubrics())
            .ok()
    }

    /// Returns the rubrics that the marks were computed with.
    pub(crate) fn list_recorded_rubrics(&self) -> Vec<RubricFile> {
        let mut rubrics = Vec::new();
        for (name, text) in self.state.rubrics.files() {
            rubrics.push(RubricFile {
                name: name.to_owned(),
                text: text.to_owned(),
                source: self.dir.join(APPLIED_RUBRICS).join(name),
            });
        }
        rubrics
    }
}

/// Returns `text` with each line replaced by its digest. Two such texts have the same lines in
/// common as their originals.
pub(crate) fn digest_lines(text: &str) -> String {
    let mut digests = String::new();
    for line in text.lines() {
        digests += &storage::digest(line.as_bytes())[..LINE_DIGEST_DIGITS];
        digests.push('\n');
    }
    digests
}

/// Reads the starter of an exercise, with the other files that `init` writes into the exercise's
/// folder and that uploads often contain: the tests, the public cases and the `statement`.
fn read_starter(course: &Course, package: &Package, statement: &str) -> Starter {
    let exercise = &package.exercise.id;
    let mut original = course.texts(&format!("reference/{exercise}"));
    original.retain(|path, _| path.starts_with("tests/"));

    // Students were given neither the secret tests, nor the solution's code in a test file.
    let suite = &package.suite;
    original.retain(|path, _| !suite.secret.contains(path) && !suite.test_work.contains(path));

    if let Some(spec) = course.text(&format!("exercises/{exercise}/spec.rs")) {
        original.insert("tests/spec.rs".to_owned(), spec.into_owned());
    }
    original.extend(course.texts(&format!("templates/{exercise}")));

    for (path, bytes) in suite.public_case_files() {
        original.insert(path, String::from_utf8_lossy(bytes).into_owned());
    }
    original.insert("STATEMENT.md".to_owned(), statement.to_owned());

    let mut starter = Starter::new();
    for language in Language::ALL {
        // No starter can be published with an invalid translation, so no student has one.
        let Ok(translation) = Translation::read(course, exercise.as_str(), language) else {
            continue;
        };
        for (path, text) in translation.apply_all(original.clone()) {
            let texts = starter.entry(path).or_default();
            texts.push(digest_lines(&text));
            texts.dedup();
        }
    }
    starter
}
