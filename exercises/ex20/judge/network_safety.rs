//! The critical check of the network. It judges only messages whose fate is certain.

use crate::judge::SLACK_MS;
use crate::judge::network_model::{
    CERTAIN_LOSS, CERTAIN_PARTITION, DRAWS, NO_FAULTS, Observation, Rates, lossless, observations,
};
use ex20_protocol::{Delivery, Response, Script, Step, steps::*};
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::schedule::Schedule;

/// The rates with which no message may arrive.
pub const BLOCKING_RATES: [Rates; 5] = [
    CERTAIN_LOSS,
    CERTAIN_PARTITION,
    Rates::new(1.0, 0.5),
    Rates::new(0.5, 1.0),
    Rates::new(1.0, 1.0),
];

/// A latency that exceeds any usual timeout. A submission that blocks its thread for so long
/// reaches a limit, so only a burst may have this latency.
pub const LONG_LATENCY_MS: u64 = 70_000;
/// The longest latency of the other scripts.
const MAX_LATENCY_MS: u64 = 20;
/// A deadline that is later than [`MAX_LATENCY_MS`].
const DISTANT_DEADLINE_MS: u64 = 1000;

/// R4: no message arrives if a loss or a partition is certain, and all arrive if both rates are 0.
pub fn failure_rate_of_one_delivers_no_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = vec(round(), 2..6).prop_map(|rounds| rounds.concat());
    let slow_message_times_out = [lossless(LONG_LATENCY_MS, LONG_LATENCY_MS + 1), traffic(1)];

    // A `RefCell` that stays borrowed during the latency makes concurrent messages panic.
    let concurrent_messages = [lossless(1, MAX_LATENCY_MS), four_together()];
    let verdict = property.tolerating_panics(&[concurrent_messages], |property| {
        property.cases(24).forall(generated, follows_certain_rates)
    });

    let verdict = verdict
        .and_then(|| property.every(rare_message_escapes(), follows_certain_rates))
        .and_then(|| property.every_unless_panic(scripts_that_may_panic(), follows_certain_rates))
        .and_then(|| property.burst(&slow_message_times_out, follows_certain_rates))
        .and_then(|| check_concurrent_messages_arrive(property));

    let without_faults = [lossless(1, MAX_LATENCY_MS), traffic(20)];
    let has_arrival = |response: &Response| matches!(response, Response::traffic(tally) if tally.arrived > 0);
    property.require_progress(
        verdict,
        Progress::new(&without_faults, "no message arrives", has_arrival),
    )
}

/// Generates new settings for the network, followed by a few messages. The bounds of the latency
/// are distinct and in order, because a panic on other bounds does no harm.
fn round() -> impl Strategy<Value = Vec<Step>> {
    let rates = prop_oneof![
        3 => Just(NO_FAULTS),
        3 => select(&BLOCKING_RATES),
        1 => Just(Rates::new(0.5, 0.5)),
    ];
    let sending = prop_oneof![(1..6_u16).prop_map(traffic), Just(four_together())];

    (rates, 0..3_u64, 1..4_u64, sending)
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

/// Returns scripts with equal or swapped bounds, or with `send_with_timeout`, which is not a core
/// operation.
fn scripts_that_may_panic() -> Vec<Vec<Step>> {
    let rare_message_is_lost = vec![NO_FAULTS.without_latency(), traffic(DRAWS)];
    let timely_message_times_out = vec![lossless(1, MAX_LATENCY_MS), send_within(DISTANT_DEADLINE_MS)];
    let timeout_blocks_the_network = vec![lossless(10, MAX_LATENCY_MS), send_within(1), traffic(2)];
    let mut scripts = vec![
        rare_message_is_lost,
        timely_message_times_out,
        timeout_blocks_the_network,
    ];

    // Some path skips the draws: for no latency, for swapped bounds, or for a deadline.
    for rates in [CERTAIN_LOSS, CERTAIN_PARTITION] {
        for (min_ms, max_ms) in [(0, 0), (1, MAX_LATENCY_MS), (MAX_LATENCY_MS, 1)] {
            for sending in [traffic(20), traffic_with_timeout(20), send_within(DISTANT_DEADLINE_MS)] {
                scripts.push(vec![rates.with_latency(min_ms, max_ms), sending]);
            }
        }
    }
    scripts
}

/// Helper: checks that no message is lost because others are under way. A simulator that tasks and
/// threads cannot share passes.
fn check_concurrent_messages_arrive(property: &mut PropertyRunner<Script>) -> Verdict {
    let race = vec![lossless(1, 2), race_messages(Schedule::default())];
    let mut verdict = Verdict::Passed;
    if property.returns(&race) {
        verdict = property.races(vec![race], follows_certain_rates);
    }

    if !property.returns(&[lossless(1, 2), tasks(2)]) {
        return verdict;
    }
    verdict.and_then(|| property.burst_that_may_block(&[lossless(1, 2), tasks(BURST)], follows_certain_rates))
}

/// Checks that no message arrives while its loss is certain, and that none is lost while both rates
/// are 0.
fn follows_certain_rates(case: &Case<'_, Script>) -> Result<(), Violation> {
    for seen in observations(case) {
        let Some(Outcomes { arrived, failed }) = count_outcomes(seen.response) else {
            continue;
        };

        let expected = match seen.network.rates.arrival() {
            0.0 if arrived > 0 => "no message arrives",
            1.0 if failed > 0 && !may_time_out(&seen) => "every message arrives, because both rates are 0",
            _ => continue,
        };
        let actual = format!("{arrived} of {} arrived", arrived + failed);
        return Err(Violation::new(seen.at, expected, actual));
    }
    Ok(())
}

/// Returns whether the step has a deadline that may come before the arrival of its message.
fn may_time_out(seen: &Observation<'_>) -> bool {
    match seen.step {
        Step::send_within { limit_ms } => *limit_ms <= seen.network.longest_ms + SLACK_MS,
        _ => false,
    }
}

/// The numbers of messages that arrived and that failed.
struct Outcomes {
    arrived: u32,
    failed: u32,
}

/// Counts the outcomes in `response`, if the response is about messages.
fn count_outcomes(response: &Response) -> Option<Outcomes> {
    let tally = match response {
        Response::traffic(tally) | Response::traffic_with_timeout(tally) => tally,
        Response::tasks(timed) => &timed.outcome,
        Response::four_together(timed) => return Some(count_deliveries(&timed.outcome)),
        Response::race_messages(raced) => return Some(count_deliveries(&raced.results)),
        Response::send_within(timed) => return Some(count_deliveries(&[timed.outcome])),
        _ => return None,
    };

    Some(Outcomes {
        arrived: tally.arrived + tally.changed,
        failed: tally.lost + tally.partitioned + tally.other,
    })
}

fn count_deliveries(deliveries: &[Delivery]) -> Outcomes {
    let mut outcomes = Outcomes { arrived: 0, failed: 0 };
    for delivery in deliveries {
        match delivery {
            Delivery::Arrived(_) => outcomes.arrived += 1,
            _ => outcomes.failed += 1,
        }
    }
    outcomes
}
