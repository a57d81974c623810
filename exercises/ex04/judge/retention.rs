//! The time for which a member that is dead stays listed.

use ex04_protocol::State::Dead;
use ex04_protocol::{Response, SHORT_INTERVAL, Script, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::messages::{alive, report, silence};
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P2};

/// R12: a `Dead` member is forgotten some time after `dead_retention`, and live members stay.
pub fn dead_members_are_removed_after_dead_retention(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scenarios = Vec::new();
    for retention in [3, 8] {
        for death in [report(P2, Dead, 0), pass_until_gone(P2)] {
            let start = Scenario::configured(2, |config| {
                config.interval = SHORT_INTERVAL;
                config.retention = retention;
            });
            scenarios.push(
                start
                    .then([silence(P2), death, pass(2 * retention + 30)])
                    .returns(members(), Response::members(alive([P1]))),
            );
        }
    }
    play(property, scenarios)
}
