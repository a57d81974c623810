//! The model of a single proposer.

use std::collections::{BTreeMap, BTreeSet};

use ex12_protocol::{Number, Response, Script, Slot, Step, ValueId, value_for};
use judge::{Case, Violation};

use crate::judge::adoption::{Knowledge, offer_rule};
use crate::judge::{Mismatch, is_majority, mismatch};

/// The part of the responses that a check compares.
#[derive(Clone, Copy, PartialEq)]
pub enum Aspect {
    /// Numbers are unique.
    Uniqueness,
    /// Numbers also exceed those of refusals.
    Numbers,
    Quorum,
    /// No quorum is claimed without a majority.
    FalseQuorum,
    /// The number and value in `Accept`.
    Offer,
    /// No `Accept` is unsafe. Sending nothing is safe.
    FalseOffer,
}

/// The model of a proposer.
#[derive(Default)]
struct Model {
    issued: Vec<Number>,
    /// The number that each promising acceptor reported.
    promises: BTreeMap<u16, Option<Number>>,
    refused: BTreeSet<u16>,
    seen: Option<Number>,
    offered: Option<ValueId>,
    knowledge: Knowledge,
}

impl Model {
    fn begin(&mut self, p: Slot, number: Option<Number>) -> Result<(), Mismatch> {
        let number = number.ok_or_else(|| mismatch("a Prepare", "another message"))?;
        let last = self.issued.last().copied();
        self.issued.push(number);
        self.knowledge.begin(Some(number));
        self.promises.clear();
        self.refused.clear();
        self.offered = None;
        if number.proposer != p {
            return Err(mismatch(format!("proposer_id {p}"), number.proposer));
        }
        match last.max(self.seen) {
            Some(limit) if limit >= number => Err(mismatch(format!("a number above {limit:?}"), format!("{number:?}"))),
            _ => Ok(()),
        }
    }

    /// Returns whether the proposal of this age is the current one, or `None` if it does not exist.
    fn is_current(&self, age: u8) -> Option<bool> {
        (usize::from(age) < self.issued.len()).then_some(age == 0)
    }

    /// Returns whether a promise came from an acceptor that a cluster of `total` lacks.
    fn has_acceptor_beyond(&self, total: u16) -> bool {
        self.promises.keys().max().copied().unwrap_or(0) >= total
    }

    fn has_quorum(&self, total: u16) -> bool {
        is_majority(self.promises.len(), usize::from(total))
    }

    /// Returns the expected result of `accept`.
    fn offer(&mut self, own: ValueId, total: u16) -> Option<(Number, ValueId)> {
        let current = self.issued.last().copied().filter(|_| self.has_quorum(total))?;
        let reported = self.promises.values().flatten().max().map(|number| value_for(*number));
        Some((current, *self.offered.get_or_insert(reported.unwrap_or(own))))
    }
}

/// Compares one aspect of the responses with the model.
///
/// The check ends if an acceptor both promises and refuses a proposal, which is unspecified, or if
/// shrinking has made the script impossible.
pub fn matches_model(case: &Case<'_, Script>, aspect: Aspect) -> Result<(), Violation> {
    let mut models = BTreeMap::<Slot, Model>::new();
    for (at, step, seen) in case.steps() {
        let violation = match (step, seen) {
            (Step::prepare { p }, Response::prepare(number)) => {
                let result = models.entry(*p).or_default().begin(*p, *number);
                if matches!(aspect, Aspect::Numbers | Aspect::Uniqueness) {
                    result
                } else {
                    Ok(())
                }
            }
            (Step::promise { p, from, age, accepted }, _) => {
                let model = models.entry(*p).or_default();
                if let Some(number) = model.issued.iter().rev().nth(usize::from(*age)) {
                    let accepted = accepted.map(|under| (under, value_for(under)));
                    model.knowledge.hear(*from, *number, accepted);
                }
                if model.is_current(*age) == Some(true) {
                    let reported = *model.promises.entry(*from).or_insert(*accepted);
                    let is_possible = accepted.as_ref() < model.issued.last();
                    if model.refused.contains(from) || reported != *accepted || !is_possible {
                        return Ok(());
                    }
                }
                Ok(())
            }
            (Step::nack { p, from, age, seen }, _) => {
                let model = models.entry(*p).or_default();
                if let Some(is_current) = model.is_current(*age) {
                    model.seen = model.seen.max((aspect == Aspect::Numbers).then_some(*seen));
                    if is_current && model.promises.contains_key(from) {
                        return Ok(());
                    }
                    model.refused.extend(is_current.then_some(*from));
                }
                Ok(())
            }
            (Step::quorum { p, total } | Step::accept { p, total, .. }, _)
                if models.entry(*p).or_default().has_acceptor_beyond(*total) =>
            {
                return Ok(());
            }
            (Step::quorum { p, total }, Response::quorum(answer)) if aspect == Aspect::Quorum || *answer => {
                if *answer != models.entry(*p).or_default().has_quorum(*total) {
                    return Err(Violation::wrong_value(at, !answer, answer));
                }
                Ok(())
            }
            (Step::accept { p, own, total }, Response::accept(offer)) => {
                let model = models.entry(*p).or_default();
                let right = model.offer(*own, *total);
                match aspect {
                    Aspect::FalseOffer => {
                        let rule = offer_rule(model.has_quorum(*total));
                        let result = model.knowledge.check_offer(*own, usize::from(*total), *offer);
                        result.map_err(|(expected, actual)| Violation::new(at, expected, actual).rule(rule))?;
                        Ok(())
                    }
                    Aspect::Offer if *offer != right => {
                        Err(mismatch(format!("{right:?} as number and value"), format!("{offer:?}")))
                    }
                    _ => Ok(()),
                }
            }
            _ => Ok(()),
        };
        violation.map_err(|(expected, actual)| Violation::new(at, expected, actual))?;
    }
    Ok(())
}
