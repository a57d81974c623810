//! The benchmark's working directory: a correct submission, from the embedded course.

use std::fs;
use std::path::{Path, PathBuf};

use moulinette_course::Course;
use toml::Table;

use crate::Result;

/// The course, and a perfect submission as files.
pub struct Stage {
    /// The course embedded in the grader.
    pub course: Course,
    /// The root of the working directory.
    pub work: PathBuf,
    /// The IDs of the exercises to measure.
    pub exercises: Vec<String>,
}

impl Stage {
    /// Writes the `perfect` samples of the `exercises` below `work`, as one submission.
    pub fn write(work: &Path, exercises: &[String]) -> Result<Self> {
        let course = Course::embedded(moulinette::embedded())
            .with_samples(Path::new(concat!(env!("CARGO_MANIFEST_DIR"), "/..")))?;
        let perfect = |id: &str| {
            course
                .below(&format!("tests/submissions/{id}/perfect"))
                .next()
                .is_some()
        };
        if !exercises.iter().all(|id| perfect(id)) {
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
            exercises: exercises.to_vec(),
        };
        if stage.submission().exists() {
            fs::remove_dir_all(stage.submission())?;
        }
        for id in &stage.exercises {
            stage.copy(
                &format!("tests/submissions/{id}/perfect"),
                &stage.submission().join(id),
            )?;
        }
        Ok(stage)
    }

    /// A submission with all exercises.
    pub fn submission(&self) -> PathBuf {
        self.work.join("submission")
    }

    /// A manifest of the course.
    pub fn manifest(&self, path: &str) -> Result<Table> {
        Ok(self
            .course
            .text(path)
            .ok_or_else(|| format!("the course has no {path}"))?
            .parse()?)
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
