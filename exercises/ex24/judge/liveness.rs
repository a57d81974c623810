//! Liveness: the requests of an honest primary are executed.

use ex24_protocol::{Name, Script, Step, TraitorMessage, Traitors, steps::*};
use judge::{PropertyRunner, Verdict, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::group::{ALL, follow_the_primary};

/// R10: all honest replicas execute an honest primary's requests although `f` replicas are silent.
pub fn requests_execute_despite_f_silent_replicas(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8, vec(any::<bool>(), 1..5)).prop_map(|(faults, pauses)| {
        let requests = (1..).zip(pauses).flat_map(|(request_id, pause)| {
            let pause = pause.then(deliver_all);
            [propose(0, request_id)].into_iter().chain(pause)
        });
        [group(faults, Traitors::Last)].into_iter().chain(requests).collect()
    });
    property
        .cases(24)
        .forall(with_suffix(script, &[deliver_all()]), follow_the_primary)
}

/// R8, R10: requests are executed even if votes arrive before the `PrePrepare`.
pub fn requests_execute_despite_reordered_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let traffic = (0..3_u8, 0..3_u8).prop_map(|(from, to)| deliver(from, to));
    property.cases(128).forall(
        with_suffix(among_requests(traffic), &[deliver_all()]),
        follow_the_primary,
    )
}

/// R6, R10: each request is executed once even if messages are duplicated.
pub fn requests_execute_once_despite_duplicate_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let again = (0..3_u8, 0..3_u8).prop_map(|(from, to)| replay(from, to));
    let traffic = prop_oneof![3 => again, 1 => Just(deliver_all())];
    property.cases(64).forall(
        with_suffix(among_requests(traffic), &[replay(0, 1), replay(1, 2), deliver_all()]),
        follow_the_primary,
    )
}

/// R10, R9: an honest primary's requests are executed even if a traitor votes for others, under any
/// ID.
pub fn requests_execute_despite_byzantine_votes(property: &mut PropertyRunner<Script>) -> Verdict {
    let name = prop_oneof![Just(Name::Own), (0..9_u8).prop_map(Name::Of)];
    let vote = (name, 1..4_u64, 1..9_u8, any::<bool>()).prop_map(|(name, seq, request_id, commits)| match commits {
        true => TraitorMessage::Commit(name, 0, seq, request_id),
        false => TraitorMessage::Prepare(name, 0, seq, request_id),
    });
    let traffic = prop_oneof![5 => vote.prop_map(|vote| lie(0, ALL, vote)), 1 => Just(deliver_all())];
    property.cases(96).forall(
        with_suffix(among_requests(traffic), &[deliver_all()]),
        follow_the_primary,
    )
}

/// Generates one to three requests in a group of four, each followed by steps from `traffic`.
fn among_requests(traffic: impl Strategy<Value = Step> + Clone) -> impl Strategy<Value = Vec<Step>> {
    let requests = (1..4_u8).prop_flat_map(move |count| vec(vec(traffic.clone(), 0..10), usize::from(count)));
    requests.prop_map(|batches| {
        let one = |(request_id, traffic): (u8, Vec<Step>)| [vec![propose(0, request_id)], traffic].concat();
        (1..).zip(batches).flat_map(one).collect()
    })
}
