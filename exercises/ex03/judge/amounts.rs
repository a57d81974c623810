//! The replica IDs and the amounts with which the checks of both counters count.

use std::ops::{Range, RangeInclusive};

use ex03_protocol::{Script, Step};
use judge::generators::boundary_values;
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::prelude::*;

// The numbers of the two IDs under which a counter counts.
pub const OWN_ID: u8 = 0;
pub const SECOND_ID: u8 = 1;
pub const IDS: Range<u8> = OWN_ID..SECOND_ID + 1;

/// An amount that does not fit in 32 bits.
const LARGE_AMOUNT: u64 = 5_000_000_000;

/// Generates an amount of at least `min`. Most amounts are small.
pub fn amount(min: u64) -> impl Strategy<Value = u64> {
    prop_oneof![6 => min..5, 1 => Just(LARGE_AMOUNT)]
}

/// Returns the smallest amount that a critical check uses. That amount is 1 if the steps
/// `adding_zero` panic, because such a refusal loses no count, and 0 otherwise.
pub fn smallest_accepted_amount(property: &mut PropertyRunner<Script>, adding_zero: &[Step]) -> u64 {
    if property.returns(adding_zero) { 0 } else { 1 }
}

/// Compares `script` with the reference for each boundary value of `amounts`.
pub fn check_boundary_amounts(
    property: &mut PropertyRunner<Script>,
    amounts: RangeInclusive<u64>,
    script: fn(u64) -> Vec<Step>,
) -> Verdict {
    property.every(boundary_values(amounts).into_iter().map(script), matches_reference)
}
