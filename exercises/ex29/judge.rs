//! The hidden checks of EX29.
//!
//! In-memory clients are compared with the reference. Requests of network clients are decoded
//! before they are checked, so that every valid encoding passes. See `notes.md`.

mod consul_http;
mod consul_memory;
mod dns_memory;
mod dns_safety;
mod dns_udp;
mod etcd_http;
mod etcd_memory;
mod false_success;
mod http;
mod http_failures;
mod safety;
mod scenarios;
mod unified;

use ex29_protocol::Script;

judge::main!(crate::driver::Driver);

/// More keys than a page or a table of 1000 or 1024 holds.
const PAST_A_PAGE: u16 = 1_025;

/// More items than a byte can count.
const PAST_A_BYTE: u16 = 257;

/// More events than the queue of a watch is likely to hold.
const BACKLOG: u32 = 70_000;
