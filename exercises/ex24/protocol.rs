//! The protocol of EX24: a single PBFT replica, a group with Byzantine replicas (traitors), and the
//! voting rules of HotStuff and Tendermint.
//!
//! Scripts identify requests by small numbers, from which the driver derives bytes and digests. In
//! a group, the driver plays the traitors. They may quote honest replicas but cannot forge their
//! signatures. Group steps return the executed logs that changed.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A replica, from 0.
pub type ReplicaId = u8;

/// A set of replicas: bit `k` is replica `k`.
pub type ReplicaSet = u16;

/// Identifies a request; see [`request`].
pub type RequestId = u8;

/// The first of the long requests.
pub const LONG: RequestId = 200;

/// As a digest: that of request 1 with its last bit flipped.
pub const ALTERED: RequestId = RequestId::MAX - 2;

/// The empty request, which does nothing.
pub const EMPTY: RequestId = RequestId::MAX - 1;

/// Stands for a request or digest that the script did not mention.
pub const UNKNOWN: RequestId = RequestId::MAX;

/// Executed sequence numbers and requests, without empty requests.
pub type Log = Vec<(u64, RequestId)>;

/// Logs that changed.
pub type Logs = Vec<(ReplicaId, Log)>;

/// The fields of a `Prepare` or `Commit`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Vote {
    /// The view.
    pub view: u64,
    /// The number.
    pub seq: u64,
    /// The request whose digest it carries.
    pub request_id: RequestId,
    /// The `replica_id`.
    pub from: u64,
}

/// A backup's response in the first two phases.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum BackupResponse {
    /// A `Prepare`.
    Prepare(Vote),
    /// A `Commit`.
    Commit(Vote),
    /// Some other message.
    Other,
}

/// A `PbftMessage` other than `NewView`.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Message {
    /// View, sequence number, request, and the request whose digest it carries.
    PrePrepare(u64, u64, RequestId, RequestId),
    /// A `Prepare`.
    Prepare(Vote),
    /// A `Commit`.
    Commit(Vote),
    /// New view, replica and sorted checkpoints.
    ViewChange(u64, u64, Vec<(u64, RequestId)>),
}

/// Which replicas of a group of `3f + 1` are traitors.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Traitors {
    /// The first `f`, so the primary of view 0 too.
    First,
    /// The `f` after replica 0: the primary of view 0 is honest, that of view 1 is not.
    Second,
    /// The last `f`: the first primaries are honest.
    Last,
}

impl Traitors {
    /// Returns the lowest ID among `faults` traitors.
    pub fn first(self, faults: u8) -> ReplicaId {
        match self {
            Self::First => 0,
            Self::Second => 1,
            Self::Last => 2 * faults + 1,
        }
    }

    /// Returns whether a replica is a traitor.
    pub fn contains(self, faults: u8, place: ReplicaId) -> bool {
        (self.first(faults)..self.first(faults) + faults).contains(&place)
    }
}

/// The `replica_id` that a traitor puts into a message.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Name {
    /// Its own.
    Own,
    /// Another ID, possibly outside the group.
    Of(ReplicaId),
}

/// A message from a traitor.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum TraitorMessage {
    /// Gives a request a number, with the digest of `digest`.
    PrePrepare {
        /// The view.
        view: u64,
        /// The number.
        seq: u64,
        /// The request.
        request_id: RequestId,
        /// The request whose digest it carries.
        digest: RequestId,
    },
    /// A `Prepare`.
    Prepare(Name, u64, u64, RequestId),
    /// A `Commit`.
    Commit(Name, u64, u64, RequestId),
    /// A `Prepare` and a `Commit` for every proposal of an honest primary.
    Agree,
    /// A `ViewChange`, which may claim without a valid proof that a request was prepared as number
    /// 1.
    ViewChange(Name, u64, Option<RequestId>),
}

/// The contents of a traitor's `NewView`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ForgedView {
    /// With the view changes of all honest replicas, and nothing repeated.
    Forgets,
    /// With these, and another request under number 1.
    Replaces(RequestId),
    /// With nothing but its own view change.
    Alone,
    /// With its own view change, as often as a quorum needs.
    Repeats,
    /// With its own, and those of replicas that do not exist.
    Invents,
    /// With the honest dossiers for view 1, and request 1 as number 1.
    Reuses,
}

/// A phase of HotStuff.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Phase {
    /// The first.
    Prepare,
    /// The second.
    PreCommit,
    /// The third.
    Commit,
    /// The last.
    Decide,
}

/// A certificate of HotStuff.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Certificate {
    /// The phase.
    pub phase: Phase,
    /// The view.
    pub view: u64,
    /// The node.
    pub node: RequestId,
    /// The signers. Each signature has different bytes, even if its signer is repeated.
    pub signers: Vec<u64>,
}

/// Where a round of Tendermint stands.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stage {
    /// A proposal is awaited.
    Propose,
    /// The replica has prevoted.
    Prevote,
    /// It has precommitted.
    Precommit,
    /// The value is being committed.
    Commit,
}

/// Limits the number of traitors to the supported range.
pub fn traitors_of(faults: u8) -> u8 {
    faults.clamp(1, 3)
}

/// Returns the bytes of a request. From [`LONG`] on, they share a prefix of about 5,000 bytes.
pub fn request(request_id: RequestId) -> Vec<u8> {
    match request_id {
        EMPTY => Vec::new(),
        LONG.. => format!("request {request_id:05000}").into_bytes(),
        _ => format!("request {request_id}").into_bytes(),
    }
}

/// The inverse of [`request`].
pub fn request_id(request: &[u8]) -> RequestId {
    if request.is_empty() {
        return EMPTY;
    }
    let text = std::str::from_utf8(request).ok();
    let number = text.and_then(|text| text.strip_prefix("request "));
    number.and_then(|number| number.parse().ok()).unwrap_or(UNKNOWN)
}

runner::protocol! {
    /// Each script has one replica on its own of each kind, and one group.
    pub trait Replicas {
        /// Returns the number of faults that a group tolerates.
        fn max_faults(total: u32) -> u32 => "max_faults_for_nodes({total})";
        /// Returns the smallest group that tolerates `faults`.
        fn minimum_nodes(faults: u32) -> u32 => "minimum_nodes_for_faults({faults})";
        /// The quorum of a group.
        fn quorum(total: u32) -> u32 => "PbftReplica::new(0, {total}).quorum_size()";
        /// Whether a replica leads view 0.
        fn is_primary(id: u64, total: u32) -> bool => "PbftReplica::new({id}, {total}).is_primary()";
        /// Returns the description of the message complexity.
        fn complexity(total: u32) -> String => "PbftReplica::new(0, {total}).message_complexity()";

        /// A new backup: replica 1 of a group of `3f + 1`. Without this step, of four.
        fn backup(faults: u8) => { format!("let mut replica = PbftReplica::new(1, {});", 3 * u32::from(traitors_of(*faults)) + 1) };
        /// Delivers a `PrePrepare`, possibly with the digest of another request.
        fn pre_prepare(view: u64, seq: u64, request_id: RequestId, digest: RequestId) -> Option<BackupResponse> => {
            format!("replica.on_pre_prepare(&PrePrepare {{ view: {view}, seq: {seq}, digest: digest({}), request: {} }})", lines::request(*digest), lines::request(*request_id))
        };
        /// Delivers a `Prepare`.
        fn prepare(ballot: Vote) -> Option<BackupResponse> => { format!("replica.on_prepare(&Prepare {})", lines::ballot(ballot)) };
        /// Delivers a `Commit`.
        fn commit(ballot: Vote) -> bool => { format!("replica.on_commit(&Commit {})", lines::ballot(ballot)) };
        /// Returns the executed requests.
        fn executed() -> Log => "replica.executed()";
        /// It asks for the next view.
        fn leave() => "replica.request_view_change();";
        /// Replaces the single replica by any member of any group.
        fn new_replica(id: u64, total: u32) => "let mut replica = PbftReplica::new({id}, {total});";
        /// Proposes a request.
        fn submit(request_id: RequestId) -> Option<Message> => { format!("replica.propose({})", lines::request(*request_id)) };
        /// Delivers a message. Returns the sorted broadcasts, without replies to clients.
        fn receive(from: u64, message: Message) -> Vec<Message> => "replica.receive({from}, &{message:?})";
        /// Requests the next view. Returns the dossier with its proofs sorted.
        fn request_view_change() -> Vec<Message> => "replica.request_view_change()";
        /// Delivers a dossier. Returns the view and the sorted `pre_prepares` of the `NewView`.
        fn on_view_change(from: u64, dossier: Vec<Message>) -> Option<(u64, Vec<Message>)> => "replica.on_view_change({from}, &{dossier:?})";
        /// Delivers a `NewView`. Returns the sorted broadcasts.
        fn on_new_view(from: u64, view: u64, dossiers: Vec<Message>, pre_prepares: Vec<Message>) -> Vec<Message> => {
            format!("replica.on_new_view({from}, &NewView {{ view: {view}, pre_prepares: {pre_prepares:?}, view_changes: {dossiers:?} }})")
        };
        /// Delivers `count` distinct requests of view 0 to a backup of a group of four, each with the
        /// votes of all replicas.
        fn execute_many(count: u16) =>
            "// for each number in 1..={count}, replica receives a PrePrepare of view 0, and every Prepare and Commit";
        /// Requests the next view, and returns the sequence numbers of the checkpoints.
        fn claimed_numbers() -> Vec<u64> => "replica.request_view_change() // the numbers in its checkpoints";
        /// Returns the view and whether the replica is its primary.
        fn status() -> (u64, bool) => "(replica.view(), replica.is_primary())";

        /// A new group of `3f + 1` replicas, of which `f` are traitors. Without this step there is
        /// one, the last of four.
        fn group(faults: u8, traitors: Traitors) => { lines::group(traitors_of(*faults), *traitors) };
        /// Proposes a request, and returns whether there is a `PrePrepare`.
        fn propose(place: ReplicaId, request_id: RequestId) -> bool => { format!("r{place}.propose({})", lines::request(*request_id)) };
        /// Delivers the pending messages on one link.
        fn deliver(from: ReplicaId, to: ReplicaId) -> Logs => "// r{to} receives the pending messages from r{from}";
        /// Delivers all messages ever sent on one link.
        fn replay(from: ReplicaId, to: ReplicaId) -> Logs => "// r{to} receives every message from r{from} again";
        /// Delivers messages until none is pending.
        fn deliver_all() -> Logs => "// all honest replicas exchange their messages";
        /// Sends a traitor's message to the replicas in `reach`.
        fn lie(by: ReplicaId, reach: ReplicaSet, lie: TraitorMessage) -> Logs => { format!("// {}, to {}: {lie:?}", lines::traitor(*by), lines::names(*reach)) };
        /// A replica asks for the next view.
        fn suspect(place: ReplicaId) => "r{place}.request_view_change(); // sent to all";
        /// Broadcasts a forged `NewView`, if the primary of `view` is a traitor.
        fn forge_new_view(view: u64, how: ForgedView) => "// the primary of view {view} is a traitor and sends a NewView with {how}";
        /// The view of a replica; 0 for a traitor.
        fn view(place: ReplicaId) -> u64 => "r{place}.view()";

        /// Creates a `ViewChangeManager`. Without this step the quorum is three.
        fn votes(quorum: u32) => "let mut votes = ViewChangeManager::new({quorum});";
        /// A replica wants a view.
        fn vote(view: u64, from: u64) => "votes.request_view_change({view}, {from});";
        /// Returns whether a quorum has requested `view`.
        fn is_complete(view: u64) -> bool => "votes.is_view_change_complete({view})";
        /// Tries to move to `view`.
        fn complete(view: u64) -> bool => "votes.complete_view_change({view})";

        /// A new replica of HotStuff, in a group of `3f + 1`. Without this step, one that `new`
        /// makes.
        fn voter(faults: u8) => { format!("let mut voter = HotStuffReplica::with_nodes(1, {});", 3 * u32::from(*faults) + 1) };
        /// Delivers a message and returns the vote. `hash(n)` is 31 zero bytes followed by `n`.
        fn process(phase: Phase, view: u64, node: RequestId, justify: Option<Certificate>) -> Option<(Phase, u64, RequestId)> => {
            let repeats = |signers: &[u64]| (1..signers.len()).any(|at| signers[..at].contains(&signers[at]));
            let note = if justify.as_ref().is_some_and(|qc| repeats(&qc.signers)) { " /* all signatures differ */" } else { "" };
            format!("voter.process(HotStuffMessage {{ phase: {phase:?}, view: {view}, node: hash({node}), justify: {justify:?}{note} }})")
        };
        /// The view and the node that it is locked on.
        fn lock() -> Option<(u64, RequestId)> => "voter.locked_qc()";
        /// The latest certificate of the first phase that it has seen.
        fn prepared() -> Option<(u64, RequestId)> => "voter.prepare_qc()";
        /// Returns the decided node.
        fn decision() -> Option<RequestId> => "voter.decided()";

        /// A replica of Tendermint prevotes.
        fn prevote(request_id: RequestId, valid_round: Option<u32>) -> Option<RequestId> => {
            format!("validator.prevote({}, {valid_round:?}) // Some(n) is a prevote for b\"request n\"", lines::request(*request_id))
        };
        /// It sees a polka.
        fn polka(request_id: RequestId) => { format!("validator.on_polka({}.to_vec());", lines::request(*request_id)) };
        /// The next round begins.
        fn next_round() => "validator.advance_round();";
        /// A value is decided.
        fn decide(request_id: RequestId) => { format!("validator.commit({}.to_vec());", lines::request(*request_id)) };
        /// Its height and its round.
        fn position() -> (u64, u32) => "(validator.height(), validator.round())";
        /// Where the round stands.
        fn stage() -> Stage => "validator.phase()";
        /// Returns the locked value and round.
        fn locked() -> Option<(RequestId, u32)> => "validator.locked()";
        /// Returns the decided values.
        fn decisions() -> Vec<RequestId> => "validator.decisions()";
    }
    setup = defaults;
}

/// Returns the replicas and the group that `script` uses without creating them.
fn defaults(script: &[Step]) -> Vec<String> {
    let first_of_group = script.iter().find(|step| {
        matches!(
            step,
            Step::group { .. }
                | Step::propose { .. }
                | Step::deliver { .. }
                | Step::deliver_all {}
                | Step::lie { .. }
                | Step::suspect { .. }
        )
    });
    if let Some(step) = first_of_group {
        let is_default = !matches!(step, Step::group { .. });
        return Vec::from_iter(is_default.then(|| lines::group(1, Traitors::Last)));
    }
    let replicas = [
        "let mut replica = PbftReplica::new(1, 4);",
        "let mut votes = ViewChangeManager::new(3);",
        "let mut voter = HotStuffReplica::new(1); // in a group of four",
        "let mut validator = TendermintReplica::new(1);",
    ];
    runner::default_setup(script, &replicas)
}

impl fmt::Debug for BackupResponse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Prepare(ballot) => write!(f, "Prepare {}", lines::ballot(ballot)),
            Self::Commit(ballot) => write!(f, "Commit {}", lines::ballot(ballot)),
            Self::Other => f.write_str("some other message"),
        }
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = |request_id: &RequestId| match *request_id {
            EMPTY => "empty request".to_owned(),
            ALTERED | UNKNOWN => "no known request".to_owned(),
            LONG.. => format!("long request {request_id}"),
            _ => format!("request {request_id}"),
        };
        let vote = |Vote {
                        view,
                        seq,
                        request_id,
                        from,
                    }: &Vote| format!("v{view} #{seq} {}, r{from}", name(request_id));
        match self {
            Self::PrePrepare(view, seq, request_id, digest) if request_id == digest => {
                write!(f, "PrePrepare(v{view} #{seq} {})", name(request_id))
            }
            Self::PrePrepare(view, seq, request_id, digest) => write!(
                f,
                "PrePrepare(v{view} #{seq} {}, digest of {})",
                name(request_id),
                name(digest)
            ),
            Self::Prepare(fields) => write!(f, "Prepare({})", vote(fields)),
            Self::Commit(fields) => write!(f, "Commit({})", vote(fields)),
            Self::ViewChange(view, from, claims) => {
                let claims: Vec<_> = claims
                    .iter()
                    .map(|(seq, request_id)| format!("#{seq} {}", name(request_id)))
                    .collect();
                write!(f, "ViewChange(v{view} [{}], r{from})", claims.join(", "))
            }
        }
    }
}

impl fmt::Display for ForgedView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Forgets => f.write_str("all honest dossiers and no pre_prepares"),
            Self::Replaces(request_id) => write!(f, "all honest dossiers and request {request_id} as number 1"),
            Self::Alone => f.write_str("only its own empty dossier"),
            Self::Repeats => f.write_str("2f + 1 copies of its own empty dossier"),
            Self::Invents => f.write_str("empty dossiers of itself and of the non-members r200 to r205"),
            Self::Reuses => f.write_str("the honest dossiers for view 1 and request 1 as number 1"),
        }
    }
}

impl fmt::Debug for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Own => f.write_str("in its own name"),
            Self::Of(place) => write!(f, "in the name of r{place}"),
        }
    }
}

impl fmt::Debug for TraitorMessage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::PrePrepare {
                view,
                seq,
                request_id,
                digest,
            } if request_id == digest => write!(f, "PrePrepare for request {request_id}, number {seq} of view {view}"),
            Self::PrePrepare {
                view,
                seq,
                request_id,
                digest,
            } => write!(
                f,
                "PrePrepare for request {request_id}, number {seq} of view {view}, with the digest of request {digest}"
            ),
            Self::Prepare(name, view, seq, request_id) => {
                write!(
                    f,
                    "{name:?}, Prepare for request {request_id}, number {seq} of view {view}"
                )
            }
            Self::Commit(name, view, seq, request_id) => {
                write!(
                    f,
                    "{name:?}, Commit for request {request_id}, number {seq} of view {view}"
                )
            }
            Self::Agree => f.write_str("Prepare and Commit for every proposal so far"),
            Self::ViewChange(name, view, None) => write!(f, "{name:?}, ViewChange to {view}, nothing prepared"),
            Self::ViewChange(name, view, Some(request_id)) => write!(
                f,
                "{name:?}, ViewChange to {view}, claims without proof that number 1 is request {request_id}"
            ),
        }
    }
}

/// Renders steps for reports.
pub mod lines {
    use super::{ReplicaId, ReplicaSet, RequestId, Traitors, Vote};

    /// Returns a request as a byte string literal.
    pub fn request(request_id: RequestId) -> String {
        match request_id {
            super::EMPTY => "b\"\"".to_owned(),
            super::ALTERED => "b\"request 1\" /* last bit of the digest flipped */".to_owned(),
            super::UNKNOWN => "unknown".to_owned(),
            super::LONG.. => format!("b\"request 00..0{request_id}\" /* 5008 bytes */"),
            _ => format!("b\"request {request_id}\""),
        }
    }

    pub(super) fn group(faults: u8, traitors: Traitors) -> String {
        let first = traitors.first(faults);
        let names: Vec<String> = (first..first + faults).map(|place| format!("r{place}")).collect();
        format!(
            "// a group of {} replicas; traitors: {}",
            3 * faults + 1,
            names.join(", ")
        )
    }

    pub(super) fn ballot(ballot: &Vote) -> String {
        let Vote {
            view,
            seq,
            request_id,
            from,
        } = ballot;
        let digest = request(*request_id);
        format!("{{ view: {view}, seq: {seq}, digest: digest({digest}), replica_id: {from} }}")
    }

    pub(super) fn traitor(by: ReplicaId) -> &'static str {
        match by {
            0 => "the first traitor",
            1 => "the second traitor",
            _ => "the third traitor",
        }
    }

    pub(super) fn names(reach: ReplicaSet) -> String {
        let reached = (0..ReplicaSet::BITS as ReplicaId).filter(|place| reach >> place & 1 == 1);
        let names: Vec<String> = reached.map(|place| format!("r{place}")).collect();
        match names.len() {
            0 => "nobody".to_owned(),
            16 => "everybody".to_owned(),
            _ => names.join(", "),
        }
    }
}
