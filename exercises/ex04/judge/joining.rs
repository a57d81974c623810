//! Joining a cluster: `bootstrap` and `SyncRequest`.

use ex04_protocol::State::{Alive, Dead, Left, Suspect};
use ex04_protocol::{Action, Peer, Request, Response, SELF, Script, Step, Update, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{prelude::*, sample::subsequence};

use crate::judge::messages::{actions, alive, record, report, sync_to, update};
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P2, P3, P4, P5, P8, P9, P10, PAST_A_WORD};

/// More peers than a message with 1000 or 1024 records holds.
const PAST_A_BATCH: Peer = 1025;

/// R1: `bootstrap` sends a `SyncRequest` to each seed.
pub fn bootstrap_sends_a_sync_request_to_each_seed(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = subsequence(Vec::from_iter(P1..=P8), 1..8).prop_map(|seeds| vec![bootstrap(seeds)]);

    let many_seeds = Vec::from_iter(1..=PAST_A_WORD);
    let requests = Vec::from_iter(many_seeds.iter().copied().map(Action::SyncRequest));
    let skips_known_or_asked_seeds = Scenario::with_peers(2)
        .emits(bootstrap(many_seeds.clone()), requests.clone())
        .emits(bootstrap(many_seeds), requests);
    let idles_without_seeds = Scenario::with_peers(1)
        .then([bootstrap(vec![])])
        .emits(pass(1), [Action::Ping(P1)]);

    property
        .cases(24)
        .forall(scripts, asks_each_seed_once)
        .and_then(|| play(property, vec![skips_known_or_asked_seeds, idles_without_seeds]))
}

/// Checks that the receivers of the `SyncRequest`s of each `bootstrap` are exactly its seeds.
fn asks_each_seed_once(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let Step::bootstrap { seeds } = step else {
            continue;
        };
        let mut seeds = seeds.clone();
        seeds.sort_unstable();

        let mut receivers = Vec::new();
        for action in actions(response) {
            if let Action::SyncRequest(receiver) = action {
                receivers.push(*receiver);
            }
        }
        receivers.sort_unstable();

        let expected = format!("a SyncRequest to each of the peers {seeds:?}");
        ensure!(
            receivers == seeds,
            Violation::new(at, expected, format!("{:?}", actions(response)))
        );
    }
    Ok(())
}

/// R2: a `SyncRequest` is answered with a `Sync` of all members, the local one included.
pub fn sync_request_is_answered_with_all_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenarios: Vec<Scenario> = (1..8).map(answers_with_exactly_its_members).collect();

    let inactive = vec![update(P2, Suspect, 3), update(P3, Dead, 4), update(P4, Left, 1 << 40)];
    let knows_inactive = Scenario::with_peers(4).then([sync_request(P1), gossip(P1, inactive.clone())]);
    let omits_inactive_members = then_syncs(knows_inactive, inactive);

    let requester_is_dead = Scenario::with_peers(2).then([report(P1, Dead, 0)]);
    let ignores_a_dead_requester = then_syncs(requester_is_dead, alive([SELF, P2]));

    let full_record = record(update(P2, Alive, 1), P8, &[("a", "1"), ("b", "")]);
    let omits_the_metadata = Scenario::with_peers(1)
        .then([sync_record(full_record.clone()), sync_request(P1)])
        .returns(last_sent(P2), Response::last_sent(Some(full_record)));

    let truncates_the_list = then_syncs(Scenario::with_peers(PAST_A_BATCH), alive(P2..=PAST_A_BATCH));

    scenarios.extend([
        omits_inactive_members,
        ignores_a_dead_requester,
        omits_the_metadata,
        truncates_the_list,
    ]);
    play(property, scenarios)
}

/// Returns a scenario in which p1 asks a member that has `peers` live peers. The answer must name
/// each member once, but may omit p1 itself.
fn answers_with_exactly_its_members(peers: Peer) -> Scenario {
    let with_requester = alive(SELF..=peers);
    let without_requester = alive((SELF..=peers).filter(|peer| *peer != P1));

    let expected = format!("a Sync of {with_requester:?} to p1");
    Scenario::with_peers(peers).expect(sync_request(P1), &expected, move |response| {
        sync_to(response, P1).is_some_and(|sent| sent == with_requester || sent == without_requester)
    })
}

/// Extends `scenario`: p1 sends a `SyncRequest` from the address of p9, and the `Sync` to that
/// address must contain the `expected` members.
fn then_syncs(scenario: Scenario, expected: Vec<Update>) -> Scenario {
    scenario.check(receive(P9, Request::Sync(P1)), move |at, response| {
        let Some(sent) = sync_to(response, P9) else {
            return Err(Violation::new(
                at,
                "a Sync to the address of p9",
                format!("{response:?}"),
            ));
        };

        for member in &expected {
            ensure!(
                sent.binary_search(member).is_ok(),
                Violation::new(
                    at,
                    format!("a Sync with {member:?}"),
                    format!("{} members: {sent:?}", sent.len())
                )
            );
        }
        Ok(())
    })
}

/// R2: the sender of a `SyncRequest` becomes `Alive` with incarnation 0, only if it was unknown.
pub fn unknown_sender_of_a_sync_request_becomes_alive(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenarios = Vec::new();
    for newcomer in [P1, P2, P5] {
        let sender_is_not_added = Scenario::with_peers(0)
            .then([sync_request(newcomer)])
            .returns(is_alive(newcomer), Response::is_alive(true))
            .lists(update(newcomer, Alive, 0));
        scenarios.push(sender_is_not_added);
    }

    for known in [
        update(P2, Alive, 5),
        update(P2, Suspect, 2),
        update(P2, Dead, 0),
        update(P2, Left, 3),
    ] {
        let known_sender_is_reset = Scenario::with_peers(2)
            .then([gossip(P1, vec![known]), sync_request(P2)])
            .lists(known);
        scenarios.push(known_sender_is_reset);
    }

    let newcomer_at_p1 = record(update(P10, Alive, 0), P1, &[]);
    let sender_is_identified_by_address = Scenario::with_peers(1)
        .then([receive(P1, Request::Sync(P10))])
        .returns(stored(P10), Response::stored(Some(newcomer_at_p1)))
        .lists(update(P1, Alive, 0));
    scenarios.push(sender_is_identified_by_address);

    play(property, scenarios)
}
