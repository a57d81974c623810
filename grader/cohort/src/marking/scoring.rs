//! Hands the markers' points to scoring, their comments to the scorecard, and whatever waits to the
//! list of things that need attention.

use std::collections::BTreeSet;

use super::entry::{Action, Entry, Remark};
use super::standing::Standing;
use super::{CriterionMarks, ManualCriterion, Stage};
use crate::layout::HAND_MARKS;
use crate::{Attention, Concern};
use moulinette_model::adjustment::{Adjustment, HandMark, HandMarks};
use moulinette_model::comment::Comment;
use moulinette_model::ids::{CriterionId, ExerciseId};
use moulinette_model::points::Points;
use moulinette_score::scorecard::{ExerciseScore, Scorecard};

impl Standing<'_> {
    /// Returns the points on which the markers agree.
    pub fn points(&self) -> HandMarks {
        let mut marks = HandMarks::new();
        for criterion in &self.rules.criteria {
            if let Some((_, points)) = self.agreed(criterion) {
                let comment = String::new();
                let of_exercise = marks.entry(criterion.exercise.clone()).or_default();
                of_exercise.insert(criterion.id.clone(), HandMark { points, comment });
            }
        }
        marks
    }

    /// Returns whether the markers' entries and the `sheet` leave points open that the mark needs.
    pub fn is_disputed(&self, sheet: &HandMarks, adjustments: &[Adjustment]) -> bool {
        self.rules.criteria.iter().any(|criterion| {
            let is_replaced = adjustments
                .iter()
                .any(|it| it.replaces(&criterion.exercise));
            let marks = self.judge(criterion, sheet);
            let has_obstacle = marks.stage == Stage::Outdated && !marks.given.is_empty();
            !is_replaced && (marks.stage == Stage::Disputed || has_obstacle)
        })
    }

    /// Reports damaged lines, disagreements, and the entries that do not apply.
    pub fn review(&self, sheet: &HandMarks) -> Vec<Attention> {
        let mut texts = BTreeSet::from_iter(self.history.problems.iter().cloned());
        for criterion in &self.rules.criteria {
            texts.extend(describe_doubts(criterion, &self.judge(criterion, sheet)));
        }

        for group in self.earlier.iter().filter(|it| self.is_open(it, sheet)) {
            texts.insert(format!(
                "{} has changed since it was marked; on the marking page, carry the marks over or mark it \
                 afresh",
                group.exercise
            ));
        }

        for (exercise, tally) in &self.current {
            let ids = tally
                .entries
                .iter()
                .filter_map(|entry| match &entry.action {
                    Action::Points { criterion, .. } => Some(criterion),
                    Action::Comment(remark) => remark.criterion.as_ref(),
                    _ => None,
                });
            for id in BTreeSet::from_iter(ids) {
                let mut comments = tally.comments().into_iter();
                let is_used = !tally.verdicts(id).is_empty()
                    || comments.any(|(_, remark)| remark.criterion.as_ref() == Some(id));
                if is_used && self.criterion(exercise, id).is_none() {
                    texts.insert(format!(
                        "{exercise}/{id} is no criterion with `manual = true`, so the markers' points and comments \
                         for it are not used"
                    ));
                }
            }
        }

        let texts = texts.into_iter();
        texts
            .map(|text| Attention::new(Concern::Marking, text))
            .collect()
    }

    pub fn has_comments(&self) -> bool {
        self.current.values().any(|it| !it.comments().is_empty())
    }

    /// Puts the comments on the present work into `card`, and into its version for before the due date.
    pub fn add_comments(&self, card: &mut Scorecard) {
        for exercise in &mut card.exercises {
            exercise.comments = self.comments_on(exercise);
        }
        if let Some(before_due) = &mut card.before_due {
            self.add_comments(before_due);
        }
    }

    /// Returns the comments on `exercise`, without those on criteria that its scorecard lacks.
    fn comments_on(&self, exercise: &ExerciseScore) -> Vec<Comment> {
        let Some(tally) = self.current.get(&exercise.id) else {
            return Vec::new();
        };
        let mut remarks = tally.comments();
        remarks.sort_by_key(|(_, remark)| &remark.place);

        let mut comments: Vec<Comment> = Vec::new();
        let mut charged = BTreeSet::new();
        for (entry, remark) in remarks {
            let mut comment = Comment {
                criterion: remark.criterion.clone(),
                place: remark.place.clone(),
                text: self.full_text(remark),
                deducted: None,
            };

            if let Some(id) = &remark.criterion {
                let score = exercise.criteria.iter().find(|score| score.id == *id);
                let (Some(score), Some(criterion)) = (score, self.criterion(&exercise.id, id))
                else {
                    continue;
                };
                // A deduction costs its points once, wherever else it is mentioned.
                if let Some(points) = self.cost(criterion, entry, remark)
                    && charged.insert(&remark.deduction)
                {
                    let share = points.number() / criterion.maximum.number();
                    comment.deducted =
                        Some(Points::rounded(share * score.points.possible.number()));
                }
            }

            let repeated = comments.iter_mut().find(|other| {
                (&other.criterion, &other.place, &other.text)
                    == (&comment.criterion, &comment.place, &comment.text)
            });
            match repeated {
                Some(other) if other.deducted.is_none() => other.deducted = comment.deducted,
                Some(_) if comment.deducted.is_none() => {}
                _ => comments.push(comment),
            }
        }
        comments
    }

    /// Returns the points of the deduction that `remark` applies, if it is part of the verdict that
    /// explains the mark. Other markers may have reached the same points in another way.
    fn cost(&self, criterion: &ManualCriterion, entry: &Entry, remark: &Remark) -> Option<Points> {
        let deduction = self.rules.deductions.get(remark.deduction.as_ref()?)?;
        let (verdict, _) = self.agreed(criterion)?;
        let is_part = verdict.entries.iter().any(|it| it.marker == entry.marker);
        deduction
            .points
            .filter(|points| is_part && *points > Points::ZERO)
    }

    /// Returns the text of the deduction that `remark` applies, if any, followed by its own.
    pub(super) fn full_text(&self, remark: &Remark) -> String {
        let id = remark.deduction.as_deref();
        match id.and_then(|id| self.rules.deductions.get(id)) {
            Some(deduction) if remark.text.is_empty() => deduction.text.clone(),
            Some(deduction) => format!("{}\n\n{}", deduction.text, remark.text),
            None => remark.text.clone(),
        }
    }

    fn criterion(&self, exercise: &ExerciseId, id: &CriterionId) -> Option<&ManualCriterion> {
        let mut criteria = self.rules.criteria.iter();
        criteria.find(|criterion| criterion.exercise == *exercise && criterion.id == *id)
    }
}

/// Describes the points for `criterion` that wait, and those that disagree.
fn describe_doubts(criterion: &ManualCriterion, marks: &CriterionMarks) -> Vec<String> {
    let name = &criterion.name;

    let mut texts = Vec::new();
    let mut opinions = Vec::new();
    for given in marks.given.iter().filter(|it| it.overruled_by.is_empty()) {
        let marker = &given.marker;
        opinions.extend(given.points.map(|points| (points, marker.as_str())));
        if let Some(problem) = &given.problem {
            texts.push(format!("the points of {marker} for {name} wait: {problem}"));
        }
    }
    opinions.extend(marks.sheet.map(|points| (points, HAND_MARKS)));

    if opinions.windows(2).any(|pair| pair[0].0 != pair[1].0) {
        let opinions: Vec<String> = opinions
            .iter()
            .map(|(points, source)| format!("{points} from {source}"))
            .collect();
        let remedy = match marks.sheet {
            Some(_) => "change the points on the marking page, or empty the sheet's cell",
            None => "settle it on the marking page",
        };
        texts.push(format!("{name} has {}; {remedy}", opinions.join(" and ")));
    }
    texts
}
