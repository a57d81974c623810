//! DNS over UDP: the questions as bytes, and what is made of the answers.

use crate::judge::names::{endpoints, records};
use ex29_protocol::{Failure, Manner, Place, Record, Records, Response, Script, Step, Wanted, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;
use std::net::IpAddr;

/// Addresses of version 4: only those are asked for.
fn four() -> impl Strategy<Value = IpAddr> {
    (1..9_u8).prop_map(|last| IpAddr::from([10, 0, 0, last]))
}

/// A question as RFC 1035 writes it: what it asks for, or what is wrong.
fn parsed(question: &[u8]) -> Result<(String, u16), String> {
    let word = |at: usize| question.get(at..at + 2).map(|two| u16::from_be_bytes([two[0], two[1]]));
    let short = || "the question ends too early".to_owned();
    let flags = word(2).ok_or_else(short)?;
    if flags & 0xf800 != 0 {
        return Err(format!("the flags are {flags:#06x}: it is no standard query"));
    }
    if flags & 0x0100 == 0 {
        return Err("recursion is not asked for (RD)".to_owned());
    }
    if word(4) != Some(1) {
        return Err(format!("it has {:?} questions, it must have one", word(4)));
    }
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
        (_, class) => Err(format!("the class is {class:?}, it must be 1 (IN)")),
    }
}

fn asks(
    property: &mut PropertyRunner<Script>,
    manner: Manner,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let wanted = prop_oneof![3 => Just(Wanted::Srv), 1 => Just(Wanted::A)];
    let script = (records(four()), wanted)
        .prop_map(move |(records, wanted)| vec![name_server(wanted, "web".to_owned(), records, manner)]);
    property.cases(40).forall(script, predicate)
}

/// R13: a question to DNS is one standard query for the name, of type SRV or A, class IN.
pub fn questions_are_well_formed(property: &mut PropertyRunner<Script>) -> Verdict {
    asks(property, Manner::Plain, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::name_server { wanted, service, .. }, Response::name_server((questions, _))) = (step, seen)
            else {
                continue;
            };
            let Some(first) = questions.first() else {
                return Err(Violation::at(at, "no question came"));
            };
            for question in questions {
                parsed(question).map_err(|text| Violation::at(at, text))?;
            }
            let right = match wanted {
                Wanted::Srv => (format!("_{service}._tcp.test"), 33),
                Wanted::A => (format!("{service}.test"), 1),
            };
            let found = parsed(first).map_err(|text| Violation::at(at, text))?;
            if found != right {
                let text = format!(
                    "it asks for {} (type {}), it must ask for {} (type {})",
                    found.0, found.1, right.0, right.1
                );
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// What must be found, in no order.
fn right(wanted: Wanted, service: &str, records: &Records) -> Result<Vec<Place>, Failure> {
    let mut places = match wanted {
        Wanted::Srv => endpoints(records, &format!("_{service}._tcp.test")),
        Wanted::A => {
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

fn believed(case: &Case<'_, Script>) -> Result<(), Violation> {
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
            Manner::Fails => Err(Failure::ServerFailure),
            Manner::Silent => Err(Failure::Timeout),
            _ => right(*wanted, service, records),
        };
        let found = found.clone().map(|mut found| {
            found.sort();
            found
        });
        // The statement allows giving up on a truncated answer, and either error if no target is left.
        let may_fail = *manner == Manner::Truncates || (*manner == Manner::RefusesUnknownNames && right.is_err());
        if may_fail && found == Err(Failure::ServerFailure) {
            continue;
        }
        if found != right {
            let text = format!("the call returns {found:?}, it must return {right:?}, in whatever order");
            return Err(Violation::at(at, text));
        }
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

/// R13: what the name server answers is what is found, also after a CNAME record.
///
/// dnsmasq 2.90 puts the CNAME before the records of an alias (RFC 1034, section 3.6.2).
pub fn name_servers_are_believed(property: &mut PropertyRunner<Script>) -> Verdict {
    let aliases = vec![
        vec![name_server(
            Wanted::A,
            "host".to_owned(),
            service_zone(&[]),
            Manner::Cname,
        )],
        vec![name_server(
            Wanted::Srv,
            "web".to_owned(),
            service_zone(&["host.test"]),
            Manner::Cname,
        )],
    ];
    match property.every(aliases, believed) {
        Verdict::Passed => asks(property, Manner::Plain, believed),
        verdict => verdict,
    }
}

/// R13: names in answers of DNS may point at other names of the message.
pub fn names_may_be_compressed(property: &mut PropertyRunner<Script>) -> Verdict {
    asks(property, Manner::Compressed, believed)
}

/// R13: an answer of DNS whose id is not the question's is ignored.
pub fn answers_to_others_are_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    asks(property, Manner::Foreign, believed)
}

/// R13: DNS failures and timeouts are reported, truncated answers are not used, and a failed target is skipped.
///
/// dnsmasq 2.90 truncates 20 SRV records (RFC 1035, section 4.2.1) and, without an upstream server,
/// refuses names outside its zone.
pub fn name_servers_may_fail(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for wanted in [Wanted::Srv, Wanted::A] {
        for manner in [Manner::Fails, Manner::Silent] {
            scripts.push(vec![name_server(wanted, "web".to_owned(), Vec::new(), manner)]);
        }
    }
    let addresses = (1..=24).map(|last| ("web.test".to_owned(), Record::Address([10, 0, 0, last].into())));
    for (wanted, records, manner) in [
        (Wanted::Srv, service_zone(&["host.test"; 20]), Manner::Truncates),
        (Wanted::A, addresses.collect(), Manner::Truncates),
        (
            Wanted::Srv,
            service_zone(&["host.test", "host.example", "host.test"]),
            Manner::RefusesUnknownNames,
        ),
    ] {
        scripts.push(vec![name_server(wanted, "web".to_owned(), records, manner)]);
    }
    property.every(scripts, believed)
}
