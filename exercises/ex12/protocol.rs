//! The protocol of EX12: a simulated cluster, single roles that receive scripted messages, and the
//! two engines.
//!
//! A step of the cluster returns a list of [`Event`]s. Every message was sent by a role, and may be
//! lost, delayed or duplicated.
//!
//! Single roles are independent, so a missing role affects only the checks that call it. Scripts
//! identify values by numbers, from which the driver derives bytes.

use std::collections::BTreeSet;
use std::fmt;

use serde::{Deserialize, Serialize};

/// The index of an acceptor, a proposer or a learner, from 0. In the cluster, an index that is too
/// large wraps around.
pub type RoleIndex = usize;

/// A set of acceptors of the cluster: bit `k` is acceptor `k`.
pub type AcceptorSet = u8;

/// Identifies a value. Apart from [`EMPTY`], a value is the decimal digits of its ID.
pub type ValueId = u64;

/// The value without any bytes.
pub const EMPTY: ValueId = 0;

/// Stands for bytes that the script never proposed.
pub const UNKNOWN: ValueId = u64::MAX;

/// The number of proposers in a cluster.
pub const PROPOSERS: usize = 3;

/// The number of learners in a cluster. Only the first receives each acceptance at once.
pub const LEARNERS: usize = 2;

/// Returns the number of acceptors in a cluster for which a script asks for `requested` acceptors.
pub fn cluster_size(requested: usize) -> usize {
    const MAX_ACCEPTORS: usize = 7;

    requested.clamp(1, MAX_ACCEPTORS)
}

/// Returns whether `acceptor` is a member of `set`.
pub fn is_in(acceptor: RoleIndex, set: AcceptorSet) -> bool {
    set & (1 << acceptor) != 0
}

/// A proposal number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Number {
    /// The round, which is compared first.
    pub round: u64,
    /// The ID of the proposer.
    pub proposer: u64,
}

/// A value under a proposal number.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Proposal {
    /// The number, which is compared first.
    pub number: Number,
    /// The value.
    pub value_id: ValueId,
}

/// Returns the proposal that scripts make under `number`, so that a number has only one value.
///
/// Numbers are hashed to a few values, which therefore repeat and do not grow with the numbers.
pub fn proposal_under(number: Number) -> Proposal {
    const VALUES: u64 = 7;

    let hash = 3 * (number.round % VALUES) + 5 * (number.proposer % VALUES);
    let value_id = hash % VALUES;
    Proposal { number, value_id }
}

/// An answer of phase 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Reply {
    /// A promise.
    Promise {
        /// The promised number.
        number: Number,
        /// The last accepted proposal.
        accepted: Option<Proposal>,
    },
    /// A refusal.
    Nack {
        /// The refused number.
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
    /// A rival has this number.
    Conflict(Number),
}

/// A call to a role of the cluster, with its result.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[allow(missing_docs, reason = "each variant describes its fields")]
pub enum Event {
    /// A proposer began a proposal. `number` is `None` if `prepare` returned no `Prepare`.
    Began {
        proposer: RoleIndex,
        number: Option<Number>,
    },
    /// An acceptor received a `Prepare` for `number`, and answered.
    Asked {
        acceptor: RoleIndex,
        number: Number,
        reply: Reply,
    },
    /// A proposer received the reply of an acceptor.
    Heard {
        proposer: RoleIndex,
        acceptor: RoleIndex,
        reply: Reply,
    },
    /// A proposer's `accept` was called with the value `own`, and returned `offer`.
    Offered {
        proposer: RoleIndex,
        own: ValueId,
        offer: Option<Proposal>,
    },
    /// An acceptor received an `Accept` for `proposal`, and answered.
    Voted {
        acceptor: RoleIndex,
        proposal: Proposal,
        vote: Vote,
    },
    /// A learner heard that an acceptor has accepted `proposal`.
    Told {
        learner: RoleIndex,
        acceptor: RoleIndex,
        proposal: Proposal,
    },
    /// A learner's `learned_value` returned `value_id`.
    Learned {
        learner: RoleIndex,
        value_id: Option<ValueId>,
    },
}

/// The events of a step, in order.
pub type Events = Vec<Event>;

runner::protocol! {
    /// Events of the cluster, and calls to single roles and engines. Single roles are created on
    /// first use. Steps on a cluster or an engine that was never created do nothing, so shrinking
    /// keeps the step that creates it.
    pub trait Paxos {
        /// Creates the cluster.
        fn cluster(acceptors: usize) => { lines::cluster(*acceptors) };
        /// Sends a `Prepare`, which arrives at the acceptors of `reach` at once. The replies of
        /// `back` return at once too. Other messages stay in flight.
        fn campaign(proposer: RoleIndex, reach: AcceptorSet, back: AcceptorSet) -> Events => {
            lines::campaign(*proposer, *reach, *back)
        };
        /// Delivers a proposer's `Prepare` messages in flight to an acceptor.
        fn prepares_arrive(proposer: RoleIndex, acceptor: RoleIndex) -> Events => {
            format!("// late prepares of {} arrive at a{acceptor}", lines::proposer_name(*proposer))
        };
        /// Delivers an acceptor's replies in flight or, if there are none, repeats the last reply.
        fn replies_arrive(proposer: RoleIndex, acceptor: RoleIndex) -> Events => {
            let name = lines::proposer_name(*proposer);
            format!("// answers of a{acceptor} under way arrive at {name}, or the last one again")
        };
        /// Calls `accept` with a new value, if the proposer has campaigned. The message arrives at
        /// the acceptors of `reach` at once.
        fn offer(proposer: RoleIndex, reach: AcceptorSet) -> Events => { lines::offer(*proposer, *reach) };
        /// Delivers a proposer's `Accept` messages in flight to an acceptor.
        fn offers_arrive(proposer: RoleIndex, acceptor: RoleIndex) -> Events => {
            format!("// late offers of {} arrive at a{acceptor}", lines::proposer_name(*proposer))
        };
        /// Tells a learner of all that an acceptor has ever accepted, perhaps again.
        fn notify(learner: RoleIndex, acceptor: RoleIndex) -> Events => {
            format!("// learner {} hears all that a{acceptor} has accepted", learner % LEARNERS)
        };
        /// Runs up to two uncontested attempts with `reach`, then informs both learners.
        fn stabilize(proposer: RoleIndex, reach: AcceptorSet) -> Events => { lines::stabilize(*proposer, *reach) };

        /// Hands a `Prepare` to the acceptor `id`.
        fn receive_prepare(id: u64, number: Number) -> Reply => "acceptor{id}.receive_prepare({number})";
        /// Hands the [proposal under](proposal_under) `number` to the acceptor `id`.
        fn receive_accept(id: u64, number: Number) -> Vote => {
            let value = lines::value(proposal_under(*number).value_id);
            format!("acceptor{id}.receive_accept({number}, {value})")
        };

        /// Begins a proposal of the proposer `id`. Returns `None` if the message is no `Prepare`.
        fn prepare(id: u64) -> Option<Number> => "proposer{id}.prepare()";
        /// Delivers a promise for the proposal `age` before the current proposal, if there is one.
        /// The promise reports the [proposal under](proposal_under) `accepted`.
        fn promise(id: u64, from: RoleIndex, age: usize, accepted: Option<Number>) => {
            format!("proposer{id}.receive_promise({from}, {});", lines::promise(*age, *accepted))
        };
        /// Delivers a `Nack` of the proposal `age` before the current proposal, if `seen` is higher
        /// than the refused number.
        fn nack(id: u64, from: RoleIndex, age: usize, seen: Number) => {
            let refused = lines::own_number(*age);
            let message = format!("Phase1Message::Nack {{ proposal: {refused}, highest_seen: {seen} }}");
            format!("proposer{id}.receive_promise({from}, {message});")
        };
        /// Returns whether a majority has promised.
        fn quorum(id: u64, total: usize) -> bool => "proposer{id}.has_promise_quorum({total})";
        /// Runs phase 2a with the value `own`. Returns the proposal in the `Accept`.
        fn accept(id: u64, own: ValueId, total: usize) -> Option<Proposal> => {
            format!("proposer{id}.accept({}, {total})", lines::value(*own))
        };

        /// Tells the learner of an acceptance.
        fn learn(number: Number, value_id: ValueId, from: RoleIndex) => {
            format!("learner.learn({number}, {}, {from});", lines::value(*value_id))
        };
        /// Returns the learned value.
        fn learned(total: usize) -> Option<ValueId> => "learner.learned_value({total})";

        /// Creates the instance.
        fn instance(proposer: u64, acceptors: usize, learners: usize) => "let mut instance = PaxosInstance::new({proposer}, {acceptors}, {learners});";
        /// Hands both phases of another proposer's [proposal under](proposal_under) `number` to an
        /// acceptor of the instance. Returns `None` if the acceptor is not accessible.
        fn rival(acceptor: RoleIndex, number: Number) -> Option<Vote> => {
            let value = lines::value(proposal_under(*number).value_id);
            let target = format!("instance.acceptors[{acceptor}]");
            format!("{{ let n = {number}; {target}.receive_prepare(n); {target}.receive_accept(n, {value}) }}")
        };
        /// Stops an acceptor of the instance.
        fn fail(acceptor: RoleIndex) => "instance.fail_acceptor({acceptor});";
        /// Proposes a value to the instance.
        fn propose(value_id: ValueId) -> Decision => {
            format!("instance.propose({}).await", lines::value(*value_id))
        };

        /// Creates the log.
        fn new_log(acceptors: usize) => "let mut log = MultiPaxos::new({acceptors});";
        /// Appends a value.
        fn append(leader: u64, value_id: ValueId) -> Decision => {
            format!("log.append({leader}, {}).await", lines::value(*value_id))
        };
        /// Returns the chosen values.
        fn log() -> Vec<ValueId> => "log.log()";
        /// Returns the count of phase 1 runs.
        fn prepares() -> u64 => "log.prepares()";
        /// Stops an acceptor of the log.
        fn stop(acceptor: RoleIndex) => "log.fail_acceptor({acceptor});";
        /// Recovers an acceptor of the log.
        fn recover(acceptor: RoleIndex) => "log.recover_acceptor({acceptor});";
    }
    setup = created_roles;
}

/// Returns the declarations of the single roles that `script` uses, each once.
fn created_roles(script: &[Step]) -> Vec<String> {
    let mut declarations = BTreeSet::new();
    for step in script {
        let declaration = match step {
            Step::receive_prepare { id, .. } | Step::receive_accept { id, .. } => {
                format!("let mut acceptor{id} = Acceptor::new({id});")
            }
            Step::prepare { id } | Step::quorum { id, .. } | Step::accept { id, .. } => {
                format!("let mut proposer{id} = Proposer::new({id});")
            }
            Step::learn { .. } | Step::learned { .. } => "let mut learner = Learner::new(0);".to_owned(),
            _ => continue,
        };
        declarations.insert(declaration);
    }
    Vec::from_iter(declarations)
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

impl fmt::Debug for Proposal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} under {:?}", self.value_id, self.number)
    }
}

impl fmt::Debug for Event {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Began { proposer, number } => match number {
                Some(number) => write!(f, "p{proposer} prepares {number:?}"),
                None => write!(f, "p{proposer} does not prepare"),
            },
            Self::Asked { acceptor, reply, .. } => write!(f, "a{acceptor}: {reply:?}"),
            Self::Heard { proposer, acceptor, .. } => write!(f, "p{proposer} hears a{acceptor}"),
            Self::Offered { proposer, own, offer } => match offer {
                Some(proposal) => write!(f, "p{proposer} wants {own}, offers {proposal:?}"),
                None => write!(f, "p{proposer} wants {own}, offers nothing"),
            },
            Self::Voted {
                acceptor,
                proposal,
                vote,
            } => write!(f, "a{acceptor}: {proposal:?}: {vote:?}"),
            Self::Told {
                learner,
                acceptor,
                proposal,
            } => {
                write!(f, "learner {learner} hears of {} at a{acceptor}", proposal.value_id)
            }
            Self::Learned { learner, value_id } => write!(f, "learner {learner} knows {value_id:?}"),
        }
    }
}

/// Renders steps for reports.
mod lines {
    use super::{AcceptorSet, EMPTY, Number, PROPOSERS, RoleIndex, ValueId, cluster_size, is_in, proposal_under};

    pub fn proposer_name(proposer: RoleIndex) -> String {
        format!("p{}", proposer % PROPOSERS)
    }

    /// Lists the acceptors of `set`, as in "a0, a2".
    fn acceptor_names(set: AcceptorSet) -> String {
        let mut names = Vec::new();
        for acceptor in 0..AcceptorSet::BITS as RoleIndex {
            if is_in(acceptor, set) {
                names.push(format!("a{acceptor}"));
            }
        }

        if names.is_empty() {
            "nobody".to_owned()
        } else {
            names.join(", ")
        }
    }

    pub fn cluster(acceptors: usize) -> String {
        let total = cluster_size(acceptors);
        format!("// a cluster: total = {total} acceptors from a0, proposers p0 to p2, learners 0 and 1")
    }

    pub fn campaign(proposer: RoleIndex, reach: AcceptorSet, back: AcceptorSet) -> String {
        let name = proposer_name(proposer);
        let asked = acceptor_names(reach);
        let heard = acceptor_names(reach & back);
        format!("{name}.prepare(); // reaches {asked}, hears {heard}")
    }

    pub fn offer(proposer: RoleIndex, reach: AcceptorSet) -> String {
        let name = proposer_name(proposer);
        let reached = acceptor_names(reach);
        format!("{name}.accept(own, total); // if it has prepared; reaches {reached}")
    }

    pub fn stabilize(proposer: RoleIndex, reach: AcceptorSet) -> String {
        let name = proposer_name(proposer);
        let reached = acceptor_names(reach);
        format!("// {name} and {reached} can talk: it prepares and offers until a value is chosen")
    }

    /// Renders a value as a Rust expression.
    pub fn value(value_id: ValueId) -> String {
        match value_id {
            EMPTY => "Value(vec![])".to_owned(),
            _ => format!("Value(b\"{value_id}\".to_vec())"),
        }
    }

    /// Names the number that a proposer used `age` proposals before its current proposal.
    pub fn own_number(age: usize) -> String {
        match age {
            0 => "current".to_owned(),
            1 => "previous".to_owned(),
            _ => format!("earlier_by_{age}"),
        }
    }

    /// Renders a promise for the proposal of this `age` as a Rust expression.
    pub fn promise(age: usize, accepted: Option<Number>) -> String {
        let promised = own_number(age);
        let accepted = match accepted {
            Some(number) => format!("Some(({number}, {}))", value(proposal_under(number).value_id)),
            None => "None".to_owned(),
        };
        format!("Phase1Message::Promise {{ proposal: {promised}, accepted: {accepted} }}")
    }
}
