//! Scripts without faults on which a role or an engine must have an effect. A role that never
//! promises, proposes or learns would otherwise pass every safety property.
//!
//! Where possible, a script uses only one role.

use ex12_protocol::{Decision, Event, Named, Number, Reply, Response, Script, Step, ValueId, Vote, steps::*};
use judge::Progress;

use crate::judge::histories::cluster::set_of;
use crate::judge::model::cluster::events;

/// The proposal number that acceptors and learners are told.
const NUMBER: Number = Number { round: 1, proposer: 0 };
/// The value that is proposed, learned, or appended first.
const VALUE: ValueId = 1;
/// The value that is appended second.
const NEXT_VALUE: ValueId = 2;
/// The number of acceptors.
const TOTAL: usize = 3;
/// The proposer that appends.
const LEADER: u64 = 1;

/// Requires a new acceptor to promise.
pub fn acceptor_promises() -> Progress<'static, Script> {
    let script = [receive_prepare(0, NUMBER)];
    let is_promise = |response: &Response| matches!(response, Response::receive_prepare(Reply::Promise { .. }));
    Progress::new(&script, "a new acceptor does not promise this number", is_promise)
}

/// Requires a new acceptor to accept the number that it has promised.
pub fn acceptor_accepts() -> Progress<'static, Script> {
    let script = [receive_prepare(0, NUMBER), receive_accept(0, NUMBER)];
    let is_acceptance = |response: &Response| matches!(response, Response::receive_accept(Vote::Accepted(_)));
    Progress::new(&script, "a new acceptor does not accept this proposal", is_acceptance)
}

/// Requires a proposer to have a quorum when all acceptors have promised.
pub fn proposer_finds_a_quorum() -> Progress<'static, Script> {
    let script = after_all_promises(quorum(0, TOTAL));
    let has_quorum = |response: &Response| *response == Response::quorum(true);
    Progress::new(
        &script,
        "all acceptors have promised, and there is no quorum",
        has_quorum,
    )
}

/// Requires a proposer to send `Accept` when all acceptors have promised.
pub fn proposer_offers() -> Progress<'static, Script> {
    let script = after_all_promises(accept(0, VALUE, TOTAL));
    let is_offer = |response: &Response| matches!(response, Response::accept(Some(_)));
    Progress::new(
        &script,
        "all acceptors have promised, and `accept` returns no message",
        is_offer,
    )
}

/// Returns a script in which the proposer 0 gets a promise from every acceptor before `query`.
fn after_all_promises(query: Step) -> Vec<Step> {
    let mut script = vec![prepare(0)];
    script.extend((0..TOTAL).map(|from| promise(0, from, 0, None)));
    script.push(query);
    script
}

/// Requires a learner to learn a value that all acceptors have accepted.
pub fn learner_learns() -> Progress<'static, Script> {
    let mut script = Vec::from_iter((0..TOTAL).map(|from| learn(NUMBER, VALUE, from)));
    script.push(learned(TOTAL));

    let has_learned = |response: &Response| *response == Response::learned(Some(Named(VALUE)));
    Progress::new(
        &script,
        "all acceptors have accepted a value, and the learner has not learned it",
        has_learned,
    )
}

/// Requires an acceptor of a cluster to accept the proposal of an uncontested proposer.
pub fn cluster_accepts() -> Progress<'static, Script> {
    let script = [cluster(TOTAL), stabilize(0, set_of(&[0, 1, 2]))];
    Progress::new(
        &script,
        "no message is lost, and no acceptor accepts a proposal",
        has_acceptance,
    )
}

fn has_acceptance(response: &Response) -> bool {
    let is_acceptance = |event: &Event| {
        matches!(
            event,
            Event::Voted {
                vote: Vote::Accepted(_),
                ..
            }
        )
    };
    events(response).iter().any(is_acceptance)
}

/// Requires an instance to choose a value.
pub fn instance_chooses() -> Progress<'static, Script> {
    const LEARNERS: usize = 2;

    let script = [instance(0, TOTAL, LEARNERS), propose(VALUE)];
    let is_chosen = |response: &Response| matches!(response, Response::propose(Decision::Chosen(_)));
    Progress::new(&script, "all acceptors run, and nothing is chosen", is_chosen)
}

/// Requires an instance to choose a value while one acceptor of five is down.
pub fn instance_survives_a_failure() -> Progress<'static, Script> {
    let script = [instance(0, 5, 1), fail(1), propose(VALUE)];
    let is_chosen = |response: &Response| matches!(response, Response::propose(Decision::Chosen(_)));
    Progress::new(&script, "a majority runs, and nothing is chosen", is_chosen)
}

/// Requires the first append to a log to return `Chosen`.
pub fn append_succeeds() -> Progress<'static, Script> {
    let script = [new_log(TOTAL), append(LEADER, VALUE)];
    let is_chosen = |response: &Response| matches!(response, Response::append(Decision::Chosen(_)));
    Progress::new(&script, "all acceptors run, and nothing is appended", is_chosen)
}

/// Requires a log to hold at least one of two appended values.
pub fn log_grows() -> Progress<'static, Script> {
    let script = [new_log(TOTAL), append(LEADER, VALUE), append(LEADER, NEXT_VALUE), log()];
    let has_entry = |response: &Response| match response {
        Response::log(entries) => entries.contains(&Named(VALUE)) || entries.contains(&Named(NEXT_VALUE)),
        _ => false,
    };
    Progress::new(&script, "the log has none of the appended values", has_entry)
}
