//! Paxos: consensus on one value despite crashes and lost, delayed or duplicated messages.
//!
//! # The idea
//!
//! Lamport ("Paxos Made Simple", 2001) defines three roles. *Proposers* suggest values, *acceptors*
//! vote on them, and *learners* detect the result. A value is **chosen** once a majority of
//! acceptors has accepted it under the same proposal number. There are two phases:
//!
//! - Phase 1: a proposer picks a new number `n` and sends *prepare(n)*. An acceptor *promises* to
//!   reject numbers below `n` and reports its last accepted proposal.
//! - Phase 2: with promises from a majority, the proposer sends *accept(n, v)*. `v` is the value of
//!   the highest-numbered proposal reported, or the proposer's own value if none was reported.
//!   Acceptors accept unless they have promised a higher number.
//!
//! Any two majorities share an acceptor. If a value was chosen under a number below `n`, the
//! proposer therefore discovers it in phase 1 and proposes it again, so the chosen value never
//! changes.
//!
//! Paxos guarantees safety but not progress. Fischer, Lynch and Paterson (1985) showed that no
//! deterministic consensus algorithm always terminates in an asynchronous system where one process
//! may crash. Two proposers can preempt each other indefinitely. A single proposer that reaches a
//! majority succeeds within two attempts.
//!
//! # The contract
//!
//! - [`Acceptor`], [`Proposer`] and [`Learner`] are state machines without I/O: methods take
//!   incoming messages and return outgoing ones. [`Proposer::accept`] is phase 2a.
//! - [`PaxosInstance`] runs one proposer with its acceptors and learners in one process to decide a
//!   single value.
//! - [`MultiPaxos`] decides a sequence of values. Its leader runs phase 1 once for all log
//!   positions, then needs one round trip per value.
//!
//! # Invariants
//!
//! - An acceptor's promised number never decreases, and it never accepts a lower number. Accepting
//!   also updates the promise.
//! - Each proposal number is used by one proposer, for one value.
//! - A value accepted under `n` is either the proposer's own or was accepted under a lower number.
//! - If `v` is chosen under `n`, every higher-numbered accept request carries `v`.
//!
//! # Cost
//!
//! A decision takes two round trips to the acceptors, or one with an established leader. Handling a
//! message is logarithmic in the number of recorded messages. [`Proposer::accept`] and
//! [`Learner::learned_value`] are linear in it.
//!
//! # Common mistakes
//!
//! - Counting duplicate messages, rejections or promises for an older number toward a quorum.
//! - Proposing one's own value, or the first one reported, instead of the highest-numbered one
//!   reported.
//! - Accepting without checking the promise, or without updating it.
//! - Learning a value that a majority accepted under different numbers. It may not be chosen.
//! - Treating exactly half of the acceptors as a majority.
//! - Proposing a second value under the same number.
//!
//! # Example
//! ```
//! use ex12::{Acceptor, Learner, Phase1Message, Phase2Message, Proposer, Value};
//!
//! let mut acceptors: Vec<Acceptor> = (0..3).map(Acceptor::new).collect();
//! let (mut proposer, mut learner) = (Proposer::new(7), Learner::new(0));
//!
//! let Phase1Message::Prepare { proposal } = proposer.prepare() else { unreachable!() };
//! for (from, acceptor) in (0..).zip(&mut acceptors) {
//!     proposer.receive_promise(from, acceptor.receive_prepare(proposal));
//! }
//! let offer = proposer.accept(Value(b"ours".to_vec()), 3);
//! let Some(Phase2Message::Accept { proposal, value }) = offer else { unreachable!() };
//! for (from, acceptor) in (0..2).zip(&mut acceptors) {
//!     if let Phase2Message::Accepted { proposal } = acceptor.receive_accept(proposal, value.clone()) {
//!         learner.learn(proposal, value.clone(), from);
//!     }
//! }
//! assert_eq!(learner.learned_value(3), Some(Value(b"ours".to_vec())));
//! ```

mod acceptor;
mod instance;
mod learner;
mod messages;
mod multi;
mod number;
mod proposer;

pub use acceptor::Acceptor;
pub use instance::{ConsensusResult, PaxosInstance};
pub use learner::Learner;
pub use messages::{Phase1Message, Phase2Message, Value};
pub use multi::MultiPaxos;
pub use number::ProposalNumber;
pub use proposer::Proposer;
