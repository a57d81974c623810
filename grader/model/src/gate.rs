//! Gates: conditions on a scorecard that decide the exit status of `grade`.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::ids::{CheckId, ExerciseId};
use super::scale::Scale;

/// A condition on a scorecard that decides the exit status of `grade`.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Gate {
    /// The mark reaches this percentage.
    FailUnder(f64),
    /// Every critical check passes.
    FailOnCritical,
    /// Every check that passed in an earlier scorecard still passes.
    Baseline,
}

impl Gate {
    /// Returns the option that sets this gate, with its threshold as a mark on `scale`.
    pub fn to_option(self, scale: Scale) -> String {
        match self {
            // The option refuses a bare number that could be a fraction.
            Self::FailUnder(percent) if scale == Scale::default() && percent > 1.0 => {
                format!("--fail-under {percent}")
            }
            Self::FailUnder(percent) => {
                format!("--fail-under {}/{scale}", scale.gate_threshold(percent))
            }
            Self::FailOnCritical => "--fail-on-critical".to_owned(),
            Self::Baseline => "--baseline".to_owned(),
        }
    }
}

/// The outcome of a gate, from best to worst.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "snake_case")]
pub enum GateOutcome {
    /// No check was subject to the condition.
    NotApplicable,
    /// The condition holds.
    Met,
    /// The answer depends on inconclusive checks, or there is no result to judge.
    Undecided,
    /// The condition does not hold.
    Failed,
}

/// A gate that was applied to a scorecard.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
pub struct GateResult {
    /// The condition.
    pub gate: Gate,
    /// Whether the gate holds.
    pub outcome: GateOutcome,
    /// The exercises that failed the gate or, if the gate is undecided, the exercises whose
    /// inconclusive checks left it open.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub causes: Vec<GateCause>,
}

/// An exercise that kept a gate from being met.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct GateCause {
    /// The exercise.
    pub exercise: ExerciseId,
    /// The checks that kept the gate from being met. Empty if the cause is a compile error, or the
    /// lack of tests in a handout.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub checks: Vec<CheckId>,
}
