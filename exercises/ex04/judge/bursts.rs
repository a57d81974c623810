//! Messages about more members, or more keys, than a table of a fixed size holds.

use std::collections::BTreeSet;

use ex04_protocol::State::{Alive, Dead, Suspect};
use ex04_protocol::{Action, Answers, Peer, Record, Response, Script, Step, name, steps::*};
use judge::{BURST, Case, Violation};

use crate::judge::scenario_builder::{Scenario, actions};
use crate::judge::{P1, P2, alive, known, news};

/// More members than a table of 1000 or 1024 holds, for scripts that are too slow with [`BURST`].
pub const LARGE_CLUSTER: Peer = 1100;

/// Returns a script in which many members die, and then old gossip says that they are alive.
pub fn many_deaths() -> Vec<Step> {
    let deaths = (P2..=BURST).map(|peer| news(peer, Dead, 0)).collect();
    Scenario::new(BURST)
        .then([members(), gossip(P1, deaths), pass(1), gossip(P1, alive(P2..=BURST))])
        .into_script()
}

/// Returns a script in which a member publishes many metadata keys.
pub fn many_keys() -> Vec<Step> {
    let metadata = (0..BURST).map(|key| (format!("k{key:05}"), "v".to_owned()));
    let record = Record {
        update: news(P2, Alive, 1),
        address: Some(P2),
        metadata: Some(metadata.collect()),
    };
    vec![sync(alive([P1, P2])), gossip_record(record), stored(P2)]
}

/// Returns a script in which many silent members are suspected at once, and `rounds` pass.
pub fn many_suspicions(rounds: u16) -> Vec<Step> {
    let suspects = P2..=LARGE_CLUSTER;
    let suspicions = suspects.clone().map(|peer| news(peer, Suspect, 0)).collect();
    Scenario::with(LARGE_CLUSTER, |config| config.suspicion = 1)
        .then(suspects.map(|peer| behave(peer, Answers::Never)))
        .then([gossip(P1, suspicions), members(), pass(rounds)])
        .into_script()
}

/// The property that the suspects of the first read of the members are dead at the second.
pub fn suspects_end_up_dead(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut reads = case.steps().filter_map(|(at, _, response)| match response {
        Response::members(members) => Some((at, members)),
        _ => None,
    });
    let (Some((_, before)), Some((at, after))) = (reads.next(), reads.next()) else {
        return Ok(());
    };

    for suspect in before.iter().filter(|member| member.state == Suspect) {
        if let Some((state @ (Alive | Suspect), _)) = known(after, suspect.peer) {
            let expected = format!("{} is Dead", name(suspect.peer));
            return Err(Violation::new(at, expected, format!("it is {state:?}"))
                .rule("R13: every suspect that does not refute becomes `Dead`."));
        }
    }
    Ok(())
}

/// Returns a script in which a new member asks for the members of a large cluster.
pub fn late_arrival() -> Vec<Step> {
    vec![sync(alive(1..=LARGE_CLUSTER)), sync_request(LARGE_CLUSTER + 1)]
}

/// The property that the answer to [`late_arrival`] names every member. Once their arrival is old
/// news, no gossip tells a new member about them.
pub fn sync_names_every_member(case: &Case<'_, Script>) -> Result<(), Violation> {
    let Some((at, _, response)) = case.steps().next_back() else {
        return Ok(());
    };

    let mut named = BTreeSet::new();
    for action in actions(response) {
        if let Action::Sync(_, members) | Action::Gossip(_, members) = action {
            named.extend(members.iter().map(|member| member.peer));
        }
    }

    match (1..=LARGE_CLUSTER).find(|peer| !named.contains(peer)) {
        Some(missing) => {
            let actual = format!("{} members are sent, and {} is missing", named.len(), name(missing));
            Err(Violation::new(at, "a Sync of all known members", actual)
                .rule("R2: a `SyncRequest` is answered with all known members."))
        }
        None => Ok(()),
    }
}
