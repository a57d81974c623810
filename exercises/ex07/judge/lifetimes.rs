//! Checks that a span is exported once, whether it ends by `end`, a drop or a panic.

use std::collections::BTreeMap;

use ex07_protocol::{Response, Script, Slot, Step, Value, name, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::exporting::OVER_A_BATCH;
use crate::judge::{SPAN_A, long_text, matches_reference_under, slot};

/// Generates starts, flushes and the given ways to end a span.
fn lifecycles(endings: &'static [fn(Slot) -> Step]) -> impl Strategy<Value = Vec<Step>> {
    let ending = (slot(), 0..endings.len()).prop_map(|(s, which)| endings[which](s));
    let step = prop_oneof![3 => slot().prop_map(start), 2 => ending, 1 => Just(flush())];
    vec(step, 1..24).prop_map(|steps| [steps, vec![flush()]].concat())
}

/// R10, R11, R6: after a flush each span that was dropped has been exported once, with its
/// attributes, and no active one has been.
pub fn a_dropped_span_is_exported_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let exports_once = matches_reference_under("R10: a span is exported once, after it is dropped.");
    let exports_all = matches_reference_under("R11: `flush` hands each ended span to its tracer's exporter, once.");
    let many_spans = [two_tracers(), export_burst(OVER_A_BATCH)];

    property
        .cases(160)
        .forall(lifecycles(&[finish]), exports_once)
        .and_then(|| property.every(shrink::never([&many_spans]), exports_all))
        .and_then(|| check_exported_attributes(property))
}

/// Helper: requires that an exported span has attributes of any type, size and number. No key is set
/// twice, since keeping the wrong value of a key loses no attribute.
fn check_exported_attributes(property: &mut PropertyRunner<Script>) -> Verdict {
    let keeps_attributes = matches_reference_under("R6: a span keeps its attributes, however many there are.");
    let values = [
        Value::Int(1),
        Value::Bool(false),
        Value::Float(0.5),
        Value::String(long_text()),
        Value::IntArray((0..OVER_A_BATCH.into()).collect()),
        Value::StringArray(vec!["a".into(), "b".into()]),
    ];

    // `with_attribute` is no core operation, so it is called only if it returns.
    let early = with_attribute(SPAN_A, "user".into(), Value::Int(1));
    let has_with_attribute = property.returns(&[early.clone(), start(SPAN_A)]);

    let mut scripts = Vec::new();
    for value in values {
        for ending in [finish(SPAN_A), panic_with(SPAN_A)] {
            let mut script = Vec::from_iter(has_with_attribute.then(|| early.clone()));
            script.extend([start(SPAN_A), set_attribute(SPAN_A, "cart".into(), value.clone())]);
            script.extend([ending, flush(), attributes(SPAN_A)]);
            scripts.push(script);
        }
    }

    property
        .every(shrink::by_steps(scripts), &keeps_attributes)
        .and_then(|| property.burst(&[export_attributes(BURST)], &keeps_attributes))
}

/// R10: a span that a panic drops is exported once, like any other.
pub fn a_panic_ends_the_span(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(96)
        .forall(lifecycles(&[finish, panic_with]), matches_reference)
}

/// R10: a span ended by `end` is exported at most once, and a dropped span exactly once.
pub fn explicitly_ended_span_is_exported_at_most_once(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(160).forall(
        with_suffix(lifecycles(&[end, end, finish]), &[start(SPAN_A), end(SPAN_A), flush()]),
        |case: &Case<'_, Script>| {
            // For each name, the numbers of spans that were dropped and that were ended by `end`.
            let mut counts = BTreeMap::<String, (usize, usize)>::new();
            let mut active = BTreeMap::<Slot, ()>::new();
            for (at, step, seen) in case.steps() {
                match (step, seen) {
                    (Step::start { s }, _) if active.insert(*s, ()).is_some() => {
                        counts.entry(name(*s)).or_default().0 += 1;
                    }
                    (Step::finish { s }, _) if active.remove(s).is_some() => counts.entry(name(*s)).or_default().0 += 1,
                    (Step::end { s }, _) if active.remove(s).is_some() => counts.entry(name(*s)).or_default().1 += 1,
                    (Step::flush {}, Response::flush(names)) => {
                        for s in 0..3 {
                            let exported = names.iter().filter(|exported| **exported == name(s)).count();
                            let (dropped, ended) = counts.get(&name(s)).copied().unwrap_or_default();
                            if !(dropped..=dropped + ended).contains(&exported) {
                                return Err(Violation::new(
                                    at,
                                    format!("{dropped} to {} exports of {:?}", dropped + ended, name(s)),
                                    format!("{exported} exports"),
                                ));
                            }
                        }
                    }
                    _ => {}
                }
            }
            Ok(())
        },
    )
}

/// R10: ending a span after its tracer was dropped does not panic.
pub fn a_span_may_outlive_its_tracer(property: &mut PropertyRunner<Script>) -> Verdict {
    let starting = vec(slot().prop_map(start), 1..4);
    let script = starting.prop_map(|starting| [starting, vec![outlive()]].concat());
    property.cases(16).forall(script, |_: &Case<'_, Script>| Ok(()))
}
