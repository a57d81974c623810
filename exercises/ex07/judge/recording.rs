//! Checks of the attributes, events, kind and links of spans.
//!
//! A dropped span is read from the exporter, and an ended span from the result of `end`.

use std::collections::BTreeSet;

use ex07_protocol::{Attributes, FixedContext, KEYS, Kind, LONG_NAME, Script, Slot, Step, Value, steps::*};
use judge::generators::long_lengths;
use judge::{PropertyRunner, Verdict, assuming, matches_reference, shrink};
use proptest::collection::{btree_map, vec};
use proptest::{option, prelude::*, sample::select};

use crate::judge::generators::{UNSAMPLED, any_context, long_text, one_of};
use crate::judge::histories::StepOn;
use crate::judge::{CTX_A, CTX_B, CTX_C, MANY, SPAN_A, SPAN_B};

/// The calls on the span [`SPAN_A`].
#[derive(Debug, Clone, Default)]
pub struct Calls {
    before_start: Vec<Step>,
    after_start: Vec<Step>,
}

impl Calls {
    /// Returns calls that are all made on the builder.
    fn on_builder(before_start: Vec<Step>) -> Self {
        Self {
            before_start,
            ..Self::default()
        }
    }

    /// Returns calls that are all made on the active span.
    pub fn on_span(after_start: Vec<Step>) -> Self {
        Self {
            after_start,
            ..Self::default()
        }
    }

    /// Returns a script that creates a builder with `builder`, makes the calls, ends the span with
    /// `ending`, and reads the span with `queries`.
    fn script(self, builder: StepOn, ending: StepOn, queries: &[StepOn]) -> Vec<Step> {
        let mut script = vec![builder(SPAN_A)];
        script.extend(self.before_start);
        script.push(start(SPAN_A));
        script.extend(self.after_start);
        script.push(ending(SPAN_A));

        for query in queries {
            script.push(query(SPAN_A));
        }
        script
    }

    /// Returns a script that makes the calls, drops the span and reads the exported span with `query`.
    pub fn then_export(self, query: StepOn) -> Vec<Step> {
        self.script(build, drop_span, &[query])
    }
}

/// Generates an attribute value of any type.
fn value() -> impl Strategy<Value = Value> {
    prop_oneof![
        3 => one_of(&["", "café", "a \"b\"\n"]).prop_map(Value::String),
        2 => prop_oneof![Just(0), Just(i64::MIN), any::<i64>()].prop_map(Value::Int),
        2 => (-1000..1000_i32).prop_map(|tenths| Value::Float(f64::from(tenths) / 10.0)),
        2 => any::<bool>().prop_map(Value::Bool),
        1 => vec(one_of(&["a", "b", ""]), 0..3).prop_map(Value::StringArray),
        1 => vec(any::<i64>(), 0..3).prop_map(Value::IntArray),
    ]
}

/// Generates a call of `setter`, which is `with_attribute` or `set_attribute`.
fn attribute(setter: fn(Slot, String, Value) -> Step) -> impl Strategy<Value = Step> {
    (one_of(&KEYS), value()).prop_map(move |(key, value)| setter(SPAN_A, key, value))
}

/// Generates a call that adds an event, with or without attributes.
fn event() -> impl Strategy<Value = Step> {
    let name = || one_of(&["paid", "sent", ""]);
    let attributes = btree_map(one_of(&KEYS), value(), 0..4);

    prop_oneof![
        name().prop_map(|name| add_event(SPAN_A, name)),
        (name(), attributes).prop_map(|(name, attributes)| add_event_with(SPAN_A, name, attributes)),
    ]
}

/// Generates attributes before the start of a span, and attributes and events after the start.
fn mixed_calls() -> impl Strategy<Value = Calls> {
    let before_start = vec(attribute(with_attribute), 0..3);
    let after_start = vec(prop_oneof![event(), attribute(set_attribute)], 0..5);
    (before_start, after_start).prop_map(|(before_start, after_start)| Calls {
        before_start,
        after_start,
    })
}

/// Returns many attributes, including long keys, texts and arrays.
fn large_attributes() -> Attributes {
    let mut attributes = Attributes::new();
    for number in 0..MANY {
        attributes.insert(format!("key-{number}"), Value::Int(number.into()));
    }

    let large_values = [
        Value::String(long_text()),
        Value::IntArray((0..MANY.into()).rev().collect()),
        Value::StringArray(vec!["a".into(); MANY.into()]),
        Value::Float(f64::INFINITY),
    ];
    for (number, value) in large_values.into_iter().enumerate() {
        let long_key = format!("key-{number:0300}");
        attributes.insert(long_key, value);
    }
    attributes
}

/// Returns a call of `setter` for each of the [`large_attributes`].
fn set_large_attributes(setter: fn(Slot, String, Value) -> Step) -> Vec<Step> {
    large_attributes()
        .into_iter()
        .map(|(key, value)| setter(SPAN_A, key, value))
        .collect()
}

/// R6: a span keeps attributes of every type, set before or after it starts. The last value of a
/// key wins.
pub fn span_records_its_attributes(property: &mut PropertyRunner<Script>) -> Verdict {
    let calls = (
        vec(attribute(with_attribute), 0..5),
        vec(attribute(set_attribute), 0..5),
    );
    let scripts = calls.prop_map(|(before_start, after_start)| {
        Calls {
            before_start,
            after_start,
        }
        .then_export(attributes)
    });

    let builder_limits_attributes = Calls::on_builder(set_large_attributes(with_attribute)).then_export(attributes);
    let span_limits_attributes = Calls::on_span(set_large_attributes(set_attribute)).then_export(attributes);
    let fixed = shrink::never([builder_limits_attributes, span_limits_attributes]);

    property
        .cases(128)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}

/// Returns a script that adds `count` events to a span, and reads them.
fn record_many_events(count: usize) -> Vec<Step> {
    let additions = (0..count).map(|number| add_event(SPAN_A, number.to_string()));
    Calls::on_span(additions.collect()).then_export(events)
}

/// R6: events are kept in order, each with its attributes.
pub fn span_records_its_events_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(event(), 0..7).prop_map(|additions| Calls::on_span(additions).then_export(events));

    let number_of_events_is_limited = long_lengths(1025).map(record_many_events);
    let large_event = add_event_with(SPAN_A, long_text(), large_attributes());
    let large_event_is_truncated = Calls::on_span(vec![large_event]).then_export(events);

    property
        .cases(128)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(number_of_events_is_limited, matches_reference))
        .and_then(|| property.every(shrink::never([large_event_is_truncated]), matches_reference))
}

/// R6: a span has the kind given to its builder, and `Internal` by default.
pub fn span_records_its_kind(property: &mut PropertyRunner<Script>) -> Verdict {
    let kinds = vec![
        Kind::Internal,
        Kind::Server,
        Kind::Client,
        Kind::Producer,
        Kind::Consumer,
    ];
    let setting = select(kinds).prop_map(|kind| with_kind(SPAN_A, kind));
    let scripts = option::of(setting).prop_map(|setting| Calls::on_builder(Vec::from_iter(setting)).then_export(kind));

    // The exported span is found by its name.
    let long_name_is_truncated = vec![
        build_under(LONG_NAME, CTX_A),
        start(LONG_NAME),
        drop_span(LONG_NAME),
        kind(LONG_NAME),
    ];

    property
        .cases(48)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(shrink::by_steps([long_name_is_truncated]), matches_reference))
}

/// Returns a script that links a span to each of `targets`, and reads the links.
fn record_links(targets: Vec<FixedContext>) -> Vec<Step> {
    let mut calls = Vec::new();
    for (context, fields) in (CTX_B..).zip(targets) {
        calls.extend([set_context(context, fields), with_link(SPAN_A, context)]);
    }
    Calls::on_builder(calls).then_export(links)
}

/// R6: links are kept in order.
pub fn span_records_its_links_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(any_context(), 0..5).prop_map(record_links);

    // Links may repeat, share a trace or name the parent.
    let parent = FixedContext {
        sampled: true,
        ..UNSAMPLED
    };
    let sibling = FixedContext {
        span: parent.span + 1,
        ..parent
    };
    let related_links = vec![
        set_context(CTX_B, parent),
        set_context(CTX_C, sibling),
        set_state(CTX_C, "a=1".into()),
        with_link(SPAN_A, CTX_B),
        with_parent(SPAN_A, CTX_B),
        with_link(SPAN_A, CTX_B),
        with_link(SPAN_A, CTX_C),
    ];
    let related_links_are_merged = Calls::on_builder(related_links).then_export(links);

    let many_contexts = (0..=Slot::MAX).cycle().take(MANY.into());
    let many_links = many_contexts.map(|context| with_link(SPAN_A, context)).collect();
    let number_of_links_is_limited = Calls::on_builder(many_links).then_export(links);

    property.cases(96).forall(scripts, matches_reference).and_then(|| {
        property.every(
            [related_links_are_merged, number_of_links_is_limited],
            matches_reference,
        )
    })
}

/// R6, R10: `end` returns the span with all that was recorded.
pub fn end_returns_what_was_recorded(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = mixed_calls().prop_map(|calls| calls.script(build, end, &[attributes, events, kind, status]));

    let all_settings = Calls {
        before_start: vec![
            with_kind(SPAN_A, Kind::Server),
            with_attribute(SPAN_A, "user".into(), Value::Int(1)),
            with_link(SPAN_A, CTX_B),
            with_parent(SPAN_A, CTX_C),
        ],
        after_start: vec![set_error(SPAN_A, "no".into())],
    };
    let end_omits_a_field = all_settings.script(build, end, &[attributes, kind, status, links, span_state]);

    property
        .cases(96)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(shrink::by_steps([end_omits_a_field]), matches_reference))
}

/// R6: a span from `SpanBuilder::new` records data and is returned by `end`, but is never exported.
pub fn span_without_a_tracer_is_recorded_but_not_exported(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = mixed_calls().prop_map(|calls| {
        let mut script = calls.script(build_alone, end, &[attributes, events]);
        script.extend([build_alone(SPAN_B), start(SPAN_B), drop_span(SPAN_B), flush()]);
        script
    });

    let child_with_event = Calls {
        before_start: vec![with_parent(SPAN_A, CTX_B)],
        after_start: vec![add_event(SPAN_A, "paid".into())],
    };
    let child_records_nothing = child_with_event.script(build_alone, end, &[span_name, events]);

    property
        .cases(96)
        .forall(scripts, assuming(starts_no_span_of_the_tracer, matches_reference))
        .and_then(|| property.every(shrink::never([child_records_nothing]), matches_reference))
}

/// Returns whether each `start` has a builder without a tracer. Shrinking may remove such a
/// builder, and `end` may then export the span.
fn starts_no_span_of_the_tracer(script: &[&Step]) -> bool {
    let mut builders_without_tracer = BTreeSet::new();
    for step in script {
        match step {
            Step::build_alone { span } => {
                builders_without_tracer.insert(span);
            }
            Step::start { span } if !builders_without_tracer.remove(span) => return false,
            _ => {}
        }
    }
    true
}
