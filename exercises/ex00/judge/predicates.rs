//! Scripts that ask `happened_before`, `is_concurrent_with` and `caused`, and their safety
//! property. A submission may lack any of these predicates.

use ex00_protocol::{Order, Response, Script, Slot, Step, steps::*};
use judge::{Case, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{SCRIPT_LENGTH, any_clock, any_node, any_tick};
use crate::judge::histories::{by_tick, histories};
use crate::judge::model::Model;
use crate::judge::scenarios::order_cases;
use crate::judge::{EVENT_A, EVENT_B, FIRST, PAYLOAD, SECOND};

const CLOCK_RULE: &str = "R3: `happened_before` and `is_concurrent_with` agree with the order of the clocks.";
const EVENT_RULE: &str = "R6: an event causes another only if its timestamp precedes the other's.";

/// Returns steps that ask all three predicates about the clocks `left` and `right`. For `caused`,
/// each clock is put in an event with the given origin.
fn ask_predicates(left: Slot, right: Slot, left_origin: &str, right_origin: &str) -> Vec<Step> {
    vec![
        try_happened_before(left, right),
        try_is_concurrent_with(left, right),
        assemble(EVENT_A, left, left_origin.into(), PAYLOAD),
        assemble(EVENT_B, right, right_origin.into(), PAYLOAD),
        try_caused(EVENT_A, EVENT_B),
    ]
}

/// Generates scripts that ask the predicates about clocks that only ticked.
pub fn after_ticks() -> impl Strategy<Value = Vec<Step>> {
    let one_tick = any_tick().prop_map(|step| vec![step]);
    let questions = (any_clock(), any_clock(), any_node(), any_node())
        .prop_map(|(left, right, left_origin, right_origin)| ask_predicates(left, right, &left_origin, &right_origin));
    let operation = prop_oneof![3 => one_tick, 1 => questions];

    vec(operation, SCRIPT_LENGTH).prop_map(|operations| operations.concat())
}

/// Generates scripts that ask the predicates about clocks that were merged and decoded.
pub fn after_histories() -> impl Strategy<Value = Vec<Step>> {
    histories(by_tick, transport).prop_map(ask_after_each_comparison)
}

/// Returns `history` with the predicates asked after each `compare`, about the same two clocks.
fn ask_after_each_comparison(history: Vec<Step>) -> Vec<Step> {
    let mut script = Vec::new();
    for step in history {
        script.push(step.clone());
        if let Step::compare { clock, other } = step {
            script.extend(ask_predicates(clock, other, "A", "B"));
        }
    }
    script
}

/// Returns scripts that ask the predicates about the [`order_cases`], in both directions.
pub fn on_order_cases() -> Vec<Vec<Step>> {
    let with_one_origin = ask_predicates(FIRST, SECOND, "A", "A");
    let with_two_origins = ask_predicates(SECOND, FIRST, "A", "B");

    order_cases(&[with_one_origin, with_two_origins].concat())
}

/// Rejects only the answers that would let a caller discard a write that the caller must keep.
pub fn hide_no_conflict(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();

    for (at, step, response) in case.steps() {
        model.record(step, response);
        if !model.is_decided() {
            break;
        }

        match (step, response) {
            (Step::compare { clock, other }, Response::compare(order)) => {
                // Other checks report a clock that is wrong already.
                let is_clock_wrong = *order != model.clock_order(*clock, *other);
                if is_clock_wrong {
                    break;
                }
            }
            (Step::try_happened_before { clock, other }, Response::try_happened_before(Some(true))) => {
                check_claim_to_precede(at, model.clock_order(*clock, *other), CLOCK_RULE)?;
            }
            (Step::try_caused { event, other }, Response::try_caused(Some(true))) => {
                check_claim_to_precede(at, model.event_order(*event, *other), EVENT_RULE)?;
            }
            (Step::try_is_concurrent_with { clock, other }, Response::try_is_concurrent_with(Some(false))) => {
                check_denial_of_conflict(at, model.clock_order(*clock, *other))?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// Checks the answer of step `at` that one clock precedes another. The answer breaks `rule` if it
/// hides a conflict or reverses the `true_order`. For equal clocks, the answer loses no write.
fn check_claim_to_precede(at: usize, true_order: Order, rule: &'static str) -> Result<(), Violation> {
    if matches!(true_order, Order::Before | Order::Equal) {
        return Ok(());
    }

    let expected = format!("false, because the order is {true_order:?}");
    Err(Violation::new(at, expected, true).rule(rule))
}

/// Checks the answer of step `at` that two clocks are not concurrent.
fn check_denial_of_conflict(at: usize, true_order: Order) -> Result<(), Violation> {
    if true_order != Order::Concurrent {
        return Ok(());
    }

    Err(Violation::new(at, "true, because the order is Concurrent", false).rule(CLOCK_RULE))
}
