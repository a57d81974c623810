//! Checks of threads that share a tracer.

use ex07_protocol::{ExportCall, Response, SamplerKind, Script, Step, name, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use runner::schedule::Schedule;

use crate::judge::{MANY, SPAN_A, SPAN_B, SPAN_C};

const FLUSH_RULE: &str = "R11: when `flush` returns, the exporter has every span that ended before it.";
const THREADS_RULE: &str = "R12: threads that share a tracer neither lose nor duplicate a span.";

/// R12, R11: threads that share a tracer lose and duplicate no span, and `flush` waits for an
/// export that another thread is running.
pub fn concurrent_end_and_flush_export_each_span_once(property: &mut PropertyRunner<Script>) -> Verdict {
    use ExportCall::{Finish, FinishAndFlush, Flush};

    let races = vec![
        race_after_one_span(Flush, Flush),
        race_after_one_span(Finish(SPAN_B), Flush),
        race_after_one_span(Finish(SPAN_B), Finish(SPAN_C)),
        race_after_one_span(FinishAndFlush(SPAN_B), Flush),
    ];

    let span_is_lost_during_a_flush = [overlap(1, false)];
    let flush_skips_a_running_export = [overlap(1, true)];
    let span_is_lost_during_a_full_batch = [overlap(MANY, false)];
    let overlaps = [
        span_is_lost_during_a_flush,
        flush_skips_a_running_export,
        span_is_lost_during_a_full_batch,
    ];

    property
        .races(races, flushes_export_all_ended_spans)
        .and_then(|| property.every(shrink::never(overlaps), overlap_exports_each_span_once))
}

/// Returns a script that drops [`SPAN_A`], makes two calls on two threads, and flushes.
fn race_after_one_span(first: ExportCall, second: ExportCall) -> Vec<Step> {
    vec![
        new_tracer(SamplerKind::On),
        build(SPAN_A),
        start(SPAN_A),
        drop_span(SPAN_A),
        race_exports(first, second, Schedule::default()),
        flush(),
    ]
}

/// Checks a script of [`race_after_one_span`]: a racing flush exports the spans that ended before
/// that flush, and after the final flush each span has been exported once.
fn flushes_export_all_ended_spans(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut ended = vec![name(SPAN_A)];
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::race_exports { first, second, .. }, Response::race_exports(raced)) => {
                for (call, exported) in [*first, *second].into_iter().zip(&raced.results) {
                    check_racing_flush(at, call, exported)?;
                    ended.extend(call.dropped_span().map(name));
                }
            }
            (_, Response::flush(exported)) => {
                ensure!(
                    *exported == ended,
                    Violation::wrong_value(at, ended, exported).rule(THREADS_RULE)
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// If `call` flushes, requires that [`SPAN_A`] and the call's own span were `exported` by then.
fn check_racing_flush(at: usize, call: ExportCall, exported: &[String]) -> Result<(), Violation> {
    if !call.flushes() {
        return Ok(());
    }

    let mut due_names = vec![name(SPAN_A)];
    due_names.extend(call.dropped_span().map(name));

    for due in due_names {
        if !exported.contains(&due) {
            let expected = format!("the exporter has {due:?} when `flush` returns");
            return Err(Violation::new(at, expected, format!("it has {exported:?}")).rule(FLUSH_RULE));
        }
    }
    Ok(())
}

/// Requires that no span is lost or duplicated during a slow export, and that `flush` waits for it.
fn overlap_exports_each_span_once(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let Response::overlap(outcome) = response else {
            continue;
        };
        let violation = |actual| Violation::new(at, "each ended span is exported once before `flush` returns", actual);

        ensure!(
            outcome.tally.lost == 0,
            violation("a span that ended was never exported").rule(THREADS_RULE)
        );
        ensure!(
            outcome.tally.duplicated == 0,
            violation("a span was exported more than once").rule(THREADS_RULE)
        );
        ensure!(
            !outcome.flush_returned_early,
            violation("`flush` returned before an ended span was exported").rule(FLUSH_RULE)
        );
    }
    Ok(())
}
