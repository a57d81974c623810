//! The model of `release`.

use ex05_protocol::{Timed, Window};
use runner::errors::ErrorVariant;

use super::lease::{Ending, Phase};
use super::{Model, Rule};

impl Model<'_> {
    /// Checks and records a call of `release`.
    pub(super) fn release(&mut self, lock: &str, client: &str, token: u64, answer: &Timed<Result<(), ErrorVariant>>) {
        self.check_release(lock, client, token, answer);

        if let Some(index) = self.lease_of_token(lock, token)
            && self.leases[index].holder == client
        {
            self.give_up(lock, index, answer.window(), answer.value.is_ok());
        }
        self.last_change = answer.to;
    }

    fn check_release(&mut self, lock: &str, client: &str, token: u64, answer: &Timed<Result<(), ErrorVariant>>) {
        let Some(index) = self.last_lease(lock) else {
            return;
        };
        let lease = &self.leases[index];
        if !lease.belongs_to(client, token) {
            return;
        }

        if lease.ending == Some(Ending::Released { is_repeatable: true }) {
            let expected = "Ok(()), because the lock has stayed free since this token released it";
            self.report.require(answer.value.is_ok(), Rule::ReleaseAgain, expected);
        } else if lease.phase(answer.window()) == Phase::Held {
            let expected = "Ok(()), because the caller holds the lock";
            self.report.require(answer.value.is_ok(), Rule::Release, expected);
        }
    }

    /// Records that the holder of the lease `index` has called `release` with a token of that lease.
    fn give_up(&mut self, lock: &str, index: usize, window: Window, is_ok: bool) {
        let lease = &mut self.leases[index];
        let was_held = lease.phase(window) == Phase::Held;
        let had_ended = lease.ending.is_some();
        lease.is_given_up = true;

        // After several grants, one release may or may not free the lock.
        let was_released = matches!(lease.ending, Some(Ending::Released { .. }));
        if !is_ok || lease.is_repeated || was_released {
            return;
        }

        lease.ending = Some(Ending::Released {
            is_repeatable: was_held,
        });
        if !was_held && !had_ended {
            self.lock(lock).unreported_expiries += 1;
        }
    }
}
