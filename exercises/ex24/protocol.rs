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

/// A request, which reports show as a variable such as `request1`.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Request(pub RequestId);

/// The result of `executed`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Executed(pub Log);

/// The logs that a step on a group has changed.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ChangedLogs(pub Logs);

/// The view and the sorted `pre_prepares` of a `NewView`.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewView(pub u64, pub Vec<Message>);

/// The phase, the view and the node of a vote in HotStuff.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct HotStuffVote(pub Phase, pub u64, pub RequestId);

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

/// The numbers of sequence numbers for which a backup has done each of its three tasks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Served {
    /// How many have got the right `Prepare`.
    pub prepared: u16,
    /// How many have got the right `Commit`.
    pub committed: u16,
    /// How many have got `true` from `on_commit`.
    pub executed: u16,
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
    /// The last `f`: the first primaries are honest.
    Last,
}

impl Traitors {
    /// Returns the lowest ID among `faults` traitors.
    pub fn first(self, faults: u8) -> ReplicaId {
        match self {
            Self::First => 0,
            Self::Last => 2 * faults + 1,
        }
    }

    /// Returns whether a replica is a traitor.
    pub fn contains(self, faults: u8, replica: ReplicaId) -> bool {
        let first = self.first(faults);
        (first..first + faults).contains(&replica)
    }
}

/// The `replica_id` that a traitor puts into a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Name {
    /// Its own.
    Own,
    /// Another ID, possibly outside the group.
    Of(ReplicaId),
}

/// A message from a traitor.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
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
    /// A `Prepare`: name, view, sequence number and request.
    Prepare(Name, u64, u64, RequestId),
    /// A `Commit`: name, view, sequence number and request.
    Commit(Name, u64, u64, RequestId),
    /// A `Prepare` and a `Commit` for every proposal of an honest primary.
    Agree,
    /// A `ViewChange` for this view, which claims nothing.
    ViewChange(u64),
}

/// A phase of HotStuff.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Phase {
    /// The leader proposes a node.
    Prepare,
    /// A quorum has voted for the proposal.
    PreCommit,
    /// A quorum has pre-committed, so replicas lock.
    Commit,
    /// A quorum has locked, so the node is decided.
    Decide,
}

/// A certificate of HotStuff.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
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

/// A phase of Tendermint.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Stage {
    /// A proposal is awaited.
    Propose,
    /// The replica has prevoted.
    Prevote,
    /// The replica has precommitted.
    Precommit,
    /// The value is being committed.
    Commit,
}

/// Limits the number of traitors to the supported range.
pub fn traitors_of(faults: u8) -> u8 {
    faults.clamp(1, 3)
}

/// Returns the size `3f + 1` of a group that tolerates `faults`.
pub fn group_size(faults: u8) -> u32 {
    3 * u32::from(faults) + 1
}

/// Returns whether `set` contains `replica`.
pub fn is_in_set(set: ReplicaSet, replica: ReplicaId) -> bool {
    set & (1 << replica) != 0
}

/// Returns the bytes of a request.
pub fn request(request_id: RequestId) -> Vec<u8> {
    match request_id {
        EMPTY => Vec::new(),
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

        /// Delivers a `PrePrepare`.
        fn pre_prepare(view: u64, seq: u64, request_id: RequestId) -> Option<BackupResponse> => {
            format!("replica.on_pre_prepare(&{:?})", Message::PrePrepare(*view, *seq, *request_id, *request_id))
        };
        /// Delivers a `Prepare`.
        fn prepare(vote: Vote) -> Option<BackupResponse> => { format!("replica.on_prepare(&Prepare {})", lines::vote(vote)) };
        /// Delivers a `Commit`.
        fn commit(vote: Vote) -> bool => { format!("replica.on_commit(&Commit {})", lines::vote(vote)) };
        /// Takes `count` numbers from `seq` on through the three phases, in replica 1 of four.
        fn serve_many(seq: u64, count: u16) -> Served => {
            let end = seq + u64::from(*count);
            format!("for seq in {seq}..{end} {{ serve(&mut replica, seq) }} /* a PrePrepare, and the votes of r0, r1 and r3 */")
        };
        /// Returns the executed requests.
        fn executed() -> Executed => "replica.executed()";
        /// Replaces the single replica by any member of any group.
        fn new_replica(id: u64, total: u32) => "let mut replica = PbftReplica::new({id}, {total});";
        /// Proposes a request.
        fn submit(request_id: RequestId) -> Option<Message> => { format!("replica.propose({:?})", Request(*request_id)) };
        /// Delivers a message. Returns the sorted broadcasts, without replies to clients.
        fn receive(from: u64, message: Message) -> Vec<Message> => "replica.receive(r{from}, &{message:?}) /* sorted */";
        /// Requests the next view. Returns the dossier with its proofs sorted.
        fn request_view_change() -> Vec<Message> => "replica.request_view_change() /* proofs sorted */";
        /// Delivers a dossier. Returns the view and the sorted `pre_prepares` of the `NewView`.
        fn on_view_change(from: u64, dossier: Vec<Message>) -> Option<NewView> => "replica.on_view_change(r{from}, &{dossier:?}) /* `pre_prepares` sorted */";
        /// Delivers a `NewView`. Returns the sorted broadcasts.
        fn on_new_view(from: u64, view: u64, dossiers: Vec<Message>, pre_prepares: Vec<Message>) -> Vec<Message> => {
            format!("replica.on_new_view(r{from}, &NewView {{ view: {view}, pre_prepares: {pre_prepares:?}, view_changes: {dossiers:?} }}) /* sorted */")
        };
        /// Returns the view and whether the replica is its primary.
        fn status() -> (u64, bool) => "(replica.view(), replica.is_primary())";

        /// A new group of `3f + 1` replicas, of which `f` are traitors. Without this step there is
        /// one, the last of four.
        fn group(faults: u8, traitors: Traitors) => { lines::group(traitors_of(*faults), *traitors) };
        /// Proposes a request, and returns whether there is a `PrePrepare`.
        fn propose(replica: ReplicaId, request_id: RequestId) -> bool => { format!("r{replica}.propose({:?}).is_some()", Request(*request_id)) };
        /// Delivers the pending messages on one link.
        fn deliver(from: ReplicaId, to: ReplicaId) -> ChangedLogs => "// r{to} receives the pending messages from r{from}";
        /// Delivers all messages ever sent on one link.
        fn replay(from: ReplicaId, to: ReplicaId) -> ChangedLogs => "// r{to} receives every message from r{from} again";
        /// Delivers messages until none is pending.
        fn deliver_all() -> ChangedLogs => "// all honest replicas exchange their messages";
        /// Sends a message to the `recipients`, from the traitor with this index, counted from 0.
        fn lie(traitor: ReplicaId, recipients: ReplicaSet, lie: TraitorMessage) -> ChangedLogs => { format!("{}; {}", lines::lie(*traitor, lie), lines::recipients(*recipients)) };
        /// A replica asks for the next view.
        fn suspect(replica: ReplicaId) => "r{replica}.request_view_change(); // sent to the on_view_change of all";
        /// The view of a replica; 0 for a traitor.
        fn view(replica: ReplicaId) -> u64 => "r{replica}.view()";

        /// Creates a `ViewChangeManager`. Without this step the quorum is three.
        fn votes(quorum: u32) => "let mut votes = ViewChangeManager::new({quorum});";
        /// A replica wants a view.
        fn vote(view: u64, from: u64) => "votes.request_view_change({view}, r{from});";
        /// Returns whether a quorum has requested `view`.
        fn is_complete(view: u64) -> bool => "votes.is_view_change_complete({view})";
        /// Tries to move to `view`.
        fn complete(view: u64) -> bool => "votes.complete_view_change({view})";

        /// A new replica of HotStuff, in a group of `3f + 1`. Without this step, one that `new`
        /// makes.
        fn voter(faults: u8) => { format!("let mut voter = HotStuffReplica::with_nodes(1, {});", group_size(*faults)) };
        /// Delivers a message and returns the vote. Node `n` is 31 zero bytes followed by `n`.
        fn process(phase: Phase, view: u64, node: RequestId, justify: Option<Certificate>) -> Option<HotStuffVote> => {
            let note = justify.as_ref().map_or("", lines::note_on_signatures);
            format!("voter.process({{ {phase:?}, view: {view}, node{node}, justify: {justify:?}{note} }})")
        };

        /// A replica of Tendermint prevotes.
        fn prevote(request_id: RequestId, valid_round: Option<u32>) -> Option<Request> => {
            format!("validator.prevote({:?}, {valid_round:?})", Request(*request_id))
        };
        /// Reports a quorum of prevotes for a value.
        fn polka(request_id: RequestId) => { format!("validator.on_polka({:?});", Request(*request_id)) };
        /// The next round begins.
        fn next_round() => "validator.advance_round();";
        /// A value is decided.
        fn decide(request_id: RequestId) => { format!("validator.commit({:?});", Request(*request_id)) };
        /// Returns the height and the round.
        fn position() -> (u64, u32) => "(validator.height(), validator.round())";
        /// Returns the phase of the round.
        fn stage() -> Stage => "validator.phase()";
    }
    setup = defaults;
}

/// Returns the replicas and the group that `script` uses without creating them.
fn defaults(script: &[Step]) -> Vec<String> {
    const SINGLE_REPLICAS: [&str; 4] = [
        "let mut replica = PbftReplica::new(1, 4);",
        "let mut votes = ViewChangeManager::new(3);",
        "let mut voter = HotStuffReplica::new(1); // nodes differ in their last byte",
        "let mut validator = TendermintReplica::new(1);",
    ];

    let uses_the_group = |step: &&Step| {
        matches!(
            step,
            Step::group { .. }
                | Step::propose { .. }
                | Step::deliver { .. }
                | Step::replay { .. }
                | Step::deliver_all {}
                | Step::lie { .. }
                | Step::suspect { .. }
        )
    };

    let mut setup = match script.iter().find(uses_the_group) {
        Some(Step::group { .. }) => Vec::new(),
        Some(_) => vec![lines::group(1, Traitors::Last)],
        None => runner::default_setup(script, &SINGLE_REPLICAS),
    };

    if script.iter().any(|step| step.to_string().contains("digest")) {
        setup.insert(
            0,
            "// r2 is the replica_id 2, and digest1 is the digest of request1".to_owned(),
        );
    }
    setup
}

impl fmt::Debug for BackupResponse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Prepare(vote) => write!(f, "Prepare {}", lines::vote(vote)),
            Self::Commit(vote) => write!(f, "Commit {}", lines::vote(vote)),
            Self::Other => f.write_str("/* some other message */"),
        }
    }
}

impl fmt::Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            EMPTY => f.write_str("b\"\""),
            UNKNOWN => f.write_str("/* unknown bytes */"),
            number => write!(f, "request{number}"),
        }
    }
}

impl fmt::Debug for Executed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let entries = self.0.iter().map(|&(seq, request_id)| (seq, Request(request_id)));
        f.debug_list().entries(entries).finish()
    }
}

impl fmt::Debug for ChangedLogs {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The judge does not count an empty text as an observation.
        if self.0.is_empty() {
            return f.write_str("[]");
        }

        let mut logs = Vec::new();
        for (replica, log) in &self.0 {
            logs.push(format!("r{replica}.executed() == {:?}", Executed(log.clone())));
        }
        f.write_str(&logs.join(", "))
    }
}

impl fmt::Debug for NewView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(view, pre_prepares) = self;
        write!(f, "NewView {{ view: {view}, pre_prepares: {pre_prepares:?}, .. }}")
    }
}

impl fmt::Debug for HotStuffVote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(phase, view, node) = *self;
        match node {
            UNKNOWN => write!(f, "{{ {phase:?}, view: {view}, node: /* unknown bytes */, .. }}"),
            _ => write!(f, "{{ {phase:?}, view: {view}, node{node}, .. }}"),
        }
    }
}

impl fmt::Debug for Certificate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { phase, view, node, .. } = self;
        let signers: Vec<String> = self.signers.iter().map(|signer| format!("r{signer}")).collect();
        write!(
            f,
            "{{ {phase:?}, view: {view}, node{node}, signatures: [{}] }}",
            signers.join(", ")
        )
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::PrePrepare(view, seq, request_id, digest) => {
                let fields = lines::subject(*view, *seq, *digest);
                write!(f, "PrePrepare {{ {fields}, {:?} }}", Request(*request_id))
            }
            Self::Prepare(vote) => write!(f, "Prepare {}", lines::vote(vote)),
            Self::Commit(vote) => write!(f, "Commit {}", lines::vote(vote)),
            Self::ViewChange(view, from, claims) => {
                let mut checkpoints = Vec::new();
                for (seq, request_id) in claims {
                    checkpoints.push(format!("{{ seq: {seq}, {} }}", lines::digest(*request_id)));
                }
                write!(
                    f,
                    "ViewChange {{ new_view: {view}, r{from}, [{}] }}",
                    checkpoints.join(", ")
                )
            }
        }
    }
}

/// Renders steps for reports.
mod lines {
    use super::{
        Certificate, Message, Name, ReplicaId, ReplicaSet, RequestId, TraitorMessage, Traitors, Vote, group_size,
        is_in_set,
    };

    /// Returns the digest of a request as a variable, such as `digest1`.
    pub(super) fn digest(request_id: RequestId) -> String {
        match request_id {
            super::EMPTY => "digest(b\"\")".to_owned(),
            super::ALTERED => "digest1 /* last bit flipped */".to_owned(),
            super::UNKNOWN => "digest: /* unknown bytes */".to_owned(),
            _ => format!("digest{request_id}"),
        }
    }

    /// Returns a comment that gives the size of a group and names its traitors.
    pub(super) fn group(faults: u8, traitors: Traitors) -> String {
        let first = traitors.first(faults);
        let names: Vec<String> = (0..faults)
            .map(|index| format!("{} = r{}", traitor(index), first + index))
            .collect();
        format!(
            "// a group of {} replicas, with {}",
            group_size(faults),
            names.join(", ")
        )
    }

    /// Returns the fields that the messages of the three phases have in common.
    pub(super) fn subject(view: u64, seq: u64, request_id: RequestId) -> String {
        format!("view: {view}, seq: {seq}, {}", digest(request_id))
    }

    /// Returns the fields of a `Prepare` or `Commit`.
    pub(super) fn vote(vote: &Vote) -> String {
        format!(
            "{{ {}, r{} }}",
            subject(vote.view, vote.seq, vote.request_id),
            vote.from
        )
    }

    /// Returns the call by which a replica `r` gets `message` from the traitor with this `index`.
    pub(super) fn lie(index: ReplicaId, message: &TraitorMessage) -> String {
        let sender = traitor(index);
        let fields = |name: Name, view: u64, seq: u64, request_id: RequestId| match name {
            Name::Own => format!("{{ {}, {sender} }}", subject(view, seq, request_id)),
            Name::Of(replica) => format!("{{ {}, r{replica} }}", subject(view, seq, request_id)),
        };

        let argument = match *message {
            TraitorMessage::PrePrepare {
                view,
                seq,
                request_id,
                digest,
            } => format!("&{:?}", Message::PrePrepare(view, seq, request_id, digest)),
            TraitorMessage::Prepare(name, view, seq, request_id) => {
                format!("&Prepare {}", fields(name, view, seq, request_id))
            }
            TraitorMessage::Commit(name, view, seq, request_id) => {
                format!("&Commit {}", fields(name, view, seq, request_id))
            }
            TraitorMessage::Agree => "/* a Prepare and a Commit for each proposal */".to_owned(),
            TraitorMessage::ViewChange(view) => {
                return format!("r.on_view_change({sender}, &[ViewChange {{ new_view: {view}, {sender}, [] }}])");
            }
        };
        format!("r.receive({sender}, {argument})")
    }

    /// Returns a comment if `certificate` repeats a signer, since a report does not show
    /// signatures.
    pub(super) fn note_on_signatures(certificate: &Certificate) -> &'static str {
        for (index, signer) in certificate.signers.iter().enumerate() {
            if certificate.signers[..index].contains(signer) {
                return " /* all signatures differ */";
            }
        }
        ""
    }

    /// Returns the variable that holds the ID of the traitor with this `index`.
    fn traitor(index: ReplicaId) -> &'static str {
        match index {
            0 => "traitor_a",
            1 => "traitor_b",
            _ => "traitor_c",
        }
    }

    /// Returns a comment that says which replicas `r` stands for.
    pub(super) fn recipients(set: ReplicaSet) -> String {
        match set {
            ReplicaSet::MAX => "// for each honest r".to_owned(),
            _ if set.count_ones() > set.count_zeros() => format!("// for each honest r except {}", names(!set)),
            _ => format!("// for r in [{}]", names(set)),
        }
    }

    /// Names the replicas in `set`.
    fn names(set: ReplicaSet) -> String {
        let mut names = Vec::new();
        for replica in 0..ReplicaSet::BITS as ReplicaId {
            if is_in_set(set, replica) {
                names.push(format!("r{replica}"));
            }
        }
        names.join(", ")
    }
}
