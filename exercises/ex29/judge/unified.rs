//! Unified discovery over several backends.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv6Addr};

use ex29_protocol::{
    Backends, Instance, Outage, Record, Records, Registry, Response, Script, ServerMode, Srv, Step, steps::*,
};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, option, prelude::*, sample::select};

use crate::judge::one_of;
use crate::judge::shorthand::{WEB, register_plain, web_instance};
use crate::judge::zones::{WEB_SRV, address_record, private_address, srv_record};

/// The number of generated configurations in most checks.
const CASES: u32 = 64;

/// The response code of a name server that fails.
const SERVER_FAILURE: u8 = 2;

fn service() -> impl Strategy<Value = String> {
    one_of(&["web", "api"])
}

fn port() -> impl Strategy<Value = u16> {
    select(&[80, 8080])
}

/// Generates a registry in etcd, under one of `prefixes`.
fn registry(prefixes: &'static [&'static str]) -> impl Strategy<Value = Registry> {
    let address = one_of(&["10.0.0.1:80", "10.0.0.2:80", "node:8080"]);
    let registrations = vec((service(), address), 0..4);
    (one_of(prefixes), registrations).prop_map(|(prefix, registrations)| Registry { prefix, registrations })
}

/// Generates Consul instances on some of `hosts`, each with an ID of its own.
fn instances(hosts: &'static [&'static str]) -> impl Strategy<Value = Vec<Instance>> {
    vec((service(), one_of(hosts), port()), 0..4).prop_map(|placements| {
        let mut instances = Vec::new();
        for (number, (name, address, port)) in placements.into_iter().enumerate() {
            instances.push(Instance {
                id: format!("id-{number}"),
                name,
                address,
                port,
            });
        }
        instances
    })
}

/// Generates a zone in which each SRV record points at a host of its own, at one of `addresses`.
fn zone(addresses: Vec<IpAddr>) -> impl Strategy<Value = Records> {
    vec((service(), select(addresses), port()), 0..3).prop_map(|placements| {
        let mut zone = Records::new();
        for (number, (service, address, port)) in placements.into_iter().enumerate() {
            let host = format!("n{number}.test");
            zone.push(srv_record(&format!("_{service}._tcp.test"), port, &host));
            zone.push((host, Record::Address(address)));
        }
        zone
    })
}

/// Generates a zone that may have an address in common with [`registry`].
fn zone_beside_registry() -> impl Strategy<Value = Records> {
    zone(vec![private_address(1), private_address(3)])
}

/// Generates scripts that call `discover` for any service, on a configuration of `backends`.
fn discoveries(backends: impl Strategy<Value = Backends>) -> impl Strategy<Value = Vec<Step>> {
    (backends, service()).prop_map(|(backends, service)| vec![merged(backends, service)])
}

/// R9, R14: `discover` returns the addresses from every configured backend.
pub fn discover_merges_all_backends(property: &mut PropertyRunner<Script>) -> Verdict {
    // The backends have no address in common.
    let etcd = option::of(registry(&["/services", "/prod/services"]));
    let consul = option::of(instances(&["10.0.1.1", "consul.test"]));
    let dns = option::of(zone(vec![private_address(3)]));
    let backends = (etcd, consul, dns).prop_map(|(etcd, consul, dns)| Backends {
        etcd,
        consul,
        dns,
        outages: Vec::new(),
    });

    let later_backend_drops_an_earlier = vec![simulated()];
    let fixed = [later_backend_drops_an_earlier, result_is_cached()];

    let verdict = property
        .cases(CASES)
        .forall(discoveries(backends), has_the_same_addresses);
    verdict.and_then(|| property.every(fixed, has_the_same_addresses))
}

/// Returns a script that asks one `UnifiedDiscovery` again after each change in its backends.
fn result_is_cached() -> Vec<Step> {
    let instance = Instance {
        port: 81,
        ..web_instance("web-1")
    };
    let changes = [
        WEB.register(),
        register_plain(instance),
        WEB.deregister(),
        deregister_service("web-1".into()),
    ];

    let mut script = vec![merged_again("web".into())];
    for change in changes {
        script.extend([change, merged_again("web".into())]);
    }
    script
}

/// The property that `discover` returns the reference's addresses. Duplicates are left to
/// [`discover_removes_duplicate_addresses`].
fn has_the_same_addresses(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let expected = distinct_addresses(&case.expected()[at]);
        let actual = distinct_addresses(response);
        ensure!(
            actual == expected,
            Violation::new(at, format!("{expected:?} in any order"), format!("{actual:?}"))
        );
    }
    Ok(())
}

/// Returns the addresses that `discover` has returned, once each. Other responses have none.
fn distinct_addresses(response: &Response) -> BTreeSet<&String> {
    match response {
        Response::merged(addresses) | Response::merged_again(addresses) | Response::simulated(addresses) => {
            addresses.iter().collect()
        }
        _ => BTreeSet::new(),
    }
}

/// R9, R14: `discover` returns each distinct address exactly once.
pub fn discover_removes_duplicate_addresses(property: &mut PropertyRunner<Script>) -> Verdict {
    let contents = (
        registry(&["/services"]),
        instances(&["10.0.0.1"]),
        zone_beside_registry(),
    );
    let backends = contents.prop_map(|(etcd, consul, dns)| Backends {
        etcd: Some(etcd),
        consul: Some(consul),
        dns: Some(dns),
        outages: Vec::new(),
    });

    let only_neighbours_are_compared = vec![merged(overlapping_backends(3), "web".into())];
    let long_list_is_cut = vec![merged(overlapping_backends(90), "web".into())];

    let verdict = property.cases(CASES).forall(discoveries(backends), matches_reference);
    verdict.and_then(|| property.every([only_neighbours_are_compared, long_list_is_cut], matches_reference))
}

/// R9, R14: addresses have the form `host:port`, with IPv6 hosts in brackets.
pub fn discover_formats_addresses_as_host_and_port(property: &mut PropertyRunner<Script>) -> Verdict {
    let consul = instances(&[
        "::1",
        "2001:db8::a",
        "1:2:3:4:5:6:7:8",
        "::ffff:10.0.0.9",
        "10.0.0.1",
        "node",
    ]);
    let dns = zone(vec![Ipv6Addr::LOCALHOST.into()]);
    let backends = (consul, dns).prop_map(|(consul, dns)| Backends {
        consul: Some(consul),
        dns: Some(dns),
        ..Backends::default()
    });

    property.cases(48).forall(discoveries(backends), matches_reference)
}

/// R9, R14: `discover_all` names each failed backend and returns the addresses from the others;
/// finding nothing is not a failure.
pub fn discover_all_reports_failed_backends_and_continues(property: &mut PropertyRunner<Script>) -> Verdict {
    let outages = select(vec![vec![], vec![Outage::ConsulDown]]);
    let choices = (registry(&["/services"]), zone_beside_registry(), outages, service());
    let scripts = choices.prop_map(|(etcd, dns, outages, service)| {
        let backends = Backends {
            etcd: Some(etcd),
            consul: None,
            dns: Some(dns),
            outages,
        };
        vec![discover_all(backends, service)]
    });

    let verdict = property.cases(32).forall(scripts, matches_reference);
    verdict.and_then(|| property.every(outage_ends_the_search(), matches_reference))
}

/// Returns scripts in which one, two or all backends fail, while the others know some addresses.
fn outage_ends_the_search() -> Vec<Vec<Step>> {
    let dns_fails = Outage::Dns(ServerMode::Fails(SERVER_FAILURE));
    let combinations = [
        vec![Outage::EtcdDown],
        vec![Outage::ConsulDown],
        vec![dns_fails],
        vec![Outage::EtcdDown, Outage::ConsulDown],
        vec![Outage::EtcdDown, Outage::ConsulDown, dns_fails],
    ];

    let mut scripts = Vec::new();
    for outages in combinations {
        let backends = Backends {
            outages,
            ..overlapping_backends(3)
        };
        scripts.push(vec![
            discover_all(backends.clone(), "web".into()),
            merged(backends.clone(), "web".into()),
            discover_all(backends, "api".into()),
        ]);
    }

    let with_silent_dns = Backends {
        outages: vec![Outage::Dns(ServerMode::Silent)],
        ..overlapping_backends(1)
    };
    scripts.push(vec![discover_all(with_silent_dns, "web".into())]);
    scripts
}

/// Returns backends that each know `count` ports of `web` on the same host. The last port of etcd
/// is the first of Consul, and the last port of Consul is the first of DNS.
fn overlapping_backends(count: u16) -> Backends {
    let first_etcd_port = 1;
    let first_consul_port = first_etcd_port + count - 1;
    let first_dns_port = first_consul_port + count - 1;

    let mut registrations = Vec::new();
    for port in first_etcd_port..first_etcd_port + count {
        registrations.push(("web".into(), format!("10.0.0.1:{port}")));
    }

    let mut instances = Vec::new();
    for port in first_consul_port..first_consul_port + count {
        instances.push(Instance {
            address: "10.0.0.1".into(),
            port,
            ..web_instance(&port.to_string())
        });
    }

    // Priorities and weights vary, so that DNS does not return its ports in order.
    let mut zone = Records::new();
    for port in first_dns_port..first_dns_port + count {
        let srv = Srv {
            priority: port % 2,
            weight: port % 3,
            port,
            target: "h.test".into(),
        };
        zone.push((WEB_SRV.into(), Record::Srv(srv)));
    }
    zone.push(address_record("h.test", 1));

    Backends {
        etcd: Some(Registry {
            prefix: "/services".into(),
            registrations,
        }),
        consul: Some(instances),
        dns: Some(zone),
        outages: Vec::new(),
    }
}
