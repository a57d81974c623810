//! Checks of the statistics.

use ex06_protocol::{Client, Response, Script, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{prelude::*, sample::select};
use runner::Protocol;

use crate::judge::generators::{after, any_consumer, one_of_three_topics, publishing_to};
use crate::judge::scenarios::subscribe;
use crate::judge::topics::creating;
use crate::judge::{Case, FEW_CASES, GROUP, GROUP_C, TOPIC};

/// R13: `stats` counts the topics, the partitions and the published messages.
pub fn stats_count_topics_partitions_and_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let queries = vec![
        total_messages(),
        total_topics(),
        total_partitions(),
        messages_per_topic(),
    ];
    let steps = prop_oneof![
        2 => creating(),
        4 => publishing_to(one_of_three_topics()),
        3 => select(queries),
    ];

    property.cases(FEW_CASES).forall(
        after(vec![create(TOPIC, 2)], steps, 20),
        matches_reference_except_receipts,
    )
}

/// Requires the responses of the reference. Of a `publish`, only its success is compared, because
/// the broker chooses the partition.
pub fn matches_reference_except_receipts(case: &Case<'_>) -> Result<(), Violation> {
    for (at, _, actual) in case.steps() {
        let expected = &case.expected()[at];
        let is_match = match (actual, expected) {
            (Response::publish(actual), Response::publish(expected)) => actual.is_ok() == expected.is_ok(),
            _ => actual == expected,
        };

        if !is_match {
            return Err(Violation::new(at, Script::show(expected), Script::show(actual)));
        }
    }
    Ok(())
}

/// R13: `stats` counts consumer groups, not their members.
pub fn stats_count_consumer_groups(property: &mut PropertyRunner<Script>) -> Verdict {
    let clients = (GROUP..=GROUP_C, any_consumer()).prop_map(|(group, namesake)| Client { group, ..namesake });
    let steps = prop_oneof![2 => clients.prop_map(|client| subscribe(client, &[TOPIC])), 1 => Just(total_groups())];

    property
        .cases(FEW_CASES)
        .forall(after(vec![create(TOPIC, 2)], steps, 12), matches_reference)
}
