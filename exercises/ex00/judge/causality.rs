//! The critical checks: `compare` returns the true causal order, also after clocks are cloned,
//! encoded or put in events.
//!
//! Counters are never read, so a clock may count differently as long as the order is right.

use ex00_protocol::{Order, Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

use crate::judge::bytes::LARGE_COUNTERS;
use crate::judge::histories::{by_tick, by_timestamped_event, exchange, histories};
use crate::judge::large_histories::{
    burst_of_nodes, counter_outgrows_small_types, growing_histories, large_counter, nodes_outgrow_small_buffers,
};
use crate::judge::model::Model;
use crate::judge::scenarios::{Size, diverging, for_similar_names, order_cases};
use crate::judge::{EVENT_A, FIRST, MANY_NODES, NODES_PAST_U8, PAST_U16, PAYLOAD, SECOND, damage, predicates};

/// The number of scripts that a check takes from a generator of long scripts.
const FEW_CASES: u32 = 6;

/// Counters that exceed an `i32` and a `u32`, and a counter whose successor an `f64` cannot hold.
/// None is the maximum of a type, whose successor the statement leaves open.
const COUNTERS_PAST_SMALLER_TYPES: [u64; 3] = [(1 << 31) + 1, 1 << 32, 1 << 53];

/// Lengths of names at the limits of a length prefix of 7 or 8 bits, and beyond a prefix of 16
/// bits.
const LONG_NAME_LENGTHS: [usize; 3] = [127, 255, 66_000];

/// R8, R3: `compare` orders two timestamps exactly when a chain of events and messages joins them.
pub fn compare_follows_the_causal_history(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = [compare(FIRST, SECOND), compare(SECOND, FIRST)];
    let stops_after_1024_nodes = diverging(Size::with_nodes(MANY_NODES), "n0", "n999", &queries);
    let confuses_names = for_similar_names(|name, similar| exchange(name, similar, clone_to));

    let mut mistakes = order_cases(&queries);
    mistakes.push(stops_after_1024_nodes);
    mistakes.extend(confuses_names);
    mistakes.push(counter_outgrows_small_types(clone_to));
    mistakes.push(nodes_outgrow_small_buffers(clone_to));

    let verdict = tolerating_refused_names(property, |property| {
        property
            .cases(96)
            .forall(histories(by_tick, clone_to), is_causal_with_rule)
            .and_then(|| property.every(mistakes, is_causal_with_rule))
            .and_then(|| {
                property
                    .cases(FEW_CASES)
                    .forall(growing_histories(clone_to), is_causal_with_rule)
            })
    });
    verdict.and_then(|| property.burst(&burst_of_nodes(clone_to), is_causal_with_rule))
}

/// R5: a clock that was encoded and decoded keeps its place in the causal order.
pub fn encoding_preserves_the_causal_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let confuses_names = for_similar_names(|name, similar| exchange(name, similar, transport));
    let truncates_counters = boundary_values(LARGE_COUNTERS)
        .into_iter()
        .map(transport_large)
        .collect();
    let truncates_names = LONG_NAME_LENGTHS.map(exchange_with_long_names);

    let mut mistakes = confuses_names;
    mistakes.push(counter_outgrows_small_types(transport));
    mistakes.push(nodes_outgrow_small_buffers(transport));
    mistakes.push(truncates_counters);

    let large_counters = vec(LARGE_COUNTERS.prop_map(transport_large), 1..4);
    let large_clocks = prop_oneof![growing_histories(transport), large_counters];

    let verdict = tolerating_refused_names(property, |property| {
        property
            .cases(32)
            .forall(histories(by_tick, transport), is_causal)
            .and_then(|| property.every(mistakes, is_causal))
            .and_then(|| property.cases(FEW_CASES).forall(large_clocks, is_causal))
    });
    let verdict = verdict
        // `to_bytes` can refuse a name that its format cannot hold only by a panic.
        .and_then(|| property.every_unless_panic(truncates_names, is_causal))
        .and_then(|| property.burst(&burst_of_nodes(transport), is_causal));

    let round_trip = [tick(FIRST, "A".into()), transport(FIRST, SECOND)];
    let progress = Progress::new(&round_trip, "its own bytes are refused", |response| {
        *response == Response::transport(Ok(()))
    });
    property.require_progress(verdict, progress)
}

/// Returns an [`exchange`] through bytes, between nodes whose names have `length` and `length + 1`
/// bytes.
fn exchange_with_long_names(length: usize) -> Vec<Step> {
    let name = "x".repeat(length);
    let longer_name = "x".repeat(length + 1);

    exchange(&name, &longer_name, transport)
}

/// R5: `from_bytes` never panics, and never reads truncated or meaningless bytes as another clock.
pub fn damaged_bytes_never_give_another_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property
        .cases(64)
        .forall(damage::truncations(), damage::gives_no_other_clock)
        .and_then(|| property.every(damage::mistakes(), damage::gives_no_other_clock))
        .and_then(|| {
            property
                .cases(FEW_CASES)
                .forall(damage::corruptions(), damage::gives_no_other_clock)
        });

    let one_tick = [tick(FIRST, "A".into()), compare(SECOND, FIRST)];
    let progress = Progress::new(&one_tick, "a tick changes nothing", |response| {
        *response == Response::compare(Order::Before)
    });
    property.require_progress(verdict, progress)
}

/// R6: the timestamps of events, also after `serde_json`, compare as their causal history says.
pub fn event_stamps_follow_the_causal_history(property: &mut PropertyRunner<Script>) -> Verdict {
    let confuses_names = for_similar_names(concurrent_events);
    let loses_nodes = event_in_large_clock(Size::with_nodes(NODES_PAST_U8));
    let counts_in_16_bits = event_in_large_clock(Size::with_ticks(PAST_U16));
    let counts_in_a_smaller_type = COUNTERS_PAST_SMALLER_TYPES.map(large_counter);
    let prunes_nodes = event_in_large_clock(Size::with_nodes(BURST));

    let mut mistakes = confuses_names;
    mistakes.extend([loses_nodes, counts_in_16_bits]);

    let verdict = tolerating_refused_names(property, |property| {
        property
            .cases(32)
            .forall(histories(by_timestamped_event, clone_to), is_causal)
            .and_then(|| property.every(mistakes, is_causal))
    });
    verdict
        .and_then(|| property.every_unless_panic(counts_in_a_smaller_type, is_causal))
        .and_then(|| property.burst(&prunes_nodes, is_causal))
}

/// Returns a script in which two nodes each create an event, and their clocks are then compared.
fn concurrent_events(first_node: &str, second_node: &str) -> Vec<Step> {
    let mut script = by_timestamped_event(FIRST, first_node);
    script.extend(by_timestamped_event(SECOND, second_node));
    script.push(compare(FIRST, SECOND));
    script
}

/// Returns a script that builds a clock of the given `size`, and creates an event with that clock.
fn event_in_large_clock(size: Size) -> Vec<Step> {
    let mut script = vec![size.add_to(FIRST)];
    script.extend(by_timestamped_event(FIRST, "n0"));
    script
}

/// R3, R6: `happened_before`, `is_concurrent_with` and `caused`, if they are written, never hide a
/// conflict or reverse an order.
pub fn order_predicates_never_hide_concurrency(property: &mut PropertyRunner<Script>) -> Verdict {
    let can_merge_and_encode = property.returns(&exchange("A", "B", transport));

    tolerating_refused_names(property, |property| {
        let verdict = property
            .cases(32)
            .forall(predicates::after_ticks(), predicates::hide_no_conflict)
            .and_then(|| property.every(predicates::on_order_cases(), predicates::hide_no_conflict));

        // Other checks report a `merge` or an encoding that is missing.
        if !can_merge_and_encode {
            return verdict;
        }
        verdict.and_then(|| {
            property
                .cases(12)
                .forall(predicates::after_histories(), predicates::hide_no_conflict)
        })
    })
}

/// Helper: runs `check`. If the empty name panics although ordinary names work, the scripts that
/// panic are skipped: refusing a name gives no wrong order.
fn tolerating_refused_names(
    property: &mut PropertyRunner<Script>,
    check: impl FnOnce(&mut PropertyRunner<Script>) -> Verdict,
) -> Verdict {
    let ordinary_names_work = property.returns(&use_name_everywhere("A"));

    if ordinary_names_work {
        property.tolerating_panics(&[use_name_everywhere("")], check)
    } else {
        check(property)
    }
}

/// Returns a script in which the node `name` ticks, receives, is encoded and creates an event.
fn use_name_everywhere(name: &str) -> Vec<Step> {
    let mut script = exchange(name, "B", transport);
    script.push(stamp(EVENT_A, FIRST, name.into(), PAYLOAD));
    script
}

/// Requires each comparison to give the true order, for as long as the model can decide the order.
fn is_causal(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();

    for (at, step, response) in case.steps() {
        model.record(step, response);
        if !model.is_decided() {
            break;
        }

        match (step, response) {
            (Step::compare { clock, other }, Response::compare(actual)) => {
                let expected = model.clock_order(*clock, *other);
                // Calling equal clocks concurrent only costs a needless merge.
                let is_cautious = expected == Order::Equal && *actual == Order::Concurrent;
                ensure!(
                    *actual == expected || is_cautious,
                    Violation::wrong_value(at, expected, actual)
                );
            }
            (_, Response::transport_large(Some([with_itself, with_copy]))) => {
                ensure!(
                    with_copy == with_itself,
                    Violation::new(at, "a copy that compares like the original", format!("{with_copy:?}"))
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// Like [`is_causal`], but names the broken requirement: R8 if the script has a message, or else
/// R3.
fn is_causal_with_rule(case: &Case<'_, Script>) -> Result<(), Violation> {
    let has_merge = case.steps().any(|(_, step, _)| matches!(step, Step::merge { .. }));
    let rule = if has_merge {
        "R8: a timestamp precedes another exactly when a chain of events and messages leads to it."
    } else {
        "R3: `compare` considers every counter of both clocks."
    };

    is_causal(case).map_err(|violation| violation.rule(rule))
}
