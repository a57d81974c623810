//! Names the variant of a submission's error for reports, without any effect on verdicts.
//!
//! ```
//! use runner::errors::*;
//!
//! #[derive(Debug)]
//! enum LockError {
//!     NotFound(u8),
//! }
//! struct NoDebug;
//!
//! assert_eq!(format!("{:?}", AnyError(&LockError::NotFound(1)).variant()), "NotFound(..)");
//! assert_eq!(format!("{:?}", AnyError(&NoDebug).variant()), "..");
//! ```

use std::fmt;
use std::panic::{AssertUnwindSafe, catch_unwind};

use serde::{Deserialize, Serialize};

/// The most characters of a variant's name.
const MAX_NAME_CHARS: usize = 60;

/// The variant of an error, which `Debug` shows like `NotFound(..)`. All values are equal.
///
/// The fields are left out, since a time or an address would differ between runs.
#[derive(Clone, Default, Eq, Serialize, Deserialize)]
pub struct ErrorVariant(String);

impl PartialEq for ErrorVariant {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl fmt::Debug for ErrorVariant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.0.is_empty() { ".." } else { &self.0 })
    }
}

/// An error whose type may lack `Debug`. The method `variant` then comes from [`WithoutDebug`].
pub struct AnyError<'e, E>(pub &'e E);

impl<E: fmt::Debug> AnyError<'_, E> {
    /// Returns the error's variant, which is unknown if the type's `Debug` panics.
    pub fn variant(&self) -> ErrorVariant {
        let text = catch_unwind(AssertUnwindSafe(|| format!("{:?}", self.0))).unwrap_or_default();
        let letters = text
            .chars()
            .take_while(|c| c.is_alphanumeric() || *c == '_');
        let name: String = letters.take(MAX_NAME_CHARS).collect();

        let fields = match &text[name.len()..] {
            _ if name.is_empty() => "",
            rest if rest.starts_with('(') => "(..)",
            rest if rest.starts_with(" {") => " { .. }",
            _ => "",
        };
        ErrorVariant(name + fields)
    }
}

/// The fallback for an error without `Debug`, which must not keep a driver from compiling.
pub trait WithoutDebug {
    /// Returns an unknown variant.
    fn variant(&self) -> ErrorVariant {
        ErrorVariant::default()
    }
}

impl<E> WithoutDebug for AnyError<'_, E> {}
