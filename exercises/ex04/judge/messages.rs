//! Builds the messages that a member receives, and inspects the actions that the member returns.

use ex04_protocol::{
    Action, Activity, Answers, Peer, PingReq, Record, Request, Response, SELF, State, Step, Update, steps,
};

use crate::judge::P1;

pub fn update(peer: Peer, state: State, incarnation: u64) -> Update {
    Update {
        peer,
        state,
        incarnation,
    }
}

/// Returns an update with `state` and incarnation 0 for each peer.
pub fn all_in(state: State, peers: impl IntoIterator<Item = Peer>) -> Vec<Update> {
    peers.into_iter().map(|peer| update(peer, state, 0)).collect()
}

/// Returns an `Alive` update with incarnation 0 for each peer.
pub fn alive(peers: impl IntoIterator<Item = Peer>) -> Vec<Update> {
    all_in(State::Alive, peers)
}

/// Builds a record with the address of the peer `address`. `metadata` must be sorted.
pub fn record(update: Update, address: Peer, metadata: &[(&str, &str)]) -> Record {
    let pairs = metadata.iter().map(|&(key, value)| (key.to_owned(), value.to_owned()));
    Record {
        update,
        address: Some(address),
        metadata: Some(pairs.collect()),
    }
}

/// Builds a record that omits the address and the metadata.
pub fn bare_record(update: Update) -> Record {
    Record {
        update,
        address: None,
        metadata: None,
    }
}

/// Builds the request of `from` to probe `target`.
pub fn ping_req(from: Peer, target: Peer, seq: u64) -> PingReq {
    PingReq { from, target, seq }
}

/// Returns the step in which p1 gossips one update.
pub fn report(peer: Peer, state: State, incarnation: u64) -> Step {
    steps::gossip(P1, vec![update(peer, state, incarnation)])
}

/// Returns the step in which a `Ping` of `from` arrives, from that peer's usual address.
pub fn ping(from: Peer, seq: u64) -> Step {
    steps::receive(from, Request::Ping { from, seq })
}

/// Returns the step after which `peer` answers no probe.
pub fn silence(peer: Peer) -> Step {
    steps::behave(peer, Answers::Never)
}

/// Returns the step that calls `update_metadata`.
pub fn publish(key: &str, value: &str) -> Step {
    steps::update_metadata(key.to_owned(), value.to_owned())
}

/// Returns steps that run `rounds` rounds, and read the members after each.
pub fn watch(rounds: u16) -> Vec<Step> {
    let mut script = Vec::new();
    for _ in 0..rounds {
        script.extend([steps::pass(1), steps::members()]);
    }
    script
}

/// Returns the entry about `peer` in a list of members.
pub fn entry_of(members: &[Update], peer: Peer) -> Option<Update> {
    members.iter().find(|member| member.peer == peer).copied()
}

/// Returns the state of `peer` in a list of members.
pub fn state_of(members: &[Update], peer: Peer) -> Option<State> {
    entry_of(members, peer).map(|member| member.state)
}

/// Returns the actions in a response. The response to a query has none.
pub fn actions(response: &Response) -> &[Action] {
    match response {
        Response::pass_until_gone(Activity(actions))
        | Response::sync(actions)
        | Response::gossip(actions)
        | Response::receive(actions)
        | Response::sync_request(actions)
        | Response::ping_reqs(actions)
        | Response::pass(Activity(actions))
        | Response::tick(actions)
        | Response::wait(actions)
        | Response::update_metadata(actions) => actions,
        _ => &[],
    }
}

/// Shows the actions of a response that a check is about.
pub fn show_actions(response: &Response, is_relevant: impl Fn(&Action) -> bool) -> String {
    let relevant: Vec<&Action> = actions(response).iter().filter(|&action| is_relevant(action)).collect();
    format!("{relevant:?}")
}

/// Returns the updates in all `Gossip` messages of a response.
pub fn gossiped(response: &Response) -> Vec<Update> {
    let mut all = Vec::new();
    for action in actions(response) {
        if let Action::Gossip { updates, .. } = action {
            all.extend(updates);
        }
    }
    all
}

/// Returns the highest incarnation with which a response tells another member, in a `Gossip`, that
/// the local member is `Alive`.
pub fn announced_incarnation(response: &Response) -> Option<u64> {
    let mut highest = None;
    for action in actions(response) {
        let Action::Gossip { to, updates } = action else {
            continue;
        };

        for update in updates {
            let is_announcement = update.peer == SELF && update.state == State::Alive;
            if is_announcement && *to != SELF {
                highest = highest.max(Some(update.incarnation));
            }
        }
    }
    highest
}
