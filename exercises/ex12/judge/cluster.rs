//! Agreement and termination of a cluster under random schedules.

use ex12_protocol::{AcceptorSet, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::histories::cluster::{set_of, settling_schedules};
use crate::judge::model::cluster::{Rule, obeys};
use crate::judge::{progress, search};

/// The number of schedules for a rule.
const SCHEDULES: u32 = 320;

/// R11: two different values are never both accepted by a majority.
pub fn at_most_one_value_is_chosen(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [own_report_beats_a_newer_report()];

    let verdict = property
        .cases(SCHEDULES)
        .forall(settling_schedules(), obeys(Rule::Agreement))
        .and_then(|| property.every(fixed, obeys(Rule::Agreement)))
        .and_then(|| search::explore(property, Rule::Agreement));
    property.require_progress(verdict, progress::cluster_accepts())
}

/// R12: a proposer that is alone with a majority gets a value chosen and learned within two
/// attempts.
pub fn sole_proposer_with_a_majority_gets_a_value_chosen(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(SCHEDULES)
        .forall(settling_schedules(), obeys(Rule::Termination))
}

/// Returns a schedule in which p0 hears of its own earlier value from a0, and from a1 of a newer
/// value, which p1 has got chosen. Random schedules seldom get there.
fn own_report_beats_a_newer_report() -> Vec<Step> {
    const ALL_REPLY: AcceptorSet = AcceptorSet::MAX;

    let first_majority = set_of(&[0, 1]);
    let second_majority = set_of(&[1, 2]);
    vec![
        cluster(3),
        campaign(0, first_majority, ALL_REPLY),
        offer(0, set_of(&[0])),
        campaign(1, second_majority, ALL_REPLY),
        offer(1, second_majority),
        campaign(0, first_majority, ALL_REPLY),
        offer(0, first_majority),
    ]
}
