//! Sample states for `broken_laws`, with correct and faulty merges.

use ex28::properties::{Law as ReportedLaw, Mergeable, broken_laws};
use ex28_protocol::{Law, Merge};
use proptest::{collection::vec, prelude::*};
use runner::collections::VecSet;
use runner::sorting::sort;
use std::fmt;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};

/// The numbers from which states are built. Zero is left out, because it equals its own double.
const NUMBERS: Range<u64> = 1..1000;
/// The number of different notes.
const NOTES: u64 = 9;

/// A number that is merged as `kind` says, with a note that merging leaves unchanged.
#[derive(Clone)]
struct Number {
    kind: Merge,
    value: u64,
    note: u64,
}

impl PartialEq for Number {
    fn eq(&self, other: &Self) -> bool {
        let compares_notes = self.kind == Merge::Noted;
        self.value == other.value && (!compares_notes || self.note == other.note)
    }
}

impl fmt::Debug for Number {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.kind {
            Merge::IgnoredNote => write!(f, "{} (note {})", self.value, self.note),
            _ => write!(f, "{}", self.value),
        }
    }
}

impl Mergeable for Number {
    fn merge(&mut self, other: &Self) {
        let own = self.value;
        let their = other.value;

        self.value = match self.kind {
            Merge::Sum => own.wrapping_add(their),
            Merge::KeepOwn => own,
            Merge::TakeOther => their,
            Merge::Average => own.midpoint(their),
            Merge::Difference => own.wrapping_sub(their),
            Merge::Step => own + u64::from(their > own),
            Merge::Zero => 0,
            Merge::RockPaperScissors if their == (own + 1) % 3 => their,
            Merge::RockPaperScissors => own,
            Merge::GrowsForRemainder(remainder) if own == their && own % 3 == u64::from(remainder) => own + 1,
            Merge::GrowsForRemainder(_) | Merge::Maximum | Merge::IgnoredNote | Merge::Union | Merge::Noted => {
                own.max(their)
            }
        };
    }
}

/// A set that is merged by union.
#[derive(Debug, Clone, PartialEq)]
struct Set(VecSet<u64>);

impl Mergeable for Set {
    fn merge(&mut self, other: &Self) {
        self.0.extend(other.0.iter().copied());
    }
}

/// Converts and sorts laws. A repeated law is kept at most twice.
fn convert_laws(reported: Vec<ReportedLaw>) -> Vec<Law> {
    const MAX_COPIES: usize = 2;

    let mut laws = Vec::new();
    for reported_law in &reported {
        let law = match reported_law {
            ReportedLaw::Commutativity => Law::Commutativity,
            ReportedLaw::Associativity => Law::Associativity,
            ReportedLaw::Idempotence => Law::Idempotence,
            ReportedLaw::Inflation => Law::Inflation,
        };

        let copies = laws.iter().filter(|kept| **kept == law).count();
        if copies < MAX_COPIES {
            laws.push(law);
        }
    }
    sort(&mut laws);
    laws
}

/// Runs `broken_laws` on random sets or numbers that have this `kind` of merge.
pub(super) fn laws(kind: Merge, cases: u32) -> Vec<Law> {
    let reported = if kind == Merge::Union {
        let sets = vec(NUMBERS, 0..6).prop_map(|numbers| Set(numbers.into_iter().collect()));
        broken_laws(sets, cases)
    } else {
        broken_laws(numbers_of(kind, Arc::default()), cases)
    };
    convert_laws(reported)
}

/// Generates numbers that have this `kind` of merge, and counts the numbers in `drawn`.
fn numbers_of(kind: Merge, drawn: Arc<AtomicU32>) -> impl Strategy<Value = Number> + Clone {
    NUMBERS.prop_map(move |number| {
        drawn.fetch_add(1, Relaxed);

        let value = match kind {
            Merge::RockPaperScissors => number % 3,
            _ => number,
        };
        Number {
            kind,
            value,
            note: number % NOTES,
        }
    })
}

/// Counts the states that `broken_laws` draws for a correct merge.
pub(super) fn states_drawn(cases: u32) -> u32 {
    let drawn = Arc::default();
    let _ = broken_laws(numbers_of(Merge::Maximum, Arc::clone(&drawn)), cases);
    drawn.load(Relaxed)
}
