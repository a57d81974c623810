//! Catches panics in submitted code.

use std::cell::RefCell;
use std::panic::{self, AssertUnwindSafe, PanicHookInfo, resume_unwind};
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::{debugging, os_error};

/// Panic messages are truncated to this length.
const MAX_MESSAGE_BYTES: usize = 4096;

/// The reason why a call did not return.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Caught {
    Panicked { message: String, place: String },
    Unavailable(String),
}

/// The private payload of [`unavailable`].
struct Missing;

/// The last reason passed to [`unavailable`]. A task or thread may replace the panic payload, so
/// the reason is stored separately.
static MISSING: Mutex<Option<String>> = Mutex::new(None);

fn missing() -> MutexGuard<'static, Option<String>> {
    MISSING.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Aborts a step that does not compile with the submission. `reason` is the compiler's message.
pub fn unavailable(reason: &str) -> ! {
    *missing() = Some(truncate(reason));
    resume_unwind(Box::new(Missing))
}

thread_local! {
    static PANIC_LOCATION: RefCell<String> = const { RefCell::new(String::new()) };
}

/// Installs a panic hook that records the location and prints only while debugging.
pub(crate) fn install_panic_hook() {
    let print = panic::take_hook();
    panic::set_hook(Box::new(move |info: &PanicHookInfo<'_>| {
        if debugging::is_on() {
            debugging::flush();
            print(info);
        }
        os_error::report_panic(info);
        let place = info
            .location()
            .map(|place| format!("{}:{}", place.file(), place.line()))
            .unwrap_or_default();
        // The hook must not panic if the thread-local is borrowed or destroyed.
        let _ = PANIC_LOCATION.try_with(|last| last.try_borrow_mut().map(|mut last| *last = place));
    }));
}

/// Runs `code`; a panic is an error.
pub(crate) fn caught<T>(code: impl FnOnce() -> T) -> Result<T, Caught> {
    PANIC_LOCATION.with(|last| last.borrow_mut().clear());
    *missing() = None;
    // Unwind safety: a script stops at its first panic, so broken state is not observed.
    let done = panic::catch_unwind(AssertUnwindSafe(code));
    // Checked on success too, because a task or thread may have swallowed the unwind.
    let lack = missing().take();
    match (done, lack) {
        (Ok(value), None) => Ok(value),
        (Ok(_), Some(reason)) => Err(Caught::Unavailable(reason)),
        (Err(payload), lack) => {
            let text = payload
                .downcast_ref::<String>()
                .map(String::as_str)
                .or_else(|| payload.downcast_ref::<&str>().copied());
            let message = truncate(text.unwrap_or("(the panic payload is not a string)"));
            // Leak the payload, since its `Drop` may panic.
            std::mem::forget(payload);
            Err(match lack {
                Some(reason) => Caught::Unavailable(reason),
                None => Caught::Panicked {
                    message,
                    place: PANIC_LOCATION.with(|last| last.borrow().clone()),
                },
            })
        }
    }
}

fn truncate(text: &str) -> String {
    text[..text.floor_char_boundary(MAX_MESSAGE_BYTES)].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_is_cut_at_a_character() {
        assert_eq!(
            truncate(&"é".repeat(MAX_MESSAGE_BYTES)).len(),
            MAX_MESSAGE_BYTES
        );
        assert_eq!(
            truncate(&format!("a{}", "é".repeat(MAX_MESSAGE_BYTES))).len(),
            MAX_MESSAGE_BYTES - 1
        );
    }

    /// Serializes the tests, because `MISSING` is global.
    static ALONE: Mutex<()> = Mutex::new(());

    fn alone() -> MutexGuard<'static, ()> {
        ALONE.lock().unwrap_or_else(PoisonError::into_inner)
    }

    #[test]
    fn unavailable_survives_a_rethrown_panic() {
        let _alone = alone();
        let in_a_thread = || {
            std::thread::spawn(|| unavailable("no method `tick`"))
                .join()
                .expect("it panicked")
        };
        assert_eq!(
            caught(in_a_thread),
            Err(Caught::Unavailable("no method `tick`".to_owned()))
        );
    }

    #[test]
    fn unavailable_survives_an_ignored_panic() {
        let _alone = alone();
        let unheard = || {
            let _ = std::thread::spawn(|| unavailable("no method `tock`")).join();
            7
        };
        assert_eq!(
            caught(unheard),
            Err(Caught::Unavailable("no method `tock`".to_owned()))
        );
    }

    #[test]
    fn a_payload_that_panics_when_dropped_is_only_a_panic() {
        let _alone = alone();
        struct Bomb;
        impl Drop for Bomb {
            fn drop(&mut self) {
                panic!("again");
            }
        }
        assert!(matches!(
            caught(|| panic::panic_any(Bomb)),
            Err(Caught::Panicked { .. })
        ));
    }
}
