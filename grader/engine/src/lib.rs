//! Grades a submission: runs its checks, and calls all the stages in order.
//!
//! Start with [`grade::Grader::grade`], which turns an upload into a scorecard. Its stages are
//! loading and the policy ([`moulinette_submission`]), the build ([`moulinette_compile`]), the
//! checks ([`run`]) and scoring ([`moulinette_score`]).

pub mod grade;
pub mod run;
