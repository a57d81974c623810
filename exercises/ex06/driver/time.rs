//! Waiting. What has to be over is waited for a little longer than it takes; what has to be in time is timed, and done again with more
//! time if the machine was too slow for it.

use super::{Driver, acks, groups, offsets, publishing, topics};
use ex06::BrokerConfig;
use ex06_protocol::{Aged, Semantics};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Longer than the millisecond that the scripts call short.
const SHORT: Duration = Duration::from_millis(3);
/// How long messages are kept that shall become too old.
const RETENTION: Duration = Duration::from_millis(60);
/// How long a consumer has that shall be too slow.
const ACK_TIMEOUT: Duration = Duration::from_millis(30);
/// What is waited longer than that.
const MARGIN: Duration = Duration::from_millis(10);
/// How often such a time is doubled at most.
const DOUBLED: u32 = 3;

pub(super) fn wait() {
    sleep(SHORT);
}

/// A broker with one topic of one partition, and one consumer.
fn start(driver: &mut Driver, set: impl FnOnce(&mut BrokerConfig)) {
    driver.restart(set);
    // If this is refused nothing will be polled, which says enough.
    let _ = topics::create(driver, 0, 1, None, None);
    let _ = groups::join(driver, (0, 0), &[0], Semantics::AtLeastOnce);
}

fn publish(driver: &mut Driver, messages: u8) {
    for _ in 0..messages {
        let _ = publishing::publish(driver, 0, None);
    }
}

fn offsets_polled(driver: &mut Driver) -> Vec<u64> {
    let records = groups::poll(driver, (0, 0), u8::MAX).unwrap_or_default();
    records.into_iter().map(|record| record.offset).collect()
}

/// Does something that has to be in time, and again with twice the time if it was late.
fn in_time<T>(time: Duration, attempt: impl FnMut(Duration) -> Option<T>) -> Option<T> {
    (0..=DOUBLED).map(|times| time * 2_u32.pow(times)).find_map(attempt)
}

pub(super) fn age(driver: &mut Driver, old: u8, young: u8) -> Option<Aged> {
    in_time(RETENTION, |retention| {
        start(driver, |config| config.retention_ms = retention.as_millis() as u64);
        publish(driver, old);
        sleep(retention + MARGIN);
        let made = Instant::now();
        publish(driver, young);
        let removed = driver.broker.cleanup_expired();
        let sought = offsets::seek(driver, (0, 0), 0, 0, 0);
        let _ = offsets::seek_to_beginning(driver, (0, 0), 0, 0);
        let offsets = offsets_polled(driver);
        (made.elapsed() < retention).then_some(Aged {
            removed,
            offsets,
            sought,
        })
    })
}

pub(super) fn neglect(driver: &mut Driver, messages: u8, acknowledged: u8) -> Option<Vec<u64>> {
    in_time(ACK_TIMEOUT, |ack_timeout| {
        start(driver, |config| config.ack_timeout_ms = ack_timeout.as_millis() as u64);
        publish(driver, messages);
        let got = Instant::now();
        offsets_polled(driver);
        if acknowledged > 0 {
            let _ = acks::acknowledge_up_to(driver, (0, 0), acknowledged - 1);
        }
        if got.elapsed() >= ack_timeout {
            return None;
        }
        sleep(ack_timeout + MARGIN);
        Some(offsets_polled(driver))
    })
}
