//! Works out each marker's comments and points from the entries on one piece of work.

use std::collections::{BTreeMap, BTreeSet};

use super::deductions::Deductions;
use super::entry::{Action, Entry, MarkerName, Remark};
use super::logs::Logs;
use super::{Given, ManualCriterion, Stage};
use moulinette_course::catalog::Catalog;
use moulinette_model::ids::CriterionId;
use moulinette_model::points::Points;

/// The things that turn entries into points, and are the same for all students.
pub(crate) struct Rules {
    pub(super) criteria: Vec<ManualCriterion>,
    pub(super) deductions: Deductions,
}

impl Rules {
    pub fn new(catalog: &Catalog, logs: &Logs) -> Self {
        Self {
            criteria: ManualCriterion::list(catalog),
            deductions: logs.deductions(),
        }
    }
}

/// The entries on one exercise that were made for the same files.
#[derive(Default)]
pub(super) struct Tally<'a> {
    pub entries: Vec<&'a Entry>,
}

/// The entries that make up one marker's points for one criterion.
#[derive(Default)]
pub(super) struct Verdict<'a> {
    /// The points before deductions and the maximum that the marker saw, if they set any.
    pub start: Option<(Points, Points)>,
    /// The IDs of the deductions that they applied.
    pub deductions: BTreeSet<&'a str>,
    pub entries: Vec<&'a Entry>,
    /// The markers whose points count instead.
    pub overruled_by: BTreeSet<&'a MarkerName>,
}

/// A reason why a [`Verdict`] gives no points.
#[derive(Debug, thiserror::Error)]
pub(super) enum Obstacle {
    #[error("they are out of {seen}, but the rubric now gives {now}; give them again")]
    OtherMaximum { seen: Points, now: Points },
    #[error("the deduction {name} is out of {seen}, but the rubric now gives {now}; save it again")]
    DeductionForOtherMaximum {
        name: String,
        seen: Points,
        now: Points,
    },
    #[error("two markers gave the deduction {name} different points; save it again")]
    DisputedDeduction { name: String },
    #[error("a deduction is in no marker's file; copy the folder of the marker who made it")]
    UnknownDeduction,
    #[error("{0}")]
    DamagedDeductions(String),
}

impl Obstacle {
    pub fn stage(&self) -> Stage {
        match self {
            Self::OtherMaximum { .. } | Self::DeductionForOtherMaximum { .. } => Stage::Outdated,
            _ => Stage::Disputed,
        }
    }
}

impl<'a> Tally<'a> {
    /// Returns the last version of each comment that was not removed, in the order of creation.
    pub fn comments(&self) -> Vec<(&'a Entry, &'a Remark)> {
        let mut comments: Vec<(&Entry, &Remark)> = Vec::new();
        for &entry in &self.entries {
            let (Action::Comment(Remark { comment: id, .. }) | Action::Remove { comment: id }) =
                &entry.action
            else {
                continue;
            };
            let known = comments
                .iter()
                .position(|(other, remark)| other.marker == entry.marker && remark.comment == *id);

            match (&entry.action, known) {
                (Action::Comment(remark), Some(index)) => comments[index] = (entry, remark),
                (Action::Comment(remark), None) => comments.push((entry, remark)),
                (_, Some(index)) => drop(comments.remove(index)),
                (_, None) => {}
            }
        }
        comments
    }

    /// Returns the verdict of each marker who has set points for `criterion` or applied a deduction.
    pub fn verdicts(&self, criterion: &CriterionId) -> BTreeMap<&'a MarkerName, Verdict<'a>> {
        let mut verdicts: BTreeMap<&MarkerName, Verdict<'_>> = BTreeMap::new();
        for &entry in &self.entries {
            if let Action::Points {
                criterion: id,
                start,
                maximum,
            } = &entry.action
                && id == criterion
            {
                let verdict = verdicts.entry(&entry.marker).or_default();
                verdict.start = start.map(|start| (start, *maximum));
                verdict.entries = vec![entry];
            }
        }
        for (entry, remark) in self.comments() {
            if let Some(deduction) = &remark.deduction
                && remark.criterion.as_ref() == Some(criterion)
            {
                let verdict = verdicts.entry(&entry.marker).or_default();
                verdict.deductions.insert(deduction);
                verdict.entries.push(entry);
            }
        }
        verdicts.retain(|_, verdict| verdict.start.is_some() || !verdict.deductions.is_empty());

        // Overruling is part of a verdict, so two markers who do it at once still disagree.
        let mut replaced = BTreeMap::new();
        for &entry in &self.entries {
            if matches!(&entry.action, Action::Overrule { criterion: id } if id == criterion)
                && let Some(verdict) = verdicts.get_mut(&entry.marker)
            {
                verdict.entries.push(entry);
                replaced.extend(entry.replaces.iter().map(|it| (it, &entry.marker)));
            }
        }
        for verdict in verdicts.values_mut() {
            // A verdict is overruled only if all its entries are.
            let entries = verdict.entries.iter();
            let markers: Option<_> = entries
                .map(|it| replaced.get(&it.reference()).copied())
                .collect();
            verdict.overruled_by = markers.unwrap_or_default();
        }
        verdicts
    }

    /// Returns the first verdict on `criterion` that counts and its points, if all that count agree.
    pub fn agreed(
        &self,
        criterion: &ManualCriterion,
        rules: &Rules,
    ) -> Option<(Verdict<'a>, Points)> {
        let verdicts = self.verdicts(&criterion.id).into_values();
        let mut counting = verdicts.filter(|verdict| !verdict.is_overruled());

        let first = counting.next()?;
        let points = first.points(criterion, rules).ok()?;
        let is_agreed = counting.all(|other| other.points(criterion, rules).ok() == Some(points));
        is_agreed.then_some((first, points))
    }
}

impl Verdict<'_> {
    pub fn is_overruled(&self) -> bool {
        !self.overruled_by.is_empty()
    }

    /// Returns the start, or else the maximum, less each deduction.
    pub fn points(&self, criterion: &ManualCriterion, rules: &Rules) -> Result<Points, Obstacle> {
        let now = criterion.maximum;
        let (mut points, seen) = self.start.unwrap_or((now, now));

        // Zero is the same out of any maximum.
        if points > now || (seen != now && points > Points::ZERO) {
            return Err(Obstacle::OtherMaximum { seen, now });
        }

        for id in &self.deductions {
            // The damaged line may be a change to this deduction.
            if let Some(problem) = rules.deductions.history.problems.first() {
                return Err(Obstacle::DamagedDeductions(problem.clone()));
            }
            let deduction = rules.deductions.get(id).ok_or(Obstacle::UnknownDeduction)?;
            let name = deduction.name();
            let Some(deducted) = deduction.points else {
                return Err(Obstacle::DisputedDeduction { name });
            };
            if deduction.maximum != now {
                let seen = deduction.maximum;
                return Err(Obstacle::DeductionForOtherMaximum { name, seen, now });
            }
            points = points.less(deducted);
        }
        Ok(points)
    }

    pub fn describe(
        &self,
        marker: &MarkerName,
        criterion: &ManualCriterion,
        rules: &Rules,
    ) -> Given {
        let points = self.points(criterion, rules);
        let times = self.entries.iter().map(|entry| entry.time);
        Given {
            marker: marker.clone(),
            time: times.max().unwrap_or_default(),
            start: self.start.map(|(start, _)| start),
            problem: points.as_ref().err().map(Obstacle::to_string),
            points: points.ok(),
            overruled_by: self.overruled_by.iter().copied().cloned().collect(),
        }
    }
}
