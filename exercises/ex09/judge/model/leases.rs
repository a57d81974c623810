//! Follows leases from their grant to their revocation or expiry.

use ex09_protocol::{Event, Expiry, Response, Slot, Step};

use super::{Judged, LeaseIndex, Mismatch, Model, mismatch};

/// The state of a lease.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Lease {
    /// The lease outlasts the script, unless it is revoked.
    Long,
    /// The lease expires when the script waits, at the latest.
    Short,
    /// The lease has ended, or was never granted.
    Ended,
}

impl Model {
    /// Applies a call on a lease, and rejects the successful use of a lease that has ended.
    pub(super) fn judge_lease(&mut self, step: &Step, response: &Response) -> Judged {
        match (step, response) {
            (Step::grant { slot, .. }, Response::grant(true)) => self.grant(*slot, Lease::Long),
            (Step::grant_short { slot, .. }, Response::grant_short(true)) => self.grant(*slot, Lease::Short),
            (Step::unknown_lease { slot }, _) => self.grant(*slot, Lease::Ended),
            (Step::put_leased { key, value, slot }, Response::put_leased(Ok(()))) => {
                self.put_leased(key, *value, *slot)?;
                self.commit();
            }
            (Step::fill_leased { count, slot }, Response::fill_leased(Ok(()))) => {
                for index in 0..*count {
                    self.put_leased(&format!("/{index}"), 0, *slot)?;
                    self.commit();
                }
            }
            // The model cannot tell which writes came before the refusal.
            (_, Response::fill_leased(Err(_))) => self.is_state_unknown = true,
            (Step::keep_alive { slot }, Response::keep_alive(Ok(_))) => {
                self.require_lease(*slot)?;
            }
            (Step::revoke { slot }, Response::revoke(Ok(()))) => self.revoke(*slot),
            (_, Response::await_expiry(Expiry::Overdue) | Response::await_service_expiry(Expiry::Overdue)) => {
                let actual = "a key of a lease still exists, seconds after the deadline";
                return Err(mismatch("the keys of each lease disappear when it expires", actual));
            }
            (_, Response::await_expiry(expiry) | Response::await_service_expiry(expiry)) => self.finish_wait(*expiry),
            _ => {}
        }
        Ok(())
    }

    /// Puts a new lease into `slot`.
    pub(super) fn grant(&mut self, slot: Slot, lease: Lease) {
        self.lease_slots.insert(slot, self.leases.len());
        self.leases.push(lease);
        self.is_expiry_pending |= lease == Lease::Short;
    }

    /// Returns the lease in `slot`, unless it has ended.
    pub(super) fn lease(&self, slot: Slot) -> Option<LeaseIndex> {
        let index = *self.lease_slots.get(&slot)?;
        (self.leases[index] != Lease::Ended).then_some(index)
    }

    /// Returns the lease in `slot`, which a call has just used with success.
    fn require_lease(&self, slot: Slot) -> Result<LeaseIndex, Mismatch> {
        match self.lease(slot) {
            Some(lease) => Ok(lease),
            None => Err(mismatch("an error, because the lease is unknown or has ended", "Ok(_)")),
        }
    }

    /// Adds a write with the lease in `slot` to the commit in progress.
    pub(super) fn put_leased(&mut self, key: &str, value: u8, slot: Slot) -> Judged {
        let lease = self.require_lease(slot)?;
        self.put(key, vec![value], Some(lease));
        Ok(())
    }

    /// Ends the lease in `slot`, in a commit of its own.
    pub(super) fn revoke(&mut self, slot: Slot) {
        if let Some(lease) = self.lease(slot) {
            self.end_lease(lease);
            self.commit();
        }
    }

    /// Ends all short leases. One commit stands for all, so their events may come in any order.
    pub(super) fn expire_short_leases(&mut self) {
        for lease in 0..self.leases.len() {
            if self.leases[lease] == Lease::Short {
                self.end_lease(lease);
            }
        }
        self.commit();
    }

    /// Applies the outcome of a wait for the short leases.
    fn finish_wait(&mut self, expiry: Expiry) {
        self.expire_short_leases();
        self.is_expiry_pending = false;

        match expiry {
            Expiry::Expired => {}
            Expiry::ExpiredEarlier => self.is_log_uncertain = true,
            Expiry::Overdue | Expiry::Reused => self.is_state_unknown = true,
        }
    }

    /// Removes the service of `lease`, and adds the deletion of its keys to the commit in progress.
    fn end_lease(&mut self, lease: LeaseIndex) {
        self.leases[lease] = Lease::Ended;
        self.services.retain(|registration| registration.lease != lease);

        for (key, _) in self.keys.extract_if(.., |_, record| record.lease == Some(lease)) {
            self.pending.push(Event::Delete(key));
        }
    }
}
