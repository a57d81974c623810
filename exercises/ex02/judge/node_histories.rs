//! Scripts that take one node through every role, and inspect it after each call.

use ex02_protocol::{AppendRequest, Call, Size, Slot, Step, TERMS, steps::*};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::scenarios::{self, Scenario};
use crate::judge::{COMMAND, NODE, appending, slot};

/// The number of terms from one round to the next. It is more than [`TERMS`].
const ROUND: u64 = 10;

/// Generates a node that follows several leaders, and then lives through up to three rounds.
pub fn lifetime() -> impl Strategy<Value = Vec<Step>> {
    let size = select(vec![Size::Three, Size::Four, Size::Five, Size::Seven]);
    (slot(), size, 0..=3_u64).prop_flat_map(|(n, size, rounds)| {
        let rounds: Vec<_> = (1..=rounds).map(|number| round(n, size, ROUND * number)).collect();
        (vec(appending(n, 9), 0..10), rounds)
            .prop_map(move |(appends, rounds)| inspected([vec![start(n, size)], appends, rounds.concat()].concat()))
    })
}

/// Generates a round. A message brings the node to term `base`, where rivals ask for its vote. It
/// loses the election of the next term, usually wins the one after, and replicates commands.
fn round(n: Slot, size: Size, base: u64) -> impl Strategy<Value = Vec<Step>> {
    let (lost, current) = (base + 1, base + 2);
    let previous = current - ROUND;
    let nodes = u64::from(size.nodes());
    let log_end = prop_oneof![1 => Just((0, 0)), 5 => (1..12_u64, 1..=TERMS), 3 => (1..20_u64, Just(previous))];
    (vec(log_end, 8), 0..5_u64, prop::bool::weighted(0.8)).prop_flat_map(move |(log_ends, salt, wins)| {
        let peer = || 2..=nodes;
        // A peer keeps its log during a round, and gives one answer in a term.
        let vote = move |from: u64, term: u64| voted(n, from, term, !(from + term + salt).is_multiple_of(5));
        let rival = |terms: Vec<u64>| {
            let log_ends = log_ends.clone();
            (peer(), select(terms)).prop_map(move |(from, term)| {
                let (last_index, last_term) = log_ends[from as usize];
                request_vote(n, from, term, last_index, last_term)
            })
        };
        let heartbeat = move |prev| {
            deliver(
                n,
                AppendRequest {
                    term: base,
                    leader: 2,
                    prev,
                    entries: Vec::new(),
                    commit: 0,
                },
            )
        };
        let opening = prop_oneof![
            2 => rival(vec![base]),
            1 => peer().prop_map(move |from| voted(n, from, base, false)),
            1 => peer().prop_map(move |from| appended(n, from, base, false)),
            1 => select(vec![(0, 0), (99, base)]).prop_map(heartbeat),
        ];
        let following =
            prop_oneof![4 => rival(vec![base, base, base - 1]), 1 => Just(heartbeat((0, 0))), 1 => Just(submit(n, 1))];
        let late_vote =
            || (peer(), select(vec![lost, current, current])).prop_map(move |(from, term)| vote(from, term));
        let standing = prop_oneof![
            6 => late_vote(),
            2 => rival(vec![lost, current]),
            1 => select(vec![heartbeat_timeout(n), submit(n, 1)]),
        ];
        let leading = prop_oneof![
            5 => (1..3_u32).prop_map(move |value| submit(n, value)),
            7 => peer().prop_map(move |from| acknowledged(n, from)),
            2 => peer().prop_map(move |from| appended(n, from, current, false)),
            2 => (peer(), any::<bool>()).prop_map(move |(from, success)| appended(n, from, previous, success)),
            1 => late_vote(),
            1 => rival(vec![current]),
            1 => appending(n, 9),
        ];
        let too_few: Vec<Step> = (2..=nodes / 2).map(|from| vote(from, lost)).collect();
        let all: Vec<Step> = peer().filter(|_| wins).map(|from| vote(from, current)).collect();
        (opening, vec(following, 0..4), vec(standing, 0..7), vec(leading, 0..14)).prop_map(
            move |(opening, following, standing, leading)| {
                let timeout = || vec![election_timeout(n)];
                [
                    vec![opening],
                    following,
                    timeout(),
                    too_few.clone(),
                    timeout(),
                    standing,
                    all.clone(),
                    leading,
                ]
                .concat()
            },
        )
    })
}

/// Returns the inspected scripts of hand-written scenarios.
pub fn fixed(chosen: &[Scenario]) -> Vec<Vec<Step>> {
    chosen
        .iter()
        .flat_map(|scenario| scenarios::observed(*scenario, &[]))
        .map(inspected)
        .collect()
}

/// Returns elections in which votes arrive one by one, up to large clusters.
pub fn elections() -> Vec<Vec<Step>> {
    [2, 6, 70, 300]
        .map(|size| inspected(scenarios::election_among(size)))
        .into()
}

/// Returns a leader of `size` nodes that takes `count` commands at once and then one more. Its
/// followers acknowledge in turn.
pub fn backlog(size: u64, count: u32) -> Vec<Step> {
    let acknowledgements: Vec<Step> = (2..=size).map(|from| acknowledged(NODE, from)).collect();
    let parts = [
        scenarios::election_among(size),
        vec![inspect(NODE, Call::Propose { value: COMMAND, count })],
        acknowledgements.clone(),
        vec![submit(NODE, COMMAND + 1)],
        acknowledgements,
    ];
    inspected(parts.concat())
}

/// Returns backlogs in clusters of even size, and one that a byte cannot count.
pub fn backlogs() -> Vec<Vec<Step>> {
    vec![backlog(2, 1), backlog(6, 2), backlog(3, 300)]
}

/// Replaces each call of a script by an `inspect` step.
pub fn inspected(script: Vec<Step>) -> Vec<Step> {
    let mut steps = Vec::new();
    for step in script {
        let last = match step {
            Step::election_timeout { n } => inspect(n, Call::ElectionTimeout),
            Step::heartbeat_timeout { n } => inspect(n, Call::HeartbeatTimeout),
            Step::request_vote {
                n,
                from,
                term,
                last_index,
                last_term,
            } => inspect(
                n,
                Call::RequestVote {
                    from,
                    term,
                    last_index,
                    last_term,
                },
            ),
            Step::voted { n, from, term, granted } => inspect(n, Call::VoteResponse { from, term, granted }),
            Step::append {
                n,
                term,
                prev,
                count,
                commit,
            } => inspect(
                n,
                Call::Append {
                    term,
                    prev,
                    count,
                    commit,
                },
            ),
            Step::deliver { n, request } => inspect(n, Call::Deliver(request)),
            Step::appended { n, from, term, success } => inspect(n, Call::AppendResponse { from, term, success }),
            Step::submit { n, value } => inspect(n, Call::Propose { value, count: 1 }),
            Step::acknowledged { n, from } => {
                steps.push(inspect(n, Call::HeartbeatTimeout));
                inspect(n, Call::Acknowledge { from })
            }
            other => other,
        };
        steps.push(last);
    }
    steps
}
