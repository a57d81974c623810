//! The data types that all crates of the grader share, and the program's wording in each language.
//!
//! An [`exercise`] has [`check`]s. Running them gives [`run_results`], each with a [`verdict`]. A
//! [`rubric`] and the course's [`rules`] turn those into a scorecard, with [`exact`] fractions
//! that are rounded to [`points`] once. [`locale`] holds the translated messages, and
//! [`command_line`] the commands that they advise.
//!
//! This crate reads no file and no clock.
//!
//! Add a message at the same place in `locale/en.ftl` and `locale/fr.ftl`, or in `class.en.ftl` and
//! `class.fr.ftl` if it is a remark on a class; `cargo test locale` compares them. A new language
//! needs a variant of `Language`, both message files, a translation of the policy, and the READMEs
//! that `init` and `handout` write.

pub mod adjustment;
pub mod attempts;
pub mod budget;
pub mod cargo_config;
pub mod check;
pub mod clutter;
pub mod command_line;
pub mod comment;
pub mod comparison;
pub mod concepts;
pub mod crates;
pub mod dates;
pub mod deadlines;
pub mod exact;
pub mod exercise;
pub mod gate;
pub mod ids;
pub mod language;
pub mod limits;
pub mod lint;
pub mod locale;
pub mod message;
pub mod own_tests;
pub mod percentage;
pub mod points;
pub mod progress;
pub mod reason;
pub mod repetition;
pub mod result;
pub mod rounding;
pub mod rubric;
pub mod rules;
pub mod run_results;
pub mod scale;
pub mod scope;
pub mod shim;
pub mod skipped_budgets;
pub mod stage;
pub mod starter;
pub mod testing;
pub mod text;
pub mod timeouts;
pub mod verdict;
pub mod verdict_rules;

pub use judge_shared::diagram;
