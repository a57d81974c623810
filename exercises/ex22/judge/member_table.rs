//! The invariants of one node's member table. They accept late updates, but not wrong ones.

use crate::judge::{NEXT_PORT, PORT, alive, any_state, fixed};
use ex22_protocol::State::{self, Alive, Dead, Suspect};
use ex22_protocol::{MemberCall, Mode, Node, Own, Response, SELF, Script, Step, Update, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, shrink, with_suffix};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::schedule::Schedule;
use std::collections::BTreeMap;

/// The tolerance in milliseconds: each of two clock readings may be rounded down.
const ROUNDING: u64 = 2;
/// The rounds that a node may take to exceed a heartbeat. R2 and R4 allow one.
const GRACE_ROUNDS: usize = 3;

const DETECTION_RULE: &str = "R9: `detect_failures` worsens the state of silent members, and changes nothing else.";

/// The entries that a node may have for another member.
struct Entry {
    heartbeat: u64,
    /// The worst state that was received or listed with this heartbeat.
    best: State,
    /// The worst state that an update or a silence justifies.
    worst: State,
    heard_at: u64,
}

#[derive(Default)]
struct Model {
    now: u64,
    entries: BTreeMap<Node, Entry>,
    port: Option<u16>,
    /// Heartbeats that the node's own must exceed, each with its age in rounds.
    to_exceed: Vec<(u64, usize)>,
}

impl Model {
    fn apply(&mut self, call: &MemberCall) {
        match call {
            MemberCall::Push(news) => news.iter().for_each(|update| self.receive(update)),
            MemberCall::Round => self.to_exceed.iter_mut().for_each(|(_, rounds)| *rounds += 1),
            MemberCall::Announce(port) => {
                self.port = Some(*port);
                self.to_exceed.iter_mut().for_each(|(_, rounds)| *rounds = 0);
            }
            MemberCall::Detect(timeout) => {
                for entry in self.entries.values_mut() {
                    let silence = self.now - entry.heard_at + ROUNDING;
                    if silence >= *timeout {
                        entry.worst = entry.worst.max(if silence >= 2 * timeout { Dead } else { Suspect });
                    }
                }
            }
        }
    }

    fn receive(&mut self, update: &Update) {
        let Update { node, heartbeat, state } = *update;
        if node == SELF {
            self.to_exceed.extend(self.port.map(|_| (heartbeat, 0)));
            return;
        }
        match self.entries.get_mut(&node) {
            Some(known) if known.heartbeat > heartbeat => {}
            Some(known) if known.heartbeat == heartbeat => {
                known.best = known.best.max(state);
                known.worst = known.worst.max(state);
            }
            _ => {
                let entry = Entry {
                    heartbeat,
                    best: state,
                    worst: state,
                    heard_at: self.now,
                };
                self.entries.insert(node, entry);
            }
        }
    }

    fn check_members(&mut self, at: usize, listed: &[Update]) -> Result<(), Violation> {
        if let Some(unknown) = listed.iter().find(|update| !self.entries.contains_key(&update.node)) {
            return Err(Violation::new(
                at,
                "only members that an update named",
                format!("{unknown:?}"),
            ));
        }
        for (node, entry) in &mut self.entries {
            let index = listed.binary_search_by_key(node, |update| update.node);
            match index.ok().map(|index| &listed[index]) {
                Some(found)
                    if found.heartbeat == entry.heartbeat && (entry.best..=entry.worst).contains(&found.state) =>
                {
                    entry.best = found.state;
                }
                found => {
                    let states = if entry.best == entry.worst {
                        format!("{:?}", entry.best)
                    } else {
                        format!("between {:?} and {:?}", entry.best, entry.worst)
                    };
                    let expected = format!("n{node} is {states}, with heartbeat {}", entry.heartbeat);
                    let actual = found.map_or("it is missing".to_owned(), |found| format!("{found:?}"));
                    return Err(Violation::new(at, expected, actual));
                }
            }
        }
        Ok(())
    }

    fn check_own(&mut self, at: usize, own: Option<Own>) -> Result<(), Violation> {
        let Some(port) = self.port else { return Ok(()) };
        let Some(own) = own.filter(|own| own.state == Alive && own.port == port) else {
            return Err(Violation::new(
                at,
                format!("n0 is Alive at 127.0.0.1:{port}"),
                format!("{own:?}"),
            ));
        };
        let due = self.to_exceed.iter().filter(|(_, rounds)| *rounds >= GRACE_ROUNDS);
        if let Some((earlier, _)) = due.max().filter(|(earlier, _)| own.heartbeat <= *earlier) {
            let expected = format!("a heartbeat above {earlier}, which n0 had or was told {GRACE_ROUNDS} rounds ago");
            return Err(Violation::new(at, expected, own.heartbeat));
        }
        self.to_exceed.push((own.heartbeat, 0));
        Ok(())
    }
}

fn check_table(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::receive { news } | Step::push_pull { news }, _) => model.apply(&MemberCall::Push(news.clone())),
            (Step::round {} | Step::addressed_round {}, _) => model.apply(&MemberCall::Round),
            (Step::announce { port }, _) => model.apply(&MemberCall::Announce(*port)),
            (Step::detect { timeout }, _) => model.apply(&MemberCall::Detect(*timeout)),
            (Step::advance { millis }, _) => model.now += millis,
            // The scripts only race calls that allow the same table in both orders.
            (Step::race_members { a, b, .. }, _) => [a, b].into_iter().for_each(|call| model.apply(call)),
            (_, Response::members(listed)) => model.check_members(at, listed)?,
            (_, Response::own(own)) => model.check_own(at, *own)?,
            _ => {}
        }
    }
    Ok(())
}

/// Generates a `Push` or a `PushPull` of some of these updates.
fn messages(update: impl Strategy<Value = Update>) -> impl Strategy<Value = Step> {
    (vec(update, 1..4), any::<bool>()).prop_map(|(news, pulls)| if pulls { push_pull(news) } else { receive(news) })
}

fn updates_about_others() -> impl Strategy<Value = Update> {
    (1..4_u16, 0..5_u64, any_state()).prop_map(|(node, heartbeat, state)| Update { node, heartbeat, state })
}

/// Checks histories of these steps on an announced node in any mode, each followed by `suffix`. A
/// violation names `rule`.
fn check_histories(
    property: &mut PropertyRunner<Script>,
    step: impl Strategy<Value = Step>,
    suffix: &[Step],
    rule: &str,
) -> Verdict {
    let check_table = |case: &Case<'_, Script>| check_table(case).map_err(|violation| violation.rule(rule));
    let start = |mode| vec![node(mode, 3), announce(PORT)];
    let script =
        (select(fixed::MODES.to_vec()), vec(step, 2..16)).prop_map(move |(mode, steps)| [start(mode), steps].concat());
    // The empty history comes first, so that a missing method is reported whatever the seed.
    property
        .every(
            shrink::never([[start(Mode::PushPull), suffix.to_vec()].concat()]),
            check_table,
        )
        .and_then(|| property.forall(with_suffix(script, suffix), check_table))
}

/// Runs enough rounds for any refutation, and reads the whole table.
fn final_reads() -> Vec<Step> {
    [vec![round(); GRACE_ROUNDS], vec![own(), members()]].concat()
}

/// R3: whatever else a node does, its entry for a member is the update with the highest heartbeat,
/// and among those the worst state.
pub fn member_entries_never_revert_to_older_updates(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        6 => messages(updates_about_others()),
        2 => Just(members()),
        2 => select(vec![round(), pull(), announce(NEXT_PORT), advance(60_000), receive(vec![alive(SELF, 9)])]),
    ];
    let rule = "R3: the winning update is kept, and no member is forgotten.";
    check_histories(property.cases(48), step, &[round(), members()], rule)
        .and_then(|| property.every(fixed::equal_heartbeats(), check_table))
}

/// R4, R2: a node stays `Alive` at the address that it announced last, and within a few rounds its
/// heartbeat exceeds any that it had or that others attribute to it.
pub fn node_refutes_updates_about_itself(property: &mut PropertyRunner<Script>) -> Verdict {
    let heartbeat = select(vec![0, 1, 2, 3, 900, 70_000, 1 << 40]);
    let claim = (heartbeat, any_state()).prop_map(|(heartbeat, state)| Update {
        node: SELF,
        heartbeat,
        state,
    });
    let step = prop_oneof![
        3 => messages(prop_oneof![3 => claim, 1 => updates_about_others()]),
        3 => Just(round()),
        2 => Just(own()),
        1 => (7001..7004_u16).prop_map(announce),
    ];
    let rule = "R4: a node keeps its own state and address, and its heartbeat exceeds all earlier ones.";
    check_histories(property.cases(64), step, &final_reads(), rule)
}

/// R9, R17: `detect_failures` never suspects a member early, revives or removes one, or suspects
/// the node itself; and a member whose heartbeat has stopped ends up `Dead`.
pub fn detect_failures_marks_only_timed_out_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => messages(updates_about_others()),
        3 => select(vec![100, 500, 700, 1200, 2400, 100_000]).prop_map(advance),
        3 => select(vec![300, 900, 1500]).prop_map(detect),
        2 => Just(members()),
        1 => Just(addressed_round()),
    ];
    let (before, after) = (vec![alive(1, 1)], vec![alive(1, 2)]);
    let race = race_members(MemberCall::Detect(100), MemberCall::Push(after), Schedule::default());
    let claim = receive(vec![alive(SELF, 900)]);
    let addressed = [
        vec![announce(PORT), claim],
        vec![addressed_round(); GRACE_ROUNDS],
        vec![own()],
    ]
    .concat();
    check_histories(
        property.cases(96),
        step,
        &[detect(1500), members(), own()],
        DETECTION_RULE,
    )
    .and_then(|| property.every(shrink::by_steps([addressed]), check_table))
    .and_then(|| require_detection(property))
    .and_then(|| property.every_unless_panic(long_silences(), check_detection))
    .and_then(|| property.every_unless_panic([long_death(3, 120)], check_detection))
    .and_then(|| property.burst(&long_death(BURST, 1), check_detection))
    .and_then(|| property.races(vec![vec![receive(before), advance(500), race, members()]], check_table))
}

fn check_detection(case: &Case<'_, Script>) -> Result<(), Violation> {
    check_table(case).map_err(|violation| violation.rule(DETECTION_RULE))
}

/// Returns a script in which `count` members die, and stay dead for `rounds` rounds of a week each.
/// This outlasts any grace period after which a node might forget them.
fn long_death(count: Node, rounds: usize) -> Vec<Step> {
    let week = 7 * 24 * 3_600_000;

    let mut script = vec![announce(PORT), receive(fixed::many(count)), advance(5000), detect(1000)];
    for _ in 0..rounds {
        script.extend([advance(week), round(), detect(1000)]);
    }
    script.push(members());
    script
}

/// Returns silences that end just before long timeouts, on a node that is new or has run for long.
fn long_silences() -> Vec<Vec<Step>> {
    let over_a_minute = 70_000;
    let past_32_bits = fixed::PAST_32_BITS + 5;
    let script = |(uptime, timeout): (u64, u64)| {
        let wait = [advance(timeout - 10), detect(timeout), members()];
        let start = [announce(PORT), advance(uptime), receive(vec![alive(1, 1)])];
        [start, wait.clone(), wait].concat()
    };
    [(0, over_a_minute), (0, past_32_bits), (past_32_bits, 1000)]
        .map(script)
        .into()
}

/// Helper: stops the heartbeat of n1 twice, while other nodes keep repeating its last one.
fn require_detection(property: &mut PropertyRunner<Script>) -> Verdict {
    let silence = |heartbeat| {
        let second = [receive(vec![alive(1, heartbeat)]), advance(1000), detect(1500)];
        [vec![second; 12].concat(), vec![members()]].concat()
    };
    property.every(shrink::never([[silence(1), silence(2)].concat()]), |case| {
        for (at, _, response) in case.steps() {
            if let Response::members(listed) = response
                && !listed.iter().any(|member| member.state == Dead)
            {
                let expected = "n1 is Dead, because its heartbeat has not risen for 8 timeouts";
                return Err(Violation::new(at, expected, format!("{listed:?}")).rule(DETECTION_RULE));
            }
        }
        Ok(())
    })
}

/// R14: calls that overlap on one node lose no update, address or refutation.
pub fn concurrent_membership_calls_lose_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let newer = MemberCall::Push(vec![alive(1, 5), alive(2, 5), alive(SELF, 900)]);
    let older = MemberCall::Push(vec![alive(1, 3), alive(2, 3), alive(3, 1), alive(SELF, 500)]);
    let pairs = [
        (newer.clone(), older),
        (newer.clone(), MemberCall::Round),
        (newer, MemberCall::Announce(NEXT_PORT)),
        (MemberCall::Round, MemberCall::Announce(NEXT_PORT)),
    ];
    let scripts = pairs.map(|(a, b)| {
        let start = [node(Mode::PushPull, 3), announce(PORT), receive(vec![alive(1, 1)])];
        [&start[..], &[race_members(a, b, Schedule::default())], &final_reads()].concat()
    });
    property.races(scripts.into(), check_table)
}
