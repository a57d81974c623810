//! Calls to `NetworkSimulator`.

use super::Driver;
use ex10::{
    DropRule, LatencyConfig, LatencyRule, NetworkConfig, NetworkError, NetworkPartition, NetworkSimulator,
    PartitionType,
};
use ex10_protocol::{Delay, Kind, Lifetime, Node, Sent};
use runner::trace;
use std::time::{Duration, Instant};

pub(super) fn name(node: Node) -> String {
    format!("n{node}")
}

fn micros(micros: u32) -> Duration {
    Duration::from_micros(u64::from(micros))
}

fn rate(percent: u8) -> f64 {
    f64::from(percent) / 100.0
}

pub(super) fn network(seed: u64, loss: u8, latency: u32, jitter: u32) -> NetworkSimulator {
    let config = NetworkConfig {
        base_latency: micros(latency),
        jitter: micros(jitter),
        base_drop_rate: rate(loss),
        bandwidth: None,
    };
    NetworkSimulator::new(config, Some(seed))
}

pub(super) fn kind(kind: Kind) -> PartitionType {
    match kind {
        Kind::Bidirectional => PartitionType::Bidirectional,
        Kind::AsymmetricAtoB => PartitionType::AsymmetricAtoB,
        Kind::AsymmetricBtoA => PartitionType::AsymmetricBtoA,
    }
}

pub(super) fn partition(a: Vec<Node>, b: Vec<Node>, cut: Kind, life: Lifetime) -> NetworkPartition {
    let now = Instant::now();
    let past = now.checked_sub(Duration::from_millis(50)).unwrap_or(now);
    NetworkPartition {
        group_a: a.into_iter().map(name).collect(),
        group_b: b.into_iter().map(name).collect(),
        partition_type: kind(cut),
        duration: match life {
            Lifetime::Forever => None,
            Lifetime::Millis(millis) => Some(Duration::from_millis(millis)),
            Lifetime::OneHour => Some(Duration::from_secs(3600)),
            Lifetime::Expired => Some(Duration::from_millis(40)),
        },
        created_at: if life == Lifetime::Expired { past } else { now },
    }
}

pub(super) fn partition_others(driver: &Driver, count: u16) {
    for number in 0..count {
        let mut other = partition(Vec::new(), Vec::new(), Kind::Bidirectional, Lifetime::Forever);
        other.group_a.extend([format!("a{number}")]);
        other.group_b.extend([format!("b{number}")]);
        driver.runtime.block_on(driver.network.partition(other));
    }
}

pub(super) fn blocked_links(driver: &Driver) -> Vec<(Node, Node)> {
    driver.runtime.block_on(async {
        let mut pairs = Vec::new();
        for (from, to) in (0..5).flat_map(|from| (0..5).map(move |to| (from, to))) {
            if from != to && !driver.network.can_communicate(&name(from), &name(to)).await {
                pairs.push((from, to));
                trace::lose(trace::send(format_args!("n{from}"), format_args!("n{to}"), "blocked"));
            }
        }
        pairs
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

pub(super) fn delay(driver: &Driver, from: Option<Node>, to: Option<Node>, delay: Delay, percent: u8) {
    let rule = LatencyRule {
        from: from.map(name),
        to: to.map(name),
        latency: latency(delay),
        probability: rate(percent),
    };
    driver.runtime.block_on(driver.network.add_latency(rule));
}

pub(super) fn lose(driver: &Driver, from: Option<Node>, to: Option<Node>, dropped: u8, corrupted: u8) {
    let rule = DropRule {
        from: from.map(name),
        to: to.map(name),
        drop_rate: rate(dropped),
        corrupt_rate: rate(corrupted),
    };
    driver.runtime.block_on(driver.network.add_drop_rule(rule));
}

pub(super) fn lose_from_others(driver: &Driver, count: u16) {
    for number in 0..count {
        let rule = DropRule {
            from: Some(format!("a{number}")),
            to: None,
            drop_rate: 1.0,
            corrupt_rate: 0.0,
        };
        driver.runtime.block_on(driver.network.add_drop_rule(rule));
    }
}

pub(super) fn latencies(driver: &Driver, from: Node, to: Node, times: u16) -> Vec<u64> {
    let (from, to) = (name(from), name(to));
    driver.runtime.block_on(async {
        let mut all = Vec::new();
        for _ in 0..times {
            all.push(driver.network.get_latency(&from, &to).await.as_micros() as u64);
        }
        all
    })
}

pub(super) fn traffic(driver: &Driver, from: Node, to: Node, times: u16) -> Vec<Sent> {
    let (from, to) = (name(from), name(to));
    driver.runtime.block_on(async {
        let mut all = Vec::new();
        for message in 0..times {
            all.push(match driver.network.send(&from, &to, message).await {
                Ok(arrived) if arrived == message => Sent::Arrived,
                Ok(_) => Sent::Changed,
                Err(NetworkError::Partitioned { from: a, to: b }) if a == from && b == to => Sent::Partitioned,
                Err(NetworkError::Dropped) => Sent::Dropped,
                Err(NetworkError::Corrupted) => Sent::Corrupted,
                Err(_) => Sent::Other,
            });
        }
        // Long series are statistical, and would only clutter a diagram.
        for sent in all.iter().filter(|_| times <= 3) {
            let id = trace::send(&from, &to, format_args!("{sent:?}"));
            if *sent == Sent::Arrived {
                trace::deliver(id);
            } else {
                trace::lose(id);
            }
        }
        all
    })
}
