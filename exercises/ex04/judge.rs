//! The hidden checks of EX04: the rules of SWIM on a single member, and bounds for clusters.
//!
//! Most checks run generated scripts and then fixed `scenarios`. The critical checks of a single
//! member are in `safety`. `notes.md` lists the designs that must pass.

mod bursts;
mod cluster;
mod gossip;
mod membership;
mod precedence;
mod probes;
mod progress;
mod records;
mod safety;
mod scenario_builder;
mod scenarios;

use ex04_protocol::{Action, Peer, SELF, SPECIAL_NAMES, Script, State, Step, Update};
use judge::Case;
use proptest::prelude::*;

judge::main!(crate::driver::Driver);

/// More peers than a byte can count.
const PAST_A_BYTE: Peer = 257;

// The peers of fixed scripts, named as in reports. Most updates come from p1 and are about p2.
const P1: Peer = 1;
const P2: Peer = 2;
const P3: Peer = 3;
const P4: Peer = 4;
const P5: Peer = 5;
const P6: Peer = 6;
const P7: Peer = 7;
const P8: Peer = 8;
const P9: Peer = 9;
const P10: Peer = 10;

// Peers whose names resemble `p1`.
const UPPERCASE: Peer = SPECIAL_NAMES[0].0;
const WITH_UNDERSCORES: Peer = SPECIAL_NAMES[1].0;
const WITH_PUNCTUATION: Peer = SPECIAL_NAMES[2].0;
const LIKE_A_TIMER: Peer = SPECIAL_NAMES[3].0;

fn news(peer: Peer, state: State, incarnation: u64) -> Update {
    Update {
        peer,
        state,
        incarnation,
    }
}

/// Returns an `Alive` update with incarnation 0 for each peer.
fn alive(peers: impl IntoIterator<Item = Peer>) -> Vec<Update> {
    peers.into_iter().map(|peer| news(peer, State::Alive, 0)).collect()
}

/// Returns the state and incarnation of `peer`.
fn known(members: &[Update], peer: Peer) -> Option<(State, u64)> {
    let found = members.iter().find(|news| news.peer == peer)?;
    Some((found.state, found.incarnation))
}

/// Returns the peers that the script introduces, or `None` if shrinking made its set-up invalid.
fn introduced(case: &Case<'_, Script>) -> Option<Vec<Peer>> {
    let mut peers: Vec<Peer> = Vec::new();
    for (_, step, _) in case.steps() {
        match step {
            Step::configure { config } => {
                let least = [config.indirect, config.suspicion, config.piggyback];
                if config.fanout != 3 || least.contains(&0) || config.retention < 3 {
                    return None;
                }
            }
            Step::sync { news } => {
                for one in news {
                    if (one.state, one.incarnation) != (State::Alive, 0)
                        || one.peer == SELF
                        || peers.contains(&one.peer)
                    {
                        return None;
                    }
                    peers.push(one.peer);
                }
            }
            _ => {}
        }
    }
    Some(peers)
}

/// Returns the updates in all `Gossip` messages.
fn gossiped(outputs: &[Action]) -> impl Iterator<Item = Update> + '_ {
    outputs.iter().flat_map(|output| match output {
        Action::Gossip(_, news) => news.clone(),
        _ => Vec::new(),
    })
}

/// Generates one of five peers.
fn peer() -> impl Strategy<Value = Peer> {
    1..6_u16
}
