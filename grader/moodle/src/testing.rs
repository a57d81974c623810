//! A stand-in for Moodle 5.1.3 on the loopback interface, for tests and benchmarks.
//!
//! `site.rs` has the data and what people do with it, `services.rs` the web services with their
//! traps, and `server.rs` the transport with its faults. All people are invented.

#![allow(missing_docs, reason = "only our own tests use these")]

mod form;
mod server;
mod services;
mod site;

pub use server::{Fault, Intercept, StandIn};
pub use site::{ACCOUNT, Entered, Files, GradeRow, MAX_FILE_SIZE, Site, TEACHER, TOKEN, User};
