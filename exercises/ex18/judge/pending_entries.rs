//! Checks of the pending entries of Redis Streams: `xack`, `xclaim` and `xinfo_group`.

use ex18_protocol::{Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, assuming, matches_reference, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};

use crate::judge::redis::count;
use crate::judge::scripts::*;
use crate::judge::stream_groups::{read_new_entries, reading_in_group, stream_with_group};

/// Generates entry numbers, some of which are past the end of the stream.
fn entries() -> impl Strategy<Value = Vec<u16>> {
    vec(0..10_u16, 1..5)
}

/// Generates an acknowledgement of some entries in [`GROUP`].
fn acknowledging() -> impl Strategy<Value = Step> {
    entries().prop_map(|entries| group_ack(STREAM, GROUP, entries))
}

/// R14: `xack` counts each entry that `xreadgroup` left pending once, and changes nothing else.
pub fn xack_counts_only_pending_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        1 => adding(1),
        2 => reading_in_group(),
        3 => acknowledging(),
    ];
    let histories = after(stream_with_group(), step, 14).prop_map(space_entries);
    let in_unknown_group = group_ack(STREAM, OTHER, vec![0]);
    let ending = [in_unknown_group, group_ack(STREAM, GROUP, vec![0, 1, 2])];

    // The entries stay in the stream, and stay pending in the other groups.
    let mut acknowledgement_goes_too_far = space_entries(vec![add(STREAM, 3), add(OTHER, 3)]);
    let groups = [(STREAM, GROUP), (STREAM, OTHER), (OTHER, GROUP)];
    for (stream, name) in groups {
        acknowledgement_goes_too_far.extend([group(stream, name, START), group_read(stream, name, 0, None)]);
    }
    acknowledgement_goes_too_far.extend(groups.map(|(stream, name)| group_ack(stream, name, vec![2, 1, 0])));
    acknowledgement_goes_too_far.push(read(STREAM, START, Some(2)));

    property
        .cases(96)
        .forall(
            with_suffix(histories, &ending),
            assuming::<Script>(creates_stream_first, matches_reference),
        )
        .and_then(|| property.every(shrink::never([acknowledgement_goes_too_far]), matches_reference))
}

/// R19: an entry is pending for its consumer and group from `xreadgroup` until `xack`, which counts
/// it once.
pub fn xpending_lists_unacknowledged_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut beginning = stream_with_group();
    beginning.push(group(STREAM, OTHER, START));

    let reading = (one_of_two(), one_of_three(), count())
        .prop_map(|(group, consumer, count)| group_read(STREAM, group, consumer, count));
    let step = prop_oneof![
        1 => adding(1),
        3 => reading,
        2 => (one_of_two(), entries()).prop_map(|(group, entries)| group_ack(STREAM, group, entries)),
        2 => one_of_two().prop_map(|group| pending(STREAM, group)),
    ];
    let ending = [pending(STREAM, GROUP), pending(STREAM, OTHER)];

    let mut similar_consumers_are_confused = vec![add(STREAM, PAST_U8), create_stream_group()];
    similar_consumers_are_confused.extend([1, 10].map(|consumer| group_read(STREAM, GROUP, consumer, Some(1))));
    similar_consumers_are_confused.extend([read_new_entries(), pending(STREAM, GROUP)]);

    property
        .cases(96)
        .forall(with_suffix(after(beginning, step, 14), &ending), matches_reference)
        .and_then(|| property.every(shrink::never([similar_consumers_are_confused]), matches_reference))
}

/// R19: `xclaim` transfers and returns the given entries that are pending, and changes nothing
/// else.
pub fn pending_entries_can_be_claimed(property: &mut PropertyRunner<Script>) -> Verdict {
    let claiming =
        (one_of_three(), entries()).prop_map(|(consumer, entries)| group_claim(STREAM, GROUP, consumer, entries));
    let step = prop_oneof![
        1 => adding(1),
        2 => reading_in_group(),
        1 => acknowledging(),
        3 => claiming,
        1 => Just(pending(STREAM, GROUP)),
    ];
    let histories = after(stream_with_group(), step, 14);

    property
        .cases(96)
        .forall(with_suffix(histories, &[pending(STREAM, GROUP)]), matches_reference)
        .and_then(|| property.every(shrink::never([claim_changes_too_much()]), matches_reference))
}

/// Returns a script that claims in an unknown group and stream, and then claims many entries. The
/// claim must change neither another group nor its own group's position.
fn claim_changes_too_much() -> Vec<Step> {
    const ENTRIES: u16 = 200;
    const CLAIMED: u16 = 150;
    const CLAIMANT: u16 = 1;

    vec![
        add(STREAM, ENTRIES),
        group_claim(STREAM, GROUP, CLAIMANT, vec![0]),
        group_claim(OTHER, GROUP, CLAIMANT, vec![]),
        create_stream_group(),
        group(STREAM, OTHER, START),
        read_new_entries(),
        group_read(STREAM, OTHER, 0, Some(2)),
        group_claim(STREAM, GROUP, CLAIMANT, (0..CLAIMED).collect()),
        pending(STREAM, GROUP),
        pending(STREAM, OTHER),
        delivered(STREAM, GROUP),
    ]
}

/// Returns whether `script` begins with an `xadd`. The statement leaves a group without a stream
/// open.
fn creates_stream_first(script: &[&Step]) -> bool {
    matches!(script.first(), Some(Step::add { .. }))
}
