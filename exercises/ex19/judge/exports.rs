//! The critical checks of which spans reach which exporter.

use crate::judge::generators::{FLAGS, SAMPLED, UNSAMPLED, first_slot, flags, long_text, main_slot, slots_on};
use crate::judge::histories::{export_history, history, leave_and_end, switch_to};
use crate::judge::{PAST_1024, PAST_2048, compare, compare_unshrunk, keeps_all, naming, tolerate_second_end};
use ex19_protocol::Exporter::{Failing, Slow, Working};
use ex19_protocol::{Response, Script, Slot, Status, Step, Thread, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink, with_suffix};
use proptest::sample::{Index, select};
use proptest::{collection::vec, prelude::*};

/// More spans than a queue of 10,000, 16,384 or 32,768 holds.
const LONG_BURST: u32 = 34_000;
/// More attributes or events than the 128 of `opentelemetry_sdk`, and than a `u8` counts.
pub const PAST_U8: u16 = 300;

/// The slot of a span that is never entered.
const SPAN: Slot = main_slot(0);
const PARENT: Slot = first_slot(0);
const CHILD: Slot = first_slot(1);

/// Returns the steps that start and end `count` spans of provider 0.
fn finished_spans(count: u16) -> Vec<Step> {
    vec![[start(0, SPAN), end(SPAN)]; count.into()].concat()
}

/// R8: after a flush each span that was ended has been exported once, with its IDs and attributes,
/// and no other.
pub fn ended_spans_are_exported_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let flushes = [exported(0), exported(1)];
    let second_end_exports_again = vec![start(0, SPAN), end(SPAN), exported(0), end(SPAN), exported(0)];
    let verdict = tolerate_second_end(property, |property| {
        property
            .cases(64)
            .forall(with_suffix(export_history(), &flushes), matches_reference)
            .and_then(|| compare(property, second_end_exports_again))
    });

    verdict
        .and_then(|| compare(property, child_goes_to_the_provider_of_its_parent()))
        .and_then(|| compare(property, twin_children_are_exported_as_one()))
        .and_then(|| check_sizes(property))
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

/// Helper: checks that nothing is lost from long batches, long values or many attributes.
fn check_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let full_batch_loses_spans = [finished_spans(PAST_2048), vec![exported(0)]].concat();
    let attributes_are_limited = vec![exported_attributes("x".into(), PAST_U8)];
    let empty_value_is_dropped = vec![exported_attributes(String::new(), 0)];
    let long_value_is_cut = vec![exported_attributes(long_text(), 0)];

    let many_attributes = [exported_attributes("x".into(), BURST)];
    let many_running_spans = [exported_overlapping(BURST, SAMPLED)];
    let many_queued_spans = [exported_burst(LONG_BURST)];

    compare_unshrunk(property, full_batch_loses_spans)
        .and_then(|| compare_unshrunk(property, attributes_are_limited))
        .and_then(|| property.every_unless_panic([empty_value_is_dropped, long_value_is_cut], matches_reference))
        .and_then(|| property.burst(&many_attributes, keeps_all_attributes))
        .and_then(|| property.burst_that_may_block(&many_running_spans, keeps_all(BURST.into())))
        .and_then(|| property.burst_that_may_block(&many_queued_spans, keeps_all(LONG_BURST)))
}

/// Checks that each exported copy has as many attributes as the step has set.
fn keeps_all_attributes(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::exported_attributes { others, .. }, Response::exported_attributes(copies)) = (step, response) else {
            continue;
        };

        // The step also sets the attribute `user`.
        let count = usize::from(*others) + 1;
        for copy in copies {
            let expected = format!("an exported span with {count} attributes");
            let actual = format!("it has {}", copy.contents.len());
            ensure!(copy.contents.len() == count, Violation::new(at, expected, actual));
        }
    }
    Ok(())
}

/// Generates a history in which provider 0 has up to three exporters, any of which may fail. In
/// some histories, the failing exporters recover.
fn history_with_failures() -> impl Strategy<Value = Vec<Step>> {
    let exporters = vec(select(&[Working, Failing]), 1..=3);
    let recovery = prop::option::weighted(0.3, any::<Index>());

    (exporters, export_history(), recovery).prop_map(|(exporters, mut script, recovery)| {
        if let Some(position) = recovery {
            script.insert(position.index(script.len()), repair(0));
        }
        script.insert(0, provide(0, exporters));
        script
    })
}

/// R8: an export error affects neither other exporters nor later spans.
pub fn a_failing_exporter_stops_no_other(property: &mut PropertyRunner<Script>) -> Verdict {
    /// More errors in a row than a circuit breaker is likely to allow.
    const MANY_ERRORS: usize = 20;

    let flush = [exported(0)];
    let verdict = tolerate_second_end(property, |property| {
        let scripts = with_suffix(history_with_failures(), &flush);
        property.cases(64).forall(scripts, matches_reference)
    });

    verdict
        .and_then(|| compare(property, errors_disable_the_exporter(1)))
        .and_then(|| compare(property, errors_disable_the_exporter(MANY_ERRORS)))
}

/// Returns a script in which an exporter fails during `errors` flushes, and then recovers.
fn errors_disable_the_exporter(errors: usize) -> Vec<Step> {
    let span_and_flush = [start(0, SPAN), end(SPAN), exported(0)];

    let mut script = vec![provide(0, vec![Failing])];
    for _ in 0..errors {
        script.extend(span_and_flush.clone());
    }
    script.push(repair(0));
    script.extend(span_and_flush);
    script
}

/// R8, R10: a span is exported only if the lowest bit of its flags is 1, and then always.
pub fn unsampled_spans_are_not_exported(property: &mut PropertyRunner<Script>) -> Verdict {
    let export_rule = "R8: a span is exported if and only if it is sampled and has ended.";
    let exports_the_sampled = naming(export_rule, matches_reference);
    let inherits_the_decision = naming(
        "R10: a child has the sampling decision of its parent.",
        matches_reference,
    );
    let exports_none = naming("R8: an unsampled span is never exported.", keeps_all(0));

    let step = prop_oneof![
        (slots_on(Thread::Main), flags()).prop_map(|(slot, flags)| receive(0, slot, flags)),
        slots_on(Thread::Main).prop_map(end),
    ];
    let flush = [exported(0)];
    let remote_children = with_suffix(vec(step, 1..10), &flush);
    let descendants = with_suffix(history(descendant_action(), 4..16), &flush);
    let verdict = tolerate_second_end(property, |property| {
        let verdict = property.cases(48).forall(remote_children, &exports_the_sampled);
        verdict.and_then(|| property.cases(32).forall(descendants, &inherits_the_decision))
    });

    let families = shrink::by_steps(FLAGS.map(decision_leaks_to_unrelated_spans));
    verdict
        .and_then(|| property.every(families, &inherits_the_decision))
        .and_then(|| property.every_unless_panic(outcome_changes_the_decision(), &exports_the_sampled))
        .and_then(|| property.burst_that_may_block(&[exported_overlapping(BURST, UNSAMPLED)], exports_none))
}

/// Generates an action on sampled and unsampled spans and their descendants. At most one span is
/// entered at a time, so that a mistake with nested guards has no effect.
fn descendant_action() -> impl Strategy<Value = Vec<Step>> {
    let slots = || slots_on(Thread::First);
    let create_and_switch = |creation: Step, slot: Slot| [vec![creation], switch_to(slot)].concat();

    prop_oneof![
        3 => (slots(), flags()).prop_map(move |(slot, flags)| create_and_switch(receive(0, slot, flags), slot)),
        2 => slots().prop_map(move |slot| create_and_switch(start(0, slot), slot)),
        2 => slots().prop_map(move |slot| create_and_switch(open(slot), slot)),
        3 => slots().prop_map(|slot| vec![start(0, slot), end(slot)]),
        2 => slots().prop_map(leave_and_end),
    ]
}

/// Returns a script with a child of the caller with `flags`, a local child of that span, a span
/// with the opposite decision, and a later root span.
fn decision_leaks_to_unrelated_spans(flags: u8) -> Vec<Step> {
    let opposite = first_slot(2);
    let later_root = first_slot(3);

    let mut script = vec![
        receive(0, PARENT, flags),
        enter(PARENT),
        start(0, CHILD),
        receive(0, opposite, flags ^ SAMPLED),
        leave(PARENT),
        start(0, later_root),
    ];
    script.extend([PARENT, CHILD, opposite, later_root].map(end));
    script.push(exported(0));
    script
}

/// Returns scripts that end a sampled or an unsampled span with a status or an event. Setting these
/// is not a core operation.
fn outcome_changes_the_decision() -> Vec<Vec<Step>> {
    let outcomes = [
        set_status(SPAN, Status::Ok),
        set_status(SPAN, Status::Error("failed".into())),
        add_event(SPAN, "exception".into()),
    ];

    let mut scripts = Vec::new();
    for outcome in outcomes {
        for flags in [UNSAMPLED, SAMPLED] {
            scripts.push(vec![receive(0, SPAN, flags), outcome.clone(), end(SPAN), exported(0)]);
        }
    }
    scripts
}

/// R8: dropping the spans and then the provider exports every ended span once.
pub fn dropping_the_provider_exports_every_ended_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let drops = [exported_after_drop(0), exported_after_drop(1)];
    let drop_does_not_wait = [
        provide(0, vec![Slow]),
        start(0, SPAN),
        end(SPAN),
        exported_after_drop(0),
    ];
    let verdict = property.burst(&drop_does_not_wait, matches_reference);

    let verdict = verdict.and_then(|| {
        tolerate_second_end(property, |property| {
            let scripts = with_suffix(history_with_failures(), &drops);
            property.cases(40).forall(scripts, matches_reference)
        })
    });

    let mut drop_exports_only_one_batch = finished_spans(3);
    drop_exports_only_one_batch.push(exported(0));
    drop_exports_only_one_batch.extend(finished_spans(PAST_1024));
    drop_exports_only_one_batch.push(exported_after_drop(0));
    let error_discards_later_batches = vec![exported_beside_failure(PAST_1024)];

    verdict
        .and_then(|| compare_unshrunk(property, drop_exports_only_one_batch))
        .and_then(|| compare_unshrunk(property, error_discards_later_batches))
        .and_then(|| property.burst_that_may_block(&[exported_beside_failure(BURST)], keeps_all(BURST.into())))
}
