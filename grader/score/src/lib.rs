//! Turns the results of checks into points and marks.
//!
//! Scoring is the last phase of grading. It is a pure function from rubrics and run results to a
//! scorecard, so a class can be scored again under a new rubric without running anything.
//!
//! # Where to start
//!
//! Read [`score`] in `card.rs`, which builds the [`scorecard`]. It calls `exercise.rs` for the points
//! of each exercise, `late.rs` for the late policy, and `overall.rs` for the mean and the letter.
//! `docs/rubric-reference.md` gives the same rules from an instructor's point of view.
//!
//! The rest of the API starts from the same results, or from finished marks:
//!
//! - [`adjust()`] applies an instructor's manual adjustments.
//! - [`before_due`] scores again without the hidden checks, for students to see until the due date.
//! - [`gates`] decides conditions such as `--fail-under`.
//!
//! # The rules
//!
//! - An exercise earns the points of its passed checks, minus penalties and the late deduction.
//! - A budget counts only if the checks that the budget needs have passed.
//! - Work that fails a critical check is marked out of the rubric's cap.
//! - The mark is the weighted mean of the selected exercises, including missing ones. A course can
//!   take the late deduction from that mean, and not from each exercise.
//! - An inconclusive check makes the mark provisional. It counts as failed in the mark and as
//!   passed in the upper bound. The letter and the pass are given only if both bounds agree on
//!   them.
//! - A missing completion or crate makes the mark provisional too, but gates use the lower bound.
//! - While hand marks are awaited, the points of the checks are rescaled to 100, and there is no
//!   letter.
//! - A check without a record is `not_run`. Of duplicate records, the worst counts.
//! - All arithmetic is exact. A mark is rounded once, on the course's scale, and the letter and the
//!   pass follow from the rounded mark.

mod adjust;
mod budgets;
mod card;
mod checks;
mod completion;
mod criteria;
mod exercise;
pub mod gates;
pub mod late;
mod overall;
mod penalties;
mod placeholders;
mod requirements;
pub mod scorecard;
mod stand_in;
pub mod testing;
mod timing;
mod trust;
mod withhold;

pub use adjust::adjust;
pub use card::score;
pub use criteria::rounded_check_points;
pub use withhold::{before_due, without_hidden};

#[cfg(test)]
mod hand_tests;
#[cfg(test)]
mod late_mark_tests;
#[cfg(test)]
mod model_test;
#[cfg(test)]
mod properties;
#[cfg(test)]
mod scaling_tests;
#[cfg(test)]
mod secret_tests;
#[cfg(test)]
mod tests;

/// Counts `things` in the integer type of a scorecard.
fn count<T>(things: impl Iterator<Item = T>) -> u32 {
    u32::try_from(things.count()).unwrap_or(u32::MAX)
}
