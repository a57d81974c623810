//! Executes protocol steps on the submission.

mod order;

use ex26::{
    LamportClock, LamportTimestamp, NTPClient, NTPError, NTPSample, PhysicalClock, VectorClock, VectorComparison,
};
use ex26_protocol::{Entries, Event, Happening, Moment, PROCESSES, Relation, Resync, Sample, Stamp, Times, happenings};
use runner::collections::{VecMap, to_btree_map};
use runner::sorting::sort;
use runner::trace;
use std::collections::{BTreeMap, HashMap};
use std::time::{Duration, Instant, SystemTime};

/// The logical clocks that single-call steps have created, by node.
#[derive(Default)]
pub struct Driver {
    lamports: VecMap<u32, LamportClock>,
    vectors: VecMap<u32, VectorClock>,
}

impl Driver {
    fn lamport_clock(&mut self, node: u32) -> &mut LamportClock {
        self.lamports.entry(node).or_insert_with(|| LamportClock::new(node))
    }

    fn vector_clock(&mut self, node: u32) -> &mut VectorClock {
        self.vectors.entry(node).or_insert_with(|| VectorClock::new(node))
    }
}

fn moment(moment: Moment) -> SystemTime {
    let distance = Duration::from_nanos_u128(moment.unsigned_abs());
    if moment < 0 {
        SystemTime::UNIX_EPOCH - distance
    } else {
        SystemTime::UNIX_EPOCH + distance
    }
}

/// How far a time is after another, in ns.
fn after(earlier: SystemTime, later: SystemTime) -> i128 {
    match later.duration_since(earlier) {
        Ok(after) => after.as_nanos() as i128,
        Err(before) => -(before.duration().as_nanos() as i128),
    }
}

fn sample(sample: Sample) -> NTPSample {
    NTPSample {
        t1: moment(sample.t1),
        t2: moment(sample.t2),
        t3: moment(sample.t3),
        t4: moment(sample.t4),
    }
}

/// Returns a clock whose drift rate was set to each of `rates` in turn.
fn drifting(rates: Vec<f64>) -> PhysicalClock {
    let mut clock = PhysicalClock::new();
    for ppm in rates {
        clock.set_drift_rate(ppm);
    }
    clock
}

/// The vector clocks of the processes after each event. `VectorClock` need not be `Clone`, so each
/// prefix of the history is replayed.
fn clocks(history: &[Happening]) -> Vec<VectorClock> {
    let after = |(at, last): (usize, &Happening)| replay(&history[..=at]).swap_remove(last.process as usize);
    let clocks: Vec<VectorClock> = history.iter().enumerate().map(after).collect();
    if trace::is_on() {
        trace_history(history, clocks.iter().map(|clock| format!("{:?}", entries(clock))));
    }
    clocks
}

fn entries(clock: &VectorClock) -> Vec<u64> {
    (0..PROCESSES).map(|node| clock.get(node)).collect()
}

/// Traces `history`, given the clock of the acting process after each event.
fn trace_history(history: &[Happening], clocks: impl Iterator<Item = String>) {
    let name = |happening: &Happening| format!("p{}", happening.process);
    let mut arriving = vec![trace::MessageId::default(); history.len()];
    for (at, (happening, clock)) in history.iter().zip(clocks).enumerate() {
        match happening.event {
            Event::Local(_) => trace::local(name(happening), "tick"),
            Event::Send(_) => trace::local(name(happening), format_args!("send m{at}")),
            Event::Receive(..) => trace::deliver(arriving[at]),
        }
        trace::state(name(happening), clock);
        for (later, id) in history.iter().zip(&mut arriving) {
            if later.sent_at == Some(at) {
                *id = trace::send(name(happening), name(later), format_args!("m{at}"));
            }
        }
    }
}

/// Returns the vector clock of each process at the end of `history`.
fn replay(history: &[Happening]) -> Vec<VectorClock> {
    let mut clocks: Vec<VectorClock> = (0..PROCESSES).map(VectorClock::new).collect();
    let mut sent: HashMap<usize, HashMap<u32, u64>> = HashMap::new();
    for (at, happening) in history.iter().enumerate() {
        let clock = &mut clocks[happening.process as usize];
        match happening.event {
            Event::Local(_) => clock.tick(),
            Event::Send(_) => {
                sent.insert(at, clock.send());
            }
            Event::Receive(..) => {
                if let Some(message) = happening.sent_at.and_then(|sent_at| sent.get(&sent_at)) {
                    clock.receive(message);
                }
            }
        }
    }
    clocks
}

fn relation(comparison: VectorComparison) -> Relation {
    match comparison {
        VectorComparison::HappenedBefore => Relation::Before,
        VectorComparison::HappenedAfter => Relation::After,
        VectorComparison::Concurrent => Relation::Concurrent,
        VectorComparison::Equal => Relation::Equal,
    }
}

impl Times for Driver {
    fn skew(&mut self, local: Moment, remote: Moment) -> i128 {
        PhysicalClock::signed_skew(moment(local), moment(remote))
    }

    fn drift(&mut self, rates: Vec<f64>, nanos: u64) -> i128 {
        let drift = drifting(rates).estimate_drift(Duration::from_nanos(nanos));
        drift.as_nanos() as i128
    }

    fn signed_drift(&mut self, rates: Vec<f64>, nanos: u64) -> i128 {
        drifting(rates).signed_drift(Duration::from_nanos(nanos))
    }

    fn offset(&mut self, sample: Sample) -> i128 {
        self::sample(sample).offset()
    }

    fn delay(&mut self, sample: Sample) -> i128 {
        self::sample(sample).delay().as_nanos() as i128
    }

    fn apply(&mut self, samples: Vec<Sample>, local: Moment) -> (i128, i128) {
        let mut client = NTPClient::new(vec!["server".to_owned()]);
        for one in samples {
            // Exposes clients that cache a result or refuse to go back in time.
            let _ = client.synchronized_at(moment(local));
            client.apply(&sample(one));
        }
        let local = moment(local);
        (client.offset(), after(local, client.synchronized_at(local)))
    }

    fn correction(&mut self, samples: Vec<Sample>, local: Moment) -> i128 {
        let mut client = NTPClient::new(vec!["server".to_owned()]);
        for one in samples {
            client.apply(&sample(one));
            // Exposes clients that cache a result or refuse to go back in time.
            let _ = client.synchronized_at(moment(local));
        }
        after(moment(local), client.synchronized_at(moment(local)))
    }

    fn current_correction(&mut self, samples: Vec<Sample>) -> Option<i128> {
        const SECOND: i128 = 1_000_000_000;

        let mut client = NTPClient::new(vec!["server".to_owned()]);
        for one in samples {
            client.apply(&sample(one));
        }

        // Retried, because the process may be suspended, or the clock set, between two readings.
        for _ in 0..10 {
            let start = SystemTime::now();
            let time = client.synchronized_time();
            let elapsed = after(start, SystemTime::now());
            if (0..SECOND / 4).contains(&elapsed) {
                return Some((after(start, time) + SECOND / 2).div_euclid(SECOND));
            }
        }
        None
    }

    fn sync(&mut self, servers: u16, calls: u8) -> Vec<bool> {
        let servers = (0..servers).map(|number| format!("server-{number}"));
        let mut client = NTPClient::new(servers.collect());
        (0..calls)
            .map(|_| !matches!(runner::block_on(client.sync()), Err(NTPError::NoServers)))
            .collect()
    }

    fn synchronized_time(&mut self, samples: Vec<Sample>) -> Vec<bool> {
        let mut client = NTPClient::new(vec!["server".to_owned()]);
        let agrees = |one| {
            client.apply(&sample(one));
            // Retried, because the system clock may be set back between two readings.
            (0..3).any(|_| {
                let (start, time, end) = (SystemTime::now(), client.synchronized_time(), SystemTime::now());
                (client.synchronized_at(start)..=client.synchronized_at(end)).contains(&time)
            })
        };
        samples.into_iter().map(agrees).collect()
    }

    fn resync(&mut self, samples: Vec<Sample>) -> Vec<Resync> {
        let mut client = NTPClient::new(vec!["server".to_owned()]);
        let mut rounds = Vec::new();
        for one in samples {
            client.apply(&sample(one));
            let (old, start) = (client.offset(), Instant::now());
            let returned = runner::block_on(client.sync());
            let (new, margin) = (client.offset(), start.elapsed() + Duration::from_secs(1));
            rounds.push(Resync {
                had_offset: old != 0,
                adopts_server_time: new != old && new.unsigned_abs() < margin.as_nanos(),
                returns_offset: returned
                    .is_ok_and(|offset| offset.as_nanos().abs_diff(new.unsigned_abs()) <= 1_000_000),
            });
        }
        rounds
    }

    fn lamport(&mut self, events: Vec<Event>) -> Vec<Stamp> {
        let mut clocks: Vec<LamportClock> = (0..PROCESSES).map(LamportClock::new).collect();
        let mut sent: HashMap<usize, LamportTimestamp> = HashMap::new();
        let mut stamps = Vec::new();
        for (at, happening) in happenings(&events).iter().enumerate() {
            let clock = &mut clocks[happening.process as usize];
            match happening.event {
                Event::Local(_) => stamps.push((clock.tick(), happening.process)),
                Event::Send(_) => {
                    let stamp = clock.send();
                    sent.insert(at, stamp);
                    stamps.push((stamp.time, stamp.node_id));
                }
                Event::Receive(..) => {
                    if let Some(stamp) = happening.sent_at.and_then(|sent_at| sent.get(&sent_at)) {
                        clock.receive(stamp);
                    }
                    stamps.push((clock.time(), happening.process));
                }
            }
        }
        if trace::is_on() {
            trace_history(
                &happenings(&events),
                stamps.iter().map(|(time, _)| format!("time {time}")),
            );
        }
        stamps
    }

    fn sorted(&mut self, stamps: Vec<Stamp>) -> Vec<Stamp> {
        let stamp = |(time, node_id): Stamp| LamportTimestamp { time, node_id };
        let mut stamps: Vec<LamportTimestamp> = stamps.into_iter().map(stamp).collect();
        sort(&mut stamps);
        stamps.iter().map(|stamp| (stamp.time, stamp.node_id)).collect()
    }

    fn vectors(&mut self, events: Vec<Event>) -> Vec<Vec<u64>> {
        clocks(&happenings(&events)).iter().map(entries).collect()
    }

    fn relations(&mut self, events: Vec<Event>) -> Vec<(u32, u32, Relation)> {
        let clocks = clocks(&happenings(&events));
        let mut relations = Vec::new();
        for (a, first) in clocks.iter().enumerate() {
            for (b, second) in clocks.iter().enumerate() {
                relations.push((a as u32, b as u32, relation(first.compare(second))));
            }
        }
        relations
    }

    fn compare_stamps(&mut self, a: Stamp, b: Stamp) -> (i8, bool) {
        let [a, b] = [a, b].map(|(time, node_id)| LamportTimestamp { time, node_id });
        (a.cmp(&b) as i8, a == b)
    }

    fn order_stamps(&mut self, a: Stamp, b: Stamp) -> Option<i8> {
        order::compare(a, b)
    }

    fn lamport_time(&mut self, node: u32) -> u64 {
        self.lamport_clock(node).time()
    }

    fn lamport_tick(&mut self, node: u32) -> u64 {
        self.lamport_clock(node).tick()
    }

    fn lamport_send(&mut self, node: u32) -> Stamp {
        let stamp = self.lamport_clock(node).send();
        (stamp.time, stamp.node_id)
    }

    fn lamport_receive(&mut self, node: u32, time: u64, from: u32) {
        self.lamport_clock(node)
            .receive(&LamportTimestamp { time, node_id: from });
    }

    fn vector_get(&mut self, node: u32, of: u32) -> u64 {
        self.vector_clock(node).get(of)
    }

    fn vector_send(&mut self, node: u32) -> BTreeMap<u32, u64> {
        let counts = self.vector_clock(node).send().into_iter();
        to_btree_map(counts.filter(|(_, count)| *count > 0))
    }

    fn vector_receive(&mut self, node: u32, entries: Entries) {
        self.vector_clock(node).receive(&entries.into_iter().collect());
    }

    fn vector_compare(&mut self, node: u32, other: u32) -> Option<Relation> {
        Some(relation(self.vectors.get(&node)?.compare(self.vectors.get(&other)?)))
    }
}
