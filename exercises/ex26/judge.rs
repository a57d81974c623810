//! The hidden checks of EX26: formulas on generated clock readings, and causality in generated
//! histories. `notes.md` lists the designs that must pass.

mod causality;
mod extremes;
mod formulas;
mod lamport;
mod ntp;
mod physical_clocks;
mod synchronization;
mod timestamps;
mod vector_comparison;
mod vector_counts;

use ex26_protocol::Script;

judge::main!(crate::driver::Driver);
