//! The model of `renew`.

use ex05_protocol::{At, Refusal};
use judge::Violation;

use super::lease::{Caller, Phase, Request};
use super::release::NOT_THE_HOLDER;
use super::{Model, Rule, describe_error};

impl Model<'_> {
    /// Checks and records a call of `renew` with `token`.
    pub(super) fn renew(&mut self, request: &Request<'_>, token: u64, answer: &Result<At, Refusal>) {
        if self.is_free(request) {
            let expected = "an error, because the lock is free or its lease has expired";
            self.report.require(answer.is_err(), Rule::RenewFree, expected);
        } else if let Some(index) = self.last_lease(request.lock)
            && self.leases[index].phase(request.window) == Phase::Held
            && !request.is_too_long
        {
            self.check_renewal_of_held_lock(index, request, token, answer);
        }

        if let Ok(expires_at) = answer {
            self.extend(request, token, *expires_at);
        }
        self.last_change = request.window.to;
    }

    fn check_renewal_of_held_lock(
        &mut self,
        index: usize,
        request: &Request<'_>,
        token: u64,
        answer: &Result<At, Refusal>,
    ) {
        let lease = &self.leases[index];
        let error = answer.as_ref().err();

        // The token of an earlier lease may also be refused as expired.
        let is_refused_as_old = error.is_some() && self.was_granted(request.lock, token);
        match lease.caller(request.client, token) {
            Caller::Holder => match answer {
                Ok(expires_at) => self.check_extension(index, request, *expires_at),
                Err(_) => self.report.reject(Rule::Renew, "Ok, because the caller holds the lock"),
            },
            Caller::WrongToken if lease.is_repeated || is_refused_as_old => {}
            Caller::WrongToken => self.require_error(error, &lease.wrong_token_error(token), Rule::RenewToken),
            Caller::WrongClient => self.require_error(error, &Refusal::NotHolder, Rule::RenewClient),
            Caller::Stranger => self.report.require(error.is_some(), Rule::RenewClient, NOT_THE_HOLDER),
            Caller::Unknown => {}
        }
    }

    /// Requires that the new end is the requested duration after the call, or after the old end.
    fn check_extension(&mut self, index: usize, request: &Request<'_>, expires_at: At) {
        let lease = &self.leases[index];

        // Without a duration, that of the lease may count as well as the default.
        let mut shortest = request.duration;
        let mut longest = request.duration;
        if !request.has_duration {
            shortest = shortest.min(lease.min_duration);
            longest = longest.max(lease.max_duration);
        }

        let earliest = request.window.from.plus(shortest);
        let latest = request.window.to.max(lease.expires_at).plus(longest);
        let is_too_early = expires_at.is_well_before(earliest);
        let is_too_late = lease.is_end_exact && latest.is_well_before(expires_at);
        if is_too_early || is_too_late {
            let millis = request.duration.millis();
            let expected = format!("an end {millis} ms after the call or after the old end");
            self.report
                .fail(Rule::Extension, expected, describe_error(expires_at, latest));
        }
    }

    /// Records a renewal that has succeeded, which only the holder of a running lease may achieve.
    fn extend(&mut self, request: &Request<'_>, token: u64, expires_at: At) {
        if let Some(reason) = self.why_stale(request.lock, token, request.window.from) {
            return self.reject_renewal(reason);
        }
        let Some(index) = self.last_lease(request.lock) else {
            return;
        };

        let lease = &mut self.leases[index];
        if lease.holder != request.client {
            return self.reject_renewal("another client holds the lock");
        }

        lease.set_end(expires_at);
        lease.min_duration = lease.min_duration.min(request.duration);
        lease.max_duration = lease.max_duration.max(expires_at.minus(lease.acquired.from));
        lease.was_warned = false;
    }

    fn reject_renewal(&mut self, reason: &str) {
        let violation = Violation::new(
            self.report.at,
            format!("an error, because {reason}"),
            "the lease is renewed",
        );
        let requirement = "R4: `renew` accepts only the holder, with the token of the current lease.";
        self.report.add(Rule::Fencing, violation.rule(requirement));
    }
}
