//! The second half of an update: scores the class, and previews or records the new marks.

use std::collections::{BTreeMap, BTreeSet};
use std::{io, mem};

use jiff::Timestamp;

use super::announce;
use super::{Update, encode};
use crate::class::ResultsError;
use crate::class::{history, waiting};
use crate::disk::layout::STATE_FILE;
use crate::disk::storage;
use crate::outputs;
use crate::outputs::draft::{Draft, Scores};
use crate::scoring::entry::Scorer;
use crate::{
    CohortError, Outcome, Published, RemarkKind, Revision, Row, Status, StudentId, state_numbers,
    term,
};
use moulinette_course::catalog::Catalog;
use moulinette_host::signals;
use moulinette_model::command_line;
use moulinette_report::escape;
use moulinette_report::figures::Figures;

pub(super) type Outcomes = BTreeMap<StudentId, Outcome>;

impl Update {
    /// Scores the class without writing anything. Returns a description of everything that
    /// [`Self::finish`] would change, and the number of students whose work would be left without a
    /// mark.
    pub fn preview(&self, catalog: &Catalog) -> Result<(String, usize), CohortError> {
        let scorer = Scorer::new(&self.class, catalog)?;
        let scores = Scores::compute(&scorer)?;
        self.refuse_withdrawals(&scorer, &scores)?;

        let Scores { marks, rows } = scores;
        let mut gaps = Vec::new();
        let mut doubts = Vec::new();
        let mut figures = Figures::default();
        for (row, student) in rows.into_iter().zip(&self.class.state.students) {
            let row = row.attach(student);
            gaps.extend(describe_gap(&row));
            doubts.extend(describe_doubts(&row));
            figures.add(row.standing());
        }

        // Describe the changed settings and marks.
        let mut text = announce::describe(&self.class.state, &marks, &self.changes).details;
        text += &format!("\n{figures}");
        for note in &self.notes {
            text += &format!("\nNote: {}.", note.text);
        }
        if self.lacks_outputs() {
            text += "\nNote: a run was stopped before it wrote all outputs, such as grades.csv.";
        }

        if !gaps.is_empty() || !doubts.is_empty() {
            let lines = [gaps.as_slice(), doubts.as_slice()].concat();
            text += &format!("\nNeeds attention:\n{}", lines.join("\n"));
        }
        Ok((text, gaps.len()))
    }

    /// Scores the class, records the new state, and writes the outputs.
    ///
    /// `announce` gets a description of the changes before anything is written. `command` names the
    /// command in the history.
    ///
    /// # Errors
    ///
    /// Fails without changing a mark if stored results are damaged, or if a student would lose a
    /// mark for lack of results and that is not confirmed.
    pub fn finish(
        &mut self,
        catalog: &Catalog,
        command: &str,
        announce: impl FnOnce(&str) -> io::Result<()>,
    ) -> Result<Published<'_>, CohortError> {
        // The new outputs show no edit as waiting. The caller announces one that still waits.
        if self.left_out.is_none() {
            waiting::forget(&self.class.dir)?;
            if !self.class.read_typed_marks_of_term()?.is_empty() {
                term::withdraw_gradebook_around(&self.class.dir)?;
            }
        }
        self.record_and_publish(catalog, command, announce, &[])
    }

    /// Like [`Self::finish`], but leaves the `untouched` files in `applied-rubrics/` as they are.
    pub(super) fn record_and_publish(
        &mut self,
        catalog: &Catalog,
        command: &str,
        announce: impl FnOnce(&str) -> io::Result<()>,
        untouched: &[String],
    ) -> Result<Published<'_>, CohortError> {
        // The class has stored the options `--course` and `--rubrics`, so commands that messages
        // advise need not repeat them.
        command_line::update_context(|context| context.is_stored_in_class = true);

        let scorer = Scorer::new(&self.class, catalog)?;
        let (scores, draft) = Draft::prepare(&scorer)?;
        self.refuse_withdrawals(&scorer, &scores)?;
        self.record_marks(scores.marks, &draft.current, command, announce)?;
        mem::take(&mut self.answers).forget(&self.class.dir)?;

        let export = self.export_review.as_ref();
        let rows = scores.rows;
        outputs::publish(
            &self.class,
            catalog,
            rows,
            draft,
            &self.notes,
            export,
            untouched,
        )
    }

    /// Announces the changes, and records the new state with `marks` as the outcomes of all students.
    /// `current` has the paths of the scorecards and reports that stay right.
    fn record_marks(
        &mut self,
        marks: Outcomes,
        current: &BTreeSet<String>,
        command: &str,
        announce: impl FnOnce(&str) -> io::Result<()>,
    ) -> Result<(), CohortError> {
        // Record nothing if the user has interrupted the run, as with Ctrl-C.
        signals::check()?;

        let description = announce::describe(&self.class.state, &marks, &self.changes);
        let has_earlier_marks = self.class.state.revision.number > 0;
        if has_earlier_marks {
            announce(&description.details)?;
        }

        // When an earlier state is being restored, `adjustments.toml` gets that state's text back.
        if self.is_restoring() {
            self.restore_adjustments()?;
        }

        // A new class has no `class.json` yet. Write that file before the first state of the
        // history, since a history alone would look like a class that has lost its `class.json`.
        if self.saved_state.is_none() {
            self.save()?;
        }

        // The marks now reflect all changed settings, so none is left to announce.
        let earlier_marks = mem::replace(&mut self.class.state.marks, marks);
        self.class.state.unannounced_changes = None;

        // Set each student's upload and submission time to those of the attempt that was marked.
        self.class.state.select_attempts();

        if !self.has_unsaved_changes() {
            return Ok(());
        }
        if has_earlier_marks {
            self.withdraw_stale_outputs(&earlier_marks, current)?;
        }
        Ok(self.record_state(command, description)?)
    }

    /// Returns the number of the state that this update records.
    fn next_state(&self) -> io::Result<u32> {
        // The history is ahead of `class.json` if a run was killed between writing the two.
        let last_in_history = state_numbers(&self.class.dir)?.last().copied();
        let recorded = self.class.state.revision.number;
        Ok(last_in_history.unwrap_or(0).max(recorded) + 1)
    }

    /// Gives the state the next number, and writes it first to the history and then to
    /// `class.json`.
    fn record_state(
        &mut self,
        command: &str,
        description: announce::Description,
    ) -> io::Result<()> {
        let number = self.next_state()?;
        let dir = &self.class.dir;
        let state = &mut self.class.state;
        state.revision = Revision {
            number,
            time: Timestamp::now(),
            command: command.to_owned(),
            summary: description.summary,
            details: description.details,
        };

        let bytes = encode(state);
        history::write(dir, state, &bytes)?;
        storage::write(&dir.join(STATE_FILE), &bytes)
    }

    /// Fails without `--confirm` if `scores` withdraw a recorded mark: the work had a mark, and now
    /// has none because its results are missing.
    fn refuse_withdrawals(&self, scorer: &Scorer<'_>, scores: &Scores) -> Result<(), CohortError> {
        let class = &self.class;

        let mut withdrawn = Vec::new();
        for (student, row) in class.state.students.iter().zip(&scores.rows) {
            let outcome = &scores.marks[&student.id];
            let recorded = class.state.marks.get(&student.id);
            if !recorded.is_some_and(|recorded| is_withdrawal(recorded, outcome)) {
                continue;
            }

            // A mark that lacks an added exercise is wrong, so withdrawing it needs no confirmation.
            let added_exercise = outcome
                .attempt
                .and_then(|number| scorer.describe_missing_exercise(student, number));
            if added_exercise.is_none() {
                withdrawn.push((student.id.clone(), row.reason.text.clone()));
            }
        }

        if withdrawn.is_empty() || self.confirmed {
            return Ok(());
        }
        Err(ResultsError::MarksWouldBeLost {
            dir: class.dir.clone(),
            students: withdrawn,
        }
        .into())
    }
}

/// Returns an indented line with the reason, if the work in `row` could not be given a mark.
fn describe_gap(row: &Row<'_>) -> Option<String> {
    if !row.has_gap() {
        return None;
    }
    let id = &row.student.id;

    // If the student's work is graded, another upload could not be read.
    if row.status.has_mark() || row.status == Status::Held {
        return Some(format!("  {}: {id}", Status::Failed));
    }
    let reason = escape::line(&row.reason.text);
    Some(format!("  {}: {id}: {reason}", row.status))
}

/// Returns an indented line for each remark of `row` that holds the mark or waits for a decision.
fn describe_doubts(row: &Row<'_>) -> Vec<String> {
    let mut lines = Vec::new();
    for item in &row.attention {
        let holds_mark = row.status == Status::Held && row.answers.contains_key(&item.concern);
        if holds_mark || item.concern == RemarkKind::Decision {
            let text = escape::line(&item.text.text);
            lines.push(format!("  {}: {}: {text}", item.concern, row.student.id));
        }
    }
    lines
}

/// Returns whether a student's mark is withdrawn between the outcomes `old` and `new`: an attempt
/// that the class already had loses its mark, because its results are missing or failed. A new
/// attempt that fails is no withdrawal.
fn is_withdrawal(old: &Outcome, new: &Outcome) -> bool {
    let lacks_results = matches!(new.status, Status::Pending | Status::Failed);
    let is_known_attempt = new.attempt.is_some_and(|number| number <= old.attempts);
    old.status.has_mark() && lacks_results && is_known_attempt
}
