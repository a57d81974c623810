//! Tells the instructor which hand marks cannot be applied yet, and what to do about them.

use std::collections::BTreeSet;

use super::standing::{OtherWork, Standing};
use super::views::Stage;
use crate::class::marker_files::entry::Action;
use crate::decisions::manual_criterion::ManualCriterion;
use crate::remark::{Separator, join};
use crate::{Remark, RemarkKind};
use moulinette_model::adjustment::Adjustment;
use moulinette_model::advise;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;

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

    /// Reports the lines that cannot be read, the points that disagree, and the entries
    /// that do not apply. `attempt` is the number of the current upload, if the student has one.
    pub(crate) fn review(&self, attempt: Option<usize>) -> Vec<Remark> {
        let mut texts = BTreeSet::from_iter(self.history.problems.iter().cloned());
        for criterion in &self.rules.criteria {
            texts.extend(self.describe_unusable_points(criterion));
        }
        for group in &self.other_work {
            texts.extend(self.describe_waiting(group, attempt));
        }
        texts.extend(self.describe_unknown_criteria());

        let texts = texts.into_iter();
        texts
            .map(|text| Remark::new(RemarkKind::Decision, text))
            .collect()
    }

    /// Returns messages for the instructor about the markers' points for `criterion` on the current
    /// upload: one for each marker whose points cannot be used, and one if the markers disagree.
    fn describe_unusable_points(&self, criterion: &ManualCriterion) -> Vec<Message> {
        let mut counting = self.criterion_marks(criterion).given;
        counting.retain(|given| given.overruled_by.is_empty());

        let mut texts = Vec::new();
        let mut distinct_points = BTreeSet::new();
        let mut opinions = Vec::new();
        for given in &counting {
            if let Some(problem) = &given.problem {
                let marker = &given.marker;
                let mut text = msg!(
                    "remark-unusable-points",
                    marker = marker.as_str(),
                    criterion = criterion.to_string(),
                    problem = problem.clone()
                );
                if given.needs_page {
                    text = msg!(
                        "remark-serve-page",
                        text = text,
                        command = self.mark_command()
                    );
                }
                texts.push(text);
            }
            if let Some(points) = given.points {
                distinct_points.insert(points);
                opinions.push(msg!(
                    "remark-points-from",
                    points = points.to_string(),
                    marker = given.marker.as_str()
                ));
            }
        }

        if distinct_points.len() > 1 {
            texts.push(msg!(
                "remark-disagreement",
                criterion = criterion.to_string(),
                opinions = join(&opinions, Separator::And),
                command = self.mark_command()
            ));
        }
        texts
    }

    /// Returns the command that serves the marking page of the class.
    fn mark_command(&self) -> String {
        advise!("mark {}", self.dir.display()).to_string()
    }

    /// Says which marks in `group` wait, if any, and what to do. `group` has the entries on one
    /// other version of an exercise. `attempt` is the number of the current upload.
    fn describe_waiting(&self, group: &OtherWork<'a>, attempt: Option<usize>) -> Option<Message> {
        // An attempt that is later than the current attempt may still count after a choice, so its
        // comments are kept silently.
        let is_later_attempt = group.attempt > attempt;
        let has_comments = !is_later_attempt && !self.waiting_comments(group).is_empty();

        let marks = match (self.has_waiting_points(group), has_comments) {
            (true, true) => msg!("remark-points-and-comments"),
            (true, false) => msg!("remark-points"),
            (false, true) => msg!("remark-comments"),
            (false, false) => return None,
        };
        Some(msg!(
            "remark-changed-work",
            id = group.exercise.as_str(),
            marks = marks,
            command = self.mark_command()
        ))
    }

    /// Returns a message for each criterion that has points or comments on the current upload, but
    /// that the rubric does not have as a manual criterion.
    fn describe_unknown_criteria(&self) -> Vec<Message> {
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
                    texts.push(msg!(
                        "remark-unknown-criterion",
                        criterion = format!("{exercise}/{id}")
                    ));
                }
            }
        }
        texts
    }
}
