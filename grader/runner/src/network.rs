//! A deterministic network simulator for drivers.
//!
//! The driver owns the nodes. It passes their output to [`Network::send`], chooses which message
//! arrives next, and hands that message to its receiver. Every event is recorded in the [`trace`].
//!
//! ```
//! use runner::network::Network;
//!
//! let mut network = Network::new(|node: u8| format!("n{node}"), |term: &u64| format!("Vote t{term}"));
//! let first = network.send(1, 2, 7);
//! let second = network.send(1, 2, 8);
//! assert_eq!(network.deliver(second).map(|envelope| envelope.message), Some(8));
//! network.crash(2);
//! assert!(network.deliver(first).is_none());
//! ```

use std::collections::VecDeque;
use std::fmt::Display;

use crate::collections::VecMap;
use crate::trace;

/// Identifies a message within its network. IDs increase in the order of sending.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Id(usize);

/// A message with its sender and receiver.
#[derive(Clone)]
pub struct Envelope<N, M> {
    /// The ID that [`Network::send`] returned.
    pub id: Id,
    /// The sender.
    pub from: N,
    /// The receiver.
    pub to: N,
    /// The content.
    pub message: M,
    held: bool,
    /// Whether the sender reached its [`CrashPoint`] before it could send this message.
    is_unsent: bool,
    /// The message's ID in the trace, if it was sent while tracing.
    traced: Option<trace::MessageId>,
}

impl<N: Copy + Ord, M> Envelope<N, M> {
    fn is_on_link(&self, from: N, to: N) -> bool {
        self.from == from && self.to == to
    }
}

/// A crash that happens between two messages of one node.
#[derive(Clone, Copy)]
struct CrashPoint<N> {
    node: N,
    /// The number of messages that the node still sends or receives.
    messages_left: usize,
}

/// Messages of type `M` in flight between nodes with addresses of type `N`.
///
/// Crashes and partitions apply at the time of delivery. A message outlives a crash of its sender.
pub struct Network<N, M> {
    name: fn(N) -> String,
    label: fn(&M) -> String,
    sent: usize,
    /// The messages that have been sent but not yet delivered or lost. They are sorted by ID, as is
    /// `history`.
    in_flight: VecDeque<Envelope<N, M>>,
    history: Vec<Envelope<N, M>>,
    crashed: Vec<N>,
    crash_point: Option<CrashPoint<N>>,
    groups: Vec<Vec<N>>,
}

impl<N: Copy + Ord, M> Network<N, M> {
    /// Creates a network without faults. `name` and `label` describe nodes and messages, and are
    /// called only while a trace is recorded.
    pub fn new(name: fn(N) -> String, label: fn(&M) -> String) -> Self {
        Self {
            name,
            label,
            sent: 0,
            in_flight: VecDeque::new(),
            history: Vec::new(),
            crashed: Vec::new(),
            crash_point: None,
            groups: Vec::new(),
        }
    }

    /// Puts a message in flight, where it stays until it is delivered or lost.
    pub fn send(&mut self, from: N, to: N, message: M) -> Id {
        let envelope = self.wrap(from, to, message);
        let id = envelope.id;
        self.in_flight.push_back(envelope);
        id
    }

    /// Sends a message and delivers it at once. Returns `None` if a crash or partition loses it.
    pub fn transmit(&mut self, from: N, to: N, message: M) -> Option<M> {
        let envelope = self.wrap(from, to, message);
        Some(self.arrive(envelope)?.message)
    }

    /// Returns the IDs of the messages in flight from `from` to `to` that satisfy `filter`, oldest
    /// first.
    pub fn in_flight(&self, from: N, to: N, filter: fn(&M) -> bool) -> Vec<Id> {
        let mut ids = Vec::new();
        for envelope in &self.in_flight {
            if envelope.is_on_link(from, to) && filter(&envelope.message) {
                ids.push(envelope.id);
            }
        }
        ids
    }

    /// Returns the oldest message in flight, apart from the messages that `hold` has held back.
    pub fn peek(&self) -> Option<&Envelope<N, M>> {
        self.in_flight.iter().find(|envelope| !envelope.held)
    }

    /// Delivers a message. Returns `None` if it is not in flight, or a crash or partition loses it.
    pub fn deliver(&mut self, id: Id) -> Option<Envelope<N, M>> {
        let envelope = self.remove(id)?;
        self.arrive(envelope)
    }

    /// Delivers the oldest message that is not held back. Messages that cannot arrive because of a
    /// crash or a partition are lost and skipped.
    pub fn deliver_next(&mut self) -> Option<Envelope<N, M>> {
        loop {
            if let Some(envelope) = self.deliver(self.peek()?.id) {
                return Some(envelope);
            }
        }
    }

    /// Loses a message, if it is in flight.
    pub fn lose(&mut self, id: Id) {
        if let Some(envelope) = self.remove(id)
            && let Some(traced) = envelope.traced
        {
            trace::lose(traced);
        }
    }

    /// Loses all messages in flight, including held ones.
    pub fn lose_all(&mut self) {
        while let Some(envelope) = self.in_flight.front() {
            self.lose(envelope.id);
        }
    }

    /// Hides a message from [`Self::peek`] and [`Self::deliver_next`], so that others overtake it.
    pub fn hold(&mut self, id: Id) {
        if let Ok(index) = self.position(id) {
            self.in_flight[index].held = true;
        }
    }

    /// Releases the messages from `from` to `to` that `hold` has held back.
    pub fn release(&mut self, from: N, to: N) {
        for envelope in &mut self.in_flight {
            if envelope.is_on_link(from, to) {
                envelope.held = false;
            }
        }
    }

    /// Stops a node from receiving. The driver decides which of the node's state survives.
    pub fn crash(&mut self, node: N) {
        if self.is_up(node) {
            self.crashed.push(node);
            if trace::is_on() {
                trace::crash((self.name)(node));
            }
        }
    }

    /// Crashes `node` once it has sent or received this many further `messages`, which may be in the
    /// middle of a broadcast. The node's later messages are never sent. Replaces an earlier call.
    ///
    /// The count includes each way of sending and delivering, so a driver needs no other change. It
    /// learns of the crash from [`Self::is_up`].
    pub fn crash_after(&mut self, node: N, messages: usize) {
        self.crash_point = Some(CrashPoint {
            node,
            messages_left: messages,
        });
        if messages == 0 {
            self.crash(node);
        }
    }

    /// Lets a node receive and send again.
    pub fn restart(&mut self, node: N) {
        self.crash_point.take_if(|point| point.node == node);
        self.crashed.retain(|other| *other != node);
        if trace::is_on() {
            trace::restart((self.name)(node));
        }
    }

    /// Returns whether a node is running.
    pub fn is_up(&self, node: N) -> bool {
        self.crashed.is_empty() || !self.crashed.contains(&node)
    }

    /// Replaces the partition: messages arrive only within a group. Unlisted nodes form one group.
    pub fn partition(&mut self, groups: Vec<Vec<N>>) {
        if trace::is_on() {
            let names = |group: &Vec<N>| group.iter().copied().map(self.name).collect::<Vec<_>>();
            trace::partition(groups.iter().map(names));
        }
        self.groups = groups;
    }

    /// Ends the partition, if there is one.
    pub fn heal(&mut self) {
        let old_groups = std::mem::take(&mut self.groups);
        if !old_groups.is_empty() {
            trace::heal();
        }
    }

    /// Traces an event within a node, such as a timeout.
    pub fn local(&self, node: N, label: impl Display) {
        if trace::is_on() {
            trace::local((self.name)(node), label);
        }
    }

    /// Traces the state of a node if it has changed. Calls `describe` only while tracing.
    pub fn state(&self, node: N, describe: impl FnOnce() -> String) {
        if trace::is_on() {
            trace::state((self.name)(node), describe());
        }
    }

    /// Gives a message the next ID, and traces its sending.
    fn wrap(&mut self, from: N, to: N, message: M) -> Envelope<N, M> {
        self.sent += 1;

        let is_unsent = self.has_reached_crash_point(from);

        let mut traced = None;
        if trace::is_on() && !is_unsent {
            let sender = (self.name)(from);
            let receiver = (self.name)(to);
            traced = Some(trace::send(sender, receiver, (self.label)(&message)));
        }

        self.count_message(from);

        Envelope {
            id: Id(self.sent),
            from,
            to,
            message,
            held: false,
            is_unsent,
            traced,
        }
    }

    fn has_reached_crash_point(&self, node: N) -> bool {
        self.crash_point
            .is_some_and(|point| point.node == node && point.messages_left == 0)
    }

    /// Counts a message that `node` has sent or received, and crashes the node at its crash point.
    fn count_message(&mut self, node: N) {
        if let Some(point) = &mut self.crash_point
            && point.node == node
        {
            point.messages_left = point.messages_left.saturating_sub(1);
        }
        if self.has_reached_crash_point(node) {
            self.crash(node);
        }
    }

    /// Returns `Ok` with the index of the message `id` among the messages in flight. If that
    /// message is not in flight, returns `Err` with the index of the first later message.
    fn position(&self, id: Id) -> Result<usize, usize> {
        // The oldest and the newest message are found without a search.
        match (self.in_flight.front(), self.in_flight.back()) {
            (Some(oldest), _) if oldest.id == id => Ok(0),
            (_, Some(newest)) if newest.id == id => Ok(self.in_flight.len() - 1),
            _ => self
                .in_flight
                .binary_search_by_key(&id, |envelope| envelope.id),
        }
    }

    fn remove(&mut self, id: Id) -> Option<Envelope<N, M>> {
        self.in_flight.remove(self.position(id).ok()?)
    }

    /// Returns `envelope` unless a crash or the partition loses the message. Records the delivery
    /// or the loss in the trace.
    fn arrive(&mut self, envelope: Envelope<N, M>) -> Option<Envelope<N, M>> {
        let is_reachable =
            self.is_up(envelope.to) && self.are_connected(envelope.from, envelope.to);
        let arrives = is_reachable && !envelope.is_unsent;
        match envelope.traced {
            Some(traced) if arrives => trace::deliver(traced),
            Some(traced) => trace::lose(traced),
            None => {}
        }

        if arrives {
            self.count_message(envelope.to);
        }
        arrives.then_some(envelope)
    }

    /// Returns whether the two nodes are on the same side of the network's partition. That is so if
    /// they are in the same group, or both in no group, as when there is no partition.
    fn are_connected(&self, from: N, to: N) -> bool {
        self.groups.is_empty()
            || self
                .groups
                .iter()
                .all(|group| group.contains(&from) == group.contains(&to))
    }
}

impl<N: Copy + Ord, M: Clone> Network<N, M> {
    /// Like [`Self::send`], but keeps a copy for [`Self::redeliver`].
    pub fn send_recorded(&mut self, from: N, to: N, message: M) -> Id {
        let envelope = self.wrap(from, to, message);
        let id = envelope.id;
        self.history.push(envelope.clone());
        self.in_flight.push_back(envelope);
        id
    }

    /// Returns the IDs of all messages from `from` to `to` that were sent with `send_recorded`,
    /// oldest first.
    pub fn recorded(&self, from: N, to: N) -> Vec<Id> {
        let mut ids = Vec::new();
        for envelope in &self.history {
            if envelope.is_on_link(from, to) {
                ids.push(envelope.id);
            }
        }
        ids
    }

    /// Delivers the message `id` if it is in flight. Otherwise delivers a duplicate, provided that
    /// the message was sent with `send_recorded`.
    pub fn redeliver(&mut self, id: Id) -> Option<Envelope<N, M>> {
        if let Some(envelope) = self.remove(id) {
            return self.arrive(envelope);
        }

        let index = self
            .history
            .binary_search_by_key(&id, |envelope| envelope.id)
            .ok()?;
        let duplicate = self.history[index].clone();
        self.arrive(duplicate)
    }
}

/// A seeded random order in which to deliver the messages of one network. Links, which are pairs of
/// a sender and a receiver, take turns at random. Each link delivers its messages in the order of
/// sending.
pub struct RandomOrder<N> {
    state: u64,
    /// The ID of the first message that has not been queued in `links` yet.
    unseen: Id,
    links: VecMap<(N, N), VecDeque<Id>>,
}

impl<N: Copy + Ord> RandomOrder<N> {
    /// Creates a random order of delivery from `seed`. The driver should take `seed` from an
    /// argument of the script's step.
    pub fn new(seed: u64) -> Self {
        Self {
            state: seed,
            unseen: Id(0),
            links: VecMap::new(),
        }
    }

    /// Delivers the oldest message of a random link, even if the message is held back. Returns
    /// `None` if no message is left.
    pub fn deliver<M>(&mut self, network: &mut Network<N, M>) -> Option<Envelope<N, M>> {
        self.queue_new_messages(network);

        // A queued message may be gone by now, or be lost to a crash or partition.
        loop {
            let id = self.pop_from_random_link()?;
            if let Some(envelope) = network.deliver(id) {
                return Some(envelope);
            }
        }
    }

    /// Appends the messages that were sent since the last call to the queues of their links.
    fn queue_new_messages<M>(&mut self, network: &Network<N, M>) {
        let (Ok(start) | Err(start)) = network.position(self.unseen);
        for envelope in network.in_flight.range(start..) {
            let link = (envelope.from, envelope.to);
            self.links.entry(link).or_default().push_back(envelope.id);
        }
        self.unseen = Id(network.sent + 1);
    }

    /// Removes the oldest queued message of a random link.
    fn pop_from_random_link(&mut self) -> Option<Id> {
        let index = self.draw().checked_rem(self.links.len())?;
        let (&link, queue) = self.links.iter_mut().nth(index)?;

        let id = queue.pop_front()?;
        if queue.is_empty() {
            self.links.remove(&link);
        }
        Some(id)
    }

    /// Returns the high bits of the next state of Knuth's linear congruential generator for MMIX.
    fn draw(&mut self) -> usize {
        self.state = self.state.wrapping_mul(6_364_136_223_846_793_005);
        self.state = self.state.wrapping_add(1_442_695_040_888_963_407);
        (self.state >> 33) as usize
    }
}
