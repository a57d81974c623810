//! Several systems together.

use ex29_protocol::{Instance, Parts, Record, Script, steps::*};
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

const FOUR: &[IpAddr] = &[
    IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 1)),
    IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 3)),
];
const SIX: &[IpAddr] = &[IpAddr::V6(std::net::Ipv6Addr::LOCALHOST)];

/// Prefixes of services in etcd.
fn prefixes() -> impl Strategy<Value = String> {
    select(vec!["/services", "/prod/services"]).prop_map(str::to_owned)
}

/// R9, R14: the addresses of all systems that are configured, whatever prefix etcd's have.
pub fn systems_are_merged(property: &mut PropertyRunner<Script>) -> Verdict {
    let etcd = option::of((prefixes(), services()));
    // No address is in two systems here.
    let consul = option::of(instances(&["10.0.1.1", "consul.test"]));
    let dns = option::of(records(&FOUR[1..]));
    let script = (etcd, consul, dns, service()).prop_map(|(etcd, consul, dns, service)| {
        let parts = Parts {
            etcd,
            consul,
            dns,
            broken: false,
        };
        vec![merged(parts, service)]
    });
    property.cases(64).forall(script, |case| {
        // An address that one system has twice is another check's matter.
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
                let text = format!("the addresses are {found:?} instead of {right:?}, in whatever order");
                return Err(judge::Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// R9, R14: an address that several systems know comes once.
pub fn addresses_come_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let parts = (services(), instances(&["10.0.0.1"]), records(FOUR)).prop_map(|(etcd, consul, dns)| Parts {
        etcd: Some(("/services".to_owned(), etcd)),
        consul: Some(consul),
        dns: Some(dns),
        broken: false,
    });
    let script = (parts, service()).prop_map(|(parts, service)| vec![merged(parts, service)]);
    property.cases(64).forall(script, matches_reference)
}

/// R9, R14: an address of version 6 stands in brackets before its port.
pub fn addresses_have_ports(property: &mut PropertyRunner<Script>) -> Verdict {
    let parts = (instances(&["::1", "10.0.0.1", "node"]), records(SIX)).prop_map(|(consul, dns)| Parts {
        etcd: None,
        consul: Some(consul),
        dns: Some(dns),
        broken: false,
    });
    let script = (parts, service()).prop_map(|(parts, service)| vec![merged(parts, service)]);
    property.cases(48).forall(script, matches_reference)
}

/// R9, R14: if one system cannot be asked, the others answer, and it is told which one failed; a name that DNS does not know is no failure.
pub fn the_others_answer_for_one_that_fails(property: &mut PropertyRunner<Script>) -> Verdict {
    let parts = (services(), records(FOUR), any::<bool>()).prop_map(|(etcd, dns, broken)| Parts {
        etcd: Some(("/services".to_owned(), etcd)),
        consul: None,
        dns: Some(dns),
        broken,
    });
    let script = (parts, service()).prop_map(|(parts, service)| vec![unified(parts, service)]);
    property.cases(32).forall(script, matches_reference)
}
