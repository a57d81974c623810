//! Checks of service registration, discovery and health checks.

use std::collections::BTreeMap;

use ex09_protocol::{Probe, Response, Script, Service, Slot, Status, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, generators::related_names, matches_reference, shrink};
use proptest::{
    prelude::*,
    sample::{select, subsequence},
};

use crate::judge::safety::refusals;
use crate::judge::{CASES, L0, L1, L2, L3, MANY_KEYS, script, timers_work};

/// Names and namespaces that share a prefix.
const NAMES: [&str; 2] = ["api", "api2"];
const NAMESPACES: [&str; 2] = ["prod", "prod2"];
const TAGS: [&str; 3] = ["v1", "v2", "eu"];

fn name() -> impl Strategy<Value = String> {
    select(NAMES.to_vec()).prop_map(str::to_owned)
}

fn namespace() -> impl Strategy<Value = String> {
    select(NAMESPACES.to_vec()).prop_map(str::to_owned)
}

fn tags() -> impl Strategy<Value = Vec<String>> {
    subsequence(TAGS.to_vec(), 0..=3).prop_map(|tags| tags.into_iter().map(str::to_owned).collect())
}

fn service(number: u8, id: &str, name: &str, namespace: &str, tags: &[String]) -> Step {
    register(
        number,
        Service {
            id: id.into(),
            number,
            name: name.into(),
            namespace: namespace.into(),
            tags: tags.to_vec(),
        },
    )
}

/// Registers each `[id, name, namespace]`, then discovers and deregisters each in turn.
fn register_and_remove(services: &[[&str; 3]]) -> Vec<Step> {
    let mut script: Vec<_> = (0..)
        .zip(services)
        .map(|(n, [id, name, namespace])| service(n, id, name, namespace, &[]))
        .collect();
    for &[id, name, namespace] in services {
        script.extend([
            discover(name.into(), namespace.into()),
            deregister(id.into(), namespace.into()),
            deregister(id.into(), namespace.into()),
        ]);
    }
    script
}

/// Returns scripts with services that a joined or normalised key would confuse.
fn similar_services() -> Vec<Vec<Step>> {
    vec![
        register_and_remove(&[
            ["i", "api", ""],
            ["i", "api", "default"],
            ["i", "api", "Default"],
            ["I", "API", "Default"],
        ]),
        register_and_remove(&[
            ["i", "a", "p"],
            ["i1", "a", "p"],
            ["i10", "a", "p"],
            ["i", "a", "p2"],
            ["j", "a/b", "p"],
        ]),
        register_and_remove(&[
            ["bc", "bc", "a"],
            ["c", "c", "ab"],
            ["b/c", "b/c", "a"],
            ["c", "c", "a/b"],
            ["b:c", "b:c", "a"],
            ["c", "c", "a:b"],
            ["b-c", "b-c", "a"],
            ["c", "c", "a-b"],
        ]),
        // These all have the same address.
        (0..130)
            .map(|n| service(0, &n.to_string(), "a", "p", &[]))
            .chain([discover("a".into(), "p".into())])
            .collect(),
    ]
}

fn registering() -> impl Strategy<Value = Step> {
    (name(), namespace(), 0..3_u8, tags()).prop_map(|(name, namespace, number, tags)| {
        register(
            number,
            Service {
                id: format!("{name}-{number}"),
                number,
                name,
                namespace,
                tags,
            },
        )
    })
}

/// Generates scripts in which each registration has a distinct service ID and lease slot.
fn of_different_services(steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    script(steps, longest).prop_map(|mut steps| {
        let registrations = steps.iter_mut().filter_map(|step| match step {
            Step::register { l, service } => Some((l, service)),
            _ => None,
        });
        for (next, (l, service)) in (0..).zip(registrations) {
            (*l, service.number) = (next, next);
            service.id = format!("{}-{next}", service.name);
        }
        steps
    })
}

/// R11: `discover` returns the services with that name and namespace until they are deregistered.
pub fn services_are_found_in_their_namespace(property: &mut PropertyRunner<Script>) -> Verdict {
    let id = (name(), 0..6_u8).prop_map(|(name, number)| format!("{name}-{number}"));
    let steps = prop_oneof![
        3 => registering(),
        2 => (id, namespace()).prop_map(|(id, namespace)| deregister(id, namespace)),
        3 => (name(), namespace()).prop_map(|(name, namespace)| discover(name, namespace)),
    ];
    property
        .cases(CASES)
        .forall(of_different_services(steps, 20), matches_reference)
        .and_then(|| property.every(shrink::if_short(similar_services()), matches_reference))
}

/// R11: `discover` returns the latest registration of each ID, with all its fields.
pub fn discover_returns_the_latest_registration(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking = (name(), namespace()).prop_map(|(name, namespace)| instances(name, namespace));
    let examples = [vec![
        service(1, "i", "a", "p", &related_names("v1")),
        instances("a".into(), "p".into()),
        service(2, "i", "a", "p", &[]),
        instances("a".into(), "p".into()),
        service(0, "i", "b", "p", &[]),
        instances("a".into(), "p".into()),
        instances("b".into(), "p".into()),
        deregister("i".into(), "p".into()),
        instances("b".into(), "p".into()),
        service(3, "i", "b", "p", &[]),
        instances("b".into(), "p".into()),
    ]];
    property
        .cases(CASES)
        .forall(
            script(prop_oneof![2 => registering(), 1 => asking], 12),
            matches_reference,
        )
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R11: the tag filter keeps exactly the services that have all the requested tags.
pub fn discover_requires_all_requested_tags(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking =
        (name(), namespace(), tags()).prop_map(|(name, namespace, tags)| discover_tagged(name, namespace, tags));
    let related = related_names("v1");
    let mut lists: Vec<_> = related.iter().map(|tag| vec![tag.clone()]).collect();
    lists.extend([
        vec!["v1".into(); 2],
        vec!["v10".into(), "v1".into()],
        vec!["v1,v10".into()],
        related,
    ]);
    lists.extend([69, 70].map(|count| (0..count).map(|n| format!("t{n}")).collect()));
    let registrations = (0..)
        .zip(&lists)
        .map(|(n, tags)| service(n, &n.to_string(), "a", "p", tags));
    let queries = lists
        .iter()
        .map(|tags| discover_tagged("a".into(), "p".into(), tags.clone()));
    let examples = [registrations.chain(queries).collect()];
    property
        .cases(CASES)
        .forall(
            of_different_services(prop_oneof![2 => registering(), 1 => asking], 16),
            matches_reference,
        )
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
}

/// R11: the status filter keeps exactly the services that have that status.
pub fn discover_filters_by_health_status(property: &mut PropertyRunner<Script>) -> Verdict {
    let status = select(vec![
        Status::Passing,
        Status::Warning,
        Status::Critical,
        Status::Unknown,
    ]);
    let asking = (name(), namespace(), tags(), status)
        .prop_map(|(name, namespace, tags, status)| discover_status(name, namespace, tags, status));
    let finding = (name(), namespace()).prop_map(|(name, namespace)| discover(name, namespace));
    let steps = prop_oneof![3 => registering(), 3 => asking, 1 => finding];
    property.cases(CASES).forall(of_different_services(steps, 16), |case| {
        // A registry that finds no service would pass vacuously.
        let nothing = Response::discover(Vec::new());
        let mut seen = case.steps().zip(case.expected());
        if let Some(((at, ..), _)) = seen.find(|((_, _, seen), expected)| **seen == nothing && **expected != nothing) {
            return Err(Violation::new(at, "the registered services", "none"));
        }
        filters_by_status(case)
    })
}

/// R11: a service is gone when the lease of its registration ends, and no other is.
pub fn a_service_ends_with_its_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => registering(),
        2 => (0..6_u8).prop_map(revoke),
        3 => (name(), namespace()).prop_map(|(name, namespace)| discover(name, namespace)),
    ];
    let examples = [vec![
        service(0, "i", "a", "p", &[]),
        service(1, "i", "a", "p", &[]),
        service(2, "i", "a", "q", &[]),
        revoke_replaced(L0, L1),
        discover("a".into(), "p".into()),
        revoke(L1),
        discover("a".into(), "p".into()),
        discover("a".into(), "q".into()),
        deregister("i".into(), "p".into()),
    ]];
    property
        .cases(CASES)
        .forall(of_different_services(steps, 20), matches_reference)
        .and_then(|| property.every(shrink::if_short(examples), matches_reference))
        .and_then(|| property.every(shrink::never([[expire_service()]]), timers_work))
}

/// R11: `discover` returns the current address of each registered service, and no service that was
/// replaced or deregistered, whose lease has ended, or that has another name or namespace.
pub fn discovery_returns_exactly_the_live_services(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = |removing: BoxedStrategy<Step>| {
        let asking = (name(), namespace()).prop_map(|(name, namespace)| instances(name, namespace));
        prop_oneof![3 => registering(), 2 => removing, 3 => asking]
    };
    let id = (name(), 0..3_u8).prop_map(|(name, number)| format!("{name}-{number}"));
    let deregistering = (id, namespace()).prop_map(|(id, namespace)| deregister(id, namespace));
    // A replacement may reuse the lease, so scripts that revoke leases replace no service.
    let scripts = prop_oneof![
        script(steps(deregistering.boxed()), 20),
        of_different_services(steps((0..6_u8).prop_map(revoke).boxed()), 20),
    ];
    let find = |name: &str| instances(name.into(), "p".into());
    let replaced = |name, end: Vec<Step>| {
        let start = vec![
            service(0, "i", "a", "p", &[]),
            service(1, "i", name, "p", &[]),
            find("a"),
            find(name),
        ];
        [start, end, vec![find("a"), find(name)]].concat()
    };
    let mut examples = similar_services();
    examples.extend([
        replaced("a", vec![revoke_replaced(L0, L1), find("a"), revoke(L1)]),
        replaced("b", vec![deregister("i".into(), "p".into())]),
    ]);
    // The lease of a removed registration must not end the next one.
    examples.push(vec![
        service(0, "i", "a", "p", &[]),
        deregister("i".into(), "p".into()),
        service(1, "i", "a", "p", &[]),
        revoke_replaced(L0, L1),
        find("a"),
    ]);
    let mut many: Vec<_> = (0..MANY_KEYS)
        .map(|n| service(0, &n.to_string(), "a", "p", &[]))
        .collect();
    many.push(discover("a".into(), "p".into()));

    let simple = [
        service(0, "i", "a", "p", &[]),
        find("a"),
        deregister("i".into(), "p".into()),
    ];
    let mut probes = refusals();
    probes.push(vec![deregister("i".into(), "p".into())]);
    property
        .every(shrink::never([&simple]), finds_the_live_services)
        .and_then(|| {
            property.tolerating_panics(&probes, |property| {
                property
                    .cases(CASES)
                    .forall(scripts, finds_the_live_services)
                    .and_then(|| property.every(shrink::if_short(examples), finds_the_live_services))
            })
        })
        .and_then(|| property.burst(&many, finds_the_live_services))
        .and_then(|| property.every_unless_panic([late_probes()], finds_the_live_services))
        .and_then(|| property.every(shrink::never([[expire_service()]]), timers_work))
}

/// Returns a script that removes one service and replaces another before their first probes end.
fn late_probes() -> Vec<Step> {
    let (removed, replaced) = (Service::checked(L0), Service::checked(L1));
    let find = instances(removed.name, removed.namespace.clone());
    let mut script = vec![
        open(0, 200),
        register_checked(L0, vec![Probe::Ttl, Probe::Tcp(0)]),
        register_checked(L1, vec![Probe::Ttl, Probe::Tcp(0)]),
        deregister(removed.id, removed.namespace),
        register(L2, Service { number: L2, ..replaced }),
    ];
    // A probe on the loopback takes far less than these 150 ms.
    script.extend([sleep(), sleep(), sleep(), sleep(), sleep(), find]);
    script
}

/// Compares only the IDs and addresses of discovered services with the reference.
fn finds_the_live_services(case: &Case<'_, Script>) -> Result<(), Violation> {
    let found = |response: &Response| match response {
        Response::discover(ids) => ids.clone(),
        Response::instances(all) => all.iter().map(|one| format!("{}: {}", one.id, one.address)).collect(),
        _ => Vec::new(),
    };
    let mut has_registered = false;
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        match actual {
            Response::register(true) => has_registered = true,
            // A refusal is harmless, but the reference's later answers no longer apply.
            Response::register(false) if has_registered => break,
            _ => {}
        }
        let [expected, actual] = [expected, actual].map(found);
        if expected != actual {
            return Err(Violation::new(at, format!("{expected:?}"), format!("{actual:?}")));
        }
    }
    Ok(())
}

/// The HTTP status of each running server.
type Open = BTreeMap<Slot, u16>;

/// Returns the allowed statuses of a service with these checks, or `None` if they are unspecified.
fn right(open: &Open, checks: &[Probe]) -> Option<Vec<Status>> {
    let answers = |check: &Probe| match check {
        Probe::Tcp(d) => open.get(d).map(|_| true),
        Probe::Ttl => Some(true),
        Probe::Http(d, expected) | Probe::HttpHead(d, expected) => open.get(d).map(|status| status == expected),
    };
    let answers: Option<Vec<bool>> = checks.iter().map(answers).collect();
    match answers {
        Some(none) if none.is_empty() => None,
        Some(all) if !all.contains(&false) => Some(vec![Status::Passing]),
        Some(_) => Some(vec![Status::Warning, Status::Critical]),
        None => Some(vec![Status::Critical]),
    }
}

/// Checks that each service eventually has the status that its health checks require.
fn status_follows_checks(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (mut open, mut services, mut probing) = (Open::new(), BTreeMap::new(), false);
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::probe_each_second {}, _) => {
                services.clear();
                probing = true;
            }
            (Step::open { d, status }, _) => drop(open.insert(*d, *status)),
            (Step::stop { d }, _) => drop(open.remove(d)),
            (Step::register_checked { l, checks }, _) if probing => drop(services.insert(*l, checks)),
            (Step::becomes { l, wanted }, Response::becomes(false)) => {
                let right = services.get(l).and_then(|checks| right(&open, checks));
                if right.is_some_and(|right| right.iter().all(|status| wanted.contains(status))) {
                    return Err(Violation::new(
                        at,
                        format!("service-{l} becomes one of {wanted:?}"),
                        "it keeps another status, or is not found",
                    ));
                }
            }
            _ => {}
        }
    }
    filters_by_status(case)
}

/// R14: a service is `Passing` if and only if all its checks pass, and `Critical` if one cannot
/// connect.
pub fn health_checks_determine_the_service_status(property: &mut PropertyRunner<Script>) -> Verdict {
    use Probe::{Http, HttpHead, Tcp, Ttl};
    // Server 2 is never started.
    let servers: Open = [(0, 200), (1, 204), (3, 503)].into();
    let services = [
        vec![Tcp(0), Http(0, 200)],
        vec![Http(1, 204)],
        vec![Http(1, 200)],
        vec![Tcp(0), Tcp(2)],
        vec![Http(2, 200), Tcp(1)],
        vec![Http(3, 503)],
        vec![Http(0, 204)],
        vec![HttpHead(0, 200)],
        vec![Tcp(3), Http(3, 200)],
        vec![Http(3, 200), Tcp(2)],
        vec![Ttl, Tcp(2)],
        vec![Tcp(2), Ttl],
        [vec![Tcp(0); 16], vec![Tcp(2)]].concat(),
    ];
    let services = [services.to_vec(), vec![vec![Tcp(2)]; 5]].concat();
    let mut script = vec![probe_each_second()];
    script.extend(servers.iter().map(|(d, status)| open(*d, *status)));
    let numbered = || (0..).zip(&services);
    script.extend(numbered().map(|(l, checks)| register_checked(l, checks.clone())));
    script.extend(numbered().filter_map(|(l, checks)| Some(becomes(l, right(&servers, checks)?))));
    script.extend(
        [Status::Passing, Status::Warning, Status::Critical]
            .map(|status| discover_status("service".into(), "checked".into(), Vec::new(), status)),
    );
    property.every(shrink::never([&script]), status_follows_checks)
}

/// R14: a service's status follows its checks when a server stops, starts or is replaced.
pub fn health_checks_detect_later_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let (passing, critical) = (|| vec![Status::Passing], || vec![Status::Critical]);
    let script = vec![
        probe_each_second(),
        open(0, 200),
        register_checked(L0, vec![Probe::Tcp(0)]),
        register_checked(L1, vec![Probe::Http(1, 200)]),
        open(2, 200),
        register_checked(L2, vec![Probe::Http(2, 200)]),
        register_checked(L3, vec![Probe::Tcp(2)]),
        becomes(L0, passing()),
        becomes(L1, critical()),
        becomes(L2, passing()),
        becomes(L3, passing()),
        open(2, 500),
        register_checked(L3, vec![Probe::Tcp(3)]),
        stop(0),
        open(1, 200),
        becomes(L0, critical()),
        becomes(L1, passing()),
        becomes(L2, vec![Status::Warning, Status::Critical]),
        becomes(L3, critical()),
    ];
    property.every(shrink::never([&script]), status_follows_checks)
}

fn filters_by_status(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::discover_status((actual, expected)) = response
            && actual != expected
        {
            return Err(Violation::new(
                at,
                format!("{expected:?}, which have that status"),
                format!("{actual:?}"),
            )
            .rule("The status filter keeps exactly the services that have that status."));
        }
    }
    Ok(())
}
