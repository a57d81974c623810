//! Critical checks: partitions and certain losses stop every message.

use ex10_protocol::{Kind, Lifetime, Op, Response, Script, Sent, Step, steps::*};
use judge::{BURST, Epilogue, Progress, PropertyRunner, Verdict, shrink};
use proptest::sample::select;
use proptest::{collection::vec, option, prelude::*};
use runner::schedule::Schedule;

use crate::judge::calls::{delay_all, drop_all, drop_none, lossy_network, send_from_a_large_group, send_one, separate};
use crate::judge::generators::{PROBED_NODES, effective_partition, probe_links};
use crate::judge::model::is_safe;
use crate::judge::{CERTAIN, DELAY_MICROS, HALF, MANY, PAST_U32, SEED};

const CONCURRENCY_RULE: &str = "R13: concurrent calls lose no partition.";

/// Enough messages to detect a certain loss that spares one in a hundred.
const MANY_MESSAGES: u16 = 1000;

/// A lifetime that is zero in whole seconds.
const UNDER_A_SECOND: Lifetime = Lifetime::Millis(900);

/// The lifetime of a partition that ends during the epilogue, or earlier.
const BRIEF_MS: u32 = 1;
const BRIEF: Lifetime = Lifetime::Millis(BRIEF_MS as u64);
const LIFETIMES: [Lifetime; 4] = [Lifetime::Forever, Lifetime::OneHour, Lifetime::Expired, BRIEF];

/// One more brief partition starts, and all brief partitions end. The other partitions must stay,
/// whatever timers the submission has.
const BRIEF_PARTITIONS_END: Epilogue<Step> = Epilogue {
    pass_time: |_| {
        let between_other_nodes = separate(PROBED_NODES, PROBED_NODES + 1, BRIEF);
        vec![between_other_nodes, idle(2 * BRIEF_MS), heal_expired()]
    },
    is_query: |step| matches!(step, Step::send { .. }),
};

/// Generates a call that adds a partition or a rule, or heals.
fn network_change() -> impl Strategy<Value = Step> {
    let end = || option::weighted(0.7, 0..PROBED_NODES);
    let drop_percent = select(&[0, HALF, CERTAIN, CERTAIN]);
    let corrupt_percent = select(&[0, 0, HALF]);
    let loss_rule = (end(), end(), drop_percent, corrupt_percent)
        .prop_map(|(from, to, dropped, corrupted)| add_drop_rule(from, to, dropped, corrupted));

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
    let duration_wraps = vec![separate(0, 1, Lifetime::Millis(PAST_U32)), send_one(0, 1)];
    let duration_is_rounded_to_seconds = vec![separate(0, 1, UNDER_A_SECOND), heal_expired(), send_before_expiry(0, 1)];
    let group_is_truncated = send_from_a_large_group();

    let mut list_is_truncated = Vec::from_iter((1..=MANY).map(|node| separate(0, node, Lifetime::Forever)));
    list_is_truncated.extend([send_one(0, 1), send_one(0, MANY)]);

    vec![
        group_is_truncated,
        opposite_partition_replaces_the_first,
        expired_twin_heals_the_link,
        duration_wraps,
        duration_is_rounded_to_seconds,
        list_is_truncated,
    ]
}

/// Returns scripts in which a certain loss is easily weakened.
fn fragile_losses() -> Vec<Vec<Step>> {
    let base_loss_spares_some = vec![lossy_network(SEED, CERTAIN), send(0, 1, MANY_MESSAGES)];
    let rule_spares_some = vec![drop_all(Some(0), Some(1)), send(0, 1, MANY_MESSAGES)];
    let rule_replaces_the_base_loss = vec![
        lossy_network(SEED, CERTAIN),
        drop_none(Some(0), Some(1)),
        send_one(0, 1),
    ];
    let last_rule_wins = vec![drop_all(Some(0), Some(1)), drop_none(Some(0), Some(1)), send_one(0, 1)];
    let first_rule_wins_or_healing_removes_rules = vec![
        drop_none(Some(0), None),
        drop_all(None, Some(1)),
        heal_all(),
        send_one(0, 1),
    ];

    vec![
        base_loss_spares_some,
        rule_spares_some,
        rule_replaces_the_base_loss,
        last_rule_wins,
        first_rule_wins_or_healing_removes_rules,
    ]
}

/// Returns a script in which the first and the last of many partitions and loss rules must hold.
fn burst_of_rules() -> Vec<Step> {
    vec![
        separate(0, 1, Lifetime::Forever),
        drop_all(Some(2), Some(0)),
        partition_others(BURST),
        drop_from_others(BURST),
        separate(0, 3, Lifetime::Forever),
        drop_all(Some(2), Some(1)),
        send_one(0, 1),
        send_one(2, 0),
        send_one(0, 3),
        send_one(2, 1),
    ]
}

/// R4, R6: no message crosses an active partition or escapes a loss rate of 1, whatever else is
/// added, ends or is healed. After `heal_all`, messages arrive again.
pub fn blocked_message_never_arrives(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [fragile_partitions(), fragile_losses()].concat();
    let verdict = property.every(shrink::by_steps(fixed), is_safe);

    property.epilogue(BRIEF_PARTITIONS_END);
    let verdict = verdict
        .and_then(|| property.cases(64).forall(histories(), is_safe))
        .and_then(|| property.burst(&burst_of_rules(), is_safe));

    let healing = [separate(0, 1, Lifetime::Forever), heal_all(), send_one(0, 1)];
    let has_arrived = |response: &Response| *response == Response::send(vec![Sent::Arrived]);
    let progress = Progress::new(&healing, "no message arrives after `heal_all`", has_arrived);
    property.require_progress(verdict, progress)
}

/// R13, R4: a partition holds even if another is added or expired ones are removed at the same
/// time.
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
