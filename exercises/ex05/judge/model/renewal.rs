//! The model of `renew`.

use ex05_protocol::At;
use judge::Violation;
use runner::errors::ErrorVariant;

use super::lease::{Phase, Request};
use super::{Model, Rule, describe_error};

impl Model<'_> {
    /// Checks and records a call of `renew` with `token`.
    pub(super) fn renew(&mut self, request: &Request<'_>, token: u64, answer: &Result<At, ErrorVariant>) {
        if let Some(index) = self.last_lease(request.lock)
            && self.leases[index].phase(request.window) == Phase::Held
            && self.leases[index].belongs_to(request.client, token)
        {
            match answer {
                Ok(expires_at) if request.is_too_long => self.check_shortening(index, request, *expires_at),
                Err(_) if request.is_too_long => {}
                Ok(expires_at) => self.check_extension(index, request, *expires_at),
                Err(_) => self.report.reject(Rule::Renew, "Ok, because the caller holds the lock"),
            }
        }

        if let Ok(expires_at) = *answer {
            if expires_at > request.window.to {
                self.extend(request, token, expires_at);
            } else if let Some(index) = self.last_lease(request.lock) {
                // An end that is already past promises nothing, and the call may have had no effect.
                self.leases[index].lose_track_of_end(expires_at, expires_at);
            }
        }
        self.last_change = request.window.to;
    }

    /// Requires that a renewal which asks for too much adds at most the maximum.
    fn check_shortening(&mut self, index: usize, request: &Request<'_>, expires_at: At) {
        let lease = &self.leases[index];
        let start = request.window.to.max(lease.expires_at);
        let latest = start.plus(At::from_millis(self.settings.max_ms));

        if lease.is_end_exact && latest.is_well_before(expires_at) {
            let expected = "an error, or an extension by at most `max_lease_duration`";
            self.report
                .fail(Rule::Extension, expected, describe_error(expires_at, latest));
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
            let nearest = if is_too_early { earliest } else { latest };
            let millis = request.duration.millis();
            let expected = format!("an end {millis} ms after the call or after the old end");
            self.report
                .fail(Rule::Extension, expected, describe_error(expires_at, nearest));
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
            return self.reject_renewal("the caller is not the holder");
        }

        if lease.expires_at.is_well_before(expires_at) {
            lease.was_warned = false;
        }
        lease.set_end(expires_at);
        lease.min_duration = lease.min_duration.min(request.duration);
        lease.max_duration = lease.max_duration.max(expires_at.minus(lease.acquired.from));
    }

    fn reject_renewal(&mut self, reason: &str) {
        let violation = Violation::new(self.report.at, format!("an error, because {reason}"), "Ok(..)");
        let requirement = "R4: `renew` refuses other clients, older tokens and leases that are over.";
        self.report.add(Rule::Fencing, violation.rule(requirement));
    }
}
