//! Catches panics in submitted code.

use std::any::Any;
use std::panic::{self, AssertUnwindSafe, PanicHookInfo, resume_unwind};
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::panics::{self, NO_MESSAGE, Panic, truncate};
use crate::{debugging, os_error};

/// The reason why a call did not return.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Caught {
    Panicked(Panic),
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

/// Installs a panic hook that records the location of each panic. The hook prints the panic only in
/// debugging mode, which a replay turns on.
pub(crate) fn install_panic_hook() {
    let default_hook = panic::take_hook();
    panic::set_hook(Box::new(move |info: &PanicHookInfo<'_>| {
        if debugging::is_on() {
            debugging::flush();
            default_hook(info);
        }
        os_error::report_panic(info);
        panics::record(info);
    }));
}

/// Runs `code`. Fails if it panics, or if any thread calls [`unavailable`] meanwhile.
pub(crate) fn caught<T>(code: impl FnOnce() -> T) -> Result<T, Caught> {
    panics::forget();
    *missing() = None;

    // Unwind safety: a script stops at its first panic, so broken state is not observed.
    let result = panic::catch_unwind(AssertUnwindSafe(code));
    // Checked on success too, because a task or thread may have swallowed the unwind.
    let unavailable_reason = missing().take();

    match (result.map_err(describe_panic), unavailable_reason) {
        (_, Some(reason)) => Err(Caught::Unavailable(reason)),
        (result, None) => result,
    }
}

/// Returns the message and the place of the panic that this thread has just caught.
fn describe_panic(payload: Box<dyn Any + Send>) -> Caught {
    let message = if let Some(text) = payload.downcast_ref::<String>() {
        truncate(text)
    } else if let Some(text) = payload.downcast_ref::<&str>() {
        truncate(text)
    } else {
        NO_MESSAGE.to_owned()
    };

    // Leak the payload, since its `Drop` may panic.
    std::mem::forget(payload);
    Caught::Panicked(panics::find_cause(message))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::panics::MAX_MESSAGE_BYTES;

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
            Err(Caught::Panicked(_))
        ));
    }
}
