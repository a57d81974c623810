//! Checks of acknowledgements and rejections.

use ex06_protocol::{Script, Semantics, Step, steps::*};
use judge::{PropertyRunner, Verdict, with_suffix};
use proptest::prelude::*;

use crate::judge::generators::{after, polling};
use crate::judge::model::{Rule, obeys};
use crate::judge::moves::{nth_held, reject_in_two_topics};
use crate::judge::progress::{require_delivery, require_rejection};
use crate::judge::scenarios::{configured, empty_topic, published, subscribe, two_topics};
use crate::judge::{ALICE, CASES, GROUP, TOPIC};

/// Generates an acknowledgement of one of the first four messages that Alice holds.
fn acknowledging() -> impl Strategy<Value = Step> {
    (0..4_u8).prop_map(|nth| acknowledge_up_to(ALICE, nth))
}

/// R8: `acknowledge` covers a message and the earlier ones; after `leave_group`, only the others
/// come again.
pub fn acknowledged_messages_are_not_redelivered(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        4 => Just(publish(TOPIC, None)),
        3 => polling(),
        3 => acknowledging(),
        1 => Just(leave(ALICE)),
        2 => Just(subscribe(ALICE, &[TOPIC])),
    ];

    let verdict = property.cases(CASES).forall(
        with_suffix(after(empty_topic(), steps, 24), &[drain(GROUP)]),
        obeys(&[Rule::Delivery, Rule::Drain, Rule::NoDuplicate]),
    );
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}

/// R8: `poll` delivers each message in order, and after `nack` delivers it again before later
/// messages.
pub fn nacked_message_is_redelivered_before_later_ones(property: &mut PropertyRunner<Script>) -> Verdict {
    // The step `nack` needs a consumer that holds exactly one message.
    let poll_sizes = prop_oneof![2 => Just(1), 1 => 2..4_usize];
    let steps = prop_oneof![
        3 => Just(publish(TOPIC, None)),
        3 => poll_sizes.prop_map(|max| poll(ALICE, max)),
        2 => Just(nack(ALICE)),
        1 => nth_held().prop_map(|nth| nack_nth(ALICE, nth)),
        1 => acknowledging(),
    ];
    let ending = [drain(GROUP)];
    let scripts = with_suffix(after(empty_topic(), steps, 24), &ending);

    let only_one_partition_is_rejected = two_topics(0, &reject_in_two_topics(ALICE));
    let rejected_message_still_counts = configured(
        limit_unacked(1),
        published(2, &[poll(ALICE, 1), nack(ALICE), drain(GROUP)]),
    );
    let fixed = [only_one_partition_is_rejected, rejected_message_still_counts];

    let redelivers = obeys(&[Rule::Delivery, Rule::Drain, Rule::NoDuplicate, Rule::Rejection]);
    let verdict = property
        .cases(CASES)
        .forall(scripts, &redelivers)
        .and_then(|| property.every(fixed, &redelivers));
    let verdict = require_rejection(property, verdict);
    require_delivery(property, Semantics::AtLeastOnce, verdict)
}
