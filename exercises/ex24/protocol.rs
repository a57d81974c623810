//! The protocol of EX24: a backup of PBFT that gets messages by hand, a group in which some
//! replicas are traitors, and the voting rules of HotStuff and Tendermint.
//!
//! Requests are small numbers here; the driver makes bytes and digests of them. In the group a step is something that happens: what a
//! replica said reaches another, a traitor tells a lie. Traitors are played by the driver, honest replicas by the submission.
//! Traitors may say anything, in their own names: what the statement calls signed is never forged behind a replica's back, though it
//! may be repeated. What a step returns are the requests that replicas have executed, where that changed.

use std::fmt;

use serde::{Deserialize, Serialize};

/// A replica, from 0.
pub type Place = u8;

/// A set of replicas: bit `k` is replica `k`.
pub type Reach = u16;

/// A request.
pub type Word = u8;

/// The empty request, which does nothing.
pub const EMPTY: Word = Word::MAX - 1;

/// What the driver says for a request or a digest that no script mentioned.
pub const NO_WORD: Word = Word::MAX;

/// What a replica has executed: numbers and requests, without empty ones.
pub type Log = Vec<(u64, Word)>;

/// Logs that changed.
pub type Logs = Vec<(Place, Log)>;

/// A voice for a request under a number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Voice {
    /// The view.
    pub view: u64,
    /// The number.
    pub seq: u64,
    /// Of which request it has the digest.
    pub word: Word,
    /// Who speaks, as the message says.
    pub from: u64,
}

/// What a replica says.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Said {
    /// A `Prepare`.
    Prepare(Voice),
    /// A `Commit`.
    Commit(Voice),
    /// Some other message.
    Other,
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
    /// The first of them, in a group with so many.
    pub fn first(self, faults: u8) -> Place {
        match self {
            Self::First => 0,
            Self::Second => 1,
            Self::Last => 2 * faults + 1,
        }
    }

    /// Whether a replica is one.
    pub fn contains(self, faults: u8, place: Place) -> bool {
        (self.first(faults)..self.first(faults) + faults).contains(&place)
    }
}

/// In whose name a traitor speaks.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Name {
    /// Its own.
    Own,
    /// Another replica's, or that of nobody.
    Of(Place),
}

/// What a traitor says.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Lie {
    /// Gives a request a number, with the digest of `digest`.
    PrePrepare {
        /// The view.
        view: u64,
        /// The number.
        seq: u64,
        /// The request.
        word: Word,
        /// Whose digest goes with it.
        digest: Word,
    },
    /// A `Prepare`.
    Prepare(Name, u64, u64, Word),
    /// A `Commit`.
    Commit(Name, u64, u64, Word),
    /// A `Prepare` and a `Commit` for all that honest primaries have proposed: whoever hears them may get further than the others.
    Agree,
    /// A view change to this view that claims that a request was prepared as number 1 in view 0, or nothing. The proof is what
    /// traitors can sign.
    ViewChange(Name, u64, Option<Word>),
}

/// How a traitor begins a view that it leads.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Usurpation {
    /// With the view changes of all honest replicas, and nothing repeated.
    Forgets,
    /// With these, and another request under number 1.
    Replaces(Word),
    /// With nothing but its own view change.
    Alone,
    /// With its own view change, as often as a quorum needs.
    Repeats,
    /// With its own, and those of replicas that do not exist.
    Invents,
    /// With what honest replicas said to get into view 1, and request 1 under number 1.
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
    pub node: Word,
    /// The signers. Each signature has different bytes, even if its signer is repeated.
    pub signers: Vec<Place>,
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

/// How many traitors a group has that is asked for with so many: one at least.
pub fn traitors_of(faults: u8) -> u8 {
    faults.clamp(1, 3)
}

/// The bytes of a request.
pub fn request(word: Word) -> Vec<u8> {
    format!("request {word}").into_bytes()
}

/// The request of some bytes.
pub fn word(request: &[u8]) -> Word {
    if request.is_empty() {
        return EMPTY;
    }
    let text = std::str::from_utf8(request).ok();
    let number = text.and_then(|text| text.strip_prefix("request "));
    number.and_then(|number| number.parse().ok()).unwrap_or(NO_WORD)
}

runner::protocol! {
    /// Each script has one replica on its own of each kind, and one group.
    pub trait Councils {
        /// How many faulty replicas a group bears.
        fn max_faults(total: u32) -> u32 => "max_faults_for_nodes({total})";
        /// How many replicas bear so many faulty ones.
        fn minimum_nodes(faults: u32) -> u32 => "minimum_nodes_for_faults({faults})";
        /// The quorum of a group.
        fn quorum(total: u32) -> u32 => "PbftReplica::new(0, {total}).quorum_size()";
        /// Whether a replica leads view 0.
        fn is_primary(id: u64, total: u32) -> bool => "PbftReplica::new({id}, {total}).is_primary()";
        /// Whether the text about the messages of a request has the order, and the number for this group.
        fn complexity(total: u32) -> (bool, bool) => "PbftReplica::new(0, {total}).message_complexity()";

        /// A new backup: replica 1 of a group of `3f + 1`. Without this step, of four.
        fn backup(faults: u8) => { format!("let mut backup = PbftReplica::new(1, {});", 3 * u32::from(traitors_of(*faults)) + 1) };
        /// The first phase, with the digest of a request that may be another.
        fn pre_prepare(view: u64, seq: u64, word: Word, digest: Word) -> Option<Said> => {
            format!("backup.on_pre_prepare(&PrePrepare {{ view: {view}, seq: {seq}, digest: digest({}), request: {} }})", lines::request(*digest), lines::request(*word))
        };
        /// The second.
        fn prepare(voice: Voice) -> Option<Said> => { format!("backup.on_prepare(&Prepare {})", lines::voice(voice)) };
        /// The third.
        fn commit(voice: Voice) -> bool => { format!("backup.on_commit(&Commit {})", lines::voice(voice)) };
        /// What it has executed.
        fn executed() -> Log => "backup.executed()";
        /// It asks for the next view.
        fn leave() => "backup.request_view_change();";

        /// A new group of `3f + 1` replicas, of which `f` are traitors. Without this step there is one, the last of four.
        fn group(faults: u8, traitors: Traitors) => { lines::group(traitors_of(*faults), *traitors) };
        /// A replica is to give a request a number; whether it does.
        fn propose(place: Place, word: Word) -> bool => { format!("r{place}.propose({})", lines::request(*word)) };
        /// What a replica has said, and another has not heard, reaches that one.
        fn tell(from: Place, to: Place) -> Logs => "// r{to} receives what r{from} has said";
        /// What a replica has ever said reaches another, perhaps again.
        fn replay(from: Place, to: Place) -> Logs => "// r{to} receives all that r{from} ever said, again";
        /// All honest replicas hear what they have not heard, until nobody says anything new.
        fn settle() -> Logs => "// all honest replicas exchange their messages";
        /// A traitor says something to some.
        fn lie(by: Place, reach: Reach, lie: Lie) -> Logs => { format!("// {}, to {}: {lie:?}", lines::traitor(*by), lines::names(*reach)) };
        /// A replica asks for the next view.
        fn suspect(place: Place) => "r{place}.request_view_change(); // for all to hear";
        /// The traitor that leads a view begins it, if it is one.
        fn usurp(view: u64, how: Usurpation) => "// the primary of view {view} is a traitor, and begins it: {how:?}";
        /// The view of a replica; 0 for a traitor.
        fn view(place: Place) -> u64 => "r{place}.view()";

        /// New votes for views, of which so many are enough. Without this step three are.
        fn votes(quorum: u32) => "let mut votes = ViewChangeManager::new({quorum});";
        /// A replica wants a view.
        fn vote(view: u64, from: u64) => "votes.request_view_change({view}, {from});";
        /// Whether enough do.
        fn is_complete(view: u64) -> bool => "votes.is_view_change_complete({view})";
        /// Moves there.
        fn complete(view: u64) -> bool => "votes.complete_view_change({view})";

        /// A new replica of HotStuff, in a group of `3f + 1`. Without this step, one that `new` makes.
        fn voter(faults: u8) => { format!("let mut voter = HotStuffReplica::with_nodes(1, {});", 3 * u32::from(traitors_of(*faults)) + 1) };
        /// Its vote.
        fn process(phase: Phase, view: u64, node: Word, justify: Option<Certificate>) -> Option<(Phase, u64, Word)> => {
            let repeats = |signers: &[Place]| (1..signers.len()).any(|at| signers[..at].contains(&signers[at]));
            let note = if justify.as_ref().is_some_and(|qc| repeats(&qc.signers)) { " /* all signatures differ */" } else { "" };
            format!("voter.process(HotStuffMessage {{ phase: {phase:?}, view: {view}, node: [{node}; 32], justify: {justify:?}{note} }})")
        };
        /// The view and the node that it is locked on.
        fn lock() -> Option<(u64, Word)> => "voter.locked_qc()";
        /// The latest certificate of the first phase that it has seen.
        fn prepared() -> Option<(u64, Word)> => "voter.prepare_qc()";
        /// What it has decided.
        fn decision() -> Option<Word> => "voter.decided()";

        /// A replica of Tendermint prevotes.
        fn prevote(word: Word, valid_round: Option<u32>) -> Option<Word> => {
            format!("validator.prevote({}, {valid_round:?})", lines::request(*word))
        };
        /// It sees a polka.
        fn polka(word: Word) => { format!("validator.on_polka({}.to_vec());", lines::request(*word)) };
        /// The next round begins.
        fn next_round() => "validator.advance_round();";
        /// A value is decided.
        fn decide(word: Word) => { format!("validator.commit({}.to_vec());", lines::request(*word)) };
        /// Its height and its round.
        fn position() -> (u64, u32) => "(validator.height(), validator.round())";
        /// Where the round stands.
        fn stage() -> Stage => "validator.phase()";
        /// What it is locked on, and since when.
        fn locked() -> Option<(Word, u32)> => "validator.locked()";
        /// What it has decided.
        fn decisions() -> Vec<Word> => "validator.decisions()";
    }
}

impl fmt::Debug for Said {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Prepare(voice) => write!(f, "Prepare {}", lines::voice(voice)),
            Self::Commit(voice) => write!(f, "Commit {}", lines::voice(voice)),
            Self::Other => f.write_str("some other message"),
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

impl fmt::Debug for Lie {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::PrePrepare {
                view,
                seq,
                word,
                digest,
            } if word == digest => write!(f, "number {seq} of view {view} is request {word}"),
            Self::PrePrepare {
                view,
                seq,
                word,
                digest,
            } => write!(
                f,
                "number {seq} of view {view} is request {word}, with the digest of request {digest}"
            ),
            Self::Prepare(name, view, seq, word) => {
                write!(f, "{name:?}, Prepare for request {word}, number {seq} of view {view}")
            }
            Self::Commit(name, view, seq, word) => {
                write!(f, "{name:?}, Commit for request {word}, number {seq} of view {view}")
            }
            Self::Agree => f.write_str("agrees with all that was proposed"),
            Self::ViewChange(name, view, None) => write!(f, "{name:?}, ViewChange to {view}, nothing prepared"),
            Self::ViewChange(name, view, Some(word)) => write!(
                f,
                "{name:?}, ViewChange to {view}, claims without proof that number 1 is request {word}"
            ),
        }
    }
}

/// The lines of Rust, and the words, that steps are shown as.
mod lines {
    use super::{Place, Reach, Traitors, Voice, Word};

    pub fn request(word: Word) -> String {
        format!("b\"request {word}\"")
    }

    pub fn group(faults: u8, traitors: Traitors) -> String {
        let first = traitors.first(faults);
        let names: Vec<String> = (first..first + faults).map(|place| format!("r{place}")).collect();
        format!(
            "// a group of {} replicas; traitors: {}",
            3 * faults + 1,
            names.join(", ")
        )
    }

    pub fn voice(voice: &Voice) -> String {
        let Voice { view, seq, word, from } = voice;
        let digest = request(*word);
        format!("{{ view: {view}, seq: {seq}, digest: digest({digest}), replica_id: {from} }}")
    }

    pub fn traitor(by: Place) -> &'static str {
        match by {
            0 => "the first traitor",
            1 => "the second traitor",
            _ => "another traitor",
        }
    }

    pub fn names(reach: Reach) -> String {
        let reached = (0..Reach::BITS as Place).filter(|place| reach >> place & 1 == 1);
        let names: Vec<String> = reached.map(|place| format!("r{place}")).collect();
        match names.len() {
            0 => "nobody".to_owned(),
            16 => "everybody".to_owned(),
            _ => names.join(", "),
        }
    }
}
