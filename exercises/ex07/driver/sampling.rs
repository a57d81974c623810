//! Creates samplers, and measures the fraction that a `RatioSampler` samples.

use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, Mutex};

use ex07::{AlwaysOffSampler, AlwaysOnSampler, RatioSampler, Sampler, TraceContext, TraceId, Tracer};
use ex07_protocol::{FixedContext, SamplerKind, TraceBits, ratio};

use super::recorder::Recorder;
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

/// A sampler that accepts every span, and stores the trace ID and the name of each call.
#[derive(Debug, Default)]
struct RecordingSampler(Mutex<Vec<(u128, String)>>);

impl Sampler for RecordingSampler {
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool {
        if let Ok(mut calls) = self.0.lock() {
            calls.push((context.trace_id.0, name.to_owned()));
        }
        true
    }
}

/// Starts a root span, and returns whether the sampler got the span's trace ID and `name`.
pub(super) fn sampler_gets_the_span(name: String) -> bool {
    let sampler = Arc::new(RecordingSampler::default());
    let tracer = Tracer::new("service", sampler.clone(), Arc::new(Recorder::default()));
    let span = tracer.span(name.clone()).start();

    let call = (span.context().trace_id.0, name);
    sampler.0.lock().is_ok_and(|calls| calls.contains(&call))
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

    let mut context = contexts::with_fields(FixedContext {
        sampled: false,
        ..FixedContext::default_in(0)
    });

    let mut sampled = 0;
    for _ in 0..count {
        let trace = TraceBits {
            high: next_random(&mut random_state),
            low: next_random(&mut random_state),
        };
        context.trace_id = TraceId(trace.id());

        if sampler.should_sample(&context, "any") {
            sampled += 1;
        }
    }
    sampled
}
