//! The hidden checks of EX29.
//!
//! In-memory clients are compared with the reference. Requests of network clients are decoded
//! before they are checked, so that every valid encoding passes. `notes.md` lists the designs that
//! must pass.

mod comparison;
mod concurrency;
mod consul_http;
mod consul_memory;
mod consul_requests;
mod dns_memory;
mod dns_queries;
mod dns_safety;
mod dns_udp;
mod etcd_http;
mod etcd_keys;
mod etcd_leases;
mod etcd_requests;
mod etcd_watches;
mod false_success;
mod histories;
mod http;
mod http_failures;
mod registry;
mod safety;
mod scenarios;
mod shorthand;
mod trials;
mod unified;
mod zones;

use ex29_protocol::Script;
use proptest::prelude::*;
use proptest::sample::select;

judge::main!(crate::driver::Driver);

/// The number of generated scripts in most checks that are not critical.
const CASES: u32 = 48;

/// More items than a byte can count.
const PAST_A_BYTE: u16 = 257;
/// More items than a page or a table of 1000 or 1024 holds.
const PAST_A_PAGE: u16 = 1_025;

/// Generates one of `texts`. A text that is listed twice is twice as frequent.
fn one_of(texts: &'static [&'static str]) -> impl Strategy<Value = String> {
    select(texts).prop_map(str::to_owned)
}
