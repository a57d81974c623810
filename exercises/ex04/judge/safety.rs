//! The invariants of a single member. They allow it to be late or cautious, but not wrong.

use std::collections::BTreeMap;

use ex04_protocol::State::{self, Alive, Dead, Left, Suspect};
use ex04_protocol::{Action, Answers, Config, Peer, Record, Response, SELF, Script, Step, name, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::bursts::{LARGE_CLUSTER, many_deaths, many_keys, many_suspicions, suspects_end_up_dead};
use crate::judge::records::check_records;
use crate::judge::scenario_builder::{Scenario, actions, play};
use crate::judge::scenarios::{precedence, probes};
use crate::judge::{
    LIKE_A_TIMER, P1, P2, P3, P10, PAST_A_BYTE, WITH_PUNCTUATION, WITH_UNDERSCORES, alive, gossiped, known, news,
};

/// The `seq` of another member's probe, unlike those that the member has used itself.
const RELAYED_SEQ: u64 = 77;

fn any_state() -> impl Strategy<Value = State> {
    select(vec![Alive, Alive, Suspect, Suspect, Dead, Left])
}

fn scripts_of(scenarios: impl IntoIterator<Item = Vec<Scenario>>) -> Vec<Vec<Step>> {
    scenarios.into_iter().flatten().map(Scenario::into_script).collect()
}

/// Returns the record that a peer publishes in an incarnation. It always has the same key, because
/// `update_metadata` never removes one.
fn published(peer: Peer, state: State, incarnation: u64) -> Record {
    Record {
        update: news(peer, state, incarnation),
        address: Some(peer + 10 * incarnation as Peer),
        metadata: Some(vec![("version".to_owned(), incarnation.to_string())]),
    }
}

/// Returns scripts with updates about an unknown member that add no member. A panic on them changes
/// no record.
fn updates_that_add_nobody() -> [Vec<Step>; 2] {
    let without_address = Record {
        address: None,
        ..published(P2, Alive, 0)
    };
    [
        vec![gossip_record(without_address)],
        vec![gossip(P1, vec![news(P2, Dead, 0), news(P3, Left, 0)])],
    ]
}

/// R6, R8: an older update never replaces a newer one or revives a member, and a newer `Alive`,
/// `Dead` or `Left` is never lost.
pub fn stale_updates_never_replace_newer_ones(property: &mut PropertyRunner<Script>) -> Verdict {
    let event = (2..4_u16, any_state(), 0..5_u64, 0..8_u8).prop_map(|(peer, state, incarnation, way)| {
        let record = published(peer, state, incarnation);
        let step = match way {
            0 => sync_request(peer),
            1 => gossip_record(Record {
                address: None,
                metadata: None,
                ..record
            }),
            2 | 3 => sync_record(record),
            _ => gossip_record(record),
        };
        [step, stored(peer)]
    });
    let script = vec(event, 2..14).prop_map(|events| [vec![sync(alive([P1, P2]))], events.concat()].concat());
    let fixed = scripts_of([
        precedence::equal_incarnations(),
        precedence::older_updates(),
        precedence::revivals(),
        precedence::newer_updates(),
        vec![Scenario::new(LARGE_CLUSTER)],
    ]);
    let verdict = property.tolerating_panics(&updates_that_add_nobody(), |property| {
        property
            .cases(128)
            .forall(script, check_records)
            .and_then(|| property.every(fixed, check_records))
    });
    verdict
        .and_then(|| {
            property.every(
                shrink::never(scripts_of([probes::deaths_during_probes()])),
                check_records,
            )
        })
        .and_then(|| property.burst(&many_keys(), check_records))
        .and_then(|| property.burst(&many_deaths(), check_records))
}

/// Generates histories of two peers: updates near their latest incarnation, outages and elapsed
/// time.
fn peer_histories() -> impl Strategy<Value = Vec<Step>> {
    let config =
        (select(vec![50, 1000, 1900]), 2..6_u16, 3..8_u16).prop_map(|(interval, suspicion, retention)| Config {
            interval,
            suspicion,
            retention,
            ..Config::default()
        });
    let answers = prop::option::weighted(0.3, select(vec![Answers::Always, Answers::Never, Answers::ToOthers]));
    let event = (select(vec![2, 2, 3]), answers, any_state(), any::<bool>(), 0..5_usize);
    (config, vec(event, 2..9)).prop_map(|(config, events)| {
        let mut script = vec![configure(config), sync(alive(1..=3))];
        let mut incarnations = BTreeMap::<Peer, u64>::new();
        for (peer, answers, state, is_new, rounds) in events {
            let incarnation = incarnations.entry(peer).or_default();
            *incarnation += u64::from(is_new && state == Alive);
            script.extend(answers.map(|answers| behave(peer, answers)));
            script.extend([gossip(P1, vec![news(peer, state, *incarnation)]), stored(peer)]);
            script.extend((0..rounds).flat_map(|_| [pass(1), members()]));
        }
        script
    })
}

/// R13, R11, R12, R16: a member that answers, directly or through a relay, is not suspected. None
/// is declared dead before its suspicion has lasted, or forgotten before `dead_retention`.
pub fn members_are_never_suspected_or_removed_early(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = scripts_of([
        probes::late_refutation(),
        probes::indirect_answers(),
        probes::healthy_peers(),
        probes::suspicions(),
        probes::relays_during_probes(),
    ]);
    // Without a working relay, others would suspect a member that only they cannot reach.
    let relay = Scenario::new(3).emits(ping_req(P1, P2, RELAYED_SEQ, true), [Action::Ack(P1, RELAYED_SEQ, P2)]);

    // Requesters number their probes independently, and may ask about the same target.
    let requests = [(P1, P2, RELAYED_SEQ), (P3, P2, RELAYED_SEQ + 1), (P3, P1, RELAYED_SEQ)];
    let acks = requests.map(|(from, target, seq)| Action::Ack(from, seq, target));
    let concurrent_relays = Scenario::new(3).emits(ping_reqs(requests.to_vec()), acks);

    property
        .tolerating_panics(&updates_that_add_nobody(), |property| {
            property.cases(96).forall(peer_histories(), check_records)
        })
        .and_then(|| property.every(fixed, check_records))
        .and_then(|| play(property, vec![relay, concurrent_relays]))
}

/// At least twice the bound of R18 for the clusters of the next check.
const PATIENT_ROUNDS: u16 = 112;

/// R12, R13: a member that stops answering ends up `Dead`, whoever suspected it first, also after
/// an earlier failure or together with others.
pub fn unresponsive_member_is_eventually_declared_dead(property: &mut PropertyRunner<Script>) -> Verdict {
    let dies = |scenario: Scenario, peer: Peer| {
        scenario.then([behave(peer, Answers::Never), pass(PATIENT_ROUNDS)]).expect(
            members(),
            &format!("{} is Dead", name(peer)),
            move |response| matches!(response, Response::members(all) if matches!(known(all, peer), Some((Dead, _)))),
        )
    };
    let returned = |scenario: Scenario| scenario.then([gossip(P1, vec![news(P2, Alive, 7)])]);
    let suspected = |incarnation| gossip(P1, vec![news(P2, Suspect, incarnation)]);
    let outage = (2..=6).map(|peer| behave(peer, Answers::Never));
    let retention = 2 * PATIENT_ROUNDS;
    let forgotten = Scenario::with(2, |config| config.retention = retention)
        .then([gossip(P1, vec![news(P2, Dead, 0)]), pass(retention + 2)]);
    let mut scenarios = vec![
        dies(Scenario::new(1), P1),
        dies(returned(dies(Scenario::new(2), P2)), P2),
        dies(Scenario::new(2).then([behave(P2, Answers::ToOthers), pass(8)]), P2),
        dies(Scenario::new(2).then([behave(P1, Answers::Never)]), P2),
        dies(Scenario::new(2).then([suspected(0)]), P2),
        dies(Scenario::new(2).then([suspected(0), suspected(1)]), P2),
        dies(returned(Scenario::new(2).then([suspected(0), pass(1)])), P2),
        dies(
            Scenario::new(1).then([pass(3), sync_request(P2), sync(alive([P2]))]),
            P2,
        ),
        (2..=6).fold(Scenario::new(6).then(outage), dies),
        dies(Scenario::new(1).then([pass(3), gossip(P1, alive([P2]))]), P2),
        dies(
            Scenario::new(2).then([sync(vec![news(P1, Alive, 0), news(P2, Suspect, 0)])]),
            P2,
        ),
        // The `Sync` adds p2 if the suspicion of an unknown member was ignored.
        dies(Scenario::new(1).then([suspected(0), sync(alive([P2]))]), P2),
        dies(returned(forgotten), P2),
    ];
    scenarios.extend(
        [P10, WITH_UNDERSCORES, WITH_PUNCTUATION, LIKE_A_TIMER]
            .map(|peer| dies(Scenario::new(1).then([sync(alive([peer]))]), peer)),
    );

    let without_relays = || dies(Scenario::with(2, |config| config.indirect = 0), P2);
    play(property, scenarios)
        .and_then(|| {
            // A member may refuse this configuration.
            let probe = without_relays().into_script();
            property.tolerating_panics(&[probe], |property| play(property, vec![without_relays()]))
        })
        .and_then(|| property.burst(&many_suspicions(PATIENT_ROUNDS), suspects_end_up_dead))
}

/// R7, R8: within a few ticks, a member gossips that it is `Alive` with an incarnation above every
/// accusation, and above that of its older metadata. It never gossips outdated metadata of its own.
pub fn refutations_and_metadata_updates_raise_the_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    let incarnation = select(vec![0, 1, 2, 3, 900, 1 << 40]);
    let accusation = (select(vec![Suspect, Dead]), incarnation);
    let accusation = accusation.prop_map(|(state, incarnation)| news(SELF, state, incarnation));
    // An update that loses, or that has been refuted, must not end the handling of its message.
    let update = prop_oneof![3 => accusation, 1 => Just(news(P1, Alive, 0))];
    let accusation = (vec(update, 1..4), any::<bool>())
        .prop_map(|(updates, is_sync)| if is_sync { sync(updates) } else { gossip(P1, updates) });
    let step = prop_oneof![
        4 => accusation,
        3 => (0..2_u16, 0..9_u16).prop_map(|(key, value)| update_metadata(key, value)),
        1 => Just(gossip(P1, alive([SELF]))),
        1 => Just(pass(1)),
    ];
    let script = vec(step, 1..8).prop_map(|steps| [vec![sync(alive([P1, P2]))], steps].concat());
    let ending = [pass(3), last_sent(SELF)];

    let mut many_changes = vec![sync(alive([P1, P2]))];
    many_changes.extend((0..PAST_A_BYTE).map(|key| update_metadata(key, 0)));
    many_changes.extend(ending.clone());

    property
        .cases(96)
        .forall(with_suffix(script, &ending), check_own_updates)
        .and_then(|| property.burst(&many_changes, check_own_updates))
}

fn check_own_updates(case: &Case<'_, Script>) -> Result<(), Violation> {
    // Without peers, which shrinking may remove, there is nobody to tell.
    if case
        .steps()
        .next()
        .is_none_or(|(_, step, _)| *step != sync(alive([P1, P2])))
    {
        return Ok(());
    }
    let (mut sent, mut needed, mut metadata) = (0_u64, 0_u64, BTreeMap::new());
    for (at, step, response) in case.steps() {
        match step {
            Step::gossip { news, .. } | Step::sync { news } => {
                let accusations = news
                    .iter()
                    .filter(|update| update.peer == SELF && update.state != Alive);
                needed = accusations.fold(needed, |needed, update| needed.max(update.incarnation + 1));
            }
            Step::update_metadata { key, value } => {
                let value = format!("v{value}");
                if metadata.insert(format!("k{key}"), value.clone()) != Some(value) {
                    needed = needed.max(sent.saturating_add(1));
                }
            }
            Step::last_sent { .. } if sent < needed => {
                let expected = format!("a Gossip in which p0 is Alive with an incarnation of at least {needed}");
                return Err(Violation::new(at - 1, expected, format!("none is above {sent}"))
                    .rule("R7: an accusation, like `update_metadata`, raises the gossiped incarnation."));
            }
            _ => {}
        }
        let own = gossiped(actions(response)).filter(|update| update.peer == SELF && update.state == Alive);
        sent = own.fold(sent, |sent, update| sent.max(update.incarnation));
        if let Response::last_sent(Some(record)) = response
            && let Some(actual) = &record.metadata
            && record.update.incarnation == sent
            && !metadata
                .iter()
                .all(|(key, value)| actual.contains(&(key.clone(), value.clone())))
        {
            return Err(
                Violation::new(at, format!("the metadata {metadata:?}"), format!("{actual:?}"))
                    .rule("R8: a member's own update carries all of its metadata."),
            );
        }
    }
    Ok(())
}
