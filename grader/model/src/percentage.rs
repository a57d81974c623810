//! A percentage as a user writes it, in a file or an option: `60`, `"60%"` or `"12/20"`.

use std::borrow::Cow;
use std::fmt;
use std::str::FromStr;

use schemars::{JsonSchema, Schema, SchemaGenerator, json_schema};
use serde::de::{self, Deserialize, Deserializer, Visitor};

use super::exact::Exact;
use super::points::Points;
use super::scale::Scale;

const FORMS: &str = r#"a percentage from 0 to 100, such as `"60%"` or `"12/20"`"#;

/// The lowest percentage that is a usual threshold on every scale.
const USUAL_THRESHOLD: f64 = 50.0;

/// A percentage that is not validated yet, because its meaning can depend on the course's scale.
#[derive(Debug, Clone, Copy, PartialEq, derive_more::Display)]
pub enum Percentage {
    /// A number without a unit, such as `60`.
    #[display("{_0}")]
    Bare(f64),
    /// A number with a percent sign, such as `60%`.
    #[display("{_0}%")]
    Percent(f64),
    /// A mark and its maximum, such as `12/20`.
    #[display("{_0}/{_1}")]
    Ratio(f64, f64),
}

/// The reason why a percentage is refused.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}; {remedy}")]
pub struct PercentageError {
    /// The fault, which quotes the value.
    pub message: String,
    /// The advice on how to write the value.
    pub remedy: String,
}

impl Percentage {
    /// Returns the same percentage with a unit, so that it is never refused as ambiguous.
    pub fn with_unit(self) -> Self {
        match self {
            Self::Bare(number) => Self::Percent(number),
            Self::Percent(_) | Self::Ratio(..) => self,
        }
    }

    /// Returns whether the value is 0, in whichever unit.
    pub fn is_zero(self) -> bool {
        self.to_rate() == Ok(Exact::ZERO)
    }

    /// Returns the value in percent, for a rate such as the late penalty.
    ///
    /// # Errors
    ///
    /// Fails unless the value is from 0 to 100. Also fails for a bare number between 0 and 1.
    pub fn to_rate(self) -> Result<Exact, PercentageError> {
        let (part, whole) = match self {
            Self::Bare(number) | Self::Percent(number) => (number, 100.0),
            Self::Ratio(mark, maximum) => (mark, maximum),
        };
        let is_in_range = whole.is_normal() && (0.0..=whole).contains(&part);
        if !is_in_range {
            return Err(PercentageError {
                message: format!("`{self}` is out of range"),
                remedy: format!("write {FORMS}"),
            });
        }

        let may_be_fraction = matches!(self, Self::Bare(_)) && 0.0 < part && part < 1.0;
        if may_be_fraction {
            return Err(fraction_or_percentage(part));
        }

        let hundredfold = Exact::decimal(part).times(&Exact::hundred());
        Ok(hundredfold.over(&Exact::decimal(whole)))
    }

    /// Returns the value in percent, rounded to a hundredth, for a threshold or a cap.
    ///
    /// # Errors
    ///
    /// Fails like [`Self::to_rate`], for a bare number that is probably a mark on `scale`, and if
    /// the rounding would change the mark that the value stands for.
    pub fn to_threshold(self, scale: Scale) -> Result<Points, PercentageError> {
        if let Self::Bare(number) = self
            && is_probably_mark(number, scale)
        {
            return Err(mark_or_percentage(number, scale));
        }

        let exact = self.to_rate()?;
        let rounded = exact.round();
        let mark = scale.threshold(rounded);
        if mark != scale.mark(&exact) {
            return Err(PercentageError {
                message: format!("`{self}` has more than two decimals as a percentage"),
                remedy: format!(r#"round it: `"{rounded}%"` is {mark} out of {scale}"#),
            });
        }
        Ok(rounded)
    }

    /// Like [`Self::to_threshold`], for `--fail-under`. Nothing shows a misread threshold before a
    /// gate is met, so every bare number with a second meaning is refused.
    ///
    /// # Errors
    ///
    /// Also fails for 1, and for any bare number that fits on a `scale` other than 100.
    pub fn to_gate_threshold(self, scale: Scale) -> Result<Points, PercentageError> {
        let Self::Bare(number) = self else {
            return self.to_threshold(scale);
        };

        let could_be_mark = scale != Scale::default() && (1.0..=f64::from(scale)).contains(&number);
        if could_be_mark {
            return Err(mark_or_percentage(number, scale));
        }
        if number == 1.0 {
            return Err(fraction_or_percentage(number));
        }
        self.to_threshold(scale)
    }
}

fn fraction_or_percentage(number: f64) -> PercentageError {
    let hundredfold = Exact::decimal(number).times(&Exact::hundred());
    PercentageError {
        message: format!("`{number}` could be a fraction or a percentage"),
        remedy: format!(r#"write `"{}%"` or `"{number}%"`"#, hundredfold.number()),
    }
}

fn mark_or_percentage(number: f64, scale: Scale) -> PercentageError {
    let mark = scale.mark(&Exact::decimal(number));
    PercentageError {
        message: format!("`{number}` could be a mark out of {scale} or a percentage"),
        remedy: format!(
            r#"write `"{number}/{scale}"`, or `"{number}%"` for {mark} out of {scale}"#
        ),
    }
}

/// Returns whether `number` fits on `scale`, and would be an unusual threshold in percent.
fn is_probably_mark(number: f64, scale: Scale) -> bool {
    let maximum = f64::from(scale);
    let is_too_low = maximum < 100.0 && number < USUAL_THRESHOLD;
    let is_too_high = maximum > 100.0 && number == 100.0;
    (1.0..=maximum).contains(&number) && (is_too_low || is_too_high)
}

impl FromStr for Percentage {
    type Err = PercentageError;

    fn from_str(text: &str) -> Result<Self, PercentageError> {
        let parse = |digits: &str| {
            let number = digits.trim().replace(',', ".");
            number.parse().map_err(|_| PercentageError {
                message: format!("`{text}` is not a percentage"),
                remedy: format!("write {FORMS}"),
            })
        };

        if let Some((mark, maximum)) = text.split_once('/') {
            return Ok(Self::Ratio(parse(mark)?, parse(maximum)?));
        }
        match text.strip_suffix('%') {
            Some(digits) => parse(digits).map(Self::Percent),
            None => parse(text).map(Self::Bare),
        }
    }
}

impl<'de> Deserialize<'de> for Percentage {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(PercentageVisitor)
    }
}

struct PercentageVisitor;

impl Visitor<'_> for PercentageVisitor {
    type Value = Percentage;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(FORMS)
    }

    fn visit_i64<E: de::Error>(self, number: i64) -> Result<Percentage, E> {
        Ok(Percentage::Bare(number as f64))
    }

    fn visit_f64<E: de::Error>(self, number: f64) -> Result<Percentage, E> {
        Ok(Percentage::Bare(number))
    }

    fn visit_str<E: de::Error>(self, text: &str) -> Result<Percentage, E> {
        let parsed = text.parse();
        parsed.map_err(|_| E::invalid_value(de::Unexpected::Str(text), &self))
    }
}

impl JsonSchema for Percentage {
    fn inline_schema() -> bool {
        true
    }

    fn schema_name() -> Cow<'static, str> {
        "Percentage".into()
    }

    fn json_schema(_: &mut SchemaGenerator) -> Schema {
        json_schema!({
            "type": ["number", "string"],
            "minimum": 0,
            "maximum": 100,
            "pattern": "^[0-9.,]+ *(%|/ *[0-9.,]+)?$",
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(text: &str, scale: f64) -> Result<f64, PercentageError> {
        let percentage: Percentage = text.parse()?;
        let threshold = percentage.to_threshold(scale.try_into().unwrap())?;
        Ok(threshold.number())
    }

    #[test]
    fn clear_values_are_accepted() {
        for (text, scale, percent) in [
            ("60", 20.0, 60.0),
            ("12/20", 20.0, 60.0),
            ("12.5 / 20", 100.0, 62.5),
            ("9,5/20", 20.0, 47.5),
            ("47,5 %", 20.0, 47.5),
            ("12 %", 20.0, 12.0),
            ("0.8%", 100.0, 0.8),
            ("4/6", 6.0, 66.67),
            ("0", 20.0, 0.0),
            ("1", 100.0, 1.0),
            ("50", 60.0, 50.0),
        ] {
            assert_eq!(read(text, scale), Ok(percent), "{text}");
        }
    }

    #[test]
    fn a_gate_refuses_every_number_with_two_meanings() {
        for (number, scale, is_clear) in [
            (50.0, 100.0, true),
            (50.0, 20.0, true),
            (1.0, 100.0, false),
            (12.0, 20.0, false),
            (50.0, 60.0, false),
            (80.0, 200.0, false),
        ] {
            let threshold = Percentage::Bare(number).to_gate_threshold(scale.try_into().unwrap());
            assert_eq!(threshold.is_ok(), is_clear, "{number} of {scale}");
        }
    }

    #[test]
    fn other_values_are_refused_with_a_remedy() {
        for (text, scale, expected) in [
            ("0.55", 20.0, r#"`"55%"` or `"0.55%"`"#),
            ("12", 20.0, r#"`"12/20"`, or `"12%"` for 2.4 out of 20"#),
            ("20", 40.0, "20/40"),
            ("100", 200.0, "100/200"),
            ("200/300", 300.0, "200.01 out of 300"),
            ("21/20", 20.0, "out of range"),
            ("0/0", 20.0, "out of range"),
            ("1/inf", 20.0, "out of range"),
            ("-1%", 20.0, "out of range"),
            ("nan", 20.0, "out of range"),
            ("0,8", 20.0, "could be a fraction"),
            ("1,2,5/20", 20.0, "not a percentage"),
        ] {
            let error = read(text, scale).unwrap_err().to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
}
