//! The model of acquisition and of fencing tokens.

use std::collections::BTreeMap;

use ex05_protocol::{Answer, At, Slot};

use super::lease::{Lease, Phase, Request};
use super::{Model, Rule, describe_error};

impl Model<'_> {
    /// Checks and records a call of `try_acquire`, whose token goes into the slot `t`.
    pub(super) fn acquire(
        &mut self,
        t: Slot,
        request: &Request<'_>,
        metadata: &BTreeMap<String, String>,
        answer: &Answer,
    ) {
        if !request.is_too_long {
            self.check_decision(request, answer);
        }

        match answer {
            Answer::Acquired { token, expires_at } => {
                let index = self.grant(request, Some(*token));
                self.check_duration(index, request, *expires_at);
                if self.tokens.is_empty() && index == 0 {
                    let expected = "token 1, because this is the service's first grant";
                    self.report.require(*token == 1, Rule::FirstToken, expected);
                }
                self.add_token(request.lock, index, *token);
                self.slots.insert(t, *token);

                let lease = &mut self.leases[index];
                lease.latest_token = Some(*token);
                lease.latest_guard = None;
                lease.metadata.clone_from(metadata);
                lease.set_end(*expires_at);
            }
            Answer::AlreadyHeld { holder, expires_at } => self.check_already_held(request, holder, *expires_at),
            Answer::Other | Answer::Error(_) => self.refuse(request),
        }
        self.last_change = request.window.to;
    }

    /// Returns whether `request` is for a free lock.
    pub(super) fn is_free(&self, request: &Request<'_>) -> bool {
        let last_lease = self.last_lease(request.lock);
        last_lease.is_none_or(|index| self.leases[index].phase(request.window) == Phase::Over)
    }

    /// Returns the holder of the requested lock, if that is certainly another client.
    pub(super) fn other_holder(&self, request: &Request<'_>) -> Option<String> {
        let lease = &self.leases[self.last_lease(request.lock)?];
        let is_held = lease.phase(request.window) == Phase::Held;
        (is_held && lease.holder != request.client).then(|| lease.holder.clone())
    }

    /// Requires that a free lock is granted, and that another client's lock gives `AlreadyHeld`.
    fn check_decision(&mut self, request: &Request<'_>, answer: &Answer) {
        if self.is_free(request) {
            let expected = format!("Acquired, because {}", self.why_free(request.lock));
            let is_granted = matches!(answer, Answer::Acquired { .. });
            self.report.require(is_granted, Rule::Grant, expected);
        } else if let Some(holder) = self.other_holder(request) {
            let expected = format_args!("AlreadyHeld, because {holder:?} holds the lock");
            let is_refused = matches!(answer, Answer::AlreadyHeld { .. });
            self.report.require(is_refused, Rule::Grant, expected);
        }
    }

    /// Records that `request` was granted, and returns the index of its lease. `token` is `None` for
    /// a guard.
    pub(super) fn grant(&mut self, request: &Request<'_>, token: Option<u64>) -> usize {
        if let Some(index) = self.last_lease(request.lock) {
            let previous = &mut self.leases[index];

            let has_new_token = token.is_some_and(|token| !previous.tokens.contains(&token));
            let is_new_lease = previous.ending.is_some() && has_new_token;
            if previous.is_repeated_by(request) && !is_new_lease {
                previous.is_repeated = true;
                previous.ending = None;
                return index;
            }

            if previous.holder != request.client && previous.is_relied_on(request.window) && !previous.has_brief_guard {
                self.report.fail_exclusion(&previous.holder);
            }
            if previous.ending.is_none() {
                self.lock(request.lock).unreported_expiries += 1;
            }
        }
        self.start_lease(request)
    }

    fn start_lease(&mut self, request: &Request<'_>) -> usize {
        let index = self.leases.len();
        self.leases.push(Lease {
            holder: request.client.to_owned(),
            acquired: request.window,
            previous_token: self.tokens.last().copied(),
            expires_at: request.window.from.plus(request.duration),
            reliable_until: request.reliable_end(),
            min_duration: request.duration,
            max_duration: request.duration,
            ..Lease::default()
        });
        self.lock(request.lock).last_lease = Some(index);
        index
    }

    /// Requires that a new lease lasts as long as requested.
    fn check_duration(&mut self, index: usize, request: &Request<'_>, expires_at: At) {
        let earliest = request.window.from.plus(request.duration);
        let latest = request.window.to.plus(request.duration);
        if self.leases[index].is_repeated || expires_at.is_about_between(earliest, latest) {
            return;
        }

        let expected = format!("expires_at {} ms after the call", request.duration.millis());
        self.report
            .fail(Rule::Duration, expected, describe_error(expires_at, earliest));
    }

    /// Records a token of the lease `index`, and requires that a new token exceeds all earlier ones.
    pub(super) fn add_token(&mut self, lock: &str, index: usize, token: u64) {
        let lease = &mut self.leases[index];
        let is_new_to_lease = lease.tokens.insert(token);

        // A script may read the token of a guard after later grants.
        let greatest = if lease.unread_guards > 0 {
            lease.previous_token
        } else {
            self.tokens.last().copied()
        };

        let is_unused = self.tokens.insert(token);
        let is_greater = greatest.is_none_or(|greatest| token > greatest);
        if is_new_to_lease && !(is_unused && is_greater) {
            let expected = format!("a new token, greater than {}", greatest.unwrap_or_default());
            self.report
                .fail(Rule::Order, expected, format!("FencingToken({token})"));
        }
        self.lock(lock).tokens.insert(token);
    }

    /// Requires that `AlreadyHeld` names the holder and the end of its lease.
    fn check_already_held(&mut self, request: &Request<'_>, holder: &str, expires_at: At) {
        let Some(index) = self.last_lease(request.lock) else {
            return;
        };
        let lease = &mut self.leases[index];
        let has_other_end = !lease.may_end_at(expires_at);

        if lease.ending.is_none() {
            let expected = format_args!("holder: {:?}", lease.holder);
            self.report.require(holder == lease.holder, Rule::AlreadyHeld, expected);
        }

        if has_other_end && lease.is_repeated_by(request) {
            // A repeated request may change the lease, and still return `AlreadyHeld`.
            self.refuse(request);
        } else if has_other_end && !lease.is_given_up && lease.ending.is_none() {
            let expected = "expires_at at the end of the holder's lease";
            self.report.fail(
                Rule::AlreadyHeld,
                expected,
                describe_error(expires_at, lease.expires_at),
            );
        }
    }

    /// Records a refused request. If the request comes from the holder, it may still have changed
    /// the lease.
    pub(super) fn refuse(&mut self, request: &Request<'_>) {
        let Some(index) = self.last_lease(request.lock) else {
            return;
        };

        let lease = &mut self.leases[index];
        if lease.is_repeated_by(request) {
            lease.is_repeated = true;
            lease.lose_track_of_end(request.reliable_end(), request.reliable_end());
        }
    }
}
