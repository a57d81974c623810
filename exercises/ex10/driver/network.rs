//! Calls to `NetworkSimulator`.

use super::{Driver, probability};
use ex10::{
    DropRule, LatencyConfig, LatencyRule, NetworkConfig, NetworkError, NetworkPartition, NetworkSimulator,
    PartitionType,
};
use ex10_protocol::{BlockedLink, Delay, Kind, Lifetime, NODES, Node, Sent};
use runner::errors::*;
use runner::trace;
use std::time::{Duration, Instant};

/// The longest series of messages that a diagram shows. Longer series are statistical.
const LONGEST_DRAWN_SERIES: u16 = 3;

pub(super) fn name(node: Node) -> String {
    format!("n{node}")
}

fn micros(micros: u32) -> Duration {
    Duration::from_micros(u64::from(micros))
}

/// Creates a network. `loss` is in percent, and `latency` and `jitter` are in microseconds.
pub(super) fn create(seed: u64, loss: u8, latency: u32, jitter: u32) -> NetworkSimulator {
    let config = NetworkConfig {
        base_latency: micros(latency),
        jitter: micros(jitter),
        base_drop_rate: probability(loss),
        bandwidth: None,
    };
    NetworkSimulator::new(config, Some(seed))
}

pub(super) fn partition_type(kind: Kind) -> PartitionType {
    match kind {
        Kind::Bidirectional => PartitionType::Bidirectional,
        Kind::AsymmetricAtoB => PartitionType::AsymmetricAtoB,
        Kind::AsymmetricBtoA => PartitionType::AsymmetricBtoA,
    }
}

/// Returns a partition between two groups. It starts now, unless it is to have expired already.
pub(super) fn partition(group_a: Vec<String>, group_b: Vec<String>, kind: Kind, life: Lifetime) -> NetworkPartition {
    const EXPIRED_DURATION: Duration = Duration::from_millis(40);
    const EXPIRED_AGE: Duration = Duration::from_millis(50);

    let duration = match life {
        Lifetime::Forever => None,
        Lifetime::Millis(millis) => Some(Duration::from_millis(millis)),
        Lifetime::OneHour => Some(Duration::from_secs(3600)),
        Lifetime::Expired => Some(EXPIRED_DURATION),
    };

    let now = Instant::now();
    let created_at = match life {
        Lifetime::Expired => now.checked_sub(EXPIRED_AGE).unwrap_or(now),
        _ => now,
    };

    NetworkPartition {
        group_a: group_a.into_iter().collect(),
        group_b: group_b.into_iter().collect(),
        partition_type: partition_type(kind),
        duration,
        created_at,
    }
}

/// Returns the links `(from, to)` between the first nodes for which `can_communicate` is false.
pub(super) fn blocked_links(driver: &Driver) -> Vec<BlockedLink> {
    driver.runtime.block_on(async {
        let mut blocked = Vec::new();
        for from in 0..NODES {
            for to in 0..NODES {
                if from == to
                    || driver
                        .network()
                        .can_communicate(&driver.name(from), &driver.name(to))
                        .await
                {
                    continue;
                }
                blocked.push(BlockedLink(from, to));

                let arrow = trace::send(format_args!("n{from}"), format_args!("n{to}"), "!can_communicate");
                trace::lose(arrow);
            }
        }
        blocked
    })
}

pub(super) fn latency(delay: Delay) -> LatencyConfig {
    match delay {
        Delay::Fixed(time) => LatencyConfig::Fixed(micros(time)),
        Delay::Uniform(min, max) => LatencyConfig::Uniform {
            min: micros(min),
            max: micros(max),
        },
        Delay::Normal(mean, std_dev) => LatencyConfig::Normal {
            mean: micros(mean),
            std_dev: micros(std_dev),
        },
        Delay::Exponential(mean) => LatencyConfig::Exponential { mean: micros(mean) },
    }
}

pub(super) fn add_latency(driver: &Driver, from: Option<Node>, to: Option<Node>, delay: Delay, percent: u8) {
    let rule = LatencyRule {
        from: from.map(|node| driver.name(node)),
        to: to.map(|node| driver.name(node)),
        latency: latency(delay),
        probability: probability(percent),
    };
    driver.runtime.block_on(driver.network().add_latency(rule));
}

pub(super) fn add_drop_rule(driver: &Driver, from: Option<Node>, to: Option<Node>, dropped: u8, corrupted: u8) {
    let rule = DropRule {
        from: from.map(|node| driver.name(node)),
        to: to.map(|node| driver.name(node)),
        drop_rate: probability(dropped),
        corrupt_rate: probability(corrupted),
    };
    driver.runtime.block_on(driver.network().add_drop_rule(rule));
}

/// Draws `times` latencies of a link, in whole microseconds.
pub(super) fn latencies(driver: &Driver, from: Node, to: Node, times: u16) -> Vec<u64> {
    let from = driver.name(from);
    let to = driver.name(to);

    driver.runtime.block_on(async {
        let mut latencies = Vec::new();
        for _ in 0..times {
            let latency = driver.network().get_latency(&from, &to).await;
            latencies.push(latency.as_micros() as u64);
        }
        latencies
    })
}

/// Sends `times` numbered messages over a link, and returns the result of each.
pub(super) fn send(driver: &Driver, from: Node, to: Node, times: u16) -> Vec<Sent> {
    let sender = driver.name(from);
    let receiver = driver.name(to);

    let mut results = Vec::new();
    driver.runtime.block_on(async {
        for message in 0..times {
            let result = match driver.network().send(&sender, &receiver, message).await {
                Ok(arrived) if arrived == message => Sent::Arrived,
                Ok(_) => Sent::Changed,
                Err(NetworkError::Partitioned { from, to }) if from == sender && to == receiver => Sent::Partitioned,
                Err(NetworkError::Dropped) => Sent::Dropped,
                Err(NetworkError::Corrupted) => Sent::Corrupted,
                Err(error) => Sent::Other(AnyError(&error).variant()),
            };
            results.push(result);
        }
    });

    if times <= LONGEST_DRAWN_SERIES {
        draw_messages(&sender, &receiver, &results);
    }
    results
}

/// Records an arrow in the diagram for each message.
fn draw_messages(sender: &str, receiver: &str, results: &[Sent]) {
    for result in results {
        let arrow = trace::send(sender, receiver, format_args!("{result:?}"));
        if matches!(result, Sent::Arrived | Sent::Changed) {
            trace::deliver(arrow);
        } else {
            trace::lose(arrow);
        }
    }
}
