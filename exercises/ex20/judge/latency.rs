//! Checks of the time that messages take.

use crate::judge::network_model::{DRAWS, Network, Rates, affects_a_message, lossless, observations};
use crate::judge::{SLACK_MS, check_frequency};
use ex20_protocol::{Delivery, Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

/// Enough latencies that each of two equally likely values appears.
const FEW_SAMPLES: u16 = 100;
/// Enough latencies for a rough test of their quartiles.
pub const SAMPLES: u16 = 300;
/// The width of the narrowest range whose quartiles are not distorted by rounding.
const MIN_QUARTILE_WIDTH_MS: u64 = 400;

/// Checks that every latency is between the bounds, and that a plausible number of messages arrive.
pub fn is_within_bounds(case: &Case<'_, Script>) -> Result<(), Violation> {
    for seen in observations(case) {
        let (
            Step::latencies { times } | Step::latencies_together { times },
            Response::latencies(latencies) | Response::latencies_together(latencies),
        ) = (seen.step, seen.response)
        else {
            continue;
        };

        for &took_ms in latencies {
            seen.network.check_latency(seen.at, took_ms)?;
        }

        let arrived = latencies.len() as u32;
        let arrival_rate = seen.network.rates.arrival();
        check_frequency(
            seen.at,
            "messages that arrive",
            arrived,
            u32::from(*times),
            arrival_rate,
        )
        .map_err(|violation| violation.rule("`send_message` applies the network's rates and latencies."))?;
    }
    Ok(())
}

/// Checks that latencies cover the range between the bounds evenly.
pub fn is_uniform(case: &Case<'_, Script>) -> Result<(), Violation> {
    for seen in observations(case) {
        let (Response::latencies(latencies) | Response::latencies_together(latencies)) = seen.response else {
            continue;
        };

        let width_ms = seen.network.longest_ms - seen.network.shortest_ms;
        if width_ms == 1 && latencies.len() >= FEW_SAMPLES.into() {
            check_upper_bound_appears(seen.at, seen.network, latencies)?;
        }
        if width_ms >= MIN_QUARTILE_WIDTH_MS {
            check_quartiles(seen.at, seen.network, latencies)?;
        }
    }
    Ok(())
}

/// Checks that some latency reaches the upper bound. The lower bound need not appear, because
/// timers round fractions up.
fn check_upper_bound_appears(at: usize, network: Network, latencies: &[u64]) -> Result<(), Violation> {
    let appears = latencies.iter().any(|took_ms| *took_ms >= network.longest_ms);

    let expected = format!("some latencies of {} ms, the inclusive upper bound", network.longest_ms);
    let actual = format!("all {} are shorter", latencies.len());
    ensure!(appears, Violation::new(at, expected, actual));
    Ok(())
}

/// Checks that about a quarter, a half and three quarters of the latencies are below the matching
/// points of the range. Each point may be shifted by the timer's slack.
fn check_quartiles(at: usize, network: Network, latencies: &[u64]) -> Result<(), Violation> {
    let width_ms = network.longest_ms - network.shortest_ms;
    let total = latencies.len() as u32;
    let count_below = |bound_ms: u64| latencies.iter().filter(|took_ms| **took_ms < bound_ms).count() as u32;

    for quarters in 1..=3 {
        let quartile_ms = network.shortest_ms + width_ms * quarters / 4;
        let share = quarters as f64 / 4.0;
        let what = format!("latencies below {quartile_ms} ms");

        let with_slack = check_frequency(at, &what, count_below(quartile_ms + SLACK_MS), total, share);
        if with_slack.is_err() {
            check_frequency(at, &what, count_below(quartile_ms), total, share)?;
        }
    }
    Ok(())
}

/// R5: `send_message` takes from `min_latency_ms` to `max_latency_ms`.
pub fn latencies_stay_within_their_bounds(property: &mut PropertyRunner<Script>) -> Verdict {
    let width = prop_oneof![1 => Just(1), 2 => 1..400_u64];
    let round = (0..400_u64, width).prop_map(|(min_ms, width_ms)| [lossless(min_ms, min_ms + width_ms), latencies(20)]);
    let generated = vec(round, 1..4).prop_map(|rounds| rounds.concat());

    let long_latency_is_cut = vec![lossless(2500, 3000), latencies(2)];

    let verdict = property.cases(24).forall(generated, is_within_bounds);
    verdict.and_then(|| property.every([long_latency_is_cut], is_within_bounds))
}

/// R5: if both bounds of the latency are equal, `send_message` takes that time.
pub fn equal_bounds_give_a_fixed_latency(property: &mut PropertyRunner<Script>) -> Verdict {
    let range_is_empty = [100, 1, 0].map(|latency_ms| vec![lossless(latency_ms, latency_ms), latencies(20)]);
    property.every(range_is_empty, is_within_bounds)
}

/// R5: `send_message` draws each latency uniformly between the bounds, inclusive.
pub fn latencies_are_uniform(property: &mut PropertyRunner<Script>) -> Verdict {
    let upper_bound_is_excluded = [
        vec![lossless(10, 11), latencies(FEW_SAMPLES)],
        vec![lossless(0, 1), latencies(FEW_SAMPLES)],
    ];
    let distribution_is_skewed = [
        vec![lossless(0, 900), latencies(SAMPLES)],
        vec![lossless(1000, 3000), latencies(DRAWS)],
    ];
    let one_draw_decides_fault_and_latency =
        [Rates::of_loss(0.5), Rates::of_partition(0.5)].map(|rates| vec![rates.with_latency(10, 2000), latencies(700)]);

    let mut scripts = Vec::from(upper_bound_is_excluded);
    scripts.extend(distribution_is_skewed);
    scripts.extend(one_draw_decides_fault_and_latency);
    let verdict = property.every(scripts, is_uniform);

    let without_faults = [lossless(10, 11), latencies(20)];
    let has_arrival = |response: &Response| matches!(response, Response::latencies(all) if !all.is_empty());
    property.require_progress(
        verdict,
        Progress::new(&without_faults, "no message arrives", has_arrival),
    )
}

/// R5: concurrent calls of `send_message` deliver their messages without waiting for each other.
pub fn concurrent_sends_do_not_wait_for_each_other(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (10..500_u64).prop_map(|latency_ms| vec![lossless(latency_ms, latency_ms + 1), four_together()]);
    let verdict = property.cases(8).forall(scripts, arrive_concurrently);
    property.require_progress(verdict, affects_a_message())
}

/// Checks that four concurrent messages arrive in less time than three messages in turn.
fn arrive_concurrently(case: &Case<'_, Script>) -> Result<(), Violation> {
    for seen in observations(case) {
        if let Response::four_together(timed) = seen.response {
            let violation = Violation::new(seen.at, "[Ok(0), Ok(1), Ok(2), Ok(3)]", format!("{:?}", timed.outcome));
            ensure!(timed.outcome == [0, 1, 2, 3].map(Delivery::Arrived), violation);

            let longest_ms = seen.network.longest_ms;
            let expected = format!("all messages arrive within about {longest_ms} ms");
            let actual = format!("the last arrives after {} ms", timed.took_ms);
            ensure!(
                timed.took_ms < 3 * longest_ms + SLACK_MS,
                Violation::new(seen.at, expected, actual)
            );
        }
    }
    Ok(())
}
