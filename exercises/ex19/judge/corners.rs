//! Checks of spans, headers and exports with unusual texts, flags and sizes. The critical checks share
//! only the helpers with boundary IDs, depths and repeated entries.

use crate::judge::contexts::is_sampled;
use crate::judge::generators::{SAMPLED, UNSAMPLED, any_texts, first_slot, main_slot};
use crate::judge::header_cases::{example, members};
use crate::judge::lineages::{keeps_trace_and_parent, matches_in_stack_order};
use crate::judge::{FEW, MANY};
use ex19_protocol::Exporter::{Failing, FailingAfterReading, Working};
use ex19_protocol::{CALLER_SPAN, CALLER_TRACE, Context, Script, Slot, Status, Step, steps::*};
use judge::generators::{boundary_values, sizes};
use judge::{PropertyRunner, Verdict, matches_reference, shrink};

const SPAN: Slot = main_slot(0);
const CHILD: Slot = main_slot(1);

/// The slot of spans that are created only to show which span is current.
const PROBE: Slot = first_slot(999);

/// More spans than a queue of 2,048 holds.
const PAST_A_QUEUE: u16 = 2100;

/// The most members of a valid `tracestate`.
const MAX_MEMBERS: usize = 32;

/// The length of the longest key or value of a valid `tracestate`.
const LONGEST_MEMBER_PART: usize = 256;

/// R2, R4: a span keeps any texts and any number of attributes and events, and `root_span` searches
/// any number of spans.
pub fn spans_keep_unusual_and_many_contents(property: &mut PropertyRunner<Script>) -> Verdict {
    // Each text comes alone first, so that its failure shows no other text.
    let mut text_is_changed: Vec<Vec<Step>> = any_texts().into_iter().map(|text| fill(vec![text])).collect();
    text_is_changed.push(fill(any_texts()));

    let messages = any_texts().into_iter().chain([String::new()]);
    let message_is_changed = messages.map(|message| {
        vec![
            new_span(SPAN),
            set_status(SPAN, Status::Error(message)),
            end(SPAN),
            status_of(SPAN),
        ]
    });

    let entries_are_dropped = |count: u16| fill((0..count).map(|number| number.to_string()).collect());
    let search_stops_early = |count| vec![root(count, Some(0)), root(count, Some(count - 1))];

    property
        .corners(|property| {
            property
                .every(text_is_changed, matches_reference)
                .and_then(|| property.every(message_is_changed, matches_reference))
        })
        .and_then(|| property.sizes(MANY, entries_are_dropped, matches_reference))
        .and_then(|| property.sizes(MANY, search_stops_early, matches_reference))
}

/// Returns a script that gives a span an event and an attribute for each of `texts`, replaces some
/// values, and reads the span after its end.
fn fill(texts: Vec<String>) -> Vec<Step> {
    let mut script = vec![new_span(SPAN)];
    for text in &texts {
        script.extend([
            add_event(SPAN, text.clone()),
            set_attribute(SPAN, text.clone(), text.clone()),
        ]);
    }
    script.push(attributes(SPAN));

    for key in texts.into_iter().step_by(16) {
        script.push(set_attribute(SPAN, key, String::new()));
    }
    script.extend([end(SPAN), attributes(SPAN), events(SPAN)]);
    script
}

/// Returns contexts with boundary values as the span ID, and in one or both halves of the trace ID.
fn boundary_contexts() -> Vec<Context> {
    let mut contexts = Vec::new();
    for id in boundary_values(1..=u64::MAX) {
        for (high, low) in [(0, id), (id, 0), (id, id)] {
            contexts.push(Context {
                trace: format!("{high:016x}{low:016x}"),
                span: format!("{id:016x}"),
                sampled: id % 2 == 1,
                state: Vec::new(),
            });
        }
    }
    contexts
}

/// R3, R5: each way to create a span keeps any name and any parent, also in a long chain.
pub fn spans_keep_unusual_names_and_parents(property: &mut PropertyRunner<Script>) -> Verdict {
    let name_is_changed = any_texts().into_iter().map(|name| {
        let mut script = vec![use_name(name)];
        for creation in [
            new_span(CHILD),
            open(CHILD),
            start(0, CHILD),
            receive(0, CHILD, SAMPLED),
            open_under(CHILD, CHILD),
        ] {
            script.extend([creation, name_of(CHILD)]);
        }
        script
    });

    property
        .corners(|property| property.every(name_is_changed, matches_reference))
        .and_then(|| unusual_parents_are_kept(property))
}

/// Helper: checks parents with boundary IDs or with their child's name, and long chains of parents.
pub fn unusual_parents_are_kept(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut boundary_parent_is_changed = Vec::new();
    for context in boundary_contexts() {
        let Context { trace, span, .. } = context.clone();
        boundary_parent_is_changed.push(origin_of_new_span("child".into(), trace, Some(span)));
        boundary_parent_is_changed.push(receive_context(context));
    }

    let chain_is_cut = |length| {
        let mut script = vec![use_name("work".into()), open(main_slot(0))];
        script.extend((0..length).map(|parent| open_under(main_slot(parent + 1), main_slot(parent))));
        script.extend([length / 2, length].map(main_slot).map(lineage));
        script
    };

    property
        .corners(|property| property.every([boundary_parent_is_changed], keeps_trace_and_parent))
        .and_then(|| property.sizes(FEW, chain_is_cut, matches_reference))
}

/// Returns the steps that show which span is current.
fn probe() -> [Step; 2] {
    [open(PROBE), lineage(PROBE)]
}

/// Returns a script that enters `depth` nested spans of one name, and leaves them in this `order`.
fn nest_and_leave(depth: u16, order: impl Iterator<Item = u16>) -> Vec<Step> {
    let mut script = vec![use_name("work".into())];
    for slot in (0..depth).map(first_slot) {
        script.extend([open(slot), enter(slot)]);
    }
    script.extend(probe());

    for number in order {
        script.push(leave(first_slot(number)));

        // A limit on the depth shows at one of the two ends.
        if number < 2 || number + 2 >= depth {
            script.extend(probe());
        }
    }
    script
}

/// Returns a script that enters a span, another span and the first span again, and then drops these
/// three guards in this `order`.
fn enter_twice(order: [u16; 3]) -> Vec<Step> {
    let [outer, inner, again] = [0, 1, 2].map(first_slot);

    let mut script = vec![
        open(outer),
        open(inner),
        enter(outer),
        enter(inner),
        enter_with(outer, again),
    ];
    script.extend(probe());
    for guard in order.map(first_slot) {
        script.push(leave(guard));
        script.extend(probe());
    }
    script
}

/// Returns `script`, and then drops the guard of the slot `guard` between two probes.
fn then_leave(mut script: Vec<Step>, guard: Slot) -> Vec<Step> {
    script.extend(probe());
    script.push(leave(guard));
    script.extend(probe());
    script
}

/// R12: the current span is right with deep nesting, and with a span that is unsampled, is entered
/// twice or ends while it is entered.
pub fn current_span_handles_deep_and_repeated_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let [span, guard] = [0, 1].map(first_slot);
    let unusual_span_is_not_current = [
        then_leave(vec![open(span), enter_with(span, guard), end(span)], guard),
        then_leave(vec![receive(0, span, UNSAMPLED), enter(span)], span),
    ];

    // A shorter script could drop the older of a span's two guards first, which is left open.
    let wrong_entry_is_removed = shrink::never([[1, 2, 0], [2, 0, 1]].map(enter_twice));
    let old_guard_is_missed = |depth| nest_and_leave(depth, 0..depth);

    unusual_nesting_in_stack_order(property)
        .and_then(|| property.corners(|property| property.every(unusual_span_is_not_current, matches_reference)))
        .and_then(|| property.corners(|property| property.every(wrong_entry_is_removed, matches_reference)))
        .and_then(|| property.sizes(65, old_guard_is_missed, matches_reference))
}

/// Helper: checks deep nesting, and a span with two guards.
pub fn unusual_nesting_in_stack_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let [span, guard] = [0, 1].map(first_slot);
    let second_entry_is_mishandled = [
        enter_twice([2, 1, 0]),
        then_leave(vec![open(span), enter(span), enter_with(span, guard)], guard),
    ];
    let stack_overflows = |depth| nest_and_leave(depth, (0..depth).rev());

    property
        .corners(|property| property.every(second_entry_is_mishandled, matches_in_stack_order))
        .and_then(|| property.sizes(FEW, stack_overflows, matches_in_stack_order))
}

/// Returns valid `tracestate` headers with many members, long members, and all allowed characters.
fn unusual_states() -> Vec<String> {
    let printable: String = (' '..='~').filter(|character| !",=".contains(*character)).collect();
    let mut lists = vec![
        format!("a={printable}"),
        "a0_-*/=1,0t@v1=2".to_owned(),
        "b=1 ,\t ab=2,,a=1".to_owned(),
    ];

    for count in sizes(MAX_MEMBERS) {
        let entries: Vec<String> = (0..count).rev().map(|number| format!("v{number}=1")).collect();
        lists.push(entries.join(","));
    }
    for length in sizes(LONGEST_MEMBER_PART) {
        let part = "x".repeat(length);
        lists.extend([format!("{part}=1"), format!("a={part},b={part},c={part},d={part}")]);
    }
    lists
}

/// Returns round trips with boundary IDs, and with headers already in place.
pub fn unusual_round_trips() -> Vec<Step> {
    let mut script: Vec<Step> = boundary_contexts().into_iter().map(round_trip).collect();
    script.push(replace_headers("foo=1,bar=2"));
    script
}

/// Returns the round trip of a context with this `tracestate`, in a carrier that has the headers of
/// another context.
fn replace_headers(tracestate: &str) -> Step {
    let context = Context {
        trace: CALLER_TRACE.replace('0', "1"),
        span: CALLER_SPAN.replace('0', "1"),
        sampled: false,
        state: members(tracestate),
    };
    round_trip_after_caller(SAMPLED, Some(context))
}

/// Returns the flags that have the sampled bit, with and without unknown bits.
fn sampled_flags() -> impl Iterator<Item = u8> {
    boundary_values(0..=u8::MAX)
        .into_iter()
        .filter(|flags| flags & SAMPLED != 0)
}

/// R7, R6, R8: a context survives boundary IDs, unknown flags, a long `tracestate`, and headers that
/// the carrier already has.
pub fn propagation_handles_unusual_contexts(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut script = unusual_round_trips();
    for flags in boundary_values(0..=u8::MAX) {
        script.push(round_trip_after_caller(flags, None));
    }
    for list in unusual_states() {
        script.push(replace_headers(&list));
        script.push(extract(Some(example("00")), Some(list)));
    }

    let mut unknown_flag_hides_the_decision = Vec::new();
    for flags in sampled_flags() {
        unknown_flag_hides_the_decision.extend([receive(0, SPAN, flags), inherited(SPAN)]);
        unknown_flag_hides_the_decision.extend([open_under(CHILD, SPAN), inherited(CHILD)]);
    }

    property.corners(|property| {
        property
            .every([script], matches_reference)
            .and_then(|| property.every([unknown_flag_hides_the_decision], is_sampled))
    })
}

/// R14: any number of exporters receive any number of sampled spans, whatever their names, flags and
/// attributes, and however often an exporter fails.
pub fn export_handles_many_and_unusual_spans(property: &mut PropertyRunner<Script>) -> Verdict {
    let export =
        |exporters, steps: Vec<Step>| [vec![provide(0, exporters)], steps, vec![exported_after_drop(0)]].concat();

    let mut unknown_flag_hides_the_span = Vec::new();
    for flags in sampled_flags() {
        unknown_flag_hides_the_span.extend([receive(0, SPAN, flags), end(SPAN)]);
    }

    let text_is_changed = any_texts().into_iter().map(|text| {
        vec![
            use_name(text.clone()),
            start(0, SPAN),
            add_event(SPAN, text.clone()),
            set_status(SPAN, Status::Error(text.clone())),
            set_attribute(SPAN, text.clone(), text),
            end(SPAN),
        ]
    });

    let mut scripts = vec![unknown_flag_hides_the_span];
    scripts.extend(text_is_changed);
    scripts.extend(sizes(65).into_iter().map(|size| vec![start_and_end_many(size - 1)]));
    let scripts = scripts.into_iter().map(|steps| export(vec![Working], steps));

    let queue_drops_spans = |count| export(vec![Working], vec![start_and_end_many(count)]);
    let failures_end_the_export = |count| {
        export(
            vec![Working, FailingAfterReading, Working],
            vec![start_and_end_many(count)],
        )
    };
    let exporters_are_dropped = |count| {
        let exporters = [Working, Failing].into_iter().cycle().take(count).collect();
        export(exporters, vec![start_and_end_many(2)])
    };
    let open_spans_or_attributes_are_dropped = |count| {
        let mut steps: Vec<Step> = (0..count).map(|number| start(0, main_slot(number))).collect();
        steps.extend((0..count).map(|key| set_attribute(SPAN, key.to_string(), "a".into())));
        steps.extend((0..count).map(main_slot).map(end));
        export(vec![Working], steps)
    };

    property
        .corners(|property| property.every(scripts, matches_reference))
        .and_then(|| property.sizes(33, exporters_are_dropped, matches_reference))
        .and_then(|| property.sizes(FEW, open_spans_or_attributes_are_dropped, matches_reference))
        .and_then(|| property.burst(17, 65, failures_end_the_export, matches_reference))
        .and_then(|| property.burst(FEW, PAST_A_QUEUE, queue_drops_spans, matches_reference))
}
