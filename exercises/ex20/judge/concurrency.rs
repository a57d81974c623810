//! Checks of messages that travel at the same time, on a network without faults.

use crate::judge::network_model::{affects_a_message, lossless, observations};
use crate::judge::{SLACK_MS, check_frequency};
use ex20_protocol::{Delivery, Response, Script, Step, steps::*};
use judge::generators::long_lengths;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;
use runner::schedule::Schedule;

/// Checks that concurrent messages all arrive within one latency.
fn arrive_concurrently(case: &Case<'_, Script>) -> Result<(), Violation> {
    for seen in observations(case) {
        let took_ms = match (seen.step, seen.response) {
            (_, Response::four_together(timed)) => {
                let expected = [0, 1, 2, 3].map(Delivery::Arrived);
                let violation = Violation::new(seen.at, format!("{expected:?}"), format!("{:?}", timed.outcome));
                ensure!(timed.outcome == expected, violation);
                timed.took_ms
            }
            (Step::tasks { count }, Response::tasks(timed)) => {
                check_frequency(
                    seen.at,
                    "messages arrive",
                    timed.outcome.arrived,
                    u32::from(*count),
                    1.0,
                )?;
                timed.took_ms
            }
            _ => continue,
        };

        let longest_ms = seen.network.longest_ms;
        let expected = format!("all messages arrive within {longest_ms} ms");
        let actual = format!("the last arrives after {took_ms} ms");
        ensure!(
            took_ms <= longest_ms + SLACK_MS,
            Violation::new(seen.at, expected, actual)
        );
    }
    Ok(())
}

/// R6: messages that are sent at the same time do not wait for each other.
pub fn concurrent_sends_do_not_wait_for_each_other(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (10..500_u64).prop_map(|latency_ms| vec![lossless(latency_ms, latency_ms), four_together()]);
    let verdict = property.cases(8).forall(scripts, arrive_concurrently);
    property.require_progress(verdict, affects_a_message())
}

/// R6, R13: `send_message` can run in `tokio::spawn`, and tasks do not wait for each other.
pub fn messages_can_be_sent_from_tasks(property: &mut PropertyRunner<Script>) -> Verdict {
    const LATENCY_MS: u64 = 100;
    /// More tasks than a pool of 1,024 permits admits.
    const MAX_TASKS: usize = 1025;

    let counts = [1, 2].into_iter().chain(long_lengths(MAX_TASKS));
    let scripts = counts.map(|count| vec![lossless(LATENCY_MS, LATENCY_MS), tasks(count as u16)]);
    let verdict = property.every(scripts, arrive_concurrently);
    property.require_progress(verdict, affects_a_message())
}

/// R6, R13: two messages that are sent on two threads both arrive.
pub fn messages_on_two_threads_both_arrive(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![lossless(10, 10), race_messages(Schedule::default())];
    let verdict = property.races(vec![script], both_racing_messages_arrive);
    property.require_progress(verdict, affects_a_message())
}

fn both_racing_messages_arrive(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::race_messages(raced) = response {
            let violation = Violation::new(at, "both messages arrive", format!("{:?}", raced.results));
            ensure!(raced.results == [0, 1].map(Delivery::Arrived), violation);
        }
    }
    Ok(())
}
