//! Records the events of a distributed run, which reports draw as a space-time diagram.
//!
//! Drivers call these functions as they execute steps. Recording is on only while the judge repeats
//! a final counterexample; otherwise a call costs one atomic load and formats nothing. A trace
//! never affects a verdict.
//!
//! ```
//! use runner::trace;
//!
//! trace::local("n1", "election timeout");
//! let request = trace::send("n1", "n2", format_args!("RequestVote term {}", 1));
//! trace::deliver(request);
//! trace::state("n2", "follower, term 1, voted for n1");
//! ```
//!
//! Nodes are identified by their displayed names. Guard any extra work, such as reading a node's
//! state, with [`is_on`]. That work must not change the results of steps.

use std::collections::BTreeMap;
use std::fmt::Display;
use std::sync::atomic::{AtomicBool, AtomicU32, Ordering::Relaxed};
use std::sync::{Mutex, MutexGuard, PoisonError};

use serde::{Deserialize, Serialize};

/// Recording stops after this many events in one script.
pub const MAX_EVENTS: usize = 50_000;
/// The most characters of a name or label in a trace. A longer text is truncated.
pub const MAX_CHARS: usize = 160;

/// Identifies a sent message. The default value identifies none, and events about it are ignored.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize,
)]
pub struct MessageId(pub u32);

/// An event of a trace. Each variant records a call of this module's function of the same name,
/// with its arguments.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Event {
    /// The message's ID, sender, receiver and label.
    Send(MessageId, String, String, String),
    /// See [`deliver`].
    Deliver(MessageId),
    /// See [`lose`].
    Lose(MessageId),
    /// The node and the label.
    Local(String, String),
    /// The node and its state.
    State(String, String),
    /// See [`crash`].
    Crash(String),
    /// See [`restart`].
    Restart(String),
    /// See [`partition`].
    Partition(Vec<Vec<String>>),
    /// See [`heal`].
    Heal,
    /// See [`note`].
    Note(String),
}

struct Recording {
    /// The events since the last call to [`take`].
    pending: Vec<Event>,
    /// The number of events since [`start`].
    count: usize,
    /// The last recorded state of each node.
    states: BTreeMap<String, String>,
}

const EMPTY: Recording = Recording {
    pending: Vec::new(),
    count: 0,
    states: BTreeMap::new(),
};

static ON: AtomicBool = AtomicBool::new(false);
static SENT: AtomicU32 = AtomicU32::new(0);
static RECORDING: Mutex<Recording> = Mutex::new(EMPTY);

/// Returns whether events are being recorded.
#[inline]
pub fn is_on() -> bool {
    ON.load(Relaxed)
}

/// Records that a message was sent. It is in flight until [`deliver`] or [`lose`] is called.
pub fn send(from: impl Display, to: impl Display, label: impl Display) -> MessageId {
    if !is_on() {
        return MessageId::default();
    }
    let id = MessageId(SENT.fetch_add(1, Relaxed).wrapping_add(1));
    record(Event::Send(id, show(&from), show(&to), show(&label)));
    id
}

/// Records that a message arrived. A duplicated message arrives several times.
pub fn deliver(id: MessageId) {
    if is_on() {
        record(Event::Deliver(id));
    }
}

/// Records that a message was lost.
pub fn lose(id: MessageId) {
    if is_on() {
        record(Event::Lose(id));
    }
}

/// Records a message that arrives immediately.
pub fn message(from: impl Display, to: impl Display, label: impl Display) {
    deliver(send(from, to, label));
}

/// Records an event at one node, such as a write or a timeout.
pub fn local(node: impl Display, label: impl Display) {
    if is_on() {
        record(Event::Local(show(&node), show(&label)));
    }
}

/// Records the state of a node after the previous event. An unchanged state is skipped.
pub fn state(node: impl Display, text: impl Display) {
    if is_on() {
        record(Event::State(show(&node), show(&text)));
    }
}

/// Records that a node stopped.
pub fn crash(node: impl Display) {
    if is_on() {
        record(Event::Crash(show(&node)));
    }
}

/// Records that a node started again.
pub fn restart(node: impl Display) {
    if is_on() {
        record(Event::Restart(show(&node)));
    }
}

/// Records a partition into groups of nodes, such as `[vec!["n1"], vec!["n2", "n3"]]`. It replaces
/// any earlier partition. Nodes that are not listed form one more group.
pub fn partition(groups: impl IntoIterator<Item = impl IntoIterator<Item = impl Display>>) {
    if is_on() {
        let mut names = Vec::new();
        for group in groups {
            names.push(group.into_iter().map(|node| show(&node)).collect());
        }
        record(Event::Partition(names));
    }
}

/// Records the end of the partition.
pub fn heal() {
    if is_on() {
        record(Event::Heal);
    }
}

/// Records an event that concerns all nodes, such as the start of a round.
pub fn note(label: impl Display) {
    if is_on() {
        record(Event::Note(show(&label)));
    }
}

/// Starts a new recording for all threads. The judge and the runner call this function; drivers do
/// not.
pub fn start() {
    *recording() = EMPTY;
    SENT.store(0, Relaxed);
    ON.store(true, Relaxed);
}

/// Stops recording. The judge calls this function; drivers do not.
pub fn stop() {
    ON.store(false, Relaxed);
}

/// Removes and returns the events recorded so far. The judge and the runner call this function;
/// drivers do not.
pub fn take() -> Vec<Event> {
    std::mem::take(&mut recording().pending)
}

fn recording() -> MutexGuard<'static, Recording> {
    RECORDING.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Adds `event` to the recording. Does nothing if the recording is full, or if the event gives a
/// node the state that the node already has.
fn record(event: Event) {
    let mut recording = recording();

    if let Event::State(node, text) = &event {
        let previous = recording.states.insert(node.clone(), text.clone());
        if previous.as_ref() == Some(text) {
            return;
        }
    }

    if recording.count < MAX_EVENTS {
        recording.count += 1;
        recording.pending.push(event);
    }
}

/// Formats `value`, truncated to [`MAX_CHARS`].
fn show(value: &dyn Display) -> String {
    let mut text = value.to_string();
    if let Some((end, _)) = text.char_indices().nth(MAX_CHARS) {
        text.replace_range(end.., "…");
    }
    text
}
