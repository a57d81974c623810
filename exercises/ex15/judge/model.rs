//! A model of the manager. [`calls`] pairs each step of a script with the state that the manager
//! must have after that step, so that a property is a plain loop over the calls.

mod member;

use std::collections::BTreeMap;
use std::fmt::Display;

use ex15_protocol::{Algorithm, Op, Response, Script, State, Step};
use judge::{Case, Violation};
use member::Member;
use runner::Protocol;

/// A lower bound of the real time, in milliseconds on the script's clock.
const REAL_TIME_MS: u64 = 300_000;
/// The time between two heartbeats of `beat_regularly`, in milliseconds.
const HEARTBEAT_INTERVAL_MS: u64 = 1000;

/// A step of a script, with its response and the state of the model after the step.
pub struct Call<'a> {
    /// The index of the step.
    pub at: usize,
    pub step: &'a Step,
    pub response: &'a Response,
    pub model: Model,
}

impl Call<'_> {
    /// Returns the violation that the response is not the `expected` one.
    pub fn violation(&self, expected: impl Display) -> Violation {
        Violation::new(self.at, expected, Script::show(self.response))
    }
}

/// Runs the model on a script, and returns each call with the state of the model after that call.
///
/// Shrinking can make a script invalid. There are no calls if the script does not begin by creating
/// the manager, and the calls end before a heartbeat from the local node.
pub fn calls<'a>(case: &Case<'a, Script>) -> Vec<Call<'a>> {
    let Some((_, Step::manager { id, shards, algorithm }, _)) = case.steps().next() else {
        return Vec::new();
    };
    let mut model = Model::new(*id, *shards, *algorithm);

    let mut calls = Vec::new();
    for (at, step, response) in case.steps() {
        model.apply(step, response);
        if model.others.contains_key(&model.local_id) {
            break;
        }

        calls.push(Call {
            at,
            step,
            response,
            model: model.clone(),
        });
    }
    calls
}

/// Returns the [`calls`] before the first check whose result depends on the formula for phi. Up to
/// that check, the statement determines the state of every member.
pub fn determined_calls<'a>(case: &Case<'a, Script>) -> Vec<Call<'a>> {
    let mut calls = calls(case);
    calls.retain(|call| call.model.is_determined);
    calls
}

/// Returns whether a member in this `state` is present, as R11 defines it.
pub fn is_present(state: State) -> bool {
    matches!(state, State::Joining | State::Healthy | State::Suspected)
}

/// Returns the IDs of the present members in a response of `members`.
pub fn present_ids(members: &[(u64, State)]) -> Vec<u64> {
    let mut ids = Vec::new();
    for &(id, state) in members {
        if is_present(state) {
            ids.push(id);
        }
    }
    ids
}

/// The expected state of a manager.
#[derive(Clone)]
pub struct Model {
    pub local_id: u64,
    pub algorithm: Algorithm,
    /// The number of shards.
    pub shards: u16,
    /// Whether the local node is present. `None` before the first `join`, when that is unspecified.
    pub has_joined: Option<bool>,
    /// Whether the last `join` has returned an error.
    pub has_join_failed: bool,
    /// The other members, by ID.
    pub others: BTreeMap<u64, Member>,
    /// The number of events so far that may notify subscribers.
    pub changes: u32,
    now_ms: u64,
    /// Whether the statement has determined the result of every check so far.
    is_determined: bool,
}

impl Model {
    fn new(local_id: u64, shards: u16, algorithm: Algorithm) -> Self {
        Self {
            local_id,
            algorithm,
            shards,
            has_joined: None,
            has_join_failed: false,
            others: BTreeMap::new(),
            changes: 0,
            now_ms: 0,
            is_determined: true,
        }
    }

    /// Returns the ID and the state of each member but the local node, sorted by ID.
    pub fn other_states(&self) -> Vec<(u64, State)> {
        self.others.iter().map(|(id, member)| (*id, member.state())).collect()
    }

    /// Returns the IDs of the present members but the local node, sorted.
    pub fn present_others(&self) -> Vec<u64> {
        present_ids(&self.other_states())
    }

    /// Returns the IDs of the members that are suspected or unreachable, sorted.
    pub fn suspects(&self) -> Vec<u64> {
        let mut ids = Vec::new();
        for (id, state) in self.other_states() {
            if state != State::Healthy {
                ids.push(id);
            }
        }
        ids
    }

    /// Updates the model with the effect of `step`.
    fn apply(&mut self, step: &Step, response: &Response) {
        match step {
            Step::manager { id, shards, algorithm } => *self = Self::new(*id, *shards, *algorithm),
            Step::pass { millis } => self.now_ms += u64::from(*millis),
            Step::beat { from } => self.receive_heartbeat(*from),
            Step::beat_regularly { ids, times } => self.receive_regular_heartbeats(ids, *times),
            Step::join {} => self.join(response),
            Step::leave {} => self.leave(),
            Step::check {} => self.check_members(CheckTime::Scripted),
            Step::check_now {} => self.check_members(CheckTime::Real),
            Step::race { first, second, .. } => self.race([*first, *second]),
            _ => {}
        }
    }

    fn join(&mut self, response: &Response) {
        self.has_joined = Some(true);
        self.has_join_failed = *response == Response::join(false);
        self.changes += 1;
    }

    fn leave(&mut self) {
        if self.has_joined.is_some() {
            self.has_joined = Some(false);
        }
        self.changes += 1;
    }

    /// Applies two concurrent calls. The sender of a heartbeat is `Healthy` after either order of
    /// the calls, so the model applies heartbeats last.
    fn race(&mut self, ops: [Op; 2]) {
        for op in ops {
            match op {
                Op::Check => self.check_members(CheckTime::Scripted),
                Op::Leave => self.leave(),
                Op::Beat(_) => {}
            }
        }

        for op in ops {
            if let Op::Beat(from) = op {
                self.receive_heartbeat(from);
            }
        }
    }

    fn receive_regular_heartbeats(&mut self, senders: &[u64], times: u8) {
        for _ in 0..times {
            self.now_ms += HEARTBEAT_INTERVAL_MS;
            for &sender in senders {
                self.receive_heartbeat(sender);
            }
        }
    }

    fn receive_heartbeat(&mut self, sender: u64) {
        let Some(member) = self.others.get_mut(&sender) else {
            self.others.insert(sender, Member::new(self.now_ms));
            self.changes += 1;
            return;
        };

        if member.state() == State::Unreachable {
            self.changes += 1;
        }
        member.record_heartbeat(self.now_ms);
    }

    /// Applies a call of `check_members` or `check_members_at` to each member.
    fn check_members(&mut self, time: CheckTime) {
        for member in self.others.values_mut() {
            let silence = match time {
                CheckTime::Scripted => member.silence_at(self.now_ms),
                CheckTime::Real => member.silence_at_or_after(REAL_TIME_MS),
            };

            let was_present = is_present(member.state());
            member.record_check(silence);

            if was_present != is_present(member.state()) {
                self.changes += 1;
            }
            if member.is_uncertain {
                self.is_determined = false;
            }
        }
    }
}

/// The clock that gives the time of a check.
#[derive(Clone, Copy)]
enum CheckTime {
    Scripted,
    Real,
}
