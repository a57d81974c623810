//! The protocol of EX04: steps on a single member and on simulated clusters.
//!
//! Time is virtual. In a round, which lasts one probe interval, each running member ticks, messages
//! arrive immediately, and then timers expire. The driver plays the peers of a single member. They
//! answer probes unless the script says otherwise.

use std::fmt;
use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

/// The number of a member, from which its name and address are derived.
pub type Peer = u16;

/// The single member under test.
pub const SELF: Peer = 0;

/// The default probe interval, in milliseconds. No script lasts so long in real time, so a member
/// that reads the real clock is never early.
pub const INTERVAL: u64 = 10_000;

/// The probe interval of scripts that wait for a timeout, in milliseconds. If the submission reads
/// the real clock, the driver lets these intervals pass in real time too.
pub const SHORT_INTERVAL: u64 = 5;

/// The number of probe timeouts that fit in a probe interval.
pub const TIMEOUTS_PER_INTERVAL: u64 = 5;

/// The most rounds for which a step waits.
pub const LONGEST_WAIT: u16 = 150;

/// The port of peers with an even number. The other peers use the next port.
const EVEN_PORT: u16 = 9000;

/// Metadata as pairs of a key and a value, sorted.
pub type Metadata = Vec<(String, String)>;

/// A `MemberState`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum State {
    /// `Alive`.
    Alive,
    /// `Suspect`.
    Suspect,
    /// `Dead`.
    Dead,
    /// `Left`.
    Left,
}

/// A `MemberUpdate` without address and metadata.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Update {
    /// The member.
    pub peer: Peer,
    /// Its state.
    pub state: State,
    /// Its incarnation.
    pub incarnation: u64,
}

/// A `GossipAction` that the checks look at.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Action {
    /// Sends a `Ping` to this peer.
    Ping(Peer),
    /// Sends an `Ack`.
    Ack {
        /// The receiver.
        to: Peer,
        /// The number of the acknowledged probe.
        seq: u64,
        /// The member that the `Ack` names.
        from: Peer,
    },
    /// Sends a `PingReq`.
    PingReq {
        /// The receiver.
        to: Peer,
        /// The member to probe.
        target: Peer,
    },
    /// Sends a `Gossip`.
    Gossip {
        /// The receiver.
        to: Peer,
        /// The updates, sorted.
        updates: Vec<Update>,
    },
    /// Sends a `Sync`.
    Sync {
        /// The receiver.
        to: Peer,
        /// The members, sorted.
        members: Vec<Update>,
    },
    /// A `MembershipChange`.
    Changed {
        /// The member.
        peer: Peer,
        /// The state before the change.
        old: State,
        /// The state after the change.
        new: State,
    },
}

/// A `GossipConfig`.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Config {
    /// `probe_interval`, in milliseconds. `probe_timeout` is a fifth of it.
    pub interval: u64,
    /// `indirect_probes`.
    pub indirect: u16,
    /// `suspicion_multiplier`.
    pub suspicion: u16,
    /// `fanout`.
    pub fanout: u16,
    /// `max_piggyback`.
    pub piggyback: u16,
    /// `dead_retention`, in intervals.
    pub retention: u16,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            interval: INTERVAL,
            indirect: 3,
            suspicion: 2,
            fanout: 3,
            piggyback: 10,
            retention: 60_000,
        }
    }
}

impl Config {
    /// Returns this configuration with [`SHORT_INTERVAL`].
    pub fn with_short_interval(self) -> Self {
        Self {
            interval: SHORT_INTERVAL,
            ..self
        }
    }
}

/// The reaction of a peer to a probe.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Answers {
    /// It answers.
    Always,
    /// It answers only indirect probes.
    ToOthers,
    /// It never answers.
    Never,
}

/// A `Member` or `MemberUpdate` with all its fields.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// The member, its state and its incarnation.
    pub update: Update,
    /// The argument of [`address`].
    pub address: Option<Peer>,
    /// The metadata, sorted.
    pub metadata: Option<Metadata>,
}

/// The fields of a `PingReq`.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct PingReq {
    /// The requester.
    pub from: Peer,
    /// The member to probe.
    pub target: Peer,
    /// The number of the requester's probe.
    pub seq: u64,
}

/// A message that needs a response.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Request {
    /// A `Ping`.
    Ping {
        /// The sender.
        from: Peer,
        /// The number of the probe.
        seq: u64,
    },
    /// A `PingReq`.
    PingReq(PingReq),
}

/// The result of waiting until the members of a cluster know something.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Wait {
    /// The wait ended after this many rounds.
    Rounds(u16),
    /// A record was still outdated after [`LONGEST_WAIT`] rounds.
    GaveUp(Outdated),
}

/// A record that a member of a cluster lacks, or has with an old state or old metadata.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outdated {
    /// The member that holds the record.
    pub observer: Peer,
    /// The member that the record is about.
    pub subject: Peer,
    /// The state in the record, or `None` if there is no record.
    pub state: Option<State>,
}

/// Peers whose names are easily misread in the name of a timer.
pub const SPECIAL_NAMES: [(Peer, &str); 2] = [(2001, "rack_2_p1"), (2002, "p1:é-b.c")];

/// Returns the name of a peer: `p` and its number, unless the peer has a special name.
pub fn name(peer: Peer) -> String {
    for (special_peer, special_name) in SPECIAL_NAMES {
        if special_peer == peer {
            return special_name.to_owned();
        }
    }
    format!("p{peer}")
}

/// The inverse of [`name`]. Returns `Peer::MAX` for an unknown name.
pub fn peer_named(name: &str) -> Peer {
    for (special_peer, special_name) in SPECIAL_NAMES {
        if special_name == name {
            return special_peer;
        }
    }

    let digits = name.strip_prefix('p').unwrap_or_default();
    digits.parse().unwrap_or(Peer::MAX)
}

/// Returns the address of a peer. Each host has two peers, which differ in their port.
pub fn address(peer: Peer) -> SocketAddr {
    let host = peer / 2;
    let [high, low] = host.to_be_bytes();
    SocketAddr::from(([10, 1, high, low], EVEN_PORT + peer % 2))
}

/// The inverse of [`address`]. Returns `Peer::MAX` for an unknown address.
pub fn peer_at(socket: SocketAddr) -> Peer {
    let SocketAddr::V4(ipv4) = socket else {
        return Peer::MAX;
    };

    let [_, _, high, low] = ipv4.ip().octets();
    let host = u16::from_be_bytes([high, low]);
    let peer = host.wrapping_mul(2) + ipv4.port() % 2;
    if address(peer) == socket { peer } else { Peer::MAX }
}

/// Returns the sender of a `Sync`: its first member other than `p0`, or else `p1`.
pub fn sender(members: &[Update]) -> Peer {
    let first_other = members.iter().find(|member| member.peer != SELF);
    first_other.map_or(1, |member| member.peer)
}

/// Declares the single member if a script relies on the default one.
fn implicit_setup(script: &[Step]) -> Vec<String> {
    runner::default_setup(script, &[&steps::configure(Config::default()).to_string()])
}

runner::protocol! {
    /// Steps on a single member named `p0`, then steps on a cluster.
    pub trait Mesh {
        /// Replaces the member with a new one.
        fn configure(config: Config) => "let mut node = GossipProtocol::new(p0, addr(p0), {config:?});";
        /// Delivers a `Sync` from its [`sender`].
        fn sync(updates: Vec<Update>) -> Vec<Action> => {
            format!("node.handle_message(addr({}), Sync {{ members: {updates:?} }})", name(sender(updates)))
        };
        /// Delivers a `Gossip`.
        fn gossip(from: Peer, updates: Vec<Update>) -> Vec<Action> => "node.handle_message(addr(p{from}), Gossip {{ updates: {updates:?} }})";
        /// Delivers a `SyncRequest`.
        fn sync_request(from: Peer) -> Vec<Action> => "node.handle_message(addr(p{from}), SyncRequest {{ from: p{from} }})";
        /// Delivers `PingReq`s, and then the targets' `Ack`s in reverse order.
        fn ping_reqs(requests: Vec<PingReq>) -> Vec<Action> => "node.handle_message(..) /* for each of {requests:?}, and then for the Acks of the targets */";
        /// Sets how a peer reacts to later probes.
        fn behave(peer: Peer, answers: Answers) => { format!("// {} answers probes: {answers:?}", name(*peer)) };
        /// Runs some rounds.
        fn pass(rounds: u16) -> Vec<Action> => "// {rounds} times: node.tick(), Acks of the peers that answer (all, by default), due timers";
        /// Runs up to [`LONGEST_WAIT`] rounds, while `peer` is listed as `Alive` or `Suspect`.
        fn pass_until_gone(peer: Peer) -> Vec<Action> => { format!("// up to {LONGEST_WAIT} rounds, while {} is Alive or Suspect", name(*peer)) };
        /// Calls `update_metadata`.
        fn update_metadata(key: String, value: String) -> Vec<Action> => "node.update_metadata({key:?}, {value:?})";
        /// Returns a peer's metadata.
        fn metadata(peer: Peer) -> Option<Metadata> => "node.get_metadata(p{peer})";
        /// Delivers a `Gossip` of one full record, from p1.
        fn gossip_record(record: Record) => "node.handle_message(addr(p1), Gossip {{ updates: [{record:?}] }});";
        /// Delivers a `Sync` of one full record, from p1.
        fn sync_record(record: Record) => "node.handle_message(addr(p1), Sync {{ members: [{record:?}] }});";
        /// Returns the entry of `all_members` for a peer.
        fn stored(peer: Peer) -> Option<Record> => "node.all_members() /* the entry of p{peer} */";
        /// Delivers a request from the address of `source`. Peers answer when time next passes.
        fn receive(source: Peer, request: Request) -> Vec<Action> => "node.handle_message(addr(p{source}), {request:?})";
        /// Ticks and delivers the peers' answers. No time passes.
        fn tick() -> Vec<Action> => "node.tick() /* then the answers of peers */";
        /// Advances the time without a tick.
        fn wait(ms: u64) -> Vec<Action> => "node.handle_timer(..) /* for each timer due in the next {ms} ms */";
        /// Returns the other members, sorted.
        fn members() -> Vec<Update> => "node.all_members()";
        /// Whether a member is alive.
        fn is_alive(peer: Peer) -> bool => "node.is_alive(p{peer})";
        /// Returns the live members other than the local member, sorted.
        fn alive_members() -> Vec<Peer> => "node.alive_members()";
        /// Calls `cluster_size`.
        fn cluster_size() -> usize => "node.cluster_size()";

        /// A new cluster whose members know each other.
        fn cluster(members: u16, config: Config) => "/* {members} members that know each other, {config:?} */";
        /// Runs some rounds. Returns the first record other than `Alive` that is seen after a round.
        fn run(rounds: u16) -> Option<Outdated> => "// {rounds} rounds";
        /// Adds a member with the next free number, which bootstraps from `seed`.
        fn join(seed: Peer) => "// a new member calls bootstrap(vec![addr(p{seed})])";
        /// Changes a member's metadata, and waits until all running members have the metadata.
        fn spread(member: Peer) -> Wait => "p{member}.update_metadata(..); // rounds until all know";
        /// Tells a member that p0 suspects it.
        fn accuse(member: Peer) => "// p{member} receives a Gossip from p0 in which it is Suspect";
        /// Stops a member.
        fn kill(member: Peer) => "// p{member} stops";
        /// Lets a member leave, and stops the member.
        fn depart(member: Peer) => "p{member}.leave(); // and stops";
        /// Waits until all running members see `member` in `state`.
        fn until(member: Peer, state: State) -> Wait => "// rounds until all see p{member} as {state:?}";
        /// Waits until all running members see each other as `Alive`, with the latest metadata.
        fn until_met() -> Wait => "// rounds until all know all, with their metadata";
    }
    setup = implicit_setup;
}

/// Shows the `GossipConfig` that the member receives.
impl fmt::Debug for Config {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("GossipConfig")
            .field("probe_interval", &self.interval)
            .field("probe_timeout", &(self.interval / TIMEOUTS_PER_INTERVAL))
            .field("indirect_probes", &self.indirect)
            .field("suspicion_multiplier", &self.suspicion)
            .field("fanout", &self.fanout)
            .field("max_piggyback", &self.piggyback)
            .field("dead_retention", &(u64::from(self.retention) * self.interval))
            .finish()
    }
}

impl fmt::Debug for Update {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {:?} {}", name(self.peer), self.state, self.incarnation)
    }
}

impl fmt::Debug for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ping(to) => write!(f, "to p{to}: Ping"),
            Self::Ack { to, seq, from } => write!(f, "to p{to}: Ack {seq} from p{from}"),
            Self::PingReq { to, target } => write!(f, "to p{to}: PingReq about p{target}"),
            Self::Gossip { to, updates } => write!(f, "to p{to}: Gossip {updates:?}"),
            Self::Sync { to, members } => write!(f, "to p{to}: Sync {members:?}"),
            Self::Changed { peer, old, new } => write!(f, "p{peer}: {old:?} -> {new:?}"),
        }
    }
}

impl fmt::Debug for PingReq {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { from, target, seq } = self;
        write!(f, "PingReq {{ seq: {seq}, from: p{from}, target: p{target} }}")
    }
}

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ping { from, seq } => write!(f, "Ping {{ seq: {seq}, from: p{from} }}"),
            Self::PingReq(request) => write!(f, "{request:?}"),
        }
    }
}
