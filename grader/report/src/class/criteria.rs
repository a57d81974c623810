//! The section of the class page on what was too hard: the mean of each criterion, and the share of
//! the students who are capped.

use std::collections::BTreeMap;

use maud::{Markup, html};
use serde::{Deserialize, Serialize};

use super::ClassPage;
use super::layout::{filter, frame, percentage, share, sortable_heading};
use crate::markup::prose;
use moulinette_model::exact::Exact;
use moulinette_model::ids::{CriterionId, ExerciseId};
use moulinette_model::locale::{decimal, tr};
use moulinette_model::points::{Points, Weight};
use moulinette_model::scale::Scale;
use moulinette_score::scorecard::{ExerciseScore, Score};

/// The points of a class for each criterion.
#[derive(Debug, Default)]
pub(super) struct Criteria(BTreeMap<(ExerciseId, CriterionId), Results>);

/// The points of a class for one criterion, out of the exercise's 100.
#[derive(Debug, Default)]
struct Results {
    title: String,
    possible: Points,
    earned: Vec<Points>,
}

/// One student's points for one criterion, out of the exercise's 100.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct CriterionResult {
    id: CriterionId,
    title: String,
    points: Score,
}

/// A row of the table.
struct Mean<'a> {
    exercise: &'a ExerciseId,
    results: &'a Results,
    /// The mean points, out of the exercise's 100.
    points: Exact,
    /// The share of the criterion's points, from 0 to 1.
    share: f64,
}

/// Returns the points of the criteria of `exercise`, except those that are awaited or worth nothing.
pub(super) fn list_results(exercise: &ExerciseScore) -> Vec<CriterionResult> {
    let mut results = Vec::new();
    for criterion in &exercise.criteria {
        if criterion.awaiting || criterion.points.possible == Points::ZERO {
            continue;
        }

        let bonus = if criterion.bonus { " (bonus)" } else { "" };
        results.push(CriterionResult {
            id: criterion.id.clone(),
            title: format!("{}{bonus}", criterion.title),
            points: criterion.points,
        });
    }
    results
}

impl Criteria {
    /// Adds one student's points for the `criteria` of `exercise`.
    pub(super) fn add(&mut self, exercise: &ExerciseId, criteria: Vec<CriterionResult>) {
        for criterion in criteria {
            let results = self.0.entry((exercise.clone(), criterion.id)).or_default();
            results.title = criterion.title;
            results.possible = criterion.points.possible;
            results.earned.push(criterion.points.earned);
        }
    }

    /// Renders the share of capped students and the means, unless nobody has points.
    pub(super) fn render(&self, page: &ClassPage) -> Option<Markup> {
        let means = self.list_means();
        if means.is_empty() {
            return None;
        }

        let capped = page.count_capped(None);
        let counts = tr!("part-of", part = capped.count, total = capped.total);
        let table = html! {
            table.stacked id="criterion-means" {
                thead { tr {
                    (sortable_heading(&tr!("column-exercise")))
                    (sortable_heading(&tr!("class-criterion")))
                    (sortable_heading(&tr!("class-mean")))
                    (sortable_heading(&tr!("class-share-of-points")))
                    (sortable_heading(&tr!("class-students")))
                } }
                tbody { @for mean in &means { (mean.render(page.scale)) } }
            }
        };
        Some(html! {
            p id="capped" { (tr!("class-capped-share", share = percentage(capped.value()), counts = counts)) }
            p.faint { (tr!("class-criteria-help")) }
            (filter("criterion-means", means.len()))
            (frame(means.len(), &table))
        })
    }

    /// Returns the mean of each criterion. The lowest share of the points comes first.
    fn list_means(&self) -> Vec<Mean<'_>> {
        let mut means = Vec::new();
        for ((exercise, _), results) in &self.0 {
            let earned = results.earned.iter();
            let points = Exact::mean(earned.map(|&it| (Exact::from(it), Weight::ONE)));
            means.push(Mean {
                exercise,
                results,
                share: points.number() / results.possible.number(),
                points,
            });
        }
        means.sort_by(|a, b| a.share.total_cmp(&b.share));
        means
    }
}

impl Mean<'_> {
    fn render(&self, scale: Scale) -> Markup {
        let points = scale.mark(&self.points);
        let possible = scale.points(self.results.possible);
        let students = self.results.earned.len();

        html! {
            tr {
                td.faint { (self.exercise) }
                td.wide { (prose(&self.results.title)) }
                td.share data-label=(tr!("class-mean")) data-value=(points) {
                    (decimal(points.number())) " " span.faint { "/ " (tr!("number", value = possible)) }
                }
                (share(&tr!("class-share-of-points"), self.share, ""))
                td data-label=(tr!("class-students")) data-value=(students) { (students) }
            }
        }
    }
}
