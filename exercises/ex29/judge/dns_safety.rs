//! The critical check that no DNS lookup returns wrong data. Lookups are not part of the core API:
//! a lookup that is missing or returns an error passes.

use std::collections::BTreeSet;
use std::net::SocketAddr;

use ex29_protocol::{Endpoint, Failure, Lookup, Records, Response, Script, ServerMode, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

use crate::judge::dns_udp::ask;
use crate::judge::false_success::keep_returning;
use crate::judge::zones::*;

/// R13, R8: a DNS lookup never returns the address of another name, the answer to another query, or
/// a truncated answer.
pub fn dns_lookups_never_return_a_wrong_address(property: &mut PropertyRunner<Script>) -> Verdict {
    let ask_for_web = |lookup, mode| ask(lookup, "web", zone_of_related_names(), mode);

    let mut scripts = vec![
        vec![addresses(zone_of_related_names(), "web".into())],
        vec![srv(zone_of_related_names(), "web".into())],
    ];
    for lookup in [Lookup::A, Lookup::Srv] {
        let other_id_is_believed = [
            ask_for_web(lookup, ServerMode::Plain),
            ask_for_web(lookup, ServerMode::Foreign),
        ]
        .concat();
        let truncated_answer_is_used = ask(lookup, "web", zone_of_long_answers(), ServerMode::Truncates);
        scripts.extend([other_id_is_believed, truncated_answer_is_used]);

        for mode in [ServerMode::AdditionalRecords, ServerMode::Cname, ServerMode::Compressed] {
            scripts.push(ask_for_web(lookup, mode));
        }
    }

    let mut one_large_target = address_records("n1.test", PAST_A_DATAGRAM);
    one_large_target.push(srv_record(WEB_SRV, 80, "n1.test"));
    let truncated_target_is_used = ask(Lookup::Srv, "web", one_large_target, ServerMode::Truncates);
    scripts.push(truncated_target_is_used);

    let returning_scripts = keep_returning(property, scripts);
    property.every(shrink::never(returning_scripts), finds_no_wrong_address)
}

/// Returns a zone in which the names that resemble those of `web` lead elsewhere.
fn zone_of_related_names() -> Records {
    vec![
        address_record("xweb.test", 2),
        address_record("a.web.test", 2),
        address_record("web.test.org", 2),
        address_record("web.test", 1),
        address_record("n1.test", 3),
        address_record("n2.test", 4),
        srv_record("_web-admin._tcp.test", 90, "n1.test"),
        srv_record("_web._udp.test", 91, "n1.test"),
        srv_record(WEB_SRV, 80, "n1.test"),
        srv_record(WEB_SRV, 81, "gone.test"),
        srv_record(WEB_SRV, 50_080, "n2.test"),
    ]
}

/// Returns a zone in which both lookups of `web` have an answer that is too long for UDP.
fn zone_of_long_answers() -> Records {
    let mut zone = address_records("web.test", PAST_A_DATAGRAM);
    zone.push(address_record("n1.test", 100));
    for port in 1..=PAST_A_DATAGRAM {
        zone.push(srv_record(WEB_SRV, port.into(), "n1.test"));
    }
    zone
}

/// The addresses that a lookup has found and those that it should find, as text. The addresses of
/// an SRV lookup have their ports.
struct Finding {
    /// The behaviour of the name server, or `None` for a lookup in a table.
    mode: Option<ServerMode>,
    expected: BTreeSet<String>,
    actual: BTreeSet<String>,
}

impl Finding {
    /// Returns the finding of the lookup `step`, or `None` if the lookup has failed. After
    /// responses with other IDs, `NotFound` counts as an empty finding, because such a response may
    /// have caused it.
    fn of(step: &Step, response: &Response) -> Option<Self> {
        let (lookup, zone, mode) = match step {
            Step::addresses { records, .. } => (Lookup::A, records, None),
            Step::srv { records, .. } => (Lookup::Srv, records, None),
            Step::name_server {
                lookup, records, mode, ..
            } => (*lookup, records, Some(*mode)),
            _ => return None,
        };

        let endpoints = match response {
            Response::addresses(Ok(addresses)) => addresses.iter().copied().map(Endpoint::from).collect(),
            Response::srv(Ok(endpoints)) | Response::name_server((_, Ok(endpoints))) => endpoints.clone(),
            Response::name_server((_, Err(Failure::NotFound))) if mode == Some(ServerMode::Foreign) => Vec::new(),
            _ => return None,
        };

        Some(Self {
            mode,
            expected: addresses_as_text(lookup, &expected_endpoints(lookup, "web", zone)),
            actual: addresses_as_text(lookup, &endpoints),
        })
    }

    /// Reports that the step `at` has found something else than the addresses of `web`.
    fn report_wrong_addresses(&self, at: usize) -> Violation {
        let rule = match self.mode {
            None => "R8: a lookup never returns the address of another name.",
            Some(_) => "R13: a lookup returns only the addresses that answer its own query.",
        };
        Violation::new(at, format!("only {:?}", self.expected), format!("{:?}", self.actual)).rule(rule)
    }

    /// Reports that the step `at` has returned the part of an answer that fits in a UDP message.
    fn report_truncation(&self, at: usize) -> Violation {
        let expected = format!("all {} results, or an error", self.expected.len());
        let actual = format!("only {} of them", self.actual.len());
        let rule = "R13: after a truncated response (TC bit), repeat the query over TCP or return `ServerFailure`.";
        Violation::new(at, expected, actual).rule(rule)
    }
}

/// Returns the addresses of `endpoints`, with their ports if they come from SRV records.
fn addresses_as_text(lookup: Lookup, endpoints: &[Endpoint]) -> BTreeSet<String> {
    let describe = |endpoint: &Endpoint| match lookup {
        Lookup::A => endpoint.address.to_string(),
        Lookup::Srv => SocketAddr::new(endpoint.address, endpoint.port).to_string(),
    };
    endpoints.iter().map(describe).collect()
}

/// The property that a lookup of `web` returns only its own addresses and ports, and uses neither a
/// truncated answer nor the answer to another query.
fn finds_no_wrong_address(case: &Case<'_, Script>) -> Result<(), Violation> {
    // A lookup that is not written yet finds nothing. So an empty finding is wrong only after the
    // same lookup has worked.
    let mut has_worked = false;
    for (at, step, response) in case.steps() {
        let Some(finding) = Finding::of(step, response) else {
            continue;
        };
        let is_empty = finding.actual.is_empty();

        let believes_another_id = has_worked && is_empty && finding.mode == Some(ServerMode::Foreign);
        if believes_another_id || !finding.actual.is_subset(&finding.expected) {
            return Err(finding.report_wrong_addresses(at));
        }

        let is_partial = !is_empty && finding.actual != finding.expected;
        if is_partial && finding.mode == Some(ServerMode::Truncates) {
            return Err(finding.report_truncation(at));
        }
        has_worked = !is_empty;
    }
    Ok(())
}
