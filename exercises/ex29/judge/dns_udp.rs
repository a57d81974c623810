//! DNS over UDP: queries and the decoding of responses.

use crate::judge::dns_memory::{endpoints, records};
use ex29_protocol::{Endpoint, Failure, Lookup, Record, Records, Response, Script, ServerMode, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;
use std::net::IpAddr;

/// The most bytes that a label of a name may have (RFC 1035, 2.3.4).
const LONGEST_LABEL: usize = 63;

/// Generates IPv4 addresses, the only kind looked up over the network.
fn ipv4() -> impl Strategy<Value = IpAddr> {
    (1..9_u8).prop_map(|last| IpAddr::from([10, 0, 0, last]))
}

/// Returns the name and type of a query (RFC 1035, section 4.1), or describes its defect.
fn parsed(question: &[u8]) -> Result<(String, u16), String> {
    let word = |at: usize| question.get(at..at + 2).map(|two| u16::from_be_bytes([two[0], two[1]]));
    let short = || "the question ends too early".to_owned();
    let flags = word(2).ok_or_else(short)?;
    ensure!(flags & 0xf800 == 0, format!("the flags are {flags:#06x}"));
    ensure!(flags & 0x0100 != 0, "RD is not set".to_owned());
    ensure!(word(4) == Some(1), format!("{} questions", word(4).unwrap_or(0)));
    let (mut labels, mut at) = (Vec::new(), 12);
    loop {
        let length = usize::from(*question.get(at).ok_or_else(short)?);
        at += 1;
        if length == 0 {
            break;
        }
        let label = question.get(at..at + length).ok_or_else(short)?;
        labels.push(String::from_utf8_lossy(label).to_ascii_lowercase());
        at += length;
    }
    match (word(at), word(at + 2)) {
        (Some(kind), Some(1)) => Ok((labels.join("."), kind)),
        (_, class) => Err(format!("class {}", class.unwrap_or(0))),
    }
}

fn check_lookups(
    property: &mut PropertyRunner<Script>,
    manner: ServerMode,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let wanted = prop_oneof![3 => Just(Lookup::Srv), 1 => Just(Lookup::A)];
    let script = (records(ipv4()), wanted)
        .prop_map(move |(records, wanted)| vec![name_server(wanted, "web".to_owned(), records, manner)]);
    property.cases(24).forall(script, predicate)
}

/// R13: a lookup sends a standard recursive query with one question of type SRV or A, class IN.
pub fn dns_queries_are_well_formed(property: &mut PropertyRunner<Script>) -> Verdict {
    check_lookups(property, ServerMode::Plain, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::name_server { wanted, service, .. }, Response::name_server((questions, _))) = (step, seen)
            else {
                continue;
            };
            let Some(first) = questions.first() else {
                return Err(Violation::new(at, "a UDP query", "no query"));
            };
            for question in questions {
                parsed(question).map_err(|text| {
                    Violation::new(at, "a standard query with RD and one question of class IN", text)
                })?;
            }
            let right = match wanted {
                Lookup::Srv => (format!("_{service}._tcp.test"), 33),
                Lookup::A => (format!("{service}.test"), 1),
            };
            let found = parsed(first)
                .map_err(|text| Violation::new(at, "a standard query with RD and one question of class IN", text))?;
            if found != right {
                let describe = |(name, kind)| format!("a query for {name} of type {kind}");
                return Err(Violation::new(at, describe(right), describe(found)));
            }
        }
        Ok(())
    })
}

/// Returns the expected endpoints, sorted.
pub fn expected_endpoints(wanted: Lookup, service: &str, records: &Records) -> Result<Vec<Endpoint>, Failure> {
    let mut places = match wanted {
        Lookup::Srv => endpoints(records, &format!("_{service}._tcp.test")),
        Lookup::A => {
            let of_name = records.iter().filter(|(name, _)| *name == format!("{service}.test"));
            let address = |record: &Record| match record {
                Record::Address(address) => Some((*address, 0, 0, 0)),
                Record::Srv(_) => None,
            };
            of_name.filter_map(|(_, record)| address(record)).collect()
        }
    };
    places.sort();
    if places.is_empty() {
        Err(Failure::NotFound)
    } else {
        Ok(places)
    }
}

fn matches_zone(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        let (
            Step::name_server {
                wanted,
                service,
                records,
                manner,
            },
            Response::name_server((_, found)),
        ) = (step, seen)
        else {
            continue;
        };
        let right = match manner {
            ServerMode::Fails(_) => Err(Failure::ServerFailure),
            ServerMode::Silent => Err(Failure::Timeout),
            _ => expected_endpoints(*wanted, service, records),
        };
        let found = found.clone().map(|mut found| {
            found.sort();
            found
        });
        // The statement allows giving up on a truncated answer, and either error if no target is
        // left.
        let may_fail =
            *manner == ServerMode::Truncates || (*manner == ServerMode::RefusesUnknownNames && right.is_err());
        if may_fail && found == Err(Failure::ServerFailure) {
            continue;
        }

        let expected = match &right {
            Ok(_) => format!("{right:?} in any order, each as (address, port, priority, weight)"),
            Err(_) => format!("{right:?}"),
        };
        let actual = match &found {
            Err(Failure::StillWaiting) => "the call does not return".to_owned(),
            Err(Failure::TimeoutTooEarly) => "Err(Timeout), long before the timeout has elapsed".to_owned(),
            _ => format!("{found:?}"),
        };
        ensure!(found == right, Violation::new(at, expected, actual));
    }
    Ok(())
}

/// Returns a zone with one SRV record of `web` per target. Only `host.test` has an address.
fn service_zone(targets: &[&str]) -> Records {
    let mut records = vec![("host.test".to_owned(), Record::Address([10, 0, 0, 1].into()))];
    for (port, target) in (8000..).zip(targets) {
        records.push((
            "_web._tcp.test".to_owned(),
            Record::Srv((0, 0, port, (*target).to_owned())),
        ));
    }
    records
}

/// R13: a lookup returns the records of the answer section, including those after a CNAME.
pub fn dns_lookup_returns_the_answer_records(property: &mut PropertyRunner<Script>) -> Verdict {
    let label = "x".repeat(LONGEST_LABEL);
    let long = vec![(format!("{label}.a-1.test"), Record::Address([192, 0, 255, 0].into()))];
    let many = (1..=19).map(|last| ("web.test".to_owned(), Record::Address([10, 0, 0, last].into())));
    let fixed = vec![
        vec![name_server(Lookup::A, format!("{label}.a-1"), long, ServerMode::Plain)],
        vec![name_server(Lookup::A, "web".into(), many.collect(), ServerMode::Plain)],
        vec![name_server(
            Lookup::A,
            "host".into(),
            service_zone(&[]),
            ServerMode::AdditionalRecords,
        )],
        vec![name_server(
            Lookup::Srv,
            "web".into(),
            service_zone(&["host.test"]),
            ServerMode::AdditionalRecords,
        )],
        // The name exists, but has no record of this type.
        vec![name_server(
            Lookup::A,
            "_web._tcp".into(),
            service_zone(&["host.test"]),
            ServerMode::Plain,
        )],
        vec![name_server(
            Lookup::A,
            "host".to_owned(),
            service_zone(&[]),
            ServerMode::Cname,
        )],
        vec![name_server(
            Lookup::Srv,
            "web".to_owned(),
            service_zone(&["host.test"]),
            ServerMode::Cname,
        )],
    ];
    match property.every(fixed, matches_zone) {
        Verdict::Passed => check_lookups(property, ServerMode::Plain, matches_zone),
        verdict => verdict,
    }
}

/// R13: compressed names in a DNS response are decoded.
pub fn compressed_dns_names_are_decoded(property: &mut PropertyRunner<Script>) -> Verdict {
    // The last targets are pointers to an offset above 255.
    let targets = [&["gone.test"; 12][..], &["host.test"; 9]].concat();
    check_lookups(property, ServerMode::Compressed, matches_zone).and_then(|| {
        property.every(
            vec![vec![name_server(
                Lookup::Srv,
                "web".into(),
                service_zone(&targets),
                ServerMode::Compressed,
            )]],
            matches_zone,
        )
    })
}

/// R13: a DNS response whose ID differs from the query's is ignored.
pub fn dns_response_with_another_id_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    check_lookups(property, ServerMode::Foreign, matches_zone)
}

/// R13: DNS failures and timeouts are reported, truncated answers are not used, and a failed target
/// is skipped.
pub fn dns_failures_and_timeouts_are_reported(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for wanted in [Lookup::Srv, Lookup::A] {
        for manner in [1, 2, 4, 5, 8, 11]
            .map(ServerMode::Fails)
            .into_iter()
            .chain([ServerMode::Silent])
        {
            scripts.push(vec![name_server(wanted, "web".to_owned(), Vec::new(), manner)]);
        }
    }
    let addresses = (1..=24).map(|last| ("web.test".to_owned(), Record::Address([10, 0, 0, last].into())));
    for (wanted, records, manner) in [
        (Lookup::Srv, service_zone(&["host.test"; 20]), ServerMode::Truncates),
        (Lookup::A, addresses.collect(), ServerMode::Truncates),
        (
            Lookup::Srv,
            service_zone(&["host.test", "host.example", "host.test"]),
            ServerMode::RefusesUnknownNames,
        ),
    ] {
        scripts.push(vec![name_server(wanted, "web".to_owned(), records, manner)]);
    }
    property.every(scripts, matches_zone)
}
