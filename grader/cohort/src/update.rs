//! The one way in which a class changes, shared by `cohort`, `merge`, `rescore` and `history`.
//!
//! A command begins an [`Update`], gives it what is new, and calls [`Update::prepare`], which stops
//! if that would undo an applied change. [`Update::finish`] then announces the marks that move,
//! records the state in the history and in `class.json`, and only then writes the outputs.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::Path;

use jiff::Timestamp;

use super::adjustments::{self, ADJUSTMENTS};
use super::changes::{self, Change};
use super::class::{MANIFEST, state_numbers};
use super::entry::{Marker, stream};
use super::rubrics::APPLIED_RUBRICS;
use super::{
    Attention, Class, CohortError, Concern, Manifest, Outcome, Published, Revision, Settings,
    Status, StudentId,
};
use super::{announce, history, outputs, renumbering, storage};
use moulinette_course::Course;
use moulinette_course::catalog::Catalog;
use moulinette_host::signals;

/// A change to a class that is under way.
pub struct Update {
    /// The class with the changes so far.
    pub class: Class,
    /// Whether the instructor allows undoing applied changes and withdrawing marks.
    pub confirmed: bool,
    /// The contents of `class.json`; `None` for a new class.
    pub(super) saved: Option<Manifest>,
    /// The number of the state that is being restored.
    pub(super) restored: Option<u32>,
    /// Remarks on this run, for the list of what needs attention.
    notes: Vec<Attention>,
    /// The settings that differ from those of the recorded marks.
    changes: Vec<Change>,
    /// The changes that undo applied ones.
    undone: Vec<Change>,
    /// The adjustments to which a new scale gives another meaning.
    unconverted: Vec<String>,
    /// `None` in a preview, which writes nothing.
    lock: Option<File>,
}

impl Update {
    /// Locks the class in `dir`, which may be new. Calls `on_wait` if another process has the lock.
    pub fn begin(dir: &Path, on_wait: impl FnOnce()) -> Result<Self, CohortError> {
        let lock = Class::lock(dir, on_wait)?;
        let saved = Class::open_if_present(dir)?.map(|class| class.manifest);
        let class = Class {
            dir: dir.to_owned(),
            manifest: saved.clone().unwrap_or_default(),
        };
        Ok(Self::new(class, saved, Some(lock)))
    }

    /// Begins an update of `class` that ends with [`Self::preview`].
    pub fn begin_preview(class: Class) -> Self {
        let saved = Some(class.manifest.clone());
        Self::new(class, saved, None)
    }

    pub(super) fn new(class: Class, saved: Option<Manifest>, lock: Option<File>) -> Self {
        Self {
            class,
            confirmed: false,
            saved,
            restored: None,
            notes: Vec::new(),
            changes: Vec::new(),
            undone: Vec::new(),
            unconverted: Vec::new(),
            lock,
        }
    }

    /// Returns the class, unless it is new.
    pub fn existing(&self) -> Option<&Class> {
        self.saved.as_ref().map(|_| &self.class)
    }

    /// Adds a remark on this run to the list of what needs attention.
    pub fn note(&mut self, concern: Concern, text: String) {
        self.notes.push(Attention::new(concern, text));
    }

    /// Returns `course` with the rubrics that apply. For each file, the first of these counts: one
    /// from `--rubrics`, an edit in `applied-rubrics/`, that of the `parts` being merged, the
    /// class's own, and the course's.
    pub fn apply_rubrics(
        &self,
        mut course: Course,
        parts: &[Class],
    ) -> Result<Course, CohortError> {
        let (dir, rubrics) = (&self.class.dir, &self.class.manifest.rubrics);
        if self.restored.is_some() {
            rubrics.apply_all(&mut course, dir);
            return Ok(course);
        }
        for (name, text) in self.class.edited_rubrics()? {
            course.offer_rubric(name, &text, dir.join(APPLIED_RUBRICS).join(name));
        }
        self.apply_rubrics_of_parts(&mut course, parts)?;
        rubrics.apply_own(&mut course, dir);
        Ok(course)
    }

    /// Sets how uploads are graded. The seed and the exercises of a class cannot change.
    pub fn set_settings(&mut self, settings: Settings) -> Result<(), CohortError> {
        if let Some(saved) = self.saved.as_ref().map(|saved| &saved.settings) {
            let is_same_selection = saved.exercises.keys().eq(settings.exercises.keys());
            if saved.seed != settings.seed || !is_same_selection {
                return Err(CohortError::Input(format!(
                    "`{}` holds a class that was graded with {}; give another `--output`",
                    self.class.dir.display(),
                    if is_same_selection {
                        "another seed"
                    } else {
                        "other exercises"
                    }
                )));
            }
        }
        self.class.manifest.settings = settings;
        Ok(())
    }

    /// Takes over the rubrics of `course`, the assignment of `catalog`, the adjustments and the hand marks.
    ///
    /// # Errors
    ///
    /// Fails if the adjustments or hand marks are invalid, if the class was graded with other checks, if an ID
    /// passes to another person, or if, without confirmation, an applied change would be undone or
    /// an adjustment would be read on another scale.
    pub fn prepare(&mut self, course: &Course, catalog: &Catalog) -> Result<(), CohortError> {
        if let Some(saved) = self.saved.as_ref().filter(|_| self.restored.is_none()) {
            renumbering::check(saved, &self.class.manifest, self.confirmed)?;
        }
        let exercises = self.class.exercises();
        let Class { dir, manifest } = &mut self.class;
        let mut packages = catalog.packages.iter();
        if let Some((id, _)) = packages
            .find(|(id, package)| manifest.settings.exercises.get(*id) != Some(&package.key))
        {
            return Err(CohortError::Input(format!(
                "the class was graded with other checks for {id}; use the same program, `--course` and \
                 `extensions` setting, or grade again with `moulinette cohort`"
            )));
        }
        let mut attempts = manifest
            .students
            .iter()
            .flat_map(|student| &student.attempts);
        if attempts.any(|attempt| attempt.submitted_at.is_some()) {
            let clear = exercises
                .iter()
                .try_for_each(|id| catalog.rules.require_one_due_date(id));
            clear.map_err(|error| CohortError::Input(format!("{error} of `moulinette cohort`")))?;
        }
        manifest
            .assignment
            .clone_from(&catalog.rules.selected_assignment);
        manifest.rubrics = manifest.rubrics.succeed(course, &exercises);
        for name in manifest.rubrics.outdated(course) {
            let text = format!(
                "the course's {name} has changed, but the class keeps its own; `--rubrics` replaces it"
            );
            self.notes.push(Attention::new(Concern::Ignored, text));
        }
        if self.restored.is_none() {
            let bytes = storage::read(&dir.join(ADJUSTMENTS))?.unwrap_or_default();
            manifest.adjustments = String::from_utf8(bytes).map_err(|_| {
                CohortError::Input(format!(
                    "{ADJUSTMENTS} is not UTF-8; save it in that encoding"
                ))
            })?;
        }
        adjustments::bind(&mut self.class, catalog.rules.scale)?;
        self.read_hand_marks(catalog)?;
        self.compare(course);
        if self.confirmed || self.restored.is_some() || self.lock.is_none() {
            return Ok(());
        }
        let mut problems = Vec::from_iter(self.describe_unconverted());
        if !self.undone.is_empty() {
            problems.push(format!(
                "this would undo changes that were applied to the class:\n{}\nNothing was changed. To go ahead, add \
             `--confirm`. Otherwise correct the file; the rubrics in force are in `{}`. \
             Another assignment needs another `--output`.",
                announce::list(&self.undone),
                self.class.dir.join(APPLIED_RUBRICS).display()
            ));
        }
        if problems.is_empty() {
            return Ok(());
        }
        Err(CohortError::Input(problems.join("\n")))
    }

    fn describe_unconverted(&self) -> Option<String> {
        (!self.unconverted.is_empty()).then(|| {
            format!(
                "`scale` changes, but these numbers in {ADJUSTMENTS} do not:\n{}\nConvert them to the new scale, or \
                 add `--confirm` to use them as they are.",
                self.unconverted.join("\n")
            )
        })
    }

    /// Finds the changed settings, and remembers the values that they replace.
    fn compare(&mut self, course: &Course) {
        let manifest = &mut self.class.manifest;
        let changes = self
            .saved
            .as_ref()
            .map(|saved| changes::between(saved, manifest));
        let changes = changes.unwrap_or_default();
        let undone = changes
            .iter()
            .filter(|change| change.undoes(&manifest.superseded));
        self.undone = undone.cloned().collect();
        let saved = self.saved.iter().filter(|_| self.restored.is_none());
        self.unconverted = saved
            .flat_map(|saved| changes::unconverted_adjustments(saved, manifest))
            .collect();
        // A class's own rubric is an applied change too, even on the first run.
        let mut replaced = changes.clone();
        for (name, text) in manifest.rubrics.files() {
            if self
                .saved
                .as_ref()
                .is_none_or(|saved| saved.rubrics.text(name) != text)
            {
                replaced.extend(changes::in_rubric(
                    name,
                    &course.original_rubric(name),
                    text,
                    manifest,
                ));
            }
        }
        let replaced = replaced
            .into_iter()
            .map(|change| (change.setting(), change.old));
        manifest.superseded.extend(replaced);
        self.changes = [manifest.unannounced.clone().unwrap_or_default(), changes].concat();
    }

    /// Saves the class before grading, so that other processes can share the work and a later run
    /// can continue it. The marks stay as they are until a run finishes.
    pub fn save(&mut self) -> Result<(), CohortError> {
        if self.saved.as_ref() != Some(&self.class.manifest) {
            self.class.manifest.unannounced = Some(self.changes.clone());
            self.class.write(MANIFEST, &encode(&self.class.manifest))?;
            self.saved = Some(self.class.manifest.clone());
        }
        Ok(())
    }

    /// Ends the update without recording marks, and releases the lock.
    pub fn into_class(self) -> Class {
        self.class
    }

    /// Describes what [`Self::finish`] would change, and counts the students that it would leave
    /// without a mark for their work.
    pub fn preview(&self, catalog: &Catalog) -> Result<(String, usize), CohortError> {
        let marks = self.compute_marks(catalog)?;
        let mut text = announce::describe(&self.class.manifest, &marks, &self.changes).details;
        for note in &self.notes {
            text += &format!("\nNote: {}.", note.text);
        }
        if !self.undone.is_empty() {
            let undone = announce::list(&self.undone);
            text += &format!("\nThese undo applied changes, so they need `--confirm`:\n{undone}");
        }
        if let Some(unconverted) = self.describe_unconverted() {
            text += &format!("\n{unconverted}");
        }
        let students = self.class.manifest.students.iter();
        let gaps = Vec::from_iter(
            students.filter(|student| marks[&student.id].status.is_gap_for(student)),
        );
        if !gaps.is_empty() {
            text += "\nNeeds attention:";
        }
        for student in &gaps {
            let status = Some(marks[&student.id].status).filter(|status| !status.has_mark());
            text += &format!("\n  {}: {}", status.unwrap_or(Status::Failed), student.id);
        }
        Ok((text, gaps.len()))
    }

    /// Scores the class, passes a description of the changes to `announce`, records the new state
    /// as the work of `command`, and writes the outputs.
    ///
    /// # Errors
    ///
    /// Fails without changing a mark if stored results are damaged, or if a student would lose a
    /// mark for lack of results and that is not confirmed.
    pub fn finish(
        &mut self,
        catalog: &Catalog,
        command: &str,
        announce: impl FnOnce(&str) -> std::io::Result<()>,
    ) -> Result<Published<'_>, CohortError> {
        let marks = self.compute_marks(catalog)?;
        if signals::received().is_some() {
            return Err(CohortError::Host(std::io::ErrorKind::Interrupted.into()));
        }
        let revision = announce::describe(&self.class.manifest, &marks, &self.changes);
        if self.class.manifest.revision.number > 0 {
            announce(&revision.details)?;
        }
        if self.restored.is_some() {
            self.restore_adjustments()?;
        }
        if self.saved.is_none() {
            // A history without `class.json` would look like a class that has lost it.
            self.save()?;
        }
        self.extend_hand_marks(catalog)?;
        self.class.manifest.marks = marks;
        self.class.manifest.unannounced = None;
        self.class.manifest.select_attempts();
        if self.saved.as_ref() != Some(&self.class.manifest) {
            let Class { dir, manifest } = &mut self.class;
            let last = state_numbers(dir)?.last().copied().unwrap_or(0);
            manifest.revision = Revision {
                number: last.max(manifest.revision.number) + 1,
                time: Timestamp::now(),
                command: command.to_owned(),
                ..revision
            };
            let bytes = encode(manifest);
            storage::write(&history::path(dir, manifest.revision.number), &bytes)?;
            storage::write(&dir.join(MANIFEST), &bytes)?;
        }
        outputs::publish(&self.class, catalog, &self.notes)
    }

    fn compute_marks(
        &self,
        catalog: &Catalog,
    ) -> Result<BTreeMap<StudentId, Outcome>, CohortError> {
        let (class, marker) = (&self.class, Marker::new(&self.class, catalog)?);
        let (mut marks, mut withdrawn) = (BTreeMap::new(), Vec::new());
        stream(
            &class.manifest.students,
            |student| {
                marker
                    .mark(student)
                    .map(|entry| (entry.outcome(class), entry.row))
            },
            |result| {
                let (outcome, row) = result?;
                let student = row.student;
                // A new upload may fail. Work that had a mark must not lose it for lack of results.
                if let Some(old) = class.manifest.marks.get(&student.id)
                    && old.status.has_mark()
                    && matches!(outcome.status, Status::Pending | Status::Failed)
                    && outcome.attempt.is_some_and(|number| number <= old.attempts)
                {
                    withdrawn.push(format!("  {}: {}", student.id, row.reason));
                }
                marks.insert(student.id.clone(), outcome);
                Ok::<_, CohortError>(())
            },
        )?;
        if withdrawn.is_empty() || self.confirmed {
            return Ok(marks);
        }
        Err(CohortError::Stored(format!(
            "these students would lose their marks, because their uploads lack results:\n{}\nNo grade was changed. \
             Run `moulinette cohort --output {}` to grade them, or add `--confirm` to withdraw the marks.",
            withdrawn.join("\n"),
            class.dir.display()
        )))
    }
}

fn encode(manifest: &Manifest) -> Vec<u8> {
    serde_json::to_vec_pretty(manifest).expect("all keys are strings")
}
