//! Checks of load balancing.

use ex08_protocol::Balance::{LeastConnections, Random, RoundRobin, WeightedRoundRobin};
use ex08_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};
use runner::schedule::Schedule;

use crate::judge::each_alone;

/// R18: with `RoundRobin`, n consecutive calls of `acquire` choose each of the n servers once.
pub fn round_robin_chooses_each_server_in_turn(property: &mut PropertyRunner<Script>) -> Verdict {
    // Connections stay in use for uneven times, which must not affect the choice.
    let round_robin = |servers, choices| balance(RoundRobin, servers, choices, vec![0, 9, 0, 2, 5]);

    let mut steps = Vec::new();
    for servers in [1, 2, 3, 4, 6, 17] {
        let four_rounds = 4 * u16::from(servers);
        steps.push(round_robin(servers, four_rounds));
    }
    let counter_wraps = round_robin(7, 1100);
    steps.push(counter_wraps);

    property.every(each_alone(steps), follows_the_strategy)
}

/// R18: in each round of `WeightedRoundRobin`, `acquire` chooses a server as often as its weight.
pub fn weighted_round_robin_follows_the_weights(property: &mut PropertyRunner<Script>) -> Verdict {
    const ROUNDS: u32 = 3;

    let ordinary: &[&[u32]] = &[&[3], &[1, 2], &[1, 1, 1], &[2, 4, 6], &[5, 1, 1, 3, 2]];
    let zero_weight_is_chosen: &[&[u32]] = &[&[0, 2, 1], &[3, 0, 1, 0]];

    let mut steps = Vec::new();
    for weights in [ordinary, zero_weight_is_chosen].concat() {
        let servers = weights.len() as u8;
        let choices = ROUNDS * weights.iter().sum::<u32>();
        let held = vec![0, 3];
        steps.push(balance(
            WeightedRoundRobin(weights.to_vec()),
            servers,
            choices as u16,
            held,
        ));
    }
    property.every(each_alone(steps), follows_the_strategy)
}

/// R18: with `LeastConnections`, `acquire` chooses a server with the fewest connections not yet
/// dropped.
pub fn least_connections_chooses_the_least_used_server(property: &mut PropertyRunner<Script>) -> Verdict {
    let least_used = |servers, choices, held| balance(LeastConnections, servers, choices, held);
    let arguments = (2..5_u8, 4..60_u16, vec(0..20_u8, 1..8));
    let generated = arguments.prop_map(move |(servers, choices, held)| vec![least_used(servers, choices, held)]);

    let drop_is_not_counted = least_used(2, 8, vec![u8::MAX, 0]);
    let drops_are_assumed_in_order = least_used(3, 40, vec![9, 1, 0, 20]);
    let only_some_servers_are_compared = least_used(17, 40, vec![30]);
    let fixed = [
        drop_is_not_counted,
        drops_are_assumed_in_order,
        only_some_servers_are_compared,
    ];

    property
        .cases(6)
        .forall(generated, follows_the_strategy)
        .and_then(|| property.every(each_alone(fixed), follows_the_strategy))
}

/// R18: with `Random`, `acquire` chooses each server with equal probability, whatever the previous
/// choice.
pub fn random_balancing_is_uniform_and_independent(property: &mut PropertyRunner<Script>) -> Verdict {
    const CHOICES_PER_SERVER: u16 = 1000;

    let steps = [2, 3, 7].map(|servers| balance(Random, servers, CHOICES_PER_SERVER * u16::from(servers), vec![0]));
    property.every(each_alone(steps), follows_the_strategy)
}

/// R18: `acquire` follows the strategy, and `channel` leads to the server that `endpoint` names.
pub fn connection_leads_to_the_server_of_its_endpoint(property: &mut PropertyRunner<Script>) -> Verdict {
    const CALLS: u8 = 6;

    property.every(each_alone([spread(CALLS)]), |case| {
        let Some((at, _, Response::spread(received))) = case.steps().next() else {
            return Ok(());
        };

        let half_each = [u32::from(CALLS / 2); 2];
        ensure!(*received == half_each, Violation::wrong_value(at, half_each, received));
        Ok(())
    })
}

/// R18: two concurrent calls of `acquire` choose as two consecutive calls would.
pub fn concurrent_acquisitions_choose_different_servers(property: &mut PropertyRunner<Script>) -> Verdict {
    let strategies = [RoundRobin, LeastConnections, WeightedRoundRobin(vec![1, 1])];
    let scripts = strategies.map(|strategy| vec![race_acquire(strategy, Schedule::default())]);
    property.races(scripts.to_vec(), chooses_both_servers)
}

/// Requires that the two calls of a race get connections to different servers.
fn chooses_both_servers(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, _, Response::race_acquire(raced))) = case.steps().next() else {
        return Ok(());
    };
    if matches!(raced.results, [Some(first), Some(second)] if first != second) {
        return Ok(());
    }

    let actual = format!("{:?}", raced.results);
    Err(Violation::new(at, "one connection to each server", actual))
}

/// Checks the choices of a `balance` step against its strategy.
fn follows_the_strategy(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((
        at,
        Step::balance {
            strategy,
            servers,
            held,
            ..
        },
        Response::balance(chosen),
    )) = case.steps().next()
    else {
        return Ok(());
    };
    let Some(chosen) = chosen else {
        let actual = "`connect` fails, or `endpoint()` is not in `endpoints`";
        return Err(Violation::new(at, "connections to configured endpoints", actual));
    };

    let servers = usize::from(*servers);
    let choices = Choices { at, servers, chosen };
    match strategy {
        RoundRobin => choices.check_round_robin(),
        WeightedRoundRobin(weights) => choices.check_weights(weights),
        LeastConnections => choices.check_least_used(held),
        Random => choices.check_random(),
    }
}

/// The result of a `balance` step.
struct Choices<'a> {
    /// The index of the step.
    at: usize,
    /// The number of servers.
    servers: usize,
    /// The server of each choice.
    chosen: &'a [u8],
}

impl Choices<'_> {
    /// Returns how often each server occurs in `chosen`.
    fn count_by_server(&self, chosen: &[u8]) -> Vec<usize> {
        let mut counts = vec![0; self.servers];
        for &server in chosen {
            if let Some(count) = counts.get_mut(usize::from(server)) {
                *count += 1;
            }
        }
        counts
    }

    /// Requires that any n consecutive choices include each of the n servers.
    fn check_round_robin(&self) -> Result<(), Violation> {
        for (first_choice, window) in (1..).zip(self.chosen.windows(self.servers)) {
            let misses_a_server = self.count_by_server(window).contains(&0);
            if misses_a_server {
                let expected = format!("each of the {} servers once, from choice {first_choice}", self.servers);
                return Err(Violation::new(
                    self.at,
                    expected,
                    format!("the endpoints at the indices {window:?}"),
                ));
            }
        }
        Ok(())
    }

    /// Requires that each round chooses each server as often as its weight.
    fn check_weights(&self, weights: &[u32]) -> Result<(), Violation> {
        let weights: Vec<usize> = weights.iter().map(|weight| *weight as usize).collect();
        let round_length = weights.iter().sum();

        for (number, round) in (1..).zip(self.chosen.chunks_exact(round_length)) {
            let counts = self.count_by_server(round);
            if counts != weights {
                let expected = format!("{weights:?} choices per server in round {number}");
                return Err(Violation::new(self.at, expected, format!("{counts:?}")));
            }
        }
        Ok(())
    }

    /// Requires that each choice is a server with the fewest connections in use. `held` gives in
    /// turn the number of later choices during which a connection stays in use.
    fn check_least_used(&self, held: &[u8]) -> Result<(), Violation> {
        for (turn, &server) in self.chosen.iter().enumerate() {
            let mut still_open = Vec::new();
            for earlier_turn in 0..turn {
                let last_turn = earlier_turn + usize::from(held[earlier_turn % held.len()]);
                if last_turn >= turn {
                    still_open.push(self.chosen[earlier_turn]);
                }
            }

            let in_use = self.count_by_server(&still_open);
            let is_least_used = in_use.get(usize::from(server)) == in_use.iter().min();
            if !is_least_used {
                let expected = format!(
                    "a least used server at choice {}, with {in_use:?} connections in use",
                    turn + 1
                );
                return Err(Violation::new(self.at, expected, format!("endpoints[{server}]")));
            }
        }
        Ok(())
    }

    /// Requires that the servers are chosen about equally often, and that a choice sometimes
    /// repeats the previous one.
    fn check_random(&self) -> Result<(), Violation> {
        /// The tolerated number of standard deviations, which makes a false alarm negligible.
        const DEVIATIONS: usize = 7;

        // Each count is binomial. Its standard deviation is rounded up.
        let mean = self.chosen.len() / self.servers;
        let variance = mean * (self.servers - 1) / self.servers;
        let margin = DEVIATIONS * (variance.isqrt() + 1);

        let counts = self.count_by_server(self.chosen);
        let is_uniform = counts.iter().all(|count| count.abs_diff(mean) <= margin);
        let expected = format!("each server is chosen {} to {} times", mean - margin, mean + margin);
        ensure!(
            is_uniform,
            Violation::new(self.at, expected, "a count outside that range")
        );

        let repeats = self.chosen.windows(2).filter(|pair| pair[0] == pair[1]).count();
        let fewest_repeats = mean / 4;
        let expected = format!("about {mean} choices repeat the previous one");
        ensure!(
            repeats >= fewest_repeats,
            Violation::new(self.at, expected, format!("fewer than {fewest_repeats}"))
        );
        Ok(())
    }
}
