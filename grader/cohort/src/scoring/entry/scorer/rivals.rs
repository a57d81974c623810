//! Compares the attempt that counts with the student's other attempts, once it has its hand marks.
//!
//! Markers see only the attempt with the best automatic part, which need not earn the most in all.

use super::Scorer;
use crate::decisions::adjustments;
use crate::scoring::entry::Entry;
use crate::{CohortError, Status};
use moulinette_model::adjustment::Choice;
use moulinette_model::attempts::AttemptRule;
use moulinette_model::points::Points;

impl Scorer<'_> {
    /// Returns the numbers of the attempts that would replace the attempt of `entry` if hand marks gave
    /// them a higher mark.
    pub(crate) fn list_rivals(&self, entry: &Entry<'_>) -> Result<Vec<usize>, CohortError> {
        let student = entry.row.student;
        let takes_best = self.choice(student) == Choice::Rule(AttemptRule::Best);
        if !takes_best || !self.has_hand_marks(entry) {
            return Ok(Vec::new());
        }

        let mut numbers = self.list_contenders(student)?;
        numbers.retain(|&number| Some(number) != entry.row.attempt);
        Ok(numbers)
    }

    /// Returns whether `entry` has a final mark of which markers have given a part.
    pub(crate) fn has_hand_marks(&self, entry: &Entry<'_>) -> bool {
        let is_final = entry.row.status == Status::Graded && entry.row.attempt.is_some();
        is_final && self.hand_marks.has_criteria()
    }

    /// Returns the entry of a rival that markers have marked too, if its mark is higher, and otherwise
    /// `entry`.
    pub(super) fn take_best_with_hand_marks<'s>(
        &self,
        mut entry: Entry<'s>,
    ) -> Result<Entry<'s>, CohortError> {
        let student = entry.row.student;
        // A mark that the instructor has set is not up to the markers.
        if adjustments::sets_mark(self.class, &self.decisions, student, entry.row.attempt) {
            return Ok(entry);
        }

        for number in self.list_rivals(&entry)? {
            let rival = self.mark_given_attempt(student, number)?;
            if rival.row.status == Status::Graded && rival.row.mark > entry.row.mark {
                entry = rival;
            }
        }
        Ok(entry)
    }

    /// Returns the mark that attempt `number` may get from markers, who have marked the attempt of
    /// `entry`. It is supposed to earn the same points, or all points where it has more written work.
    ///
    /// # Errors
    ///
    /// Fails if the stored results or files of either attempt cannot be read.
    pub(crate) fn estimate_mark(
        &self,
        entry: &Entry<'_>,
        number: usize,
    ) -> Result<Option<Points>, CohortError> {
        let student = entry.row.student;
        let rival = self.mark_given_attempt(student, number)?;
        let (Status::Awaiting, Some(card), Some(counted)) =
            (rival.row.status, &rival.card, entry.row.attempt)
        else {
            return Ok(rival.row.mark);
        };

        let state = &self.class.state;
        let version = state.version_of(student, Some(counted));
        let history = self.hand_marks.history(student);
        let standing = self.hand_marks.standing(student, &history, &version)?;
        let mut marks = standing.hand_marks();

        // An earlier attempt also has the lines that the student has since rewritten.
        let is_later = student.attempt(number).submitted_at > student.attempt(counted).submitted_at;
        let marked_files = self.class.files(&version)?;
        for (id, files) in self.class.files(&state.version_of(student, Some(number)))? {
            let added = files.count_new_lines(&marked_files[&id]);
            let lost = marked_files[&id].count_new_lines(&files);
            if added > lost || (added > 0 && is_later) {
                marks.remove(&id);
            }
        }

        let marks = self.fill_in_maxima(marks, card);
        let (applied, _) = adjustments::select(self.class, &self.decisions, student, Some(number))?;
        let rules = self.rules_of(student);
        let card = self.score_attempt_again(&rival.row, &rules, marks, &applied)?;
        Ok(card.mark)
    }
}
