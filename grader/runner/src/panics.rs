//! Records where panics happen, and tells a panic's cause from its consequences.

use std::fmt;
use std::panic::{PanicHookInfo, resume_unwind, set_hook, take_hook};
use std::sync::{Mutex, MutexGuard, Once, PoisonError};

use serde::{Deserialize, Serialize};

/// The length in bytes to which panic messages are truncated.
pub(crate) const MAX_MESSAGE_BYTES: usize = 4096;

/// The message of a panic whose payload has no text.
pub(crate) const NO_MESSAGE: &str = "(the panic payload is not a string)";

/// The start of the message with which `todo!()` panics.
const TODO_MESSAGE: &str = "not yet implemented";

/// The folder of the driver and the workloads, as the compiler names it.
const DRIVER_FOLDER: &str = "runner/";

/// The texts by which the standard library and tokio show that another thread or task has
/// panicked, as after `handle.join().unwrap()`.
pub const CONSEQUENCES: [&str; 6] = [
    "Any { .. }",
    "a scoped thread panicked",
    "JoinError::Panic",
    "PoisonError",
    "RecvError",
    "SendError",
];

/// A panic, which displays as its message.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Panic {
    /// The message.
    pub message: String,
    /// The place, in the form `src/lib.rs:7`; empty if unknown. The file may be one of the driver,
    /// of a dependency or of the standard library.
    pub place: String,
}

impl Panic {
    fn is_in_driver(&self) -> bool {
        self.place.starts_with(DRIVER_FOLDER)
    }
}

impl fmt::Display for Panic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

/// Returns whether a panic with this `message` may only follow from the panic of another thread or
/// task.
pub fn is_consequence(message: &str) -> bool {
    CONSEQUENCES.iter().any(|text| message.contains(text))
}

/// The panics of all threads since the last call of [`forget`].
struct Seen {
    /// The first panic outside the driver. A driver may panic on purpose, to poison a lock.
    first: Option<Panic>,
    last: Option<Panic>,
    /// The first panic of a `todo!()` since [`take_todo`], which [`forget`] keeps.
    todo: Option<Panic>,
}

static SEEN: Mutex<Seen> = Mutex::new(Seen {
    first: None,
    last: None,
    todo: None,
});

fn seen() -> MutexGuard<'static, Seen> {
    SEEN.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Records a panic. The panic hook calls this function.
pub(crate) fn record(info: &PanicHookInfo<'_>) {
    let Some(location) = info.location() else {
        return;
    };
    let panic = Panic {
        message: truncate(info.payload_as_str().unwrap_or(NO_MESSAGE)),
        place: format!("{}:{}", location.file(), location.line()),
    };

    let mut seen = seen();
    if seen.first.is_none() && !panic.is_in_driver() {
        seen.first = Some(panic.clone());
    }
    if seen.todo.is_none() && is_todo(&panic.message) {
        seen.todo = Some(panic.clone());
    }
    seen.last = Some(panic);
}

/// Returns whether `message` is that of a `todo!()`.
pub fn is_todo(message: &str) -> bool {
    message.starts_with(TODO_MESSAGE)
}

/// Returns the first `todo!()` that any thread or task has reached since the last call.
pub(crate) fn take_todo() -> Option<Panic> {
    seen().todo.take()
}

/// Forgets the recorded panics.
pub(crate) fn forget() {
    let mut seen = seen();
    seen.first = None;
    seen.last = None;
}

/// Records panics from now on, even outside a runner, as in the test that a replay writes.
pub fn start_recording() {
    static STARTED: Once = Once::new();

    STARTED.call_once(|| {
        let earlier_hook = take_hook();
        set_hook(Box::new(move |info| {
            record(info);
            earlier_hook(info);
        }));
    });
}

/// Ends the step with the first panic of a task or thread in this step, if there is such a panic.
/// The driver's constructor must call [`start_recording`].
///
/// A driver calls this function where a library turns the panic of a task into an ordinary error,
/// as tonic does for a handler. The step then counts as a panic, and not as a wrong result.
pub fn resume_first() {
    let first = seen().first.clone();
    if let Some(panic) = first {
        resume_unwind(Box::new(panic.message));
    }
}

/// Returns the panic to report for a call that has unwound with `message`.
pub(crate) fn find_cause(message: String) -> Panic {
    find_cause_among(&seen(), message)
}

fn find_cause_among(seen: &Seen, message: String) -> Panic {
    // A driver panics if it waits in vain for a task, as for the election of a leader.
    let driver_has_panicked = seen.last.as_ref().is_some_and(Panic::is_in_driver);
    let may_have_a_cause = driver_has_panicked || is_consequence(&message);
    if may_have_a_cause && let Some(first) = &seen.first {
        return first.clone();
    }

    // `resume_unwind` passes on the panic of a thread or task without calling the hook again.
    let mut recorded = seen.last.iter().chain(&seen.first);
    match recorded.find(|panic| panic.message == message) {
        Some(panic) => panic.clone(),
        None => Panic {
            message,
            place: String::new(),
        },
    }
}

/// Cuts `text` to [`MAX_MESSAGE_BYTES`].
pub(crate) fn truncate(text: &str) -> String {
    text[..text.floor_char_boundary(MAX_MESSAGE_BYTES)].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn panic_at(place: &str, message: &str) -> Panic {
        Panic {
            message: message.to_owned(),
            place: place.to_owned(),
        }
    }

    /// Returns the panic to report for `last`, if a task has panicked with `first`.
    fn find_cause_after(first: &Panic, last: &Panic) -> Panic {
        let seen = Seen {
            first: Some(first.clone()),
            last: Some(last.clone()),
            todo: None,
        };
        find_cause_among(&seen, last.message.clone())
    }

    #[test]
    fn a_task_is_the_cause_of_a_later_panic_in_the_driver() {
        let task = panic_at("src/node.rs:7", "index out of bounds");
        let driver = panic_at("runner/driver.rs:20", "no leader was elected");

        assert_eq!(find_cause_after(&task, &driver), task);
    }

    #[test]
    fn a_task_is_not_the_cause_of_a_later_panic_in_the_submission() {
        let task = panic_at("src/node.rs:7", "index out of bounds");
        let call = panic_at("src/lib.rs:20", "unknown node");

        assert_eq!(find_cause_after(&task, &call), call);
    }
}
