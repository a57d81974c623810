//! DNS in memory.

use ex29_protocol::{Record, Records, Response, Script, Step, steps::*};
use judge::{Progress, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};
use std::net::IpAddr;

use crate::judge::PAST_A_BYTE;

/// Generates IPv4 and IPv6 addresses.
pub fn address() -> impl Strategy<Value = IpAddr> {
    prop_oneof![3 => (1..9_u8).prop_map(|last| IpAddr::from([10, 0, 0, last])), 1 => Just(IpAddr::from([0, 0, 0, 0, 0, 0, 0, 1_u16]))]
}

/// Generates SRV records of `web` and `api`, and address records. The target `n3` never has an
/// address.
pub fn records(addresses: impl Strategy<Value = IpAddr> + 'static) -> impl Strategy<Value = Records> {
    let service = select(vec!["_web._tcp.test", "_api._tcp.test"]).prop_map(str::to_owned);
    let target = select(vec!["n1.test", "n2.test", "n3.other"]).prop_map(str::to_owned);
    let srv = (field(), field(), prop_oneof![Just(80), 1..=u16::MAX], target)
        .prop_map(|(priority, weight, port, target)| Record::Srv((priority, weight, port, target)));
    let services = vec((service, srv), 0..5);
    let host = select(vec!["n1.test", "n2.test", "web.test"]).prop_map(str::to_owned);
    let hosts = vec((host, addresses.prop_map(Record::Address)), 0..4);
    (services, hosts).prop_map(|(services, hosts)| {
        let mut records = Records::new();
        for record in services.into_iter().chain(hosts) {
            // Implementations may keep or drop duplicate records.
            if !records.contains(&record) {
                records.push(record);
            }
        }
        records
    })
}

/// R8, R14: endpoints are ordered by increasing priority, then decreasing weight.
pub fn srv_endpoints_are_sorted_by_priority_then_weight(property: &mut PropertyRunner<Script>) -> Verdict {
    let srv = (field(), field(), 1..9999_u16).prop_map(|(priority, weight, port)| {
        let record = Record::Srv((priority, weight, port, "n1.test".to_owned()));
        ("_web._tcp.test".to_owned(), record)
    });
    let host = ("n1.test".to_owned(), Record::Address(IpAddr::from([10, 0, 0, 1])));
    let one = (
        "_web._tcp.test".to_owned(),
        Record::Srv((0, 0, 80, "n1.test".to_owned())),
    );
    let plain = vec![one, host.clone()];
    let script = vec(srv, 1..24).prop_map(move |mut records| {
        records.push(host.clone());
        vec![self::srv(records, "web".to_owned())]
    });
    let verdict = property.cases(64).forall(script, |case| {
        for (at, _, seen) in case.steps() {
            let Response::srv(Ok(places)) = seen else { continue };
            let out = places.windows(2).find(|two| {
                let key = |place: &ex29_protocol::Endpoint| (place.2, u16::MAX - place.3);
                key(&two[0]) > key(&two[1])
            });
            if let Some(two) = out {
                let text = format!(
                    "priority {} weight {} comes before priority {} weight {}",
                    two[0].2, two[0].3, two[1].2, two[1].3
                );
                return Err(Violation::new(
                    at,
                    "the lower priority first, or the higher weight at equal priority",
                    text,
                ));
            }
        }
        Ok(())
    });
    // An empty result would be trivially ordered.
    let ending = [self::srv(plain, "web".to_owned())];
    let finds = |seen: &Response| matches!(seen, Response::srv(Ok(places)) if !places.is_empty());
    let text = "no endpoint is found";
    let progress = Progress::new(&ending, text, finds);
    property.require_progress(verdict, progress)
}

/// R8, R14: `discover_srv` returns an endpoint for each address of each SRV target.
pub fn discover_srv_resolves_every_target(property: &mut PropertyRunner<Script>) -> Verdict {
    let many = (0..PAST_A_BYTE)
        .rev()
        .map(|weight| pointer("_web._tcp.test", weight, "h.test"))
        .chain([host("h.test", 1)]);
    let script = records(address()).prop_map(|records| vec![srv(records, "web".to_owned())]);
    property
        .cases(64)
        .forall(script, has_all_endpoints)
        .and_then(|| property.every(vec![vec![srv(many.collect(), "web".into())]], has_all_endpoints))
}

/// Returns the endpoints of a service, unsorted.
pub fn endpoints(records: &Records, service: &str) -> Vec<ex29_protocol::Endpoint> {
    let mut endpoints = Vec::new();
    for (name, record) in records {
        let Record::Srv((priority, weight, port, target)) = record else {
            continue;
        };
        if name != service {
            continue;
        }
        for (host, record) in records {
            if let (Record::Address(address), true) = (record, host == target) {
                endpoints.push((*address, *port, *priority, *weight));
            }
        }
    }
    endpoints
}

/// R8, R14: a lookup finds the records of exactly its name, ignoring case and a trailing dot.
pub fn dns_lookup_matches_exactly_the_normalized_name(property: &mut PropertyRunner<Script>) -> Verdict {
    let names = [
        "web.test",
        "WEB.Test.",
        "xweb.test",
        "a.web.test",
        "web.test.org",
        "web.testing",
        "web",
        "web.test.test",
    ];
    let mut zone: Records = names
        .into_iter()
        .zip(1..)
        .map(|(name, last)| host(name, last))
        .collect();
    let mut related = ["web", "a.web", "web.test"]
        .map(|name| addresses(zone.clone(), name.into()))
        .to_vec();
    zone.extend([
        pointer("_WEB._TCP.test.", 1, "XWEB.test."),
        pointer("_web._tcp.test", 2, "web.test.org"),
        pointer("_web._udp.test", 3, "web"),
    ]);
    related.push(srv(zone, "Web".into()));
    let many = addresses((0..=255).map(|last| host("web.test", last)).collect(), "web".into());
    let service = select(vec!["web", "WEB", "n1", "n2"]).prop_map(str::to_owned);
    let script = (records(address()), service, any::<bool>()).prop_map(|(mut records, service, dotted)| {
        if dotted {
            records.iter_mut().for_each(|(name, _)| name.push('.'));
        }
        vec![addresses(records, service)]
    });
    property
        .cases(64)
        .forall(script, matches_reference)
        .and_then(|| property.every(vec![related, vec![many]], matches_reference))
}

/// R8, R14: a lookup without results gives `NotFound`.
pub fn unknown_names_are_not_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let zone = vec![
        pointer("_web._tcp.test", 0, "db.test"),
        pointer("db.test", 0, "web.test"),
        host("web.test", 1),
    ];
    let script = records(address()).prop_map(|records| {
        let nowhere = || "nowhere".to_owned();
        vec![
            srv(records.clone(), nowhere()),
            addresses(records.clone(), nowhere()),
            srv(Vec::new(), "web".to_owned()),
        ]
    });
    let verdict = property.cases(16).forall(script, matches_reference).and_then(|| {
        property.every(
            vec![vec![srv(zone.clone(), "web".into()), addresses(zone, "db".into())]],
            matches_reference,
        )
    });

    let progress = Progress::new(
        &[addresses(vec![host("web.test", 1)], "web".into())],
        "a name that has an address is not found either",
        |seen| matches!(seen, Response::addresses(Ok(_))),
    );
    property.require_progress(verdict, progress)
}

/// Generates priorities and weights, with ties and values at the limits of narrower types.
fn field() -> impl Strategy<Value = u16> {
    select(vec![0, 0, 1, 1, 2, 10, 255, 256, 32_768, u16::MAX])
}

/// Returns an SRV record of `name` that points at `target`.
fn pointer(name: &str, weight: u16, target: &str) -> (String, Record) {
    (name.into(), Record::Srv((0, weight, 80, target.into())))
}

fn host(name: &str, last: u8) -> (String, Record) {
    (name.into(), Record::Address([10, 0, 0, last].into()))
}

fn has_all_endpoints(case: &judge::Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        let (Step::srv { records, .. }, Response::srv(found)) = (step, seen) else {
            continue;
        };
        let mut right = endpoints(records, "_web._tcp.test");
        right.sort();
        let mut places = found.clone().unwrap_or_default();
        places.sort();
        if places != right {
            return Err(Violation::new(
                at,
                format!("(address, port, priority, weight) {right:?}"),
                format!("{places:?}"),
            ));
        }
    }
    Ok(())
}
