//! Generates the histories of a log: appends by several leaders, failures and recoveries.
//!
//! A history says only who appends. [`observe`] adds the values and the queries.

use ex12_protocol::{EMPTY, RoleIndex, Step, ValueId, steps::*};
use proptest::{collection::vec, prelude::*};

use super::{acceptor_subsets, bare_majority, role_ids};

/// The way in which a script watches its appends.
#[derive(Clone, Copy)]
pub enum Observer {
    /// Reads only the result of each append.
    Results,
    /// Reads the log after each append.
    LogAfter,
    /// Reads the log before and after each append.
    LogAround,
    /// Reads the log after each append, and uses only two values, one of which is empty.
    LogOfEqualValues,
    /// Reads `prepares` after each append.
    Prepares,
}

/// Returns an append by `leader`, to which [`observe`] will give a value.
pub fn append_by(leader: u64) -> Step {
    append(leader, EMPTY)
}

/// Gives the appends of `history` the values 1, 2, 3 and so on, and adds the queries of `observer`.
pub fn observe(history: Vec<Step>, observer: Observer) -> Vec<Step> {
    let mut script = Vec::new();
    let mut value_id: ValueId = 0;
    for step in history {
        let Step::append { leader, .. } = step else {
            script.push(step);
            continue;
        };

        value_id += 1;
        match observer {
            Observer::Results => script.push(append(leader, value_id)),
            Observer::LogAfter => script.extend([append(leader, value_id), log()]),
            Observer::LogAround => script.extend([log(), append(leader, value_id), log()]),
            Observer::LogOfEqualValues => {
                // The sequence is 0, 1, 1, 0, 0, 1, 1 and so on.
                let repeated_value = value_id / 2 % 2;
                script.extend([append(leader, repeated_value), log()]);
            }
            Observer::Prepares => script.extend([append(leader, value_id), prepares()]),
        }
    }
    script
}

/// Applies [`observe`] to each of the listed `histories`.
pub fn observe_each(histories: Vec<Vec<Step>>, observer: Observer) -> Vec<Vec<Step>> {
    histories
        .into_iter()
        .map(|history| observe(history, observer))
        .collect()
}

/// Applies [`observe`] to each of the generated `histories`.
pub fn observed(histories: impl Strategy<Value = Vec<Step>>, observer: Observer) -> impl Strategy<Value = Vec<Step>> {
    histories.prop_map(move |history| observe(history, observer))
}

/// Returns a history that creates a log with `total` acceptors, and then takes `steps`.
pub fn on_new_log(total: usize, steps: Vec<Step>) -> Vec<Step> {
    [vec![new_log(total)], steps].concat()
}

/// Generates appends by three leaders, mixed with failures and recoveries, which may be needless.
pub fn random_faults() -> impl Strategy<Value = Vec<Step>> {
    (3..=5_usize).prop_flat_map(|total| {
        let step = prop_oneof![
            5 => role_ids().prop_map(append_by),
            3 => (0..total).prop_map(stop),
            3 => (0..total).prop_map(recover),
        ];
        vec(step, 4..28).prop_map(move |steps| on_new_log(total, steps))
    })
}

/// Generates appends by three leaders, before some of which every acceptor restarts.
pub fn restarts() -> impl Strategy<Value = Vec<Step>> {
    let turns = vec((role_ids(), any::<bool>()), 3..=10);

    (1..=5_usize, turns).prop_map(|(total, turns)| {
        let mut history = vec![new_log(total)];
        for (leader, is_after_restart) in turns {
            if is_after_restart {
                for acceptor in 0..total {
                    history.extend([stop(acceptor), recover(acceptor)]);
                }
            }
            history.push(append_by(leader));
        }
        history
    })
}

/// One append, and the acceptors that are up meanwhile.
#[derive(Debug, Clone)]
pub struct Turn {
    leader: u64,
    up: Vec<RoleIndex>,
}

impl Turn {
    pub fn new(leader: u64, up: &[RoleIndex]) -> Self {
        Self {
            leader,
            up: up.to_vec(),
        }
    }
}

/// Returns the history of `turns` on `total` acceptors, with the failures and recoveries that each
/// turn needs.
pub fn history_of(total: usize, turns: &[Turn]) -> Vec<Step> {
    let mut history = vec![new_log(total)];
    let mut up = Vec::from_iter(0..total);
    for turn in turns {
        let stopping = up.iter().copied().filter(|acceptor| !turn.up.contains(acceptor));
        history.extend(stopping.map(stop));

        let recovering = turn.up.iter().copied().filter(|acceptor| !up.contains(acceptor));
        history.extend(recovering.map(recover));

        history.push(append_by(turn.leader));
        up.clone_from(&turn.up);
    }
    history
}

/// Generates appends that each reach another set of acceptors: a minority, a bare majority or all.
pub fn shifting_majorities() -> impl Strategy<Value = Vec<Step>> {
    prop_oneof![2 => Just(3), 1 => 4..=5_usize].prop_flat_map(shifting_majorities_of)
}

/// Generates [`shifting_majorities`] of `total` acceptors. A leader usually has several turns.
fn shifting_majorities_of(total: usize) -> impl Strategy<Value = Vec<Step>> {
    let majority = bare_majority(total);
    let up = prop_oneof![
        3 => acceptor_subsets(total, 1..=majority - 1),
        5 => acceptor_subsets(total, majority..=majority),
        1 => acceptor_subsets(total, total..=total),
    ];
    let next_leader = proptest::option::weighted(0.6, role_ids());

    vec((next_leader, up), 4..=12).prop_map(move |changes| {
        let mut turns = Vec::new();
        let mut leader = 0;
        for (next_leader, up) in changes {
            leader = next_leader.unwrap_or(leader);
            turns.push(Turn { leader, up });
        }
        history_of(total, &turns)
    })
}

/// Returns histories in which a leader keeps a bare majority, and twice loses and regains it.
pub fn outages() -> Vec<Vec<Step>> {
    const LEADER: u64 = 1;

    let mut histories = Vec::new();
    for total in [3, 4] {
        let mut history = vec![new_log(total), append_by(LEADER)];
        history.extend((bare_majority(total)..total).map(stop));

        for _ in 0..2 {
            history.push(append_by(LEADER));
            history.extend([stop(0), stop(0), append_by(LEADER), append_by(LEADER)]);
            history.extend([recover(0), append_by(LEADER)]);
        }
        histories.push(history);
    }
    histories
}
