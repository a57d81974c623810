//! Grades a submission: runs its checks, and calls all the phases in order.
//!
//! Start with [`grade::Grader::grade`], which turns an upload into a scorecard. Its phases are
//! loading and the policy ([`moulinette_submission`]), the build ([`moulinette_compile`]), the
//! checks ([`run`]) and scoring ([`moulinette_score`]).
//!
//! Before the first mark, the toolchain must give known verdicts (`run/self_test.rs`), and the
//! reference must pass its tests (`grade/reference.rs`). Tests run in batches that depend on the
//! exercise, never on the host. A budget is always measured, and scoring decides whether the
//! measurement counts. `run/reasons.rs` builds the reason of each failure.
//!
//! Results are cached under a digest of this crate and its dependencies, except `score` (see
//! `grader/build.rs`). Code that only uses results therefore belongs in a later crate.

pub mod grade;
pub mod run;
