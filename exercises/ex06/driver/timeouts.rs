//! Scenarios with real timeouts. An attempt that misses a deadline is repeated with longer
//! timeouts.

use super::{Driver, acks, groups, offsets, publishing, topics};
use ex06::BrokerConfig;
use ex06_protocol::{AfterCleanup, Semantics};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Outlasts the 1 ms timeouts of scripts.
const SHORT: Duration = Duration::from_millis(3);
/// The retention of the first attempt.
const RETENTION: Duration = Duration::from_millis(60);
/// The acknowledgement timeout of the first attempt.
const ACK_TIMEOUT: Duration = Duration::from_millis(30);
/// Extra sleep after a timeout.
const MARGIN: Duration = Duration::from_millis(10);
/// The maximum number of retries.
const DOUBLED: u32 = 3;

pub(super) fn wait() {
    sleep(SHORT);
}

/// A broker with one topic of one partition, and one consumer.
fn start(driver: &mut Driver, set: impl FnOnce(&mut BrokerConfig)) {
    driver.restart(set);
    // A failure here shows up as empty polls.
    let _ = topics::create(driver, 0, 1, None, None);
    let _ = groups::join(driver, (0, 0), &[0], Semantics::AtLeastOnce);
}

fn publish(driver: &mut Driver, messages: u8) {
    for _ in 0..messages {
        let _ = publishing::publish(driver, 0, None);
    }
}

fn offsets_polled(driver: &mut Driver) -> Vec<u64> {
    poll_offsets(driver, 0, 255)
}

fn poll_offsets(driver: &mut Driver, g: u8, max: usize) -> Vec<u64> {
    let records = groups::poll(driver, (g, 0), max).unwrap_or_default();
    records.into_iter().map(|record| record.offset).collect()
}

/// Runs `attempt`, doubling `time` whenever it returns `None` because the host was too slow.
fn in_time<T>(time: Duration, attempt: impl FnMut(Duration) -> Option<T>) -> Option<T> {
    (0..=DOUBLED).map(|times| time * 2_u32.pow(times)).find_map(attempt)
}

/// Cleans up `old` expired messages before `young` fresh ones. Returns when the fresh ones were
/// made, and the number removed.
fn clean_up(driver: &mut Driver, retention: Duration, old: u8, young: u8) -> (Instant, usize) {
    start(driver, |config| config.retention_ms = retention.as_millis() as u64);
    publish(driver, old);
    poll_offsets(driver, 0, 1);
    sleep(retention + MARGIN);
    let made = Instant::now();
    publish(driver, young);
    (made, driver.broker.cleanup_expired())
}

pub(super) fn poll_after_cleanup(driver: &mut Driver, old: u8, young: u8) -> Option<[Vec<String>; 2]> {
    in_time(RETENTION, |retention| {
        let (made, _) = clean_up(driver, retention, old, young);
        let _ = groups::join(driver, (1, 0), &[0], Semantics::AtLeastOnce);
        let ids = [0, 1].map(|g| {
            let records = groups::drain(driver, g)
                .polls
                .into_iter()
                .flat_map(|(_, records, _)| records);
            records.map(|record| record.message).collect()
        });
        (made.elapsed() + SHORT < retention).then_some(ids)
    })
}

pub(super) fn age(driver: &mut Driver, old: u8, young: u8) -> Option<AfterCleanup> {
    in_time(RETENTION, |retention| {
        let (made, removed) = clean_up(driver, retention, old, young);
        let next_poll = poll_offsets(driver, 0, young.into());
        let _ = groups::join(driver, (1, 0), &[0], Semantics::AtLeastOnce);
        let new_group = poll_offsets(driver, 1, 255);
        let seek_to_zero = offsets::seek(driver, (0, 0), 0, 0, 0);
        let _ = offsets::seek_to_beginning(driver, (0, 0), 0, 0);
        let after_seek_to_beginning = offsets_polled(driver);
        let last = offsets::end(driver, 0, 0).saturating_sub(1);
        let _ = offsets::seek(driver, (0, 0), 0, 0, last);
        let after_seek_to_last = offsets_polled(driver);
        let _ = offsets::seek_to_end(driver, (0, 0), 0, 0);
        publish(driver, 1);
        let after_seek_to_end = offsets_polled(driver);
        (made.elapsed() + SHORT < retention).then_some(AfterCleanup {
            removed,
            after_seek_to_beginning,
            next_poll,
            new_group,
            after_seek_to_last,
            after_seek_to_end,
            seek_to_zero,
        })
    })
}

pub(super) fn time_out(driver: &mut Driver, messages: u8, acknowledged: u8) -> Option<Vec<u64>> {
    in_time(ACK_TIMEOUT, |ack_timeout| {
        start(driver, |config| config.ack_timeout_ms = ack_timeout.as_millis() as u64);
        publish(driver, messages);
        let got = Instant::now();
        offsets_polled(driver);
        if acknowledged > 0 {
            let _ = acks::acknowledge_up_to(driver, (0, 0), acknowledged - 1);
        }
        if got.elapsed() + SHORT >= ack_timeout {
            return None;
        }
        sleep(ack_timeout + MARGIN);
        Some(offsets_polled(driver))
    })
}

pub(super) fn acknowledge_redelivery(driver: &mut Driver) -> Option<Vec<u64>> {
    in_time(ACK_TIMEOUT, |timeout| {
        start(driver, |config| config.ack_timeout_ms = timeout.as_millis() as u64);
        publish(driver, 1);
        offsets_polled(driver);
        sleep(timeout + MARGIN);

        let delivered = Instant::now();
        groups::refuse(driver, (0, 0), 1);
        let is_held = !offsets_polled(driver).is_empty();
        let is_acknowledged = is_held && acks::acknowledge(driver, (0, 0)).is_ok();
        if !is_acknowledged || delivered.elapsed() + SHORT >= timeout {
            return None;
        }

        sleep(timeout + MARGIN);
        Some(offsets_polled(driver))
    })
}

pub(super) fn poll_around_timeouts(driver: &mut Driver) -> Option<Vec<[Vec<u64>; 2]>> {
    in_time(ACK_TIMEOUT, |timeout| {
        start(driver, |config| {
            config.ack_timeout_ms = timeout.as_millis() as u64;
            config.max_unacked_messages = 3;
        });
        (0..3)
            .map(|_| {
                publish(driver, 1);
                sleep(timeout * 2 / 3);
                let delivered = Instant::now();
                let due = poll_offsets(driver, 0, 3);
                sleep(timeout / 2);
                let early = poll_offsets(driver, 0, 1);
                (delivered.elapsed() + SHORT < timeout).then_some([due, early])
            })
            .collect()
    })
}

pub(super) fn nack_around_timeout(driver: &mut Driver) -> Option<Vec<String>> {
    in_time(ACK_TIMEOUT, |timeout| {
        let reject = |driver: &mut Driver, times| {
            let delivered = Instant::now();
            groups::refuse(driver, (0, 0), times);
            (delivered.elapsed() + SHORT < timeout).then_some(())
        };
        start(driver, |config| config.ack_timeout_ms = timeout.as_millis() as u64);
        topics::create_dead_letters(driver, 0);
        publish(driver, 1);
        reject(driver, 4)?;
        offsets_polled(driver);
        sleep(timeout + MARGIN);
        reject(driver, 1)?;
        Some(groups::dead_letters(driver, 0))
    })
}
