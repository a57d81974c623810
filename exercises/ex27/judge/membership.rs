//! Changes of the cluster: who decides before, during and after them.

use std::collections::BTreeSet;

use ex27_protocol::{Change, Reach, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::{agree, provided};

/// Whether there are servers, and only those that are missing come, and those that are there go.
fn could_happen(steps: &[&Step]) -> bool {
    // A cluster that was not formed has three.
    let (mut now, mut next): (Reach, Option<Reach>) = (0b111, None);
    steps.iter().all(|step| match step {
        Step::form { servers } => {
            (now, next) = (*servers, None);
            now > 0
        }
        Step::change { change } => {
            let (server, comes) = match change {
                Change::Add(server) => (*server, true),
                Change::Remove(server) => (*server, false),
            };
            let bit: Reach = match server.checked_sub(1) {
                Some(place) => 1 << place,
                None => return false,
            };
            let changed = now ^ bit;
            next = next.or((changed > 0).then_some(changed));
            (now & bit == 0) == comes
        }
        Step::commit_change {} => {
            now = next.take().unwrap_or(now);
            true
        }
        _ => true,
    })
}

/// As the reference says, on scripts that could happen.
fn judged<T: PartialEq>(
    pick: impl Fn(&Response) -> Option<T>,
    text: &str,
) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    provided(could_happen, agree(pick, text))
}

/// R15: a majority of the servers decides; during a change it also takes a majority of the next servers. All clusters of up to four
/// of five servers are tried, with every change and every set that could decide.
pub fn both_majorities_decide(property: &mut PropertyRunner<Script>) -> Verdict {
    let questions: Vec<Step> = (0..32).map(quorum).collect();
    let begun = (1..16_u8).flat_map(|servers| {
        let changes = (1..=5).filter_map(move |server| {
            let next = servers ^ 1 << (server - 1);
            let change = if next > servers {
                Change::Add(server)
            } else {
                Change::Remove(server)
            };
            (next > 0).then(|| vec![form(servers), self::change(change)])
        });
        changes.chain([vec![form(servers)]])
    });
    let scripts = begun.map(|begin| [begin, questions.clone()].concat()).collect();
    let pick = |seen: &Response| match seen {
        Response::quorum(decides) => Some(*decides),
        _ => None,
    };
    let predicate = judged(
        pick,
        "a majority of the servers is needed, and during a change also a majority of the next servers",
    );
    property.every(scripts, predicate)
}

/// R14: a change is refused until the one before it is committed; then the new servers are the cluster.
pub fn changes_come_one_by_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let event = prop_oneof![
        3 => (1..7_u8).prop_map(Some),
        2 => Just(None),
    ];
    let script = (1..64_u8, vec(event, 1..10)).prop_map(|(servers, events)| {
        let mut now: BTreeSet<u8> = (1..7).filter(|server| servers >> (server - 1) & 1 == 1).collect();
        let mut next = None;
        let mut script = vec![form(servers)];
        for event in events {
            match event {
                // The last server stays: another check is about that.
                Some(server) if now.len() == 1 && now.contains(&server) => continue,
                Some(server) => {
                    let comes = !now.contains(&server);
                    script.push(change(if comes {
                        Change::Add(server)
                    } else {
                        Change::Remove(server)
                    }));
                    next.get_or_insert(server);
                }
                None => {
                    script.push(commit_change());
                    if let Some(server) = next.take()
                        && !now.remove(&server)
                    {
                        now.insert(server);
                    }
                }
            }
            script.extend([joint(), config()]);
        }
        script
    });
    let pick = |seen: &Response| match seen {
        Response::change(_) | Response::joint(_) | Response::config(_) => Some(format!("{seen:?}")),
        _ => None,
    };
    let predicate = judged(pick, "one change at a time, and it takes effect when it is committed");
    property.forall(script, predicate)
}

/// R14: a change that would leave no server is refused.
pub fn the_last_server_stays(property: &mut PropertyRunner<Script>) -> Verdict {
    let alone = |server: u8| {
        let servers: Reach = 1 << (server - 1);
        vec![
            form(servers),
            change(Change::Remove(server)),
            joint(),
            commit_change(),
            config(),
        ]
    };
    let pick = |seen: &Response| match seen {
        Response::change(_) | Response::joint(_) | Response::config(_) => Some(format!("{seen:?}")),
        _ => None,
    };
    let verdict = property.every(
        (1..6).map(alone).collect(),
        judged(pick, "a cluster without servers decides nothing any more"),
    );
    let plain = [
        form(0b111),
        change(Change::Add(4)),
        form(0b111),
        change(Change::Remove(3)),
    ];
    let text = "three servers can become four or two: who refuses every change does not protect the last server";
    property.require_progress(verdict, &plain, text, |seen| *seen == Response::change(true))
}
