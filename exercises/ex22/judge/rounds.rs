//! Peer selection and the messages of a round.

use crate::judge::fixed;
use crate::judge::{PORT, alive, some_updates};
use ex22_protocol::{Mode, Node, Response, SELF, Script, State, Step, Update, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};
use std::collections::{BTreeMap, BTreeSet};

fn any_mode() -> impl Strategy<Value = Mode> {
    select(vec![Mode::Push, Mode::Pull, Mode::PushPull])
}

/// The expected members and fan-out.
struct Model {
    known: BTreeMap<Node, (u64, State)>,
    fanout: usize,
}

impl Default for Model {
    fn default() -> Self {
        Self {
            known: BTreeMap::new(),
            fanout: 3,
        }
    }
}

impl Model {
    fn after(&mut self, step: &Step) {
        match step {
            Step::node { fanout, .. } => {
                self.known.clear();
                self.fanout = usize::from(*fanout);
            }
            Step::set_fanout { fanout } => self.fanout = usize::from(*fanout),
            Step::receive { news } => news.iter().for_each(|news| self.receive(news)),
            _ => {}
        }
    }

    fn receive(&mut self, news: &Update) {
        let sent = (news.heartbeat, news.state);
        let known = self.known.entry(news.node).or_insert(sent);
        *known = sent.max(*known);
    }

    fn living(&self) -> BTreeSet<Node> {
        let living = self.known.iter().filter(|(_, (_, state))| *state == State::Alive);
        living.map(|(node, _)| *node).filter(|node| *node != SELF).collect()
    }
}

/// R6: `select_peers` returns `fanout` distinct other `Alive` members, or all if there are fewer.
pub fn select_peers_returns_other_alive_members(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => some_updates().prop_map(receive), 3 => Just(peers())];
    let script = (0..6_u16, any::<bool>(), vec(step, 1..10)).prop_map(|(fanout, is_there, steps)| {
        let mut script = vec![node(Mode::PushPull, fanout)];
        script.extend(is_there.then(|| announce(PORT)));
        script.extend(steps);
        script
    });
    property
        .cases(64)
        .forall(script, check_peers)
        .and_then(|| property.every(fixed::fanouts(), check_peers))
}

fn check_peers(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, seen) in case.steps() {
        if let Response::peers(peers) = seen {
            let living = model.living();
            let different: BTreeSet<Node> = peers.iter().copied().collect();
            ensure!(
                different.len() == peers.len() && different.is_subset(&living),
                Violation::new(at, format!("distinct nodes from {living:?}"), format!("{peers:?}"))
            );
            let count = model.fanout.min(living.len());
            ensure!(
                peers.len() == count,
                Violation::new(at, format!("{count} peers"), format!("{} peers", peers.len()))
            );
        }
        model.after(step);
    }
    Ok(())
}

/// R6: each `Alive` member is selected with the same probability.
pub fn peers_are_drawn_at_random(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (4..9_u16, 1..4_u16).prop_map(|(others, fanout)| {
        let all = (1..=others).map(|node| alive(node, 1)).collect();
        vec![node(Mode::Push, fanout), receive(all), draws(600)]
    });
    property
        .cases(1)
        .forall(script, check_uniform)
        .and_then(|| property.every(fixed::samples(), check_uniform))
}

fn check_uniform(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, seen) in case.steps() {
        if let (Step::draws { times }, Response::draws(counts)) = (step, seen) {
            let living = model.living();
            let chance = model.fanout.min(living.len()) as f64 / living.len().max(1) as f64;
            // By Hoeffding's inequality, a larger deviation has a probability below 10^-12.
            let times = f64::from(*times);
            let off = (times * 2e12_f64.ln() / 2.0).sqrt();
            let drawn: BTreeMap<Node, u32> = counts.iter().copied().collect();
            for node in living {
                let count = f64::from(drawn.get(&node).copied().unwrap_or(0));
                if (count - times * chance).abs() > off {
                    return Err(Violation::new(
                        at,
                        format!("n{node} is selected about {:.0} times in {times} calls", times * chance),
                        if count < times * chance {
                            "far less often"
                        } else {
                            "far more often"
                        },
                    ));
                }
            }
        }
        model.after(step);
    }
    Ok(())
}

/// Generates updates mixed with calls of `run_round`.
fn rounds(fanout: impl Strategy<Value = u16>, run_round: fn() -> Step) -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![2 => some_updates().prop_map(receive), 3 => Just(run_round())];
    (any_mode(), fanout, vec(step, 1..7)).prop_map(|(mode, fanout, steps)| {
        let mut script = vec![node(mode, fanout), announce(PORT)];
        script.extend(steps);
        script
    })
}

/// R7: a round increases the heartbeat and makes one message of the node's mode for each peer;
/// `Push` and `PushPull` carry all members.
pub fn round_sends_one_message_per_selected_peer(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(64)
        .forall(rounds(0..6_u16, round), matches_reference)
        .and_then(|| property.every(fixed::rounds(), matches_reference))
        .and_then(|| check_heartbeats(property, round))
}

/// R7, R17: `gossip_to_peers` runs a round and returns each message with its recipient.
pub fn gossip_to_peers_pairs_messages_with_recipients(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(48)
        .forall(rounds(5..9_u16, addressed_round), matches_reference)
        .and_then(|| property.every(fixed::addressed_rounds(), matches_reference))
        .and_then(|| check_heartbeats(property, addressed_round))
}

/// R14: the futures of the methods can be passed to `tokio::spawn`.
pub fn a_round_can_run_in_a_task(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(16)
        .forall(rounds(0..6_u16, round_in_a_task), matches_reference)
        .and_then(|| property.every([vec![futures_are_send()]], matches_reference))
}

/// Checks that `run_round` increases the heartbeat in every mode, with and without peers.
fn check_heartbeats(property: &mut PropertyRunner<Script>, run_round: fn() -> Step) -> Verdict {
    let scripts = fixed::MODES.map(|mode| {
        vec![
            node(mode, 3),
            announce(PORT),
            own(),
            run_round(),
            own(),
            receive(vec![alive(1, 1)]),
            run_round(),
            own(),
            run_round(),
            own(),
        ]
    });
    property.every(scripts, |case| {
        let (mut latest, mut before_round) = (None, None);
        for (at, step, seen) in case.steps() {
            if *step == run_round() {
                before_round = latest;
            } else if let Response::own(Some(own)) = seen {
                if let Some(before) = before_round.take()
                    && own.heartbeat <= before
                {
                    return Err(Violation::new(at, format!("a heartbeat above {before}"), own.heartbeat));
                }
                latest = Some(own.heartbeat);
            }
        }
        Ok(())
    })
}
