//! The tools that help a student to fix an exercise between two gradings.
//!
//! [`watch`] grades the sources again on every save. [`replay`] runs one counterexample again, and
//! can write it as a test of the student's crate.
//!
//! Both call the phases of [`moulinette_engine`], but neither stores a result or gives a mark.

pub mod replay;
pub mod watch;
