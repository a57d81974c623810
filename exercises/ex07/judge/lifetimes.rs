//! Checks that a span is exported once, whether it ends by `end`, a drop or a panic.

use ex07_protocol::{Script, Step, Value, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::generators::{long_text, scripts_of, slot};
use crate::judge::histories::{Shape, StepOn, histories, working_calls};
use crate::judge::model::{Rule, obeys};
use crate::judge::{MANY, SPAN_A, SPAN_B, SPAN_C, matches_reference_under};

/// Generates starts of root spans, flushes and the given ways to end a span. Ends with a flush.
fn lifecycles(endings: &'static [StepOn]) -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        3 => slot().prop_map(start),
        2 => (select(endings), slot()).prop_map(|(ending, span)| ending(span)),
        1 => Just(flush()),
    ];

    scripts_of(step, 24).prop_map(|mut script| {
        script.push(flush());
        script
    })
}

/// Generates enough spans before one flush that some of these endings fill a batch.
fn full_batches(endings: &'static [StepOn]) -> impl Strategy<Value = Vec<Step>> {
    const SPANS: usize = 600;

    vec(select(endings), SPANS).prop_map(|endings| {
        let mut script = Vec::new();
        for ending in endings {
            script.extend([start(SPAN_A), ending(SPAN_A)]);
        }
        script.push(flush());
        script
    })
}

/// R10, R11, R6: after a flush each span that was dropped has been exported once, with its
/// attributes, and no active one has been.
pub fn a_dropped_span_is_exported_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let exports_once = matches_reference_under("R10: a span is exported once, after it is dropped.");
    let exports_all = matches_reference_under("R11: `flush` hands each ended span to its tracer's exporter, once.");

    let shape = Shape {
        sampled_probability: 0.8,
        calls: working_calls(property),
        span_queries: &[attributes],
        ..Shape::default()
    };
    let tracers_share_a_queue = [two_tracers()];
    let full_batch_is_lost = [export_many(MANY)];

    property
        .cases(80)
        .forall(lifecycles(&[drop_span]), exports_once)
        .and_then(|| {
            property
                .cases(48)
                .forall(histories(shape), obeys(&[Rule::Exports, Rule::KeptAttributes]))
        })
        .and_then(|| property.every(shrink::never([tracers_share_a_queue, full_batch_is_lost]), exports_all))
        .and_then(|| check_exported_attributes(property))
}

/// Helper: requires that an exported span has attributes of any type, size and number. No key is
/// set twice, since keeping the wrong value of a key loses no attribute.
fn check_exported_attributes(property: &mut PropertyRunner<Script>) -> Verdict {
    let keeps_attributes = matches_reference_under("R6: a span keeps its attributes, however many there are.");
    let values = [
        Value::Int(1),
        Value::Bool(false),
        Value::Float(0.5),
        Value::String(long_text()),
        Value::IntArray((0..MANY.into()).collect()),
        Value::StringArray(vec!["a".into(), "b".into()]),
    ];

    // `with_attribute` is no core operation, so it is called only if it returns.
    let mut opening = vec![with_attribute(SPAN_A, "user".into(), Value::Int(1)), start(SPAN_A)];
    if !property.returns(&opening) {
        opening = vec![start(SPAN_A)];
    }

    let mut value_is_lost_or_truncated = Vec::new();
    for value in values {
        for ending in [drop_span(SPAN_A), panic_with(SPAN_A)] {
            let mut script = opening.clone();
            script.push(set_attribute(SPAN_A, "cart".into(), value.clone()));
            script.extend([ending, flush(), attributes(SPAN_A)]);
            value_is_lost_or_truncated.push(script);
        }
    }

    property
        .every(shrink::by_steps(value_is_lost_or_truncated), &keeps_attributes)
        .and_then(|| property.burst(&[export_attributes(BURST)], &keeps_attributes))
}

/// R10: a span that a panic drops is exported once, like any other.
pub fn a_panic_ends_the_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let exports_once = obeys(&[Rule::Exports]);
    property
        .cases(48)
        .forall(lifecycles(&[drop_span, panic_with]), &exports_once)
        .and_then(|| property.cases(1).forall(full_batches(&[panic_with]), &exports_once))
}

/// R10: a span ended by `end` is exported at most once, and a dropped span exactly once.
pub fn explicitly_ended_span_is_exported_at_most_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let exports_once = obeys(&[Rule::Exports]);

    let suffix = [start(SPAN_A), end(SPAN_A), flush()];
    let scripts = with_suffix(lifecycles(&[end, end, drop_span]), &suffix);

    property
        .cases(64)
        .forall(scripts, &exports_once)
        .and_then(|| property.cases(2).forall(full_batches(&[end, drop_span]), &exports_once))
}

/// R10: ending a span after its tracer was dropped does not panic.
pub fn a_span_may_outlive_its_tracer(property: &mut PropertyRunner<Script>) -> Verdict {
    const ENDINGS: &[StepOn] = &[drop_span, end, panic_with];
    const SPANS: [u8; 3] = [SPAN_A, SPAN_B, SPAN_C];

    let scripts = vec(select(ENDINGS), 1..=SPANS.len()).prop_map(|endings| {
        let spans = &SPANS[..endings.len()];

        let mut script: Vec<Step> = spans.iter().copied().map(start).collect();
        script.push(drop_tracer());
        for (ending, span) in endings.iter().zip(spans) {
            script.push(ending(*span));
        }
        script
    });

    // Every step must return, and nothing else is required.
    property.cases(24).forall(scripts, |_: &Case<'_, Script>| Ok(()))
}
