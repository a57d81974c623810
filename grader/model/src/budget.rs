//! The limit of a budget, and its wording.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::exercise::{Budget, BudgetUnit};
use super::ids::{CheckId, CheckKind};
use super::locale::tr;

/// The highest value of a budget's measured quantity that passes.
#[derive(Debug, Clone, Copy, PartialEq, PartialOrd, Serialize, Deserialize, JsonSchema)]
#[serde(try_from = "f64")]
#[schemars(with = "f64", inline, extend("minimum" = 0, "maximum" = 1e9))]
pub struct Limit(f64);

// A limit is never NaN.
impl Eq for Limit {}

/// A number that is not a [`Limit`].
#[derive(Debug, thiserror::Error)]
#[error("expected a limit from 0 to 1000000000")]
pub struct InvalidLimit;

impl TryFrom<f64> for Limit {
    type Error = InvalidLimit;

    fn try_from(number: f64) -> Result<Self, InvalidLimit> {
        if (0.0..=1e9).contains(&number) {
            Ok(Self(number))
        } else {
            Err(InvalidLimit)
        }
    }
}

impl Limit {
    /// Returns the limit in the [unit](BudgetUnit) of its budget.
    pub fn number(self) -> f64 {
        self.0
    }
}

impl Budget {
    /// Returns the ID of the budget's check.
    pub fn check_id(&self) -> CheckId {
        CheckId::new(CheckKind::Budget, &self.id)
    }

    /// Returns the name of the unit in which a scorecard has the budget's measurement.
    pub fn unit_name(&self) -> &str {
        match self.kind {
            BudgetUnit::Count => self.unit.as_deref().unwrap_or("operations"),
            BudgetUnit::Time => "ratio",
            BudgetUnit::Growth => "exponent",
            BudgetUnit::Allocations => "allocations",
        }
    }

    /// Tells the author of a rubric the meaning of the limit, as a noun phrase without an article.
    pub fn explain_limit(&self) -> String {
        match self.kind {
            BudgetUnit::Growth => {
                "highest exponent by which the time may grow: 1.5 passes linear code, and fails quadratic".to_owned()
            }
            BudgetUnit::Time => "most CPU time, as a multiple of the reference's time".to_owned(),
            BudgetUnit::Allocations | BudgetUnit::Count => {
                format!("most {} in one run of the measured operation", self.unit_name())
            }
        }
    }

    /// States `limit` and the measured sizes in plain words, in the current language.
    pub fn describe(&self, limit: Limit) -> String {
        let limit = limit.number();
        let text = match self.kind {
            BudgetUnit::Growth => return self.describe_growth(limit),
            BudgetUnit::Time => tr!("budget-time-limit", time = limit),
            BudgetUnit::Allocations => tr!("budget-allocations-limit", count = limit),
            BudgetUnit::Count => tr!("budget-count-limit", count = limit, unit = self.unit_name()),
        };
        let size = self.size.unwrap_or_default();
        tr!("budget-at-size", limit = text, size = size.to_string())
    }

    fn describe_growth(&self, exponent: f64) -> String {
        let input = 4.0_f64;
        let time = (input.powf(exponent) * 10.0).round() / 10.0;
        tr!(
            "budget-at-sizes",
            limit = tr!("budget-growth-limit", input = input, time = time),
            exponent = exponent,
            first = self.sizes.first().unwrap_or(&0).to_string(),
            last = self.sizes.last().unwrap_or(&0).to_string()
        )
    }
}
