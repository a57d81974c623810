//! The state of one member, as far as the statement determines it for every formula of phi.

use ex15_protocol::State;

use super::HEARTBEAT_INTERVAL_MS;

/// The intervals needed to outweigh a detector's initial estimate.
const ENOUGH_INTERVALS: usize = 4;
/// A silence of this many times the longest interval is suspicious. Even an exponential
/// distribution gives a phi of 17 there.
const OVERDUE_FACTOR: u64 = 40;

/// The way in which a check must judge the time since a member's last heartbeat.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Silence {
    /// The member must not be suspected.
    Usual,
    /// The member must be suspected.
    Overdue,
    /// The result depends on the formula for phi.
    Undetermined,
}

/// A member other than the local node. Times are in milliseconds on the script's clock.
#[derive(Clone)]
pub struct Member {
    pub last_heartbeat_ms: u64,
    /// The number of checks in a row that had to suspect the member.
    pub overdue_checks: usize,
    /// Whether a check since the last heartbeat was free to suspect the member or not.
    pub is_uncertain: bool,
    /// The number of intervals since the member was new, or may last have been suspected.
    intervals: usize,
    shortest_interval_ms: u64,
    longest_interval_ms: u64,
}

impl Member {
    /// Creates a member whose first heartbeat arrives at `now_ms`.
    pub fn new(now_ms: u64) -> Self {
        Self {
            last_heartbeat_ms: now_ms,
            overdue_checks: 0,
            is_uncertain: false,
            intervals: 0,
            shortest_interval_ms: u64::MAX,
            // A detector may start with this estimate, and has a floor that is lower.
            longest_interval_ms: HEARTBEAT_INTERVAL_MS,
        }
    }

    /// Returns the state that R10 prescribes, provided that the member is not uncertain.
    pub fn state(&self) -> State {
        match self.overdue_checks {
            0 => State::Healthy,
            1 => State::Suspected,
            _ => State::Unreachable,
        }
    }

    /// Returns whether no check since the last heartbeat had a reason to suspect the member.
    pub fn is_certainly_alive(&self) -> bool {
        self.overdue_checks == 0 && !self.is_uncertain
    }

    /// Records a heartbeat, which ends any suspicion.
    pub fn record_heartbeat(&mut self, now_ms: u64) {
        let interval_ms = now_ms - self.last_heartbeat_ms;
        self.shortest_interval_ms = self.shortest_interval_ms.min(interval_ms);
        self.longest_interval_ms = self.longest_interval_ms.max(interval_ms);

        // A manager may reset the detector of a member that returns.
        if self.is_certainly_alive() {
            self.intervals += 1;
        } else {
            self.intervals = 0;
        }

        self.last_heartbeat_ms = now_ms;
        self.overdue_checks = 0;
        self.is_uncertain = false;
    }

    /// Records a check that has found this `silence`.
    pub fn record_check(&mut self, silence: Silence) {
        match silence {
            Silence::Overdue => self.overdue_checks += 1,
            Silence::Usual if self.overdue_checks == 0 => {}
            // The statement does not say whether a check can end a suspicion.
            Silence::Usual | Silence::Undetermined => {
                self.overdue_checks = 0;
                self.is_uncertain = true;
            }
        }
    }

    /// Classifies the member's silence at the time `now_ms`.
    pub fn silence_at(&self, now_ms: u64) -> Silence {
        let silence_ms = now_ms.saturating_sub(self.last_heartbeat_ms);

        if silence_ms == 0 {
            Silence::Usual
        } else if self.intervals < ENOUGH_INTERVALS {
            Silence::Undetermined
        } else if silence_ms <= self.shortest_interval_ms {
            Silence::Usual
        } else if silence_ms >= OVERDUE_FACTOR * self.longest_interval_ms {
            Silence::Overdue
        } else {
            Silence::Undetermined
        }
    }

    /// Classifies the member's silence at an unknown time that is not before `earliest_ms`.
    pub fn silence_at_or_after(&self, earliest_ms: u64) -> Silence {
        match self.silence_at(earliest_ms) {
            Silence::Overdue => Silence::Overdue,
            Silence::Usual | Silence::Undetermined => Silence::Undetermined,
        }
    }
}
