//! Fixed failovers, each named after the mistake that it catches.

use ex21_protocol::{Mode, Slot, Step};

use crate::judge::scripts::*;

/// The two followers of a cluster, with the lags [`FAST`] and [`SLOW`].
#[derive(Clone, Copy)]
struct Followers {
    fast: Slot,
    slow: Slot,
}

/// Both orders, so that no election is right by the order of the IDs.
const BOTH_ORDERS: [Followers; 2] = [Followers { fast: 1, slow: 2 }, Followers { fast: 2, slow: 1 }];

/// The node that joins a cluster of two followers.
const NEWCOMER: Slot = 3;

impl Followers {
    /// Returns the step that creates a cluster with these followers.
    fn cluster(self, mode: Mode) -> Step {
        let lags = if self.fast < self.slow {
            [FAST, SLOW]
        } else {
            [SLOW, FAST]
        };
        single_leader(mode, lags.into())
    }

    /// Returns a script that runs `steps` on a cluster with these followers. The script then reads
    /// both keys from the leader, and from every node once all have caught up.
    fn script(self, mode: Mode, steps: &[Step]) -> Vec<Step> {
        let ending = [get(KEY), get(OTHER_KEY), wait(2 * LONG), copies(KEY), copies(OTHER_KEY)];
        [&[self.cluster(mode)], steps, &ending].concat()
    }
}

/// Returns failovers with writes in flight, new nodes, changed lags and repeated elections.
pub fn failovers() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for followers in BOTH_ORDERS {
        for steps in asynchronous_failovers(followers) {
            scripts.push(followers.script(Mode::Asynchronous, &steps));
        }
        for steps in semi_synchronous_failovers(followers) {
            scripts.push(followers.script(Mode::SemiSynchronous(1), &steps));
        }
        scripts.push(followers.script(Mode::Synchronous, &third_failover_loses_data(followers)));
    }

    let progress_wraps_in_a_byte = vec![
        single_leader(Mode::Asynchronous, vec![TINY]),
        put_keys(WRAPS_U8),
        wait(LONG),
        remove_node(FIRST_LEADER),
        join(2, TINY),
        elect(),
        wait(LONG),
        replica_sizes(),
    ];
    scripts.push(progress_wraps_in_a_byte);
    scripts
}

/// Returns `steps`, followed by the removal of the first leader and an election.
fn then_fail_over(steps: &[Step]) -> Vec<Step> {
    [steps, &[remove_node(FIRST_LEADER), elect()]].concat()
}

/// Returns the steps of each failover in which writes wait for no follower.
fn asynchronous_failovers(Followers { fast, slow }: Followers) -> Vec<Vec<Step>> {
    /// Longer than a [`FAST`] lag, and shorter than a [`VERY_SLOW`] lag.
    const BETWEEN_LAGS_MS: u32 = 2_000;

    let late_write_beats_the_new_leader = vec![put(KEY), put(KEY), remove_node(FIRST_LEADER), elect(), put(KEY)];
    let election_ignores_the_first_leader = vec![put(KEY), elect()];
    let election_ignores_the_second_leader = vec![wait(LONG), remove_node(FIRST_LEADER), elect(), put(KEY), elect()];
    let removal_cuts_off_other_followers = vec![put(KEY), remove_node(fast), put(OTHER_KEY)];

    let elects_a_follower_with_a_gap = then_fail_over(&[
        set_lag(slow, VERY_SLOW),
        put(KEY),
        set_lag(slow, FAST),
        put(OTHER_KEY),
        wait(BETWEEN_LAGS_MS),
        copies(KEY),
        copies(OTHER_KEY),
    ]);

    vec![
        late_write_beats_the_new_leader,
        election_ignores_the_first_leader,
        election_ignores_the_second_leader,
        removal_cuts_off_other_followers,
        elects_a_follower_with_a_gap,
    ]
}

/// Returns the steps of each failover in which only the fast follower has the last write.
fn semi_synchronous_failovers(Followers { fast, slow }: Followers) -> Vec<Vec<Step>> {
    let elects_an_empty_follower = then_fail_over(&[put(KEY), put(OTHER_KEY)]);
    let elects_a_follower_without_a_key = then_fail_over(&[put(KEY), wait(LONG), put(OTHER_KEY)]);
    let elects_the_shortest_lag = then_fail_over(&[put(KEY), set_lag(fast, SLOW + MEDIUM), set_lag(slow, 0)]);
    let elects_the_newcomer = vec![put(KEY), remove_node(FIRST_LEADER), join(NEWCOMER, 0), elect()];

    let mut snapshot_is_lost_with_the_leader = then_fail_over(&[put(KEY), join(NEWCOMER, MEDIUM)]);
    snapshot_is_lost_with_the_leader.push(put(OTHER_KEY));

    vec![
        elects_an_empty_follower,
        elects_a_follower_without_a_key,
        elects_the_shortest_lag,
        elects_the_newcomer,
        snapshot_is_lost_with_the_leader,
    ]
}

/// Returns steps that replace all three first nodes, one after the other, with writes in between.
fn third_failover_loses_data(Followers { fast, slow }: Followers) -> Vec<Step> {
    vec![
        put(KEY),
        remove_node(FIRST_LEADER),
        elect(),
        put(OTHER_KEY),
        copies(OTHER_KEY),
        remove_node(fast),
        elect(),
        put(KEY),
        join(NEWCOMER, FAST),
        wait(LONG),
        remove_node(slow),
        elect(),
        put(OTHER_KEY),
    ]
}

/// Returns scripts that lose as many nodes as the mode tolerates, and then read the last write.
pub fn losses_of_confirmed_writes() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for followers in BOTH_ORDERS {
        let election_compares_highest_per_key_version = vec![
            followers.cluster(Mode::SemiSynchronous(1)),
            put(KEY),
            put(KEY),
            put(OTHER_KEY),
            wait(LONG),
            with_value(put(OTHER_KEY), ""),
            remove_node(FIRST_LEADER),
            elect(),
            get(OTHER_KEY),
        ];
        scripts.push(election_compares_highest_per_key_version);

        for lost in [followers.fast, followers.slow] {
            let last_node_lacks_a_synchronous_write = vec![
                followers.cluster(Mode::Synchronous),
                put(KEY),
                remove_node(FIRST_LEADER),
                remove_node(lost),
                elect(),
                get(KEY),
            ];
            scripts.push(last_node_lacks_a_synchronous_write);
        }
    }
    scripts
}

/// Returns a script for each mode that reads and writes between the leader's removal and the next
/// election, while a follower is behind.
pub fn stale_reads_without_a_leader() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for mode in [Mode::Asynchronous, Mode::SemiSynchronous(1), Mode::Synchronous] {
        scripts.push(vec![
            single_leader(mode, vec![MEDIUM, FAST]),
            put(KEY),
            wait(LONG),
            put(KEY),
            copies(KEY),
            remove_leader(),
            get(KEY),
            put(KEY),
            copies(KEY),
            elect(),
            get(KEY),
        ]);
    }
    scripts
}
