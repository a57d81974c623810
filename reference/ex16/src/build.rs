//! The stand-in for a gRPC build script.

use std::io;

/// Checks that a `.proto` file can be read. Unlike tonic's function, this one generates no code.
pub fn compile_protos(path: &str) -> Result<(), io::Error> {
    std::fs::read_to_string(path).map(drop)
}
