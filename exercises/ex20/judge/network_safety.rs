//! The critical check of the network. It judges only messages whose fate is certain.

use crate::judge::network_model::{CERTAIN_LOSS, CERTAIN_PARTITION, DRAWS, NO_FAULTS, Rates, lossless, observations};
use ex20_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};

/// The rates with which no message may arrive.
const BLOCKING_RATES: [Rates; 5] = [
    CERTAIN_LOSS,
    CERTAIN_PARTITION,
    Rates::new(1.0, 0.5),
    Rates::new(0.5, 1.0),
    Rates::new(1.0, 1.0),
];

/// A latency that exceeds any usual timeout. A submission that blocks its thread for so long
/// reaches a limit, so only a burst may have this latency.
const LONG_LATENCY_MS: u64 = 70_000;
/// The longest latency of the other scripts.
const MAX_LATENCY_MS: u64 = 20;

/// R4: `send_message` delivers nothing if a rate is 1, and everything if both rates are 0.
pub fn failure_rate_of_one_delivers_no_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = vec(round(), 2..6).prop_map(|rounds| rounds.concat());
    let slow_message_times_out = [lossless(LONG_LATENCY_MS, LONG_LATENCY_MS + 1), traffic(1)];

    property
        .cases(24)
        .forall(generated, follows_certain_rates)
        .and_then(|| property.every(rare_message_escapes(), follows_certain_rates))
        .and_then(|| property.every(without_latency(), follows_certain_rates))
        .and_then(|| property.burst(&slow_message_times_out, follows_certain_rates))
}

/// Generates new settings for the network, followed by a few messages.
fn round() -> impl Strategy<Value = Vec<Step>> {
    let rates = prop_oneof![
        3 => Just(NO_FAULTS),
        3 => select(&BLOCKING_RATES),
        1 => Just(Rates::new(0.5, 0.5)),
    ];
    let sending = (1..6_u16).prop_map(traffic);

    (rates, 0..3_u64, 0..4_u64, sending)
        .prop_map(|(rates, min_ms, width_ms, sending)| vec![rates.with_latency(min_ms, min_ms + width_ms), sending])
}

/// Returns scripts that send many messages while their loss is certain, between phases without
/// faults.
fn rare_message_escapes() -> Vec<Vec<Step>> {
    let without_faults = vec![lossless(1, MAX_LATENCY_MS), traffic(2)];

    let mut scripts = Vec::new();
    for min_ms in [0, MAX_LATENCY_MS - 1] {
        for rates in BLOCKING_RATES {
            let blocked = vec![rates.with_latency(min_ms, MAX_LATENCY_MS), traffic(300)];
            scripts.push([without_faults.clone(), blocked, without_faults.clone()].concat());
        }
    }
    scripts
}

/// Returns scripts without latency, for which a shortcut may skip the draws.
fn without_latency() -> [Vec<Step>; 3] {
    [NO_FAULTS, CERTAIN_LOSS, CERTAIN_PARTITION].map(|rates| vec![rates.without_latency(), traffic(DRAWS)])
}

/// Checks that no message arrives while its loss is certain, and that none is lost while both rates
/// are 0.
fn follows_certain_rates(case: &Case<'_, Script>) -> Result<(), Violation> {
    for seen in observations(case) {
        let Response::traffic(tally) = seen.response else {
            continue;
        };
        let arrived = tally.arrived + tally.changed;
        let failed = tally.lost + tally.partitioned + tally.other;

        let expected = match seen.network.rates.arrival() {
            0.0 if arrived > 0 => "no message arrives",
            1.0 if failed > 0 => "every message arrives, because both rates are 0",
            _ => continue,
        };
        let actual = format!("{arrived} of {} arrived", arrived + failed);
        return Err(Violation::new(seen.at, expected, actual));
    }
    Ok(())
}
