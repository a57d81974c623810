//! A small in-process model of gRPC, with an API like tonic's.
//!
//! # The idea
//!
//! Unlike a local call, a remote procedure call can fail because the server is down, rejects it or
//! never replies (Birrell and Nelson, *Implementing Remote Procedure Calls*, 1984, section 1.3).
//! gRPC wraps each message in a [`Request`] or [`Response`] with [metadata](MetadataMap), and
//! reports the outcome as a [code](Code). A service is defined once in a `.proto`
//! file ([`build`]), from which clients and servers are generated. Here that code is written by
//! hand to show how it works, and both ends run in one process.
//!
//! # The contract
//!
//! - [`UserService`] is the service trait. [`UserServiceServer`] implements it and can be called
//!   directly.
//! - [`Server::builder`] binds services to an address, and a [`UserServiceClient`] calls them
//!   there.
//! - A client receives the service's message, metadata or [`Status`] unchanged.
//! - A call fails with `Unavailable` if no server is at the address, or `Unimplemented` if the
//!   server lacks the service.
//!
//! # Invariants
//!
//! - User IDs are unique per server, even under concurrent calls.
//! - A rejected call changes nothing.
//! - Only the first server to bind an address succeeds.
//!
//! # Cost
//!
//! A call costs one lookup by address and one by ID. Creating a user takes amortized constant time.
//!
//! # Common mistakes
//!
//! - Returning a hard-coded response from the client instead of calling the server.
//! - Deriving IDs from the time, or from a count read under an earlier lock, so concurrent calls
//!   get the same ID.
//! - Comparing metadata keys case-sensitively. HTTP/2 lowercases them (RFC 9113, section 8.2).
//!
//! # Example
//!
//! ```
//! use ex16::{CreateUserRequest, GetUserRequest, Request, Server, UserServiceClient, UserServiceServer};
//!
//! # tokio::runtime::Runtime::new()?.block_on(async {
//! Server::builder().add_service(UserServiceServer::new()).serve("localhost:50051").await?;
//!
//! let client = UserServiceClient::connect("http://localhost:50051").await?;
//! let alice = CreateUserRequest { name: "Alice".into(), email: "alice@example.com".into() };
//! let user_id = client.create_user(Request::new(alice)).await?.into_inner().user.id;
//! let answer = client.get_user(Request::new(GetUserRequest { user_id })).await?;
//! assert_eq!(answer.into_inner().user.map(|user| user.name), Some("Alice".to_owned()));
//! # Ok::<(), ex16::Status>(())
//! # }).unwrap();
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

pub mod build;
mod client;
mod envelope;
mod messages;
mod metadata;
mod server;
mod service;
mod status;
mod transport;

pub use client::UserServiceClient;
pub use envelope::{Request, Response};
pub use messages::{CreateUserRequest, CreateUserResponse, GetUserRequest, GetUserResponse, User};
pub use metadata::MetadataMap;
pub use server::{Server, ServerBuilder};
pub use service::{UserService, UserServiceServer};
pub use status::{Code, Status};
