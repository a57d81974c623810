//! Creates samplers, and measures the fraction that a `RatioSampler` samples.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};

use ex07::{AlwaysOffSampler, AlwaysOnSampler, RatioSampler, Sampler, TraceContext};
use ex07_protocol::{FixedContext, SamplerKind, TraceBits, ratio};

use super::{Driver, contexts};

/// A sampler that accepts every span. Checks on other subjects than sampling use this sampler, so
/// that they do not need the submission's `AlwaysOnSampler`.
#[derive(Debug)]
pub(super) struct SamplesAll;

impl Sampler for SamplesAll {
    fn should_sample(&self, _: &TraceContext, _: &str) -> bool {
        true
    }
}

/// A sampler whose answer the script sets. At first it samples.
#[derive(Debug, Default)]
pub(super) struct ScriptedSampler {
    refuses: AtomicBool,
}

impl ScriptedSampler {
    /// Sets the answer to all later calls.
    pub(super) fn answer_with(&self, decision: bool) {
        self.refuses.store(!decision, SeqCst);
    }
}

impl Sampler for ScriptedSampler {
    fn should_sample(&self, _: &TraceContext, _: &str) -> bool {
        !self.refuses.load(SeqCst)
    }
}

/// Returns a new sampler of the submission, or a sampler of the driver.
pub(super) fn sampler(driver: &Driver, kind: SamplerKind) -> Arc<dyn Sampler> {
    match kind {
        SamplerKind::On => always_on(),
        SamplerKind::Off => always_off(),
        SamplerKind::Ratio(per_mille) => with_ratio(per_mille),
        SamplerKind::SamplesAll => Arc::new(SamplesAll),
        SamplerKind::Scripted => Arc::clone(&driver.scripted_sampler) as Arc<dyn Sampler>,
    }
}

/// Separate from `sampler`, so that the other samplers compile without `AlwaysOnSampler`.
fn always_on() -> Arc<dyn Sampler> {
    Arc::new(AlwaysOnSampler)
}

/// Separate from `sampler`, so that the other samplers compile without `AlwaysOffSampler`.
fn always_off() -> Arc<dyn Sampler> {
    Arc::new(AlwaysOffSampler)
}

/// Separate from `sampler`, so that the other samplers compile without `RatioSampler`.
fn with_ratio(per_mille: i16) -> Arc<dyn Sampler> {
    Arc::new(RatioSampler::new(ratio(per_mille)))
}

/// Advances `state`, and returns 64 uniform bits (SplitMix64; Steele et al. 2014).
fn next_random(state: &mut u64) -> u64 {
    *state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);

    let mut bits = *state;
    bits = (bits ^ (bits >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    bits = (bits ^ (bits >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    bits ^ (bits >> 31)
}

/// Counts the traces that a ratio samples, among `count` uniform traces that depend on `seed`.
pub(super) fn count_sampled(per_mille: i16, seed: u64, count: u16) -> u32 {
    let sampler = RatioSampler::new(ratio(per_mille));
    let mut random_state = seed;

    let mut sampled = 0;
    for _ in 0..count {
        let trace = TraceBits {
            high: next_random(&mut random_state),
            low: next_random(&mut random_state),
        };
        let context = contexts::with_fields(FixedContext {
            trace,
            span: 1,
            sampled: false,
            has_parent: false,
        });

        if sampler.should_sample(&context, "any") {
            sampled += 1;
        }
    }
    sampled
}
