//! Records the work and the maximum that each cell of `hand-marks.csv` was written for.

use super::owners::TEAM_PREFIX;
use super::{HandSheet, Line, ManualCriterion, values};
use crate::judgement::{Judgement, NO_UPLOAD, Recorder, View};
use crate::layout::HAND_MARKS;
use crate::{Class, CohortError, Student};
use moulinette_model::points::Points;

impl HandSheet {
    /// Gives each new cell a judgement of the work that `view` shows. `applied` is the text of the
    /// sheet that this one replaces.
    pub fn record(
        &self,
        class: &Class,
        view: View<'_>,
        applied: &str,
        recorder: &mut Recorder<'_>,
    ) -> Result<(), CohortError> {
        let applied_values = values(applied);
        let seen_maxima: Vec<Points> = self
            .criteria
            .iter()
            .map(|criterion| criterion.seen_maximum(view))
            .collect();

        // A row that does not count now may do so later, and must not pass for a new one then.
        let lines = self.lines.values().chain(&self.strays);
        for line in lines.filter(|line| line.is_filled()) {
            let named = line.seen_upload(view, line.attempt);
            let key = match named {
                NO_UPLOAD => line.seen_upload(view, None),
                key => key,
            };
            for (index, criterion) in self.criteria.iter().enumerate() {
                let cells = &line.cells[index];
                if !cells.comment.is_empty() {
                    let name = line.name_comment(criterion, &cells.comment);
                    line.record(name, Judgement::of(HAND_MARKS, key), named, recorder);
                }
                if cells.written.is_empty() {
                    continue;
                }

                let name = line.name_points(criterion, &cells.written);
                let stated_maximum = self.stated_maxima[index];
                let mut new = Judgement {
                    maximum: stated_maximum.or(Some(seen_maxima[index])),
                    ..Judgement::of(HAND_MARKS, key)
                };

                // Correcting a mistake, or converting points to another maximum, is not a judgement
                // of newer work.
                let mut named = named;
                let applied = applied_values.get(&format!("{} {criterion}", line.owner));
                if let Some(old_name) = applied.map(|points| line.name_points(criterion, points))
                    && let Some(replaced) = recorder.earlier(&old_name)
                    && (replaced.has_mistake || replaced.maximum != new.maximum)
                {
                    if !replaced.covers(class, Some(&criterion.exercise), key)? {
                        new.uploads.clear();
                    }
                    // Without a heading that says otherwise, a correction is out of the same maximum.
                    if replaced.has_mistake && stated_maximum.is_none() {
                        new.maximum = replaced.maximum;
                    }
                    if let Some(number) = line.attempt {
                        named = recorder.earlier_upload(&old_name, number).unwrap_or(named);
                    }
                }

                let judgement = line.record(name, new, named, recorder);
                judgement.maximum = stated_maximum.or(judgement.maximum);
                judgement.has_mistake = !line.mistakes.is_empty();
            }
        }
        Ok(())
    }
}

impl ManualCriterion {
    /// Returns the maximum in the rubric that the marker had.
    fn seen_maximum(&self, view: View<'_>) -> Points {
        let seen = view.seen.rubrics.points(&self.exercise, &self.id);
        seen.or_else(|| view.now.rubrics.points(&self.exercise, &self.id))
            .unwrap_or(self.maximum)
    }
}

impl Line {
    /// Returns the key of the upload that the marker meant: the one with the number `attempt`, or
    /// else the one that counted. For a team, it is that of the first member who had one.
    fn seen_upload<'a>(&self, view: View<'a>, attempt: Option<usize>) -> &'a str {
        let students: Vec<&Student> = match self.owner.strip_prefix(TEAM_PREFIX) {
            Some(team) => view.members(team),
            None => {
                let mut everyone = view.now.everyone();
                Vec::from_iter(everyone.find(|student| student.id.as_str() == self.owner))
            }
        };

        let mut keys = students.into_iter().map(|student| {
            // The members of a team come from the earlier state, whose attempts may have moved.
            let present = view.now.everyone().find(|other| other.id == student.id);
            match (present, attempt) {
                (Some(student), Some(number)) => view.numbered(student, number),
                (Some(student), None) => Some(view.counted(student)),
                (None, _) => None,
            }
        });
        let first = keys.find(|key| key.is_some_and(|key| key != NO_UPLOAD));
        first.flatten().unwrap_or(NO_UPLOAD)
    }

    /// Records the cell `name`, and the upload with this `key` as the attempt that the row names.
    fn record<'r>(
        &self,
        name: String,
        new: Judgement,
        key: &str,
        recorder: &'r mut Recorder<'_>,
    ) -> &'r mut Judgement {
        if let Some(number) = self.attempt {
            recorder.record_number(&name, HAND_MARKS, number, key);
        }
        recorder.record(name, new)
    }
}
