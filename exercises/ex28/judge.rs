//! The hidden checks of EX28: counters, laws, fail points and clusters.
//!
//! notes.md lists the designs that must pass.

mod clusters;
mod counters;
mod databases;
mod fail_points;
mod laws;

use ex28_protocol::Script;

judge::main!(crate::driver::Driver);

/// Returns distinct names that an inexact comparison confuses.
fn similar_names(name: &str) -> Vec<String> {
    let long = name.repeat(300 / name.len());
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
