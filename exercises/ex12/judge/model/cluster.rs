//! The model of a cluster, and the properties of Paxos.

use std::collections::BTreeMap;

use ex12_protocol::{Event, Named, Response, Script, Step, Vote, cluster_size, is_in};
use judge::{Case, Violation};

use super::learner::Acceptances;
use super::{Mismatch, is_majority, mismatch};

/// The rule that a check enforces.
#[derive(Clone, Copy, PartialEq)]
pub enum Rule {
    /// At most one value is chosen.
    Agreement,
    /// After `stabilize` with a majority, every learner has a value.
    Termination,
}

/// Returns the property that the cluster obeys `rule`.
pub fn obeys(rule: Rule) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| check_script(case, rule)
}

/// Returns the events of a step.
pub fn events(response: &Response) -> &[Event] {
    match response {
        Response::campaign(events)
        | Response::prepares_arrive(events)
        | Response::replies_arrive(events)
        | Response::offer(events)
        | Response::offers_arrive(events)
        | Response::notify(events)
        | Response::stabilize(events) => events.0.as_slice(),
        _ => &[],
    }
}

fn check_script(case: &Case<'_, Script>, rule: Rule) -> Result<(), Violation> {
    let mut model = Model::default();
    for (at, step, response) in case.steps() {
        match *step {
            Step::cluster { acceptors } => model.total = cluster_size(acceptors),
            Step::stabilize { reach, .. } if rule == Rule::Termination => {
                // Shrinking can leave a cluster in which `reach` is not a majority.
                let reached = (0..model.total).filter(|acceptor| is_in(*acceptor, reach));
                if is_majority(reached.count(), model.total) {
                    check_termination(events(response)).map_err(|wrong| wrong.at(at))?;
                }
            }
            _ => {}
        }

        for &event in events(response) {
            if let Event::Voted {
                acceptor,
                proposal,
                vote: Vote::Accepted(_),
            } = event
            {
                model.acceptances.record(proposal, acceptor);
            }
        }

        if rule == Rule::Agreement {
            model.check_agreement().map_err(|wrong| wrong.at(at))?;
        }
    }
    Ok(())
}

/// The history of a cluster.
#[derive(Default)]
struct Model {
    /// The number of acceptors.
    total: usize,
    acceptances: Acceptances,
}

impl Model {
    /// Checks that all chosen proposals have the same value.
    fn check_agreement(&self) -> Result<(), Mismatch> {
        let chosen = self.acceptances.chosen(self.total);
        let Some(lowest) = chosen.first() else { return Ok(()) };

        match chosen.iter().find(|proposal| proposal.value_id != lowest.value_id) {
            Some(other) => mismatch(
                format!("only {:?}, chosen under {:?}", Named(lowest.value_id), lowest.number),
                format!("{:?} is also chosen, under {:?}", Named(other.value_id), other.number),
            ),
            None => Ok(()),
        }
    }
}

/// Checks that every learner has a value after the `events` of a `stabilize`.
fn check_termination(events: &[Event]) -> Result<(), Mismatch> {
    let mut last_answers = BTreeMap::new();
    for event in events {
        if let Event::Learned { learner, value_id } = *event {
            last_answers.insert(learner, value_id);
        }
    }
    if last_answers.is_empty() {
        return mismatch("a value is chosen", "no acceptor accepts anything");
    }

    for (learner, answer) in last_answers {
        if answer.is_none() {
            return mismatch(format!("learner{learner}.learned_value(..) == Some(..)"), "None");
        }
    }
    Ok(())
}
