//! Fuzz tests of the readers of untrusted input: they must not panic, and their output must be
//! bounded and valid.
//!
//! The seed is fixed in `.cargo/config.toml`. `PROPTEST_RNG_SEED` sets another, and `PROPTEST_CASES`
//! sets the number of cases.
#![expect(clippy::unwrap_used, reason = "a test that cannot go on has failed")]

mod channel;
mod compiler;
mod load;
mod policy;
mod toml_files;

use proptest::prelude::*;

/// Configures a test that has `full` cases in a full run. Failing inputs are printed, not saved.
fn cases(full: u32) -> ProptestConfig {
    ProptestConfig {
        cases: moulinette_model::testing::case_count(full),
        failure_persistence: None,
        ..ProptestConfig::default()
    }
}

/// Generates copies of a text with parts deleted, duplicated or replaced.
fn damaged(text: &'static str, parts: &'static [&'static str]) -> impl Strategy<Value = String> {
    let edit = (
        any::<prop::sample::Index>(),
        0..40_usize,
        prop::sample::select(parts),
    );
    prop::collection::vec(edit, 0..6).prop_map(move |edits| {
        let mut text = text.to_owned();
        for (at, length, part) in edits {
            let start = text.floor_char_boundary(at.index(text.len() + 1));
            let end = text.ceil_char_boundary((start + length).min(text.len()));
            text.replace_range(start..end, part);
        }
        text
    })
}
