//! The contents of spans.
//!
//! A dropped span is read from the exporter, and an ended one from the result of `end`.

use std::collections::BTreeMap;

use ex07_protocol::{Attributes, KEYS, Kind, Response, Script, Slot, Status, Step, Times, Value, steps::*};
use judge::generators::long_lengths;
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, option, prelude::*, sample::select};
use runner::Protocol;

use crate::judge::{CTX_A, CTX_B, CTX_C, LONG_NAME, SPAN_B, long_text, one_of, span, trace};

/// The slot of most scripts.
const S: Slot = 0;

fn key() -> impl Strategy<Value = String> {
    one_of(&KEYS)
}

fn value() -> impl Strategy<Value = Value> {
    prop_oneof![
        3 => one_of(&["", "café", "a \"b\"\n"]).prop_map(Value::String),
        2 => prop_oneof![Just(0), Just(i64::MIN), any::<i64>()].prop_map(Value::Int),
        2 => (-1000..1000_i32).prop_map(|number| Value::Float(f64::from(number) / 10.0)),
        2 => any::<bool>().prop_map(Value::Bool),
        1 => vec(one_of(&["a", "b", ""]), 0..3).prop_map(Value::StringArray),
        1 => vec(any::<i64>(), 0..3).prop_map(Value::IntArray),
    ]
}

/// Returns many attributes, including long keys, texts and arrays.
fn large_attributes() -> Attributes {
    let values = [
        Value::String(long_text()),
        Value::IntArray((0..1100).rev().collect()),
        Value::StringArray(vec!["a".into(); 1100]),
        Value::Float(f64::INFINITY),
    ];
    let long = (0..).zip(values).map(|(n, value)| (format!("key-{n:0300}"), value));
    (0..1100)
        .map(|n| (format!("key-{n}"), Value::Int(n)))
        .chain(long)
        .collect()
}

fn some_attributes() -> impl Strategy<Value = Attributes> {
    prop::collection::btree_map(key(), value(), 0..4)
}

/// Builds a span with `early`, starts it, runs `late`, ends it and reads it with `queries`.
fn span_script(early: Vec<Step>, late: Vec<Step>, ending: fn(Slot) -> Step, queries: &[fn(Slot) -> Step]) -> Vec<Step> {
    let queries = queries.iter().map(|query| query(S)).collect();
    [vec![build(S)], early, vec![start(S)], late, vec![ending(S)], queries].concat()
}

/// R6: a span keeps attributes of every type, set before or after it starts. The last value of a
/// key wins.
pub fn span_records_its_attributes(property: &mut PropertyRunner<Script>) -> Verdict {
    let early = vec(
        (key(), value()).prop_map(|(key, value)| with_attribute(S, key, value)),
        0..5,
    );
    let late = vec(
        (key(), value()).prop_map(|(key, value)| set_attribute(S, key, value)),
        0..5,
    );
    let script = (early, late).prop_map(|(early, late)| span_script(early, late, finish, &[attributes]));
    property
        .cases(128)
        .forall(script, matches_reference)
        .and_then(|| {
            let script = span_script(
                large_attributes()
                    .into_iter()
                    .map(|(key, value)| with_attribute(S, key, value))
                    .collect(),
                vec![],
                finish,
                &[attributes],
            );
            property.every(shrink::never([&script]), matches_reference)
        })
        .and_then(|| {
            let script = span_script(
                vec![],
                large_attributes()
                    .into_iter()
                    .map(|(key, value)| set_attribute(S, key, value))
                    .collect(),
                finish,
                &[attributes],
            );
            property.every(shrink::never([&script]), matches_reference)
        })
}

fn event() -> impl Strategy<Value = Step> {
    prop_oneof![
        one_of(&["paid", "sent", ""]).prop_map(|event| add_event(S, event)),
        (one_of(&["paid", "sent", ""]), some_attributes())
            .prop_map(|(event, attributes)| add_event_with(S, event, attributes)),
    ]
}

/// R6: events are kept in order, each with its attributes.
pub fn span_records_its_events_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec(event(), 0..7).prop_map(|late| span_script(Vec::new(), late, finish, &[events]));
    let verdict = property.cases(128).forall(script, matches_reference);
    let long = long_lengths(1025).map(|count| {
        let late = (0..count).map(|event| add_event(S, event.to_string()));
        span_script(Vec::new(), late.collect(), finish, &[events])
    });
    verdict
        .and_then(|| property.every(long, matches_reference))
        .and_then(|| {
            let script = span_script(
                vec![],
                vec![add_event_with(S, long_text(), large_attributes())],
                finish,
                &[events],
            );
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// R6: the status is `Unset` by default. `Error` replaces `Unset`, and `Ok` replaces both.
pub fn set_status_records_the_outcome(property: &mut PropertyRunner<Script>) -> Verdict {
    let message = || one_of(&["no", "never", ""]);
    let step = prop_oneof![
        2 => message().prop_map(|message| set_error(S, message)),
        2 => message().prop_map(|message| set_status(S, Status::Error(message))),
        2 => select(vec![set_status(S, Status::Ok), set_status(S, Status::Unset)]),
        1 => Just(add_event(S, "exception".into())),
    ];
    let script = vec(step, 0..4).prop_map(|late| span_script(Vec::new(), late, finish, &[status]));
    property.cases(96).forall(script, check_status).and_then(|| {
        let script = span_script(vec![], vec![set_error(S, long_text())], finish, &[status]);
        property.every(shrink::never([&script]), matches_reference)
    })
}

/// Allows every status that R6 does. A call that does not raise the status may be ignored.
fn check_status(case: &Case<'_, Script>) -> Result<(), Violation> {
    let rank = |status: &Status| match status {
        Status::Unset => 0,
        Status::Error(_) => 1,
        Status::Ok => 2,
    };
    let mut allowed: Vec<Status> = Vec::new();
    for (at, step, response) in case.steps() {
        let given = match (step, response) {
            (Step::start { .. }, _) => Status::Unset,
            // Shrinking may remove the start, and later steps then do nothing.
            _ if allowed.is_empty() => continue,
            (Step::set_status { to, .. }, _) => to.clone(),
            (Step::set_error { message, .. }, _) => Status::Error(message.clone()),
            (_, Response::status(Some(actual))) if !allowed.contains(actual) => {
                return Err(Violation::new(at, format!("one of {allowed:?}"), format!("{actual:?}")));
            }
            _ => continue,
        };
        allowed.retain(|kept| *kept != given && rank(kept) >= rank(&given));
        allowed.push(given);
    }
    Ok(())
}

/// R6: a span has the kind given to its builder, and `Internal` by default.
pub fn span_records_its_kind(property: &mut PropertyRunner<Script>) -> Verdict {
    let all = vec![
        Kind::Internal,
        Kind::Server,
        Kind::Client,
        Kind::Producer,
        Kind::Consumer,
    ];
    let script = option::of(select(all)).prop_map(|said| {
        let early = said.map(|kind| with_kind(S, kind)).into_iter().collect();
        span_script(early, Vec::new(), finish, &[kind])
    });
    property.cases(48).forall(script, matches_reference).and_then(|| {
        // The exported span is found by its name.
        let script = vec![
            build_under(LONG_NAME, CTX_A),
            start(LONG_NAME),
            finish(LONG_NAME),
            kind(LONG_NAME),
        ];
        property.every(shrink::by_steps([script]), matches_reference)
    })
}

/// R6: links are kept in order.
pub fn span_records_its_links_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let contexts = vec((trace(), span(), any::<bool>()), 0..5);
    let script = contexts.prop_map(|contexts| {
        let mut early = Vec::new();
        for (c, ((high, low), span, sampled)) in (1..).zip(contexts) {
            early.extend([context(c, high, low, span, sampled), with_link(S, c)]);
        }
        span_script(early, Vec::new(), finish, &[links])
    });
    property.cases(96).forall(script, matches_reference).and_then(|| {
        // Links may repeat, share a trace or name the parent.
        let related = vec![
            context(CTX_B, 1, 1, 1, true),
            context(CTX_C, 1, 1, 2, true),
            set_state(CTX_C, "a=1".into()),
            with_link(S, CTX_B),
            with_parent(S, CTX_B),
            with_link(S, CTX_B),
            with_link(S, CTX_C),
        ];
        let many = (0..=255).cycle().take(1100).map(|c| with_link(S, c)).collect();
        property.every(
            [related, many]
                .map(|early| span_script(early, vec![], finish, &[links]))
                .to_vec(),
            matches_reference,
        )
    })
}

/// Generates attributes to set before a span starts, and attributes and events to add afterwards.
fn span_contents() -> impl Strategy<Value = (Vec<Step>, Vec<Step>)> {
    let early = vec(
        (key(), value()).prop_map(|(key, value)| with_attribute(S, key, value)),
        0..3,
    );
    let change = (key(), value()).prop_map(|(key, value)| set_attribute(S, key, value));
    (early, vec(prop_oneof![event(), change], 0..5))
}

/// R6, R10: `end` returns the span with all that was recorded.
pub fn end_returns_what_was_recorded(property: &mut PropertyRunner<Script>) -> Verdict {
    let script =
        span_contents().prop_map(|(early, late)| span_script(early, late, end, &[attributes, events, kind, status]));
    property.cases(96).forall(script, matches_reference).and_then(|| {
        let script = span_script(
            vec![
                with_kind(S, Kind::Server),
                with_attribute(S, "user".into(), Value::Int(1)),
                with_link(S, CTX_B),
                with_parent(S, CTX_C),
            ],
            vec![set_error(S, "no".into())],
            end,
            &[attributes, kind, status, links, span_state],
        );
        property.every(shrink::by_steps([script]), matches_reference)
    })
}

/// R6: a span from `SpanBuilder::new` records data and is returned by `end`, but is never exported.
pub fn span_without_a_tracer_is_recorded_but_not_exported(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = span_contents().prop_map(|(early, late)| {
        let mut script = span_script(early, late, end, &[attributes, events]);
        script[0] = build_alone(S);
        script.extend([build_alone(SPAN_B), start(SPAN_B), finish(SPAN_B), flush()]);
        script
    });
    property
        .cases(96)
        .forall(script, exports_only_tracer_spans)
        .and_then(|| {
            let script = [
                build_alone(S),
                with_parent(S, CTX_B),
                start(S),
                add_event(S, "paid".into()),
                end(S),
                span_name(S),
                events(S),
            ];
            property.every(shrink::never([&script]), matches_reference)
        })
}

/// Matches the reference, unless shrinking has turned a span into one of the tracer.
fn exports_only_tracer_spans(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut alone = BTreeMap::new();
    let mut owned = Vec::new();
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::build_alone { s }, _) => {
                alone.insert(*s, true);
            }
            (Step::build { s }, _) => {
                alone.insert(*s, false);
            }
            (Step::start { s }, _) if !alone.remove(s).unwrap_or_default() => owned.push(ex07_protocol::name(*s)),
            (Step::flush {}, Response::flush(names)) if names.iter().any(|name| !owned.contains(name)) => {
                return Err(Violation::new(
                    at,
                    "no span of `SpanBuilder::new` is exported",
                    format!("{names:?}"),
                ));
            }
            (Step::attributes { .. } | Step::events { .. }, seen)
                if owned.is_empty() && *seen != case.expected()[at] =>
            {
                return Err(Violation::wrong_value(
                    at,
                    format_args!("{}", Script::show(&case.expected()[at])),
                    format_args!("{}", Script::show(seen)),
                ));
            }
            _ => {}
        }
    }
    Ok(())
}

/// R6, R10: a span's timestamps are the times of `start`, of each event and of its end.
pub fn span_records_start_event_and_end_times(property: &mut PropertyRunner<Script>) -> Verdict {
    let right = Times {
        ended: true,
        present: true,
        started: true,
        lasting: true,
        punctual: true,
    };
    property.every(
        shrink::by_steps([vec![times(true), times(false)]]),
        |case: &Case<'_, Script>| {
            for (at, _, seen) in case.steps() {
                if let Response::times(times) = seen
                    && *times != right
                {
                    let (expected, actual) = wrong_time(times);
                    return Err(Violation::new(at, expected, actual));
                }
            }
            Ok(())
        },
    )
}

/// Returns the expected and actual outcome for the first wrong property.
fn wrong_time(times: &Times) -> (&'static str, &'static str) {
    if !times.ended {
        ("an ended span with an `end_time`", "no span, or no `end_time`")
    } else if !times.present {
        ("current times", "a time is off by over a minute")
    } else if !times.started {
        ("`start_time` is read in `start`", "it is earlier")
    } else if !times.punctual {
        ("`end_time` is read when the span ends", "it is later")
    } else {
        (
            "start, events and end are at least 1 ms apart, like the calls",
            "they are closer, or out of order",
        )
    }
}
