//! Checks of batching, exporter failures and the two built-in exporters.

use ex07_protocol::{Response, Script, Step, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::prelude::*;

use crate::judge::MANY;
use crate::judge::generators::{scripts_of, slot};
use crate::judge::model::{Rule, obeys};

/// More spans than a bounded queue is likely to have room for.
const BACKLOG: u32 = 101_000;

/// More failed flushes than a tracer is likely to try before it gives up for good.
const MANY_FLUSHES: u8 = 40;

/// R11: spans that end one after another share calls of `export`.
pub fn spans_are_exported_in_batches(property: &mut PropertyRunner<Script>) -> Verdict {
    const SPANS: u16 = 200;
    const MAX_CALLS: u32 = 100;

    property.every(shrink::never([[count_exports(SPANS)]]), |case| {
        for (at, _, response) in case.steps() {
            if let Response::count_exports(calls) = response {
                let expected = format!("1 to {MAX_CALLS} calls of `export` for {SPANS} spans");
                ensure!(
                    (1..=MAX_CALLS).contains(calls),
                    Violation::new(at, expected, format!("{calls} calls"))
                );
            }
        }
        Ok(())
    })
}

/// R11: an exporter's failure causes no panic, and spans that end after it recovers are exported
/// once.
pub fn exporting_resumes_after_an_exporter_failure(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        4 => slot().prop_map(start),
        3 => slot().prop_map(drop_span),
        1 => slot().prop_map(end),
        2 => any::<bool>().prop_map(exporter_works),
        2 => Just(flush()),
    ];
    let scripts = scripts_of(step, 24).prop_map(|mut script| {
        script.extend([exporter_works(true), flush()]);
        script
    });

    let tracer_gives_up = [export_after_outage(1, MANY_FLUSHES)];
    let failed_full_batch_stops_exports = [export_after_outage(MANY, 1)];
    let outages = shrink::never([tracer_gives_up, failed_full_batch_stops_exports]);

    let failed_spans_fill_the_queue = [export_after_outage(BURST, 1)];
    let failure_affects_other_batches = [
        export_with_failures(BURST, vec![1]),
        export_with_failures(BURST, vec![2, 4]),
    ];

    property
        .cases(160)
        .forall(scripts, obeys(&[Rule::Exports]))
        .and_then(|| property.every(outages, matches_reference))
        .and_then(|| property.burst(&failed_spans_fill_the_queue, matches_reference))
        .and_then(|| property.burst(&failure_affects_other_batches, failure_affects_only_its_batch))
}

/// Requires that each span is passed to `export`, and that no accepted span is sent again.
fn failure_affects_only_its_batch(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let Response::export_with_failures(tally) = response else {
            continue;
        };

        let actual = format!("{} spans were never passed to it", tally.lost);
        ensure!(
            tally.lost == 0,
            Violation::new(at, "each span is passed to `export`", actual)
        );

        let actual = format!("{} spans were accepted and then sent again", tally.duplicated);
        ensure!(
            tally.duplicated == 0,
            Violation::new(at, "only failed batches are sent again", actual)
        );
    }
    Ok(())
}

/// R11: no span is dropped, however many are active, or end while the exporter is slow.
pub fn a_full_queue_drops_no_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let small_queue_overflows = [export_backlog(MANY.into())];
    let large_queue_overflows = [export_backlog(BACKLOG)];
    let active_traces_are_limited = [export_active_spans(BURST, 2)];
    let nesting_is_limited = [export_active_spans(1, BURST)];

    property
        .every(shrink::never([small_queue_overflows]), exports_whole_backlog)
        .and_then(|| property.burst(&large_queue_overflows, exports_whole_backlog))
        .and_then(|| property.burst(&active_traces_are_limited, matches_reference))
        .and_then(|| property.burst(&nesting_is_limited, matches_reference))
}

/// Requires that as many spans of a backlog are exported as have ended.
fn exports_whole_backlog(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        if let (Step::export_backlog { spans }, Response::export_backlog(exported)) = (step, response) {
            ensure!(exported == spans, Violation::wrong_value(at, spans, exported));
        }
    }
    Ok(())
}

/// R11: `StdoutExporter` exports spans without an error.
pub fn stdout_exporter_returns_ok(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![print_span()]], matches_reference)
}

/// R11: `JaegerExporter` does not panic if nothing is listening.
pub fn jaeger_exporter_does_not_panic_without_a_collector(property: &mut PropertyRunner<Script>) -> Verdict {
    let endpoints = ["", "127.0.0.1:1", "http://127.0.0.1:1/api/traces"];
    let script = endpoints.map(|endpoint| send_span(endpoint.into())).to_vec();

    // Every step must return, and nothing else is required.
    property.every(shrink::by_steps([script]), |_| Ok(()))
}
