//! DNS in memory.

use ex29_protocol::{Record, Records, Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};
use std::net::IpAddr;

/// Addresses, some of which are of version 6.
pub fn address() -> impl Strategy<Value = IpAddr> {
    prop_oneof![3 => (1..9_u8).prop_map(|last| IpAddr::from([10, 0, 0, last])), 1 => Just(IpAddr::from([0, 0, 0, 0, 0, 0, 0, 1_u16]))]
}

/// Services `web` and `api`, hosts `n1` to `n3`, one of which has no address.
pub fn records(addresses: impl Strategy<Value = IpAddr> + 'static) -> impl Strategy<Value = Records> {
    let service = select(vec!["_web._tcp.test", "_api._tcp.test"]).prop_map(str::to_owned);
    let target = select(vec!["n1.test", "n2.test", "n3.other"]).prop_map(str::to_owned);
    let srv = (0..3_u16, 0..4_u16, 1..9999_u16, target)
        .prop_map(|(priority, weight, port, target)| Record::Srv((priority, weight * 10, port, target)));
    let services = vec((service, srv), 0..5);
    let host = select(vec!["n1.test", "n2.test", "web.test"]).prop_map(str::to_owned);
    let hosts = vec((host, addresses.prop_map(Record::Address)), 0..4);
    (services, hosts).prop_map(|(services, hosts)| {
        let mut records = Records::new();
        for record in services.into_iter().chain(hosts) {
            // A zone that keeps each record once is as good as one that keeps a list.
            if !records.contains(&record) {
                records.push(record);
            }
        }
        records
    })
}

/// R8, R14: endpoints come by priority, then by weight, the largest first.
pub fn endpoints_have_their_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let srv = (0..3_u16, 0..4_u16, 1..9999_u16).prop_map(|(priority, weight, port)| {
        let record = Record::Srv((priority, weight * 10, port, "n1.test".to_owned()));
        ("_web._tcp.test".to_owned(), record)
    });
    let host = ("n1.test".to_owned(), Record::Address(IpAddr::from([10, 0, 0, 1])));
    let one = (
        "_web._tcp.test".to_owned(),
        Record::Srv((0, 0, 80, "n1.test".to_owned())),
    );
    let plain = vec![one, host.clone()];
    let script = vec(srv, 1..7).prop_map(move |mut records| {
        records.push(host.clone());
        vec![self::srv(records, "web".to_owned())]
    });
    let verdict = property.cases(64).forall(script, |case| {
        for (at, _, seen) in case.steps() {
            let Response::srv(Ok(places)) = seen else { continue };
            let out = places.windows(2).find(|two| {
                let key = |place: &ex29_protocol::Place| (place.2, u16::MAX - place.3);
                key(&two[0]) > key(&two[1])
            });
            if let Some(two) = out {
                let text = format!(
                    "priority {} weight {} comes before priority {} weight {}",
                    two[0].2, two[0].3, two[1].2, two[1].3
                );
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    });
    // Nothing is in every order.
    let ending = [self::srv(plain, "web".to_owned())];
    let finds = |seen: &Response| matches!(seen, Response::srv(Ok(places)) if !places.is_empty());
    let text = "this service has an endpoint, and none is found: there is no order yet";
    property.require_progress(verdict, &ending, text, finds)
}

/// R8, R14: each record's target is looked up; a target without an address is left out.
pub fn targets_are_looked_up(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = records(address()).prop_map(|records| vec![srv(records, "web".to_owned())]);
    property.cases(96).forall(script, |case| {
        for (at, step, seen) in case.steps() {
            let (Step::srv { records, .. }, Response::srv(found)) = (step, seen) else {
                continue;
            };
            let mut right = endpoints(records, "_web._tcp.test");
            right.sort();
            let mut places = found.clone().unwrap_or_default();
            places.sort();
            if places != right {
                let text = format!("the endpoints are {places:?} instead of {right:?}, in whatever order");
                return Err(Violation::at(at, text));
            }
        }
        Ok(())
    })
}

/// The endpoints of a service, in no order.
pub fn endpoints(records: &Records, service: &str) -> Vec<ex29_protocol::Place> {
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

/// R8, R14: a name has all its addresses, whatever the case it is written in, with a dot at its end or without.
pub fn addresses_are_those_of_the_name(property: &mut PropertyRunner<Script>) -> Verdict {
    let service = select(vec!["web", "WEB", "n1", "n2"]).prop_map(str::to_owned);
    let script = (records(address()), service, any::<bool>()).prop_map(|(mut records, service, dotted)| {
        if dotted {
            records.iter_mut().for_each(|(name, _)| name.push('.'));
        }
        vec![addresses(records, service)]
    });
    property.cases(64).forall(script, matches_reference)
}

/// R8, R14: a name without records is `NotFound`.
pub fn unknown_names_are_not_found(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = records(address()).prop_map(|records| {
        let nowhere = || "nowhere".to_owned();
        vec![
            srv(records.clone(), nowhere()),
            addresses(records.clone(), nowhere()),
            srv(Vec::new(), "web".to_owned()),
        ]
    });
    property.cases(16).forall(script, matches_reference)
}
