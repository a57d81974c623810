//! The hidden checks of EX28: counters, laws, fail points and clusters.
//!
//! Each fixed script is named after the mistake that it catches. `notes.md` lists the designs that
//! must pass.

mod allowances;
mod challenges;
mod clusters;
mod containers;
mod counters;
mod databases;
mod fail_points;
mod firing_limits;
mod frequencies;
mod laws;
mod stored_values;
mod validation;

use ex28_protocol::{Script, Slot};
use judge::{Case, Violation};
use proptest::{prelude::*, sample::select};

judge::main!(crate::driver::Driver);

/// The point at which a database's writes fail.
const WRITE: &str = "db_write_fail";
/// The point at which a database's reads fail.
const READ: &str = "db_read_timeout";

/// The point of fixed scripts.
const POINT: &str = "a";
/// The slot of the handle in fixed scripts. Races use this handle too.
const HANDLE: Slot = 0;

/// A property of a script and its responses.
type Property = fn(&Case<'_, Script>) -> Result<(), Violation>;

/// Generates one of `texts`.
fn one_of(texts: &'static [&'static str]) -> impl Strategy<Value = String> {
    select(texts).prop_map(str::to_owned)
}

/// Returns `name` and other names that an inexact comparison confuses with `name`.
fn similar_names(name: &str) -> Vec<String> {
    /// Longer than a length that one byte can hold.
    const LONG_BYTES: usize = 300;

    let long = name.repeat(LONG_BYTES / name.len());
    let mut names = judge::generators::related_names(name);
    names.extend([
        String::new(),
        format!("{name}/é"),
        format!("{name}-x"),
        format!("{name}_x"),
        format!("{long}1"),
        format!("{long}2"),
    ]);
    names
}
