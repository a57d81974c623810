//! Executes protocol steps on the API of the exercise.

mod leaderless;
mod multi_leader;
mod single_leader;
mod spelling;

use chrono::Utc;
use ex21::LeaderlessCluster;
use ex21_protocol::{
    Bulk, Clusters, Conflictable, Copies, Hint, InitialData, LeaderCall, Mode, NodeId, Observed, QuorumCall, Quorums,
    Resolved, Resolver, Returned, Round, Start, Table, Timing, Value, Written,
};
use leaderless::Leaderless;
use multi_leader::MultiLeader;
use runner::aio::{Flavor, Runtime};
use runner::schedule::{Raced, Schedule};
use single_leader::SingleLeader;
use spelling::Spelling;
use std::collections::HashMap;
use std::panic::catch_unwind;
use std::time::Duration;

/// The virtual time after which a write that still waits counts as refused.
const REFUSAL_TIMEOUT: Duration = Duration::from_secs(500);
/// The virtual time in which background tasks must finish.
const SETTLING_TIME: Duration = Duration::from_secs(60);
/// The virtual time in which background tasks must finish after many writes.
const LONG_SETTLING_TIME: Duration = Duration::from_secs(900);
/// The start of the keys whose entries are too many to show.
const BUSY_KEY: &str = "busy";

/// The last confirmed value of each key of `put_many` or `write_many`.
#[derive(Default)]
struct BusyKeys(HashMap<String, String>);

impl BusyKeys {
    /// Records a write. A refused write may have reached some nodes, so its key is forgotten.
    fn record(&mut self, key: String, value: u16, is_confirmed: bool) {
        if is_confirmed {
            self.0.insert(key, value.to_string());
        } else {
            self.0.remove(&key);
        }
    }
}

/// The clusters of a script.
pub struct Driver {
    runtime: Runtime,
    single: Option<SingleLeader>,
    multi: Option<MultiLeader>,
    leaderless: Option<Leaderless>,
    /// The data of the leaderless cluster in the last response.
    last_tables: Vec<Table>,
    spelling: Spelling,
    busy_keys: BusyKeys,
}

impl Default for Driver {
    fn default() -> Self {
        Self {
            runtime: Runtime::new(Flavor::Paused),
            single: None,
            multi: None,
            leaderless: None,
            last_tables: Vec::new(),
            spelling: Spelling::default(),
            busy_keys: BusyKeys::default(),
        }
    }
}

impl Drop for Driver {
    /// Drops the clusters inside the runtime, which their destructors may need.
    fn drop(&mut self) {
        let clusters = (self.single.take(), self.multi.take(), self.leaderless.take());
        self.runtime.block_on(async { drop(clusters) });
    }
}

/// Runs a future to its end.
fn run<T>(runtime: &Runtime, future: impl Future<Output = T>) -> T {
    runtime.block_on(future)
}

/// Waits for the system clock to advance, so that successive writes have different timestamps.
fn wait_for_next_timestamp() {
    const MAX_POLLS: u32 = 10_000_000;

    let before = Utc::now();
    for _ in 0..MAX_POLLS {
        if Utc::now() > before {
            return;
        }
    }
}

impl Clusters for Driver {
    fn spell(&mut self, number: u8, text: String) {
        self.spelling.insert(number, text);
    }

    fn fewest_copies(&mut self) -> Option<usize> {
        run(&self.runtime, async {
            tokio::time::sleep(LONG_SETTLING_TIME).await;

            let mut copies = Vec::new();
            for (key, value) in &self.busy_keys.0 {
                if let Some(single) = &self.single {
                    copies.push(single.count_copies(key, value).await);
                }
                if let Some(cluster) = &self.leaderless {
                    copies.push(cluster.count_copies(key, value).await);
                }
            }
            copies.into_iter().min()
        })
    }

    fn single_leader(&mut self, mode: Mode) {
        let spelling = self.spelling.clone();
        self.single = Some(run(&self.runtime, async { SingleLeader::new(mode, spelling) }));
    }

    fn add_node(&mut self, id: u8, lag: u64) {
        if let Some(single) = &mut self.single {
            run(&self.runtime, single.add_node(id.to_string(), lag));
        }
    }

    fn elect(&mut self) -> Option<NodeId> {
        run(&self.runtime, self.single.as_mut()?.elect()).map(NodeId)
    }

    fn put(&mut self, key: u8, value: u16, timing: Timing) -> Written {
        let Some(single) = &self.single else {
            return Written::default();
        };
        single.put(&self.runtime, &key.to_string(), value, timing)
    }

    fn put_many(&mut self, count: u16, keys: u16, is_slow: bool) -> Bulk {
        let Some(single) = &self.single else {
            return Bulk::default();
        };
        run(
            &self.runtime,
            single.put_many(count, keys, is_slow, &mut self.busy_keys),
        )
    }

    fn get_many(&mut self) -> usize {
        let Some(single) = &self.single else { return 0 };

        let mut outdated = 0;
        for (key, value) in &self.busy_keys.0 {
            outdated += usize::from(run(&self.runtime, single.get(key)).as_ref() != Some(value));
        }
        outdated
    }

    fn get(&mut self, key: u8) -> Option<Value> {
        run(&self.runtime, self.single.as_ref()?.get(&key.to_string())).map(Value)
    }

    fn settled_copies(&mut self, key: u8) -> Copies {
        let Some(single) = &self.single else {
            return Copies::new();
        };
        run(&self.runtime, single.settled_copies(&key.to_string()))
    }

    fn race_leader(&mut self, a: LeaderCall, b: LeaderCall, schedule: Schedule) -> Raced<Returned> {
        let single = self.single.as_ref();
        let perform = |call| async move {
            match single {
                Some(single) => single.perform(call).await,
                None => Returned::Nothing,
            }
        };
        self.runtime.race(schedule, || perform(a), || perform(b))
    }

    fn accepts_quorums(&mut self, quorums: Quorums) -> bool {
        let create = || LeaderlessCluster::new(quorums.n, quorums.r, quorums.w);
        run(&self.runtime, async { catch_unwind(create).is_ok() })
    }

    fn leaderless(&mut self, quorums: Quorums, start: Start) -> InitialData {
        // The statement promises nothing for invalid quorums.
        let Quorums { n, r, w } = quorums;
        if r + w <= n || r.max(w) > n {
            return InitialData::default();
        }

        let cluster = run(&self.runtime, Leaderless::new(quorums, &start, self.spelling.clone()));
        self.last_tables = run(&self.runtime, self.leaderless.insert(cluster).tables());
        InitialData(self.last_tables.clone())
    }

    fn perform(&mut self, call: QuorumCall) -> Observed {
        let Some(cluster) = &self.leaderless else {
            return Observed::default();
        };
        let observed = run(&self.runtime, cluster.observe(call, &self.last_tables));
        self.last_tables.clone_from(&observed.settled);
        observed
    }

    fn hints(&mut self) -> Vec<Hint> {
        let Some(cluster) = &self.leaderless else {
            return Vec::new();
        };
        run(&self.runtime, cluster.hints())
    }

    fn write_many(&mut self, count: u16, keys: u16) -> Bulk {
        let mut bulk = Bulk::default();
        let Some(cluster) = &self.leaderless else { return bulk };

        for value in 0..count {
            let key = format!("{BUSY_KEY}{}", value % keys);
            wait_for_next_timestamp();
            let is_confirmed = run(&self.runtime, cluster.write(&key, value)).is_ok();
            self.busy_keys.record(key, value, is_confirmed);
            bulk.confirmed += u16::from(is_confirmed);
        }
        bulk
    }

    fn read_many(&mut self) -> usize {
        let Some(cluster) = &self.leaderless else { return 0 };

        let mut outdated = 0;
        for (key, value) in &self.busy_keys.0 {
            outdated += usize::from(run(&self.runtime, cluster.read(key)).as_ref() != Some(value));
        }
        outdated
    }

    fn synchronize_keys(&mut self, count: u16, rounds: usize) -> Vec<usize> {
        self.runtime.block_on(leaderless::synchronize_keys(count, rounds))
    }

    fn race_quorum(&mut self, a: QuorumCall, b: QuorumCall, schedule: Schedule) -> Raced<Returned> {
        let cluster = self.leaderless.as_ref();
        let perform = |call| async move {
            match cluster {
                Some(cluster) => cluster.perform(call, false).await,
                None => Returned::Nothing,
            }
        };
        self.runtime.race(schedule, || perform(a), || perform(b))
    }

    fn resolve(&mut self, resolver: Resolver, left: Conflictable, right: Conflictable) -> Resolved {
        multi_leader::resolve(resolver, left, right)
    }

    fn remove_leader(&mut self) {
        if let Some(single) = &mut self.single {
            run(&self.runtime, single.remove_leader());
        }
    }

    fn replicate(&mut self, resolver: Resolver, rounds: Vec<Round>) -> Vec<(Copies, Copies)> {
        run(&self.runtime, multi_leader::replicate(resolver, rounds))
    }

    fn replicate_keys(&mut self, count: u16) -> Vec<usize> {
        self.runtime.block_on(multi_leader::replicate_keys(count))
    }

    fn race_replication(&mut self, schedule: Schedule) -> Raced<Returned> {
        let multi = run(&self.runtime, MultiLeader::new(Resolver::LastWrite));
        let multi = &*self.multi.insert(multi);
        let write = || async move { Returned::Write(multi.write(0, 0, 1).await) };
        let replicate = || async move {
            multi.replicate().await;
            Returned::Nothing
        };
        self.runtime.race(schedule, write, replicate)
    }

    fn replicated_copies(&mut self) -> Copies {
        let Some(multi) = &self.multi else {
            return Copies::new();
        };
        run(&self.runtime, multi.replicate());
        run(&self.runtime, multi.copies())
    }
}
