//! Samplers, which decide which traces are recorded.

use crate::TraceContext;

/// Decides at the start of a span whether it is recorded.
pub trait Sampler: Send + Sync {
    /// Returns whether to record the span. `context.flags` holds the parent's decision, if there is
    /// a parent.
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool;
}

/// Records everything.
pub struct AlwaysOnSampler;

impl Sampler for AlwaysOnSampler {
    fn should_sample(&self, _: &TraceContext, _: &str) -> bool {
        true
    }
}

/// Records nothing.
pub struct AlwaysOffSampler;

impl Sampler for AlwaysOffSampler {
    fn should_sample(&self, _: &TraceContext, _: &str) -> bool {
        false
    }
}

/// Records a fraction of traces. The decision depends only on the trace ID, so services with the
/// same ratio agree without coordination.
pub struct RatioSampler {
    ratio: f64,
}

impl RatioSampler {
    /// Creates a sampler. A `ratio` of 0 or less records nothing; 1 or more records everything.
    ///
    /// ```
    /// use ex07::{RatioSampler, Sampler, TraceContext};
    ///
    /// assert!(RatioSampler::new(1.0).should_sample(&TraceContext::new_root(), "order"));
    /// ```
    pub fn new(ratio: f64) -> Self {
        Self { ratio }
    }
}

/// The number of trace ID bits used for sampling: as many as an `f64` represents exactly.
///
/// The low bits are used because level 2 of the standard guarantees randomness only in the last
/// seven bytes ("Random Trace ID Flag"). Some services put a timestamp in the first bytes.
const LOT_BITS: u32 = f64::MANTISSA_DIGITS;

impl Sampler for RatioSampler {
    /// Maps the trace ID to `0.0..1.0`. The strict comparison makes ratios 0 and 1 exact.
    fn should_sample(&self, context: &TraceContext, _: &str) -> bool {
        let lots = 1_u128 << LOT_BITS;
        let lot = (context.trace_id.0 % lots) as f64 / lots as f64;
        lot < self.ratio
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::TraceId;

    /// Whether a trace is recorded.
    fn records(ratio: f64, trace: u128) -> bool {
        let context = TraceContext {
            trace_id: TraceId(trace),
            ..TraceContext::new_root()
        };
        RatioSampler::new(ratio).should_sample(&context, "any")
    }

    #[test]
    fn the_ends_are_exact() {
        for trace in [1, 1 << 64, u128::from(u64::MAX), u128::MAX] {
            assert!(!records(0.0, trace) && !records(-1.0, trace) && !records(f64::NAN, trace));
            assert!(records(1.0, trace) && records(2.0, trace));
        }
    }

    #[test]
    fn lots_are_compared_with_the_ratio() {
        let quarter = 1_u128 << (LOT_BITS - 2);
        assert!(!records(0.25, quarter));
        assert!(records(0.25, quarter - 1));
        assert!(records(0.26, quarter));
    }
}
