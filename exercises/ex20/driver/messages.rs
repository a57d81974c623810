//! Messages through the script's network.

use super::{Driver, Settings};
use ex20::{NetworkError, NetworkSimulator};
use ex20_protocol::{CONTENT, Delivery, Tally, Timed};
use runner::busy_wait::{self, Pace};
use runner::errors::*;
use std::panic::catch_unwind;
use std::rc::Rc;
use std::time::Duration;
use tokio::time::Instant;

/// The steps of a wait by a loop of `yield_now`, which then ends within the judge's slack of 2 ms.
const EXACT_PACE: Pace = Pace::Fixed(Duration::from_millis(3));
/// The most latencies that the judge compares with their bounds. Of more, it takes only quartiles.
const MAX_EXACT_LATENCIES: u16 = 100;

/// Sets the public fields. A struct literal would rule out private ones.
pub(super) fn configure(mut network: NetworkSimulator, settings: Settings) -> NetworkSimulator {
    network.packet_loss_rate = settings.loss;
    network.partition_probability = settings.partition;
    network.min_latency_ms = settings.min_ms;
    network.max_latency_ms = settings.max_ms;
    network
}

/// Creates a network. Uses a struct literal only if `reliable` is unwritten.
pub(super) fn new_network() -> NetworkSimulator {
    catch_unwind(NetworkSimulator::reliable).unwrap_or_else(|_| network_from_fields())
}

/// This function does not compile for a network with private fields, and is then disabled.
fn network_from_fields() -> NetworkSimulator {
    NetworkSimulator {
        packet_loss_rate: 0.0,
        min_latency_ms: 0,
        max_latency_ms: 0,
        partition_probability: 0.0,
    }
}

/// Returns the script's network, after giving it the current settings.
fn network(driver: &mut Driver) -> Rc<NetworkSimulator> {
    // The fields can be set only while the network is out of its `Rc`.
    let previous = driver.network.take().and_then(Rc::into_inner);
    let network = previous.unwrap_or_else(new_network);

    let shared = Rc::new(configure(network, driver.settings));
    driver.network = Some(Rc::clone(&shared));
    shared
}

/// Returns the start of a call whose virtual time is measured.
pub(super) fn start_timing() -> Instant {
    busy_wait::restart(EXACT_PACE);
    Instant::now()
}

pub(super) fn elapsed_ms(since: Instant) -> u64 {
    since.elapsed().as_millis() as u64
}

/// Returns `outcome` with the virtual time that has passed `since` the start of its call.
pub(super) fn timed<T>(outcome: T, since: Instant) -> Timed<T> {
    let took_ms = elapsed_ms(since);
    Timed { outcome, took_ms }
}

pub(super) fn delivery(answer: Result<u32, NetworkError>) -> Delivery {
    answer.map_or_else(from_error, Delivery::Arrived)
}

#[allow(unreachable_patterns, reason = "a submission may have more variants")]
fn from_error(error: NetworkError) -> Delivery {
    match error {
        NetworkError::PacketLost => Delivery::PacketLost,
        NetworkError::Partitioned => Delivery::Partitioned,
        NetworkError::Timeout => Delivery::Timeout,
        NetworkError::ConnectionRefused => Delivery::ConnectionRefused,
        _ => Delivery::Other(AnyError(&error).variant()),
    }
}

/// Counts the outcomes of messages whose contents were 0, 1, 2 and so on.
pub(super) fn tally(outcomes: &[Delivery]) -> Tally {
    let mut tally = Tally::default();
    for (sent, outcome) in (0..).zip(outcomes) {
        match *outcome {
            Delivery::Arrived(content) if content == sent => tally.arrived += 1,
            Delivery::Arrived(_) => tally.changed += 1,
            Delivery::PacketLost => tally.lost += 1,
            Delivery::Partitioned => tally.partitioned += 1,
            Delivery::Timeout | Delivery::ConnectionRefused | Delivery::Other(_) => tally.other += 1,
        }
    }

    for pair in outcomes.chunks(2) {
        if matches!(pair, [Delivery::Arrived(_), Delivery::Arrived(_)]) {
            tally.arrived_pairs += 1;
        }
    }
    tally
}

/// Sends `times` numbered messages, one after another.
pub(super) fn traffic(driver: &mut Driver, times: u16) -> Tally {
    let network = network(driver);
    driver.runtime.block_on(async {
        let mut outcomes = Vec::new();
        for number in 0..u32::from(times) {
            outcomes.push(delivery(network.send_message(number).await));
        }
        tally(&outcomes)
    })
}

/// Sends `times` messages, and returns the latency of each message that arrives, in milliseconds.
pub(super) fn latencies(driver: &mut Driver, times: u16) -> Vec<u64> {
    let network = network(driver);

    // Exact waits for thousands of messages would use up the check's time.
    let pace = if times <= MAX_EXACT_LATENCIES {
        EXACT_PACE
    } else {
        Pace::Fixed(Duration::from_millis(u64::from(times) / 20))
    };

    driver.runtime.block_on(async {
        let mut latencies = Vec::new();
        for number in 0..u32::from(times) {
            busy_wait::restart(pace);
            let before = Instant::now();
            if network.send_message(number).await.is_ok() {
                latencies.push(elapsed_ms(before));
            }
        }
        latencies
    })
}

/// Sends `times` messages at once, each in a task of its own. Returns the latency of each message
/// that arrives unchanged, in milliseconds.
pub(super) fn latencies_together(driver: &mut Driver, times: u16) -> Vec<u64> {
    let network = network(driver);
    driver.runtime.block_on(async {
        let local = tokio::task::LocalSet::new();
        let before = start_timing();

        let mut tasks = Vec::new();
        for number in 0..u32::from(times) {
            let network = Rc::clone(&network);
            tasks.push(local.spawn_local(async move {
                let has_arrived = network.send_message(number).await.ok() == Some(number);
                has_arrived.then(|| elapsed_ms(before))
            }));
        }

        let mut latencies = Vec::new();
        for task in tasks {
            match local.run_until(task).await {
                Ok(latency) => latencies.extend(latency),
                Err(error) => std::panic::resume_unwind(error.into_panic()),
            }
        }
        latencies
    })
}

pub(super) fn send_three_sizes(driver: &mut Driver) -> u32 {
    /// More bytes than a packet holds.
    const LARGE: [u8; 9000] = [1; 9000];

    let network = network(driver);
    driver.runtime.block_on(async {
        let empty = network.send_message(()).await.is_ok();
        let small = network.send_message(1_u8).await.ok() == Some(1);
        let large = network.send_message(LARGE).await.ok() == Some(LARGE);
        u32::from(empty) + u32::from(small) + u32::from(large)
    })
}

pub(super) fn send_borrowed(driver: &mut Driver, text: &str) -> Option<String> {
    let network = network(driver);
    let arrived = driver.runtime.block_on(network.send_message(Rc::new(text)));
    arrived.ok().map(|message| message.to_string())
}

/// A message that implements no traits.
struct Opaque(String);

pub(super) fn send_opaque(driver: &mut Driver, text: String) -> Option<String> {
    let network = network(driver);
    let arrived = driver.runtime.block_on(network.send_message(Opaque(text)));
    arrived.ok().map(|message| message.0)
}

/// Sends the messages 0 to 3 concurrently, in one task.
pub(super) fn four_together(driver: &mut Driver) -> Timed<Vec<Delivery>> {
    let network = network(driver);
    driver.runtime.block_on(async {
        let before = start_timing();
        let (first, second, third, fourth) = tokio::join!(
            network.send_message(0),
            network.send_message(1),
            network.send_message(2),
            network.send_message(3),
        );
        timed(Vec::from([first, second, third, fourth].map(delivery)), before)
    })
}

pub(super) fn send_within(driver: &mut Driver, limit_ms: u64) -> Timed<Delivery> {
    let network = network(driver);
    driver.runtime.block_on(async {
        let before = start_timing();
        let limit = Duration::from_millis(limit_ms);
        let answer = network.send_with_timeout(CONTENT, limit).await;
        timed(delivery(answer), before)
    })
}

/// Like [`traffic`], with a deadline that is never reached.
pub(super) fn traffic_with_timeout(driver: &mut Driver, times: u16) -> Tally {
    let network = network(driver);
    driver.runtime.block_on(async {
        let mut outcomes = Vec::new();
        for number in 0..u32::from(times) {
            outcomes.push(delivery(network.send_with_timeout(number, Duration::MAX).await));
        }
        tally(&outcomes)
    })
}
