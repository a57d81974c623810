//! The model of the single node, and the invariants of its member table.
//!
//! The model accepts late refutations and late detections, but no wrong ones.

use crate::judge::ROUNDING_MS;
use ex22_protocol::State::{self, Alive, Dead, Suspect};
use ex22_protocol::{DEFAULT_FANOUT, MemberCall, Node, Own, Response, SELF, Script, Step, Update};
use judge::{Case, Violation, ensure};
use std::collections::{BTreeMap, BTreeSet};

/// The rounds that a node may take to exceed a heartbeat. R2 and R4 allow one.
pub const GRACE_ROUNDS: usize = 3;
/// The timeouts of silence that may pass before a member is `Dead`. R9 allows two.
pub const GRACE_TIMEOUTS: u64 = 8;
/// The calls of `detect_failures` that a node may take to mark an overdue member. R9 allows one.
const GRACE_DETECTIONS: u32 = 6;

/// The entries that a node may have for another member.
struct Entry {
    heartbeat: u64,
    /// The time at which the node received this heartbeat first.
    heard_at: u64,
    /// The worst state that the node received with this heartbeat.
    received_state: State,
    /// The time at which the node received that state first.
    state_received_at: u64,
    /// The calls of `detect_failures` since then that should have made the member `Dead`.
    overdue_detections: u32,
    /// The best state that the node may list.
    best: State,
    /// The worst state that the node may list, because an update or a silence justifies it.
    worst: State,
}

impl Entry {
    fn new(update: &Update, now: u64) -> Self {
        Self {
            heartbeat: update.heartbeat,
            heard_at: now,
            received_state: update.state,
            state_received_at: now,
            overdue_detections: 0,
            best: update.state,
            worst: update.state,
        }
    }

    /// Applies `update` by the precedence of R3.
    fn receive(&mut self, update: &Update, now: u64) {
        if update.heartbeat > self.heartbeat {
            *self = Self::new(update, now);
        } else if update.heartbeat == self.heartbeat && update.state > self.received_state {
            self.received_state = update.state;
            self.state_received_at = now;
            self.overdue_detections = 0;
            self.best = self.best.max(update.state);
            self.worst = self.worst.max(update.state);
        }
    }

    /// Applies a call of `detect_failures`. A silence permits a worse state at once, but demands
    /// `Dead` only after [`GRACE_TIMEOUTS`] and [`GRACE_DETECTIONS`].
    fn detect(&mut self, timeout: u64, now: u64) {
        let longest_silence = now - self.heard_at + ROUNDING_MS;
        if longest_silence >= 2 * timeout {
            self.worst = Dead;
        } else if longest_silence >= timeout {
            self.worst = self.worst.max(Suspect);
        }

        // A node that restarts the timeout at a worse state is only late, so count from there.
        let shortest_silence = now - self.state_received_at;
        if shortest_silence >= 2 * timeout {
            self.overdue_detections += 1;
        }
        if shortest_silence >= GRACE_TIMEOUTS * timeout && self.overdue_detections >= GRACE_DETECTIONS {
            self.best = Dead;
        }
    }

    fn allows(&self, listed: &Update) -> bool {
        listed.heartbeat == self.heartbeat && (self.best..=self.worst).contains(&listed.state)
    }

    /// Describes the allowed entries for a report, such as `Dead, with heartbeat 3`.
    fn describe(&self) -> String {
        let Self {
            best, worst, heartbeat, ..
        } = self;
        if best == worst {
            format!("{best:?}, with heartbeat {heartbeat}")
        } else {
            format!("between {best:?} and {worst:?}, with heartbeat {heartbeat}")
        }
    }
}

/// A heartbeat that the node had, or that others attribute to it. The node must exceed it.
struct OldHeartbeat {
    heartbeat: u64,
    rounds_since: usize,
}

/// The state that the steps of a script have given the single node.
pub struct Model {
    now: u64,
    entries: BTreeMap<Node, Entry>,
    fanout: u16,
    /// The port that the node announced last.
    port: Option<u16>,
    old_heartbeats: Vec<OldHeartbeat>,
}

impl Model {
    pub fn new() -> Self {
        Self {
            now: 0,
            entries: BTreeMap::new(),
            fanout: DEFAULT_FANOUT,
            port: None,
            old_heartbeats: Vec::new(),
        }
    }

    /// Applies the effect that `step` has on the node.
    pub fn apply(&mut self, step: &Step) {
        match step {
            Step::node { fanout, .. } => {
                *self = Self {
                    fanout: *fanout,
                    ..Self::new()
                }
            }
            Step::set_fanout { fanout } => self.fanout = *fanout,
            Step::receive { updates } | Step::push { updates } | Step::push_pull { updates } => self.receive(updates),
            Step::round {} | Step::addressed_round {} => self.run_round(),
            Step::announce { port } => self.announce(*port),
            Step::detect { timeout } => self.detect(*timeout),
            Step::advance { millis } => self.now += millis,
            // The scripts only race calls that allow the same table in both orders.
            Step::race_members { first, second, .. } => {
                self.apply_call(first);
                self.apply_call(second);
            }
            _ => {}
        }
    }

    fn apply_call(&mut self, call: &MemberCall) {
        match call {
            MemberCall::Push(updates) | MemberCall::PushPull(updates) => self.receive(updates),
            MemberCall::Pull => {}
            MemberCall::Round | MemberCall::AddressedRound => self.run_round(),
            MemberCall::Announce(port) => self.announce(*port),
            MemberCall::Detect(timeout) => self.detect(*timeout),
        }
    }

    /// Merges `updates`. An update about the node itself counts only once the node is announced.
    fn receive(&mut self, updates: &[Update]) {
        for update in updates {
            if update.node != SELF {
                let entry = self.entries.entry(update.node).or_insert(Entry::new(update, self.now));
                entry.receive(update, self.now);
            } else if self.port.is_some() {
                self.must_exceed(update.heartbeat);
            }
        }
    }

    fn must_exceed(&mut self, heartbeat: u64) {
        self.old_heartbeats.push(OldHeartbeat {
            heartbeat,
            rounds_since: 0,
        });
    }

    fn run_round(&mut self) {
        for old in &mut self.old_heartbeats {
            old.rounds_since += 1;
        }
    }

    /// Records the new port. The node gets its [`GRACE_ROUNDS`] again for each old heartbeat.
    fn announce(&mut self, port: u16) {
        self.port = Some(port);
        for old in &mut self.old_heartbeats {
            old.rounds_since = 0;
        }
    }

    fn detect(&mut self, timeout: u64) {
        for entry in self.entries.values_mut() {
            entry.detect(timeout, self.now);
        }
    }

    /// Returns the other members that are certainly `Alive`.
    pub fn alive_members(&self) -> BTreeSet<Node> {
        let alive = self.entries.iter().filter(|(_, entry)| entry.worst == Alive);
        alive.map(|(node, _)| *node).collect()
    }

    /// Returns the number of peers that `select_peers` must return.
    pub fn peer_count(&self) -> usize {
        self.alive_members().len().min(self.fanout.into())
    }

    /// Returns the time at which the node first received the latest heartbeat of `member`.
    pub fn heard_at(&self, member: Node) -> Option<u64> {
        self.entries.get(&member).map(|entry| entry.heard_at)
    }

    /// Returns the highest old heartbeat after which the node has run at least `rounds` rounds.
    pub fn heartbeat_to_exceed(&self, rounds: usize) -> Option<u64> {
        let due = self.old_heartbeats.iter().filter(|old| old.rounds_since >= rounds);
        due.map(|old| old.heartbeat).max()
    }

    /// Checks that `listed`, the sorted result of step `at`, has an allowed entry for each member
    /// and no other entry. A state that the node has listed must not improve afterwards.
    fn check_members(&mut self, at: usize, listed: &[Update]) -> Result<(), Violation> {
        for member in listed {
            ensure!(
                self.entries.contains_key(&member.node),
                Violation::new(at, "only members that an update named", format!("{member:?}"))
            );
        }

        for (node, entry) in &mut self.entries {
            let violation = |actual: &str| Violation::new(at, format!("n{node} is {}", entry.describe()), actual);
            let Ok(index) = listed.binary_search_by_key(node, |member| member.node) else {
                return Err(violation("it is missing"));
            };

            let member = &listed[index];
            ensure!(entry.allows(member), violation(&format!("{member:?}")));
            entry.best = member.state;
        }
        Ok(())
    }

    /// Checks that an announced node lists itself as `Alive` at the port that it announced last.
    pub fn check_own_state_and_address(&self, at: usize, own: Option<Own>) -> Result<(), Violation> {
        let Some(port) = self.port else { return Ok(()) };

        let actual = match own {
            Some(own) if own.state == Alive && own.port == port => return Ok(()),
            Some(own) if own.port == port => format!("n0 is {:?} at that address", own.state),
            Some(own) => format!("n0 is {:?} at another address", own.state),
            None => "n0 is missing".to_owned(),
        };
        Err(Violation::new(at, format!("n0 is Alive at 127.0.0.1:{port}"), actual))
    }

    /// Checks that the node's own `heartbeat` exceeds each heartbeat that it had or was told at
    /// least [`GRACE_ROUNDS`] ago. Later heartbeats must in turn exceed this one.
    fn check_own_heartbeat(&mut self, at: usize, heartbeat: u64) -> Result<(), Violation> {
        if let Some(old) = self.heartbeat_to_exceed(GRACE_ROUNDS)
            && heartbeat <= old
        {
            let expected = format!("a heartbeat above {old}, which n0 had or was told {GRACE_ROUNDS} rounds ago");
            return Err(Violation::new(at, expected, heartbeat));
        }

        if self.port.is_some() {
            self.must_exceed(heartbeat);
        }
        Ok(())
    }
}

/// Checks the invariants I1 to I3 at each step that reads the member table.
pub fn check_table(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::new();
    for (at, step, response) in case.steps() {
        model.apply(step);

        match response {
            Response::members(listed) => model.check_members(at, listed)?,
            Response::own(own) => {
                model.check_own_state_and_address(at, *own)?;
                if let Some(own) = own {
                    model.check_own_heartbeat(at, own.heartbeat)?;
                }
            }
            _ => {}
        }
    }
    Ok(())
}
