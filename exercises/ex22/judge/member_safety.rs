//! The critical checks of the single node's member table.

use crate::judge::member_model::check_table;
use crate::judge::updates::{alive, any_update};
use crate::judge::{MODES, NEXT_PORT, PORT};
use ex22_protocol::{DEFAULT_FANOUT, MemberCall, Mode, SELF, Script, Step, Update, steps::*};
use judge::{PropertyRunner, Verdict, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::schedule::Schedule;

/// Generates a `Push` or a `PushPull` of one to three of these updates.
fn messages(update: impl Strategy<Value = Update>) -> impl Strategy<Value = Step> {
    let deliveries: Vec<fn(Vec<Update>) -> Step> = vec![receive, push, push_pull, push_pull];
    (select(deliveries), vec(update, 1..4)).prop_map(|(deliver, updates)| deliver(updates))
}

/// Generates an update about one of three members. The few heartbeats make ties frequent.
fn updates_about_others() -> impl Strategy<Value = Update> {
    any_update(1..4, 0..5_u64)
}

/// Returns the steps that create and announce the node.
fn start(mode: Mode) -> Vec<Step> {
    vec![node(mode, DEFAULT_FANOUT), announce(PORT)]
}

/// R3: a node keeps each member's update with the highest heartbeat, and a tie revives no member.
pub fn member_entries_never_revert_to_older_updates(property: &mut PropertyRunner<Script>) -> Verdict {
    let about_self = any_update(SELF..SELF + 1, 0..5_u64);
    let step = prop_oneof![
        7 => messages(prop_oneof![8 => updates_about_others(), 1 => about_self]),
        2 => Just(members()),
        2 => select(vec![round(), pull(), announce(NEXT_PORT), set_fanout(1)]),
    ];
    let histories = (select(&MODES), vec(step, 2..16)).prop_map(|(mode, steps)| [start(mode), steps].concat());
    property
        .cases(64)
        .forall(with_suffix(histories, &[round(), members()]), check_table)
}

/// Returns a script in which two calls race on a node that knows n1.
fn race_script(first: MemberCall, second: MemberCall) -> Vec<Step> {
    let mut script = start(Mode::PushPull);
    script.push(receive(vec![alive(1, 1)]));
    script.push(race_members(first, second, Schedule::default()));
    script.extend([own(), members()]);
    script
}

/// R3: calls that overlap on one node finish, and lose no update or address.
pub fn concurrent_membership_calls_lose_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    use MemberCall::{Announce, Pull, Push, PushPull, Round};

    let newer = vec![alive(1, 5), alive(2, 5)];
    let older = vec![alive(1, 3), alive(2, 3), alive(3, 1)];
    let pairs = [
        (Push(newer.clone()), Push(older.clone())),
        (Push(newer.clone()), PushPull(older)),
        (Push(newer.clone()), Pull),
        (Push(newer.clone()), Round),
        (Push(newer), Announce(NEXT_PORT)),
        (Round, Announce(NEXT_PORT)),
    ];

    let scripts = pairs.map(|(first, second)| race_script(first, second));
    property.races(scripts.into(), check_table)
}
