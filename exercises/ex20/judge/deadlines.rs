//! Checks of `send_with_timeout`.

use crate::judge::network_model::{CERTAIN_LOSS, CERTAIN_PARTITION, DRAWS, Network, Rates, lossless, observations};
use crate::judge::rates::follows_rates;
use crate::judge::{SLACK_MS, check_frequency};
use ex20_protocol::{CONTENT, Delivery, Response, Script, Step, Timed, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::{collection::vec, prelude::*};

/// The number of calls in a script whose deadline is halfway between the bounds of the latency.
const HALFWAY_CALLS: usize = 70;

/// A way in which `send_with_timeout` may end.
struct Ending {
    outcome: Delivery,
    earliest_ms: u64,
    latest_ms: u64,
}

impl Ending {
    fn allows(&self, actual: &Timed<Delivery>) -> bool {
        let allowed_times = self.earliest_ms..=self.latest_ms + SLACK_MS;
        actual.outcome == self.outcome && allowed_times.contains(&actual.took_ms)
    }

    fn describe(&self) -> String {
        if self.earliest_ms == self.latest_ms {
            format!("{:?} after {} ms", self.outcome, self.earliest_ms)
        } else {
            format!("{:?} after {} to {} ms", self.outcome, self.earliest_ms, self.latest_ms)
        }
    }
}

/// Returns the ways in which a call with the deadline `limit_ms` may end, if the message would have
/// this `outcome` without a deadline.
fn allowed_endings(network: Network, outcome: Delivery, limit_ms: u64) -> Vec<Ending> {
    // An error may be returned at once or after the latency.
    let earliest_ms = match outcome {
        Delivery::Arrived(_) => network.shortest_ms,
        _ => 0,
    };
    let may_end_in_time = earliest_ms <= limit_ms.saturating_add(SLACK_MS);
    let may_time_out = limit_ms <= network.longest_ms + SLACK_MS;

    let mut endings = Vec::new();
    if may_end_in_time {
        let latest_ms = network.longest_ms.min(limit_ms).max(earliest_ms);
        endings.push(Ending {
            outcome,
            earliest_ms,
            latest_ms,
        });
    }
    if may_time_out {
        endings.push(Ending {
            outcome: Delivery::Timeout,
            earliest_ms: limit_ms,
            latest_ms: limit_ms,
        });
    }
    endings
}

/// Checks that `send_with_timeout` ends with the message or the deadline, whichever is first.
fn meets_deadlines(case: &Case<'_, Script>) -> Result<(), Violation> {
    for seen in observations(case) {
        let (Step::send_within { limit_ms }, Response::send_within(actual)) = (seen.step, seen.response) else {
            continue;
        };
        let Some(outcome) = seen.network.rates.certain_outcome(CONTENT) else {
            continue;
        };

        let endings = allowed_endings(seen.network, outcome, *limit_ms);
        if !endings.iter().any(|ending| ending.allows(actual)) {
            let descriptions = endings.iter().map(Ending::describe);
            let expected = descriptions.reduce(|first, second| format!("either {first}, or else {second}"));
            return Err(Violation::new(
                seen.at,
                expected.unwrap_or_default(),
                format!("{actual:?}"),
            ));
        }
    }
    Ok(())
}

/// R10: `send_with_timeout` returns the message when it arrives, or `Timeout` at the deadline.
pub fn send_with_timeout_times_out_at_the_deadline(property: &mut PropertyRunner<Script>) -> Verdict {
    let round = (0..1000_u64, 0..1000_u64)
        .prop_map(|(latency_ms, limit_ms)| [lossless(latency_ms, latency_ms), send_within(limit_ms)]);
    let generated = vec(round, 1..4).prop_map(|rounds| rounds.concat());

    let deadline_is_compared_with_a_bound = shrink::never([halfway_deadlines(100, 900)]);

    property
        .cases(16)
        .forall(generated, meets_deadlines)
        .and_then(|| property.every(deadline_is_compared_with_a_bound, half_of_the_calls_time_out))
}

/// Returns a script of calls whose deadline is halfway between the bounds of the latency.
fn halfway_deadlines(min_ms: u64, max_ms: u64) -> Vec<Step> {
    let mut script = vec![lossless(min_ms, max_ms)];
    script.extend(vec![send_within((min_ms + max_ms) / 2); HALFWAY_CALLS]);
    script
}

/// Checks each call of a script of [`halfway_deadlines`], and that about half of them time out.
fn half_of_the_calls_time_out(case: &Case<'_, Script>) -> Result<(), Violation> {
    meets_deadlines(case)?;

    let mut timeouts = 0;
    let mut last_step = 0;
    for (at, _, response) in case.steps() {
        if matches!(response, Response::send_within(timed) if timed.outcome == Delivery::Timeout) {
            timeouts += 1;
        }
        last_step = at;
    }

    // The first step sets the latency, and every other step is a call.
    let calls = last_step as u32;
    check_frequency(last_step, "Err(Timeout)", timeouts, calls, 0.5)
}

/// R10: `send_with_timeout` returns `PacketLost` and `Partitioned` just as `send_message` does.
pub fn send_with_timeout_returns_network_errors(property: &mut PropertyRunner<Script>) -> Verdict {
    let errors_become_timeouts = [CERTAIN_LOSS, CERTAIN_PARTITION].map(|rates| {
        let mut script = vec![rates.with_latency(50, 50)];
        script.extend([1000, 60, 20].map(send_within));
        script
    });
    let faults_are_drawn_twice = [Rates::of_loss(0.5), Rates::of_partition(0.5)]
        .map(|rates| vec![rates.without_latency(), traffic_with_timeout(DRAWS / 2)]);

    property
        .every(errors_become_timeouts, meets_deadlines)
        .and_then(|| property.every(faults_are_drawn_twice, follows_rates))
}
