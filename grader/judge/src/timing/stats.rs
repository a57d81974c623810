//! Statistics of measurements: pure functions on slices.

/// The width of confidence intervals, in standard deviations of the normal distribution. This value
/// gives an error rate below 0.1 % on each side.
pub const Z: f64 = 3.3;

/// A median with a confidence interval.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Interval {
    /// The median.
    pub median: f64,
    /// The lower end.
    pub low: f64,
    /// The upper end.
    pub high: f64,
}

/// Returns the median with a distribution-free confidence interval from order statistics, or `None`
/// for fewer than `z * z` samples.
pub fn median_interval(samples: &[f64], z: f64) -> Option<Interval> {
    let sorted = sort_finite(samples);
    let count = sorted.len();

    // The number of samples below the true median is binomial, with deviation `sqrt(count) / 2`.
    let middle = count as f64 / 2.0;
    let reach = z * (count as f64).sqrt() / 2.0;
    let low_position = (middle - reach).floor();
    if count == 0 || low_position < 0.0 {
        return None;
    }

    // The interval leaves out the same number of samples at each end.
    let excluded = (low_position as usize).min(count - 1);
    Some(Interval {
        median: median(&sorted),
        low: sorted[excluded],
        high: sorted[count - 1 - excluded],
    })
}

/// One in this many samples is trimmed from each end as an outlier.
pub const OUTLIER_RATIO: usize = 7;

/// Returns the median of `samples` and their range without the outliers at each end, or `None` if
/// no sample is finite.
pub fn range(samples: &[f64]) -> Option<Interval> {
    let sorted = sort_finite(samples);
    let outliers = sorted.len() / OUTLIER_RATIO;
    let trimmed = &sorted[outliers..sorted.len() - outliers];

    let low = *trimmed.first()?;
    let high = *trimmed.last()?;
    Some(Interval {
        median: median(&sorted),
        low,
        high,
    })
}

/// Returns the finite samples in ascending order.
fn sort_finite(samples: &[f64]) -> Vec<f64> {
    let mut sorted = samples.to_vec();
    sorted.retain(|sample| sample.is_finite());
    sorted.sort_by(f64::total_cmp);
    sorted
}

/// The median of sorted samples.
fn median(sorted: &[f64]) -> f64 {
    let middle = sorted.len() / 2;
    if sorted.len() % 2 == 1 {
        sorted[middle]
    } else {
        f64::midpoint(sorted[middle - 1], sorted[middle])
    }
}

/// The slope of the least-squares line through `(ln x, ln y)`: the exponent k of `y ~ x^k`.
pub fn log_log_slope(points: &[(f64, f64)]) -> f64 {
    let count = points.len() as f64;
    let logs: Vec<(f64, f64)> = points.iter().map(|(x, y)| (x.ln(), y.ln())).collect();
    let mean_x = logs.iter().map(|(x, _)| x).sum::<f64>() / count;
    let mean_y = logs.iter().map(|(_, y)| y).sum::<f64>() / count;

    // Both sums lack the same factor, which cancels out.
    let mut covariance = 0.0;
    let mut variance = 0.0;
    for (x, y) in logs {
        covariance += (x - mean_x) * (y - mean_y);
        variance += (x - mean_x).powi(2);
    }
    covariance / variance
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_interval_needs_enough_samples() {
        assert_eq!(median_interval(&[1.0; 10], Z), None);
        assert!(median_interval(&[1.0; 12], Z).is_some());
    }

    #[test]
    fn the_interval_holds_the_median_and_narrows() {
        let few: Vec<f64> = (0..20).map(f64::from).collect();
        let many: Vec<f64> = (0..2000).map(|i| f64::from(i) / 100.0).collect();
        let wide = median_interval(&few, Z).expect("enough");
        let narrow = median_interval(&many, Z).expect("enough");

        assert!(wide.low <= wide.median && wide.median <= wide.high);
        assert!(narrow.high - narrow.low < wide.high - wide.low);
    }

    #[test]
    fn a_power_law_has_its_exponent_as_slope() {
        for k in [0.0, 1.0, 1.5, 2.0] {
            let points: Vec<(f64, f64)> = [16.0_f64, 64.0, 256.0, 1024.0]
                .iter()
                .map(|n| (*n, 3.0 * n.powf(k)))
                .collect();
            assert!((log_log_slope(&points) - k).abs() < 1e-9);
        }
    }
}
