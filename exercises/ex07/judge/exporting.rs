//! Checks of batching, exporter failures, the two built-in exporters and concurrent exports.

use std::collections::BTreeMap;

use ex07_protocol::{ExportCall, Response, SamplerKind, Script, Slot, Step, name, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;

use crate::judge::{SPAN_A, slot};

/// The number of spans used to detect that exports are not batched.
const MANY: u16 = 200;

/// More spans than a batch is likely to hold.
pub const OVER_A_BATCH: u16 = 1100;

/// More spans than a bounded queue is likely to have room for.
const BACKLOG: u32 = 101_000;

const FLUSH_RULE: &str = "R11: when `flush` returns, the exporter has every span that ended before it.";
const THREADS_RULE: &str = "R12: threads that share a tracer neither lose nor duplicate a span.";

/// R11: spans that end one after another share calls of `export`.
pub fn spans_are_exported_in_batches(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(
        shrink::by_steps([vec![count_exports(MANY)]]),
        |case: &Case<'_, Script>| {
            for (at, step, seen) in case.steps() {
                if let (Step::count_exports { spans: MANY }, Response::count_exports(calls)) = (step, seen)
                    && !(1..=u32::from(MANY) / 2).contains(calls)
                {
                    let most = MANY / 2;
                    return Err(Violation::new(
                        at,
                        format!("1 to {most} calls of `export` for {MANY} spans"),
                        format!("{calls} calls"),
                    ));
                }
            }
            Ok(())
        },
    )
}

/// R11: an exporter's failure causes no panic, and spans that end after it recovers are exported
/// once.
pub fn exporting_resumes_after_an_exporter_failure(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        4 => slot().prop_map(start),
        3 => slot().prop_map(finish),
        2 => any::<bool>().prop_map(exporter_works),
        2 => Just(flush()),
    ];
    let script = vec(step, 1..24).prop_map(|steps| [steps, vec![exporter_works(true), flush()]].concat());
    let many_flushes = 40;
    let outages = [
        export_after_outage(1, many_flushes),
        export_after_outage(OVER_A_BATCH, 1),
    ];
    let single_failures = [
        export_with_failures(BURST, vec![1]),
        export_with_failures(BURST, vec![2, 4]),
    ];

    property
        .cases(160)
        .forall(script, exports_unless_failing)
        .and_then(|| property.every(shrink::never([&outages]), matches_reference))
        .and_then(|| property.burst(&[export_after_outage(BURST, 1)], matches_reference))
        .and_then(|| property.burst(&single_failures, failure_affects_only_its_batch))
}

fn failure_affects_only_its_batch(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::export_with_failures((lost, duplicated)) = response {
            let actual = format!("{lost} spans were never passed to it");
            ensure!(
                *lost == 0,
                Violation::new(at, "each span is passed to `export`", actual)
            );

            let actual = format!("{duplicated} spans were accepted and then sent again");
            ensure!(
                *duplicated == 0,
                Violation::new(at, "only failed batches are sent again", actual)
            );
        }
    }
    Ok(())
}

/// The numbers of ended spans with one name, which bound the number of its exports.
#[derive(Debug, Clone, Copy, Default)]
struct Count {
    /// Ended while the exporter worked, and flushed before it failed.
    sure: usize,
    /// Ended while it worked, and not flushed yet.
    waiting: usize,
    /// May have been sent to a failing exporter.
    doubtful: usize,
}

fn exports_unless_failing(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut counts = BTreeMap::<String, Count>::new();
    let mut active = BTreeMap::<Slot, ()>::new();
    let mut works = true;
    for (at, step, seen) in case.steps() {
        let mut ended = None;
        match (step, seen) {
            (Step::start { s }, _) => ended = active.insert(*s, ()).map(|()| *s),
            (Step::finish { s }, _) => ended = active.remove(s).map(|()| *s),
            (Step::exporter_works { works: now }, _) => {
                if works && !now {
                    for count in counts.values_mut() {
                        count.doubtful += std::mem::take(&mut count.waiting);
                    }
                }
                works = *now;
            }
            (Step::flush {}, Response::flush(names)) => {
                for (name, count) in &mut counts {
                    if works {
                        count.sure += std::mem::take(&mut count.waiting);
                    }
                    let exported = names.iter().filter(|exported| *exported == name).count();
                    let most = count.sure + count.waiting + count.doubtful;
                    if !(count.sure..=most).contains(&exported) {
                        let sure = count.sure;
                        return Err(Violation::new(
                            at,
                            format!("{sure} to {most} exports of {name:?}"),
                            format!("{exported} exports"),
                        ));
                    }
                }
                if let Some(name) = names.iter().find(|name| !counts.contains_key(*name)) {
                    return Err(Violation::new(
                        at,
                        "only ended spans are exported",
                        format!("{name:?} is exported while active"),
                    ));
                }
            }
            _ => {}
        }
        if let Some(s) = ended {
            let count = counts.entry(name(s)).or_default();
            *(if works { &mut count.waiting } else { &mut count.doubtful }) += 1;
        }
    }
    Ok(())
}

/// R11: no span is dropped, however many are active, or end while the exporter is slow.
pub fn a_full_queue_drops_no_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let exports_all = |case: &Case<'_, Script>| {
        for (at, step, response) in case.steps() {
            if let (Step::export_backlog { spans }, Response::export_backlog(exported)) = (step, response) {
                ensure!(exported == spans, Violation::wrong_value(at, spans, exported));
            }
        }
        Ok(())
    };
    let short = [export_backlog(OVER_A_BATCH.into())];
    property
        .every(shrink::never([short]), exports_all)
        .and_then(|| property.burst(&[export_backlog(BACKLOG)], exports_all))
        .and_then(|| property.burst(&[export_active_spans(BURST, 2)], matches_reference))
        .and_then(|| property.burst(&[export_active_spans(1, BURST)], matches_reference))
}

/// R11: `StdoutExporter` exports spans without an error.
pub fn stdout_exporter_returns_ok(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![print_span()]], matches_reference)
}

/// R11: `JaegerExporter` does not panic if nothing is listening.
pub fn jaeger_exporter_does_not_panic_without_a_collector(property: &mut PropertyRunner<Script>) -> Verdict {
    let endpoints = ["", "127.0.0.1:1", "http://127.0.0.1:1/api/traces"];
    property.every(
        shrink::by_steps([endpoints.map(|endpoint| send_span(endpoint.into())).to_vec()]),
        |_| Ok(()),
    )
}

/// R12, R11: threads that share a tracer lose and duplicate no span, and `flush` waits for an
/// export that another thread is running.
pub fn concurrent_end_and_flush_export_each_span_once(property: &mut PropertyRunner<Script>) -> Verdict {
    use ExportCall::{Finish, FinishAndFlush, Flush};
    let pairs = [
        (Flush, Flush),
        (Finish(1), Flush),
        (Finish(1), Finish(2)),
        (FinishAndFlush(1), Flush),
    ];
    let scripts = pairs.map(|(a, b)| {
        let race = race_exports(a, b, Schedule::default());
        vec![
            trace_with(SamplerKind::On),
            build(SPAN_A),
            start(SPAN_A),
            finish(SPAN_A),
            race,
            flush(),
        ]
    });
    // In the last, a full batch may start the export.
    let held = [overlap(1, false), overlap(1, true), overlap(OVER_A_BATCH, false)];
    property
        .races(scripts.into(), check_flushes)
        .and_then(|| property.every(shrink::never([&held]), exports_each_span_once))
}

/// Checks a script in which span 0 ends before a race.
fn check_flushes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut ended = vec![name(0)];
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::race_exports { a, b, .. }, Response::race_exports(raced)) => {
                for (call, names) in [*a, *b].into_iter().zip(&raced.results) {
                    let due = match call {
                        ExportCall::Finish(_) => vec![],
                        ExportCall::Flush => vec![name(0)],
                        ExportCall::FinishAndFlush(s) => vec![name(0), name(s)],
                    };
                    if let Some(late) = due.iter().find(|span| !names.contains(span)) {
                        let expected = format!("the exporter has {late:?} when `flush` returns");
                        return Err(Violation::new(at, expected, format!("it has {names:?}")).rule(FLUSH_RULE));
                    }
                    if let ExportCall::Finish(s) | ExportCall::FinishAndFlush(s) = call {
                        ended.push(name(s));
                    }
                }
            }
            (_, Response::flush(names)) if *names != ended => {
                return Err(Violation::wrong_value(at, ended, names).rule(THREADS_RULE));
            }
            _ => {}
        }
    }
    Ok(())
}

fn exports_each_span_once(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let (actual, rule) = match response {
            Response::overlap(found) if found.lost > 0 => ("a span that ended was never exported", THREADS_RULE),
            Response::overlap(found) if found.duplicated > 0 => ("a span was exported more than once", THREADS_RULE),
            Response::overlap(found) if found.flush_returned_early => {
                ("`flush` returned before an ended span was exported", FLUSH_RULE)
            }
            _ => continue,
        };
        let expected = "each ended span is exported once before `flush` returns";
        return Err(Violation::new(at, expected, actual).rule(rule));
    }
    Ok(())
}
