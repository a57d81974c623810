//! Checks of the loss and corruption of messages.

use ex10_protocol::{Lifetime, Response, Script, Sent, Step, steps::*};
use judge::generators::RELATED_IDS;
use judge::{PropertyRunner, Verdict, shrink};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::calls::{drop_all, lossy_network, send_one, separate};
use crate::judge::comparison::{compare, same_arrivals};
use crate::judge::generators::{RULE_NODES, endpoint};
use crate::judge::statistics::{Tally, probability};
use crate::judge::{CERTAIN, HALF, SEED};

/// Enough messages to detect a rate that is off by 0.1.
const MESSAGES: u16 = 3000;

/// The rates of a loss rule, in percent.
#[derive(Debug, Clone, Copy)]
struct Rates {
    dropped: u8,
    corrupted: u8,
}

const fn drops(dropped: u8) -> Rates {
    Rates { dropped, corrupted: 0 }
}

const fn corrupts(corrupted: u8) -> Rates {
    Rates { dropped: 0, corrupted }
}

const fn drops_and_corrupts(percent: u8) -> Rates {
    Rates {
        dropped: percent,
        corrupted: percent,
    }
}

/// The probabilities that decide what happens to a message.
pub struct Odds {
    /// The probability that the message is not lost.
    pub kept: f64,
    /// The probability that a message that is not lost is not corrupted either.
    pub intact: f64,
}

/// R6: the base loss, and then each rule's loss and corruption, are independent draws.
pub fn losses_follow_their_rates(property: &mut PropertyRunner<Script>) -> Verdict {
    // No network corrupts in one rule and drops in another, so the order of rules is irrelevant.
    let networks = [
        (0, vec![drops(0)]),
        (1, vec![]),
        (30, vec![]),
        (CERTAIN, vec![corrupts(CERTAIN)]),
        (0, vec![drops_and_corrupts(CERTAIN)]),
        (0, vec![drops_and_corrupts(HALF)]),
        (HALF, vec![drops(HALF)]),
        (HALF, vec![corrupts(60)]),
        (0, vec![drops(HALF), drops(HALF)]),
        (0, vec![corrupts(HALF), corrupts(HALF)]),
    ];

    let mut verdict = Verdict::Passed;
    for (base_percent, rules) in networks {
        let mut setup = vec![lossy_network(SEED, base_percent)];
        let mut odds = Odds {
            kept: 1.0 - probability(base_percent),
            intact: 1.0,
        };
        for rule in rules {
            setup.push(add_drop_rule(None, None, rule.dropped, rule.corrupted));
            odds.kept *= 1.0 - probability(rule.dropped);
            odds.intact *= 1.0 - probability(rule.corrupted);
        }
        verdict = verdict.and_then(|| check_losses(property, setup, &odds));
    }
    verdict
}

/// Sends many messages from node 0 after `setup`, and requires that their results fit the `odds`.
pub fn check_losses(property: &mut PropertyRunner<Script>, setup: Vec<Step>, odds: &Odds) -> Verdict {
    let script = [setup, vec![send(0, 1, MESSAGES)]].concat();
    let probabilities = [
        (Sent::Arrived, odds.kept * odds.intact),
        (Sent::Dropped, 1.0 - odds.kept),
        (Sent::Corrupted, odds.kept * (1.0 - odds.intact)),
        (Sent::Changed, 0.0),
        (Sent::Partitioned, 0.0),
        (Sent::Other, 0.0),
    ];

    property.every(shrink::never([script]), |case| {
        for (at, _, response) in case.steps() {
            let Response::send(results) = response else { continue };
            for (outcome, probability) in probabilities {
                let tally = Tally::of(results, |sent| *sent == outcome);
                tally.check(at, &format!("results are {outcome:?}"), probability)?;
            }
        }
        Ok(())
    })
}

/// R6: a loss rule applies exactly to the matching messages that no partition blocks.
pub fn loss_rule_applies_only_to_matching_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let certain_rates = select(vec![drops(CERTAIN), corrupts(CERTAIN), drops(0)]);
    let rule = (endpoint(), endpoint(), certain_rates)
        .prop_map(|(from, to, rates)| add_drop_rule(from, to, rates.dropped, rates.corrupted));
    let messages = (0..RULE_NODES, 0..RULE_NODES).prop_map(|(from, to)| send(from, to, 2));
    let generated = vec(prop_oneof![1 => rule, 3 => messages], 1..10);

    let mut fixed = Vec::new();
    for (node, similar) in RELATED_IDS {
        let similar_name_matches_or_healing_removes_rules = vec![
            drop_all(Some(node), None),
            add_drop_rule(None, Some(node), 0, CERTAIN),
            send_one(similar, 0),
            send_one(0, similar),
            heal_all(),
            heal_expired(),
            send_one(node, 0),
            send_one(0, node),
        ];
        fixed.push(similar_name_matches_or_healing_removes_rules);
    }
    let loss_comes_before_the_partition = vec![
        lossy_network(SEED, CERTAIN),
        drop_all(None, None),
        separate(0, 1, Lifetime::Forever),
        send_one(0, 1),
        send_one(1, 0),
    ];
    fixed.push(loss_comes_before_the_partition);

    // A message that two rules lose in different ways may give either error.
    let verdict = property.cases(64).forall(generated, same_arrivals);
    verdict.and_then(|| compare(property, &fixed))
}
