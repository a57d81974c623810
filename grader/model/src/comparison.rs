//! The settings that say when the output of a program is right. See `docs/programs.md`.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The table `[cases]`, or the same keys in the file `NAME.toml` of one case.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(deny_unknown_fields)]
pub struct CaseSettings {
    /// The way in which outputs are compared. The default is `exact`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub compare: Option<Mode>,
    /// Whether the letters A to Z equal the letters a to z.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ignore_case: Option<bool>,
    /// The error that a number in an output may have.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub tolerance: Option<Tolerance>,
    /// The function of checks.rs that judges standard output in place of a comparison. The function
    /// takes the input, the output and the expected output.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub accept: Option<String>,
}

/// A way to compare an output with the expected output.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Mode {
    /// Line by line, without the white space at the end of a line and of the output.
    #[default]
    Exact,
    /// Including all white space.
    Bytes,
    /// Word by word, with any white space between the words.
    Tokens,
    /// Like `exact`, with the lines in any order.
    Unordered,
    /// Like `exact`, but `[..]` stands for any text within a line, and `...` for any lines.
    Pattern,
}

/// The error that a number may have. A number is right if it is within either bound.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(
    untagged,
    deny_unknown_fields,
    expecting = "expected a number, or a table with `absolute` or `relative`"
)]
pub enum Tolerance {
    /// One number for the absolute and the relative bound.
    Both(f64),
    /// A number for each bound.
    Separate {
        /// The largest difference from the expected number.
        #[serde(default)]
        absolute: f64,
        /// The largest difference, as a share of the expected number.
        #[serde(default)]
        relative: f64,
    },
}

// A course with a NaN is refused.
impl Eq for Tolerance {}

/// The comparison that applies to an output, after the settings of the exercise and of the case
/// have been combined.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Comparison {
    /// The way in which the output is divided and matched.
    pub mode: Mode,
    /// Whether ASCII letters are compared without their case.
    pub ignores_case: bool,
    /// The error that numbers may have. With `None`, numbers are compared as text.
    pub tolerance: Option<Tolerance>,
}

impl CaseSettings {
    /// Returns whether no key is set.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns the message and the remedy for a `tolerance` that cannot be applied, if the settings
    /// have such a tolerance.
    pub fn find_invalid_tolerance(&self) -> Option<(&'static str, &'static str)> {
        let (absolute, relative) = self.tolerance?.bounds();
        let is_valid = |bound: f64| bound.is_finite() && bound >= 0.0;
        if !is_valid(absolute) || !is_valid(relative) {
            return Some((
                "a tolerance is a number that is not negative",
                "write for example `tolerance = 1e-6`",
            ));
        }

        if !self.compare.unwrap_or_default().takes_tolerance() {
            return Some((
                "`unordered` and `pattern` compare numbers as text",
                "remove `tolerance`, or name a function of checks.rs in `accept`",
            ));
        }
        None
    }
}

impl Mode {
    /// Returns whether this mode pairs each number with one expected number.
    pub fn takes_tolerance(self) -> bool {
        !matches!(self, Self::Unordered | Self::Pattern)
    }
}

impl Tolerance {
    /// Returns the absolute and the relative bound.
    pub fn bounds(self) -> (f64, f64) {
        match self {
            Self::Both(bound) => (bound, bound),
            Self::Separate { absolute, relative } => (absolute, relative),
        }
    }

    /// Returns whether `actual` is close enough to `expected`. Both must be finite.
    ///
    /// The arithmetic is that of the default validator of the problem package format, so an error
    /// that equals a bound in decimal may fall on either side of the bound.
    pub fn allows(self, expected: f64, actual: f64) -> bool {
        let (absolute, relative) = self.bounds();
        let error = (expected - actual).abs();
        error <= absolute || error <= relative * expected.abs()
    }
}

/// Shows the bounds in a form that suits any language, such as `0.001` or `max(0.001, 0.1 %)`.
impl fmt::Display for Tolerance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (absolute, relative) = self.bounds();
        // The lower precision hides the rounding error of the product.
        let percent = (relative * 100.0) as f32;

        if relative == 0.0 {
            write!(f, "{absolute}")
        } else if absolute == 0.0 {
            write!(f, "{percent} %")
        } else {
            write!(f, "max({absolute}, {percent} %)")
        }
    }
}
