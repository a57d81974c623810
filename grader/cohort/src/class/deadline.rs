//! Tells on which side of a student's deadlines a collection or a push lies.

use jiff::{SignedDuration, Timestamp};

use super::collected::Period;
use moulinette_model::rules::CourseRules;
use moulinette_score::late;

/// The time after a deadline in which a collection still vouches for what it finds.
const TOLERANCE: SignedDuration = SignedDuration::from_mins(15);

/// The times at which the periods of one student end.
pub(crate) struct Deadline<'a> {
    rules: &'a CourseRules,
    due: Option<Timestamp>,
    /// The time after which work earns nothing.
    pub(crate) end: Option<Timestamp>,
}

impl<'a> Deadline<'a> {
    pub(crate) fn new(rules: &'a CourseRules, due: Option<Timestamp>) -> Self {
        let end = due.and_then(|due| late::find_end_of_period(rules, due));
        Self { rules, due, end }
    }

    /// Returns the number of days by which a push at `time` is late.
    pub(crate) fn count_days(&self, time: Timestamp) -> u32 {
        self.due
            .map_or(0, |due| late::count_days(self.rules, due, time))
    }

    pub(crate) fn is_met_by(&self, time: Timestamp) -> bool {
        self.count_days(time) == 0
    }

    /// Returns whether a push at `time` earns nothing.
    pub(crate) fn is_closed_at(&self, time: Timestamp) -> bool {
        self.end.is_some_and(|end| time > end)
    }

    pub(crate) fn period_of(&self, time: Timestamp) -> Period {
        if self.due.is_some() && self.is_met_by(time) {
            Period::OnTime
        } else if self.is_closed_at(time) {
            Period::Closed
        } else {
            Period::Open
        }
    }

    /// Returns the latest time that counts for a push which a collection has found at `found_at`.
    pub(crate) fn find_latest_push(&self, found_at: Timestamp) -> Timestamp {
        let tolerated = found_at.checked_sub(TOLERANCE).unwrap_or(found_at);
        if self.count_days(tolerated) < self.count_days(found_at) {
            tolerated
        } else {
            found_at
        }
    }

    /// Returns a time that is on time, and not after `time`.
    pub(crate) fn bring_forward(&self, time: Timestamp) -> Timestamp {
        self.due.map_or(time, |due| due.min(time))
    }
}
