//! The rules of a mark, on the small courses of `courses.rs`. The default CI runs these tests.

mod budgets;
mod compile_errors;
mod disk;
mod gates;
mod independence;
mod limits;
mod lints;
mod other_machines;
mod out_of_20;
mod partial;
mod places;
mod repetitions;
mod stages;
mod timeouts;
mod weight_zero;
