//! Where spans go when they end.

use crate::judge::{one_of, slot};
use ex19_protocol::{KEYS, Record, Script, Status, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::btree_map, collection::vec, prelude::*};

/// Spans that begin and end, some of them twice, some of them never.
fn lives() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        3 => slot().prop_map(start),
        3 => slot().prop_map(end),
        1 => Just(exported(0)),
    ];
    vec(step, 1..16)
}

/// R8: after a flush each span that was ended has been exported, once, and no other.
pub fn ended_spans_are_exported_once(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(96)
        .forall_then(lives(), &[exported(0)], matches_reference)
}

/// R8: each exporter that works gets each span once, whatever the others do.
pub fn a_failing_exporter_stops_no_other(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (vec(any::<bool>(), 1..4), lives()).prop_map(|(works, lives)| {
        let asking: Vec<Step> = (0..works.len() as u8).map(exported).collect();
        [vec![provide(works)], lives, asking].concat()
    });
    property.cases(64).forall(script, matches_reference)
}

/// R8: exporters get all that the span knew at its end, and how long it took.
pub fn exported_spans_are_complete(property: &mut PropertyRunner<Script>) -> Verdict {
    let status = prop_oneof![
        Just(Status::Unset),
        Just(Status::Ok),
        "[a-z]{0,3}".prop_map(Status::Error)
    ];
    // Sorted by key, as they are told.
    let attributes = btree_map(one_of(&KEYS), "[a-z]{0,2}", 0..3).prop_map(|all| all.into_iter().collect());
    let about = (attributes, vec("[a-c]", 0..3), status).prop_map(|(attributes, events, status)| {
        vec![shipped(Record {
            attributes,
            events,
            status,
        })]
    });
    property.cases(32).forall(about, matches_reference)
}

/// R8, R10: a span whose caller is not sampled is never exported; one whose caller is, is.
pub fn unsampled_spans_are_not_exported(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => (slot(), any::<bool>()).prop_map(|(s, sampled)| receive(s, sampled)),
        3 => slot().prop_map(end),
    ];
    property
        .cases(48)
        .forall_then(vec(step, 1..10), &[exported(0)], matches_reference)
}

/// R8: threads that share a provider lose no span, and none comes twice, also if some of them flush meanwhile; and a flush does not return
/// while another one is still at work on what had ended before.
pub fn threads_share_a_provider(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [together(4, 32), together(2, 100), flush_meanwhile()];
    property
        .tries(3)
        .every(scripts.map(|step| vec![step]).to_vec(), matches_reference)
}

/// R8: when its spans, then the provider, were dropped, each span that ended has been exported, once, with or without a flush before.
pub fn nothing_is_lost_at_the_end(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..6_u8, 0..6_u8).prop_map(|(spans, flushed)| vec![left_behind(spans, flushed)]);
    property.cases(16).forall(script, matches_reference)
}

/// R9: `OtlpExporter` and `JaegerExporter` accept any batch, also an empty one.
pub fn exporters_take_any_batch(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [0, 1, 3]
        .into_iter()
        .flat_map(|spans| [vec![otlp(spans)], vec![jaeger(spans)]]);
    property.every(scripts.collect(), matches_reference)
}

/// R9: spans of the provider of `setup_tracing` have the attribute `service.name` from their beginning.
pub fn spans_name_their_service(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = "[a-z]{1,6}".prop_map(|name| vec![service(name)]);
    property.cases(8).forall(script, matches_reference)
}
