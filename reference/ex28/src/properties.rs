//! Property-based tests for merge functions.
//!
//! The tests compare entire states. Comparing only a visible value, such as a counter's total,
//! would miss merges that corrupt internal state.

use proptest::strategy::{Strategy, ValueTree};
use proptest::test_runner::TestRunner;
use std::fmt::Debug;

/// A state that can be merged with another of the same type.
pub trait Mergeable: Clone + PartialEq + Debug {
    /// Merges `other` into `self`.
    fn merge(&mut self, other: &Self);
}

/// An algebraic property of merging. `a + b` denotes `b` merged into `a`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Law {
    /// `a + b == b + a`.
    Commutativity,
    /// `(a + b) + c == a + (b + c)`.
    Associativity,
    /// `a + a == a`.
    Idempotence,
    /// `(a + b) + a == a + b` and `(a + b) + b == a + b`: merging an input again has no effect.
    Inflation,
}

/// All laws.
const LAWS: [Law; 4] = [Law::Commutativity, Law::Associativity, Law::Idempotence, Law::Inflation];

fn sum<T: Mergeable>(a: &T, b: &T) -> T {
    let mut sum = a.clone();
    sum.merge(b);
    sum
}

impl Law {
    /// Returns whether the property is satisfied for these states.
    fn holds<T: Mergeable>(self, a: &T, b: &T, c: &T) -> bool {
        let both = sum(a, b);
        match self {
            Self::Commutativity => both == sum(b, a),
            Self::Associativity => sum(&both, c) == sum(a, &sum(b, c)),
            Self::Idempotence => sum(a, a) == *a,
            Self::Inflation => sum(&both, a) == both && sum(&both, b) == both,
        }
    }
}

/// Tests all properties on `cases` random triples of states. Returns each violated property once.
pub fn broken_laws<S>(states: S, cases: u32) -> Vec<Law>
where
    S: Strategy,
    S::Value: Mergeable,
{
    let mut runner = TestRunner::default();
    let mut draw = || states.new_tree(&mut runner).ok().map(|tree| tree.current());
    let mut broken = Vec::new();
    for _ in 0..cases {
        // Skip the case if the strategy fails to generate a value.
        let (Some(a), Some(b), Some(c)) = (draw(), draw(), draw()) else {
            continue;
        };
        let found = LAWS.into_iter().filter(|law| !law.holds(&a, &b, &c));
        for law in found {
            if !broken.contains(&law) {
                broken.push(law);
            }
        }
    }
    broken
}
