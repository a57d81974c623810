//! DNS over UDP: the decoding of responses.

use ex29_protocol::{Endpoint, Failure, Lookup, Record, Records, Response, Script, ServerMode, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::zones::*;

/// The number of generated lookups in a check.
pub const LOOKUP_CASES: u32 = 24;

/// The most bytes that a label of a name may have (RFC 1035, section 2.3.4).
const MAX_LABEL_BYTES: usize = 63;
/// The most addresses of `web.test` that fit in a UDP message without compression.
const FULL_DATAGRAM: u8 = 19;
/// Response codes other than success (0) and an unknown name (3). The lowest three bits of the last
/// two codes are 0 and 3.
const FAILURE_CODES: [u8; 6] = [1, 2, 4, 5, 8, 11];

/// Generates scripts of one lookup of `web`, with a server that behaves as `mode` says.
pub fn lookups(mode: ServerMode) -> impl Strategy<Value = Vec<Step>> {
    let lookup = prop_oneof![3 => Just(Lookup::Srv), 1 => Just(Lookup::A)];
    (zones(ipv4_address()), lookup).prop_map(move |(zone, lookup)| ask(lookup, "web", zone, mode))
}

/// Returns a script that looks `service` up with a name server for `zone`.
pub fn ask(lookup: Lookup, service: &str, zone: Records, mode: ServerMode) -> Vec<Step> {
    vec![name_server(lookup, service.into(), zone, mode)]
}

/// Returns a zone with one SRV record of `web` per target. Only `host.test` has an address.
fn zone_with_targets(targets: &[&str]) -> Records {
    let mut zone = vec![address_record("host.test", 1)];
    for (port, target) in (8000..).zip(targets) {
        zone.push(srv_record(WEB_SRV, port, target));
    }
    zone
}

/// The result of a lookup.
type Found = Result<Vec<Endpoint>, Failure>;

/// The property that each lookup returns what the server's zone and mode call for, in any order.
fn matches_zone(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let Step::name_server {
            lookup,
            service,
            records,
            mode,
        } = step
        else {
            continue;
        };
        let Response::name_server((_, result)) = response else {
            continue;
        };

        let expected = expected_result(*mode, expected_endpoints(*lookup, service, records));
        let mut actual = result.clone();
        if let Ok(endpoints) = &mut actual {
            endpoints.sort();
        }

        // The statement allows giving up on a truncated answer, and either error if no target is
        // left.
        let has_only_refused_targets = *mode == ServerMode::RefusesUnknownNames && expected.is_err();
        let may_fail = *mode == ServerMode::Truncates || has_only_refused_targets;
        let is_allowed_failure = may_fail && actual == Err(Failure::ServerFailure);

        if actual != expected && !is_allowed_failure {
            return Err(Violation::new(at, describe(&expected), describe(&actual)));
        }
    }
    Ok(())
}

/// Returns the result of a lookup for which the zone has `endpoints`, if the server is in `mode`.
fn expected_result(mode: ServerMode, endpoints: Vec<Endpoint>) -> Found {
    match mode {
        ServerMode::Fails(_) => Err(Failure::ServerFailure),
        ServerMode::Silent => Err(Failure::Timeout),
        _ if endpoints.is_empty() => Err(Failure::NotFound),
        _ => Ok(endpoints),
    }
}

fn describe(result: &Found) -> String {
    match result {
        Ok(_) => format!("{result:?} in any order"),
        Err(Failure::StillWaiting) => "the call does not return".to_owned(),
        Err(Failure::TimeoutTooEarly) => "Err(Timeout), long before the timeout has elapsed".to_owned(),
        Err(_) => format!("{result:?}"),
    }
}

/// R13: a lookup returns the records of the answer section, including those after a CNAME.
pub fn dns_lookup_returns_the_answer_records(property: &mut PropertyRunner<Script>) -> Verdict {
    let long_service = format!("{}.a-1", "x".repeat(MAX_LABEL_BYTES));
    let long_record = (format!("{long_service}.test"), Record::Address([192, 0, 255, 0].into()));
    let one_target = || zone_with_targets(&["host.test"]);

    let longest_label_is_refused = ask(Lookup::A, &long_service, vec![long_record], ServerMode::Plain);
    let buffer_is_too_small = ask(
        Lookup::A,
        "web",
        address_records("web.test", FULL_DATAGRAM),
        ServerMode::Plain,
    );
    let name_without_address_is_found = ask(Lookup::A, "_web._tcp", one_target(), ServerMode::Plain);

    let mut fixed = vec![
        longest_label_is_refused,
        buffer_is_too_small,
        name_without_address_is_found,
    ];
    for mode in [ServerMode::AdditionalRecords, ServerMode::Cname] {
        fixed.push(ask(Lookup::A, "host", zone_with_targets(&[]), mode));
        fixed.push(ask(Lookup::Srv, "web", one_target(), mode));
    }

    let verdict = property.every(fixed, matches_zone);
    verdict.and_then(|| {
        property
            .cases(LOOKUP_CASES)
            .forall(lookups(ServerMode::Plain), matches_zone)
    })
}

/// R13: compressed names in a DNS response are decoded.
pub fn compressed_dns_names_are_decoded(property: &mut PropertyRunner<Script>) -> Verdict {
    // The first `host.test` comes after offset 255, and the others are pointers to the first.
    let mut targets = vec!["gone.test"; 12];
    targets.extend(["host.test"; 9]);
    let pointer_has_one_byte = ask(Lookup::Srv, "web", zone_with_targets(&targets), ServerMode::Compressed);

    let verdict = property
        .cases(LOOKUP_CASES)
        .forall(lookups(ServerMode::Compressed), matches_zone);
    verdict.and_then(|| property.every([pointer_has_one_byte], matches_zone))
}

/// R13: a DNS response whose ID differs from the query's is ignored.
pub fn dns_response_with_another_id_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(LOOKUP_CASES)
        .forall(lookups(ServerMode::Foreign), matches_zone)
}

/// R13: DNS failures and timeouts are reported, truncated answers are not used, and a failed target
/// is skipped.
pub fn dns_failures_and_timeouts_are_reported(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for lookup in [Lookup::Srv, Lookup::A] {
        for code in FAILURE_CODES {
            scripts.push(ask(lookup, "web", Vec::new(), ServerMode::Fails(code)));
        }
        scripts.push(ask(lookup, "web", Vec::new(), ServerMode::Silent));
    }

    let many_targets = zone_with_targets(&["host.test"; PAST_A_DATAGRAM as usize]);
    let many_addresses = address_records("web.test", PAST_A_DATAGRAM);
    let one_refused_target = zone_with_targets(&["host.test", "host.example", "host.test"]);

    let truncated_targets_are_used = ask(Lookup::Srv, "web", many_targets, ServerMode::Truncates);
    let truncated_addresses_are_used = ask(Lookup::A, "web", many_addresses, ServerMode::Truncates);
    let failed_target_is_fatal = ask(Lookup::Srv, "web", one_refused_target, ServerMode::RefusesUnknownNames);
    scripts.extend([
        truncated_targets_are_used,
        truncated_addresses_are_used,
        failed_target_is_fatal,
    ]);

    property.every(scripts, matches_zone)
}
