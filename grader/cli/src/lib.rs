//! The `moulinette` command line. It parses the arguments, calls the crates that do the work, and
//! turns the result into output and an exit status.
//!
//! Start at [`main`] in `dispatch.rs`, then read `grade.rs`, which is a typical command: its
//! arguments, and a `run` function. The commands share these modules:
//!
//! - `args.rs` lists the commands, and `options.rs` has the global options.
//! - `error.rs` defines the errors and their exit statuses.
//! - `session.rs` opens the course and the host, and `selection.rs` chooses the exercises.
//! - `output.rs` prints, and `destination.rs` writes report files.

mod applied_course;
mod args;
mod catalog;
mod ci_assignment;
mod class_course;
mod class_folder;
mod cohort;
mod crates;
mod current_course;
mod current_rubrics;
mod default_card;
mod destination;
mod dispatch;
mod doctor;
mod error;
mod exercise_names;
mod explain;
mod export;
mod gate;
mod grade;
mod grading_args;
mod handout;
mod help;
mod history;
mod init;
mod isolation;
mod kit;
mod last_card;
mod list;
mod mark;
mod new;
mod options;
mod output;
mod program;
mod progress;
mod replay;
mod report;
mod rescore;
mod rubric;
mod sample;
mod schema;
mod seed;
mod selection;
mod session;
mod similarity;
mod stored_checks;
mod sync;
mod term;
mod update;
mod verify;
mod watch;

pub use args::{Cli, command};
pub use dispatch::main;
pub use error::{CliError, Exit};
pub use help::ROLES;
pub use options::{Common, SandboxArg};
pub use program::Program;
