//! The protocol of EX12: a simulated cluster, and single roles that receive scripted messages.
//!
//! A cluster step returns a list of [`Event`]s. Every message was sent by a role, and may be
//! lost, delayed or duplicated.
//!
//! Single roles live in independent slots, so a missing role affects only the checks that call it.
//! Scripts identify values by numbers, from which the driver derives bytes.

use std::collections::BTreeSet;
use std::fmt;

use serde::{Deserialize, Serialize};

/// The ID of a single role or engine.
pub type Slot = u64;

/// An acceptor, proposer or learner of the cluster, from 0. A number that is too large wraps
/// around.
pub type RoleIndex = u8;

/// A set of acceptors of the cluster: bit `k` is acceptor `k`.
pub type AcceptorSet = u8;

/// Identifies a value: 0 is empty, [`LONG`] is long, and others are their decimal digits.
pub type ValueId = u64;

/// Stands for bytes that the script never proposed.
pub const UNKNOWN: ValueId = u64::MAX;

/// A value of 70,000 bytes that is not UTF-8.
pub const LONG: ValueId = 70_000;

/// The proposers of a cluster.
pub const PROPOSERS: RoleIndex = 3;

/// The number of learners. Only the first receives each acceptance at once.
pub const LEARNERS: RoleIndex = 2;

/// A proposal number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Number {
    /// Its round.
    pub round: u64,
    /// Its proposer.
    pub proposer: u64,
}

/// Returns the value that scripts use with a number. Values repeat and do not grow with numbers.
pub fn value_for(number: Number) -> ValueId {
    if number.round == LONG {
        LONG
    } else {
        (number.round % 7 * 3 + number.proposer % 7 * 5) % 7
    }
}

/// How two numbers compare.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Order {
    /// The first is smaller.
    Less,
    /// They are the same.
    Equal,
    /// The first is larger.
    Greater,
}

/// An answer of phase 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// A promise.
    Promise {
        /// For which number.
        number: Number,
        /// The last accepted number and value.
        accepted: Option<(Number, ValueId)>,
    },
    /// A refusal.
    Nack {
        /// Of which number.
        number: Number,
        /// The highest number seen.
        seen: Number,
    },
    /// A message of another kind.
    WrongKind,
}

/// An answer of phase 2.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Vote {
    /// Accepted, under this number.
    Accepted(Number),
    /// Rejected.
    Rejected,
    /// A message of another kind.
    WrongKind,
}

/// A `ConsensusResult`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Decision {
    /// A value is chosen.
    Chosen(ValueId),
    /// There is no majority.
    NoQuorum,
    /// There is a rival.
    Conflict(Number),
}

/// Something that happened in the cluster.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    /// A proposer began a proposal. `None` if it returned no `Prepare`.
    Began(RoleIndex, Option<Number>),
    /// An acceptor was asked about a number, and answered.
    Asked(RoleIndex, Number, Reply),
    /// A proposer (first field) received the reply of an acceptor (second field).
    Heard(RoleIndex, RoleIndex, Reply),
    /// A call to `accept`: the proposer, its own value and the result.
    Offered(RoleIndex, ValueId, Option<(Number, ValueId)>),
    /// An acceptor was offered a value, and answered.
    Voted(RoleIndex, Number, ValueId, Vote),
    /// A learner, the first, heard that an acceptor accepted a value.
    Told(RoleIndex, RoleIndex, Number, ValueId),
    /// The result of a learner's `learned_value`.
    Learned(RoleIndex, Option<ValueId>),
}

/// The events of a step, in order.
pub type Events = Vec<Event>;

runner::protocol! {
    /// Cluster events and calls to single roles. Roles are created on first use. Steps on a cluster
    /// or engine that was never created do nothing, so shrinking keeps the step that creates it.
    pub trait Paxos {
        /// A new cluster of one to seven acceptors.
        fn cluster(acceptors: u8) => { lines::cluster(*acceptors) };
        /// Sends a `Prepare`. It reaches `reach` at once, and the replies of `back` return at once.
        /// Other messages stay in flight.
        fn campaign(p: RoleIndex, reach: AcceptorSet, back: AcceptorSet) -> Events => { lines::campaign(*p, *reach, *back) };
        /// Delivers the `Prepare` messages in flight to an acceptor.
        fn prepares_arrive(p: RoleIndex, a: RoleIndex) -> Events => {
            format!("// late prepares of {} arrive at a{a}", lines::name(*p))
        };
        /// Delivers an acceptor's replies in flight or, if there are none, repeats the last.
        fn replies_arrive(p: RoleIndex, a: RoleIndex) -> Events => {
            format!("// answers of a{a} under way arrive at {}, or the last one again", lines::name(*p))
        };
        /// Calls `accept` with a new value, if the proposer has campaigned. The message reaches
        /// `reach` at once.
        fn offer(p: RoleIndex, reach: AcceptorSet) -> Events => { lines::offer(*p, *reach) };
        /// Delivers the `Accept` messages in flight to an acceptor.
        fn offers_arrive(p: RoleIndex, a: RoleIndex) -> Events => {
            format!("// late offers of {} arrive at a{a}", lines::name(*p))
        };
        /// A learner hears of all that an acceptor ever accepted, perhaps again.
        fn notify(l: RoleIndex, a: RoleIndex) -> Events => { format!("// learner {} hears all that a{a} has accepted", l % LEARNERS) };
        /// Runs up to two uncontested attempts with `reach`, then informs both learners.
        fn stabilize(p: RoleIndex, reach: AcceptorSet) -> Events => { lines::stabilize(*p, *reach) };

        /// Compares two numbers.
        fn compare(left: Number, right: Number) -> Order => "{left}.cmp(&{right})";
        /// Applies `<` and `==`.
        fn operators(left: Number, right: Number) -> (bool, bool) => "{{ let (a, b) = ({left}, {right}); (a < b, a == b) }}";

        /// An acceptor is asked about a number.
        fn receive_prepare(a: Slot, number: Number) -> Reply => "acceptor{a}.receive_prepare({number})";
        /// An acceptor is offered the value that goes with a number.
        fn receive_accept(a: Slot, number: Number) -> Vote => {
            format!("acceptor{a}.receive_accept({number}, {})", lines::value(value_for(*number)))
        };

        /// Begins a proposal. Returns `None` if the message is no `Prepare`.
        fn prepare(p: Slot) -> Option<Number> => "proposer{p}.prepare()";
        /// Delivers a promise for the proposal `age` before the current one, if it exists.
        fn promise(p: Slot, from: u16, age: u8, accepted: Option<Number>) => {
            lines::promise(*p, *from, *age, accepted.as_ref())
        };
        /// Delivers a `Nack`, if `seen` is higher than the refused number.
        fn nack(p: Slot, from: u16, age: u8, seen: Number) => {
            let message = format!("Phase1Message::Nack {{ proposal: {}, highest_seen: {seen} }}", lines::own(*age));
            format!("proposer{p}.receive_promise({from}, {message});")
        };
        /// A proposer gets its own message.
        fn echo(p: Slot, from: u16) => {
            format!("proposer{p}.receive_promise({from}, Phase1Message::Prepare {{ proposal: {} }});", lines::own(0))
        };
        /// Whether a majority has promised.
        fn quorum(p: Slot, total: u16) -> bool => "proposer{p}.has_promise_quorum({total})";
        /// Phase 2a, with a value of its own.
        fn accept(p: Slot, own: ValueId, total: u16) -> Option<(Number, ValueId)> => {
            format!("proposer{p}.accept({}, {total})", lines::value(*own))
        };

        /// A learner hears of an acceptance.
        fn learn(l: Slot, number: Number, value_id: ValueId, from: u16) => {
            format!("learner{l}.learn({number}, {}, {from});", lines::value(*value_id))
        };
        /// Returns the learned value.
        fn learned(l: Slot, total: u16) -> Option<ValueId> => "learner{l}.learned_value({total})";

        /// A new instance, with two learners.
        fn instance(i: Slot, proposer: u64, acceptors: u16) => "let mut instance{i} = PaxosInstance::new({proposer}, {acceptors}, 2);";
        /// A new instance with any number of learners.
        fn instance_with(i: Slot, proposer: u64, acceptors: u16, learners: u16) => "let mut instance{i} = PaxosInstance::new({proposer}, {acceptors}, {learners});";
        /// An acceptor of an instance stops.
        fn fail(i: Slot, acceptor: u16) => "instance{i}.fail_acceptor({acceptor});";
        /// A value is proposed to an instance.
        fn decide(i: Slot, value_id: ValueId) -> Decision => {
            format!("instance{i}.propose({}).await", lines::value(*value_id))
        };

        /// A new log.
        fn new_log(m: Slot, acceptors: u16) => "let mut log{m} = MultiPaxos::new({acceptors});";
        /// Appends the next of the values 1, 2, 3 and so on.
        fn append(m: Slot, leader: u64) -> Decision => "log{m}.append({leader}, values.next()).await // values are 1, 2, 3 and so on";
        /// Appends a given value.
        fn append_value(m: Slot, leader: u64, value_id: ValueId) -> Decision => { format!("log{m}.append({leader}, {}).await", lines::value(*value_id)) };
        /// Appends a given value, then returns `prepares()` too, or 0 if that is not implemented.
        fn append_and_count(m: Slot, leader: u64, value_id: ValueId) -> (Decision, u64) => {
            format!("(log{m}.append({leader}, {}).await, log{m}.prepares())", lines::value(*value_id))
        };
        /// The chosen values.
        fn log(m: Slot) -> Vec<ValueId> => "log{m}.log()";
        /// How often phase 1 was run.
        fn prepares(m: Slot) -> u64 => "log{m}.prepares()";
        /// An acceptor stops.
        fn stop(m: Slot, acceptor: u16) => "log{m}.fail_acceptor({acceptor});";
        /// Recovers an acceptor.
        fn recover(m: Slot, acceptor: u16) => "log{m}.recover_acceptor({acceptor});";
    }
    setup = created_roles;
}

/// Returns the declarations of the single roles that `script` uses.
fn created_roles(script: &[Step]) -> Vec<String> {
    let declaration = |step: &Step| match step {
        Step::receive_prepare { a, .. } | Step::receive_accept { a, .. } => {
            Some(format!("let mut acceptor{a} = Acceptor::new({a});"))
        }
        Step::prepare { p } | Step::quorum { p, .. } | Step::accept { p, .. } => {
            Some(format!("let mut proposer{p} = Proposer::new({p});"))
        }
        Step::learn { l, .. } | Step::learned { l, .. } => Some(format!("let mut learner{l} = Learner::new({l});")),
        _ => None,
    };
    BTreeSet::from_iter(script.iter().filter_map(declaration))
        .into_iter()
        .collect()
}

impl fmt::Display for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { round, proposer } = self;
        write!(f, "ProposalNumber {{ round: {round}, proposer_id: {proposer} }}")
    }
}

impl fmt::Debug for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "({}, {})", self.round, self.proposer)
    }
}

impl fmt::Debug for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Began(p, Some(number)) => write!(f, "{} prepares {number:?}", lines::name(*p)),
            Self::Began(p, None) => write!(f, "{} does not prepare", lines::name(*p)),
            Self::Asked(a, _, reply) => write!(f, "a{a}: {reply:?}"),
            Self::Heard(p, a, _) => write!(f, "{} hears a{a}", lines::name(*p)),
            Self::Offered(p, own, Some((number, value_id))) => {
                write!(f, "{} wants {own}, offers {value_id} under {number:?}", lines::name(*p))
            }
            Self::Offered(p, own, None) => write!(f, "{} wants {own}, offers nothing", lines::name(*p)),
            Self::Voted(a, number, value_id, vote) => write!(f, "a{a}: {value_id} under {number:?}: {vote:?}"),
            Self::Told(l, a, _, value_id) => write!(f, "learner {l} hears of {value_id} at a{a}"),
            Self::Learned(l, value_id) => write!(f, "learner {l} knows {value_id:?}"),
        }
    }
}

/// Renders steps for reports.
mod lines {
    use super::{AcceptorSet, Number, PROPOSERS, RoleIndex, Slot, ValueId, value_for};

    pub fn name(p: RoleIndex) -> String {
        format!("p{}", p % PROPOSERS)
    }

    fn names(reach: AcceptorSet) -> String {
        let reached = (0..AcceptorSet::BITS as RoleIndex).filter(|place| reach >> place & 1 == 1);
        let names: Vec<String> = reached.map(|place| format!("a{place}")).collect();
        if names.is_empty() {
            "nobody".to_owned()
        } else {
            names.join(", ")
        }
    }

    pub fn cluster(acceptors: u8) -> String {
        let count = acceptors.clamp(1, 7);
        format!("// a cluster: total = {count} acceptors from a0, proposers p0 to p2, learners 0 and 1")
    }

    pub fn campaign(p: RoleIndex, reach: AcceptorSet, back: AcceptorSet) -> String {
        let (asked, heard) = (names(reach), names(reach & back));
        format!("{}.prepare(); // reaches {asked}, hears {heard}", name(p))
    }

    pub fn offer(p: RoleIndex, reach: AcceptorSet) -> String {
        format!(
            "{}.accept(own, total); // if it has prepared; reaches {}",
            name(p),
            names(reach)
        )
    }

    pub fn stabilize(p: RoleIndex, reach: AcceptorSet) -> String {
        format!(
            "// {} and {} can talk: it prepares and offers until a value is chosen",
            name(p),
            names(reach)
        )
    }

    pub fn value(value_id: ValueId) -> String {
        match value_id {
            0 => "Value(vec![])".to_owned(),
            super::LONG => format!("Value(vec![255; {value_id}])"),
            _ => format!("Value(b\"{value_id}\".to_vec())"),
        }
    }

    /// The number of a proposal of one's own.
    pub fn own(age: u8) -> String {
        match age {
            0 => "current".to_owned(),
            1 => "previous".to_owned(),
            age => format!("earlier_by_{age}"),
        }
    }

    pub fn promise(p: Slot, from: u16, age: u8, accepted: Option<&Number>) -> String {
        let accepted = match accepted {
            Some(number) => format!("Some(({number}, {}))", value(value_for(*number))),
            None => "None".to_owned(),
        };
        let message = format!(
            "Phase1Message::Promise {{ proposal: {}, accepted: {accepted} }}",
            own(age)
        );
        format!("proposer{p}.receive_promise({from}, {message});")
    }
}
