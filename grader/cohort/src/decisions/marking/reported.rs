//! Converts the markers' points, which are those of the rubric, to the figures of the report.

use std::collections::BTreeMap;

use serde::Serialize;

use super::{Deduction, Marking, Marks};
use moulinette_model::points::Points;

/// The hand marks of one student as their report will show them, on the course's scale.
#[derive(Debug, Clone, Default, Serialize)]
pub struct Reported {
    /// The points of each manual criterion, by the criterion's name.
    criteria: BTreeMap<String, ReportedCriterion>,
    /// The points that each deduction costs or adds, by its ID. A deduction whose points cannot be
    /// used is left out.
    deductions: BTreeMap<String, Points>,
}

#[derive(Debug, Clone, Serialize)]
struct ReportedCriterion {
    /// The points on which the markers agree, if any.
    earned: Option<Points>,
    possible: Points,
}

impl Marking {
    /// Returns the figures that a report has for a student's `marks`, and for the `deductions`.
    pub fn convert_for_report(&self, marks: &Marks, deductions: &[Deduction]) -> Reported {
        let scale = self.catalog.rules.scale;

        let mut reported = Reported::default();
        for criterion in &self.criteria {
            let convert = |points| scale.points(criterion.scale_earned(points));
            let agreed = marks.criteria.get(&criterion.name).and_then(|it| it.points);
            let points = ReportedCriterion {
                earned: agreed.map(convert),
                possible: convert(criterion.maximum),
            };
            reported.criteria.insert(criterion.name.clone(), points);
        }

        for deduction in deductions {
            if let Ok(criterion) = self.criterion(&deduction.criterion)
                && let Some(points) = deduction.points
                && deduction.maximum == criterion.maximum
            {
                let cost = scale.points(criterion.scale_cost(points));
                reported.deductions.insert(deduction.id.clone(), cost);
            }
        }
        reported
    }
}
