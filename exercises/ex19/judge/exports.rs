//! Checks of which spans reach which exporter.

use crate::judge::generators::{UNSAMPLED, first_slot, flags, main_slot, slots_on};
use crate::judge::histories::{export_history, leave_and_end};
use crate::judge::{PAST_1024, compare, compare_unshrunk};
use ex19_protocol::Exporter::{Failing, Working};
use ex19_protocol::{Script, Slot, Status, Step, Thread, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference, with_suffix};
use proptest::sample::select;
use proptest::{collection::vec, prelude::*};

/// The slot of a span that is never entered.
const SPAN: Slot = main_slot(0);
const PARENT: Slot = first_slot(0);
const CHILD: Slot = first_slot(1);

/// Returns the steps that start and end `count` spans of provider 0.
fn finished_spans(count: u16) -> Vec<Step> {
    vec![[start(0, SPAN), end(SPAN)]; count.into()].concat()
}

/// R14: after a flush each span that was ended has been exported once, with its IDs and attributes,
/// and no other.
pub fn ended_spans_are_exported_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let flushes = [exported(0), exported(1)];
    let full_batch_loses_spans = [finished_spans(PAST_1024), vec![exported(0)]].concat();

    property
        .cases(64)
        .forall(with_suffix(export_history(), &flushes), matches_reference)
        .and_then(|| compare(property, child_goes_to_the_provider_of_its_parent()))
        .and_then(|| compare(property, twin_children_are_exported_as_one()))
        .and_then(|| compare_unshrunk(property, full_batch_loses_spans))
}

/// Returns a script in which a span of provider 0 is the parent of a span of provider 1.
fn child_goes_to_the_provider_of_its_parent() -> Vec<Step> {
    let mut script = vec![start(0, PARENT), enter(PARENT), start(1, CHILD), end(CHILD)];
    script.extend(leave_and_end(PARENT));
    script.extend([exported(0), exported(1)]);
    script
}

/// Returns a script in which two spans have the same name, trace and parent.
fn twin_children_are_exported_as_one() -> Vec<Step> {
    let twin = vec![start(0, CHILD), end(CHILD)];
    [
        vec![start(0, PARENT), enter(PARENT)],
        twin.clone(),
        twin,
        vec![exported(0)],
    ]
    .concat()
}

/// Generates a history in which provider 0 has up to three exporters, any of which may fail.
fn history_with_failures() -> impl Strategy<Value = Vec<Step>> {
    let exporters = vec(select(&[Working, Failing]), 1..=3);

    (exporters, export_history()).prop_map(|(exporters, mut script)| {
        script.insert(0, provide(0, exporters));
        script
    })
}

/// R14: an export error does not affect other exporters.
pub fn a_failing_exporter_stops_no_other(property: &mut PropertyRunner<Script>) -> Verdict {
    let flush = [exported(0)];
    let scripts = with_suffix(history_with_failures(), &flush);
    property.cases(64).forall(scripts, matches_reference)
}

/// R14, R15: a span is exported only if the lowest bit of its flags is 1, and then always.
pub fn unsampled_spans_are_not_exported(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        (slots_on(Thread::Main), flags()).prop_map(|(slot, flags)| receive(0, slot, flags)),
        slots_on(Thread::Main).prop_map(end),
    ];
    let flush = [exported(0)];
    let remote_children = with_suffix(vec(step, 1..10), &flush);
    let errors_are_always_exported = vec![
        receive(0, SPAN, UNSAMPLED),
        set_status(SPAN, Status::Error("failed".into())),
        end(SPAN),
        exported(0),
    ];

    property
        .cases(48)
        .forall(remote_children, matches_reference)
        .and_then(|| compare(property, errors_are_always_exported))
}

/// R14: dropping the spans and then the provider exports every ended span once.
pub fn dropping_the_provider_exports_every_ended_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let drops = [exported_after_drop(0), exported_after_drop(1)];
    let scripts = with_suffix(history_with_failures(), &drops);
    property.cases(40).forall(scripts, matches_reference)
}
