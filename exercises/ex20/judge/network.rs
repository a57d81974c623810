//! The network: rates, latencies and deadlines.

use crate::judge::{TICKS, check_frequency};
use ex20_protocol::{Delivery, Response, Script, Step, Tally, steps::*};
use judge::generators::{boundary_values, long_lengths};
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;

/// Enough draws to detect a rate that is off by 0.1.
pub const DRAWS: u16 = 2000;

/// A deadline that is later than the latencies of the critical check.
const DISTANT_DEADLINE_MS: u64 = 1000;

/// The current settings of the network, with the latency bounds in ascending order.
#[derive(Clone, Copy, Default)]
pub struct Network {
    pub loss: f64,
    pub cut: f64,
    pub least: u64,
    pub most: u64,
}

impl Network {
    pub fn apply(&mut self, step: &Step) {
        if let Step::network { loss, cut, min, max } = *step {
            *self = Self {
                loss,
                cut,
                least: min.min(max),
                most: min.max(max),
            };
        }
    }

    pub fn arrival_rate(self) -> f64 {
        (1.0 - self.loss) * (1.0 - self.cut)
    }

    /// Returns the outcome of sending `content`, unless it is random.
    pub fn outcome(self, content: u32) -> Option<Delivery> {
        match (self.loss, self.cut) {
            (0.0, 0.0) => Some(Delivery::Arrived(content)),
            (1.0, 0.0) => Some(Delivery::PacketLost),
            (0.0, 1.0) => Some(Delivery::Partitioned),
            _ => None,
        }
    }

    pub fn check_latency(self, at: usize, took: u64) -> Result<(), Violation> {
        let Self { least, most, .. } = self;
        if (least..=most + TICKS).contains(&took) {
            return Ok(());
        }
        Err(Violation::new(
            at,
            format!("a latency of {least} to {most} ms"),
            format!("{took} ms"),
        ))
    }

    /// Checks the outcomes of `sent` messages, for either order of the two draws.
    pub fn check_rates(self, at: usize, sent: u16, tally: &Tally) -> Result<(), Violation> {
        if tally.changed + tally.other > 0 {
            return Err(Violation::new(
                at,
                "only unchanged messages, PacketLost and Partitioned",
                format!("{tally:?}"),
            ));
        }
        let (sent, rate) = (u32::from(sent), self.arrival_rate());
        if self.loss == 0.0 || self.cut == 0.0 {
            check_frequency(at, "messages fail with PacketLost", tally.lost, sent, self.loss)?;
            check_frequency(at, "messages fail with Partitioned", tally.partitioned, sent, self.cut)?;
        }
        check_frequency(at, "messages arrive", tally.arrived, sent, rate)?;
        check_frequency(
            at,
            "pairs of consecutive messages both arrive",
            tally.arrived_pairs,
            sent / 2,
            rate * rate,
        )
        .map_err(|violation| violation.rule("The random draws are made afresh for each message."))
    }
}

/// Checks each step against the network settings in force.
pub fn check_each_step(
    case: &Case<'_, Script>,
    check: impl Fn(usize, Network, &Step, &Response) -> Result<(), Violation>,
) -> Result<(), Violation> {
    let mut network = Network::default();
    case.steps().try_for_each(|(at, step, response)| {
        network.apply(step);
        check(at, network, step, response)
    })
}

/// Sets the bounds of the latency, in milliseconds, of a network without faults.
pub fn lossless(min: u64, max: u64) -> Step {
    network(0.0, 0.0, min, max)
}

/// Sets the rates of loss and of partitions of a network without latency.
pub fn instant(loss: f64, cut: f64) -> Step {
    network(loss, cut, 0, 0)
}

/// R4, R5: `reliable()` and `unreliable()` have the rates and latencies of the statement.
pub fn network_presets_have_the_stated_settings(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every([vec![reliable(), unreliable()]], matches_reference)
}

fn follows_rates(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_step(case, |at, network, step, response| match (step, response) {
        (
            Step::traffic { times } | Step::traffic_with_timeout { times },
            Response::traffic(tally) | Response::traffic_with_timeout(tally),
        ) => network.check_rates(at, *times, tally),
        _ => Ok(()),
    })
}

/// R4: a loss or a partition never happens with probability 0, and always with probability 1.
pub fn failure_rates_of_zero_and_one_are_exact(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [0, 20].map(|latency| {
        let rates = [(0.0, 0.0), (1.0, 0.0), (0.0, 0.0), (0.0, 1.0), (1.0, 1.0), (0.0, 0.0)];
        rates
            .map(|(loss, cut)| [network(loss, cut, latency, latency), traffic(300)])
            .concat()
    });
    property.every(scripts, follows_rates)
}

/// R4: no message arrives if a loss or a partition is certain, and all arrive if both rates are 0.
pub fn failure_rate_of_one_delivers_no_message(property: &mut PropertyRunner<Script>) -> Verdict {
    let rates = [(1.0, 0.0), (0.0, 1.0), (1.0, 0.5), (0.5, 1.0), (1.0, 1.0)];
    let script = |latency, (loss, cut)| {
        vec![
            lossless(1, 20),
            traffic(2),
            network(loss, cut, latency, 20),
            traffic(300),
            lossless(1, 20),
            traffic(2),
        ]
    };
    let scripts = [0, 19].map(|latency| rates.map(|rates| script(latency, rates)));

    let mut extremes = vec![
        vec![instant(0.0, 0.0), traffic(DRAWS)],
        vec![lossless(1, 20), four_together()],
    ];
    for (loss, cut) in [(1.0, 0.0), (0.0, 1.0)] {
        // No latency, a range, and a range with swapped bounds.
        for (min, max) in [(0, 0), (1, 20), (20, 1)] {
            for sending in [traffic(20), traffic_with_timeout(20), within(DISTANT_DEADLINE_MS)] {
                extremes.push(vec![network(loss, cut, min, max), sending]);
            }
        }
    }

    let verdict = property
        .every(scripts.concat(), follows_certain_rates)
        .and_then(|| property.every_unless_panic(extremes, follows_certain_rates))
        .and_then(|| check_concurrent_messages_arrive(property));
    let progress = Progress::new(
        &[lossless(1, 20), traffic(20)],
        "no message arrives",
        |response| matches!(response, Response::traffic(tally) if tally.arrived > 0),
    );
    property.require_progress(verdict, progress)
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

/// The property that no message arrives while its loss is certain, and that none is lost while both
/// rates are 0.
fn follows_certain_rates(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_step(case, |at, network, _, response| {
        let Some((arrived, failed)) = count_outcomes(response) else {
            return Ok(());
        };

        let expected = match network.arrival_rate() {
            0.0 if arrived > 0 => "no message arrives",
            1.0 if failed > 0 => "every message arrives, because both rates are 0",
            _ => return Ok(()),
        };
        let actual = format!("{arrived} of {} arrived", arrived + failed);
        Err(Violation::new(at, expected, actual))
    })
}

/// Returns the numbers of messages that arrived and that failed, if `response` is about messages.
fn count_outcomes(response: &Response) -> Option<(u32, u32)> {
    let deliveries: &[Delivery] = match response {
        Response::traffic(tally) | Response::traffic_with_timeout(tally) | Response::tasks((tally, _)) => {
            let failed = tally.lost + tally.partitioned + tally.other;
            return Some((tally.arrived + tally.changed, failed));
        }
        Response::four_together((deliveries, _)) => deliveries,
        Response::race_messages(raced) => &raced.results,
        Response::within((delivery, _)) => std::slice::from_ref(delivery),
        _ => return None,
    };

    let has_arrived = |delivery: &&Delivery| matches!(delivery, Delivery::Arrived(_));
    let arrived = deliveries.iter().filter(has_arrived).count();
    Some((arrived as u32, (deliveries.len() - arrived) as u32))
}

/// R4: new simulators do not repeat each other's random draws.
pub fn new_networks_draw_independently(property: &mut PropertyRunner<Script>) -> Verdict {
    // Independent draws give three equal results once in 2^64 times.
    let script = [vec![instant(0.5, 0.0)], vec![new_network_traffic(); 3]].concat();
    property.every(shrink::never([&script]), |case| {
        let responses = Vec::from_iter(case.steps().skip(1).map(|(_, _, response)| response));
        if responses.windows(2).any(|pair| pair[0] != pair[1]) {
            return Ok(());
        }
        let actual = "the same messages arrive in all three";
        Err(Violation::new(script.len() - 1, "other losses in each network", actual))
    })
}

/// Checks one of the two rates, including values that whole percentages round to 0 and 1.
fn check_rate(property: &mut PropertyRunner<Script>, settings: fn(f64) -> Step) -> Verdict {
    let script = (20..80).prop_map(|percent| vec![settings(f64::from(percent) / 100.0), traffic(DRAWS)]);
    let verdict = property.cases(2).forall(script, follows_rates);
    let fixed =
        [(0.5, DRAWS), (0.0049, 6000), (0.9951, 6000)].map(|(rate, times)| vec![settings(rate), traffic(times)]);
    verdict.and_then(|| property.every(fixed, follows_rates))
}

/// R4: without partitions, each message is lost with probability `packet_loss_rate`.
pub fn packet_loss_matches_the_configured_rate(property: &mut PropertyRunner<Script>) -> Verdict {
    check_rate(property, |rate| instant(rate, 0.0))
}

/// R4: without losses, each message is cut off with probability `partition_probability`.
pub fn partitions_match_the_configured_rate(property: &mut PropertyRunner<Script>) -> Verdict {
    check_rate(property, |rate| instant(0.0, rate))
}

/// R4: loss and partition are decided by two independent draws.
pub fn loss_and_partition_are_drawn_independently(property: &mut PropertyRunner<Script>) -> Verdict {
    let rates = [(0.5, 0.5), (0.3, 0.6), (0.6, 0.3)];
    let scripts = rates.map(|(loss, cut)| vec![instant(loss, cut), traffic(2 * DRAWS)]);
    property.every(scripts, follows_rates)
}

/// The property that every latency is between the bounds.
fn within_bounds(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_step(case, |at, network, step, response| {
        let (Step::latencies { times }, Response::latencies(all)) = (step, response) else {
            return Ok(());
        };
        all.iter().try_for_each(|took| network.check_latency(at, *took))?;
        check_frequency(
            at,
            "messages arrive",
            all.len() as u32,
            u32::from(*times),
            network.arrival_rate(),
        )
    })
}

/// The property that latencies cover the range between the bounds evenly.
fn is_uniform(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_step(case, |at, Network { least, most, .. }, _, response| {
        let Response::latencies(all) = response else {
            return Ok(());
        };
        let (width, total) = (most - least, all.len() as u32);
        let below = |bound: u64| all.iter().filter(|took| **took < bound).count() as u32;
        // Timers round fractions up, so a correct design may never show the lower bound.
        if width == 1 && total >= 100 && below(most) == total {
            return Err(Violation::new(
                at,
                format!("some latencies of {most} ms, the inclusive upper bound"),
                format!("all {total} are shorter"),
            ));
        }
        // In a narrow range, rounding distorts the quartiles.
        if width < 400 {
            return Ok(());
        }
        (1..4).try_for_each(|quarter| {
            let bound = least + width * quarter / 4;
            let what = format!("latencies are below {bound} ms");
            let check = |bound| check_frequency(at, &what, below(bound), total, quarter as f64 / 4.0);
            check(bound + TICKS).or_else(|_| check(bound))
        })
    })
}

/// R5: the latency of a message is between the current bounds, which may be equal.
pub fn latencies_stay_within_their_bounds(property: &mut PropertyRunner<Script>) -> Verdict {
    let round = (0..400_u64, prop_oneof![1 => Just(0), 2 => 0..400_u64])
        .prop_map(|(least, width)| [lossless(least, least + width), latencies(20)]);
    let verdict = property
        .cases(24)
        .forall(vec(round, 1..4).prop_map(|rounds| rounds.concat()), within_bounds);
    let edges = boundary_values(0..=(1 << 32) + 100)
        .into_iter()
        .map(|ms| vec![lossless(ms, ms), latencies(2)]);
    verdict.and_then(|| property.every(edges, within_bounds))
}

/// R5: swapping `min_latency_ms` and `max_latency_ms` does not change the latencies.
pub fn latency_bounds_may_be_swapped(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [(11, 10, 100), (50, 20, 20), (1000, 0, 300), (3000, 1000, 300)]
        .map(|(min, max, times)| vec![lossless(min, max), latencies(times)]);
    property.every(scripts, |case| within_bounds(case).and_then(|()| is_uniform(case)))
}

/// R5: the latency of the messages that arrive is uniform between the bounds, inclusive.
pub fn latencies_are_uniform(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec![
        vec![lossless(10, 11), latencies(100)],
        vec![lossless(0, 1), latencies(100)],
        vec![lossless(0, 900), latencies(300)],
        vec![lossless(1000, 3000), latencies(DRAWS)],
        vec![lossless(10, 1_000_000), latencies(300)],
        // A draw that decides both the outcome and the latency skews the latter.
        vec![network(0.5, 0.0, 10, 2000), latencies(700)],
        vec![network(0.0, 0.5, 10, 2000), latencies(700)],
    ];
    let verdict = property.every(scripts, is_uniform);

    let progress = Progress::new(
        &[lossless(10, 11), latencies(20)],
        "no message arrives",
        |response| matches!(response, Response::latencies(all) if !all.is_empty()),
    );
    property.require_progress(verdict, progress)
}

/// R4: a message of any type arrives unchanged.
pub fn send_message_delivers_the_message_unchanged(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = "[a-z]{0,12}".prop_map(carry);
    let verdict = property.cases(16).forall(vec(step, 1..4), matches_reference);
    property.require_progress(verdict, affects_a_message())
}

/// Returns the requirement that at least one of loss, partitions and delay affects a message.
fn affects_a_message() -> Progress<'static, Script> {
    Progress::checked_by(&[network(1.0, 1.0, 100, 300), latencies(20)], |case| {
        check_each_step(case, |at, _, _, response| match response {
            Response::latencies(all) if *all == [0; 20] => {
                Err(Violation::new(at, "lost or delayed messages", "all 20 arrive at once")
                    .rule("The network applies its rates and latencies."))
            }
            _ => Ok(()),
        })
    })
}

/// The property that concurrent messages on a lossless network all arrive within one latency.
fn arrive_concurrently(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_step(case, |at, Network { most, .. }, step, response| {
        let took = match (step, response) {
            (_, Response::four_together((outcomes, took))) => {
                let expected = [0, 1, 2, 3].map(Delivery::Arrived);
                if *outcomes != expected {
                    return Err(Violation::new(at, format!("{expected:?}"), format!("{outcomes:?}")));
                }
                *took
            }
            (Step::tasks { count }, Response::tasks((tally, took))) => {
                check_frequency(at, "messages arrive", tally.arrived, u32::from(*count), 1.0)?;
                *took
            }
            _ => return Ok(()),
        };
        if took > most + TICKS {
            return Err(Violation::new(
                at,
                format!("all messages arrive within {most} ms"),
                format!("the last arrives after {took} ms"),
            ));
        }
        Ok(())
    })
}

/// R6: messages that are sent at the same time do not wait for each other.
pub fn concurrent_sends_do_not_wait_for_each_other(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (10..500_u64).prop_map(|latency| vec![lossless(latency, latency), four_together()]);
    let verdict = property.cases(8).forall(script, arrive_concurrently);
    property.require_progress(verdict, affects_a_message())
}

/// R6, R13: `send_message` can run in `tokio::spawn`, and tasks do not wait for each other.
pub fn messages_can_be_sent_from_tasks(property: &mut PropertyRunner<Script>) -> Verdict {
    let counts = [1, 2].into_iter().chain(long_lengths(1025));
    let scripts = counts.map(|count| vec![lossless(100, 100), tasks(count as u16)]);
    let verdict = property.every(scripts, arrive_concurrently);
    property.require_progress(verdict, affects_a_message())
}

/// R6, R13: two messages that are sent on two threads both arrive.
pub fn messages_on_two_threads_both_arrive(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec![vec![lossless(10, 10), race_messages(Schedule::default())]];
    let verdict =
        property.races(scripts, |case| {
            check_each_step(case, |at, _, _, response| match response {
                Response::race_messages(raced) if raced.results != [0, 1].map(Delivery::Arrived) => Err(
                    Violation::new(at, "both messages arrive", format!("{:?}", raced.results)),
                ),
                _ => Ok(()),
            })
        });
    property.require_progress(verdict, affects_a_message())
}

/// The property that `send_with_timeout` ends with the message or the deadline, whichever is first.
fn meets_deadlines(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_each_step(case, |at, network, step, response| {
        let (&Step::within { limit }, &Response::within((actual, took))) = (step, response) else {
            return Ok(());
        };
        let Some(outcome) = network.outcome(7) else {
            return Ok(());
        };
        // An error may be returned at once or after the latency.
        let earliest = if outcome == Delivery::Arrived(7) {
            network.least
        } else {
            0
        };
        let mut allowed = Vec::new();
        if earliest <= limit.saturating_add(TICKS) {
            allowed.push((outcome, earliest, network.most.min(limit).max(earliest)));
        }
        if limit <= network.most + TICKS {
            allowed.push((Delivery::Timeout, limit, limit));
        }
        if allowed
            .iter()
            .any(|&(outcome, from, to)| outcome == actual && (from..=to + TICKS).contains(&took))
        {
            return Ok(());
        }
        let texts = allowed.iter().map(|(outcome, from, to)| {
            if from == to {
                format!("{outcome:?} after {from} ms")
            } else {
                format!("{outcome:?} after {from} to {to} ms")
            }
        });
        Err(Violation::new(
            at,
            texts.collect::<Vec<_>>().join(", or "),
            format!("{actual:?} after {took} ms"),
        ))
    })
}

/// R7: `send_with_timeout` returns the message when it arrives, or `Timeout` at the deadline.
pub fn send_with_timeout_times_out_at_the_deadline(property: &mut PropertyRunner<Script>) -> Verdict {
    let round = (0..1000_u64, 0..1000_u64).prop_map(|(latency, limit)| [lossless(latency, latency), within(limit)]);
    let edges = boundary_values(0..=1 << 32)
        .into_iter()
        .map(|ms| vec![lossless(ms + 5, ms + 5), within(ms), within(ms + 10), within(u64::MAX)]);
    let mut verdict = property
        .cases(16)
        .forall(vec(round, 1..4).prop_map(|rounds| rounds.concat()), meets_deadlines)
        .and_then(|| property.every(edges, meets_deadlines));
    // With the deadline halfway between the bounds, both outcomes must occur.
    let calls = 70;
    for (min, max) in [(100, 900), (900, 100)] {
        let script = [vec![lossless(min, max)], vec![within((min + max) / 2); calls]].concat();
        verdict = verdict.and_then(|| {
            property.every(shrink::never([&script]), |case| {
                meets_deadlines(case)?;
                let late = case
                    .steps()
                    .filter(|(_, _, response)| matches!(response, Response::within((Delivery::Timeout, _))));
                check_frequency(calls, "calls time out", late.count() as u32, calls as u32, 0.5)
            })
        });
    }
    verdict
}

/// R7: `send_with_timeout` returns `PacketLost` and `Partitioned` just as `send_message` does.
pub fn send_with_timeout_returns_network_errors(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = [(1.0, 0.0), (0.0, 1.0)]
        .map(|(loss, cut)| vec![network(loss, cut, 50, 50), within(1000), within(60), within(20)]);
    let rates = [(0.5, 0.0), (0.0, 0.5)].map(|(loss, cut)| vec![instant(loss, cut), traffic_with_timeout(DRAWS / 2)]);
    property
        .every(scripts, meets_deadlines)
        .and_then(|| property.every(rates, follows_rates))
}
