//! Generates the histories of a single proposer: several proposals, whose answers arrive in any
//! order, late, twice or never.
//!
//! Each acceptor has one answer to each proposal, and its reports never decrease.

use std::ops::RangeInclusive;

use ex12_protocol::{EMPTY, Number, RoleIndex, Step, ValueId, steps::*};
use proptest::{bool::weighted, collection::vec, prelude::*};

use super::{SMALL_ROUNDS, role_ids, small_numbers};

/// The lowest of a proposer's own values, which differ from reported values.
pub const OWN: ValueId = 9000;
/// A round above all that a script's own proposer reaches without a `Nack`.
pub const FAR_AHEAD: u64 = 999;

/// A kind of history. Each `f64` is a probability.
#[derive(Clone)]
pub struct Shape {
    pub acceptors: RangeInclusive<usize>,
    pub proposals: RangeInclusive<usize>,
    /// The number of messages that arrive during each proposal.
    pub deliveries: RangeInclusive<usize>,
    /// An acceptor answers a proposal with a `Nack`.
    pub refusal: f64,
    /// An acceptor has accepted something since the previous proposal.
    pub acceptance: f64,
    /// A message answers an earlier proposal, if there is one.
    pub lateness: f64,
    /// The proposer is queried after a message. It is always queried before the next proposal.
    pub querying: f64,
    pub query: Query,
}

/// The calls that show the state of the proposer.
#[derive(Clone, Copy)]
pub enum Query {
    None,
    Quorum,
    Accept,
}

/// One proposal, for which only promises without a report arrive.
pub const PROMISES: Shape = Shape {
    acceptors: 1..=5,
    proposals: 1..=1,
    deliveries: 1..=11,
    refusal: 0.0,
    acceptance: 0.0,
    lateness: 0.0,
    querying: 1.0,
    query: Query::Quorum,
};

/// One proposal, and the messages that arrive until the next proposal.
#[derive(Debug, Clone)]
struct Attempt {
    /// The answer of each acceptor.
    answers: Vec<Answer>,
    deliveries: Vec<Delivery>,
}

/// An acceptor's answer to one proposal.
#[derive(Debug, Clone, Copy)]
struct Answer {
    /// The `highest_seen` of the `Nack`, if the acceptor refuses.
    refusal: Option<Number>,
    /// The proposal that the acceptor has accepted since its previous answer.
    acceptance: Option<Number>,
}

/// The arrival of a message.
#[derive(Debug, Clone, Copy)]
struct Delivery {
    from: RoleIndex,
    /// The number of proposals that have begun since the proposal that the message answers.
    age: usize,
    /// If the proposer is queried afterwards, the value that it then wants.
    query: Option<ValueId>,
}

/// Generates a history of this `shape`.
pub fn histories(shape: Shape) -> impl Strategy<Value = Vec<Step>> {
    (role_ids(), shape.acceptors.clone()).prop_flat_map(move |(id, total)| {
        let proposer = Proposer {
            id,
            total,
            query: shape.query,
        };
        let attempts = vec(attempts(&shape, total), shape.proposals.clone());
        attempts.prop_map(move |attempts| proposer.script(&attempts))
    })
}

fn attempts(shape: &Shape, total: usize) -> impl Strategy<Value = Attempt> + use<> {
    let answers = vec(answers(shape), total);
    let deliveries = vec(deliveries(shape, total), shape.deliveries.clone());
    (answers, deliveries).prop_map(|(answers, deliveries)| Attempt { answers, deliveries })
}

fn answers(shape: &Shape) -> impl Strategy<Value = Answer> + use<> {
    // A late `Nack` with a low round is below the proposer's current number.
    let round = prop_oneof![3 => 0..10_u64, 1 => 10..40_u64, 1 => FAR_AHEAD..2 * FAR_AHEAD];
    let seen = (round, 0..6_u64).prop_map(|(round, proposer)| Number { round, proposer });

    let refusal = sometimes(shape.refusal, seen);
    let acceptance = sometimes(shape.acceptance, small_numbers());
    (refusal, acceptance).prop_map(|(refusal, acceptance)| Answer { refusal, acceptance })
}

fn deliveries(shape: &Shape, total: usize) -> impl Strategy<Value = Delivery> + use<> {
    let late_age = sometimes(shape.lateness, prop_oneof![2 => Just(1), 1 => 2..=3_usize]);
    let own_value = prop_oneof![1 => Just(EMPTY), 5 => OWN..OWN + 9];
    let query = sometimes(shape.querying, own_value);

    (0..total, late_age, query).prop_map(|(from, late_age, query)| Delivery {
        from,
        age: late_age.unwrap_or(0),
        query,
    })
}

/// Generates one of `values` with this `probability`, which may be 0 or 1, and otherwise `None`.
fn sometimes<S: Strategy>(probability: f64, values: S) -> impl Strategy<Value = Option<S::Value>> {
    (weighted(probability), values).prop_map(|(is_present, value)| is_present.then_some(value))
}

/// Returns enough calls to `prepare` that the next number exceeds all [`small_numbers`].
fn pass_small_numbers(id: u64) -> Vec<Step> {
    vec![prepare(id); SMALL_ROUNDS as usize]
}

/// Returns a number of a proposer that no script creates.
pub fn rival_number(round: u64) -> Number {
    const RIVAL: u64 = 8;

    Number { round, proposer: RIVAL }
}

/// The proposer of a history.
#[derive(Clone, Copy)]
struct Proposer {
    id: u64,
    /// The number of acceptors.
    total: usize,
    query: Query,
}

impl Proposer {
    /// Returns the calls of these `attempts`.
    fn script(self, attempts: &[Attempt]) -> Vec<Step> {
        let mut script = Vec::new();

        // A promise reports only numbers below the promised number.
        let mut answers = attempts.iter().flat_map(|attempt| &attempt.answers);
        if answers.any(|answer| answer.acceptance.is_some()) {
            script.extend(pass_small_numbers(self.id));
        }

        for (index, attempt) in attempts.iter().enumerate() {
            script.push(prepare(self.id));
            for delivery in &attempt.deliveries {
                script.push(self.delivery_step(delivery, &attempts[..=index]));
                if let Some(own) = delivery.query {
                    script.extend(self.query_steps(own));
                }
            }
            script.extend(self.query_steps(OWN));
        }

        script.push(prepare(self.id));
        script.extend(self.query_steps(OWN));
        script
    }

    /// Returns the step of `delivery`, which happens during the last of `attempts`.
    fn delivery_step(self, delivery: &Delivery, attempts: &[Attempt]) -> Step {
        let from = delivery.from;

        let current = attempts.len() - 1;
        let age = delivery.age.min(current);
        let answered = current - age;
        if let Some(seen) = attempts[answered].answers[from].refusal {
            return nack(self.id, from, age, self.avoid_own_id(seen));
        }

        let mut report = None;
        for attempt in &attempts[..=answered] {
            report = report.max(attempt.answers[from].acceptance);
        }
        promise(self.id, from, age, report.map(|number| self.avoid_own_id(number)))
    }

    /// Returns the queries of this history. `own` is the value for `accept`.
    fn query_steps(self, own: ValueId) -> Vec<Step> {
        let Self { id, total, query } = self;
        match query {
            Query::None => Vec::new(),
            Query::Quorum => vec![quorum(id, total)],
            Query::Accept => vec![accept(id, own, total)],
        }
    }

    /// Makes `number` a number of another proposer, because a script cannot predict the numbers of
    /// this proposer. IDs from the own ID upwards move up by one, which keeps their order.
    fn avoid_own_id(self, mut number: Number) -> Number {
        if number.proposer >= self.id {
            number.proposer += 1;
        }
        number
    }
}
