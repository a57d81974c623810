//! Executes protocol steps on the submission.

mod histories;

use ex26::{LamportClock, LamportTimestamp, NTPClient, NTPSample, PhysicalClock, VectorClock, VectorComparison};
use ex26_protocol::{Entries, Event, Happening, Moment, Nanos, Order, Relation, Sample, Stamp, Times, happenings};
use runner::collections::{VecMap, to_btree_map};
use runner::sorting::sort;
use runner::trace;
use std::collections::BTreeMap;
use std::time::{Duration, SystemTime};

/// The NTP client and the logical clocks, by node, that steps have created.
#[derive(Default)]
pub struct Driver {
    client: Option<NTPClient>,
    lamports: VecMap<u32, LamportClock>,
    vectors: VecMap<u32, VectorClock>,
}

impl Driver {
    fn client(&mut self) -> &mut NTPClient {
        self.client
            .get_or_insert_with(|| NTPClient::new(vec!["server".to_owned()]))
    }

    fn lamport_clock(&mut self, node: u32) -> &mut LamportClock {
        self.lamports.entry(node).or_insert_with(|| LamportClock::new(node))
    }

    fn vector_clock(&mut self, node: u32) -> &mut VectorClock {
        self.vectors.entry(node).or_insert_with(|| VectorClock::new(node))
    }
}

fn system_time(moment: Moment) -> SystemTime {
    let distance = Duration::from_nanos_u128(moment.unsigned_abs());
    if moment < 0 {
        SystemTime::UNIX_EPOCH - distance
    } else {
        SystemTime::UNIX_EPOCH + distance
    }
}

/// Returns `end - start` in nanoseconds, which is negative if `end` is earlier.
fn nanos_between(start: SystemTime, end: SystemTime) -> i128 {
    match end.duration_since(start) {
        Ok(after) => after.as_nanos() as i128,
        Err(before) => -(before.duration().as_nanos() as i128),
    }
}

fn ntp_sample(sample: Sample) -> NTPSample {
    NTPSample {
        t1: system_time(sample.t1),
        t2: system_time(sample.t2),
        t3: system_time(sample.t3),
        t4: system_time(sample.t4),
    }
}

fn to_timestamp(stamp: Stamp) -> LamportTimestamp {
    LamportTimestamp {
        time: stamp.time,
        node_id: stamp.node_id,
    }
}

fn to_stamp(timestamp: &LamportTimestamp) -> Stamp {
    Stamp {
        time: timestamp.time,
        node_id: timestamp.node_id,
    }
}

/// Returns a clock whose drift rate was set to each of `rates` in turn.
fn drifting_clock(rates: Vec<f64>) -> PhysicalClock {
    let mut clock = PhysicalClock::new();
    for ppm in rates {
        clock.set_drift_rate(ppm);
    }
    clock
}

/// Records `history` for a space-time diagram. `states` describes the clock of the acting process
/// after each event.
fn trace_history(history: &[Happening], states: &[String]) {
    let name = |happening: &Happening| format!("p{}", happening.process);

    // For each reception, the message that arrives.
    let mut arriving = vec![trace::MessageId::default(); history.len()];

    for (at, happening) in history.iter().enumerate() {
        match happening.event {
            Event::Local(_) => trace::local(name(happening), "tick()"),
            Event::Send(_) => trace::local(name(happening), format_args!("m{at} = send()")),
            Event::Receive(..) => trace::deliver(arriving[at]),
        }
        trace::state(name(happening), format_args!("e{at}: {}", states[at]));

        // A message gets one arrow for each of its receptions.
        for (received_at, reception) in history.iter().enumerate() {
            if reception.sent_at == Some(at) {
                arriving[received_at] = trace::send(name(happening), name(reception), format_args!("m{at}"));
            }
        }
    }
}

fn relation(comparison: VectorComparison) -> Relation {
    match comparison {
        VectorComparison::HappenedBefore => Relation::HappenedBefore,
        VectorComparison::HappenedAfter => Relation::HappenedAfter,
        VectorComparison::Concurrent => Relation::Concurrent,
        VectorComparison::Equal => Relation::Equal,
        #[allow(unreachable_patterns, reason = "a submission may add variants")]
        _ => panic!("`compare` returned none of the four relations"),
    }
}

impl Times for Driver {
    fn drift(&mut self, rates: Vec<f64>, elapsed_ns: u64) -> Nanos {
        let drift = drifting_clock(rates).estimate_drift(Duration::from_nanos(elapsed_ns));
        Nanos(drift.as_nanos() as i128)
    }

    fn offset(&mut self, sample: Sample) -> Nanos {
        Nanos(ntp_sample(sample).offset())
    }

    fn delay(&mut self, sample: Sample) -> Nanos {
        Nanos(ntp_sample(sample).delay().as_nanos() as i128)
    }

    fn apply(&mut self, sample: Sample) {
        self.client().apply(&ntp_sample(sample));
    }

    fn synchronized_at(&mut self, local: Moment) -> Nanos {
        let time = self.client().synchronized_at(system_time(local));
        Nanos(nanos_between(SystemTime::UNIX_EPOCH, time))
    }

    fn synchronized_time(&mut self) -> bool {
        // The system clock may be set back between two readings.
        const ATTEMPTS: usize = 3;

        let client = self.client();
        for _ in 0..ATTEMPTS {
            let start = SystemTime::now();
            let time = client.synchronized_time();
            let end = SystemTime::now();

            if client.synchronized_at(start) <= time && time <= client.synchronized_at(end) {
                return true;
            }
        }
        false
    }

    fn lamport(&mut self, events: Vec<Event>) -> Vec<Stamp> {
        let history = happenings(&events);
        let stamps = histories::stamp_of_each_event(&history);

        if trace::is_on() {
            let states: Vec<String> = stamps.iter().map(|stamp| format!("time = {}", stamp.time)).collect();
            trace_history(&history, &states);
        }
        stamps
    }

    fn vectors(&mut self, events: Vec<Event>) -> Vec<Vec<u64>> {
        let clocks = histories::vector_clock_of_each_event(&happenings(&events));
        clocks.iter().map(histories::counts).collect()
    }

    fn relations(&mut self, events: Vec<Event>) -> Vec<Vec<Relation>> {
        let clocks = histories::vector_clock_of_each_event(&happenings(&events));

        let mut rows = Vec::new();
        for first in &clocks {
            let row = clocks.iter().map(|second| relation(first.compare(second)));
            rows.push(row.collect());
        }
        rows
    }

    fn sorted(&mut self, stamps: Vec<Stamp>) -> Vec<Stamp> {
        let mut timestamps: Vec<LamportTimestamp> = stamps.into_iter().map(to_timestamp).collect();
        sort(&mut timestamps);
        timestamps.iter().map(to_stamp).collect()
    }

    fn stamps_are_equal(&mut self, first: Stamp, second: Stamp) -> bool {
        to_timestamp(first) == to_timestamp(second)
    }

    fn stamp_is_less(&mut self, first: Stamp, second: Stamp) -> bool {
        to_timestamp(first) < to_timestamp(second)
    }

    fn compare_stamps(&mut self, first: Stamp, second: Stamp) -> Order {
        to_timestamp(first).cmp(&to_timestamp(second)).into()
    }

    fn lamport_time(&mut self, node: u32) -> u64 {
        self.lamport_clock(node).time()
    }

    fn lamport_tick(&mut self, node: u32) -> u64 {
        self.lamport_clock(node).tick()
    }

    fn lamport_send(&mut self, node: u32) -> Stamp {
        to_stamp(&self.lamport_clock(node).send())
    }

    fn lamport_receive(&mut self, node: u32, time: u64, from: u32) {
        self.lamport_clock(node)
            .receive(&LamportTimestamp { time, node_id: from });
    }

    fn vector_tick(&mut self, node: u32) {
        self.vector_clock(node).tick();
    }

    fn vector_send(&mut self, node: u32) -> BTreeMap<u32, u64> {
        let counts = self.vector_clock(node).send().into_iter();
        to_btree_map(counts.filter(|(_, count)| *count > 0))
    }

    fn vector_receive(&mut self, node: u32, entries: Entries) {
        self.vector_clock(node).receive(&entries.into_iter().collect());
    }

    fn vector_compare(&mut self, node: u32, other: u32) -> Option<Relation> {
        let clock = self.vectors.get(&node)?;
        let other_clock = self.vectors.get(&other)?;
        Some(relation(clock.compare(other_clock)))
    }
}
