//! End-to-end tests of the program on sample submissions, invalid courses and faulty hosts.
//!
//! A test has `#[ignore = "reason"]` if it needs the kit of an exercise other than ex00 and ex26,
//! or takes more than about 10 s. `.ci/run` runs those too.

mod advice; // every advised command can be pasted
mod builds; // one build for checks and budgets
mod cards; // what a scorecard holds, and that it is the same twice
mod ci; // the cases that CI verifies
mod cli; // the command line: output, messages, exit status
mod clock; // a machine whose date jumps
mod cohort; // whole classes: LMS downloads, rosters, kills, partitions
mod compatibility; // files that released versions wrote
mod course_text; // solutions with the API of the course text
mod courses; // ordinary cargo courses: their kinds of tests, crates and settings
mod cycles; // no import cycle between the modules of a crate
mod faults; // machines that fail, and many graders at once
mod generated; // code that a build script generates, and the loopback
mod handout;
mod hangs; // deadlocks and endless loops
mod host_faults; // a fault of the host is never a mark
mod hostile; // attacks: contained, forging nothing, leaving nothing
mod hosts; // real hosts: mounts, missing tools, suspended neighbours
mod in_process; // a grader inside the test process
mod kits; // kits that are interrupted, or built by two at once
mod offline; // grading without cargo and without a network
mod partial; // a missing public item costs only the checks that need it
mod policy; // what the policy refuses is not run, and what it only prices is graded
mod races; // controlled thread schedules
mod replay;
mod rescore;
mod retries;
mod samples; // every sample submission gets its expected verdicts and points
mod sandbox; // what is said of the sandbox, and what a killed grader leaves
mod scheduling; // job slots, deadlines, logging, many submissions
mod schema; // a reader of JSON Schemas, for the tests of cards
mod signals; // graders that are interrupted or killed
mod support; // the program, its cache, the repository
mod tidy; // the rules of the repository that no lint knows
mod tutorial; // a new course, outside the repository
mod uploads; // wrapper folders, archives, empty uploads and stored scorecards
mod verify; // proving a course again after a change
mod watch; // grading on every save, in a terminal and through a pipe
