//! Tells the instructor which hand marks cannot be applied yet, and what to do about them.

use std::collections::BTreeSet;

use super::standing::{OtherWork, Standing};
use super::views::{Given, Stage};
use crate::layout::HAND_MARKS;
use crate::manual_criterion::ManualCriterion;
use crate::marker_files::entry::{Action, SheetOrigin};
use crate::{Attention, Concern};
use moulinette_model::adjustment::Adjustment;

impl<'a> Standing<'a> {
    /// Returns whether the current upload has hand marks on which markers disagree, or that cannot
    /// be used. An exercise is ignored if one of the `adjustments` replaces its mark.
    pub(crate) fn has_unusable_points(&self, adjustments: &[Adjustment]) -> bool {
        for criterion in &self.rules.criteria {
            if adjustments
                .iter()
                .any(|it| it.replaces(&criterion.exercise))
            {
                continue;
            }

            let marks = self.criterion_marks(criterion);
            let has_other_maximum = marks.stage == Stage::Outdated && !marks.given.is_empty();
            if marks.stage == Stage::Disputed || has_other_maximum {
                return true;
            }
        }
        false
    }

    /// Returns the names of the criteria whose points were given for other work, or out of another
    /// maximum.
    pub(crate) fn outdated_criteria(&self) -> Vec<&'a str> {
        let mut names = Vec::new();
        for criterion in &self.rules.criteria {
            if self.criterion_marks(criterion).stage == Stage::Outdated {
                names.push(criterion.name.as_str());
            }
        }
        names
    }

    /// Reports the lines and rows that cannot be read, the points that disagree, and the entries
    /// that do not apply. `attempt` is the number of the current upload, if the student has one.
    pub(crate) fn review(&self, attempt: Option<usize>) -> Vec<Attention> {
        let mut texts = BTreeSet::from_iter(self.history.problems.iter().cloned());
        for criterion in &self.rules.criteria {
            texts.extend(self.describe_unusable_points(criterion));
        }
        for group in &self.others {
            texts.extend(self.describe_other_work(group, attempt));
        }
        texts.extend(self.describe_unknown_criteria());

        let texts = texts.into_iter();
        texts
            .map(|text| Attention::new(Concern::Decision, text))
            .collect()
    }

    /// Returns messages for the instructor about the markers' points for `criterion` on the current
    /// upload: one for each marker whose points cannot be used, and one if the markers disagree.
    fn describe_unusable_points(&self, criterion: &ManualCriterion) -> Vec<String> {
        // `given` has each marker's points. Points that another marker has overruled do not count.
        let mut counting = self.criterion_marks(criterion).given;
        counting.retain(|given| given.overruled_by.is_empty());

        let mut texts = Vec::new();
        let mut distinct_points = BTreeSet::new();
        let mut opinions = Vec::new();
        for given in &counting {
            if let Some(problem) = &given.problem {
                let marker = &given.marker;
                texts.push(format!(
                    "the points of {marker} for {criterion} wait: {problem}"
                ));
            }
            if let Some(points) = given.points {
                distinct_points.insert(points);
                opinions.push(format!("{points} from {}", name_source(given)));
            }
        }

        if distinct_points.len() > 1 {
            // Only points from the sheet have a `row`.
            let remedy = if counting.iter().any(|given| given.row.is_some()) {
                "settle it on the marking page or in the sheet"
            } else {
                "settle it on the marking page"
            };
            texts.push(format!(
                "{criterion} has {}; {remedy}",
                opinions.join(" and ")
            ));
        }
        texts
    }

    /// Returns a message for each entry in `group` that a marker must look at, because the work has
    /// changed since the entry was made. `group` has the entries on one other version of an
    /// exercise. `attempt` is the number of the current upload.
    fn describe_other_work(&self, group: &OtherWork<'a>, attempt: Option<usize>) -> Vec<String> {
        // Points are needed if the current upload has no points to take their place.
        let mut waiting = self.needed_points(group);

        // Comments that nobody has carried over or dismissed are reported too. But an attempt that
        // is later than the current attempt may still count in a term, or after a choice, so its
        // comments are kept silently.
        let is_later_attempt = group.attempt > attempt;
        if !is_later_attempt {
            let comments = self.unreviewed_comments(group).into_iter();
            waiting.extend(comments.map(|(entry, _)| entry));
        }

        let mut texts = Vec::new();
        for entry in waiting {
            texts.push(match &entry.sheet_origin {
                Some(origin) => describe_waiting_row(origin, attempt),
                None => format!(
                    "{} has changed since it was marked; on the marking page, carry the marks over \
                     or mark it afresh",
                    group.exercise
                ),
            });
        }
        texts
    }

    /// Returns a message for each criterion that has points or comments on the current upload, but
    /// that the rubric does not have as a manual criterion.
    fn describe_unknown_criteria(&self) -> Vec<String> {
        let mut texts = Vec::new();
        for (exercise, tally) in &self.current {
            // Collect the criteria that the markers use. A criterion without `assessments` has no
            // points left, because the markers withdrew them.
            let mut used_ids = BTreeSet::new();
            for entry in &tally.entries {
                if let Action::Points { criterion, .. } = &entry.action
                    && !tally.assessments(criterion).is_empty()
                {
                    used_ids.insert(criterion);
                }
            }
            for (_, remark) in tally.comments() {
                used_ids.extend(&remark.criterion);
            }

            for id in used_ids {
                if self.find_criterion(exercise, id).is_none() {
                    texts.push(format!(
                        "{exercise}/{id} is no criterion with `manual = true`, so the markers' \
                         points and comments for it are not used"
                    ));
                }
            }
        }
        texts
    }
}

/// Names the marker of `given` in a message, with the row if the marker is the sheet.
fn name_source(given: &Given) -> String {
    match given.row {
        Some(row) => format!("{} (row {row})", given.marker),
        None => given.marker.to_string(),
    }
}

/// Says that a row of the sheet has cells for other work, and how to confirm them for the student's
/// `current_attempt`.
fn describe_waiting_row(origin: &SheetOrigin, current_attempt: Option<usize>) -> String {
    let confirmation = match current_attempt {
        None => "empty them".to_owned(),
        // The row already has this number, which stood for another upload when it was written.
        Some(number) if origin.attempt == Some(number) => format!(
            "confirm them: empty the row's `attempt`, apply that, and write {number} there again"
        ),
        Some(number) => format!("confirm them by writing {number} in the row's `attempt`"),
    };
    format!(
        "points or comments in row {} of {HAND_MARKS} were given for other work than counts now; \
         check them, then change them, or {confirmation}",
        origin.row
    )
}
