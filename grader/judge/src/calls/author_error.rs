//! Mistakes of a check's author. Such a mistake ends the check at once, and there is no mark.

use std::cell::Cell;
use std::panic::{AssertUnwindSafe, PanicHookInfo, catch_unwind, resume_unwind};

/// A mistake of the check's author, for which there is no verdict.
#[derive(Debug, thiserror::Error)]
pub(crate) enum AuthorError {
    #[error(
        "the reference panics in `{call}`: {message}; correct it, narrow the generators, or write `reference_panics = skip`"
    )]
    ReferencePanics { call: String, message: String },
    #[error("the reference panics on nearly all inputs; narrow the generators")]
    AlwaysPanics,
    #[error("the reference's own answer to `{0}` is not accepted; correct it, or the check")]
    NotAccepted(String),
    #[error(
        "the reference's answer to `{0}` varies between runs; sort it if its order is free, or judge it with `accept`"
    )]
    Varies(String),
    #[error(
        "`accept` panics in line {line}: {message}; make it return a verdict for every answer, such as `{answer}` to `{call}`"
    )]
    AcceptPanics {
        line: u32,
        message: String,
        call: String,
        answer: String,
    },
    #[error("a generator panics in line {line}: {message}; correct it")]
    GeneratorPanics { line: u32, message: String },
    #[error(
        "the generator in line {0} rejects nearly all of its values; build the values with `prop_map` instead of filtering them"
    )]
    Rejects(u32),
}

impl AuthorError {
    /// Ends the check. The error unwinds through searching, shrinking and replaying, none of which
    /// may take it for a fault of the submission.
    pub(crate) fn raise(self) -> ! {
        resume_unwind(Box::new(self))
    }
}

/// The place of a generator or of an `accept` in `checks.rs`.
#[derive(Debug, Clone, Copy)]
pub struct Place {
    /// The line at which the expression starts.
    pub line: u32,
    /// The number of lines at the start of the generated `judge.rs` that have the same numbers in
    /// `checks.rs`. These lines hold the author's helper functions.
    pub copied_lines: u32,
}

/// A panic of the author's code.
pub(super) struct Panic {
    /// The line in `checks.rs`.
    pub(super) line: u32,
    pub(super) message: String,
    /// Whether proptest itself panicked.
    pub(super) is_in_proptest: bool,
}

/// The location of a panic, as far as it matters here.
#[derive(Clone, Copy)]
enum Origin {
    /// This line of the generated `judge.rs`.
    Judge(u32),
    Proptest,
    Elsewhere,
}

thread_local! {
    static LAST_PANIC: Cell<Origin> = const { Cell::new(Origin::Elsewhere) };
}

/// Records the location of a panic. The judge's panic hook calls this function.
pub(crate) fn record_panic(info: &PanicHookInfo<'_>) {
    // The second file is the generated judge of an exercise that also has a hand-written judge.
    let is_judge = |file: &str| file.ends_with("judge.rs") || file.ends_with("judge/checks_rs.rs");

    let origin = match info.location() {
        Some(location) if is_judge(location.file()) => Origin::Judge(location.line()),
        Some(location) if location.file().contains("/proptest") => Origin::Proptest,
        _ => Origin::Elsewhere,
    };
    LAST_PANIC.set(origin);
}

impl Place {
    /// Runs `code`, which calls the author's code at this place, and catches its panic.
    pub(super) fn catch<T>(self, code: impl FnOnce() -> T) -> Result<T, Panic> {
        catch_unwind(AssertUnwindSafe(code)).map_err(|payload| {
            let owned_text = payload.downcast_ref::<String>().map(String::as_str);
            let text = owned_text.or(payload.downcast_ref::<&str>().copied());
            self.locate(text.unwrap_or("no message"))
        })
    }

    /// Describes the last panic of this thread, which had `message`.
    fn locate(self, message: &str) -> Panic {
        let origin = LAST_PANIC.replace(Origin::Elsewhere);
        let line = match origin {
            Origin::Judge(line) if line <= self.copied_lines => line,
            _ => self.line,
        };
        Panic {
            line,
            message: message.to_owned(),
            is_in_proptest: matches!(origin, Origin::Proptest),
        }
    }
}

impl Panic {
    /// Ends the check, because a generator has panicked.
    pub(super) fn blame_generator(self) -> ! {
        let Self { line, message, .. } = self;
        AuthorError::GeneratorPanics { line, message }.raise()
    }
}
