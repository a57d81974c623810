//! The address and metadata in the records that a member receives, and in its own record.

use std::collections::BTreeMap;

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::{Action, Metadata, Peer, Record, Response, SELF, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, option, prelude::*, sample::select};

use crate::judge::messages::{actions, alive, bare_record, gossiped, publish, record, report, update};
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P2, P4, P8, P9, P10};

/// R8: an update replaces the metadata and the address exactly when it wins and includes them.
pub fn only_a_winning_update_replaces_metadata_and_address(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = vec(alive_record_of_p2(), 1..6).prop_map(|records| {
        let mut script = Vec::new();
        for record in records {
            script.extend([gossip_record(record), metadata(P2)]);
        }
        script
    });

    let probes_the_old_address = Scenario::with_peers(2)
        .then([pass(3), gossip_record(first_record())])
        .emits(pass(6), [Action::Ping(P8)]);

    property
        .cases(96)
        .forall(scripts, keeps_the_newest_metadata)
        .and_then(|| play(property, winning_updates()))
        .and_then(|| play(property, losing_updates()))
        .and_then(|| play(property, vec![probes_the_old_address]))
}

/// Generates an `Alive` record of p2 that has one metadata entry, or omits the metadata.
fn alive_record_of_p2() -> impl Strategy<Value = Record> {
    let one_entry =
        (select(vec!["a", "b"]), 0..9_u8).prop_map(|(key, value)| vec![(key.to_owned(), value.to_string())]);
    (0..5_u64, option::weighted(0.67, one_entry)).prop_map(|(incarnation, metadata)| Record {
        update: update(P2, Alive, incarnation),
        address: Some(P2),
        metadata,
    })
}

/// Checks that p2 has the metadata of the latest winning update that included metadata.
fn keeps_the_newest_metadata(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut highest_incarnation = None;
    let mut expected = Metadata::new();

    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::gossip_record { record }, _) => {
                // Other records arise only from shrinking.
                let is_as_generated =
                    record.update.peer == P2 && record.update.state == Alive && record.address.is_some();
                if !is_as_generated {
                    return Ok(());
                }

                let incarnation = Some(record.update.incarnation);
                if incarnation > highest_incarnation {
                    highest_incarnation = incarnation;
                    expected = record.metadata.clone().unwrap_or(expected);
                }
            }
            (Step::metadata { peer: P2 }, Response::metadata(actual)) => {
                ensure!(
                    actual.clone().unwrap_or_default() == expected,
                    Violation::new(at, format!("the metadata {expected:?}"), format!("{actual:?}"))
                );
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns the record of p2 with which the fixed scenarios start.
fn first_record() -> Record {
    record(update(P2, Alive, 3), P8, &[("a", "1"), ("b", "2")])
}

/// Returns a scenario that delivers [`first_record`] and runs `steps`, after which the record of p2
/// must be `expected`.
fn ends_with(steps: impl IntoIterator<Item = Step>, expected: Record) -> Scenario {
    Scenario::with_peers(1)
        .then([gossip_record(first_record())])
        .then(steps)
        .returns(stored(P2), Response::stored(Some(expected)))
}

/// Returns scenarios in which a winning update replaces, empties or omits the address and metadata.
fn winning_updates() -> Vec<Scenario> {
    let mut scenarios = Vec::new();
    for winner in [
        update(P2, Alive, 4),
        update(P2, Suspect, 3),
        update(P2, Dead, 3),
        update(P2, Left, 4),
    ] {
        let emptied = record(winner, P9, &[]);
        let replaced = record(winner, P10, &[("A", "é"), ("a", "")]);
        for next in [emptied, replaced] {
            for deliver in [gossip_record, sync_record] {
                let old_content_stays = ends_with([deliver(next.clone())], next.clone());
                scenarios.push(old_content_stays);
            }
        }

        let with_old_content = Record {
            update: winner,
            ..first_record()
        };
        let omitted_content_is_erased = ends_with([gossip_record(bare_record(winner))], with_old_content);
        scenarios.push(omitted_content_is_erased);
    }

    let returned = record(update(P2, Alive, 4), P9, &[("a", "3")]);
    for state in [Suspect, Dead, Left] {
        for deliver in [gossip_record, sync_record] {
            let return_keeps_old_content =
                ends_with([report(P2, state, 3), deliver(returned.clone())], returned.clone());
            scenarios.push(return_keeps_old_content);
        }
    }

    let without_metadata = Record {
        metadata: None,
        ..returned.clone()
    };
    let with_old_metadata = Record {
        metadata: first_record().metadata,
        ..returned
    };
    let return_erases_the_metadata = ends_with(
        [report(P2, Dead, 3), gossip_record(without_metadata)],
        with_old_metadata,
    );
    scenarios.push(return_erases_the_metadata);
    scenarios
}

/// Returns scenarios in which a losing update has another address and other metadata.
fn losing_updates() -> Vec<Scenario> {
    let mut scenarios = Vec::new();
    for loser in [update(P2, Alive, 3), update(P2, Suspect, 2)] {
        let loser_changes_a_live_member = ends_with([gossip_record(record(loser, P9, &[("c", "3")]))], first_record());
        scenarios.push(loser_changes_a_live_member);
    }

    let stale = record(update(P2, Alive, 3), P9, &[("a", "3")]);
    for state in [Suspect, Dead, Left] {
        let accused = Record {
            update: update(P2, state, 3),
            ..first_record()
        };
        for deliver in [gossip_record, sync_record] {
            let steps = [gossip_record(accused.clone()), deliver(stale.clone())];
            let loser_changes_an_accused_member = ends_with(steps, accused.clone());
            scenarios.push(loser_changes_an_accused_member);
        }
    }
    scenarios
}

/// R8, R17: `update_metadata` and `leave` immediately gossip the member's new record.
pub fn update_metadata_and_leave_gossip_immediately(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (0..=P4, 1..4_u8).prop_map(|(peers, changes): (Peer, u8)| {
        let mut script = vec![sync(alive(1..=peers))];
        for value in 0..changes {
            script.push(publish("a", &value.to_string()));
        }
        script.push(leave());
        script
    });

    let refutation_and_change_count_separately = Scenario::with_peers(2)
        .then([report(SELF, Suspect, 300)])
        .gossips(publish("a", "1"), update(SELF, Alive, 302))
        .gossips(publish("a", "1"), update(SELF, Alive, 303))
        .gossips(pass(1), update(SELF, Alive, 303))
        .gossips(leave(), update(SELF, Left, 303));
    let fixed = vec![own_metadata_is_sent_in_part(), refutation_and_change_count_separately];

    property
        .cases(24)
        .forall(scripts, gossips_each_own_change)
        .and_then(|| play(property, fixed))
}

/// Checks that `update_metadata` gossips `Alive` with a higher incarnation than before, and that
/// `leave` gossips `Left` with no lower incarnation.
fn gossips_each_own_change(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut incarnation: u64 = 0;
    for (at, step, response) in case.steps() {
        let least = match step {
            Step::update_metadata { .. } => update(SELF, Alive, incarnation.saturating_add(1)),
            Step::leave {} => update(SELF, Left, incarnation),
            _ => continue,
        };

        let mut own_updates = gossiped(response);
        own_updates.retain(|sent| sent.peer == SELF && sent.state == least.state);
        let highest = own_updates.iter().map(|sent| sent.incarnation).max();

        match highest {
            Some(highest) if highest >= least.incarnation => incarnation = highest,
            _ => {
                let expected = format!("a Gossip with {least:?} (or a higher incarnation)");
                return Err(Violation::new(at, expected, format!("{:?}", actions(response))));
            }
        }
    }
    Ok(())
}

/// Returns a scenario that sets similar, repeated, empty and long keys and values. After each
/// change, the member must have sent its address and all of its metadata.
fn own_metadata_is_sent_in_part() -> Scenario {
    let long_value = "é".repeat(1025);
    let changes = [
        ("a", "1"),
        ("A", " 2"),
        ("a", "3"),
        ("a", ""),
        ("", "4"),
        ("b", &long_value),
    ];

    let mut scenario = Scenario::with_peers(2);
    let mut entries = BTreeMap::new();
    for (key, value) in changes {
        entries.insert(key.to_owned(), value.to_owned());
        scenario = then_has_sent(scenario.then([publish(key, value)]), Vec::from_iter(entries.clone()));

        // After two changes, an echo and an accusation arrive. Their metadata must not be adopted.
        if key == "A" {
            for state in [Alive, Suspect] {
                let about_self = record(update(SELF, state, 2), SELF, &[("old", "0")]);
                scenario = scenario.then([gossip_record(about_self)]);
            }
        }
    }
    scenario
}

/// Extends `scenario`: the latest record that the member sent about itself must have its address
/// and exactly this `metadata`.
fn then_has_sent(scenario: Scenario, metadata: Metadata) -> Scenario {
    let expected = format!("the address of p0 and the metadata {metadata:?}");
    scenario.expect(last_sent(SELF), &expected, move |response| match response {
        Response::last_sent(Some(sent)) => sent.address == Some(SELF) && sent.metadata.as_ref() == Some(&metadata),
        _ => false,
    })
}
