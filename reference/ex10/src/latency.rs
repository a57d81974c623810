//! Message latency rules and distributions.

use crate::node::{NodeId, matches_route};
use rand::{Rng, rngs::StdRng};
use std::time::Duration;

/// A rule that delays matching messages.
#[derive(Debug, Clone)]
pub struct LatencyRule {
    /// The sender, any if `None`.
    pub from: Option<NodeId>,
    /// The receiver, any if `None`.
    pub to: Option<NodeId>,
    /// The delay.
    pub latency: LatencyConfig,
    /// The probability that a matching message is delayed, from 0 to 1.
    pub probability: f64,
}

/// The distribution of a delay.
#[derive(Debug, Clone)]
pub enum LatencyConfig {
    /// A constant delay.
    Fixed(Duration),
    /// A uniform distribution between two bounds.
    Uniform {
        /// The minimum delay.
        min: Duration,
        /// The maximum delay.
        max: Duration,
    },
    /// A normal distribution, with negative samples clamped to zero.
    Normal {
        /// The mean.
        mean: Duration,
        /// The standard deviation.
        std_dev: Duration,
    },
    /// An exponential distribution.
    Exponential {
        /// The mean.
        mean: Duration,
    },
}

impl LatencyRule {
    /// Samples the extra delay for a message. Returns zero if the rule does not apply.
    pub(crate) fn delay(&self, from: &NodeId, to: &NodeId, rng: &mut StdRng) -> Duration {
        if matches_route(&self.from, &self.to, from, to) && chance(self.probability, rng) {
            self.latency.draw(rng)
        } else {
            Duration::ZERO
        }
    }
}

impl LatencyConfig {
    fn draw(&self, rng: &mut StdRng) -> Duration {
        match self {
            Self::Fixed(latency) => *latency,
            Self::Uniform { min, max } => *min + max.saturating_sub(*min).mul_f64(rng.r#gen::<f64>()),
            Self::Normal { mean, std_dev } => {
                seconds(mean.as_secs_f64() + std_dev.as_secs_f64() * standard_normal(rng))
            }
            // Inverse transform sampling. The logarithm's argument is in (0, 1], so it is never
            // zero.
            Self::Exponential { mean } => seconds(mean.as_secs_f64() * -(1.0 - rng.r#gen::<f64>()).ln()),
        }
    }
}

/// Returns `true` with the given probability.
pub(crate) fn chance(probability: f64, rng: &mut StdRng) -> bool {
    rng.r#gen::<f64>() < probability
}

/// Samples the standard normal distribution (Box and Muller, *A Note on the Generation of Random
/// Normal Deviates*, 1958).
fn standard_normal(rng: &mut StdRng) -> f64 {
    let radius = (-2.0 * (1.0 - rng.r#gen::<f64>()).ln()).sqrt();
    radius * (std::f64::consts::TAU * rng.r#gen::<f64>()).cos()
}

fn seconds(seconds: f64) -> Duration {
    Duration::try_from_secs_f64(seconds.max(0.0)).unwrap_or(Duration::MAX)
}
