pub mod tonic_grpc;
pub use tonic_grpc::*;
