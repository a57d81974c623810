//! Keeps the *applied course* of a synced class: the course as the instructor last applied it.
//!
//! All commands but `rescore` use that version, because a half-made edit could publish a secret
//! test. A course has solutions and runs as trusted code, while a class may be shared with markers.
//! So the copy is in the cache, and the class has only a digest.

use std::io;
use std::path::{Path, PathBuf};

use super::state::CourseVersion;
use super::{ClassError, state_diff};
use crate::disk::storage;
use crate::{Class, CohortError};
use moulinette_course::Course;

impl Class {
    /// Makes `course` the applied course in the state, and keeps a copy in the folder `cache`.
    pub fn apply_course(&mut self, course: &Course, cache: &Path) -> io::Result<()> {
        let mut exercises = course.entries("exercises");
        exercises.extend(course.later_exercises.iter().cloned());
        exercises.sort();

        let digest = course.digest_exercises(&self.exercises());
        self.state.course_version = Some(CourseVersion { digest, exercises });

        // An earlier copy has the versions of the dependencies that the class was graded with.
        if self.read_applied_course(cache)?.is_some() {
            return Ok(());
        }
        self.store_applied_course(course, cache)
    }

    /// Stores `course` in `cache` as the copy of the applied course.
    pub fn store_applied_course(&self, course: &Course, cache: &Path) -> io::Result<()> {
        storage::write(&self.locate_applied_course(cache), &course.pack())
    }

    /// Returns the applied course with the recorded rubrics, if `cache` has an intact copy.
    pub fn read_applied_course(&self, cache: &Path) -> io::Result<Option<Course>> {
        let packed = storage::read(&self.locate_applied_course(cache))?;
        let course = packed.and_then(|packed| Course::unpack(&packed));
        Ok(course.map(|course| self.with_recorded_rubrics(course)))
    }

    /// Returns `course` with the rubrics that the class has recorded.
    pub fn with_recorded_rubrics(&self, mut course: Course) -> Course {
        self.state.rubrics.apply_all(&mut course, &self.dir);
        if let Some(version) = &self.state.course_version {
            let present = course.entries("exercises");
            course.later_exercises.clone_from(&version.exercises);
            course.later_exercises.retain(|id| !present.contains(id));
        }
        course
    }

    /// Returns the path of the copy in `cache`. The path changes whenever the copy must change.
    pub fn locate_applied_course(&self, cache: &Path) -> PathBuf {
        let digest = self.state.course_version.as_ref().map(|it| &it.digest);
        let inputs = serde_json::to_vec(&(&self.state.settings, digest));
        let name = storage::digest(&inputs.expect("all keys are strings"));
        cache.join("applied-courses").join(name)
    }

    /// Returns whether the class's exercises have the same files in `course` as in the applied course.
    pub fn has_applied_exercises_of(&self, course: &Course) -> bool {
        let version = self.state.course_version.as_ref();
        version.is_some_and(|it| it.digest == course.digest_exercises(&self.exercises()))
    }

    /// Fails, and names the edits, if `course` differs from the applied course for this class.
    pub fn refuse_course_edits(&self, course: &Course) -> Result<(), CohortError> {
        let edits = self.list_course_edits(course);
        if edits.is_empty() {
            return Ok(());
        }

        let dir = self.dir.clone();
        Err(ClassError::UnappliedEdits { dir, edits }.into())
    }

    /// Describes each difference between `course` and the applied course that concerns this class.
    pub fn list_course_edits(&self, course: &Course) -> Vec<String> {
        let changes = state_diff::in_course(&self.state, course);
        let mut edits = Vec::from_iter(changes.iter().map(ToString::to_string));
        if !self.has_applied_exercises_of(course) {
            edits.push("the files of an exercise".to_owned());
        }

        // Titles and notes are no settings, but students and markers read them.
        for id in self.exercises() {
            let name = format!("{id}.toml");
            let text = course.text(&format!("rubrics/{name}")).unwrap_or_default();
            if changes.is_empty() && text != self.state.rubrics.text(&name) {
                edits.push(format!("the text of {name}"));
            }
        }
        edits
    }
}
