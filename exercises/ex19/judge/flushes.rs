//! The critical check of flushes that overlap with other threads.

use crate::judge::compare;
use crate::judge::generators::main_slot;
use ex19_protocol::ExportCall::{self, Finish, FinishAndFlush, Flush};
use ex19_protocol::Exporter::{Slow, Working};
use ex19_protocol::{Response, Script, Slot, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use runner::schedule::Schedule;

/// The slot of the span that ends before each race.
const EARLIER: Slot = main_slot(0);

/// R8: when `force_flush` returns, every ended span has been exported once, even if other threads
/// are exporting.
pub fn force_flush_exports_the_spans_of_all_threads(property: &mut PropertyRunner<Script>) -> Verdict {
    const THREADS: u8 = 4;
    const SPANS_PER_THREAD: u8 = 150;

    let races = vec![
        race_between(Flush, Flush),
        race_between(Finish(1), Flush),
        race_between(Finish(1), Finish(2)),
        race_between(FinishAndFlush(1), Flush),
    ];

    // Schedules do not control the submission's own threads, and do not fill a batch.
    let flush_stops_waiting = [provide(0, vec![Slow]), start(0, EARLIER), end(EARLIER), exported(0)];
    let flush_overtakes_a_running_export = vec![flush_during_export()];
    let full_batch_races_with_a_flush = vec![exported_from_threads(THREADS, SPANS_PER_THREAD)];

    property
        .burst(&flush_stops_waiting, matches_reference)
        .and_then(|| property.races(races, flushes_export_all_ended_spans))
        .and_then(|| compare(property, flush_overtakes_a_running_export))
        .and_then(|| compare(property, full_batch_races_with_a_flush))
}

/// Returns a script that ends a span, makes two calls at once, and flushes.
fn race_between(first: ExportCall, second: ExportCall) -> Vec<Step> {
    vec![
        provide(0, vec![Working]),
        start(0, EARLIER),
        end(EARLIER),
        race_exports(first, second, Schedule::default()),
        exported(0),
    ]
}

/// Checks a script of [`race_between`]. Each flush must export the spans that had ended before it,
/// and in the end the exporter must have each span once.
fn flushes_export_all_ended_spans(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut ended = vec![EARLIER.to_string()];

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::race_exports { first, second, .. }, Response::race_exports(raced)) => {
                for (call, received) in [*first, *second].into_iter().zip(&raced.results) {
                    check_racing_flush(at, call, received)?;
                    ended.extend(call.span_name());
                }
            }
            (_, Response::exported(exporters)) => {
                let received: Vec<String> = exporters.concat().into_iter().map(|span| span.name).collect();
                ensure!(received == ended, Violation::wrong_value(at, ended, received));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Checks that a `call` that flushes has exported the earlier span, and its own span if it has one.
/// `received` has the names that the exporter had just after the call.
fn check_racing_flush(at: usize, call: ExportCall, received: &[String]) -> Result<(), Violation> {
    if !call.flushes() {
        return Ok(());
    }

    let mut due = vec![EARLIER.to_string()];
    due.extend(call.span_name());

    for name in due {
        let expected = format!("the exporter has {name:?} when `force_flush` returns");
        let actual = format!("it has {received:?}");
        ensure!(received.contains(&name), Violation::new(at, expected, actual));
    }
    Ok(())
}
