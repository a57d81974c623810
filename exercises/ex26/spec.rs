//! The public checks: what the statement says, in examples that a student can read and run.

use ex26::{LamportClock, LamportTimestamp, NTPClient, PhysicalClock, VectorClock, VectorComparison};
use std::time::{Duration, Instant, SystemTime};

/// R1: `calculate_skew` of the current time is almost zero.
#[test]
fn test_clock_skew() {
    let clock = PhysicalClock::new();
    let before = Instant::now();
    let remote = SystemTime::now();
    let skew = clock.calculate_skew(remote);
    // Allow for the time that the test itself takes.
    assert!(
        skew < Duration::from_millis(10) + before.elapsed(),
        "the current time must have almost no skew"
    );
}

/// The error that is accepted in a reading of the system clock.
const TOLERANCE: Duration = Duration::from_millis(10);

/// Returns a clock whose time of creation cannot pass for the current time.
fn aged_clock() -> PhysicalClock {
    let clock = PhysicalClock::new();
    std::thread::sleep(3 * TOLERANCE);
    clock
}

/// R1: `wall_time` is the system time.
#[test]
fn test_wall_time() {
    let clock = aged_clock();

    // Retried, because the system clock may be set back between two readings.
    let is_right = |_| {
        let start = SystemTime::now();
        let time = clock.wall_time();

        let margin = TOLERANCE + start.elapsed().unwrap_or_default();
        (start - margin..=start + margin).contains(&time)
    };
    assert!((0..3).any(is_right), "`wall_time` must be the system time");
}

/// R1: `calculate_skew` is the distance from `wall_time`, whichever clock is ahead.
#[test]
fn test_skew_is_a_distance() {
    let clock = aged_clock();

    for gap in [Duration::from_millis(1500), Duration::from_secs(86_400)] {
        // Retried, because the system clock may be set back between two readings.
        let is_right = |_| {
            let start = SystemTime::now();
            let skews = [start + gap, start - gap].map(|remote| clock.calculate_skew(remote));

            let margin = TOLERANCE + start.elapsed().unwrap_or_default();
            skews.iter().all(|skew| skew.abs_diff(gap) <= margin)
        };
        assert!((0..3).any(is_right), "a time {gap:?} away must have that skew");
    }
}

/// R2: at 100 ppm, `estimate_drift` is 0.36 s for an hour.
#[test]
fn test_clock_drift() {
    let mut clock = PhysicalClock::new();
    clock.set_drift_rate(100.0);
    let drift = clock.estimate_drift(Duration::from_secs(3600));
    assert!(drift > Duration::from_millis(300));
}

/// Asserts that `synchronized_time` is within a second of the system time, and advances. `created`
/// is the time at which the client was created.
fn assert_follows_the_system_time(client: &NTPClient, created: Instant) {
    let apart = match client.synchronized_time().duration_since(SystemTime::now()) {
        Ok(ahead) => ahead,
        Err(behind) => behind.duration(),
    };
    assert!(
        apart < Duration::from_secs(1) + created.elapsed(),
        "the synchronized time must be within a second of the system time"
    );

    let earlier = client.synchronized_time();
    std::thread::sleep(Duration::from_millis(10));
    assert_ne!(client.synchronized_time(), earlier);
}

/// R3: with a server, `sync` succeeds.
#[tokio::test]
async fn test_ntp_sync() {
    let mut client = NTPClient::new(vec!["time.example".to_owned()]);
    assert!(client.sync().await.is_ok());
}

/// R3: a new client has no offset, so `synchronized_time` is close to the system time.
#[test]
fn test_time_before_sync() {
    let created = Instant::now();
    let client = NTPClient::new(vec!["time.example".to_owned()]);
    assert_follows_the_system_time(&client, created);
}

/// R3: after `sync`, `synchronized_time` is close to the system time.
#[tokio::test]
async fn test_time_after_sync() {
    let created = Instant::now();
    let mut client = NTPClient::new(vec!["time.example".to_owned()]);
    assert!(client.sync().await.is_ok());
    assert_follows_the_system_time(&client, created);
}

/// R4: `tick` and `send` add 1 to a Lamport clock, and `receive` takes the maximum plus 1.
#[test]
fn test_lamport_rules() {
    let mut clock1 = LamportClock::new(1);
    let mut clock2 = LamportClock::new(2);
    clock1.tick();
    assert_eq!(clock1.time(), 1);
    let stamp = clock1.send();
    assert_eq!(stamp.time, 2);
    clock2.receive(&stamp);
    assert_eq!(clock2.time(), 3);
}

/// R6: `limitation_example` states the limitation of Lamport clocks.
#[test]
fn test_lamport_limitation() {
    assert!(LamportClock::limitation_example().contains("does not imply"));
}

/// R7: `tick`, `send` and `receive` add 1 to the own entry, and `receive` takes the other entries.
#[test]
fn test_vector_clock_rules() {
    let mut clock1 = VectorClock::new(1);
    let mut clock2 = VectorClock::new(2);
    clock1.tick();
    assert_eq!(clock1.clock_entry(1), 1);
    let sent = clock1.send();
    assert_eq!(sent.get(&1), Some(&2));
    clock2.receive(&sent);
    assert_eq!((clock2.clock_entry(1), clock2.clock_entry(2)), (2, 1));
}

/// R8: `compare` finds independent events concurrent, and a sending before its reception.
#[test]
fn test_vector_comparison() {
    let mut clock1 = VectorClock::new(1);
    let mut clock2 = VectorClock::new(2);
    clock1.tick();
    clock1.tick();
    // Without this tick, the first clock is after the second.
    clock2.tick();
    assert_eq!(clock1.compare(&clock2), VectorComparison::Concurrent);
    let sent = clock1.send();
    clock2.receive(&sent);
    assert_eq!(clock1.compare(&clock2), VectorComparison::HappenedBefore);
}

/// R12: timestamps are ordered by their time, and then by their node.
#[test]
fn test_timestamp_order() {
    let stamp = |time, node_id| LamportTimestamp { time, node_id };
    assert!(stamp(1, 9) < stamp(2, 1), "the time must decide first");
    assert!(stamp(2, 1) < stamp(2, 2), "the node must break a tie");
}
