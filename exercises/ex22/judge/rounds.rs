//! Whom a node speaks to, and what it says.

use crate::judge::{alive, some_news};
use ex22_protocol::{Mode, News, Node, Response, SELF, Script, State, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};
use std::collections::{BTreeMap, BTreeSet};

fn any_mode() -> impl Strategy<Value = Mode> {
    select(vec![Mode::Push, Mode::Pull, Mode::PushPull])
}

/// The others that live, by the news so far, and to how many of them a round speaks.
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
            Step::hear { news } => news.iter().for_each(|news| self.hear(news)),
            _ => {}
        }
    }

    fn hear(&mut self, news: &News) {
        let told = (news.heartbeat, news.state);
        let known = self.known.entry(news.node).or_insert(told);
        *known = told.max(*known);
    }

    fn living(&self) -> BTreeSet<Node> {
        let living = self.known.iter().filter(|(_, (_, state))| *state == State::Alive);
        living.map(|(node, _)| *node).filter(|node| *node != SELF).collect()
    }
}

/// R6: peers are different members that live, not the node itself, and as many as the fan-out says, if there are.
pub fn peers_are_others_that_live(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => some_news().prop_map(hear), 3 => Just(peers())];
    let script = (0..6_u8, any::<bool>(), vec(step, 1..10)).prop_map(|(fanout, is_there, steps)| {
        let mut script = vec![node(Mode::PushPull, fanout)];
        script.extend(is_there.then(|| announce(7000)));
        script.extend(steps);
        script
    });
    property.cases(64).forall(script, |case: &Case<'_, Script>| {
        let mut model = Model::default();
        for (at, step, seen) in case.steps() {
            if let Response::peers(peers) = seen {
                let living = model.living();
                let different: BTreeSet<Node> = peers.iter().copied().collect();
                if different.len() < peers.len() || !different.is_subset(&living) {
                    return Err(Violation::at(
                        at,
                        format!("expected different nodes of those that live, {living:?}"),
                    ));
                }
                let count = model.fanout.min(living.len());
                if peers.len() != count {
                    return Err(Violation::at(
                        at,
                        format!("expected {count} peers, there are {}", peers.len()),
                    ));
                }
            }
            model.after(step);
        }
        Ok(())
    })
}

/// R6: each member that lives has the same chance to be drawn.
pub fn peers_are_drawn_at_random(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (4..9_u8, 1..4_u8).prop_map(|(others, fanout)| {
        let all = (1..=others).map(|node| alive(node, 1)).collect();
        vec![node(Mode::Push, fanout), hear(all), draws(600)]
    });
    property.cases(4).forall(script, |case: &Case<'_, Script>| {
        let mut model = Model::default();
        for (at, step, seen) in case.steps() {
            if let (Step::draws { times }, Response::draws(counts)) = (step, seen) {
                let living = model.living();
                let chance = model.fanout.min(living.len()) as f64 / living.len().max(1) as f64;
                // Hoeffding 1963: of n independent draws the count is further off its mean once in 10^12 times.
                let times = f64::from(*times);
                let off = (times * 2e12_f64.ln() / 2.0).sqrt();
                let drawn: BTreeMap<Node, u32> = counts.iter().copied().collect();
                for node in living {
                    let count = f64::from(drawn.get(&node).copied().unwrap_or(0));
                    if (count - times * chance).abs() > off {
                        let text = format!(
                            "n{node} was drawn {count} times of {times}, it should be about {:.0}",
                            times * chance
                        );
                        return Err(Violation::at(at, text));
                    }
                }
            }
            model.after(step);
        }
        Ok(())
    })
}

/// A node that knows some others, and rounds that are looked at in some way.
fn rounds(fanout: impl Strategy<Value = u8>, look: fn() -> Step) -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![2 => some_news().prop_map(hear), 3 => Just(look())];
    (any_mode(), fanout, vec(step, 1..7)).prop_map(|(mode, fanout, steps)| {
        let mut script = vec![node(mode, fanout), announce(7000)];
        script.extend(steps);
        script
    })
}

/// R7: a round is a message of the node's mode for each peer, with all that it knows and a new heartbeat of its own.
pub fn a_round_speaks_to_as_many_as_it_should(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(64).forall(rounds(0..6_u8, round), matches_reference)
}

/// R7, R17: `gossip_to_peers` says for whom each message is; if the fan-out is large enough, everybody who lives gets one.
pub fn messages_have_addressees(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(48)
        .forall(rounds(5..9_u8, addressed_round), matches_reference)
}

/// R14: the future of a round can be given to `tokio::spawn`.
pub fn a_round_can_run_in_a_task(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(16)
        .forall(rounds(0..6_u8, round_in_a_task), matches_reference)
}
