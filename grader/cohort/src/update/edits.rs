//! The one rule for edits: only new work by a student or their team moves a final mark unasked.
//!
//! Anything else that would move one is an *edit*, such as other points, another roster or another
//! version of moulinette. An edit also waits if it would reveal a secret check, or give somebody
//! another's work. The class can then be updated [without the edit](Update::leave_out).

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use jiff::Timestamp;

use super::{Update, announce, typed_marks};
use crate::class::facts::Fact;
use crate::class::renumbering;
use crate::class::setting_change::{Change, DEDUCTIONS};
use crate::class::waiting::{self, Notice, TypedMarks};
use crate::disk::layout::{ADJUSTMENTS, MARKS};
use crate::outputs::summary::Summaries;
use crate::scoring::entry::{Scorer, stream};
use crate::{
    Class, ClassState, CohortError, Outcome, RemarkKind, Status, Student, StudentId, Upload,
};
use moulinette_course::catalog::Catalog;
use moulinette_model::command_line::CommandLine;
use moulinette_model::locale::msg;
use moulinette_model::text::list_first;

/// The most students or checks that one line names.
const MAX_NAMED: usize = 8;

/// An edit that waits for the instructor. It displays as its effects.
#[derive(Debug, Clone, Default)]
pub struct WaitingEdit {
    /// The students whose final marks would move.
    moved: BTreeSet<StudentId>,
    /// The students who would get another's work.
    heirs: BTreeSet<StudentId>,
    /// The checks that reports would newly show, each with its exercise.
    revealed: Vec<String>,
    typed_marks: TypedMarks,
    /// The settings that differ and the marks that would move, as a preview lists them.
    details: String,
    /// Each setting that differs.
    changes: BTreeSet<String>,
    /// Whether the late policy differs.
    has_other_late_policy: bool,
    /// Whether markers have changed points of the students in `moved`.
    pub(super) has_hand_marks: bool,
}

impl Update {
    /// Returns the uploads that must have results before [`Self::find_waiting_edit`] can tell what
    /// the edits do.
    pub fn list_uploads_to_compare(&self) -> Vec<&Upload> {
        let state = &self.class.state;
        let students = self.list_students_to_compare();
        let attempts = students.iter().flat_map(|student| &student.attempts);
        let uploads = BTreeMap::from_iter(attempts.map(|attempt| {
            let upload = state.upload_of(attempt);
            (&upload.key, upload)
        }));
        uploads.into_values().collect()
    }

    /// Returns the edit that this update must not apply unasked, if there is one. Call this after
    /// [`Self::prepare`].
    ///
    /// # Errors
    ///
    /// Fails if the class cannot be scored.
    pub fn find_waiting_edit(&self, catalog: &Catalog) -> Result<Option<WaitingEdit>, CohortError> {
        let Some(saved) = self.find_state_to_protect() else {
            return Ok(None);
        };

        let mut edit = self.find_moved_marks(catalog)?;
        edit.has_other_late_policy = self.changes.iter().any(|it| it.key.starts_with("late."));
        edit.heirs = list_heirs(saved, &self.class.state);
        edit.revealed = self.list_revealed_checks(saved, catalog);
        edit.changes = self.changes.iter().map(ToString::to_string).collect();
        if self.left_out.is_none() {
            edit.moved.extend(self.recall_moved(saved, &edit.changes));
            edit.typed_marks = self.recall_typed_marks();
            edit.typed_marks.extend(self.find_typed_marks()?);
        }

        let concerns_students = !edit.moved.is_empty() || !edit.heirs.is_empty();
        let waits = concerns_students || !edit.revealed.is_empty() || !edit.typed_marks.is_empty();
        Ok(waits.then_some(edit))
    }

    /// Starts this update afresh, without `edit`. It then keeps the recorded rubrics and roster, and
    /// the recorded decisions about the students whom `edit` concerns.
    pub fn leave_out(&mut self, edit: WaitingEdit) {
        self.class.state = self.saved_state.clone().unwrap_or_default();
        self.notes.clear();
        self.changes.clear();
        self.left_out = Some(edit);
    }

    /// Returns whether an earlier run has left an edit waiting.
    pub fn has_announced_edit(&self) -> bool {
        let notice = waiting::read(&self.class.dir);
        notice.is_some_and(|notice| notice.text.id.as_deref() == Some("remark-edit-waits"))
    }

    /// Returns whether this update [leaves out](Self::leave_out) an edit.
    pub fn leaves_out_edit(&self) -> bool {
        self.left_out.is_some()
    }

    /// Returns whether the class has other checks or tools than it was graded with. New work cannot
    /// be graded without such an edit.
    pub fn has_other_checks(&self) -> bool {
        let settings = &self.class.state.settings;
        let saved = self.saved_state.as_ref();
        saved.is_some_and(|saved| !saved.settings.has_checks_of(settings))
    }

    /// Makes the class page and the gradebook say that `edit` waits, or without one that a run has
    /// stopped. `command` goes on.
    ///
    /// # Errors
    ///
    /// Fails if a file cannot be written.
    pub fn post_notice(
        &self,
        edit: Option<&WaitingEdit>,
        command: &CommandLine,
    ) -> Result<(), CohortError> {
        if self.is_preview() || self.earlier_state_number() == 0 {
            return Ok(());
        }

        let command = command.to_string();
        let notice = match edit {
            Some(edit) => Notice {
                text: msg!("remark-edit-waits", command = command),
                typed_marks: edit.typed_marks.clone(),
                changes: edit.changes.clone(),
                moved: edit.moved.clone(),
            },
            None => Notice {
                text: msg!("remark-run-stopped", command = command),
                typed_marks: self.recall_typed_marks(),
                ..waiting::read(&self.class.dir).unwrap_or_default()
            },
        };
        Ok(notice.post(&self.class)?)
    }

    /// Returns the students with new work whose marks the waiting edit would move, if `changes` still
    /// have that edit. These marks cannot be compared in this run, but a push must not apply the edit.
    fn recall_moved(&self, saved: &ClassState, changes: &BTreeSet<String>) -> Vec<StudentId> {
        let notice = waiting::read(&self.class.dir).unwrap_or_default();
        if notice.changes.is_empty() || !notice.changes.is_subset(changes) {
            return Vec::new();
        }

        let state = &self.class.state;
        let students = state
            .students
            .iter()
            .filter(|it| notice.moved.contains(&it.id));
        let with_new_work = students.filter(|student| has_new_work(saved, state, student));
        with_new_work.map(|student| student.id.clone()).collect()
    }

    /// Returns the saved state, if it has marks that edits must not move.
    fn find_state_to_protect(&self) -> Option<&ClassState> {
        let saved = self.saved_state.as_ref()?;
        (!self.confirmed && saved.revision.number > 0).then_some(saved)
    }

    /// Returns the students who have a final mark and no new work. Returns nobody if the update has
    /// no edit.
    fn list_students_to_compare(&self) -> Vec<&Student> {
        let state = &self.class.state;
        let Some(saved) = self.find_state_to_protect() else {
            return Vec::new();
        };
        if self.changes.is_empty() && saved.roster == state.roster {
            return Vec::new();
        }

        let mut students = Vec::from_iter(&state.students);
        students.retain(|student| {
            let outcome = state.marks.get(&student.id);
            outcome.is_some_and(|it| is_final(it) || is_held_by_failure(it))
                && !student.is_unmatched_author
                && !has_new_work(saved, state, student)
        });
        students
    }

    /// Returns the edit with the students whose final marks it moves.
    fn find_moved_marks(&self, catalog: &Catalog) -> Result<WaitingEdit, CohortError> {
        let state = &self.class.state;
        let scorer = Scorer::new(&self.class, catalog)?;
        let summaries = Summaries::new(&scorer);

        let mut edit = WaitingEdit::default();
        let mut marks = state.marks.clone();
        stream(
            &self.list_students_to_compare(),
            |student| (*student, summaries.read_or_score(student)),
            |(student, summary)| -> Result<(), CohortError> {
                let new = summary?.outcome;
                if self.is_moved(student, &state.marks[&student.id], &new) {
                    let is_hand_mark = |change: &Change| {
                        change.source == DEDUCTIONS
                            || (change.source == MARKS && change.concerns(student))
                    };
                    edit.has_hand_marks |= self.changes.iter().any(is_hand_mark);
                    edit.moved.insert(student.id.clone());
                    marks.insert(student.id.clone(), new);
                }
                Ok(())
            },
        )?;

        if !edit.moved.is_empty() || !self.changes.is_empty() {
            edit.details = announce::describe(state, &marks, &self.changes).details;
        }
        Ok(edit)
    }

    /// Returns whether the final mark of `student` moves from `old` to `new`. A new doubt may hold
    /// the mark without that.
    fn is_moved(&self, student: &Student, old: &Outcome, new: &Outcome) -> bool {
        if !old.counts_as_zero {
            let mark = match new.status {
                Status::Held => new.held_mark,
                _ => new.marks.overall.filter(|_| is_final(new)),
            };
            return mark != old.marks.overall.or(old.held_mark);
        }

        match new.status {
            // More time takes back an absentee's 0.
            Status::Absent if !new.counts_as_zero => self.changes.iter().any(|change| {
                change.concerns(student) || change.is_due_date() || change.key.starts_with("late.")
            }),
            Status::Absent | Status::Failed => false,
            _ => new.marks.overall.is_none_or(|mark| mark.number() > 0.0),
        }
    }

    /// Returns the checks that reports would show with `catalog`, and do not show in the `saved` state.
    pub(super) fn list_revealed_checks(
        &self,
        saved: &ClassState,
        catalog: &Catalog,
    ) -> Vec<String> {
        if self.changes.is_empty() {
            return Vec::new();
        }
        let recorded = Class {
            dir: self.class.dir.clone(),
            state: saved.clone(),
        };
        let Some(recorded) = recorded.read_recorded_catalog() else {
            return Vec::new();
        };

        let now = Timestamp::now();
        let mut names = Vec::new();
        for (id, package) in &catalog.packages {
            let Some(earlier) = recorded.packages.get(id) else {
                continue;
            };
            for check in package.checks.iter().filter(|check| !check.is_secret) {
                if earlier
                    .checks
                    .iter()
                    .any(|it| it.id == check.id && it.is_secret)
                {
                    names.push(format!("{id} {}", check.id));
                }
            }

            let was_withheld = recorded.rules.withheld_until(id, now).is_some();
            if was_withheld && catalog.rules.withheld_until(id, now).is_none() {
                names.push(format!("the hidden checks of {id}"));
            }
        }
        names
    }
}

fn is_final(outcome: &Outcome) -> bool {
    matches!(outcome.status, Status::Graded | Status::Empty) || outcome.counts_as_zero
}

/// Returns whether a mark is held because a repository or an upload could not be read. The mark may have
/// been final before, so an outage must not let an edit through.
fn is_held_by_failure(outcome: &Outcome) -> bool {
    outcome.status == Status::Held && outcome.concerns.contains(&RemarkKind::Failed)
}

/// Returns whether `student` has an attempt in the `new` state that came after the `saved` state, or
/// that the instructor has asked to grade again.
fn has_new_work(saved: &ClassState, new: &ClassState, student: &Student) -> bool {
    // Another due date or address selects other commits, although nobody has pushed.
    let [earlier, collected] = [saved, new].map(|it| it.collected.get(&student.id));
    let has_same_scope =
        earlier.is_none_or(|earlier| collected.is_some_and(|it| it.continues(earlier)));

    // A reset brings no new upload, but makes another commit count.
    let has_other_tips = earlier.zip(collected).is_some_and(|(earlier, collected)| {
        collected.examined_count > earlier.examined_count && collected.selected != earlier.selected
    });
    if has_other_tips && has_same_scope && !saved.is_of_other_version() {
        return true;
    }

    let recorded_count = new.marks.get(&student.id).map_or(0, |it| it.attempts);
    let was_interrupted =
        saved.unannounced_changes.is_some() && student.attempts.len() > recorded_count;

    student.attempts.iter().any(|attempt| {
        let upload = new.upload_of(attempt);
        let is_new = attempt.upload >= saved.uploads.len() || was_interrupted;
        let is_regraded = saved.regrades.get(&upload.key) != new.regrades.get(&upload.key);
        is_regraded || (is_new && (has_same_scope || upload.commit().is_none()))
    })
}

/// Returns the students who have work in the `new` state that was only other students' in the `saved`
/// state.
fn list_heirs(saved: &ClassState, new: &ClassState) -> BTreeSet<StudentId> {
    let mut new_ids = BTreeMap::new();
    for fact in new.facts.since(&saved.facts) {
        if let Fact::NewId { old, new } = fact {
            new_ids.insert(old, new);
        }
    }

    let mut owners: BTreeMap<usize, BTreeSet<&StudentId>> = BTreeMap::new();
    for student in saved.everyone().filter(|it| it.on_roster) {
        let id = new_ids.get(&student.id).copied().unwrap_or(&student.id);
        for attempt in &student.attempts {
            owners.entry(attempt.upload).or_default().insert(id);
        }
    }

    let mut heirs = BTreeSet::new();
    for student in new.students.iter().filter(|it| it.on_roster) {
        let mut earlier_owners = student
            .attempts
            .iter()
            .filter_map(|it| owners.get(&it.upload));
        if earlier_owners.any(|ids| !ids.contains(&student.id)) {
            heirs.insert(student.id.clone());
        }
    }
    for (_, stranger) in renumbering::list_reassigned(saved, new) {
        heirs.insert(stranger.id.clone());
    }
    heirs
}

impl WaitingEdit {
    /// Returns the students of `state` whose recorded decisions stay while the edit waits.
    pub(super) fn list_students<'a>(&self, state: &'a ClassState) -> Vec<&'a Student> {
        let students = state.students.iter();
        students.filter(|it| self.moved.contains(&it.id)).collect()
    }

    /// Returns whether a mark was typed into `grades.csv`.
    pub fn has_typed_marks(&self) -> bool {
        !self.typed_marks.is_empty()
    }
}

impl fmt::Display for WaitingEdit {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let list = |ids: &BTreeSet<StudentId>| {
            list_first(ids.iter().map(ToString::to_string).collect(), MAX_NAMED)
        };

        write!(out, "An edit waits.")?;
        if !self.moved.is_empty() {
            write!(
                out,
                "\n  It would move the final marks of {}.",
                list(&self.moved)
            )?;
        }
        if !self.heirs.is_empty() {
            let ids = list(&self.heirs);
            write!(
                out,
                "\n  It would give {ids} work that was another student's."
            )?;
        }
        if !self.revealed.is_empty() {
            let checks = list_first(self.revealed.clone(), MAX_NAMED);
            write!(out, "\n  Reports would also show {checks}.")?;
        }
        if !self.details.is_empty() {
            write!(out, "\n{}", self.details.trim_end())?;
        }

        if self.has_other_late_policy {
            write!(
                out,
                "\n  If that policy is only for later assignments, give those a `late` of their own."
            )?;
        }

        if self.has_typed_marks() {
            let tables = typed_marks::write_adjustments(&self.typed_marks);
            write!(
                out,
                "\n  A mark was typed into grades.csv, which every run writes anew. To keep it, add \
                 this to {ADJUSTMENTS}:\n\n{tables}\n"
            )?;
        }
        Ok(())
    }
}
