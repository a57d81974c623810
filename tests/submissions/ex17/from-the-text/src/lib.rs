pub mod crdt_lib;
pub use crdt_lib::*;
