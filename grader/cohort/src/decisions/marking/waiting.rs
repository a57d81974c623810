//! Tells the instructor which hand marks cannot be applied yet, and what to do about them.

use std::collections::{BTreeMap, BTreeSet};

use super::standing::{OtherWork, Standing};
use super::views::{Given, Stage};
use crate::class::marker_files::entry::{Action, Entry, SheetOrigin};
use crate::decisions::manual_criterion::ManualCriterion;
use crate::decisions::target_uploads::name_work;
use crate::disk::layout::HAND_MARKS;
use crate::uploads::work::NO_UPLOAD;
use crate::{Attention, Concern};
use moulinette_model::adjustment::Adjustment;
use moulinette_model::advise;

impl<'a> Standing<'a> {
    /// Returns the names of the criteria that are at this `stage`, leaving out each exercise whose
    /// mark one of the `adjustments` replaces.
    pub(crate) fn criteria_at(&self, stage: Stage, adjustments: &[Adjustment]) -> Vec<&'a str> {
        let mut names = Vec::new();
        for criterion in &self.rules.criteria {
            let mut adjustments = adjustments.iter();
            let is_replaced = adjustments.any(|it| it.replaces(&criterion.exercise));
            if !is_replaced && self.criterion_marks(criterion).stage == stage {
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
        for group in &self.other_work {
            let waiting = self.list_waiting(group, attempt);
            for marks in waiting {
                texts.insert(marks.describe(group, attempt, &self.mark_command()));
            }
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
        let mut counting = self.criterion_marks(criterion).given;
        counting.retain(|given| given.overruled_by.is_empty());

        let mut texts = Vec::new();
        let mut distinct_points = BTreeSet::new();
        let mut opinions = Vec::new();
        for given in &counting {
            if let Some(problem) = &given.problem {
                let marker = &given.marker;
                let mut text = format!("the points of {marker} for {criterion} wait: {problem}");
                if given.needs_page {
                    text += &format!("; `{}` serves that page", self.mark_command());
                }
                texts.push(text);
            }
            if let Some(points) = given.points {
                distinct_points.insert(points);
                opinions.push(format!("{points} from {}", name_source(given)));
            }
        }

        if distinct_points.len() > 1 {
            let mut remedy = format!("settle it with `{}`", self.mark_command());
            if counting.iter().any(|given| given.sheet_row.is_some()) {
                remedy += " or in the sheet";
            }
            texts.push(format!(
                "{criterion} has {}; {remedy}",
                opinions.join(" and ")
            ));
        }
        texts
    }

    /// Returns the command that serves the marking page of the class.
    fn mark_command(&self) -> String {
        advise!("mark {}", self.dir.display()).to_string()
    }

    /// Returns a message for each row of the sheet that is for one member of a team, and that
    /// waits. The marking page cannot carry such a row over, so the page shows these messages.
    /// `attempt` is the number of the current upload, if the student has one.
    pub(super) fn describe_waiting_member_rows(&self, attempt: Option<usize>) -> Vec<String> {
        let mut texts = Vec::new();
        for group in &self.other_work {
            for waiting in self.list_waiting(group, attempt) {
                if waiting.origin.is_some_and(|row| row.is_for_one_member) {
                    let reason = waiting.describe(group, attempt, &self.mark_command());
                    texts.push(format!("One member has a row of their own: {reason}."));
                }
            }
        }
        texts
    }

    /// Returns the marks in `group` that a marker must look at, with one item for each row of the
    /// sheet and one for the marking page. `group` has the entries on one other version of an
    /// exercise. `attempt` is the number of the current upload.
    fn list_waiting(&self, group: &OtherWork<'a>, attempt: Option<usize>) -> Vec<Waiting<'a>> {
        let mut by_row = BTreeMap::new();
        for entry in self.all_waiting_points(group) {
            let waiting = by_row.entry(entry.row()).or_insert(Waiting::new(entry));
            waiting.has_points = true;
        }

        // An attempt that is later than the current attempt may still count after a choice, so its
        // comments are kept silently.
        let is_later_attempt = group.attempt > attempt;
        if !is_later_attempt {
            for (entry, _) in self.waiting_comments(group) {
                let waiting = by_row.entry(entry.row()).or_insert(Waiting::new(entry));
                waiting.has_comments = true;
            }
        }
        by_row.into_values().collect()
    }

    /// Returns a message for each criterion that has points or comments on the current upload, but
    /// that the rubric does not have as a manual criterion.
    fn describe_unknown_criteria(&self) -> Vec<String> {
        let mut texts = Vec::new();
        for (exercise, tally) in &self.current {
            // A criterion whose points were all withdrawn is not in use.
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
    match given.sheet_row {
        Some(row) => format!("{} (row {row})", given.marker),
        None => given.marker.to_string(),
    }
}

/// The marks on other work that wait in one row of the sheet, or on the marking page.
struct Waiting<'a> {
    /// The row of the sheet, or `None` for the marking page.
    origin: Option<&'a SheetOrigin>,
    has_points: bool,
    has_comments: bool,
}

impl<'a> Waiting<'a> {
    fn new(entry: &'a Entry) -> Self {
        Self {
            origin: entry.sheet_origin.as_ref(),
            has_points: false,
            has_comments: false,
        }
    }

    /// Says which marks wait, which work they are for, and what to do. The marks are in `group`.
    /// `current_attempt` is the number of the attempt that counts, if the student has one.
    /// `mark_command` is the command that serves the marking page.
    fn describe(
        &self,
        group: &OtherWork<'_>,
        current_attempt: Option<usize>,
        mark_command: &str,
    ) -> String {
        let marks = match (self.has_points, self.has_comments) {
            (true, true) => "points and comments",
            (true, false) => "points",
            (false, _) => "comments",
        };
        let Some(origin) = self.origin else {
            return format!(
                "{} has changed since it was marked, so its {marks} wait; with `{mark_command}`, \
                 carry the marks over or mark it afresh",
                group.exercise
            );
        };

        let marked_work = name_work(group.attempt, group.version == NO_UPLOAD, current_attempt);
        let current_work = match current_attempt {
            Some(number) => format!("attempt {number} counts"),
            None => "there is no upload now".to_owned(),
        };
        format!(
            "the {marks} in row {} of {HAND_MARKS} are for {marked_work}, but {current_work}; {}",
            origin.row,
            advise_on_row(origin, current_attempt)
        )
    }
}

/// Says how to make a waiting row of the sheet count for the student's `current_attempt`.
fn advise_on_row(origin: &SheetOrigin, current_attempt: Option<usize>) -> String {
    match current_attempt {
        None => "change them or empty them".to_owned(),
        // The row already has this number, which stood for another upload when it was written.
        Some(number) if origin.attempt == Some(number) => format!(
            "check them, then empty the row's `attempt`, apply that, and write {number} there again"
        ),
        // Changing the cells would not move them to another attempt, and another row may already
        // have the number.
        Some(number) if origin.is_for_one_attempt() => {
            format!("mark that attempt in a row that has {number} in `attempt`")
        }
        Some(number) => format!(
            "check them, then change them, or confirm them by writing {number} in the row's \
             `attempt`"
        ),
    }
}
