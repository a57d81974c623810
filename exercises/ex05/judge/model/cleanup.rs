//! The model of cleanup and ticks.
//!
//! Each expiry must be reported once, unless another call may have removed the lock first.

use ex05_protocol::{At, Timed, WHOLE_MARGIN, Window};

use super::lease::{Ending, Lease, Phase};
use super::{Model, Rule};

impl Model<'_> {
    /// Checks and records a call of `cleanup_expired`.
    pub(super) fn clean_up(&mut self, answer: &Timed<Vec<String>>) {
        for lock in &answer.value {
            self.check_reported_expiry(Rule::Cleanup, lock, None, answer.window());
        }

        // A tick may have taken an expiry too.
        let last_removal = self.last_change.max(self.last_sweep);
        self.check_unreported_expiries(Rule::Cleanup, answer.from, last_removal);

        self.last_change = answer.to;
        self.last_sweep = answer.to;
    }

    /// Checks and records a tick, of which the script sees the lock and holder of each `LockExpired`.
    pub(super) fn tick_with_expiries(&mut self, answer: &Timed<Vec<(String, String)>>) {
        for (lock, holder) in &answer.value {
            self.check_reported_expiry(Rule::Expiry, lock, Some(holder), answer.window());
        }

        // Only expiries that are older than the cleanup interval are due.
        let due_before = answer.from.minus(At::from_millis(self.settings.cleanup_ms));
        self.check_unreported_expiries(Rule::Expiry, due_before, self.last_change);
        self.end_tick(answer.window());
    }

    /// Checks one reported expiry of `lock`. Only a tick names the `holder`.
    fn check_reported_expiry(&mut self, rule: Rule, name: &str, holder: Option<&String>, window: Window) {
        let lock = self.locks.entry(name.to_owned()).or_default();
        let Some(index) = lock.last_lease else {
            return self
                .report
                .reject(rule, format!("no expiry of {name:?}, which was free"));
        };
        let lease = &mut self.leases[index];

        let may_have_expired = lease.ending.is_none() && lease.phase(window) != Phase::Held;
        let may_be_this_lease = may_have_expired && holder.is_none_or(|holder| *holder == lease.holder);
        let may_be_earlier_lease = lock.unreported_expiries > 0;

        // A lease whose end is not known may well run on, so it gets the benefit of the doubt.
        if may_be_this_lease && (lease.is_end_exact || !may_be_earlier_lease) {
            lease.ending = Some(Ending::Reported);
        } else if may_be_earlier_lease {
            lock.unreported_expiries -= 1;
        } else if may_have_expired {
            let expected = format!("the expiry of {name:?} with holder {:?}", lease.holder);
            self.report.reject(rule, expected);
        } else if lease.ending == Some(Ending::Reported) {
            self.report
                .reject(rule, format!("no second report of the expiry of {name:?}"));
        } else {
            let expected = if lease.ending.is_some() {
                format!("no expiry of {name:?}, which was free")
            } else {
                format!("no expiry of {name:?}, which is still held")
            };
            self.report.reject(rule, expected);
        }
    }

    /// Requires that each lease that expired before `due_before` has been reported, unless it had
    /// expired by `last_removal`, when another call may have removed it.
    fn check_unreported_expiries(&mut self, rule: Rule, due_before: At, last_removal: At) {
        for (name, lock) in &mut self.locks {
            let Some(index) = lock.last_lease else { continue };
            let lease = &mut self.leases[index];
            if lease.ending.is_some() || !lease.has_expired(due_before) {
                continue;
            }

            lease.ending = Some(Ending::Swept);
            if last_removal.is_well_before(lease.expires_at) {
                let expected = format!("a report that {name:?} has expired");
                self.report.reject(rule, expected);
            } else {
                lock.unreported_expiries += 1;
            }
        }
    }

    /// Checks and records a tick, of which the script sees the fields of each `LockExpiringSoon`.
    pub(super) fn tick_with_warnings(&mut self, answer: &Timed<Vec<(String, String, At)>>) {
        let window = answer.window();

        for (lock, holder, time_left) in &answer.value {
            self.check_warning(lock, holder, *time_left, window);
        }

        // A clock that counts milliseconds may not have moved since the last tick.
        let has_clock_moved = self.last_sweep.plus(At::MS).is_well_before(window.from);
        if has_clock_moved {
            self.check_missing_warnings(window);
        }

        self.last_change = window.to;
        self.end_tick(window);
    }

    fn check_warning(&mut self, lock: &str, holder: &str, time_left: At, window: Window) {
        let last_lease = self.last_lease(lock);
        let Some(index) = last_lease.filter(|index| self.leases[*index].phase(window) != Phase::Over) else {
            let expected = format!("no warning for {lock:?}, which is free or has expired");
            return self.report.reject(Rule::Warning, expected);
        };
        self.leases[index].was_warned = true;

        let lease = &self.leases[index];
        let expected = format_args!("holder {:?} for {lock:?}", lease.holder);
        self.report.require(holder == lease.holder, Rule::Warning, expected);
        if lease.phase(window) != Phase::Held || !lease.is_end_exact {
            return;
        }

        let least = lease.expires_at.minus(window.to);
        let most = lease.expires_at.minus(window.from);
        if !time_left.is_about_between(least, most) {
            self.report.fail_time_left(Rule::Warning, time_left, least);
        }

        let is_too_early = window
            .to
            .is_well_before(self.start_of_margin(lease, lease.max_duration));
        if is_too_early && !lease.is_repeated {
            let expected = format!("no warning for {lock:?}, because more than the margin is left");
            self.report.reject(Rule::Warning, expected);
        }
    }

    /// Requires that each lease within its renewal margin has had a warning.
    fn check_missing_warnings(&mut self, window: Window) {
        for (name, lock) in &self.locks {
            let Some(index) = lock.last_lease else { continue };
            let lease = &self.leases[index];

            let is_known = lease.phase(window) == Phase::Held && lease.is_end_exact && !lease.is_repeated;
            let is_within_margin = self
                .start_of_margin(lease, lease.min_duration)
                .is_well_before(window.from);
            if is_known && is_within_margin && !lease.was_warned {
                return self
                    .report
                    .reject(Rule::Warning, format!("LockExpiringSoon for {name:?}"));
            }
        }
    }

    /// Returns the time at which the renewal margin of `lease` begins, if the lease has this
    /// `duration`.
    fn start_of_margin(&self, lease: &Lease, duration: At) -> At {
        let margin = u128::from(duration.0) * u128::from(self.settings.margin_ppm) / u128::from(WHOLE_MARGIN);
        lease.expires_at.minus(At(u64::try_from(margin).unwrap_or(u64::MAX)))
    }

    /// Records a tick, by which the locks of dropped guards must be free.
    fn end_tick(&mut self, window: Window) {
        self.last_sweep = window.to;

        for lock in self.locks.values_mut() {
            let Some(index) = lock.last_lease else { continue };
            let lease = &mut self.leases[index];

            // After several grants, the effect of one drop is unspecified.
            if lease.has_dropped_guard && !lease.is_repeated && lease.ending.is_none() {
                lease.ending = Some(Ending::Swept);
                lock.unreported_expiries += 1;
            }
        }
    }
}
