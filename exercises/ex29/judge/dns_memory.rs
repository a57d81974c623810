//! DNS lookups in a table of records.

use std::cmp::Reverse;
use std::net::{IpAddr, Ipv6Addr};

use ex29_protocol::{Endpoint, Lookup, Record, Records, Response, Script, Srv, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::zones::*;
use crate::judge::{PAST_A_BYTE, one_of};

/// The number of generated zones in a check.
const CASES: u32 = 64;

/// Generates zones with IPv4 and IPv6 addresses.
fn mixed_zones() -> impl Strategy<Value = Records> {
    zones(prop_oneof![3 => ipv4_address(), 1 => Just(IpAddr::from(Ipv6Addr::LOCALHOST))])
}

/// Returns a script that calls `discover_srv` for `web` in `zone`.
fn discover_web(zone: Records) -> Vec<Step> {
    vec![srv(zone, "web".into())]
}

/// R8, R14: endpoints are ordered by increasing priority, then decreasing weight.
pub fn srv_endpoints_are_sorted_by_priority_then_weight(property: &mut PropertyRunner<Script>) -> Verdict {
    let record = (Just(WEB_SRV.to_owned()), srv_to(&["n1.test"]));
    let scripts = vec(record, 1..24).prop_map(|mut zone| {
        zone.push(address_record("n1.test", 1));
        discover_web(zone)
    });
    let verdict = property.cases(CASES).forall(scripts, has_sorted_endpoints);

    // An empty result would be trivially ordered.
    let one_endpoint = discover_web(vec![srv_record(WEB_SRV, 80, "n1.test"), address_record("n1.test", 1)]);
    let finds_an_endpoint =
        |response: &Response| matches!(response, Response::srv(Ok(endpoints)) if !endpoints.is_empty());
    property.require_progress(
        verdict,
        Progress::new(&one_endpoint, "no endpoint is found", finds_an_endpoint),
    )
}

/// The property that endpoints come by increasing priority, and then by decreasing weight.
fn has_sorted_endpoints(case: &Case<'_, Script>) -> Result<(), Violation> {
    let rank = |endpoint: &Endpoint| (endpoint.priority, Reverse(endpoint.weight));
    let describe = |endpoint: &Endpoint| format!("priority {} weight {}", endpoint.priority, endpoint.weight);

    for (at, _, response) in case.steps() {
        let Response::srv(Ok(endpoints)) = response else {
            continue;
        };

        for (earlier, later) in endpoints.iter().zip(endpoints.iter().skip(1)) {
            if rank(earlier) > rank(later) {
                let expected = "the lower priority first, or the higher weight at equal priority";
                let actual = format!("{} comes before {}", describe(earlier), describe(later));
                return Err(Violation::new(at, expected, actual));
            }
        }
    }
    Ok(())
}

/// R8, R14: `discover_srv` returns an endpoint for each address of each SRV target.
pub fn discover_srv_resolves_every_target(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut large_zone = Records::new();
    for port in 1..=PAST_A_BYTE {
        large_zone.push(srv_record(WEB_SRV, port, "h.test"));
    }
    large_zone.push(address_record("h.test", 1));
    let long_list_is_cut = discover_web(large_zone);

    let verdict = property
        .cases(CASES)
        .forall(mixed_zones().prop_map(discover_web), has_all_endpoints);
    verdict.and_then(|| property.every([long_list_is_cut], has_all_endpoints))
}

/// The property that `discover_srv` finds the endpoints of `web` in any order. An error counts as
/// no endpoints.
fn has_all_endpoints(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::srv { records, service }, Response::srv(result)) = (step, response) else {
            continue;
        };
        let expected = expected_endpoints(Lookup::Srv, service, records);

        let mut actual = result.clone().unwrap_or_default();
        actual.sort();
        ensure!(
            actual == expected,
            Violation::new(at, format!("{expected:?} in any order"), format!("{actual:?}"))
        );
    }
    Ok(())
}

/// R8, R14: a lookup finds the records of exactly its name, ignoring case and a trailing dot.
pub fn dns_lookup_matches_exactly_the_normalized_name(property: &mut PropertyRunner<Script>) -> Verdict {
    let service = one_of(&["web", "WEB", "n1", "n2"]);
    let scripts = (mixed_zones(), service, any::<bool>()).prop_map(|(mut zone, service, has_trailing_dots)| {
        if has_trailing_dots {
            for (name, _) in &mut zone {
                name.push('.');
            }
        }
        vec![addresses(zone, service)]
    });

    let mut large_zone = address_records("web.test", u8::MAX);
    large_zone.push(address_record("web.test", 0));
    let long_list_is_cut = vec![addresses(large_zone, "web".into())];

    let verdict = property.cases(CASES).forall(scripts, matches_reference);
    verdict.and_then(|| property.every([related_names_are_confused(), long_list_is_cut], matches_reference))
}

/// Returns lookups in a zone whose names differ in case, in a trailing dot, or by a few characters.
fn related_names_are_confused() -> Vec<Step> {
    let hosts = [
        "web.test",
        "WEB.Test.",
        "xweb.test",
        "a.web.test",
        "web.test.org",
        "web.testing",
        "web",
        "web.test.test",
    ];
    let mut zone = Records::new();
    for (last_byte, host) in (1..).zip(hosts) {
        zone.push(address_record(host, last_byte));
    }

    let mut script = Vec::new();
    for service in ["web", "a.web", "web.test"] {
        script.push(addresses(zone.clone(), service.into()));
    }

    // Records of equal weight may come in any order, so each record gets a weight of its own.
    let pointers = [
        ("_WEB._TCP.test.", "XWEB.test."),
        (WEB_SRV, "web.test.org"),
        ("_web._udp.test", "web"),
    ];
    for (weight, (name, target)) in (1..).zip(pointers) {
        let record = Srv {
            priority: 0,
            weight,
            port: 80,
            target: target.into(),
        };
        zone.push((name.into(), Record::Srv(record)));
    }
    script.push(srv(zone, "Web".into()));
    script
}

/// R8, R14: a lookup without results gives `NotFound`.
pub fn unknown_names_are_not_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = mixed_zones().prop_map(|zone| {
        vec![
            srv(zone.clone(), "nowhere".into()),
            addresses(zone, "nowhere".into()),
            srv(Vec::new(), "web".into()),
        ]
    });

    // `db.test` exists, but has no address.
    let zone = vec![
        srv_record(WEB_SRV, 80, "db.test"),
        srv_record("db.test", 80, "web.test"),
        address_record("web.test", 1),
    ];
    let empty_list_is_returned = vec![srv(zone.clone(), "web".into()), addresses(zone, "db".into())];

    let verdict = property.cases(16).forall(scripts, matches_reference);
    let verdict = verdict.and_then(|| property.every([empty_list_is_returned], matches_reference));

    let progress = Progress::new(
        &[addresses(vec![address_record("web.test", 1)], "web".into())],
        "a name that has an address is not found either",
        |response| matches!(response, Response::addresses(Ok(_))),
    );
    property.require_progress(verdict, progress)
}
