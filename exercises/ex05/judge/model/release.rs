//! The model of `release`.

use ex05_protocol::{Refusal, Timed, Window};

use super::lease::{Caller, Ending, Phase};
use super::{Model, Rule};

pub(super) const NOT_THE_HOLDER: &str = "an error, because another client holds the lock";

impl Model<'_> {
    /// Checks and records a call of `release`.
    pub(super) fn release(&mut self, lock: &str, client: &str, token: u64, answer: &Timed<Result<(), Refusal>>) {
        self.check_release(lock, client, token, answer);

        if let Some(index) = self.lease_of_token(lock, token)
            && self.leases[index].holder == client
        {
            self.give_up(lock, index, answer.window(), answer.value.is_ok());
        }
        self.last_change = answer.to;
    }

    fn check_release(&mut self, lock: &str, client: &str, token: u64, answer: &Timed<Result<(), Refusal>>) {
        let Some(index) = self.last_lease(lock) else {
            return;
        };
        let lease = &self.leases[index];
        let caller = lease.caller(client, token);
        let error = answer.value.as_ref().err();

        if caller == Caller::Holder && lease.ending == Some(Ending::Released { is_repeatable: true }) {
            let expected = "Ok(()), because the lock has stayed free since this token released it";
            self.report.require(error.is_none(), Rule::ReleaseAgain, expected);
        }
        if lease.phase(answer.window()) != Phase::Held {
            return;
        }

        // The token of an earlier lease may give `Ok`, as long as nothing changes.
        let is_old_token = self.was_granted(lock, token);
        match caller {
            Caller::Holder => {
                let expected = "Ok(()), because the caller holds the lock";
                self.report.require(error.is_none(), Rule::Release, expected);
            }
            Caller::WrongToken if is_old_token || lease.is_repeated => {}
            Caller::WrongToken => self.require_error(error, &lease.wrong_token_error(token), Rule::ReleaseToken),
            Caller::WrongClient => self.require_error(error, &Refusal::NotHolder, Rule::ReleaseClient),
            Caller::Stranger | Caller::Unknown if is_old_token || lease.holder == client => {}
            Caller::Stranger | Caller::Unknown => {
                self.report
                    .require(error.is_some(), Rule::ReleaseClient, NOT_THE_HOLDER);
            }
        }
    }

    /// Requires the error `expected`. A success breaks `rule`, and another error only a detail.
    pub(super) fn require_error(&mut self, error: Option<&Refusal>, expected: &Refusal, rule: Rule) {
        let text = format_args!("Err({expected:?})");
        self.report.require(error.is_some(), rule, text);
        self.report.require(error == Some(expected), Rule::ErrorDetails, text);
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
