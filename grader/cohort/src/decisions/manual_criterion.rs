//! The criteria whose points are given by hand.

use serde::Serialize;

use moulinette_course::catalog::Catalog;
use moulinette_model::exact::Exact;
use moulinette_model::ids::{CriterionId, ExerciseId};
use moulinette_model::language::Language;
use moulinette_model::points::Points;
use moulinette_model::rubric::PreparedDeduction;

/// A criterion with `manual = true`. `Display` writes the criterion's name, such as `ex00/design`.
#[derive(Debug, Clone, Serialize, derive_more::Display)]
#[display("{name}")]
pub struct ManualCriterion {
    /// The IDs of the exercise and the criterion, such as `ex00/design`.
    pub(crate) name: String,
    /// The exercise whose rubric has the criterion.
    pub(crate) exercise: ExerciseId,
    /// The criterion's ID in the rubric.
    pub(crate) id: CriterionId,
    /// The criterion's heading in reports.
    pub(crate) title: String,
    /// The most points that the criterion can earn, as written in the rubric.
    pub(crate) maximum: Points,
    /// The same maximum, out of the exercise's 100 points.
    #[serde(skip)]
    scaled_maximum: Exact,
    /// The rubric's advice for markers, in Markdown.
    pub note: Option<String>,
    /// The deductions that the rubric prepares.
    #[serde(skip)]
    pub(crate) deductions: Vec<PreparedDeduction>,
}

impl ManualCriterion {
    /// Lists the manual criteria of `catalog`, in the order of the exercises and their rubrics.
    /// The titles are in `language`.
    pub(crate) fn list(catalog: &Catalog, language: Language) -> Vec<Self> {
        let mut criteria = Vec::new();
        for (exercise, package) in &catalog.packages {
            for criterion in package.rubric.criteria() {
                if !criterion.manual {
                    continue;
                }
                criteria.push(Self {
                    name: format!("{exercise}/{}", criterion.id),
                    exercise: exercise.clone(),
                    id: criterion.id.clone(),
                    title: criterion.title.get(language).to_owned(),
                    maximum: criterion.points,
                    scaled_maximum: criterion.max_points(),
                    note: criterion.note.clone(),
                    deductions: criterion.deductions.clone(),
                });
            }
        }
        criteria
    }

    /// Converts `points` that a marker gives to points out of the exercise's 100, as a scorecard
    /// has them.
    pub(crate) fn scale_earned(&self, points: Points) -> Points {
        let share = Exact::from(points).over(&self.maximum.into());
        share.times(&self.scaled_maximum).round()
    }

    /// Converts the `points` of a deduction to points out of the exercise's 100, as the comments of
    /// a scorecard have them.
    pub(crate) fn scale_cost(&self, points: Points) -> Points {
        let share = points.number() / self.maximum.number();
        Points::rounded(share * self.scaled_maximum.round().number())
    }
}
