//! End-to-end tests of options, kinds of courses and bad input, beyond the main use of a command.
//!
//! A test has `#[ignore = "reason"]` if it optimises a judge, needs a kit other than those of ex00
//! and ex26, or takes more than about 10 s. `.ci/run slow` runs the ignored tests.

#[path = "../support/mod.rs"]
mod support;

mod advice; // every advised command can be pasted
mod builds; // one build for checks and budgets
mod cards; // what a scorecard holds, and that it is the same twice
mod cli; // the command line: output, messages, exit status
mod cohort; // whole classes: LMS downloads, rosters, kills, partitions
mod compatibility; // files that released versions wrote
mod course_gate; // the script that builds the program for the hosted workflows
mod courses; // ordinary cargo courses: their kinds of tests, crates and settings
mod generated; // code that a build script generates, and the loopback
mod hangs; // deadlocks and endless loops
mod kits; // kits that are interrupted, or built by two at once
mod marks; // the rules of a mark: partial credit, penalties, limits, scales and gates
mod offline; // grading without cargo and without a network
mod partial; // a missing public item costs only the checks that need it
mod policy; // what the policy refuses is not run, and what it only prices is graded
mod races; // controlled thread schedules
mod replay;
mod rescore;
mod retries;
mod reuse; // an edit of the course repeats only the checks that it concerns
mod samples; // every sample submission gets its expected verdicts
mod scheduling; // job slots, deadlines, logging, many submissions
mod schema; // a reader of JSON Schemas, for the tests of cards
mod synced_folder; // one `sync` for a term whose course is edited
mod term; // a folder of classes: repositories, totals, and marks without the course
mod tutorial; // a new course, outside the repository
mod uploads; // wrapper folders, archives, empty uploads and stored scorecards
mod verify; // proving a course again after a change
mod watch; // grading on every save, in a terminal and through a pipe
