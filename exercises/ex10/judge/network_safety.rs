//! Critical checks: partitions and certain losses stop every message.

use ex10_protocol::{Kind, Lifetime, Op, Response, Script, Sent, Step, steps::*};
use judge::{BURST, Progress, PropertyRunner, Verdict};
use proptest::sample::select;
use proptest::{collection::vec, option, prelude::*};
use runner::schedule::Schedule;

use crate::judge::calls::{delay_all, drop_all, lossy_network, send_one, separate};
use crate::judge::generators::{PROBED_NODES, effective_partition, probe_links};
use crate::judge::model::is_safe;
use crate::judge::{CERTAIN, DELAY_MICROS, HALF, SEED};

const CONCURRENCY_RULE: &str = "R13: a partition holds during and after a concurrent `partition` or `heal_expired`.";

/// Enough messages to detect a certain loss that spares one in a hundred.
const MANY_MESSAGES: u16 = 1000;

/// A lifetime that is zero in whole seconds.
const UNDER_A_SECOND: Lifetime = Lifetime::Millis(900);

/// The lifetime of a partition that ends during its script.
const BRIEF_MS: u32 = 1;
const BRIEF: Lifetime = Lifetime::Millis(BRIEF_MS as u64);
const LIFETIMES: [Lifetime; 4] = [Lifetime::Forever, Lifetime::OneHour, Lifetime::Expired, BRIEF];

/// Generates a call that adds a partition or a rule, or heals.
fn network_change() -> impl Strategy<Value = Step> {
    let end = || option::weighted(0.7, 0..PROBED_NODES);
    let drop_percent = select(&[0, HALF, CERTAIN, CERTAIN]);
    let loss_rule = (end(), end(), drop_percent).prop_map(|(from, to, dropped)| add_drop_rule(from, to, dropped, 0));

    prop_oneof![
        6 => effective_partition(&LIFETIMES),
        3 => loss_rule,
        1 => (end(), end()).prop_map(|(from, to)| delay_all(from, to, DELAY_MICROS)),
        2 => Just(heal_expired()),
        2 => Just(heal_all()),
    ]
}

/// Generates a network and changes to it. Each link is probed after each change.
fn histories() -> impl Strategy<Value = Vec<Step>> {
    let base_loss = prop_oneof![6 => Just(0), 1 => Just(HALF), 1 => Just(CERTAIN)];
    let base_micros = select(&[0, DELAY_MICROS]);

    (base_loss, base_micros, vec(network_change(), 1..7)).prop_map(|(loss, latency, changes)| {
        let mut script = vec![new_network(SEED, loss, latency, 0)];
        for change in changes {
            script.push(change);
            script.extend(probe_links());
        }

        // The end of brief partitions must leave the other partitions alone.
        let between_other_nodes = separate(PROBED_NODES, PROBED_NODES + 1, BRIEF);
        script.extend([between_other_nodes, idle(2 * BRIEF_MS), heal_expired()]);
        script.extend(probe_links());
        script
    })
}

/// Returns scripts in which a partition is easily overlooked or forgotten.
fn fragile_partitions() -> Vec<Vec<Step>> {
    let opposite_partition_replaces_the_first = vec![
        partition(vec![0], vec![1], Kind::AsymmetricAtoB, Lifetime::OneHour),
        partition(vec![0], vec![1], Kind::AsymmetricBtoA, Lifetime::OneHour),
        heal_expired(),
        send_one(0, 1),
        send_one(1, 0),
    ];
    let expired_twin_heals_the_link = vec![
        separate(0, 1, Lifetime::OneHour),
        separate(0, 1, Lifetime::Expired),
        heal_expired(),
        send_one(0, 1),
    ];
    let duration_is_rounded_to_seconds = vec![separate(0, 1, UNDER_A_SECOND), heal_expired(), send_before_expiry(0, 1)];

    vec![
        opposite_partition_replaces_the_first,
        expired_twin_heals_the_link,
        duration_is_rounded_to_seconds,
    ]
}

/// Returns scripts in which a certain loss is easily weakened.
fn fragile_losses() -> Vec<Vec<Step>> {
    let base_loss_spares_some = vec![lossy_network(SEED, CERTAIN), send(0, 1, MANY_MESSAGES)];
    let other_rule_hides_the_base = vec![lossy_network(SEED, CERTAIN), drop_all(Some(2), Some(3)), send_one(0, 1)];
    vec![base_loss_spares_some, other_rule_hides_the_base]
}

/// R4, R6: `send` fails across an active partition or at a loss rate of 1, and `heal_all` ends all
/// partitions.
pub fn blocked_message_never_arrives(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [fragile_partitions(), fragile_losses()].concat();

    let mut oldest_partition_is_evicted = vec![separate(0, 1, Lifetime::Forever)];
    oldest_partition_is_evicted.extend(vec![separate(2, 3, Lifetime::Forever); BURST.into()]);
    oldest_partition_is_evicted.push(send_one(0, 1));

    let verdict = property
        .every(fixed, is_safe)
        .and_then(|| property.cases(64).forall(histories(), is_safe))
        .and_then(|| property.burst(&oldest_partition_is_evicted, is_safe));

    let has_arrived = |response: &Response| *response == Response::send(vec![Sent::Arrived]);
    let progress = Progress::new(&[send_one(0, 1)], "no message arrives", has_arrived);
    property.require_progress(verdict, progress)
}

/// R13, R4: a partition holds during and after a concurrent `partition` or `heal_expired`.
pub fn concurrent_calls_lose_no_partition(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for rival in [Op::Separate(2), Op::HealExpired] {
        let new_partition_is_lost = vec![
            separate(2, 3, Lifetime::Expired),
            race(Op::Separate(1), rival, Schedule::default()),
            send_one(0, 1),
            send_one(0, 2),
        ];
        let partition_is_briefly_absent = vec![
            separate(0, 1, Lifetime::Forever),
            separate(2, 3, Lifetime::Expired),
            race(Op::Send(1), rival, Schedule::default()),
        ];
        scripts.extend([new_partition_is_lost, partition_is_briefly_absent]);
    }

    property.races(scripts, |case| {
        is_safe(case).map_err(|violation| violation.rule(CONCURRENCY_RULE))
    })
}
