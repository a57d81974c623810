//! Groups of participants and sequences of transactions, for both commit protocols.

use ex25_protocol::Behavior::{self, *};
use ex25_protocol::{Scenario, TIMEOUT};

/// A participant that votes to commit well within the usual timeout.
pub const SLOW: Behavior = YesAfterMs(TIMEOUT / 2);
/// Other timeouts, in milliseconds.
const VERY_SHORT: u64 = 20;
const OVER_A_SECOND: u64 = 1500;
const OVER_A_MINUTE: u64 = 70_000;

/// More participants than a mask of 64 bits holds, and more transactions than a byte counts.
pub const PAST_64_BITS: usize = 65;
const PAST_A_BYTE: usize = 260;

/// Behaviours that are combined exhaustively.
pub const COMMON: [Behavior; 5] = [Yes, No, Silent, DropsReply, YesNeverAcks];
/// Behaviours that prevent a commit.
pub const REFUSING: [Behavior; 7] = [
    No,
    Silent,
    DropsReply,
    Gone,
    VotesTimeout,
    NoAfterMs(TIMEOUT / 2),
    YesAfterMs(3 * TIMEOUT),
];

/// Returns all lists of one to `most` items, shortest first.
pub fn groups<T: Copy>(items: &[T], most: usize) -> Vec<Vec<T>> {
    let (mut all, mut last) = (Vec::new(), vec![Vec::new()]);
    for _ in 0..most {
        last = last
            .iter()
            .flat_map(|group: &Vec<T>| items.iter().map(|item| [group.as_slice(), &[*item]].concat()))
            .collect();
        all.extend(last.iter().cloned());
    }
    all
}

/// Returns large groups in which only the last item differs.
pub fn large_groups<T: Copy>(most: T, last: T) -> Vec<Vec<T>> {
    [4, 16, 64, 256]
        .map(|size| [vec![most; size], vec![last]].concat())
        .into()
}

pub fn scenario(timeout: u64, transactions: Vec<Vec<Behavior>>) -> Scenario {
    Scenario {
        timeout,
        transactions,
        same_name: false,
    }
}

/// Returns a scenario of one transaction for each group.
pub fn singles(groups: Vec<Vec<Behavior>>) -> Vec<Scenario> {
    groups.into_iter().map(|group| scenario(TIMEOUT, vec![group])).collect()
}

/// Returns small groups of all kinds, and large ones with a single refusal.
pub fn mixed() -> Vec<Scenario> {
    let all = [&REFUSING[..], &[Yes, SLOW, YesThenGone]].concat();
    singles([groups(&all, 2), groups(&COMMON, 3), large_groups(Yes, No)].concat())
}

/// Returns groups in which all vote to commit.
pub fn unanimous() -> Vec<Scenario> {
    singles(
        [
            groups(&[Yes, YesNeverAcks, YesThenGone, SLOW], 3),
            large_groups(Yes, Yes),
        ]
        .concat(),
    )
}

/// Returns scenarios in which a coordinator is reused after each kind of outcome.
pub fn sequences() -> Vec<Scenario> {
    let mut all = Vec::new();
    for first in [
        Yes,
        No,
        Silent,
        DropsReply,
        VotesTimeout,
        YesNeverAcks,
        YesAfterMs(TIMEOUT * 3 / 2),
    ] {
        all.extend([SLOW, No, Silent].map(|second| vec![first, second]));
        all.push([vec![first; 6], vec![SLOW, No, Yes]].concat());
    }
    all.extend([
        vec![YesThenGone, Gone, Gone],
        vec![Gone, Gone],
        [Yes, Yes, No].repeat(6),
        vec![Yes; PAST_A_BYTE],
    ]);
    all.into_iter()
        .map(|turns| scenario(TIMEOUT, turns.into_iter().map(|turn| vec![Yes, turn]).collect()))
        .collect()
}

/// Returns votes and acknowledgements close to short and long timeouts.
pub fn boundaries() -> Vec<Scenario> {
    let around = |timeout: u64| {
        let (early, late) = (timeout - 5, timeout + 5);
        [
            vec![YesAfterMs(early)],
            vec![YesAfterMs(late)],
            vec![YesAfterMs(early), YesAfterMs(late)],
            vec![YesAfterMs(early), YesAcksAfterMs(early)],
            vec![YesAcksAfterMs(early), YesNeverAcks],
        ]
        .map(|group| scenario(timeout, vec![group]))
    };
    let zero = scenario(0, vec![vec![YesAfterMs(50)]]);
    // A much longer timeout would be too costly for a coordinator that retries at a fixed interval.
    [TIMEOUT, VERY_SHORT, OVER_A_SECOND, OVER_A_MINUTE]
        .into_iter()
        .flat_map(around)
        .chain([zero])
        .collect()
}

/// Returns groups that keep a coordinator waiting.
pub fn unresponsive() -> Vec<Scenario> {
    let groups = [
        groups(&[Silent, YesNeverAcks, SLOW], 3),
        vec![vec![Silent; PAST_64_BITS], vec![YesNeverAcks; PAST_64_BITS]],
    ];
    let repeated = scenario(TIMEOUT, vec![vec![Silent]; 3]);
    [singles(groups.concat()), boundaries(), vec![repeated]].concat()
}

/// Returns groups that commit only if all are asked before any vote is awaited.
pub fn interdependent() -> Vec<Scenario> {
    let large = large_groups(Yes, YesOnceAllAsked)
        .into_iter()
        .map(|group| group.into_iter().rev().collect());
    singles(
        groups(&[YesOnceAllAsked, SLOW, Yes], 3)
            .into_iter()
            .chain(large)
            .collect(),
    )
}

/// Returns each cause of an abort: alone, combined, close to the timeout and after other causes.
pub fn causes() -> Vec<Scenario> {
    let turns = [No, Silent, DropsReply, No].map(|turn| vec![turn]);
    [mixed(), boundaries(), vec![scenario(TIMEOUT, turns.into())]].concat()
}
