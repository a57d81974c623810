//! The safety rules of a lock service, checked against the grants that a submission made.
//!
//! Unlike `model`, this accepts every refusal, whatever its error, and takes the end of a lease
//! from the submission's own response.

use std::collections::{BTreeMap, BTreeSet};

use ex05_protocol::{Answer, At, Response, Script, Slot, Step, Term, Timed};
use judge::{Case, Violation};

/// A safety rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rule {
    /// A held lock is not granted to another client.
    Exclusion,
    /// Each grant of a free lock has a greater token.
    Order,
    /// Only the token of the current lease is accepted.
    Fencing,
}

/// One client's uninterrupted possession of a lock. It has several grants if the client asked for
/// the lock while it may still have held it.
#[derive(Debug, Default)]
struct Tenure {
    lock: String,
    holder: String,
    tokens: BTreeSet<u64>,
    /// The tokens for which `is_valid` has returned false.
    rejected: BTreeSet<u64>,
    /// The number of guards whose token has not been read.
    unread: usize,
    /// The greatest token known before the first grant.
    floor: u64,
    /// The holder may rely on the lock until then.
    until: At,
    /// The end of the lease, unless a guard or a repeated request may have moved it.
    end: Option<At>,
    is_guarded: bool,
    is_reentered: bool,
    /// The holder has called `release` or dropped a guard, so it no longer relies on the lock.
    is_given_up: bool,
    /// The reason for which the tenure is certainly over.
    ended: Option<&'static str>,
}

impl Tenure {
    /// Returns why the tenure is certainly over at `now`, if it is.
    fn ended_at(&self, now: At) -> Option<&'static str> {
        let is_expired = self.end.is_some_and(|end| end.is_well_before(now));
        let is_rejected = self.unread == 0 && self.tokens.is_subset(&self.rejected);
        self.ended
            .or(is_expired.then_some("its lease has expired"))
            .or(is_rejected.then_some(REJECTED))
    }

    /// Records the end of the lease that a grant or a renewal returned.
    fn set_end(&mut self, end: At) {
        if self.is_guarded {
            // The guard's next renewal may shorten the lease again.
            self.until = self.until.min(end);
        } else {
            (self.until, self.end) = (end, Some(end));
        }
    }
}

/// Returns a lower bound on the end of a lease that the call does not return. An inexact duration
/// is harmless, so only half of it counts.
fn least_end(now: At, term: Term) -> At {
    now.plus(At::of(term.duration().unwrap_or_default() / 2))
}

const REJECTED: &str = "is_valid has already returned false for this token";

/// All grants of a script, and the first violation of one rule.
struct Ledger {
    rule: Rule,
    at: usize,
    violation: Option<Violation>,
    /// The requirement of the last call that may have freed a lock by mistake.
    exclusion_rule: &'static str,
    tenures: Vec<Tenure>,
    /// For each lock, the index of its last tenure.
    last: BTreeMap<String, usize>,
    /// For each guard, the index of its tenure and its token, once read.
    guards: BTreeMap<Slot, (usize, Option<u64>)>,
    slots: BTreeMap<Slot, u64>,
    issued: BTreeSet<u64>,
}

/// Returns the property that no step breaks `rule`.
pub fn holds(rule: Rule) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| {
        let mut ledger = Ledger {
            rule,
            at: 0,
            violation: None,
            exclusion_rule: "R1: a held lock is refused to other clients.",
            tenures: Vec::new(),
            last: BTreeMap::new(),
            guards: BTreeMap::new(),
            slots: BTreeMap::new(),
            issued: BTreeSet::new(),
        };
        for (at, step, response) in case.steps() {
            ledger.at = at;
            ledger.record(step, response);
            ledger.exclusion_rule = exclusion_rule_after(step).unwrap_or(ledger.exclusion_rule);
        }
        ledger.violation.map_or(Ok(()), Err)
    }
}

/// Returns the requirement that is broken if `step` frees a lock that should stay held.
fn exclusion_rule_after(step: &Step) -> Option<&'static str> {
    match step {
        Step::release { .. } => Some("R3: only the holder releases a lock, with the token of the current lease."),
        Step::drop_guard { .. } => Some("R10: the drop of a guard frees only its own lease."),
        Step::cleanup { .. } | Step::tick_expired { .. } => Some("R6: a lock stays held until `expires_at`."),
        _ => None,
    }
}

impl Ledger {
    fn report(&mut self, rule: Rule, violation: Violation) {
        if rule == self.rule && self.violation.is_none() {
            self.violation = Some(violation);
        }
    }

    fn record(&mut self, step: &Step, response: &Response) {
        match (step, response) {
            (Step::try_acquire { t, lock, client, term }, Response::try_acquire(answer)) => match answer.value {
                Answer::Acquired { token, expires_at } => {
                    let index = self.grant(lock, client, answer);
                    self.tenures[index].set_end(expires_at);
                    self.issue(index, token, self.greatest());
                    self.slots.insert(*t, token);
                }
                _ => self.refuse(lock, client, *term, answer.from),
            },
            (Step::guard { g, lock, client, term }, Response::guard(answer)) => {
                self.drop_guard(*g);
                if answer.value {
                    self.grant_guard(*g, lock, client, *term, answer);
                } else {
                    self.refuse(lock, client, *term, answer.from);
                }
            }
            (Step::guard_token { g }, Response::guard_token(Timed { value: Some(token), .. })) => {
                self.read_guard(*g, *token);
            }
            (Step::drop_guard { g }, _) => self.drop_guard(*g),
            (Step::release { lock, client, token }, Response::release(answer)) => {
                if let Some(tenure) = self.owner(lock, token.number(&self.slots))
                    && tenure.holder == *client
                {
                    tenure.is_given_up = true;
                    if answer.value.is_ok() && !tenure.is_reentered {
                        tenure.ended = Some("the lock was released");
                    }
                }
            }
            (
                Step::renew {
                    lock, client, token, ..
                },
                Response::renew(answer),
            ) => {
                if let Ok(end) = answer.value {
                    self.renew(lock, client, token.number(&self.slots), answer.from, end);
                }
            }
            (Step::is_valid { lock, token }, Response::is_valid(answer)) => {
                self.validate(lock, token.number(&self.slots), answer);
            }
            _ => {}
        }
    }

    fn greatest(&self) -> u64 {
        self.issued.last().copied().unwrap_or(0)
    }

    /// Returns the last tenure of `lock` if `token` may be one of its tokens.
    fn owner(&mut self, lock: &str, token: u64) -> Option<&mut Tenure> {
        let tenure = &mut self.tenures[*self.last.get(lock)?];
        let is_unread = tenure.unread > 0 && !self.issued.contains(&token);
        (tenure.tokens.contains(&token) || is_unread).then_some(tenure)
    }

    /// Records a grant and returns the index of its tenure.
    fn grant<T>(&mut self, lock: &str, client: &str, call: &Timed<T>) -> usize {
        if let Some(&index) = self.last.get(lock) {
            let tenure = &mut self.tenures[index];
            if tenure.holder == client && tenure.ended_at(call.from).is_none() {
                tenure.is_reentered = true;
                return index;
            }
            if tenure.holder != client && !tenure.is_given_up && call.to.is_well_before(tenure.until) {
                let expected = format!(
                    "a refusal, because {:?} has not given up its lease, which has not expired",
                    tenure.holder
                );
                let violation = Violation::new(self.at, expected, "the lock is granted to a second client");
                self.report(Rule::Exclusion, violation.rule(self.exclusion_rule));
            }
        }
        self.last.insert(lock.to_owned(), self.tenures.len());
        self.tenures.push(Tenure {
            lock: lock.to_owned(),
            holder: client.to_owned(),
            floor: self.greatest(),
            ..Tenure::default()
        });
        self.tenures.len() - 1
    }

    /// Records a token, which must exceed `floor` unless the tenure already has it.
    fn issue(&mut self, index: usize, token: u64, floor: u64) {
        let is_first = self.issued.is_empty();
        let is_fresh = self.issued.insert(token);
        let tenure = &mut self.tenures[index];
        // A repeated request may return the token of a guard that has not been read.
        let floor = if tenure.unread > 0 { tenure.floor } else { floor };
        if tenure.tokens.insert(token) && !is_first && !(is_fresh && (token > floor || floor == 0)) {
            let expected = format!("a new token, greater than {floor}");
            self.report(Rule::Order, Violation::new(self.at, expected, format!("token {token}")));
        }
    }

    /// A holder's repeated request may change its lease even if it is refused.
    fn refuse(&mut self, lock: &str, client: &str, term: Term, now: At) {
        if let Some(&index) = self.last.get(lock) {
            let tenure = &mut self.tenures[index];
            if tenure.holder == client && tenure.ended_at(now).is_none() {
                (tenure.is_reentered, tenure.end) = (true, None);
                tenure.until = tenure.until.min(least_end(now, term));
            }
        }
    }

    fn grant_guard(&mut self, g: Slot, lock: &str, client: &str, term: Term, call: &Timed<bool>) {
        let index = self.grant(lock, client, call);
        let tenure = &mut self.tenures[index];
        let until = least_end(call.from, term);
        tenure.until = if tenure.is_reentered {
            tenure.until.min(until)
        } else {
            until
        };
        (tenure.is_guarded, tenure.end) = (true, None);
        tenure.unread += 1;
        self.guards.insert(g, (index, None));
    }

    fn read_guard(&mut self, g: Slot, token: u64) {
        self.slots.insert(g, token);
        let Some((index, known)) = self.guards.get_mut(&g) else {
            return;
        };
        let index = *index;
        match *known {
            None => {
                *known = Some(token);
                self.issue(index, token, 0);
                self.tenures[index].unread -= 1;
            }
            Some(own) if own != token && !self.tenures[index].is_reentered => {
                let expected = format!("{own}, the token of the guard's own grant");
                let violation = Violation::new(self.at, expected, token).rule("R10: a guard keeps its own token.");
                self.report(Rule::Fencing, violation);
            }
            Some(_) => {}
        }
    }

    fn drop_guard(&mut self, g: Slot) {
        if let Some((index, _)) = self.guards.remove(&g) {
            self.tenures[index].is_given_up = true;
        }
    }

    /// Returns the reason for which `token` must be refused for `lock` at `now`, if there is one.
    fn staleness(&mut self, lock: &str, token: u64, now: At) -> Option<&'static str> {
        if let Some(tenure) = self.owner(lock, token) {
            let is_rejected = tenure.rejected.contains(&token);
            return tenure.ended_at(now).or(is_rejected.then_some(REJECTED));
        }
        let had_it = |tenure: &Tenure| tenure.lock == lock && tenure.tokens.contains(&token);
        Some(if self.tenures.iter().any(had_it) {
            "the lock has been granted again since"
        } else {
            "this token was never granted for this lock"
        })
    }

    fn renew(&mut self, lock: &str, client: &str, token: u64, now: At, end: At) {
        let mut refusal = self.staleness(lock, token, now);
        if let Some(tenure) = self.owner(lock, token) {
            if tenure.holder != client {
                refusal = refusal.or(Some("another client holds the lock"));
            } else if refusal.is_none() {
                tenure.set_end(end);
            }
        }
        if let Some(reason) = refusal {
            let violation = Violation::new(self.at, format!("an error, because {reason}"), "the lease is renewed")
                .rule("R4: `renew` accepts only the holder, with the token of the current lease.");
            self.report(Rule::Fencing, violation);
        }
    }

    fn validate(&mut self, lock: &str, token: u64, answer: &Timed<bool>) {
        if answer.value {
            if let Some(reason) = self.staleness(lock, token, answer.from) {
                let violation = Violation::new(self.at, format!("false, because {reason}"), "true")
                    .rule("R5: `is_valid` accepts only the token of the current lease.");
                self.report(Rule::Fencing, violation);
            }
        } else if let Some(tenure) = self.owner(lock, token)
            && tenure.tokens.contains(&token)
            // Two calls may round the end of a lease differently.
            && tenure
                .end
                .is_none_or(|end| answer.to.is_well_before(end) || end.is_well_before(answer.from))
        {
            tenure.rejected.insert(token);
        }
    }
}
