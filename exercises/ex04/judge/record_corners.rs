//! The corners of incarnations and metadata.

use ex04_protocol::State::{Alive, Dead, Suspect};
use ex04_protocol::{Config, FIRST_IPV6_PEER, Metadata, Peer, Record, Response, SELF, Script, Step, steps::*};
use judge::generators::{Alphabet, boundary_values, texts};
use judge::{PropertyRunner, Verdict, shrink};

use crate::judge::cluster::{every_wait_ends, trials, waits_end_within};
use crate::judge::corners::{FEW, MANY, play_corners, unusual_ids};
use crate::judge::gossip::GRACE_ROUNDS;
use crate::judge::messages::{alive, all_in, bare_record, publish, report, update};
use crate::judge::model::holds_only_safe_records;
use crate::judge::own_updates::{announces_each_change, meet_peers};
use crate::judge::scenario::Scenario;
use crate::judge::{P1, P2};

/// The highest incarnation that a member must exceed. It leaves room for any number of increments.
const HIGHEST_ACCUSATION: u64 = (1 << 63) + 1;

/// The length of the longest key or value, in bytes.
const LONGEST_TEXT: usize = 1025;

/// The most keys that a member publishes. Each change sends all of them.
const OWN_KEYS: u16 = 65;

/// R4, R5: precedence and refutation work with any incarnation and any ID, and with many members.
pub fn precedence_handles_large_incarnations_and_unusual_ids(property: &mut PropertyRunner<Script>) -> Verdict {
    precedence_corners(property).and_then(|| refutation_corners(property))
}

/// Helper: checks the precedence of updates with large incarnations, similar IDs and many members.
pub fn precedence_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::from_iter(boundary_values(1..=u64::MAX).into_iter().map(incarnation_is_cut));

    let ids = unusual_ids();
    let named = ids.len() as Peer - 1;
    let deaths = gossip(P1, all_in(Dead, (P2..=named).step_by(2)));
    let ids_are_confused = vec![rename(ids), sync(alive(P1..=named)), members(), deaths, members()];
    scripts.push(ids_are_confused);

    property
        .corners(|property| property.every(scripts, holds_only_safe_records))
        .and_then(|| property.burst(FEW, MANY, deaths_are_forgotten, holds_only_safe_records))
}

/// Returns a script that compares `incarnation` with 0, with its predecessor and with itself.
fn incarnation_is_cut(incarnation: u64) -> Vec<Step> {
    vec![
        sync(alive([P1, P2])),
        report(P2, Alive, incarnation - 1),
        sync(vec![update(P2, Alive, incarnation)]),
        report(P2, Suspect, incarnation - 1),
        report(P2, Suspect, 0),
        members(),
        report(P2, Suspect, incarnation),
        members(),
    ]
}

/// Returns a script in which `count` members die, and then old gossip says that they are alive.
fn deaths_are_forgotten(count: Peer) -> Vec<Step> {
    let last = count + 1;
    let deaths = gossip(P1, all_in(Dead, P2..=last));
    let old_gossip = gossip(P1, alive(P2..=last));

    Scenario::configured(last, |config| config.piggyback = last)
        .then([members(), deaths, pass(1), old_gossip])
        .into_script()
}

/// Helper: checks refutations of large incarnations, under unusual IDs, and in large numbers.
pub fn refutation_corners(property: &mut PropertyRunner<Script>) -> Verdict {
    let accusation = |incarnation| report(SELF, Suspect, incarnation);

    let mut scripts = Vec::new();
    for incarnation in boundary_values(0..=HIGHEST_ACCUSATION) {
        scripts.push(vec![meet_peers(), accusation(incarnation), pass(3)]);
    }
    for id in unusual_ids() {
        scripts.push(vec![rename(vec![id]), meet_peers(), accusation(0), pass(3)]);
    }

    let refutations_run_out = |count: u16| {
        let mut script = vec![meet_peers()];
        script.extend((0..u64::from(count)).map(accusation));
        script.push(pass(GRACE_ROUNDS));
        script
    };

    property
        .corners(|property| property.every(shrink::never(scripts), announces_each_change))
        .and_then(|| property.sizes(FEW, refutations_run_out, announces_each_change))
}

/// R6: metadata arrives unchanged with any keys and values, with many keys, and after many changes.
pub fn metadata_handles_unusual_texts_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let entries = unusual_metadata();
    let scenarios = [gossip_record, sync_record].map(|deliver| metadata_is_changed(deliver, &entries));

    let pair = |entries| vec![cluster(2, Config::default()), publish_all(0, entries), until_met()];
    let change_is_not_sent = [
        pair(entries.clone()),
        pair(
            ["a", "a", "b", "a", ""]
                .map(|value| ("k".to_owned(), value.to_owned()))
                .into(),
        ),
        pair(numbered(FEW, |number| (String::from("k"), number))),
        pair(numbered(OWN_KEYS, |number| (number.clone(), number))),
    ];

    // The newcomer gets the metadata from a member other than its owner.
    let entries_are_not_passed_on = trials(4, &[publish_all(0, entries), join(1), until_met()]);

    let incarnation_is_lost = |accused| vec![meet_peers(), report(SELF, Suspect, accused), publish("k", "v"), pass(3)];
    let after_refutations = boundary_values(0..=HIGHEST_ACCUSATION)
        .into_iter()
        .map(incarnation_is_lost);

    play_corners(property, scenarios.into()).and_then(|| {
        property.corners(|property| {
            property
                .every(shrink::never(change_is_not_sent), |case| waits_end_within(case, |_| 0))
                .and_then(|| property.retry(entries_are_not_passed_on, every_wait_ends))
                .and_then(|| property.every(shrink::never(after_refutations), announces_each_change))
        })
    })
}

/// Returns sorted metadata in which each unusual text, and the empty text, is a key and a value.
fn unusual_metadata() -> Metadata {
    let mut keys = texts(Alphabet::Any, LONGEST_TEXT);
    keys.push(String::new());
    keys.sort();

    let mut values = keys.clone();
    values.rotate_left(1);
    keys.into_iter().zip(values).collect()
}

/// Returns `count` entries, each of which `entry` makes from its number.
fn numbered(count: u16, entry: fn(String) -> (String, String)) -> Metadata {
    (0..count).map(|number| entry(number.to_string())).collect()
}

/// Returns a scenario in which `deliver` brings p2 with the `entries`, and then with other metadata.
fn metadata_is_changed(deliver: fn(Record) -> Step, entries: &Metadata) -> Scenario {
    let mut many = numbered(MANY, |number| (number.clone(), number));
    many.sort();

    let mut scenario = Scenario::with_peers(1);
    for (incarnation, entries) in (0..).zip([entries.clone(), many, Metadata::new(), entries.clone()]) {
        let latest = Record {
            update: update(P2, Alive, incarnation),
            address: Some(FIRST_IPV6_PEER),
            metadata: Some(entries),
        };
        scenario = scenario
            .then([deliver(latest.clone())])
            .returns(stored(P2), Response::stored(Some(latest)));
    }

    let suspicion = gossip_record(bare_record(update(P2, Suspect, 3)));
    scenario
        .then([suspicion])
        .returns(metadata(P2), Response::metadata(Some(entries.clone())))
}
