//! End-to-end tests that depend on the user and the host: the sandbox, permissions and faults.
//!
//! A test has `#[ignore = "reason"]` if it optimises a judge, needs a kit other than those of ex00
//! and ex26, or takes more than about 10 s. `.ci/run hostile` runs the ignored tests.

#[path = "../support/mod.rs"]
mod support;

mod clock; // a machine whose date jumps
mod faults; // machines that fail, and many graders at once
mod handout;
mod host_faults; // a fault of the host is never a mark
mod hostile; // attacks: contained, forging nothing, leaving nothing
mod hosts; // real hosts: mounts, missing tools, suspended neighbours
mod sandbox; // what is said of the sandbox, and what a killed grader leaves
mod signals; // graders that are interrupted or killed
mod weak_host; // hosts that cannot isolate other people's code
