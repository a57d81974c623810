//! The model of guards.

use ex05_protocol::{At, Slot, Timed};
use judge::Violation;

use super::lease::{Phase, Request};
use super::{Guard, Model, Rule};

const OWN_TOKEN: &str = "the token of the guard's own grant, which no other grant has";

impl Model<'_> {
    /// Checks and records a call of `acquire_with_auto_renew`, whose guard goes into the slot `g`.
    pub(super) fn acquire_guard(&mut self, g: Slot, request: &Request<'_>, is_granted: bool) {
        self.drop_guard(g);

        if !is_granted && !request.is_too_long && self.is_free(request) {
            self.report.reject(Rule::Guard, "a guard, because the lock is free");
        }
        if is_granted && let Some(holder) = self.other_holder(request) {
            let expected = format!("an error, because {holder:?} holds the lock");
            self.report.fail(Rule::Guard, expected, "Ok(LockGuard)");
        }

        if is_granted {
            self.grant_guard(g, request);
        } else {
            self.refuse(request);
        }
        self.last_change = request.window.to;
    }

    fn grant_guard(&mut self, g: Slot, request: &Request<'_>) {
        let index = self.grant(request, None);

        // A guard may renew its lease at any time, and may adopt the holder's earlier lease.
        let lease = &mut self.leases[index];
        lease.lose_track_of_end(request.window.from.plus(request.duration), request.reliable_end());
        lease.is_guarded = true;
        lease.has_brief_guard |= request.duration < At::from_millis(1000);
        lease.unread_guards += 1;
        lease.latest_token = None;
        lease.latest_guard = Some(g);

        let guard = Guard {
            lock: request.lock.to_owned(),
            lease: index,
            token: None,
        };
        self.guards.insert(g, guard);
    }

    /// Checks and records a call of `fencing_token`. The token is `None` if the slot has no guard.
    pub(super) fn read_guard_token(&mut self, g: Slot, token: Option<u64>) {
        let (Some(token), Some(guard)) = (token, self.guards.get_mut(&g)) else {
            return;
        };
        self.slots.insert(g, token);

        let index = guard.lease;
        let is_repeated = self.leases[index].is_repeated;
        match guard.token {
            // An unfinished accessor returns 0, which reveals nothing about the lease. Only the first
            // grant of a service that counts from 0 really has this token.
            None if token == 0 => self.report.require(index == 0, Rule::GuardIdentity, OWN_TOKEN),
            None => {
                guard.token = Some(token);
                let lock = guard.lock.clone();
                self.learn_guard_token(g, &lock, index, token);
            }
            Some(own_token) if token != own_token && !is_repeated => {
                let expected = format!("{own_token}, the token of the guard's own grant");
                self.report.reject(Rule::GuardIdentity, &expected);

                // Only the token of another lease revives a guard. Any other token is a placeholder, or
                // comes from a grant that no response shows.
                if !self.tokens.contains(&token) {
                    self.is_state_unknown = token != 0;
                    return;
                }

                let violation = Violation::new(self.report.at, expected, token);
                self.report.add(
                    Rule::Fencing,
                    violation.rule("R10: `fencing_token` always returns the token of the guard's own grant."),
                );
            }
            Some(_) => {}
        }
    }

    /// Records the token of the guard `g`, which the script has read for the first time.
    fn learn_guard_token(&mut self, g: Slot, lock: &str, index: usize, token: u64) {
        // A token that another lock has had breaks `Rule::Order` instead.
        let is_own = self.leases[index].is_repeated || !self.was_granted(lock, token);
        self.report.require(is_own, Rule::GuardIdentity, OWN_TOKEN);
        self.add_token(lock, index, token);

        let lease = &mut self.leases[index];
        lease.unread_guards -= 1;
        if lease.latest_guard == Some(g) {
            lease.latest_token = Some(token);
        }
    }

    pub(super) fn check_guard_lock(&mut self, g: Slot, answer: Option<&str>) {
        if let Some(guard) = self.guards.get(&g) {
            let expected = format_args!("Some({:?})", guard.lock);
            self.report
                .require(answer == Some(&guard.lock), Rule::GuardIdentity, expected);
        }
    }

    /// Requires a time left that is possible for the guard's lease, whenever it was last renewed.
    pub(super) fn check_time_remaining(&mut self, g: Slot, answer: &Timed<Option<At>>) {
        let (Some(time_left), Some(guard)) = (answer.value, self.guards.get(&g)) else {
            return;
        };
        let lease = &self.leases[guard.lease];

        // A renewal that counts from the old end can nearly double the time left.
        let is_held = lease.phase(answer.window()) == Phase::Held;
        let least = if is_held {
            lease.expires_at.minus(answer.to)
        } else {
            At::default()
        };
        let most = lease.max_duration.plus(lease.max_duration);
        if !lease.is_repeated && !time_left.is_about_between(least, most) {
            self.report.fail_time_left(Rule::Remaining, time_left, least);
        }
    }

    pub(super) fn drop_guard(&mut self, g: Slot) {
        if let Some(guard) = self.guards.remove(&g) {
            let lease = &mut self.leases[guard.lease];
            lease.is_given_up = true;
            lease.has_dropped_guard = true;
        }
    }
}
