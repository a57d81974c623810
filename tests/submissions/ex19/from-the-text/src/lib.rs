pub mod distributed_tracing;
pub use distributed_tracing::*;
