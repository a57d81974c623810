//! Checks of proposers in clusters under random schedules.

use std::collections::{BTreeMap, BTreeSet};

use ex12_protocol::steps::{campaign, cluster, offer};
use ex12_protocol::{AcceptorSet, Event, Number, Reply, RoleIndex, Script, ValueId};
use judge::{Case, PropertyRunner, Verdict, ensure, shrink};

use crate::judge::cluster::{MANY_SCHEDULES, SCHEDULES, check_events, check_schedules};
use crate::judge::vacuity::About;
use crate::judge::{Mismatch, is_majority, mismatch};

/// R1, R9: proposal numbers are unique, and those of each proposer increase.
pub fn proposal_numbers_are_unique_and_increase(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(property, SCHEDULES, |case| {
        let mut owners = BTreeMap::<Number, RoleIndex>::new();
        let mut limits = BTreeMap::<RoleIndex, Number>::new();
        check_events(case, |_, event| match event {
            Event::Began(proposer, None) => Err(mismatch("a Prepare", format!("another message from p{proposer}"))),
            Event::Began(proposer, Some(number)) => {
                if let Some(owner) = owners.insert(*number, *proposer) {
                    return Err(mismatch(
                        "an unused number",
                        format!("p{owner} and p{proposer} both use {number:?}"),
                    ));
                }
                match limits.insert(*proposer, *number) {
                    Some(limit) if limit >= *number => {
                        Err(mismatch(format!("a number above {limit:?}"), format!("{number:?}")))
                    }
                    _ => Ok(()),
                }
            }

            _ => Ok(()),
        })
        .map_err(|violation| violation.rule("R1: no proposal number is used twice."))
    })
}

/// R7, R5, R9: a proposer sends `Accept` only after promises from a majority, with a value that
/// those promises allow, and with one value for each number.
pub fn proposers_send_only_safe_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| {
        let mut proposers = BTreeMap::<RoleIndex, Knowledge>::new();
        let mut has_quorum = false;
        let result = check_events(case, |total, event| {
            match *event {
                Event::Began(p, number) => proposers.entry(p).or_default().begin(number),
                Event::Heard(p, from, Reply::Promise { number, accepted }) => {
                    proposers.entry(p).or_default().hear(from.into(), number, accepted);
                }
                Event::Offered(p, own, offer) => {
                    let knowledge = proposers.entry(p).or_default();
                    has_quorum = is_majority(knowledge.promises.len(), total);
                    knowledge.check_offer(own, total, offer)?;
                }
                _ => {}
            }
            Ok(())
        });

        result.map_err(|violation| violation.rule(offer_rule(has_quorum)))
    };
    // Random schedules seldom make a proposer hear of its own earlier value and of a newer one.
    let overtaken = vec![
        cluster(3),
        campaign(0, 0b011, AcceptorSet::MAX),
        offer(0, 0b001),
        campaign(1, 0b110, AcceptorSet::MAX),
        offer(1, 0b110),
        campaign(0, 0b011, AcceptorSet::MAX),
        offer(0, 0b011),
    ];
    let verdict = check_schedules(property, MANY_SCHEDULES, predicate)
        .and_then(|| property.every(shrink::by_steps([overtaken]), predicate));
    property.require_progress(verdict, About::Offers.progress())
}

/// Returns the rule that an unsafe `Accept` breaks.
pub fn offer_rule(has_quorum: bool) -> &'static str {
    if has_quorum {
        "R7: an `Accept` has the current number, and the one value that the promises allow."
    } else {
        "R5: a proposer sends `Accept` only after a majority has promised its current proposal."
    }
}

/// The messages that a proposer has sent and received, which determine the offers that are safe.
#[derive(Default)]
pub struct Knowledge {
    current: Option<Number>,
    /// The report in each acceptor's promise for the current proposal.
    promises: BTreeMap<u16, Option<(Number, ValueId)>>,
    /// The proposals that any promise has reported.
    reported: BTreeSet<(Number, ValueId)>,
    offers: BTreeMap<Number, ValueId>,
    own_values: BTreeSet<ValueId>,
}

impl Knowledge {
    /// Records the start of a proposal.
    pub fn begin(&mut self, number: Option<Number>) {
        self.current = number;
        self.promises.clear();
    }

    /// Records a promise for `number`.
    pub fn hear(&mut self, from: u16, number: Number, accepted: Option<(Number, ValueId)>) {
        self.reported.extend(accepted);
        if self.current == Some(number) {
            self.promises.insert(from, accepted);
        }
    }

    /// Checks a result of `accept` against P2c ("Paxos Made Simple", section 2.2).
    ///
    /// Any majority of the promises will do, and so will the value of any known proposal that is
    /// at least as high as the highest that this majority reports.
    pub fn check_offer(
        &mut self,
        own: ValueId,
        total: usize,
        offer: Option<(Number, ValueId)>,
    ) -> Result<(), Mismatch> {
        self.own_values.insert(own);
        let Some((number, value_id)) = offer else { return Ok(()) };
        let actual = || format!("an Accept with value {value_id} under {number:?}");
        match self.offers.get(&number) {
            Some(first) if *first == value_id => return Ok(()),
            Some(first) => return Err(mismatch(format!("value {first} again under {number:?}"), actual())),
            None => {}
        }
        if self.current != Some(number) {
            return Err(mismatch(format!("the current number, {:?}", self.current), actual()));
        }
        let count = self.promises.len();
        ensure!(
            is_majority(count, total),
            mismatch(format!("None, with {count} promises from {total} acceptors"), actual())
        );
        let mut reports: Vec<_> = self.promises.values().copied().collect();
        reports.sort_unstable();
        let floor = reports[total / 2].map(|(under, _)| under);
        let offered = self.offers.iter().map(|(under, value)| (*under, *value));
        let mut known = self.reported.iter().copied().chain(offered);
        let is_free = floor.is_none() && self.own_values.contains(&value_id);
        if !is_free && !known.any(|(under, value)| Some(under) >= floor && value == value_id) {
            let expected = match reports[count - 1] {
                Some((under, value)) => format!("value {value}, which a promise reports under {under:?}"),
                None => format!("the proposer's own value, {own}"),
            };
            return Err(mismatch(expected, actual()));
        }
        self.offers.insert(number, value_id);
        Ok(())
    }
}
