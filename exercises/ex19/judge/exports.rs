//! Checks of span export.

use crate::judge::{FLAGS, PAST_1024, PAST_2048, flags, keeps_all, long_text, one_of, slot};
use crate::judge::{matches_reference_for, tolerate_second_end};
use ex19_protocol::Operation::{End, Enter, Leave, Open, Receive, Start};
use ex19_protocol::{ExportCall, KEYS, Record, Response, Script, Status, Step, name, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, matches_reference, shrink, with_suffix};
use proptest::{collection::btree_map, collection::vec, prelude::*};
use runner::schedule::Schedule;

/// More spans than a queue of 10,000, 16,384 or 32,768 holds.
const LONG_BURST: u32 = 34_000;
/// More attributes or events than the 128 of `opentelemetry_sdk`, and than a `u8` counts.
const PAST_U8: u16 = 300;

/// Generates starts and ends of spans. Some spans end twice, and some never.
fn lifecycles() -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        3 => slot().prop_map(start),
        3 => slot().prop_map(end),
        1 => Just(exported(0)),
    ];
    vec(step, 1..16)
}

/// Generates nested spans that end in any order or never, followed by a flush.
fn nested_lifecycles() -> impl Strategy<Value = Vec<Step>> {
    let operations = prop_oneof![
        2 => slot().prop_map(|s| vec![Start(s)]),
        2 => slot().prop_map(|s| vec![Start(s), Enter(s)]),
        1 => slot().prop_map(|s| vec![Open(s), Enter(s)]),
        2 => slot().prop_map(|s| vec![Leave(s)]),
        4 => slot().prop_map(|s| vec![End(s)]),
    ];
    vec(operations, 4..16).prop_map(|operations| vec![exported_after(operations.concat())])
}

/// R8: after a flush each span that was ended has been exported once, with its IDs and attributes,
/// and no other.
pub fn ended_spans_are_exported_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let ends_twice = vec![start(0), end(0), exported(0), end(0), exported(0)];
    let verdict = tolerate_second_end(property, |property| {
        property
            .cases(64)
            .forall(with_suffix(lifecycles(), &[exported(0)]), matches_reference)
            .and_then(|| property.every([ends_twice], matches_reference))
            .and_then(|| property.cases(32).forall(nested_lifecycles(), matches_reference))
    });

    let twin_children = vec![Start(0), Enter(0), Start(1), End(1), Start(1), End(1)];
    let short = [
        exported_copies("x".into(), 0),
        two_providers(),
        exported_after(twin_children),
    ];
    let batches = [vec![[start(0), end(0)]; PAST_2048.into()].concat(), vec![exported(0)]].concat();
    let long = [batches, vec![exported_copies("x".into(), PAST_U8)]];
    let unusual_values = [String::new(), long_text()].map(|value| vec![exported_copies(value, 0)]);

    verdict
        .and_then(|| property.every(short.map(|step| vec![step]), matches_reference))
        .and_then(|| property.every(shrink::never(long), matches_reference))
        .and_then(|| property.every_unless_panic(unusual_values, matches_reference))
        .and_then(|| property.burst(&[exported_copies("x".into(), BURST)], keeps_all_attributes))
        .and_then(|| property.burst_that_may_block(&[exported_overlapping(BURST, 1)], keeps_all(BURST.into())))
        .and_then(|| property.burst_that_may_block(&[exported_burst(LONG_BURST)], keeps_all(LONG_BURST)))
}

fn keeps_all_attributes(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::exported_copies { others, .. }, Response::exported_copies(copies)) = (step, response) else {
            continue;
        };

        let expected = usize::from(*others) + 1;
        if let Some((_, attributes)) = copies.iter().find(|(_, attributes)| attributes.len() != expected) {
            let expected = format!("an exported span with {expected} attributes");
            return Err(Violation::new(at, expected, format!("it has {}", attributes.len())));
        }
    }
    Ok(())
}

/// R8: an export error affects neither other exporters nor later spans.
pub fn a_failing_exporter_stops_no_other(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (vec(any::<bool>(), 1..4), lifecycles()).prop_map(|(works, lifecycles)| {
        let asking: Vec<Step> = (0..works.len() as u8).map(exported).collect();
        [vec![provide(works)], lifecycles, asking].concat()
    });
    let verdict = tolerate_second_end(property, |property| {
        property.cases(64).forall(script, matches_reference)
    });
    verdict.and_then(|| {
        let scripts = vec![
            vec![
                provide(vec![true, false, true]),
                start(0),
                end(0),
                exported(0),
                exported(2),
            ],
            vec![export_after_errors(1)],
            vec![export_after_errors(20)],
        ];
        property.every(scripts, matches_reference)
    })
}

/// R8: an exported span has its name, IDs, times, attributes, events and status. An error status
/// does not make an unsampled span exported.
pub fn exported_spans_are_complete(property: &mut PropertyRunner<Script>) -> Verdict {
    let status = prop_oneof![
        Just(Status::Unset),
        Just(Status::Ok),
        "[a-z]{0,3}".prop_map(Status::Error)
    ];
    let attributes = btree_map(one_of(&KEYS), "[a-z]{0,2}", 0..3).prop_map(|all| all.into_iter().collect());
    let scripts_with_contents = (attributes, vec("[a-c]", 0..3), status).prop_map(|(attributes, events, status)| {
        vec![exported_contents(Record {
            attributes,
            events,
            status,
        })]
    });
    property
        .cases(32)
        .forall(scripts_with_contents, matches_reference)
        .and_then(|| {
            let large = exported_contents(Record {
                attributes: (0..PAST_U8)
                    .map(|n| (format!("key-{n}"), n.to_string()))
                    .chain([("user".into(), long_text())])
                    .collect(),
                events: (0..PAST_U8).map(|n| n.to_string()).collect(),
                status: Status::Error(long_text()),
            });
            let unsampled = [
                receive(0, 0),
                set_status(0, Status::Error("failed".into())),
                end(0),
                exported(0),
            ];
            property
                .every(shrink::never([[large]]), matches_reference)
                .and_then(|| property.every(shrink::never([&unsampled]), matches_reference))
        })
}

/// R8, R10: a span is exported only if the lowest bit of its flags is 1, and then always.
pub fn unsampled_spans_are_not_exported(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => (slot(), flags()).prop_map(|(s, flags)| receive(s, flags)),
        3 => slot().prop_map(end),
    ];
    let export_rule = matches_reference_for("R8: a span is exported if and only if it is sampled and has ended.");
    let inheritance_rule = matches_reference_for("R10: a child has the sampling decision of its parent.");
    let verdict = tolerate_second_end(property, |property| {
        property
            .cases(48)
            .forall(with_suffix(vec(step, 1..10), &[exported(0)]), &export_rule)
    });

    let families = FLAGS.map(|flags| {
        let mut operations = vec![
            Receive(0, flags),
            Enter(0),
            Start(1),
            Receive(2, flags ^ 1),
            Leave(0),
            Start(3),
        ];
        operations.extend((0..4).map(End));
        vec![exported_after(operations)]
    });
    let exports_none = |case: &Case<'_, Script>| {
        keeps_all(0)(case).map_err(|violation| violation.rule("R8: an unsampled span is never exported."))
    };

    verdict
        .and_then(|| property.every(families, inheritance_rule))
        .and_then(|| property.every_unless_panic(spans_with_outcomes(), &export_rule))
        .and_then(|| property.burst_that_may_block(&[exported_overlapping(BURST, 0)], exports_none))
}

/// Returns scripts that end a sampled or an unsampled span with a status or an event. Setting these
/// is not a core operation.
fn spans_with_outcomes() -> Vec<Vec<Step>> {
    let outcomes = [
        set_status(0, Status::Ok),
        set_status(0, Status::Error("failed".into())),
        add_event(0, "exception".into()),
    ];

    let mut scripts = Vec::new();
    for outcome in outcomes {
        for flags in [0, 1] {
            scripts.push(vec![receive(0, flags), outcome.clone(), end(0), exported(0)]);
        }
    }
    scripts
}

/// R8: when `force_flush` returns, every ended span has been exported once, even if other threads
/// are exporting.
pub fn force_flush_exports_the_spans_of_all_threads(property: &mut PropertyRunner<Script>) -> Verdict {
    use ExportCall::{Finish, FinishAndFlush, Flush};
    let pairs = [
        (Flush, Flush),
        (Finish(1), Flush),
        (Finish(1), Finish(2)),
        (FinishAndFlush(1), Flush),
    ];
    let scripts = pairs.map(|(a, b)| {
        let race = race_exports(a, b, Schedule::default());
        vec![provide(vec![true]), start(0), end(0), race, exported(0)]
    });
    // Schedules do not control the submission's own threads, and do not fill a batch.
    let uncontrolled = vec![vec![flush_meanwhile()], vec![together(4, 150)]];
    property
        .races(scripts.into(), check_flushes)
        .and_then(|| property.every(uncontrolled, matches_reference))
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
                        let expected = format!("the exporter has {late:?} when `force_flush` returns");
                        return Err(Violation::new(at, expected, format!("it has {names:?}")));
                    }
                    if let ExportCall::Finish(s) | ExportCall::FinishAndFlush(s) = call {
                        ended.push(name(s));
                    }
                }
            }
            (_, Response::exported(names)) if *names != ended => return Err(Violation::wrong_value(at, ended, names)),
            _ => {}
        }
    }
    Ok(())
}

/// R8: dropping the spans and then the provider exports every ended span once.
pub fn dropping_the_provider_exports_every_ended_span(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..6_u16, 0..6_u16).prop_map(|(spans, flushed)| vec![exported_on_drop(spans, flushed)]);
    property.cases(16).forall(script, matches_reference).and_then(|| {
        let scripts = [
            exported_on_drop(PAST_1024, 3),
            exported_beside_failure(1),
            exported_beside_failure(PAST_1024),
        ];
        property
            .every(shrink::never(scripts.map(|step| [step])), matches_reference)
            .and_then(|| property.burst_that_may_block(&[exported_beside_failure(BURST)], keeps_all(BURST.into())))
    })
}

/// R9: `OtlpExporter` and `JaegerExporter` accept any batch, also an empty one.
pub fn exporters_accept_any_batch(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [0, 1, 3]
        .into_iter()
        .flat_map(|spans| [vec![otlp(spans)], vec![jaeger(spans)]]);
    property.every(scripts, matches_reference).and_then(|| {
        // Not compared with the reference, which would print every span.
        property.every(shrink::never([[otlp(PAST_1024), jaeger(PAST_1024)]]), |case| match case
            .steps()
            .find(|(_, _, seen)| matches!(seen, Response::otlp(false) | Response::jaeger(false)))
        {
            Some((at, _, _)) => Err(Violation::wrong_value(at, true, false)),
            None => Ok(()),
        })
    })
}

/// R9: a span from the provider that `setup_tracing` returns starts with the attribute
/// `service.name`.
pub fn setup_tracing_adds_the_service_name(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = "[a-z]{1,6}(-A é\\.v2)?".prop_map(|name| vec![service(name)]);
    property.cases(8).forall(script, matches_reference)
}
