//! Checks of the loss and corruption of messages.

use ex10_protocol::{Response, Script, Sent, Step, steps::*};
use judge::generators::RELATED_IDS;
use judge::{PropertyRunner, Verdict, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::SEED;
use crate::judge::calls::{drop_all, lossy_network};
use crate::judge::comparison::same_arrivals;
use crate::judge::generators::{endpoint, link};
use crate::judge::statistics::{Tally, probability};

/// Enough messages to detect a rate that is off by 0.1.
const MESSAGES: u16 = 3000;

/// The rates that are tried, in percent.
const RATES: [u8; 5] = [0, 1, 30, 70, 100];

/// R6: `send` gives `Dropped` at `base_drop_rate` or `drop_rate`.
pub fn losses_follow_their_rates(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut verdict = Verdict::Passed;
    for percent in RATES {
        for cause in [lossy_network(SEED, percent), add_drop_rule(None, None, percent, 0)] {
            verdict = verdict.and_then(|| check_rate(property, cause, &Sent::Dropped, probability(percent)));
        }
    }
    verdict
}

/// R6: `send` gives `Corrupted` at `corrupt_rate`.
pub fn corruption_follows_its_rate(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut verdict = Verdict::Passed;
    for percent in RATES {
        let cause = add_drop_rule(None, None, 0, percent);
        verdict = verdict.and_then(|| check_rate(property, cause, &Sent::Corrupted, probability(percent)));
    }
    verdict
}

/// Sends many messages after `cause`. Requires `failure` at this `rate`, and that the rest arrive.
fn check_rate(property: &mut PropertyRunner<Script>, cause: Step, failure: &Sent, rate: f64) -> Verdict {
    property.every(shrink::never([[cause, send(0, 1, MESSAGES)]]), |case| {
        for (at, _, response) in case.steps() {
            let Response::send(results) = response else { continue };
            for (outcome, probability) in [(failure, rate), (&Sent::Arrived, 1.0 - rate)] {
                let tally = Tally::of(results, |sent| *sent == *outcome);
                tally.check(at, &format!("{outcome:?}"), probability)?;
            }
        }
        Ok(())
    })
}

/// R6: `send` applies a `DropRule` exactly if both its ends match, and `None` matches any node.
pub fn loss_rule_applies_only_to_matching_messages(property: &mut PropertyRunner<Script>) -> Verdict {
    let rule = (endpoint(), endpoint()).prop_map(|(from, to)| drop_all(from, to));
    let messages = link().prop_map(|(from, to)| send(from, to, 2));
    let generated = vec(prop_oneof![1 => rule, 3 => messages], 1..10);

    let names_are_compared_inexactly =
        RELATED_IDS.map(|(node, similar)| vec![drop_all(Some(node), None), send(similar, 0, 1)]);

    let verdict = property.cases(64).forall(generated, same_arrivals);
    verdict.and_then(|| property.every(names_are_compared_inexactly, same_arrivals))
}
