//! Works out each marker's comments and points from the entries on one piece of work.

use std::collections::{BTreeMap, BTreeSet};

use super::deductions::{Deductions, is_prepared};
use super::views::{Deduction, Given, Stage};
use crate::class::marker_files::entry::{Action, Entry, MarkerName, Remark};
use crate::decisions::manual_criterion::ManualCriterion;
use moulinette_model::ids::CriterionId;
use moulinette_model::locale::msg;
use moulinette_model::message::Message;
use moulinette_model::points::Points;

/// The manual criteria and the deductions of a class, which are needed to work out points from the
/// markers' entries.
pub(super) struct Rules {
    pub(super) criteria: Vec<ManualCriterion>,
    pub(super) deductions: Deductions,
}

/// All markers' entries on one exercise of one student that were made for the same files.
#[derive(Default)]
pub(super) struct Tally<'a> {
    pub(super) entries: Vec<&'a Entry>,
}

/// The entries that make up one marker's points for one criterion.
#[derive(Default)]
pub(super) struct Assessment<'a> {
    /// The starting points, if the marker set any.
    pub(super) start: Option<Start>,
    /// The IDs of the deductions that the marker applied.
    deductions: BTreeSet<&'a str>,
    /// The entries that set the starting points, apply the deductions, or overrule other markers.
    /// The list is never empty.
    pub(super) entries: Vec<&'a Entry>,
    /// The markers who overruled this marker, and whose points count instead.
    overruled_by: BTreeSet<&'a MarkerName>,
}

/// The points from which a marker's deductions are subtracted.
#[derive(Clone, Copy)]
pub(super) struct Start {
    pub(super) points: Points,
    /// The criterion's maximum, as the marker saw it.
    pub(super) marked_maximum: Points,
}

/// Each marker's starting points and deductions for one criterion, by the marker's name.
type Assessments<'a> = BTreeMap<&'a MarkerName, Assessment<'a>>;

/// A reason why one marker's [`Assessment`] of a criterion gives no points.
#[derive(Debug)]
pub(super) enum Obstacle {
    OtherMaximum {
        marked_maximum: Points,
        current_maximum: Points,
    },
    DeductionForOtherMaximum {
        name: String,
        marked_maximum: Points,
        current_maximum: Points,
    },
    DisputedDeduction {
        name: String,
    },
    DisputedPreparedDeduction {
        name: String,
    },
    UnknownPreparedDeduction {
        id: String,
    },
    UnknownDeduction,
    DamagedDeductions(Message),
}

impl Obstacle {
    /// Gives the reason, followed by the remedy.
    fn describe(&self) -> Message {
        match self {
            Self::OtherMaximum {
                marked_maximum,
                current_maximum,
            } => msg!(
                "remark-other-maximum",
                marked = marked_maximum.to_string(),
                current = current_maximum.to_string()
            ),
            Self::DeductionForOtherMaximum {
                name,
                marked_maximum,
                current_maximum,
            } => msg!(
                "remark-deduction-maximum",
                name = name.as_str(),
                marked = marked_maximum.to_string(),
                current = current_maximum.to_string()
            ),
            Self::DisputedDeduction { name } => {
                msg!("remark-disputed-deduction", name = name.as_str())
            }
            Self::DisputedPreparedDeduction { name } => {
                msg!("remark-changed-deduction", name = name.as_str())
            }
            Self::UnknownPreparedDeduction { id } => {
                msg!("remark-removed-deduction", id = id.as_str())
            }
            Self::UnknownDeduction => msg!("remark-unknown-deduction"),
            Self::DamagedDeductions(problem) => problem.clone(),
        }
    }

    /// Returns how a criterion is shown when a marker's points cannot be used for this reason: as
    /// outdated or as disputed.
    pub(super) fn stage(&self) -> Stage {
        match self {
            Self::OtherMaximum { .. } | Self::DeductionForOtherMaximum { .. } => Stage::Outdated,
            _ => Stage::Disputed,
        }
    }
}

impl<'a> Tally<'a> {
    /// Returns the latest text of each comment that was not removed, in the order of creation.
    pub(super) fn comments(&self) -> Vec<(&'a Entry, &'a Remark)> {
        let mut comments: Vec<(&Entry, &Remark)> = Vec::new();
        for &entry in &self.entries {
            let has_id = |(other, remark): &(&Entry, &Remark), id: &str| {
                other.marker == entry.marker && remark.comment == id
            };
            match &entry.action {
                Action::Comment(remark) => {
                    match comments.iter_mut().find(|old| has_id(old, &remark.comment)) {
                        Some(old) => *old = (entry, remark),
                        None => comments.push((entry, remark)),
                    }
                }
                Action::Remove { comment } => comments.retain(|old| !has_id(old, comment)),
                _ => {}
            }
        }
        comments
    }

    /// Returns an assessment for each marker who has set points for `criterion`, or has applied one
    /// of its deductions. An assessment has the marker's starting points, and the deductions that
    /// are subtracted from them. The assessments are sorted by the marker's name.
    pub(super) fn assessments(&self, criterion: &CriterionId) -> Vec<Assessment<'a>> {
        let mut assessments = Assessments::new();

        // A marker's last entry replaces or withdraws the earlier points.
        for &entry in &self.entries {
            if let Action::Points {
                criterion: id,
                start,
                maximum,
            } = &entry.action
                && id == criterion
            {
                let assessment = assessments.entry(&entry.marker).or_default();
                assessment.entries = vec![entry];
                assessment.start = start.map(|points| Start {
                    points,
                    marked_maximum: *maximum,
                });
            }
        }

        // A deduction counts for as long as a comment of the marker applies it.
        for (entry, remark) in self.comments() {
            if let Some(deduction) = &remark.deduction
                && remark.criterion.as_ref() == Some(criterion)
            {
                let assessment = assessments.entry(&entry.marker).or_default();
                assessment.deductions.insert(deduction);
                assessment.entries.push(entry);
            }
        }

        // A marker who withdrew their points, and has no deduction left, gives no points.
        assessments.retain(|_, it| it.start.is_some() || !it.deductions.is_empty());

        // Note which markers have been overruled by another marker.
        self.find_overruled(criterion, &mut assessments);
        assessments.into_values().collect()
    }

    /// Sets `overruled_by` in each of the `assessments` that other markers have overruled. An
    /// assessment is one marker's starting points and deductions for `criterion`. A marker
    /// overrules others by an entry that lists their entries, by reference (`MARKER/ID`), in
    /// `replaces`.
    fn find_overruled(&self, criterion: &CriterionId, assessments: &mut Assessments<'a>) {
        // The entry that overrules becomes part of its marker's assessment. If two markers overrule
        // each other at once, neither has seen the other's entry, so they still disagree.
        let mut overruler_by_reference = BTreeMap::new();
        for &entry in &self.entries {
            if matches!(&entry.action, Action::Overrule { criterion: id } if id == criterion)
                && let Some(assessment) = assessments.get_mut(&entry.marker)
            {
                assessment.entries.push(entry);
                for reference in &entry.replaces {
                    overruler_by_reference.insert(reference, &entry.marker);
                }
            }
        }

        // An assessment is overruled only if all its entries are, so the assessment counts again as
        // soon as its marker changes it.
        for assessment in assessments.values_mut() {
            let entries = assessment.entries.iter();
            let overrulers: Option<BTreeSet<&MarkerName>> = entries
                .map(|entry| overruler_by_reference.get(&entry.reference()).copied())
                .collect();
            assessment.overruled_by = overrulers.unwrap_or_default();
        }
    }

    /// Returns the points for `criterion` if all markers who are not overruled give the same
    /// points. Also returns the first such marker's assessment, that is, their starting points and
    /// deductions.
    pub(super) fn agreed(
        &self,
        criterion: &ManualCriterion,
        rules: &Rules,
    ) -> Option<(Assessment<'a>, Points)> {
        let assessments = self.assessments(&criterion.id).into_iter();
        let mut counting = assessments.filter(|assessment| !assessment.is_overruled());

        let first = counting.next()?;
        let points = first.points(criterion, rules).ok()?;
        let is_agreed = counting.all(|other| other.points(criterion, rules).ok() == Some(points));
        is_agreed.then_some((first, points))
    }
}

impl<'a> Assessment<'a> {
    /// Returns the marker who gives these points.
    pub(super) fn marker(&self) -> &'a MarkerName {
        &self.entries[0].marker
    }

    pub(super) fn is_overruled(&self) -> bool {
        !self.overruled_by.is_empty()
    }

    /// Returns the marker's points for the criterion: the starting points plus all bonuses and
    /// minus all other deductions, but from 0 to the criterion's maximum. The starting points
    /// default to that maximum.
    pub(super) fn points(
        &self,
        criterion: &ManualCriterion,
        rules: &Rules,
    ) -> Result<Points, Obstacle> {
        let mut earned = self.starting_points(criterion.maximum)?;
        let mut lost = Points::ZERO;
        for id in &self.deductions {
            let deduction = find_deduction(id, &rules.deductions)?;
            let points = usable_points(deduction, criterion.maximum)?;
            if deduction.is_bonus {
                earned = earned.plus(points);
            } else {
                lost = lost.plus(points);
            }
        }

        // The limits apply only to the result, so that the order of the deductions does not matter.
        Ok(earned.saturating_sub(lost).min(criterion.maximum))
    }

    /// Returns the points from which the marker's deductions are subtracted. They default to
    /// `current_maximum`, the criterion's maximum in the rubric. Fails if the points were given out
    /// of another maximum.
    fn starting_points(&self, current_maximum: Points) -> Result<Points, Obstacle> {
        let Some(start) = self.start else {
            return Ok(current_maximum);
        };

        // Zero is the same out of any maximum.
        let has_valid_maximum =
            start.marked_maximum == current_maximum || start.points == Points::ZERO;
        if has_valid_maximum && start.points <= current_maximum {
            return Ok(start.points);
        }

        Err(Obstacle::OtherMaximum {
            marked_maximum: start.marked_maximum,
            current_maximum,
        })
    }

    /// Returns this marker's points for `criterion` in the form that the marking page shows.
    pub(super) fn describe(&self, criterion: &ManualCriterion, rules: &Rules) -> Given {
        let points = self.points(criterion, rules);
        let times = self.entries.iter().map(|entry| entry.time);
        Given {
            marker: self.marker().clone(),
            time: times.max().expect("an assessment has an entry"),
            start: self.start.map(|start| start.points),
            problem: points.as_ref().err().map(Obstacle::describe),
            needs_page: matches!(points, Err(Obstacle::UnknownPreparedDeduction { .. })),
            points: points.ok(),
            overruled_by: self.overruled_by.iter().copied().cloned().collect(),
        }
    }
}

/// Returns the deduction with this `id`. Fails if the deduction is unknown, or may have changed.
fn find_deduction<'d>(id: &str, deductions: &'d Deductions) -> Result<&'d Deduction, Obstacle> {
    // A damaged line of any marker may be a change to this deduction.
    if let Some(problem) = deductions.history.problems.first() {
        return Err(Obstacle::DamagedDeductions(problem.clone()));
    }

    match deductions.get(id) {
        Some(deduction) => Ok(deduction),
        None if is_prepared(id) => Err(Obstacle::UnknownPreparedDeduction { id: id.to_owned() }),
        None => Err(Obstacle::UnknownDeduction),
    }
}

/// Returns the points that `deduction` costs or adds. `current_maximum` is the maximum that its
/// criterion has in the rubric now. Fails if the deduction has disputed points, or was saved for
/// another maximum.
fn usable_points(deduction: &Deduction, current_maximum: Points) -> Result<Points, Obstacle> {
    if deduction.is_deleted {
        return Ok(Points::ZERO);
    }

    let name = deduction.name();
    match deduction.points {
        None if deduction.has_version_of_rubric() => {
            Err(Obstacle::DisputedPreparedDeduction { name })
        }
        None => Err(Obstacle::DisputedDeduction { name }),
        Some(points) if deduction.maximum == current_maximum => Ok(points),
        Some(_) => Err(Obstacle::DeductionForOtherMaximum {
            name,
            marked_maximum: deduction.maximum,
            current_maximum,
        }),
    }
}
