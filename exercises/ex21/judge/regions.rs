//! Several leaders: writes that stay where they are made, until the leaders replicate.

use ex21_protocol::{Rule, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::after;

fn writing(leaders: u8) -> impl Strategy<Value = Step> {
    (0..leaders, 0..2_u8).prop_map(|(l, key)| put_at(l, key))
}

/// What every leader holds once they have replicated.
fn agreed() -> [Step; 3] {
    [replicate(), views(0), views(1)]
}

/// R10: the leaders are those that were added, each in its region.
pub fn leaders_are_described(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![(0..5_u8).prop_map(join_region), Just(map())];
    let beginning = vec![regions(Rule::LastWrite, 1)];
    property.cases(16).forall(after(beginning, steps, 6), matches_reference)
}

/// R10: a write is there at once at its leader, and not at others before they replicate; who is no leader takes none.
pub fn a_write_stays_with_its_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![1 => writing(4), 1 => (0..2_u8).prop_map(views)];
    let beginning = vec![regions(Rule::LastWrite, 3)];
    property
        .cases(64)
        .forall(after(beginning, steps, 12), matches_reference)
}

/// R11, R12: after `replicate` all leaders hold the last write of every key, also one that has just joined.
pub fn leaders_agree_on_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        6 => writing(3),
        2 => Just(replicate()),
        1 => (3..5_u8).prop_map(join_region),
    ];
    let beginning = vec![regions(Rule::LastWrite, 3)];
    property
        .cases(96)
        .forall_then(after(beginning, steps, 12), &agreed(), matches_reference)
}

/// R11, R13: what several leaders wrote to a key is merged, once for each leader, and all hold the result.
pub fn conflicting_writes_are_merged(property: &mut PropertyRunner<Script>) -> Verdict {
    let beginning = vec![regions(Rule::Union, 3)];
    property
        .cases(64)
        .forall_then(after(beginning, writing(3), 8), &agreed(), matches_reference)
}

/// R11: a leader that writes what the others know already replaces it: there is nothing to merge.
pub fn a_later_write_is_no_conflict(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec(writing(3), 2..6).prop_map(|writes| {
        let rounds = writes.into_iter().flat_map(|write| [write, replicate()]);
        [vec![regions(Rule::Union, 3)], rounds.collect()].concat()
    });
    property.cases(48).forall_then(script, &agreed(), matches_reference)
}
