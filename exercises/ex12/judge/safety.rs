//! Agreement, validity and the invariants of acceptors, in clusters under random schedules.

use std::collections::{BTreeMap, BTreeSet};

use ex12_protocol::{Event, Number, Reply, RoleIndex, Script, ValueId, Vote};
use judge::{Case, PropertyRunner, Verdict};

use crate::judge::cluster::{MANY_SCHEDULES, SCHEDULES, check_events, check_schedules};
use crate::judge::learner::Acceptances;
use crate::judge::search;
use crate::judge::vacuity::About;
use crate::judge::{is_majority, mismatch};

/// R9: two different values are never both accepted by a majority.
pub fn at_most_one_value_is_chosen(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| {
        let mut votes = BTreeMap::<(Number, ValueId), BTreeSet<RoleIndex>>::new();
        let mut chosen: Option<(Number, ValueId)> = None;
        check_events(case, |total, event| {
            let Event::Voted(acceptor, number, value_id, Vote::Accepted(_)) = event else {
                return Ok(());
            };
            let voters = votes.entry((*number, *value_id)).or_default();
            voters.insert(*acceptor);
            if !is_majority(voters.len(), total) {
                return Ok(());
            }
            let (before, first) = *chosen.get_or_insert((*number, *value_id));
            match first == *value_id {
                true => Ok(()),
                false => Err(mismatch(
                    format!("only value {first}, chosen under {before:?}"),
                    format!("value {value_id} is chosen under {number:?}"),
                )),
            }
        })
    };
    let verdict =
        check_schedules(property, MANY_SCHEDULES, predicate).and_then(|| search::explore(property, predicate));
    property.require_progress(verdict, About::Choices.progress())
}

/// R8, R9: a learner returns a value only if it has heard that a majority accepted it under one
/// number.
pub fn learners_learn_only_chosen_values(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_schedules(property, SCHEDULES, |case| {
        let mut tallies = BTreeMap::<RoleIndex, Acceptances>::new();
        check_events(case, |total, event| match event {
            Event::Told(learner, acceptor, number, value_id) => {
                tallies.entry(*learner).or_default().hear(*number, *value_id, *acceptor);
                Ok(())
            }
            Event::Learned(learner, known @ Some(value_id)) => {
                let chosen = tallies.entry(*learner).or_default().chosen(total);
                chosen.contains(value_id).then_some(()).ok_or_else(|| {
                    mismatch(
                        format!("learner {learner} returns {:?}", chosen.first()),
                        format!("{known:?}"),
                    )
                })
            }
            _ => Ok(()),
        })
        .map_err(|violation| violation.rule("R8: a value is learned only from a majority under one number."))
    });
    property.require_progress(verdict, About::Learning.progress())
}

/// R9: all learners learn the same value, and keep it.
pub fn learners_never_disagree(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_schedules(property, MANY_SCHEDULES, |case| {
        let mut known: Option<(RoleIndex, ValueId)> = None;
        let mut knowing = BTreeSet::new();
        check_events(case, |_, event| match event {
            Event::Learned(learner, Some(value_id)) => {
                let (first, before) = *known.get_or_insert((*learner, *value_id));
                knowing.insert(*learner);
                match before == *value_id {
                    true => Ok(()),
                    false => Err(mismatch(
                        format!("value {before}, which learner {first} has learned"),
                        format!("learner {learner} returns {value_id}"),
                    )),
                }
            }
            Event::Learned(learner, None) if knowing.contains(learner) => {
                Err(mismatch(format!("learner {learner} keeps its value"), "None"))
            }
            _ => Ok(()),
        })
    });
    property.require_progress(verdict, About::Learning.progress())
}

/// R9: every value sent to acceptors or learned is one that a proposer wanted.
pub fn only_proposed_values_are_sent_or_learned(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_schedules(property, SCHEDULES, |case| {
        let (mut own_values, mut offers) = (BTreeSet::new(), BTreeSet::new());
        check_events(case, |_, event| match event {
            Event::Offered(_, own, offer) => {
                own_values.insert(*own);
                let Some((_, value_id)) = offer else { return Ok(()) };
                offers.insert(*value_id);
                let is_wanted = own_values.contains(value_id);
                is_wanted
                    .then_some(())
                    .ok_or_else(|| mismatch("a value that a proposer wanted", value_id))
            }
            Event::Learned(_, Some(value_id)) if !offers.contains(value_id) => {
                Err(mismatch("a value that was proposed", value_id))
            }
            _ => Ok(()),
        })
    });
    property.require_progress(verdict, About::Offers.progress())
}

/// R2, R3, R9: an acceptor never promises or accepts a number below one that it has already
/// promised or accepted.
pub fn acceptors_keep_their_promises(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_schedules(property, SCHEDULES, |case| {
        let mut bound = BTreeMap::<RoleIndex, Number>::new();
        let mut has_acceptance = false;
        let result = check_events(case, |_, event| {
            has_acceptance |= matches!(event, Event::Voted(_, _, _, Vote::Accepted(_)));
            let (acceptor, number, verb) = match event {
                Event::Asked(acceptor, asked, Reply::Promise { .. }) => (acceptor, asked, "promises"),
                Event::Voted(acceptor, number, _, Vote::Accepted(_)) => (acceptor, number, "accepts"),
                _ => return Ok(()),
            };
            let bound = bound.entry(*acceptor).or_insert(*number);
            if *bound > *number {
                return Err(mismatch(
                    format!("a{acceptor} refuses numbers below {bound:?}"),
                    format!("it {verb} {number:?}"),
                ));
            }
            *bound = *number;
            Ok(())
        });

        let rule = if has_acceptance {
            "R3: promising and accepting both bind an acceptor, which then refuses lower numbers."
        } else {
            "R2: an acceptor promises no number below one that it has promised."
        };
        result.map_err(|violation| violation.rule(rule))
    });
    property.require_progress(verdict, About::Acceptances.progress())
}

/// R4, R9: a promise reports the acceptor's highest-numbered accepted value.
pub fn promises_report_the_highest_accepted_proposal(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = check_schedules(property, SCHEDULES, |case| {
        let mut accepted = BTreeMap::<RoleIndex, (Number, ValueId)>::new();
        check_events(case, |_, event| match event {
            Event::Voted(acceptor, number, value_id, Vote::Accepted(_)) => {
                let last = accepted.entry(*acceptor).or_insert((*number, *value_id));
                if last.0 <= *number {
                    *last = (*number, *value_id);
                }
                Ok(())
            }
            Event::Asked(acceptor, _, Reply::Promise { accepted: reported, .. }) => {
                let truth = accepted.get(acceptor).copied();
                (truth == *reported)
                    .then_some(())
                    .ok_or_else(|| mismatch(format!("a{acceptor} reports {truth:?}"), format!("{reported:?}")))
            }
            _ => Ok(()),
        })
        .map_err(|violation| violation.rule("R4: a promise reports what the acceptor last accepted."))
    });
    property.require_progress(verdict, About::Promises.progress())
}
