//! The protocol of EX04: steps on a single member and on simulated clusters.
//!
//! Time is virtual. In a round, which lasts one probe interval, each running member ticks, messages
//! arrive immediately, and then timers expire. The driver plays the peers of a single member. They
//! answer probes unless the script says otherwise.

use std::fmt;
use std::net::{Ipv6Addr, SocketAddr};

use serde::{Deserialize, Serialize};

/// The number of a member, from which its name and address are derived.
pub type Peer = u16;

/// The single member under test.
pub const SELF: Peer = 0;

/// The default probe interval, in milliseconds. No script lasts so long in real time, so a member
/// that reads the real clock is never early.
pub const INTERVAL: u64 = 10_000;

/// The probe interval of scripts that wait for a timeout, in milliseconds. If the submission reads
/// the real clock, the driver lets these intervals pass on that clock too.
pub const SHORT_INTERVAL: u64 = 1000;

/// The number of probe timeouts that fit in a probe interval.
pub const TIMEOUTS_PER_INTERVAL: u64 = 5;

/// The most rounds for which a step waits.
pub const LONGEST_WAIT: u16 = 150;

/// The port of peers with an even number. The other peers use the next port.
const EVEN_PORT: u16 = 9000;

/// The first peer that has an IPv6 address.
pub const FIRST_IPV6_PEER: Peer = 2000;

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
        /// The call that returned the change, if the passing of time caused it.
        call: Option<TimedCall>,
    },
}

/// A function that the driver calls as time passes.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum TimedCall {
    /// `tick`.
    Tick,
    /// `handle_timer`.
    HandleTimer,
}

/// The actions of whole rounds, which are too many to show one by one.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Activity(pub Vec<Action>);

/// A `GossipConfig`.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Config {
    /// `probe_interval`, in milliseconds. `probe_timeout` is a fifth of it.
    pub interval: u64,
    /// `indirect_probes`.
    pub indirect: u16,
    /// `suspicion_multiplier`.
    pub suspicion: u32,
    /// `fanout`.
    pub fanout: u16,
    /// `max_piggyback`.
    pub piggyback: u16,
    /// `dead_retention`, in intervals.
    pub retention: u16,
    /// Whether timers run only in a script that has the step `enable_timers`.
    pub has_optional_timers: bool,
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
            has_optional_timers: false,
        }
    }
}

impl Config {
    /// Returns the name and value of each field of the `GossipConfig`, apart from `probe_timeout`.
    fn fields(self) -> [(&'static str, u64); 6] {
        [
            ("probe_interval", self.interval),
            ("indirect_probes", u64::from(self.indirect)),
            ("suspicion_multiplier", u64::from(self.suspicion)),
            ("fanout", u64::from(self.fanout)),
            ("max_piggyback", u64::from(self.piggyback)),
            ("dead_retention", u64::from(self.retention) * self.interval),
        ]
    }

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
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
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
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Wait {
    /// The wait ended after this many rounds.
    Rounds(u16),
    /// A record was still outdated after [`LONGEST_WAIT`] rounds.
    GaveUp(Outdated),
}

/// A record that a member of a cluster lacks, or has with an old state or old metadata.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Outdated {
    /// The member that holds the record.
    pub observer: Peer,
    /// The member that the record is about.
    pub subject: Peer,
    /// The state in the record, or `None` if there is no record.
    pub state: Option<State>,
}

/// Returns the name of a peer in reports, which is also its ID unless the script renames it.
pub fn name(peer: Peer) -> String {
    format!("p{peer}")
}

/// The inverse of [`name`]. Returns `Peer::MAX` for an unknown name.
pub fn peer_named(name: &str) -> Peer {
    let digits = name.strip_prefix('p').unwrap_or_default();
    digits.parse().unwrap_or(Peer::MAX)
}

/// Returns the address of a peer. Each host has two peers, which differ in their port.
pub fn address(peer: Peer) -> SocketAddr {
    let host = peer / 2;
    let port = EVEN_PORT + peer % 2;
    if peer >= FIRST_IPV6_PEER {
        return SocketAddr::from((Ipv6Addr::new(0x2001, 0xdb8, 0, 0, 0, 0, 0, host), port));
    }

    let [high, low] = host.to_be_bytes();
    SocketAddr::from(([10, 1, high, low], port))
}

/// The inverse of [`address`]. Returns `Peer::MAX` for an unknown address.
pub fn peer_at(socket: SocketAddr) -> Peer {
    let host = match socket {
        SocketAddr::V4(ipv4) => ipv4.ip().to_bits() as u16,
        SocketAddr::V6(ipv6) => ipv6.ip().to_bits() as u16,
    };
    let peer = host.wrapping_mul(2) + socket.port() % 2;
    if address(peer) == socket { peer } else { Peer::MAX }
}

/// Returns the sender of a `Sync`: its first member other than `p0`, or else `p1`.
pub fn sender(members: &[Update]) -> Peer {
    let first_other = members.iter().find(|member| member.peer != SELF);
    first_other.map_or(1, |member| member.peer)
}

/// Shows a list of peers, as in `[p1, p3]`.
pub fn show_peers(peers: impl IntoIterator<Item = Peer>) -> String {
    let names: Vec<String> = peers.into_iter().map(name).collect();
    format!("[{}]", names.join(", "))
}

/// Shows a list of updates. Equal updates about consecutive peers become a range, such as `p1..=p5`.
pub fn show_updates(updates: &[Update]) -> String {
    let is_continued = |left: &Update, right: &Update| {
        left.peer.checked_add(1) == Some(right.peer)
            && left.state == right.state
            && left.incarnation == right.incarnation
    };

    let mut ranges = Vec::new();
    for range in updates.chunk_by(is_continued) {
        ranges.push(match range {
            [first, .., last] => format!("{}..={last:?}", name(first.peer)),
            _ => format!("{:?}", range[0]),
        });
    }
    format!("[{}]", ranges.join(", "))
}

/// Declares the single member if a script relies on the default one.
fn implicit_setup(script: &[Step]) -> Vec<String> {
    runner::default_setup(script, &[&steps::configure(Config::default()).to_string()])
}

runner::protocol! {
    /// Steps on a single member named `p0`, then steps on a cluster.
    pub trait Mesh {
        /// Tries `handle_timer` on a separate member, and then enables the optional timers of the
        /// members that are created later.
        fn enable_timers() => "// handle_timer(..) is called for each timer that expires";

        /// Replaces the member with a new one.
        fn configure(config: Config) => "let mut node = GossipProtocol::new(p0, addr(p0), {config:?});";
        /// Gives p0, p1 and so on other IDs, and starts the member again.
        fn rename(ids: Vec<String>) => "// the IDs of p0, p1, .. are {ids:?}";
        /// Returns the fields of the default `GossipConfig`, in the order of their declaration.
        fn default_config() -> Vec<u64> => "GossipConfig::default() /* the fields, in order */";
        /// Calls `bootstrap`. Returns the peers that get a `SyncRequest` in the member's name, sorted.
        fn bootstrap(seeds: Vec<Peer>) -> Vec<Peer> => "node.bootstrap({seeds:?}.map(addr)) // who gets a SyncRequest";
        /// Delivers a `Sync` from its [`sender`].
        fn sync(updates: Vec<Update>) -> Vec<Action> => {
            format!("node.handle_message(addr({}), Sync {})", name(sender(updates)), show_updates(updates))
        };
        /// Delivers a `Gossip`.
        fn gossip(from: Peer, updates: Vec<Update>) -> Vec<Action> => {
            format!("node.handle_message(addr(p{from}), Gossip {})", show_updates(updates))
        };
        /// Delivers a `SyncRequest`.
        fn sync_request(from: Peer) -> Vec<Action> => "node.handle_message(addr(p{from}), SyncRequest {{ from: p{from} }})";
        /// Delivers `PingReq`s, and then the targets' `Ack`s in reverse order.
        fn ping_reqs(requests: Vec<PingReq>) -> Vec<Action> => {
            let show = |request: &PingReq| format!("node.handle_message(addr(p{}), {request:?});", request.from);
            let calls: Vec<String> = requests.iter().map(show).collect();
            format!("{} node.handle_message(.., Ack {{ .. }}) // from each target; all the actions", calls.join(" "))
        };
        /// Sets how a peer reacts to later probes.
        fn behave(peer: Peer, answers: Answers) => {
            let peer = name(*peer);
            match answers {
                Answers::Always => format!("// from now on, {peer} answers every Ping"),
                Answers::ToOthers => format!("// from now on, {peer} answers only through relays"),
                Answers::Never => format!("// from now on, {peer} answers no Ping"),
            }
        };
        /// Runs some rounds.
        fn pass(rounds: u16) -> Activity => {
            match *rounds {
                1 => "node.tick() // then the Acks, and handle_timer(..) for one interval".to_owned(),
                _ => format!("node.tick() // {rounds} times, with Acks and handle_timer(..)"),
            }
        };
        /// Runs up to [`LONGEST_WAIT`] rounds, while `peer` is listed as `Alive` or `Suspect`.
        fn pass_until_gone(peer: Peer) -> Activity => {
            format!("node.tick() // and handle_timer(..), until {} is Dead ({LONGEST_WAIT} times at most)", name(*peer))
        };
        /// Runs rounds while a peer that never answers is listed as `Alive` or `Suspect`, up to
        /// [`LONGEST_WAIT`] and some more for each such peer.
        fn pass_until_all_gone() => "node.tick(); // and handle_timer(..), until the silent peers are Dead";
        /// Calls `update_metadata`.
        fn update_metadata(key: String, value: String) -> Vec<Action> => "node.update_metadata({key:?}, {value:?})";
        /// Returns a peer's metadata.
        fn metadata(peer: Peer) -> Option<Metadata> => "node.get_metadata(p{peer})";
        /// Delivers a `Gossip` of one full record, from p1.
        fn gossip_record(record: Record) -> Vec<Action> => "node.handle_message(addr(p1), Gossip [{record:?}])";
        /// Delivers a `Sync` of one full record, from p1.
        fn sync_record(record: Record) -> Vec<Action> => "node.handle_message(addr(p1), Sync [{record:?}])";
        /// Returns the entry of `all_members` for a peer.
        fn stored(peer: Peer) -> Option<Record> => "node.all_members() // the record of p{peer}";
        /// Delivers a request from the address of `source`. Peers answer when time next passes.
        fn receive(source: Peer, request: Request) -> Vec<Action> => "node.handle_message(addr(p{source}), {request:?})";
        /// Ticks and delivers the peers' answers. No time passes.
        fn tick() -> Vec<Action> => "node.tick() // then the Acks of the peers that answer";
        /// Advances the time without a tick.
        fn wait(ms: u64) -> Vec<Action> => "node.handle_timer(..) // for each timer due within {ms} ms";
        /// Returns the other members, sorted.
        fn members() -> Vec<Update> => "node.all_members() /* sorted, without p0 */";
        /// Whether a member is alive.
        fn is_alive(peer: Peer) -> bool => "node.is_alive(p{peer})";
        /// Returns the live members other than the local member, sorted.
        fn alive_members() -> Vec<String> => "node.alive_members() /* sorted */";
        /// Calls `cluster_size`.
        fn cluster_size() -> usize => "node.cluster_size()";

        /// A new cluster whose members know each other.
        fn cluster(members: u16, config: Config) => "GossipProtocol::new(.., {config:?}); // {members} members that know each other";
        /// Runs some rounds. Returns the first record other than `Alive` that is seen after a round.
        fn run(rounds: u16) -> Option<Outdated> => "// {rounds} × tick() on each member; first record that is not Alive";
        /// Adds a member with the next free number, which bootstraps from `seed`.
        fn join(seed: Peer) => "GossipProtocol::new(..).bootstrap(vec![addr(p{seed})]); // a new member";
        /// Changes a member's metadata, and waits until all running members have the metadata.
        fn spread(member: Peer) -> Wait => "p{member}.update_metadata(..) // then all tick() until all have the change";
        /// Calls a member's `update_metadata` for each entry.
        fn publish_all(member: Peer, entries: Metadata) => "p{member}.update_metadata(..); // for each of {entries:?}";
        /// Tells a member that p0 suspects it.
        fn accuse(member: Peer) => "p{member}.handle_message(addr(p0), Gossip [p{member} Suspect]);";
        /// Tells a member that p0 suspects it at incarnation 0, whatever its incarnation is now.
        fn accuse_late(member: Peer) =>
            "p{member}.handle_message(addr(p0), Gossip [p{member} Suspect (incarnation: 0)]);";
        /// Stops a member.
        fn kill(member: Peer) => "// p{member} stops";
        /// Lets a member leave, and stops the member.
        fn depart(member: Peer) => "p{member}.leave(); // then p{member} stops";
        /// Waits until all running members see `member` in `state`.
        fn until(member: Peer, state: State) -> Wait => "// all members tick() until all list p{member} as {state:?}";
        /// Waits until all running members see each other as `Alive`, with the latest metadata.
        fn until_met() -> Wait => "// all members tick() until all know each other and their metadata";
    }
    setup = implicit_setup;

    // A message that causes no action counts as refused. Time passes even without an action.
    // `new` can refuse unusual settings only by a panic. The script then keeps the usual ones.
    refusal = |script, _| match script.last()? {
        Step::configure { .. } => Some(true),
        Step::tick {} | Step::wait { .. } | Step::pass { .. } | Step::pass_until_gone { .. } | Step::pass_until_all_gone {} | Step::run { .. } => Some(false),
        _ => None,
    };
}

/// Shows the fields of the `GossipConfig` that differ from the usual ones, which the statement gives.
impl fmt::Debug for Config {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut text = f.debug_struct("GossipConfig");
        for (field, usual) in self.fields().into_iter().zip(Self::default().fields()) {
            if field != usual {
                text.field(field.0, &field.1);
            }
        }
        text.finish_non_exhaustive()
    }
}

impl fmt::Debug for Update {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "{} {:?} (incarnation: {})",
            name(self.peer),
            self.state,
            self.incarnation
        )
    }
}

impl fmt::Debug for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Ping(to) => write!(f, "Ping -> {}", name(*to)),
            Self::Ack { to, seq, from } => write!(f, "Ack {{ seq: {seq}, from: {} }} -> {}", name(*from), name(*to)),
            Self::PingReq { to, target } => write!(f, "PingReq {{ target: {}, .. }} -> {}", name(*target), name(*to)),
            Self::Gossip { to, updates } => write!(f, "Gossip {} -> {}", show_updates(updates), name(*to)),
            Self::Sync { to, members } => write!(f, "Sync {} -> {}", show_updates(members), name(*to)),
            Self::Changed { peer, old, new, call } => {
                if let Some(call) = call {
                    write!(f, "{call:?}: ")?;
                }
                write!(f, "MembershipChange({}: {old:?} -> {new:?})", name(*peer))
            }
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

impl fmt::Debug for TimedCall {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Tick => "tick()",
            Self::HandleTimer => "handle_timer(..)",
        })
    }
}

/// Shows each `MembershipChange`, and `..` for the messages.
impl fmt::Debug for Activity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let is_change = |action: &Action| matches!(action, Action::Changed { .. });

        let mut list = f.debug_list();
        list.entries(self.0.iter().filter(|action| is_change(action)));
        if !self.0.iter().all(is_change) {
            list.entry(&format_args!(".."));
        }
        list.finish()
    }
}

impl fmt::Debug for Record {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}, ", self.update)?;
        match self.address {
            Some(peer) => write!(f, "addr(p{peer}), ")?,
            None => f.write_str("address: None, ")?,
        }
        match &self.metadata {
            Some(metadata) => write!(f, "metadata: {metadata:?}"),
            None => f.write_str("metadata: None"),
        }
    }
}

impl fmt::Debug for Wait {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Rounds(rounds) => write!(f, "done at tick {rounds}"),
            Self::GaveUp(_) => write!(f, "not done after {LONGEST_WAIT} ticks"),
        }
    }
}

impl fmt::Debug for Outdated {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "p{}.all_members(): p{} ", self.observer, self.subject)?;
        match self.state {
            Some(state) => write!(f, "{state:?}"),
            None => f.write_str("absent"),
        }
    }
}
