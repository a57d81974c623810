//! Validates the percentages of `course.toml` and of rubrics.

use super::source::Source;
use moulinette_model::exact::Exact;
use moulinette_model::percentage::{Percentage, PercentageError};
use moulinette_model::points::Points;
use moulinette_model::scale::Scale;

/// The facts that decide whether a percentage in a file is ambiguous.
#[derive(Clone, Copy)]
pub(super) struct PercentageReader {
    pub(super) scale: Scale,
    /// Whether the file is a class's record. Its ambiguous values were applied as percentages.
    pub(super) is_recorded: bool,
}

impl PercentageReader {
    /// Returns the threshold or cap at the key `path` in percent, or reports why it is invalid.
    pub(super) fn read_threshold(
        self,
        path: &str,
        value: Percentage,
        source: &mut Source<'_>,
    ) -> Option<Points> {
        let result = self.add_known_unit(value).to_threshold(self.scale);
        result.map_err(|error| report(path, &error, source)).ok()
    }

    /// Returns the share of the work's own mark at the key `path` in percent, or reports why it is
    /// invalid. An absent or invalid rate is 0.
    pub(super) fn read_rate(
        self,
        path: &str,
        value: Option<Percentage>,
        source: &mut Source<'_>,
    ) -> f64 {
        let Some(value) = value else {
            return 0.0;
        };
        let result = self.add_known_unit(value).to_rate();
        let rate = result.map_err(|error| report(path, &error, source));
        let Ok(rate) = rate else {
            return 0.0;
        };

        let percent = rate.number();
        if matches!(value, Percentage::Ratio(..)) && !self.is_recorded {
            let message =
                format!("`{value}` reads like points, but is a share of the work's own mark");
            let mut remedy = format!(r#"write `"{percent}%"` to keep that meaning"#);
            if path.ends_with("percent_per_day") {
                remedy += &format!(r#", or `points_per_day = "{value}"` to deduct points"#);
            }
            source.report(path, message, &remedy);
        }
        percent
    }

    /// Returns the points at the key `path` out of 100, or reports why they are invalid. A bare
    /// number is on the course's scale. Absent or invalid points are 0.
    pub(super) fn read_points(
        self,
        path: &str,
        value: Option<Percentage>,
        source: &mut Source<'_>,
    ) -> Exact {
        let value = match value {
            None => return Exact::ZERO,
            Some(Percentage::Bare(points)) => Percentage::Ratio(points, self.scale.into()),
            Some(value) => value,
        };
        let points = value
            .to_rate()
            .map_err(|error| report(path, &error, source));
        points.unwrap_or_default()
    }

    fn add_known_unit(self, value: Percentage) -> Percentage {
        if self.is_recorded {
            value.with_unit()
        } else {
            value
        }
    }
}

fn report(path: &str, error: &PercentageError, source: &mut Source<'_>) {
    source.report(path, &error.message, &error.remedy);
}
