//! Guards against vacuous passes by roles that never promise, propose or learn.

use ex12_protocol::{Decision, Event, Number, Reply, Response, Script, Step, ValueId, Vote, steps::*};
use judge::Progress;

use crate::judge::cluster::events;

/// The proposal number that acceptors and learners are told.
const NUMBER: Number = Number { round: 1, proposer: 0 };
/// The value that is learned, or appended first.
const VALUE: ValueId = 1;
/// The value that is appended second.
const NEXT_VALUE: ValueId = 2;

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
    /// A leader has a value chosen.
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
        let request = receive_prepare(0, NUMBER);
        let promised = |from| promise(0, from, 0, None);
        let acceptance = |from| learn(0, NUMBER, VALUE, from);
        match self {
            Self::Acceptances => (
                vec![request, receive_accept(0, NUMBER)],
                "a new acceptor neither promises nor accepts this number",
            ),
            Self::Promises => (vec![request], "a new acceptor does not promise this number"),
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
                vec![
                    new_log(0, 3),
                    append_value(0, 1, VALUE),
                    append_value(0, 1, NEXT_VALUE),
                    log(0),
                ],
                "the log has none of the appended values",
            ),
            Self::Leaders => (
                vec![new_log(0, 3), append(0, 1)],
                "all acceptors run, and nothing is appended",
            ),
        }
    }
}

fn shows_progress(seen: &Response) -> bool {
    match seen {
        Response::receive_prepare(reply) => matches!(reply, Reply::Promise { number, .. } if *number == NUMBER),
        Response::receive_accept(vote) => *vote == Vote::Accepted(NUMBER),
        Response::quorum(has_quorum) => *has_quorum,
        Response::accept(offer) => offer.is_some(),
        Response::learned(value_id) => *value_id == Some(VALUE),
        Response::decide(decision) | Response::append(decision) => matches!(decision, Decision::Chosen(_)),
        Response::log(entries) => entries.contains(&VALUE) || entries.contains(&NEXT_VALUE),
        _ => events(seen)
            .iter()
            .any(|event| matches!(event, Event::Voted(_, _, _, Vote::Accepted(_)))),
    }
}
