//! Collects the stamps by which instrumented code shows which of its parts have run.
//!
//! A check can write only to its own folder, and its output is part of its result. So the code
//! creates a file in that folder, whose name is [`STAMP_PREFIX`] followed by a number.
//! Only `verify` instruments code in this way, and no mark depends on a stamp.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};

use fs_err as fs;

/// The start of the name of a stamp file.
pub const STAMP_PREFIX: &str = ".moulinette-stamp-";

/// The texts of the stamps that tests, cases and hidden checks have left, by number. Clones share
/// the stamps.
#[derive(Debug, Clone, Default)]
pub struct Trace(Arc<Mutex<BTreeMap<usize, String>>>);

impl Trace {
    /// Adds the stamps in the `folder` of a finished check.
    pub(super) fn collect(&self, folder: &Path) {
        let mut stamps = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
            let name = entry.file_name();
            if let Some(digits) = name.to_string_lossy().strip_prefix(STAMP_PREFIX)
                && let Ok(number) = digits.parse()
            {
                stamps.insert(number, fs::read_to_string(entry.path()).unwrap_or_default());
            }
        }
    }

    /// Returns the stamps that were collected so far.
    pub fn stamps(&self) -> BTreeMap<usize, String> {
        let stamps = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        stamps.clone()
    }
}
