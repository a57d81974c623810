//! Hand-written histories of one node over several terms. Checks add their own observations.

use ex02_protocol::{AppendRequest, Entry, Step, steps::*};

use crate::judge::{COMMAND, HEARTBEAT, LONG_LOG, MAX_TIMEOUT, MIN_TIMEOUT, NODE};

/// A term after which the next few overflow a byte.
const ALMOST_A_BYTE: u64 = 253;

/// The parameters of a scenario in a cluster of five.
#[derive(Clone, Copy)]
pub struct Setup {
    id: u64,
    peers: [u64; 4],
    /// Added to every term.
    base: u64,
    /// The number of entries in a batch, at least 3.
    batch: u64,
    /// An index far beyond the end of the log, which a narrow integer type truncates to 0.
    far: u64,
}

/// Small IDs and terms, and short logs.
pub const SMALL: Setup = Setup {
    id: 1,
    peers: [2, 3, 4, 5],
    base: 0,
    batch: 3,
    far: 1 << 16,
};

/// Includes ID 0, IDs that are equal modulo 64 or 256, and long batches.
const USUAL: [Setup; 3] = [
    SMALL,
    Setup {
        id: 0,
        peers: [257, 1, 65, 10],
        ..SMALL
    },
    Setup {
        id: 7,
        peers: [0, 256, 64, 3],
        base: ALMOST_A_BYTE,
        batch: LONG_LOG as u64,
        ..SMALL
    },
];

/// Values that can overflow a seed computation or a `u32`, which should not count as a safety
/// violation.
pub const EXTREME: [Setup; 2] = [
    Setup {
        peers: [2, (1 << 32) + 2, (1 << 32) + 1, u64::MAX],
        base: (1 << 32) - 3,
        far: 1 << 32,
        ..SMALL
    },
    Setup { id: 1 << 40, ..SMALL },
];

/// Returns scripts without observations.
pub type Scenario = fn(Setup) -> Vec<Vec<Step>>;

/// Inserts `queries` after each step.
pub fn observe(script: Vec<Step>, queries: &[Step]) -> Vec<Step> {
    script
        .into_iter()
        .flat_map(|step| [step].into_iter().chain(queries.to_vec()))
        .collect()
}

/// Returns the scripts of `scenario` for the usual setups, with `queries` after each step.
pub fn observed(scenario: Scenario, queries: &[Step]) -> Vec<Vec<Step>> {
    USUAL
        .into_iter()
        .flat_map(scenario)
        .map(|script| observe(script, queries))
        .collect()
}

impl Setup {
    fn script(self, parts: &[&[Step]]) -> Vec<Step> {
        let cluster = [&self.peers[..2], &[self.id], &self.peers[2..]].concat();
        let mut script = vec![configure(NODE, self.id, cluster, MIN_TIMEOUT, MAX_TIMEOUT, HEARTBEAT)];
        script.extend((self.base > 0).then(|| self.ask(3, 0, (0, 0))));
        [script, parts.concat()].concat()
    }

    fn position(self, (index, term): (u64, u64)) -> (u64, u64) {
        (index, if index == 0 { 0 } else { self.base + term })
    }

    fn ask(self, peer: usize, term: u64, last: (u64, u64)) -> Step {
        let (index, last_term) = self.position(last);
        request_vote(NODE, self.peers[peer], self.base + term, index, last_term)
    }

    fn vote(self, peer: usize, term: u64, granted: bool) -> Step {
        voted(NODE, self.peers[peer], self.base + term, granted)
    }

    fn win(self, term: u64) -> [Step; 3] {
        [
            election_timeout(NODE),
            self.vote(2, term, true),
            self.vote(3, term, true),
        ]
    }

    fn ack(self, peer: usize) -> Step {
        acknowledged(NODE, self.peers[peer])
    }

    fn respond(self, peer: usize, term: u64, success: bool) -> Step {
        appended(NODE, self.peers[peer], self.base + term, success)
    }

    /// Returns a request with `count` entries of the leader's term. All commands are equal.
    fn append(self, peer: usize, term: u64, prev: (u64, u64), count: u64, commit: u64) -> Step {
        let term = self.base + term;
        let entries = (prev.0 + 1..=prev.0 + count)
            .map(|index| Entry {
                index,
                term,
                value: COMMAND,
            })
            .collect();
        deliver(
            NODE,
            AppendRequest {
                term,
                leader: self.peers[peer],
                prev: self.position(prev),
                entries,
                commit,
            },
        )
    }
}

/// Rival candidates ask a node that has voted, is a candidate, leads, or has lost.
pub fn rivals(s: Setup) -> Vec<Vec<Step>> {
    let ask = |peer, term| s.ask(peer, term, (0, 0));
    vec![
        s.script(&[&[
            ask(0, 2),
            ask(1, 2),
            ask(1, 2),
            ask(2, 2),
            ask(0, 1),
            s.vote(3, 2, false),
            ask(1, 2),
            ask(0, 2),
            ask(1, 3),
            ask(0, 3),
        ]]),
        s.script(&[
            &s.win(1),
            &[
                ask(0, 1),
                ask(0, 2),
                election_timeout(NODE),
                ask(0, 3),
                s.vote(1, 4, false),
                ask(1, 3),
                ask(1, 4),
            ],
        ]),
        s.script(&[
            &[election_timeout(NODE)],
            &[0, 1, 2].map(|peer| s.vote(peer, 1, false)),
            &[ask(3, 1)],
        ]),
    ]
}

/// A rival asks after the node has voted and then heard from the leader.
pub fn late_rivals(s: Setup) -> Vec<Vec<Step>> {
    let events = [
        s.append(0, 2, (0, 0), 0, 0),
        s.append(0, 2, (1, 1), 0, 0),
        s.append(3, 1, (0, 0), 0, 0),
        s.respond(0, 2, false),
    ];
    events
        .into_iter()
        .flat_map(|event| {
            [election_timeout(NODE), s.ask(0, 2, (1, 1))]
                .map(|vote| s.script(&[&[election_timeout(NODE), vote, event.clone(), s.ask(1, 2, (1, 1))]]))
        })
        .collect()
}

/// Candidates ask before and after a conflict shortens the log.
pub fn log_comparisons(s: Setup) -> Vec<Vec<Step>> {
    vec![s.script(&[&[
        s.append(0, 1, (0, 0), s.batch, 1),
        s.ask(1, 2, (s.batch - 1, 1)),
        s.ask(2, 2, (0, 0)),
        s.append(1, 3, (1, 1), 1, 1),
        s.ask(0, 4, (s.far, 1)),
        s.ask(2, 4, (2, 3)),
        s.ask(2, 5, (1, 1)),
        s.ask(3, 5, (s.far, 3)),
    ]])]
}

/// Repeated candidacies with duplicated, stale and late votes.
pub fn candidacies(s: Setup) -> Vec<Vec<Step>> {
    let yes = |peer, term| s.vote(peer, term, true);
    vec![
        s.script(&[
            &[
                election_timeout(NODE),
                yes(0, 1),
                yes(0, 1),
                election_timeout(NODE),
                yes(1, 2),
                yes(2, 1),
                election_timeout(NODE),
                yes(0, 3),
                yes(1, 3),
                yes(2, 3),
                s.vote(3, 3, false),
                s.ask(3, 4, (0, 0)),
                yes(0, 3),
            ],
            &s.win(5),
        ]),
        s.script(&[
            &[
                election_timeout(NODE),
                s.vote(0, 1, false),
                s.vote(1, 1, false),
                election_timeout(NODE),
            ],
            &[(2, 1), (3, 1), (0, 2), (0, 2), (1, 2), (0, 2)].map(|(peer, term)| s.vote(peer, term, false)),
            &[yes(2, 2), yes(3, 2)],
        ]),
    ]
}

/// Returns the election of node 1 in a cluster of `size`, one vote at a time.
pub fn election_among(size: u64) -> Vec<Step> {
    let votes = (2..=size).rev().map(|from| voted(NODE, from, 1, true));
    [
        configure(NODE, 1, (1..=size).collect(), MIN_TIMEOUT, MAX_TIMEOUT, HEARTBEAT),
        election_timeout(NODE),
    ]
    .into_iter()
    .chain(votes)
    .collect()
}

/// A leader is deposed by each kind of replication message.
pub fn depositions(s: Setup) -> Vec<Vec<Step>> {
    let much_later = 5000;
    let messages = [
        s.respond(0, 2, false),
        s.respond(0, 2, true),
        s.append(0, 2, (0, 0), 0, 0),
        s.append(0, 2, (4, 2), 0, 0),
        s.append(0, much_later, (0, 0), 0, 0),
    ];
    messages
        .map(|message| s.script(&[&s.win(1), &[message, election_timeout(NODE)]]))
        .to_vec()
}

/// A follower receives conflicts with equal commands, mismatches, and delayed requests.
pub fn following(s: Setup) -> Vec<Vec<Step>> {
    let last = s.batch + 1;
    vec![s.script(&[&[
        s.append(0, 1, (0, 0), last + 1, 0),
        s.append(0, 1, (0, 0), 1, 0),
        s.append(1, 3, (2, 3), 1, last),
        s.append(1, 3, (1, 1), 0, last),
        s.append(1, 3, (1, 1), s.batch, 1),
        s.append(0, 1, (1, 1), 1, 0),
        s.append(1, 3, (last, 3), 0, last),
        s.append(1, 3, (1, 1), 1, last + 1),
        s.append(1, 3, (s.far + 2, 3), 0, last),
        s.append(1, 3, (last, 3), 2, s.far),
    ]])]
}

/// Returns a follower that receives and commits `count` entries at once, and then one more.
pub fn catching_up(count: u64) -> Vec<Step> {
    SMALL.script(&[&[
        SMALL.append(0, 1, (0, 0), count, count),
        SMALL.append(0, 1, (count, 1), 1, count + 1),
    ]])
}

/// A leader inherits entries, which a majority holds before it adds its own.
pub fn inheriting(s: Setup) -> Vec<Vec<Step>> {
    vec![s.script(&[
        &[s.append(0, 1, (0, 0), s.batch, 1)],
        &s.win(2),
        &[s.ack(0), s.ack(1), submit(NODE, COMMAND), s.ack(2), s.ack(3), s.ack(0)],
    ])]
}

/// A leader's followers hold different prefixes. It is deposed, loses entries and leads again.
pub fn leading_twice(s: Setup) -> Vec<Vec<Step>> {
    vec![s.script(&[
        &s.win(1),
        &[
            submit(NODE, COMMAND),
            s.ack(0),
            s.ack(0),
            s.vote(1, 1, true),
            submit(NODE, COMMAND),
            submit(NODE, COMMAND),
            submit(NODE, 0),
            s.ack(1),
        ],
        &[s.append(0, 2, (1, 1), 1, 2), submit(NODE, 9), s.ack(2)],
        &s.win(3),
        &[
            submit(NODE, COMMAND),
            s.ack(2),
            s.respond(3, 1, true),
            s.respond(1, 3, false),
            s.ack(3),
            s.ask(0, 4, (2, 2)),
            submit(NODE, 9),
            election_timeout(NODE),
        ],
    ])]
}

/// A follower rejects requests repeatedly, also by a delayed response after a success.
pub fn rejections(s: Setup) -> Vec<Vec<Step>> {
    let length = s.batch.min(20);
    let reject = [s.respond(0, 2, false), heartbeat_timeout(NODE)];
    vec![s.script(&[
        &[s.append(1, 1, (0, 0), length, length)],
        &s.win(2),
        &vec![reject.clone(); length as usize + 1].concat(),
        &[s.ack(0), heartbeat_timeout(NODE)],
        &reject,
    ])]
}
