//! Groups of participants and sequences of transactions, for both commit protocols.

use ex25_protocol::Behavior::{self, *};
use ex25_protocol::{Scenario, TIMEOUT};
use proptest::{bool::weighted, collection::vec, prelude::*};

use crate::judge::behaviors::{COMMON, REFUSING, SLOW, any_behavior, reachable_behavior};
use crate::judge::lists::{lists_up_to, long_lists};

/// More participants than a mask of 64 bits holds.
pub const PAST_64_BITS: usize = 65;
/// The most participants in a generated group.
pub const MAX_PARTICIPANTS: usize = 6;

/// Returns a scenario whose participants have different names.
pub fn scenario(timeout: u64, transactions: Vec<Vec<Behavior>>) -> Scenario {
    Scenario {
        timeout,
        transactions,
        same_name: false,
    }
}

/// Returns, for each group of participants, a scenario of one transaction with the usual timeout.
pub fn single_transactions(groups: Vec<Vec<Behavior>>) -> Vec<Scenario> {
    groups.into_iter().map(|group| scenario(TIMEOUT, vec![group])).collect()
}

/// Returns one transaction of two participants for each of the `behaviors`. The first participant
/// always agrees, and the second has that behaviour.
pub fn beside_one_who_agrees(behaviors: &[Behavior]) -> Vec<Vec<Behavior>> {
    behaviors.iter().map(|behavior| vec![Yes, *behavior]).collect()
}

/// Generates up to four successive transactions of one group, whose participants stay reachable.
pub fn successive_transactions() -> impl Strategy<Value = Vec<Vec<Behavior>>> {
    (1..=MAX_PARTICIPANTS).prop_flat_map(|group_size| {
        let transaction = vec(reachable_behavior(), group_size);
        vec(transaction, 1..=4)
    })
}

/// Generates a scenario with the usual timeout.
///
/// Participants drop their receivers only in scenarios of one transaction. In a longer scenario, a
/// participant could be gone before a background task has sent an earlier decision.
pub fn any_scenario() -> impl Strategy<Value = Scenario> {
    let one_transaction = vec(any_behavior(), 1..=MAX_PARTICIPANTS).prop_map(|group| vec![group]);
    let transactions = prop_oneof![1 => one_transaction, 3 => successive_transactions()];

    (transactions, weighted(0.25)).prop_map(|(transactions, same_name)| Scenario {
        timeout: TIMEOUT,
        transactions,
        same_name,
    })
}

/// Returns small groups of all kinds, and large groups with a single refusal.
pub fn mixed_votes() -> Vec<Scenario> {
    let every_kind = [&REFUSING[..], &[Yes, SLOW, YesThenGone]].concat();

    let mut groups = lists_up_to(&every_kind, 2);
    groups.extend(lists_up_to(&COMMON, 3));
    groups.extend(long_lists(Yes, No));
    single_transactions(groups)
}

/// Returns groups in which all vote to commit.
pub fn unanimous_votes() -> Vec<Scenario> {
    let mut groups = lists_up_to(&[Yes, YesNeverAcks, YesThenGone, SLOW], 3);
    groups.extend(long_lists(Yes, Yes));
    single_transactions(groups)
}

/// Returns scenarios in which a coordinator is used again after each kind of outcome.
pub fn reused_coordinators() -> Vec<Scenario> {
    const REPEATS: usize = 6;
    const PAST_A_BYTE: usize = 260;
    const VOTES_DURING_THE_NEXT_TRANSACTION: Behavior = YesAfterMs(TIMEOUT * 3 / 2);

    // Each sequence has the second participant's behaviour in each transaction.
    let mut sequences = Vec::new();
    for first in [
        Yes,
        No,
        Silent,
        DropsReply,
        VotesTimeout,
        YesNeverAcks,
        VOTES_DURING_THE_NEXT_TRANSACTION,
    ] {
        for second in [SLOW, No, Silent] {
            sequences.push(vec![first, second]);
        }
        let outcomes_accumulate = [vec![first; REPEATS], vec![SLOW, No, Yes]].concat();
        sequences.push(outcomes_accumulate);
    }

    let forgets_a_failed_voter = vec![YesThenGone, Gone, Gone];
    let forgets_a_missing_participant = vec![Gone, Gone];
    let confuses_similar_ids = [Yes, Yes, No].repeat(REPEATS);
    let counter_wraps = vec![Yes; PAST_A_BYTE];
    sequences.extend([
        forgets_a_failed_voter,
        forgets_a_missing_participant,
        confuses_similar_ids,
        counter_wraps,
    ]);

    let to_scenario = |sequence: &Vec<Behavior>| scenario(TIMEOUT, beside_one_who_agrees(sequence));
    sequences.iter().map(to_scenario).collect()
}

/// Returns votes and acknowledgements close to short and long timeouts, and a timeout of zero.
pub fn replies_near_the_timeout() -> Vec<Scenario> {
    const MARGIN_MS: u64 = 5;
    const VERY_SHORT_MS: u64 = 20;
    const OVER_A_SECOND_MS: u64 = 1500;
    /// A much longer timeout would be too costly for a coordinator that retries at a fixed
    /// interval.
    const OVER_A_MINUTE_MS: u64 = 70_000;

    let mut scenarios = Vec::new();
    for timeout in [TIMEOUT, VERY_SHORT_MS, OVER_A_SECOND_MS, OVER_A_MINUTE_MS] {
        let early = timeout - MARGIN_MS;
        let late = timeout + MARGIN_MS;
        let groups = [
            vec![YesAfterMs(early)],
            vec![YesAfterMs(late)],
            vec![YesAfterMs(early), YesAfterMs(late)],
            vec![YesAfterMs(early), YesAcksAfterMs(early)],
            vec![YesAcksAfterMs(early), YesNeverAcks],
        ];
        scenarios.extend(groups.map(|group| scenario(timeout, vec![group])));
    }

    let zero_timeout_counts_no_votes = scenario(0, vec![vec![YesAfterMs(50)]]);
    scenarios.push(zero_timeout_counts_no_votes);
    scenarios
}

/// Returns groups that keep a coordinator waiting.
pub fn unresponsive_groups() -> Vec<Scenario> {
    let mut groups = lists_up_to(&[Silent, YesNeverAcks, SLOW], 3);
    groups.extend([vec![Silent; PAST_64_BITS], vec![YesNeverAcks; PAST_64_BITS]]);
    let timeout_grows_with_each_transaction = scenario(TIMEOUT, vec![vec![Silent]; 3]);

    let mut scenarios = single_transactions(groups);
    scenarios.extend(replies_near_the_timeout());
    scenarios.push(timeout_grows_with_each_transaction);
    scenarios
}

/// Returns groups that commit only if all are asked before any vote is awaited.
pub fn interdependent_votes() -> Vec<Scenario> {
    let mut groups = lists_up_to(&[YesOnceAllAsked, SLOW, Yes], 3);
    for mut group in long_lists(Yes, YesOnceAllAsked) {
        // The participant that waits for the others comes first.
        group.reverse();
        groups.push(group);
    }
    single_transactions(groups)
}

/// Returns each cause of an abort: alone, combined, close to the timeout and after other causes.
pub fn causes_of_aborts() -> Vec<Scenario> {
    let transactions = vec![vec![No], vec![Silent], vec![DropsReply], vec![No]];
    let reports_an_earlier_cause = scenario(TIMEOUT, transactions);

    [
        mixed_votes(),
        replies_near_the_timeout(),
        vec![reports_an_earlier_cause],
    ]
    .concat()
}
