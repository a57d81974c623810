//! What traitors must not prevent: an honest primary gets its requests executed, by all honest replicas, once, in order.

use ex24_protocol::{Lie, Name, Script, Step, Traitors, steps::*};
use judge::{PropertyRunner, Verdict};
use proptest::{collection::vec, prelude::*};

use crate::judge::group::{ALL, follow_the_primary};

/// R10: `f` replicas are silent, and the others go on.
pub fn an_honest_primary_is_followed(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (1..3_u8, vec(any::<bool>(), 1..5)).prop_map(|(faults, pauses)| {
        let requests = (1..).zip(pauses).flat_map(|(word, pause)| {
            let pause = pause.then(settle);
            [propose(0, word)].into_iter().chain(pause)
        });
        [group(faults, Traitors::Last)].into_iter().chain(requests).collect()
    });
    property.cases(24).forall_then(script, &[settle()], follow_the_primary)
}

/// R8, R10: all execute what an honest primary proposes, also if a `Prepare` or a `Commit` comes before what it is about.
pub fn messages_may_come_in_any_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let talk = (0..3_u8, 0..3_u8).prop_map(|(from, to)| tell(from, to));
    property
        .cases(128)
        .forall_then(among_requests(talk), &[settle()], follow_the_primary)
}

/// R6, R10: all execute what an honest primary proposes, once, also if messages come more than once.
pub fn messages_may_come_again(property: &mut PropertyRunner<Script>) -> Verdict {
    let again = (0..3_u8, 0..3_u8).prop_map(|(from, to)| replay(from, to));
    let talk = prop_oneof![3 => again, 1 => Just(settle())];
    property.cases(64).forall_then(
        among_requests(talk),
        &[replay(0, 1), replay(1, 2), settle()],
        follow_the_primary,
    )
}

/// R9, R10: all execute what an honest primary proposes, also if a traitor speaks for other requests, in any name.
pub fn liars_do_not_stop_the_others(property: &mut PropertyRunner<Script>) -> Verdict {
    let name = prop_oneof![Just(Name::Own), (0..9_u8).prop_map(Name::Of)];
    let said = (name, 1..4_u64, 1..9_u8, any::<bool>()).prop_map(|(name, seq, word, commits)| match commits {
        true => Lie::Commit(name, 0, seq, word),
        false => Lie::Prepare(name, 0, seq, word),
    });
    let talk = prop_oneof![5 => said.prop_map(|said| lie(0, ALL, said)), 1 => Just(settle())];
    property
        .cases(96)
        .forall_then(among_requests(talk), &[settle()], follow_the_primary)
}

/// One to three requests of the primary of four replicas, with something else between them.
fn among_requests(talk: impl Strategy<Value = Step> + Clone) -> impl Strategy<Value = Vec<Step>> {
    let requests = (1..4_u8).prop_flat_map(move |count| vec(vec(talk.clone(), 0..10), usize::from(count)));
    requests.prop_map(|talks| {
        let one = |(word, talk): (u8, Vec<Step>)| [vec![propose(0, word)], talk].concat();
        (1..).zip(talks).flat_map(one).collect()
    })
}
