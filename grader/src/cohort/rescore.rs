//! The marking decisions that a class directory remembers, and its marks before and after an edit.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use fs_err as fs;

use super::{Class, CohortError, Student};
use crate::course::catalog::{Catalog, Invalid};
use crate::course::config;
use crate::model::adjustment::Adjustment;
use crate::report::diff::Marks;

const ADJUSTMENTS: &str = "adjustments.toml";
const APPLIED_RUBRICS: &str = "applied-rubrics";

/// Manual adjustments by student ID.
pub type Adjustments = BTreeMap<String, Vec<Adjustment>>;

impl Class {
    /// Reads and validates `adjustments.toml`, if the class has one.
    pub fn adjustments(&self) -> Result<Adjustments, CohortError> {
        let path = self.dir.join(ADJUSTMENTS);
        let text = match fs::read_to_string(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => String::new(),
            text => text?,
        };
        let present = self.manifest.students.iter().filter(|student| student.upload.is_some());
        let ids: Vec<&str> = present.map(|student| student.id.as_str()).collect();
        config::adjustments(&path.to_string_lossy(), &text, &ids, &self.exercises())
            .map_err(|problems| CohortError::Input(Invalid(problems).to_string()))
    }

    /// Returns the folder that [`Self::keep_rubrics`] wrote in the class directory `dir`, if any.
    pub fn applied_rubrics(dir: &Path) -> Option<PathBuf> {
        Some(dir.join(APPLIED_RUBRICS)).filter(|folder| toml_files(folder).is_ok_and(|files| !files.is_empty()))
    }

    /// Copies the rubrics in `source`, so that later runs do not fall back to those of the course.
    pub fn keep_rubrics(&self, source: &Path) -> io::Result<()> {
        let (names, folder) = (toml_files(source)?, Path::new(APPLIED_RUBRICS));
        for name in &names {
            self.write(folder.join(name), &fs::read(source.join(name))?)?;
        }
        let folder = self.dir.join(folder);
        let mut stale = toml_files(&folder)?.into_iter().filter(|name| !names.contains(name));
        stale.try_for_each(|name| fs::remove_file(folder.join(name)))
    }

    /// Returns the marks on the written scorecards, by student ID.
    pub fn written_marks(&self) -> Result<BTreeMap<String, Marks>, CohortError> {
        self.collect_marks(|student| {
            let path = self.dir.join(student.scorecard_path());
            match fs::read_to_string(&path) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Marks::default()),
                text => Marks::from_json(&text?).map_err(|error| {
                    let remedy = "delete it and run `moulinette rescore --apply`";
                    CohortError::Input(format!("`{}` is damaged: {error}; {remedy}", path.display()))
                }),
            }
        })
    }

    /// Returns the marks that [`super::write_outputs`] would give, by student ID.
    pub fn preview_marks(&self, catalog: &Catalog) -> Result<BTreeMap<String, Marks>, CohortError> {
        let adjustments = self.adjustments()?;
        self.collect_marks(|student| {
            let entry = self.entry(student, catalog).adjust(&adjustments, &catalog.rules);
            Ok(entry.card.as_ref().map(Marks::from).unwrap_or_default())
        })
    }

    fn collect_marks(
        &self,
        marks_of: impl Fn(&Student) -> Result<Marks, CohortError> + Sync,
    ) -> Result<BTreeMap<String, Marks>, CohortError> {
        let mut all = BTreeMap::new();
        self.stream(
            |student| (student.id.to_string(), marks_of(student)),
            |(id, marks)| marks.map(|marks| drop(all.insert(id, marks))),
        )?;
        Ok(all)
    }
}

/// Returns the names of the TOML files in `folder`, without hidden ones such as editors' locks.
fn toml_files(folder: &Path) -> io::Result<Vec<String>> {
    let names = fs::read_dir(folder)?.map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned()));
    let mut names = names.collect::<io::Result<Vec<_>>>()?;
    names.retain(|name| name.ends_with(".toml") && !name.starts_with('.'));
    Ok(names)
}
