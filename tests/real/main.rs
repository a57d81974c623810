//! Compares the references and stand-in servers with real servers.
//!
//! These tests are ignored by default. `tests/real/run` installs the pinned servers and runs them.

mod discovery;
mod dns;
mod grpc;
#[allow(dead_code, reason = "the driver uses the rest")]
#[rustfmt::skip]
#[path = "../../exercises/ex29/driver/http.rs"]
mod http_server;
#[rustfmt::skip]
#[path = "../../exercises/ex29/driver/name_server.rs"]
mod name_server;
mod otlp;
mod queues;
mod registry;
mod servers;
