//! The hidden checks of EX26: formulas on generated clock readings, and causality in generated
//! histories. `notes.md` lists the designs that must pass.

mod causality;
mod physical_clocks;
mod scenarios;

use ex26_protocol::Script;

judge::main!(crate::driver::Driver);
