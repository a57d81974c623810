//! The passing of time: timeouts and expiry.
//!
//! The model has no real clock. The sleeps of a script give a lower bound on the time that has
//! passed. An upper bound exists only in a *timed section*: from `start_stopwatch` to an
//! `is_within` that returns true. Elsewhere, any short deadline may pass at any moment.

use ex06_protocol::{Response, Step, WAIT_MS};

use super::group::Group;
use super::{Model, Rule};
use crate::judge::{Case, DEFAULT_ACK_TIMEOUT_MS, DEFAULT_RETENTION_MS};

#[derive(Default)]
pub(super) struct Clock {
    /// The sum of the sleeps so far.
    pub now_ms: u64,
    /// The current timed section, if any.
    section: Option<TimedSection>,
}

struct TimedSection {
    /// A duration that the whole section stays below.
    limit_ms: u64,
    /// Whether no message was held when the section began. The timeout of such a message could
    /// bring back later messages too.
    began_without_holders: bool,
}

impl Model {
    /// Applies a step of `case` that sleeps or uses the stopwatch.
    pub(super) fn apply_time(&mut self, step: &Step, case: &Case<'_>) {
        match *step {
            Step::wait {} | Step::cleanup {} => self.let_time_pass(WAIT_MS),
            Step::sleep { millis } | Step::linger { millis } => self.let_time_pass(millis),
            // The model leaves this time out: a backoff may be a multiple of a long timeout.
            Step::fast_forward { .. } => {}
            Step::start_stopwatch {} => {
                self.end_timed_section();
                if let Some(limit_ms) = confirmed_limit_ms(case, self.report.at) {
                    let began_without_holders = !self.groups.values().any(Group::has_held_message);
                    self.clock.section = Some(TimedSection {
                        limit_ms,
                        began_without_holders,
                    });
                }
            }
            Step::is_within { .. } => self.end_timed_section(),
            _ => {}
        }
    }

    /// Advances the clock, and times out the messages that have been held for too long.
    fn let_time_pass(&mut self, millis: u64) {
        self.clock.now_ms += millis;

        for group in self.groups.values_mut() {
            group.time_out(self.clock.now_ms, self.config.ack_timeout_ms);
        }
    }

    /// Records that the polls of a drain may have slept past the default timeout, which takes held
    /// messages from the members of any group. [`Rule::Drain`] and a timed section rule that out.
    pub(super) fn allow_for_slow_drain(&mut self) {
        let may_time_out = !self.report.enforces(Rule::Drain) && self.clock.section.is_none();
        if may_time_out {
            for group in self.groups.values_mut() {
                group.doubt_holders();
            }
        }
    }

    /// Ends the current timed section, if any. Its messages may now time out or expire.
    fn end_timed_section(&mut self) {
        if self.clock.section.take().is_none() {
            return;
        }

        for group in self.groups.values_mut() {
            group.doubt_holders();
        }
        for message in self.logs.values_mut().flatten() {
            message.may_vanish |= message.retention_ms < DEFAULT_RETENTION_MS;
        }
    }

    /// Returns whether a script can outlast the acknowledgement timeout.
    pub(super) fn has_short_timeout(&self) -> bool {
        self.config.ack_timeout_ms < DEFAULT_ACK_TIMEOUT_MS
    }

    /// Returns whether a message that is delivered now may time out without the model noticing.
    pub(super) fn may_time_out_unnoticed(&self) -> bool {
        let is_timed = match &self.clock.section {
            Some(section) => section.began_without_holders && section.limit_ms <= self.config.ack_timeout_ms,
            None => false,
        };
        self.has_short_timeout() && !is_timed
    }

    /// Returns whether a message that is published now with this retention may expire without the
    /// model noticing.
    pub(super) fn may_expire_unnoticed(&self, retention_ms: u64) -> bool {
        let section = self.clock.section.as_ref();
        let is_timed = section.is_some_and(|section| section.limit_ms <= retention_ms);
        retention_ms < DEFAULT_RETENTION_MS && !is_timed
    }
}

/// Returns the limit of the timed section that begins at the step `start`. Returns `None` unless
/// the next use of the stopwatch is an `is_within` that returns true.
fn confirmed_limit_ms(case: &Case<'_>, start: usize) -> Option<u64> {
    for (_, step, response) in case.steps().skip(start + 1) {
        match (step, response) {
            (Step::is_within { millis }, Response::is_within(true)) => return Some(*millis),
            (Step::is_within { .. } | Step::start_stopwatch {}, _) => return None,
            _ => {}
        }
    }
    None
}

impl Group {
    /// Takes back the messages that have been held for more than `timeout_ms` at the time `now_ms`.
    fn time_out(&mut self, now_ms: u64, timeout_ms: u64) {
        // A broker may notice a timeout only when the holder polls, so another member may
        // receive later messages first.
        let must_come_first = self.members.len() == 1;

        for state in self.all_states_mut() {
            let held_ms = now_ms - state.delivered_at_ms;
            if state.holder.is_some() && held_ms > timeout_ms {
                state.late_holder = state.holder.take();
            }
            state.is_overdue = state.late_holder.is_some() && must_come_first;
        }
    }
}
