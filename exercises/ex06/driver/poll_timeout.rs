//! The choice of the timeout that `poll` gets.
//!
//! Zero is cheapest, because an empty poll may wait. But a broker may stop looking for messages at its
//! deadline, so the driver tries out timeouts once, on brokers of its own.

use super::{Driver, LARGE_POLL, clock, default_config};
use ex06::{ConsumedMessage, DeliverySemantics};
use std::sync::OnceLock;
use std::time::Duration;

/// The timeouts for a `poll` that looks for messages only until its deadline, from the cheapest to
/// those of the text's tests.
const TIMEOUTS: [Duration; 3] = [BRIEF_TIMEOUT, Duration::from_millis(10), Duration::from_millis(100)];
/// The shortest of the [`TIMEOUTS`].
const BRIEF_TIMEOUT: Duration = Duration::from_millis(1);
/// The timeout for such a `poll` if it also waits in real time, which thousands of empty polls add up.
const TINY_TIMEOUT: Duration = Duration::from_micros(50);
/// The most times that a timeout is tried, of which all but one may stall.
const ATTEMPTS: usize = 3;

/// The name of the probe's group and consumer.
const READER: &str = "probe";
/// The probe's topics. A `poll` may test its deadline after each topic or after each partition.
const TOPICS: [&str; 2] = ["first", "second"];
/// The number of partitions of each topic.
const PARTITIONS: u16 = 2;
/// The number of keys that the probe publishes to each topic.
const KEYS: u8 = 8;

/// Returns the timeout of a poll.
pub(super) fn poll_timeout(driver: &Driver) -> Duration {
    static TIMEOUT: OnceLock<Duration> = OnceLock::new();

    // Until then no message is due, and the script may not need the functions of the probe.
    let has_member = !driver.members.is_empty() || !driver.readers.is_empty();
    if has_member && driver.message_count > 0 {
        *TIMEOUT.get_or_init(choose_timeout)
    } else {
        Duration::ZERO
    }
}

/// Returns the shortest timeout with which `poll` misses the fewest messages.
fn choose_timeout() -> Duration {
    let mut best = Duration::ZERO;
    let mut fewest = count_missed(best);

    for timeout in TIMEOUTS {
        for _ in 0..ATTEMPTS {
            if fewest == 0 {
                break;
            }

            let missed = count_missed(timeout);
            if missed < fewest {
                best = timeout;
                fewest = missed;
            }
        }
    }

    let always_waits = !best.is_zero() && (0..ATTEMPTS).all(|_| waits_in_real_time());
    if always_waits && (0..ATTEMPTS).any(|_| count_missed(TINY_TIMEOUT) <= fewest) {
        TINY_TIMEOUT
    } else {
        best
    }
}

/// Polls a new broker after each publication. Counts the polls that miss the new message, and the
/// messages that never come.
fn count_missed(timeout: Duration) -> usize {
    let mut driver = subscribed_driver();
    let mut received = Vec::new();
    let mut missed = 0;

    for topic in TOPICS {
        for key in 0..KEYS {
            let message = driver.next_message(Some(vec![key]));
            let id = message.id.clone();
            let _ = driver.broker.publish(&topic.to_owned(), message);

            let (deliveries, _) = poll(&mut driver, timeout);
            let is_delivered = deliveries.iter().any(|delivery| delivery.message.id == id);
            missed += usize::from(!is_delivered);
            received.extend(deliveries);
        }
    }

    // A broker may wait for acknowledgements. Others are not asked for them, since the script may
    // not need that function.
    let mut acknowledged = 0;
    while acknowledged < received.len() && received.len() < driver.message_count {
        acknowledge(&mut driver, &received[acknowledged]);
        acknowledged += 1;

        let (deliveries, _) = poll(&mut driver, timeout);
        received.extend(deliveries);
    }
    missed + driver.message_count.saturating_sub(received.len())
}

/// Lets the probe's consumer acknowledge `delivery`. An error shows up as an empty poll.
fn acknowledge(driver: &mut Driver, delivery: &ConsumedMessage) {
    let name = READER.to_owned();
    let offsets = [((delivery.topic.clone(), delivery.partition), delivery.offset)];
    let _ = driver.broker.acknowledge(&name, &name, offsets.into_iter().collect());
}

/// Returns whether an empty poll lasts until its deadline without sleeping, as a busy loop does.
fn waits_in_real_time() -> bool {
    let (_, real_time) = poll(&mut subscribed_driver(), BRIEF_TIMEOUT);
    real_time >= BRIEF_TIMEOUT
}

/// Returns a new driver, whose broker has the probe's topics and consumer. An error shows up as an
/// empty poll.
fn subscribed_driver() -> Driver {
    let mut driver = Driver::default();
    let broker = &mut driver.broker;

    let names = Vec::from(TOPICS.map(str::to_owned));
    for name in &names {
        let _ = broker.create_topic(default_config(name.clone(), PARTITIONS));
    }

    let semantics = DeliverySemantics::AtLeastOnce;
    let _ = broker.join_group(READER.to_owned(), READER.to_owned(), names, semantics);
    driver
}

/// Lets the probe's consumer poll. Returns the messages, and the real time of the call.
fn poll(driver: &mut Driver, timeout: Duration) -> (Vec<ConsumedMessage>, Duration) {
    let name = READER.to_owned();
    let (result, real_time) = clock::skipping_sleeps(|| driver.broker.poll(&name, &name, LARGE_POLL, timeout));
    (result.unwrap_or_default(), real_time)
}
