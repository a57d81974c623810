//! The critical check that no DNS lookup returns wrong data. Lookups are not part of the core API:
//! one that is missing or returns an error passes.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};

use ex29_protocol::{Endpoint, Failure, Lookup, Record, Records, Response, Script, ServerMode, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};

use crate::judge::dns_udp::expected_endpoints;
use crate::judge::false_success::check_if_written;

/// More records of either type than a UDP message of 512 bytes holds.
const PAST_A_DATAGRAM: u8 = 24;

fn address(name: &str, last: u8) -> (String, Record) {
    (name.to_owned(), Record::Address([10, 0, 0, last].into()))
}

fn service(name: &str, port: u16, target: &str) -> (String, Record) {
    (name.to_owned(), Record::Srv((1, 2, port, target.to_owned())))
}

/// Returns a zone in which the names that resemble those of `web` lead elsewhere.
fn zone() -> Records {
    vec![
        address("xweb.test", 2),
        address("a.web.test", 2),
        address("web.test.org", 2),
        address("web.test", 1),
        address("n1.test", 3),
        address("n2.test", 4),
        service("_web-admin._tcp.test", 90, "n1.test"),
        service("_web._tcp.test", 80, "n1.test"),
        service("_web._tcp.test", 81, "gone.test"),
        service("_web._tcp.test", 50_080, "n2.test"),
    ]
}

/// Returns a zone in which both lookups of `web` have a truncated answer.
fn large_zone() -> Records {
    let mut records = vec![address("n1.test", 100)];
    for number in 1..=PAST_A_DATAGRAM {
        records.push(address("web.test", number));
        records.push(service("_web._tcp.test", number.into(), "n1.test"));
    }
    records
}

fn lookup(wanted: Lookup, mode: ServerMode) -> Step {
    name_server(wanted, "web".into(), zone(), mode)
}

/// Returns the addresses of endpoints, with their ports if they come from SRV records.
fn places(wanted: Lookup, endpoints: &[Endpoint]) -> BTreeSet<String> {
    let describe = |&(address, port, ..): &Endpoint| match wanted {
        Lookup::A => address.to_string(),
        Lookup::Srv => SocketAddr::new(address, port).to_string(),
    };
    endpoints.iter().map(describe).collect()
}

/// The property that a lookup of `web` returns only its own addresses and ports, and uses neither a
/// truncated answer nor the answer to another query.
fn finds_no_wrong_address(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut resolves = false;
    for (at, step, response) in case.steps() {
        let (wanted, records, mode) = match step {
            Step::addresses { records, .. } => (Lookup::A, records, None),
            Step::srv { records, .. } => (Lookup::Srv, records, None),
            Step::name_server {
                wanted,
                records,
                manner,
                ..
            } => (*wanted, records, Some(*manner)),
            _ => continue,
        };
        let is_foreign = mode == Some(ServerMode::Foreign);
        let found = match response {
            Response::addresses(Ok(found)) => found.iter().map(IpAddr::to_string).collect(),
            Response::srv(Ok(found)) | Response::name_server((_, Ok(found))) => places(wanted, found),
            Response::name_server((_, Err(Failure::NotFound))) if is_foreign => BTreeSet::new(),
            _ => continue,
        };
        let expected = places(wanted, &expected_endpoints(wanted, "web", records).unwrap_or_default());

        let is_misled = resolves && found.is_empty() && is_foreign;
        if is_misled || !found.is_subset(&expected) {
            let rule = match mode {
                None => "R8: a lookup never returns the address of another name.",
                Some(_) => "R13: a lookup returns only the addresses that answer its own query.",
            };
            return Err(Violation::new(at, format!("only {expected:?}"), format!("{found:?}")).rule(rule));
        }

        // An empty list comes from a lookup that is not written yet.
        let is_partial = !found.is_empty() && found != expected;
        if mode == Some(ServerMode::Truncates) && is_partial {
            let violation = Violation::new(
                at,
                format!("all {} results, or an error", expected.len()),
                format!("only {} of them", found.len()),
            );
            let rule = "R13: after a truncated response (TC bit), repeat the query over TCP or return `ServerFailure`.";
            return Err(violation.rule(rule));
        }
        resolves = !found.is_empty();
    }
    Ok(())
}

/// R13, R8: a DNS lookup never returns the address of another name, the answer to another query, or
/// a truncated answer.
pub fn dns_lookups_never_return_a_wrong_address(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = vec![
        vec![addresses(zone(), "web".into())],
        vec![srv(zone(), "web".into())],
        vec![
            lookup(Lookup::A, ServerMode::Plain),
            lookup(Lookup::A, ServerMode::Foreign),
        ],
    ];
    for wanted in [Lookup::A, Lookup::Srv] {
        scripts.push(vec![name_server(
            wanted,
            "web".into(),
            large_zone(),
            ServerMode::Truncates,
        )]);
        for mode in [ServerMode::AdditionalRecords, ServerMode::Cname, ServerMode::Compressed] {
            scripts.push(vec![lookup(wanted, mode)]);
        }
    }
    check_if_written(property, scripts, finds_no_wrong_address)
}
