//! The marking scheme of one exercise.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::budget::Limit;
use super::exact::Exact;
use super::ids::{CheckId, CriterionId, ExerciseId};
use super::language::Text;
use super::points::{Points, Weight};
use super::verdict_rules::VerdictRules;

/// The checks that each budget needs, for the budgets whose needs a rubric names.
pub type BudgetNeeds = BTreeMap<CheckId, BTreeSet<CheckId>>;

/// A validated rubric: its criteria are scaled to 100 points and share no check.
#[derive(Debug, Clone, PartialEq)]
pub struct Rubric {
    exercise: ExerciseId,
    voided: BTreeMap<CheckId, Text>,
    criteria: Vec<Criterion>,
    penalties: Penalties,
    critical: Critical,
    budget_needs: BudgetNeeds,
    verdict_rules: VerdictRules,
}

/// The checks that must all pass for an exercise to be marked out of 100.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Critical {
    /// The critical checks; may be empty.
    pub checks: BTreeSet<CheckId>,
    /// The points out of which the exercise is marked if a critical check fails.
    pub cap: Points,
}

impl Critical {
    /// Converts `points` out of 100 to the points of work that fails a critical check. With a cap
    /// of 70, 90 points give 63. No bonus lifts the result above the cap.
    pub fn apply_cap(&self, points: &Exact) -> Exact {
        let cap = Exact::from(self.cap);
        let scaled = points.times(&cap).over(&Exact::hundred());
        scaled.min(cap)
    }
}

impl Default for Critical {
    fn default() -> Self {
        Self {
            checks: BTreeSet::new(),
            cap: Points::from_hundredths(7000),
        }
    }
}

/// A group of checks that share points, or points that are given by hand.
#[derive(Debug, Clone, PartialEq)]
pub struct Criterion {
    /// A name that is unique in the rubric.
    pub id: CriterionId,
    /// The heading in statements and reports.
    pub title: Text,
    /// The points of all the criterion's checks together, as written in the rubric's file. The hand
    /// mark of a manual criterion is out of these points.
    pub points: Points,
    /// The factor by which `points` and `per_finding` are multiplied, so that the rubric's points
    /// add up to 100.
    pub factor: Exact,
    /// Whether the criterion's points come on top of the 100.
    pub bonus: bool,
    /// Whether the criterion is marked by hand. It then has no checks.
    pub manual: bool,
    /// How passed checks become points.
    pub rule: Rule,
    /// The points that each finding of a lint costs. If this is `None`, a lint with any finding
    /// earns nothing.
    pub per_finding: Option<Points>,
    /// The criterion's checks and their weights.
    pub checks: Vec<(CheckId, Weight)>,
    /// Advice for the markers of a manual criterion, in Markdown. Students never see the note.
    pub note: Option<String>,
    /// The deductions that the rubric prepares for the markers of a manual criterion.
    pub deductions: Vec<PreparedDeduction>,
}

/// A comment with a cost in points, which markers can apply to any student.
#[derive(Debug, Clone, PartialEq, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct PreparedDeduction {
    /// A name that is unique in the criterion. The markers' files refer to the deduction by this
    /// name.
    pub id: String,
    /// The points that the deduction costs, from 0 to the criterion's `points`.
    pub points: Points,
    /// Whether the points are added, up to the criterion's `points`.
    #[serde(default)]
    pub bonus: bool,
    /// The explanation for the student, in Markdown.
    pub text: Text,
    /// Advice for the markers, in Markdown. Students never see the note.
    pub note: Option<String>,
}

/// How passed checks become points.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Rule {
    /// Each passed check earns a share of the points, in proportion to its weight.
    #[default]
    Proportional,
    /// All points if every check passes, otherwise none.
    AllOrNothing,
}

/// Point deductions by kind of finding.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(deny_unknown_fields)]
pub struct Penalties {
    /// Warnings of the compiler.
    pub warning: Penalty,
    /// Public items without documentation.
    pub missing_docs: Penalty,
    /// Whether `missing_docs` applies only to functions and methods.
    pub docs_of_functions_only: bool,
    /// Violations of the policy that did not stop the build.
    pub policy: Penalty,
    /// The points that work with compile errors loses, after its broken functions were replaced by
    /// placeholders. If this is absent or 100, such work is not run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub compile_error: Option<Points>,
}

impl Penalties {
    /// Returns the penalty for deferred compile errors, or `None` if work must compile.
    pub fn for_deferred_errors(&self) -> Option<Points> {
        self.compile_error.filter(|points| *points < Points::FULL)
    }
}

/// The deduction for one kind of finding.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(deny_unknown_fields)]
pub struct Penalty {
    /// Points lost per finding.
    pub each: Points,
    /// The maximum total deduction.
    pub cap: Points,
}

/// An inconsistency in a rubric. Indices start at 0.
#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum RubricError {
    /// Two criteria with one name.
    #[error("duplicate criterion ID `{id}`")]
    DuplicateCriterion {
        /// The index of the second criterion.
        criterion: usize,
        /// The name.
        id: CriterionId,
    },
    /// A criterion without checks could never be earned.
    #[error("the criterion has no checks")]
    NoChecks {
        /// The index of the criterion.
        criterion: usize,
    },
    /// Any points are bonuses or are given by hand, so there is no automatic part to show.
    #[error("no points remain, apart from bonuses and hand marks")]
    NoAutomaticPoints,
    /// A check is assigned twice.
    #[error("`{check}` already belongs to criterion `{owner}`")]
    OwnedTwice {
        /// The index of the second criterion that has the check.
        criterion: usize,
        /// The index of the check in that criterion.
        at: usize,
        /// The check.
        check: CheckId,
        /// The ID of the first criterion that has the check.
        owner: CriterionId,
    },
}

impl Criterion {
    /// Converts `points` as the rubric file states them to points out of the exercise's 100.
    pub fn scale(&self, points: Points) -> Exact {
        self.factor.times(&points.into())
    }

    /// Returns the most points that the criterion can earn, out of the exercise's 100.
    pub fn max_points(&self) -> Exact {
        self.scale(self.points)
    }

    /// Returns the most points that the criterion can earn ([`Criterion::max_points`]), rounded for
    /// display.
    pub fn possible(&self) -> Points {
        self.max_points().round()
    }

    /// Returns the points that each finding of a lint costs, rounded for display. Returns `None` if
    /// the criterion does not deduct points per finding.
    pub fn cost_per_finding(&self) -> Option<Points> {
        Some(self.scale(self.per_finding?).round())
    }

    /// Returns the total weight of the `selected` checks.
    pub fn weight(&self, selected: impl Fn(&CheckId) -> bool) -> Exact {
        let mut total = Exact::ZERO;
        // Exact arithmetic is slow, so neighbours of equal weight are counted and added at once.
        for group in self.checks.chunk_by(|(_, one), (_, next)| one == next) {
            let (_, weight) = group[0];
            let count: u32 = group.iter().map(|(id, _)| u32::from(selected(id))).sum();
            total = total.plus(&Exact::from(weight).times(&count.into()));
        }
        total
    }
}

impl Rubric {
    /// Creates the rubric of `exercise` from its `criteria` and `penalties`. The rubric has no
    /// critical checks yet.
    ///
    /// The criteria without `bonus` are scaled to 100 points, and the bonuses by the same factor.
    ///
    /// # Errors
    ///
    /// Returns every inconsistency found.
    pub fn new(
        exercise: ExerciseId,
        mut criteria: Vec<Criterion>,
        penalties: Penalties,
    ) -> Result<Self, Vec<RubricError>> {
        let mut errors = validate_criteria(&criteria);
        if automatic_points(&criteria) == Exact::ZERO {
            errors.push(RubricError::NoAutomaticPoints);
        }
        if !errors.is_empty() {
            return Err(errors);
        }

        let regular = criteria.iter().filter(|criterion| !criterion.bonus);
        let unscaled_total: Exact = regular.map(Criterion::max_points).sum();
        for criterion in &mut criteria {
            criterion.factor = criterion
                .factor
                .times(&Exact::hundred())
                .over(&unscaled_total);
        }
        Ok(Self {
            exercise,
            voided: BTreeMap::new(),
            criteria,
            penalties,
            critical: Critical::default(),
            budget_needs: BudgetNeeds::new(),
            verdict_rules: VerdictRules::default(),
        })
    }

    /// Sets the critical checks and their cap.
    pub fn with_critical(self, critical: Critical) -> Self {
        Self { critical, ..self }
    }

    /// Sets the checks that budgets need in place of the default of [`Self::needed_by`].
    pub fn with_budget_needs(self, budget_needs: BudgetNeeds) -> Self {
        Self {
            budget_needs,
            ..self
        }
    }

    /// Returns the needs that the rubric names.
    pub fn budget_needs(&self) -> &BudgetNeeds {
        &self.budget_needs
    }

    /// Returns the checks that must pass for `budget` to count.
    ///
    /// Unless the rubric names these checks, they are the critical functional checks, or else all
    /// functional checks outside bonuses. A check that does not count is never needed.
    pub fn needed_by(&self, budget: &CheckId) -> BTreeSet<&CheckId> {
        if let Some(named) = self.budget_needs.get(budget) {
            return named.iter().collect();
        }

        let mut critical = BTreeSet::from_iter(&self.critical.checks);
        critical.retain(|id| id.kind().is_functional());
        if !critical.is_empty() {
            return critical;
        }

        let mut regular = BTreeSet::new();
        for criterion in self.criteria.iter().filter(|criterion| !criterion.bonus) {
            regular.extend(criterion.checks.iter().map(|(id, _)| id));
        }
        regular.retain(|id| id.kind().is_functional());
        regular
    }

    /// Sets the limits of the budgets, and the checks of weight 0, which must be voided already.
    pub fn with_verdict_rules(self, verdict_rules: VerdictRules) -> Self {
        Self {
            verdict_rules,
            ..self
        }
    }

    /// Returns the settings on which verdicts depend.
    pub fn verdict_rules(&self) -> &VerdictRules {
        &self.verdict_rules
    }

    /// Returns the limit of the budget `id`. The catalog refuses a rubric that lacks a limit.
    pub fn limit(&self, id: &CheckId) -> Option<Limit> {
        self.verdict_rules.limits.get(id).copied()
    }

    /// Returns whether the check `id` has weight 0.
    pub fn is_weightless(&self, id: &CheckId) -> bool {
        self.verdict_rules.weightless.contains(id)
    }

    /// Returns the critical checks and their cap.
    pub fn critical(&self) -> &Critical {
        &self.critical
    }

    /// Returns the rubric without the `dropped` checks, or `None` if the remaining checks would
    /// earn only bonus points.
    ///
    /// Each criterion loses the part of its points that its dropped checks were worth. The criteria
    /// that are neither `bonus` nor marked by hand (`manual`) are then scaled up to their former
    /// total, so their checks keep their relative value. Manual criteria keep their points.
    pub fn without(&self, dropped: &[CheckId]) -> Option<Self> {
        // Scale each criterion by the fraction of its checks' total weight that remains.
        let all_checks = |_: &CheckId| true;
        let mut criteria = self.criteria.clone();
        for criterion in &mut criteria {
            if criterion.manual {
                continue;
            }
            let weight_before = criterion.weight(all_checks);
            criterion.checks.retain(|(id, _)| !dropped.contains(id));
            let weight_after = criterion.weight(all_checks);
            criterion.factor = criterion.factor.times(&weight_after).over(&weight_before);
        }
        criteria.retain(|criterion| criterion.manual || !criterion.checks.is_empty());

        // Scale up the criteria that are neither bonus nor manual, until together they are worth as
        // much as before.
        let points_before = self.automatic_points();
        let points_left = automatic_points(&criteria);
        if points_left == Exact::ZERO {
            return None;
        }
        for criterion in &mut criteria {
            if !criterion.bonus && !criterion.manual {
                criterion.factor = criterion.factor.times(&points_before).over(&points_left);
            }
        }

        // Also remove the dropped checks from the lists of critical checks and of voided checks.
        let mut critical = self.critical.clone();
        critical.checks.retain(|id| !dropped.contains(id));
        let mut voided = self.voided.clone();
        voided.retain(|id, _| !dropped.contains(id));

        let mut budget_needs = self.budget_needs.clone();
        budget_needs.retain(|budget, _| !dropped.contains(budget));
        for needed in budget_needs.values_mut() {
            needed.retain(|id| !dropped.contains(id));
        }

        let mut verdict_rules = self.verdict_rules.clone();
        verdict_rules.retain(|id| !dropped.contains(id));

        Some(Self {
            exercise: self.exercise.clone(),
            voided,
            criteria,
            penalties: self.penalties,
            critical,
            budget_needs,
            verdict_rules,
        })
    }

    /// Takes checks out of the rubric, so that they count for nobody. `voided` has the instructor's
    /// reason for each check. Returns `None` if only bonus points would remain.
    ///
    /// A criterion keeps its points, which its other checks share. If a criterion has no other
    /// check, the remaining criteria are scaled to 100.
    pub fn void(self, voided: BTreeMap<CheckId, Text>) -> Option<Self> {
        if voided.is_empty() {
            return Some(self);
        }
        let ids: Vec<CheckId> = voided.keys().cloned().collect();
        let rubric = self.clone().redistribute(&ids)?;

        // A voided budget still runs, and so keeps its limit.
        Some(Self {
            voided,
            verdict_rules: self.verdict_rules,
            ..rubric
        })
    }

    /// Takes checks out of the rubric as [`Self::void`] does, but leaves no trace of them.
    pub fn redistribute(mut self, removed: &[CheckId]) -> Option<Self> {
        for criterion in &mut self.criteria {
            criterion.checks.retain(|(id, _)| !removed.contains(id));
        }

        // The checks are gone already, so this rescales only for criteria that are now empty.
        self.without(removed)
    }

    /// Returns the checks that were taken out of the rubric, each with the reason. These checks
    /// belong to no criterion.
    pub fn voided(&self) -> &BTreeMap<CheckId, Text> {
        &self.voided
    }

    /// Returns the ID of the exercise that the rubric is for.
    pub fn exercise(&self) -> &ExerciseId {
        &self.exercise
    }

    /// The rubric's criteria, in the order of the file.
    pub fn criteria(&self) -> &[Criterion] {
        &self.criteria
    }

    /// Returns the penalties, including the course's defaults.
    pub fn penalties(&self) -> &Penalties {
        &self.penalties
    }

    /// Returns the part of the 100 points that checks decide.
    pub fn automatic_points(&self) -> Exact {
        automatic_points(&self.criteria)
    }

    /// Returns the total of the bonus criteria.
    pub fn bonus(&self) -> Points {
        self.criteria
            .iter()
            .filter(|criterion| criterion.bonus)
            .map(Criterion::possible)
            .sum()
    }
}

/// Returns the total of the criteria without `bonus` or `manual`.
fn automatic_points(criteria: &[Criterion]) -> Exact {
    let regular = criteria.iter().filter(|it| !it.bonus && !it.manual);
    regular.map(Criterion::max_points).sum()
}

/// Validates each criterion, and checks that no two have the same ID or select the same check.
fn validate_criteria(criteria: &[Criterion]) -> Vec<RubricError> {
    let mut errors = Vec::new();
    let mut ids = BTreeSet::new();
    let mut criterion_by_check: BTreeMap<&CheckId, &CriterionId> = BTreeMap::new();

    for (index, criterion) in criteria.iter().enumerate() {
        if criterion.checks.is_empty() && !criterion.manual {
            errors.push(RubricError::NoChecks { criterion: index });
        }

        let is_new = ids.insert(&criterion.id);
        if !is_new {
            errors.push(RubricError::DuplicateCriterion {
                criterion: index,
                id: criterion.id.clone(),
            });
        }

        for (at, (check, _)) in criterion.checks.iter().enumerate() {
            if let Some(earlier_criterion) = criterion_by_check.insert(check, &criterion.id) {
                errors.push(RubricError::OwnedTwice {
                    criterion: index,
                    at,
                    check: check.clone(),
                    owner: earlier_criterion.clone(),
                });
            }
        }
    }
    errors
}
