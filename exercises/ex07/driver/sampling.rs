//! Creates samplers, and measures the fraction that a `RatioSampler` samples.

use std::mem;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, Mutex, PoisonError};

use ex07::{AlwaysOffSampler, AlwaysOnSampler, RatioSampler, Sampler, TraceContext, Tracer};
use ex07_protocol::{FixedContext, SamplerCall, SamplerKind, TraceBits, ratio};

use super::recorder::Recorder;
use super::{Driver, contexts};

/// A sampler whose answer the script sets, and which records its calls. At first it samples.
#[derive(Debug, Default)]
pub(super) struct ScriptedSampler {
    refuses: AtomicBool,
    calls: Mutex<Vec<SamplerCall>>,
}

impl ScriptedSampler {
    /// Sets the answer to all later calls.
    pub(super) fn answer_with(&self, decision: bool) {
        self.refuses.store(!decision, SeqCst);
    }

    /// Returns and forgets the recorded calls.
    pub(super) fn take_calls(&self) -> Vec<SamplerCall> {
        let mut calls = self.calls.lock().unwrap_or_else(PoisonError::into_inner);
        mem::take(&mut *calls)
    }
}

impl Sampler for ScriptedSampler {
    fn should_sample(&self, context: &TraceContext, name: &str) -> bool {
        let mut calls = self.calls.lock().unwrap_or_else(PoisonError::into_inner);
        calls.push(SamplerCall {
            trace: contexts::trace_text(&context.trace_id),
            name: name.to_owned(),
        });
        !self.refuses.load(SeqCst)
    }
}

/// Returns a new sampler of the submission, or the script's scripted sampler.
pub(super) fn sampler(driver: &Driver, kind: SamplerKind) -> Arc<dyn Sampler> {
    match kind {
        SamplerKind::On => Arc::new(AlwaysOnSampler),
        SamplerKind::Off => always_off(),
        SamplerKind::Ratio(per_mille) => Arc::new(RatioSampler::new(ratio(per_mille))),
        SamplerKind::Scripted => Arc::clone(&driver.scripted_sampler) as Arc<dyn Sampler>,
    }
}

/// Separate from `sampler`, so that the other samplers compile without `AlwaysOffSampler`.
fn always_off() -> Arc<dyn Sampler> {
    Arc::new(AlwaysOffSampler)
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

/// Drops `count` root spans of a tracer with a ratio, and counts the exported spans.
pub(super) fn count_exported_roots(per_mille: i16, count: u16) -> u32 {
    let exporter = Arc::new(Recorder::default());
    let sampler = Arc::new(RatioSampler::new(ratio(per_mille)));
    let tracer = Tracer::new("service", sampler, exporter.clone());

    for _ in 0..count {
        drop(tracer.span("any").start());
    }
    tracer.flush();
    exporter.spans().len() as u32
}
