//! The benchmark's working directory: a copy of the course and a correct submission.

use std::fs;
use std::path::{Path, PathBuf};

use moulinette_course::Course;
use toml::{Table, Value};

use crate::Result;

/// The course and a perfect submission, as files.
pub struct Stage {
    /// The course embedded in the grader.
    pub course: Course,
    /// The root of the working directory.
    pub work: PathBuf,
    /// The IDs of the exercises to measure.
    pub exercises: Vec<String>,
}

impl Stage {
    /// Writes out the embedded course, so that edits to the checkout cannot affect a run.
    pub fn write(work: &Path, wanted: &[String]) -> Result<Self> {
        let course = Course::embedded(moulinette::embedded())
            .with_samples(Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/..")))?;
        let perfect = |id: &str| {
            course
                .below(&format!("tests/submissions/{id}/perfect"))
                .next()
                .is_some()
        };
        let exercises: Vec<String> = match wanted {
            [] => course
                .entries("exercises")
                .into_iter()
                .filter(|id| perfect(id))
                .collect(),
            wanted => wanted.to_vec(),
        };
        if exercises.is_empty() || !exercises.iter().all(|id| perfect(id)) {
            return Err(
                "there must be a sample submission `perfect` of every exercise that is measured"
                    .into(),
            );
        }
        if (1..exercises.len()).any(|at| exercises[..at].contains(&exercises[at])) {
            return Err("name each exercise only once".into());
        }
        let stage = Self {
            course,
            work: work.to_owned(),
            exercises,
        };
        if stage.submission().exists() {
            fs::remove_dir_all(stage.submission())?;
        }
        for id in &stage.exercises {
            stage.copy(
                &format!("tests/submissions/{id}/perfect"),
                &stage.submission().join(id),
            )?;
            stage.copy(
                &format!("exercises/{id}"),
                &stage.course_copy().join("exercises").join(id),
            )?;
        }
        for runtime in ["grader/runner", "grader/judge"] {
            stage.copy(runtime, &stage.course_copy().join(runtime))?;
        }
        Ok(stage)
    }

    /// A submission with all exercises.
    pub fn submission(&self) -> PathBuf {
        self.work.join("submission")
    }

    /// The part of the course that cargo packages use.
    pub fn course_copy(&self) -> PathBuf {
        self.work.join("course")
    }

    /// A manifest of the course.
    pub fn manifest(&self, path: &str) -> Result<Table> {
        Ok(self
            .course
            .text(path)
            .ok_or_else(|| format!("the course has no {path}"))?
            .parse()?)
    }

    /// Returns the crates that the exercise allows.
    pub fn allowed(&self, id: &str) -> Result<Vec<String>> {
        let manifest = self.manifest(&format!("exercises/{id}/exercise.toml"))?;
        let names = manifest
            .get("crates")
            .and_then(Value::as_array)
            .map(Vec::as_slice)
            .unwrap_or_default();
        Ok(names
            .iter()
            .filter_map(Value::as_str)
            .map(str::to_owned)
            .collect())
    }

    /// Writes the files below a folder of the course into a directory.
    pub fn copy(&self, folder: &str, to: &Path) -> Result<()> {
        for (path, bytes) in self.course.below(folder) {
            let below = path[folder.len()..].trim_start_matches('/');
            write(&to.join(below), bytes)?;
        }
        Ok(())
    }
}

/// Writes a file only if its content differs, to avoid triggering a cargo rebuild.
pub fn write(path: &Path, bytes: &[u8]) -> Result<()> {
    if fs::read(path).is_ok_and(|there| there == bytes) {
        return Ok(());
    }
    if let Some(parent) = path.parent() {
        fs::create_dir_all(parent)?;
    }
    Ok(fs::write(path, bytes)?)
}
