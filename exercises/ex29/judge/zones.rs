//! DNS zones for the checks, and the model that says what a lookup in a zone finds.

use std::net::IpAddr;

use ex29_protocol::{Endpoint, Lookup, Record, Records, Srv};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::one_of;

/// The name of the SRV records of the service `web`.
pub const WEB_SRV: &str = "_web._tcp.test";

/// More records of either type than a UDP message of 512 bytes holds.
pub const PAST_A_DATAGRAM: u8 = 24;

/// Returns the address `10.0.0.{last_byte}`.
pub fn private_address(last_byte: u8) -> IpAddr {
    IpAddr::from([10, 0, 0, last_byte])
}

/// Returns a record that gives `name` the address `10.0.0.{last_byte}`.
pub fn address_record(name: &str, last_byte: u8) -> (String, Record) {
    (name.to_owned(), Record::Address(private_address(last_byte)))
}

/// Returns `count` records that give `name` different addresses.
pub fn address_records(name: &str, count: u8) -> Records {
    (1..=count).map(|last_byte| address_record(name, last_byte)).collect()
}

/// Returns an SRV record of `name` that points at `port` of the host `target`.
pub fn srv_record(name: &str, port: u16, target: &str) -> (String, Record) {
    let srv = Srv {
        priority: 1,
        weight: 2,
        port,
        target: target.to_owned(),
    };
    (name.to_owned(), Record::Srv(srv))
}

/// Generates IPv4 addresses, the only kind that is looked up over the network.
pub fn ipv4_address() -> impl Strategy<Value = IpAddr> {
    (1..9_u8).prop_map(private_address)
}

/// Generates SRV records that point at one of `targets`. Priorities and weights have ties, and
/// values at the limits of narrower types.
pub fn srv_to(targets: &'static [&'static str]) -> impl Strategy<Value = Record> {
    let rank = || select(&[0, 0, 1, 1, 2, 10, 255, 256, 32_768, u16::MAX]);
    let port = prop_oneof![Just(80), 1..=u16::MAX];

    let fields = (rank(), rank(), port, one_of(targets));
    fields.prop_map(|(priority, weight, port, target)| {
        Record::Srv(Srv {
            priority,
            weight,
            port,
            target,
        })
    })
}

/// Generates zones with SRV records of `web` and `api`, and with some of `addresses`. The target
/// `n3.other` never has an address.
pub fn zones(addresses: impl Strategy<Value = IpAddr>) -> impl Strategy<Value = Records> {
    let service = one_of(&[WEB_SRV, "_api._tcp.test"]);
    let srv_records = vec((service, srv_to(&["n1.test", "n2.test", "n3.other"])), 0..5);

    let host = one_of(&["n1.test", "n2.test", "web.test"]);
    let address_records = vec((host, addresses.prop_map(Record::Address)), 0..4);

    (srv_records, address_records).prop_map(|(srv_records, address_records)| {
        // A submission may keep or drop a duplicate record, so the zone has none.
        let mut zone = Records::new();
        for record in [srv_records, address_records].concat() {
            if !zone.contains(&record) {
                zone.push(record);
            }
        }
        zone
    })
}

/// Returns the endpoints that a lookup of `service` must find in `zone`, sorted by address. All
/// names must be in lower case and without a trailing dot.
pub fn expected_endpoints(lookup: Lookup, service: &str, zone: &Records) -> Vec<Endpoint> {
    let mut endpoints = match lookup {
        Lookup::Srv => resolve_targets(&format!("_{service}._tcp.test"), zone),
        Lookup::A => {
            let addresses = addresses_of(&format!("{service}.test"), zone);
            addresses.into_iter().map(Endpoint::from).collect()
        }
    };
    endpoints.sort();
    endpoints
}

/// Returns an endpoint for each address of the target of each SRV record of `srv_name`.
fn resolve_targets(srv_name: &str, zone: &Records) -> Vec<Endpoint> {
    let mut endpoints = Vec::new();
    for (name, record) in zone {
        if let Record::Srv(srv) = record
            && name == srv_name
        {
            for address in addresses_of(&srv.target, zone) {
                endpoints.push(Endpoint {
                    address,
                    port: srv.port,
                    priority: srv.priority,
                    weight: srv.weight,
                });
            }
        }
    }
    endpoints
}

/// Returns the addresses that `zone` gives to `host`.
fn addresses_of(host: &str, zone: &Records) -> Vec<IpAddr> {
    let mut addresses = Vec::new();
    for (name, record) in zone {
        if let Record::Address(address) = record
            && name == host
        {
            addresses.push(*address);
        }
    }
    addresses
}
