//! Unified discovery over several backends.

use ex29_protocol::{Backends, Instance, Outage, Record, Script, ServerMode, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, option, prelude::*, sample::select};
use std::net::IpAddr;

fn service() -> impl Strategy<Value = String> {
    select(vec!["web", "api"]).prop_map(str::to_owned)
}

fn services() -> impl Strategy<Value = Vec<(String, String)>> {
    let address = select(vec!["10.0.0.1:80", "10.0.0.2:80", "node:8080"]).prop_map(str::to_owned);
    vec((service(), address), 0..4)
}

fn instances(hosts: &'static [&'static str]) -> impl Strategy<Value = Vec<Instance>> {
    let instance = (service(), select(hosts), select(vec![80_u16, 8080]));
    vec(instance, 0..4).prop_map(|instances| {
        let numbered = instances.into_iter().enumerate();
        let numbered = numbered.map(|(at, (name, host, port))| (format!("id-{at}"), name, host.to_owned(), port));
        numbered.collect()
    })
}

fn records(addresses: &'static [IpAddr]) -> impl Strategy<Value = Vec<(String, Record)>> {
    let record = (service(), select(vec![80_u16, 8080]), select(addresses));
    vec(record, 0..3).prop_map(|records| {
        let numbered = records.into_iter().enumerate();
        let both = numbered.flat_map(|(at, (service, port, address))| {
            let host = format!("n{at}.test");
            [
                (format!("_{service}._tcp.test"), Record::Srv((0, 0, port, host.clone()))),
                (host, Record::Address(address)),
            ]
        });
        both.collect()
    })
}

const IPV4: &[IpAddr] = &[
    IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 1)),
    IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 3)),
];
const IPV6: &[IpAddr] = &[IpAddr::V6(std::net::Ipv6Addr::LOCALHOST)];

/// Generates the key prefix of the etcd registry.
fn prefixes() -> impl Strategy<Value = String> {
    select(vec!["/services", "/prod/services"]).prop_map(str::to_owned)
}

/// R9, R14: `discover` returns the addresses from every configured backend.
pub fn discover_merges_all_backends(property: &mut PropertyRunner<Script>) -> Verdict {
    let etcd = option::of((prefixes(), services()));
    // The backends have no address in common.
    let consul = option::of(instances(&["10.0.1.1", "consul.test"]));
    let dns = option::of(records(&IPV4[1..]));
    let script = (etcd, consul, dns, service()).prop_map(|(etcd, consul, dns, service)| {
        let parts = Backends {
            etcd,
            consul,
            dns,
            outages: Vec::new(),
        };
        vec![merged(parts, service)]
    });
    let verdict = property.cases(64).forall(script, |case| {
        // `discover_removes_duplicate_addresses` checks duplicates.
        let once = |found: &Vec<String>| {
            let mut found = found.clone();
            found.dedup();
            found
        };
        for (at, _, seen) in case.steps() {
            let expected = &case.expected()[at];
            if let (ex29_protocol::Response::merged(found), ex29_protocol::Response::merged(right)) = (seen, expected)
                && once(found) != *right
            {
                return Err(judge::Violation::new(
                    at,
                    format!("{right:?} in any order"),
                    format!("{found:?}"),
                ));
            }
        }
        Ok(())
    });
    verdict.and_then(|| property.every([vec![simulated()]], matches_reference))
}

/// R9, R14: `discover` returns each distinct address exactly once.
pub fn discover_removes_duplicate_addresses(property: &mut PropertyRunner<Script>) -> Verdict {
    let fixed = [3, 90].map(|count| vec![merged(overlapping(count, Vec::new()), "web".into())]);
    let parts = (services(), instances(&["10.0.0.1"]), records(IPV4)).prop_map(|(etcd, consul, dns)| Backends {
        etcd: Some(("/services".to_owned(), etcd)),
        consul: Some(consul),
        dns: Some(dns),
        outages: Vec::new(),
    });
    let script = (parts, service()).prop_map(|(parts, service)| vec![merged(parts, service)]);
    property
        .cases(64)
        .forall(script, matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}

/// R9, R14: addresses have the form `host:port`, with IPv6 hosts in brackets.
pub fn discover_formats_addresses_as_host_and_port(property: &mut PropertyRunner<Script>) -> Verdict {
    let parts = (
        instances(&[
            "::1",
            "2001:db8::a",
            "1:2:3:4:5:6:7:8",
            "::ffff:10.0.0.9",
            "10.0.0.1",
            "node",
        ]),
        records(IPV6),
    )
        .prop_map(|(consul, dns)| Backends {
            etcd: None,
            consul: Some(consul),
            dns: Some(dns),
            outages: Vec::new(),
        });
    let script = (parts, service()).prop_map(|(parts, service)| vec![merged(parts, service)]);
    property.cases(48).forall(script, matches_reference)
}

/// R9, R14: `discover_all` names each failed backend and returns the addresses from the others;
/// finding nothing is not a failure.
pub fn discover_all_reports_failed_backends_and_continues(property: &mut PropertyRunner<Script>) -> Verdict {
    let all = [Outage::EtcdDown, Outage::ConsulDown, Outage::Dns(ServerMode::Fails(2))];
    let mut fixed: Vec<_> = [&all[..1], &all[1..2], &all[2..], &all[..2], &all]
        .map(|outages| {
            let parts = overlapping(3, outages.to_vec());
            vec![
                unified(parts.clone(), "web".into()),
                merged(parts.clone(), "web".into()),
                unified(parts, "api".into()),
            ]
        })
        .into();
    fixed.push(vec![unified(
        overlapping(1, vec![Outage::Dns(ServerMode::Silent)]),
        "web".into(),
    )]);
    let parts = (services(), records(IPV4), any::<bool>()).prop_map(|(etcd, dns, broken)| Backends {
        etcd: Some(("/services".to_owned(), etcd)),
        consul: None,
        dns: Some(dns),
        outages: if broken { vec![Outage::ConsulDown] } else { Vec::new() },
    });
    let script = (parts, service()).prop_map(|(parts, service)| vec![unified(parts, service)]);
    property
        .cases(32)
        .forall(script, matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}

/// Returns backends that each know `count` addresses of `web`, overlapping with the next backend.
fn overlapping(count: u16, outages: Vec<Outage>) -> Backends {
    let etcd = (1..=count).map(|port| ("web".into(), format!("10.0.0.1:{port}")));
    let consul = (count..2 * count).map(|port| (port.to_string(), "web".into(), "10.0.0.1".into(), port));
    let dns = (2 * count - 1..3 * count - 1).map(|port| {
        (
            "_web._tcp.test".into(),
            Record::Srv((port % 2, port % 3, port, "h.test".into())),
        )
    });
    Backends {
        etcd: Some(("/services".into(), etcd.collect())),
        consul: Some(consul.collect()),
        dns: Some(dns.chain([("h.test".into(), Record::Address(IPV4[0]))]).collect()),
        outages,
    }
}
