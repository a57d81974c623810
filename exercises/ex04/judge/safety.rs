//! The invariants of a single member. They allow it to be late or cautious, but not wrong.

use std::collections::BTreeMap;

use ex04_protocol::State::{self, Alive, Dead, Left, Suspect};
use ex04_protocol::{Action, Answers, Config, Peer, Record, Response, SELF, Script, Step, name, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::records::check_records;
use crate::judge::scenario_builder::{Scenario, actions, play};
use crate::judge::scenarios::{precedence, probes};
use crate::judge::{LIKE_A_TIMER, P1, P2, P10, WITH_PUNCTUATION, WITH_UNDERSCORES, alive, gossiped, known, news};

/// The `seq` of another member's probe, unlike those that the member has used itself.
const RELAYED_SEQ: u64 = 77;

/// More members than a table of 1000 or 1024 holds.
const LARGE_CLUSTER: Peer = 1100;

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
    property
        .cases(128)
        .forall(script, check_records)
        .and_then(|| property.every(fixed, check_records))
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
    ]);
    // Without a working relay, others would suspect a member that only they cannot reach.
    let relay = Scenario::new(3).emits(ping_req(P1, P2, RELAYED_SEQ, true), [Action::Ack(P1, RELAYED_SEQ, P2)]);
    property
        .cases(96)
        .forall(peer_histories(), check_records)
        .and_then(|| property.every(fixed, check_records))
        .and_then(|| play(property, vec![relay]))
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
    ];
    scenarios.extend(
        [P10, WITH_UNDERSCORES, WITH_PUNCTUATION, LIKE_A_TIMER]
            .map(|peer| dies(Scenario::new(1).then([sync(alive([peer]))]), peer)),
    );
    play(property, scenarios)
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
    property
        .cases(96)
        .forall(with_suffix(script, &[pass(3), last_sent(SELF)]), check_own_updates)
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
                return Err(Violation::new(at - 1, expected, format!("none is above {sent}")));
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
            return Err(Violation::new(
                at,
                format!("the metadata {metadata:?}"),
                format!("{actual:?}"),
            ));
        }
    }
    Ok(())
}
