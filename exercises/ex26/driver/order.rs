//! Compares timestamps without requiring `Ord`, which is not part of the core API.
//!
//! Rust prefers an inherent method to a trait's method, but only where the inherent method's bound
//! holds. [`Pair`] therefore answers `None` exactly if timestamps lack `Ord`.

use ex26::LamportTimestamp;
use ex26_protocol::Order;
use std::panic::{AssertUnwindSafe, catch_unwind};

#[allow(dead_code, reason = "only timestamps with `Ord` are read")]
struct Pair<T> {
    first: T,
    second: T,
}

#[allow(dead_code, reason = "only timestamps with `Ord` use it")]
impl<T: Ord> Pair<T> {
    fn order(&self) -> Option<Order> {
        Some(self.first.cmp(&self.second).into())
    }

    fn partial_order(&self) -> Option<Order> {
        let ordering = self.first.partial_cmp(&self.second);
        Some(ordering.map_or(Order::Incomparable, Order::from))
    }
}

/// Stands in for the inherent methods of [`Pair`] where their bound does not hold.
#[allow(dead_code, reason = "only timestamps without `Ord` use it")]
trait Unordered {
    fn order(&self) -> Option<Order> {
        None
    }

    fn partial_order(&self) -> Option<Order> {
        None
    }
}

impl<T> Unordered for Pair<T> {}

/// Returns the result of `cmp`, or `None` if `Ord` is missing or the call panics.
pub(super) fn by_cmp(first: LamportTimestamp, second: LamportTimestamp) -> Option<Order> {
    let pair = Pair { first, second };
    catch_unwind(AssertUnwindSafe(|| pair.order())).unwrap_or(None)
}

/// Returns the result of `partial_cmp`, or `None` if `Ord` is missing or the call panics.
pub(super) fn by_partial_cmp(first: LamportTimestamp, second: LamportTimestamp) -> Option<Order> {
    let pair = Pair { first, second };
    catch_unwind(AssertUnwindSafe(|| pair.partial_order())).unwrap_or(None)
}
