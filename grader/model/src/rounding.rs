//! The rounding of the overall mark to a step, such as half a point.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::exact::Exact;
use super::points::Points;
use super::scale::Scale;

/// The rule that rounds the overall mark to a multiple of a step.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct Rounding {
    /// The step on the course's scale, such as 0.5. Full marks are a multiple of the step.
    pub step: Points,
    /// The multiple that is chosen.
    pub direction: Direction,
}

/// The multiple of the step to which a mark is rounded.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Direction {
    /// The nearest multiple. A tie is rounded up.
    #[default]
    Nearest,
    /// The next multiple above the mark.
    Up,
    /// The next multiple below the mark.
    Down,
}

impl Rounding {
    /// Rounds a mark on `scale`. Both the mark and the result are in percent.
    pub fn apply(self, percent: &Exact, scale: Scale) -> Exact {
        let step = scale.percent(self.step);
        let steps = percent.over(&step);
        let whole_steps = match self.direction {
            Direction::Nearest => steps.plus(&Exact::decimal(0.5)).floor(),
            Direction::Up => steps.ceil(),
            Direction::Down => steps.floor(),
        };
        whole_steps.times(&step)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_exact_mark_is_rounded_once() {
        let scale: Scale = 20.0.try_into().unwrap();
        for (percent, expected) in [
            (0.0, [0.0, 0.0, 0.0]),
            (48.74, [9.5, 10.0, 9.5]),
            (48.75, [10.0, 10.0, 9.5]),
            (50.0, [10.0, 10.0, 10.0]),
            (99.0, [20.0, 20.0, 19.5]),
        ] {
            let marks = [Direction::Nearest, Direction::Up, Direction::Down].map(|direction| {
                let step = Points::rounded(0.5);
                let rounded = Rounding { step, direction }.apply(&Exact::decimal(percent), scale);
                scale.mark(&rounded).number()
            });
            assert_eq!(marks, expected, "{percent}");
        }
    }
}
