//! Messages about more members, or more keys, than a table of a fixed size holds.

use std::collections::BTreeSet;

use ex04_protocol::State::{Alive, Dead, Suspect};
use ex04_protocol::{Action, Peer, Record, Response, Script, Step, name, steps::*};
use judge::{BURST, Case, Violation};

use crate::judge::messages::{actions, alive, all_in, silence, state_of, update};
use crate::judge::scenario::Scenario;
use crate::judge::{P1, P2};

/// More members than a table of 1000 or 1024 holds, for scripts that are too slow with [`BURST`].
pub const LARGE_CLUSTER: Peer = 1100;

/// Returns a script in which many members die, and then old gossip says that they are alive.
pub fn many_deaths() -> Vec<Step> {
    let deaths = gossip(P1, all_in(Dead, P2..=BURST));
    let old_gossip = gossip(P1, alive(P2..=BURST));
    Scenario::with_peers(BURST)
        .then([members(), deaths, pass(1), old_gossip])
        .into_script()
}

/// Returns a script in which a member publishes many metadata keys.
pub fn many_keys() -> Vec<Step> {
    let metadata = (0..BURST).map(|key| (format!("k{key:05}"), "v".to_owned()));
    let record = Record {
        update: update(P2, Alive, 1),
        address: Some(P2),
        metadata: Some(metadata.collect()),
    };
    vec![sync(alive([P1, P2])), gossip_record(record), stored(P2)]
}

/// Returns a script in which many silent members are suspected at once, and `rounds` pass.
pub fn many_suspicions(rounds: u16) -> Vec<Step> {
    let suspects = P2..=LARGE_CLUSTER;
    Scenario::configured(LARGE_CLUSTER, |config| config.suspicion = 1)
        .then(suspects.clone().map(silence))
        .then([gossip(P1, all_in(Suspect, suspects)), members(), pass(rounds)])
        .into_script()
}

/// Checks that the suspects of one read of the members are no longer active at the next read.
pub fn suspects_end_up_dead(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut suspects = Vec::new();
    for (at, _, response) in case.steps() {
        let Response::members(members) = response else {
            continue;
        };

        for suspect in suspects {
            if let Some(state @ (Alive | Suspect)) = state_of(members, suspect) {
                let violation = Violation::new(at, format!("{} is Dead", name(suspect)), format!("it is {state:?}"));
                return Err(violation.rule("R13: every suspect that does not refute becomes `Dead`."));
            }
        }

        let suspected = members.iter().filter(|member| member.state == Suspect);
        suspects = suspected.map(|member| member.peer).collect();
    }
    Ok(())
}

/// Returns a script in which a new member asks for the members of a large cluster.
pub fn late_arrival() -> Vec<Step> {
    vec![sync(alive(1..=LARGE_CLUSTER)), sync_request(LARGE_CLUSTER + 1)]
}

/// Checks that the answer to [`late_arrival`] names every member. Once their arrival is old news,
/// no gossip tells a new member about them.
pub fn sync_names_every_member(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, _, response)) = case.steps().next_back() else {
        return Ok(());
    };

    let mut named = BTreeSet::new();
    for action in actions(response) {
        if let Action::Sync { members, .. } | Action::Gossip { updates: members, .. } = action {
            named.extend(members.iter().map(|member| member.peer));
        }
    }

    let Some(missing) = (1..=LARGE_CLUSTER).find(|peer| !named.contains(peer)) else {
        return Ok(());
    };
    let actual = format!("{} members are sent, and {} is missing", named.len(), name(missing));
    let violation = Violation::new(at, "a Sync of all known members", actual);
    Err(violation.rule("R2: a `SyncRequest` is answered with all known members."))
}
