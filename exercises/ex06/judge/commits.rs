//! Checks of committed offsets.

use ex06_protocol::{Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, shrink, with_suffix};
use proptest::prelude::*;

use crate::judge::generators::{after, polling, publishing};
use crate::judge::model::{Rule, obeys};
use crate::judge::progress::require_delivery;
use crate::judge::scenarios::{subscribe, two_topics};
use crate::judge::{ALICE, CASES, GROUP, GROUP_B, TOPIC, TOPIC_B};

/// Generates scripts in which Alice reads two partitions and commits. The step `other` comes often
/// in between.
fn commits_among(other: Step) -> impl Strategy<Value = Vec<Step>> {
    let steps = prop_oneof![
        6 => publishing(),
        3 => polling(),
        3 => (0..4_u8).prop_map(|nth| commit(ALICE, nth)),
        2 => Just(other),
    ];
    after(vec![create(TOPIC, 2), subscribe(ALICE, &[TOPIC])], steps, 24)
}

/// R9: `get_committed_offsets` returns the group's last commit in each partition.
pub fn get_committed_offsets_returns_the_last_commit(property: &mut PropertyRunner<Script>) -> Verdict {
    let commit_replaces_other_commits = two_topics(
        5,
        &[
            poll(ALICE, 10),
            poll(ALICE, 10),
            commit_offsets(ALICE, vec![(TOPIC, 1), (TOPIC_B, 1)]),
            commit_offsets(ALICE, vec![(TOPIC_B, 4)]),
            committed(GROUP),
            committed(GROUP_B),
        ],
    );

    let verdict = property
        .cases(CASES)
        .forall(commits_among(committed(GROUP)), obeys(&[Rule::Commit]))
        .and_then(|| property.every(shrink::never([commit_replaces_other_commits]), obeys(&[Rule::Commit])));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// R9: a consumer that joins reads on from the offset of `commit_offsets`, and skips no message.
pub fn joining_consumer_starts_at_the_committed_offset(property: &mut PropertyRunner<Script>) -> Verdict {
    let ending = [rejoin(ALICE), drain(GROUP)];
    let scripts = with_suffix(commits_among(rejoin(ALICE)), &ending);

    let verdict = property
        .cases(CASES)
        .forall(scripts, obeys(&[Rule::Delivery, Rule::Drain]));
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}
