//! Guards against vacuous passes by roles that never promise, propose or learn.

use ex12_protocol::{Decision, Event, Number, Reply, Response, Script, Step, Vote, steps::*};
use judge::Progress;

use crate::judge::cluster::events;

/// The kind of progress without which a property holds vacuously.
#[derive(Clone, Copy)]
pub enum About {
    /// An acceptor promises or accepts.
    Acceptances,
    /// An acceptor promises.
    Promises,
    /// A proposer finds a quorum.
    Quorums,
    /// A proposer sends `Accept`.
    Offers,
    /// A learner learns a value.
    Learning,
    /// An acceptor of a cluster accepts a proposal.
    Choices,
    /// An instance chooses.
    Decisions,
    /// A log has an entry.
    Entries,
    /// An entry is appended to a log, or phase 1 is run.
    Leaders,
}

impl About {
    /// Returns the requirement that this kind of progress happens.
    pub fn progress(self) -> Progress<'static, Script> {
        let (script, text) = self.script();
        Progress::new(&script, text, shows_progress)
    }

    /// Returns a fault-free script and the message for a lack of progress. Where possible, the
    /// script uses only one role.
    fn script(self) -> (Vec<Step>, &'static str) {
        let number = Number { round: 1, proposer: 0 };
        let request = receive_prepare(0, number);
        let promised = |from| promise(0, from, 0, None);
        let acceptance = |from| learn(0, number, 1, from);
        match self {
            Self::Acceptances => (
                vec![request, receive_accept(0, number)],
                "a new acceptor neither promises nor accepts",
            ),
            Self::Promises => (vec![request], "a new acceptor does not promise"),
            Self::Quorums => (
                vec![prepare(0), promised(0), promised(1), promised(2), quorum(0, 3)],
                "all acceptors have promised, and there is no quorum",
            ),
            Self::Offers => (
                vec![prepare(0), promised(0), promised(1), promised(2), accept(0, 1, 3)],
                "all acceptors have promised, and `accept` returns no message",
            ),
            Self::Learning => (
                vec![acceptance(0), acceptance(1), acceptance(2), learned(0, 3)],
                "all acceptors have accepted a value, and the learner has not learned it",
            ),
            Self::Choices => (
                vec![cluster(3), stabilize(0, 0b111)],
                "no message is lost, and no acceptor accepts a proposal",
            ),
            Self::Decisions => (
                vec![instance(0, 0, 3), decide(0, 1)],
                "all acceptors run, and nothing is chosen",
            ),
            Self::Entries => (
                vec![new_log(0, 3), append_value(0, 1, 1), append_value(0, 1, 2), log(0)],
                "the log stays empty",
            ),
            Self::Leaders => (
                vec![new_log(0, 3), append(0, 1), prepares(0)],
                "nothing is appended, and phase 1 is never run",
            ),
        }
    }
}

fn shows_progress(seen: &Response) -> bool {
    match seen {
        Response::receive_prepare(reply) => matches!(reply, Reply::Promise { .. }),
        Response::receive_accept(vote) => matches!(vote, Vote::Accepted(_)),
        Response::quorum(has_quorum) => *has_quorum,
        Response::accept(offer) => offer.is_some(),
        Response::learned(value_id) => value_id.is_some(),
        Response::decide(decision) | Response::append(decision) => matches!(decision, Decision::Chosen(_)),
        Response::log(entries) => !entries.is_empty(),
        Response::prepares(count) => *count > 0,
        _ => events(seen)
            .iter()
            .any(|event| matches!(event, Event::Voted(_, _, _, Vote::Accepted(_)))),
    }
}
