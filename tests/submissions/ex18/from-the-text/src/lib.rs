pub mod message_queues;
pub use message_queues::*;
