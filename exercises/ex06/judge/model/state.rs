//! The state of one message in one group.

use ex06_protocol::Slot;

/// The state of one message in one group. The default is that of a message never delivered.
#[derive(Clone, Copy, Default)]
pub(super) struct State {
    pub deliveries: u32,
    /// The model's time at the last delivery.
    pub delivered_at_ms: u64,
    /// The consumer that received the message last, until that consumer rejects it or leaves, or
    /// the message times out.
    pub holder: Option<Slot>,
    /// The consumer that held the message when it timed out.
    pub late_holder: Option<Slot>,
    /// Whether nothing has happened since the last delivery that could take the message from its
    /// holder.
    pub is_certain: bool,
    /// The message was given back, so it must come before messages that were never delivered.
    pub is_owed: bool,
    /// The message has timed out, the group had one member when time last passed, and nobody has
    /// joined, acknowledged or rejected since. It must come before messages that were never
    /// delivered.
    pub is_overdue: bool,
    /// A seek has moved the group back to the message, which has not been delivered since.
    pub is_replayed: bool,
    /// The message need not be delivered again.
    pub is_excused: bool,
    /// The message must not be delivered again.
    pub is_settled: bool,
    /// The message is settled once its holder leaves.
    pub is_committed: bool,
}

impl State {
    /// Returns whether every correct broker counts the message as held by `consumer`.
    pub fn is_certainly_held_by(&self, consumer: Slot) -> bool {
        self.holder == Some(consumer) && self.is_certain
    }

    /// Returns whether the message must come before any later message of its partition that was
    /// never delivered.
    pub fn is_due(&self) -> bool {
        let is_waiting = self.deliveries == 0 || self.is_owed || self.is_overdue;
        is_waiting && !self.is_excused
    }

    /// Takes the message from its holder, and makes it owed.
    pub fn give_back(&mut self) {
        self.holder = None;
        self.is_owed = true;
    }

    /// Allows another delivery, without requiring it.
    pub fn reopen(&mut self) {
        self.is_settled = false;
        self.is_committed = false;
        self.is_certain = false;
    }
}
