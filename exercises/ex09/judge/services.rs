//! Services: found by name, namespace, tags and status, as long as their lease lasts, and probed by active checks.

use std::collections::BTreeMap;

use ex09_protocol::{Knock, Response, Script, Service, Slot, Status, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{
    prelude::*,
    sample::{select, subsequence},
};

use crate::judge::{all_is_well, script};

/// Names and namespaces that begin alike.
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

fn registering() -> impl Strategy<Value = Step> {
    (name(), namespace(), 0..3_u8, tags()).prop_map(|(name, namespace, number, tags)| {
        register(
            number,
            Service {
                number,
                name,
                namespace,
                tags,
            },
        )
    })
}

/// A script in which each registration is of another service, with a lease in a slot of its own.
fn of_different_services(steps: impl Strategy<Value = Step>, longest: usize) -> impl Strategy<Value = Vec<Step>> {
    script(steps, longest).prop_map(|mut steps| {
        let registrations = steps.iter_mut().filter_map(|step| match step {
            Step::register { l, service } => Some((l, &mut service.number)),
            _ => None,
        });
        for (next, (l, number)) in (0..).zip(registrations) {
            (*l, *number) = (next, next);
        }
        steps
    })
}

/// R11: services are found by their name in their namespace, until they are removed from it.
pub fn services_are_found_in_their_namespace(property: &mut PropertyRunner<Script>) -> Verdict {
    let id = (name(), 0..6_u8).prop_map(|(name, number)| format!("{name}-{number}"));
    let steps = prop_oneof![
        3 => registering(),
        2 => (id, namespace()).prop_map(|(id, namespace)| deregister(id, namespace)),
        3 => (name(), namespace()).prop_map(|(name, namespace)| discover(name, namespace)),
    ];
    property.forall(of_different_services(steps, 20), matches_reference)
}

/// R11: a service is found as it was registered; registered again, it is replaced.
pub fn services_are_found_as_registered(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking = (name(), namespace()).prop_map(|(name, namespace)| instances(name, namespace));
    property.forall(
        script(prop_oneof![2 => registering(), 1 => asking], 12),
        matches_reference,
    )
}

/// R11: a service is found by tags if it has all of them.
pub fn tags_must_all_match(property: &mut PropertyRunner<Script>) -> Verdict {
    let asking =
        (name(), namespace(), tags()).prop_map(|(name, namespace, tags)| discover_tagged(name, namespace, tags));
    property.forall(
        of_different_services(prop_oneof![2 => registering(), 1 => asking], 16),
        matches_reference,
    )
}

/// R11: a service is found by status if it has that one.
pub fn the_status_filter_is_exact(property: &mut PropertyRunner<Script>) -> Verdict {
    let status = select(vec![
        Status::Passing,
        Status::Warning,
        Status::Critical,
        Status::Unknown,
    ]);
    let asking =
        (name(), namespace(), status).prop_map(|(name, namespace, status)| discover_status(name, namespace, status));
    let finding = (name(), namespace()).prop_map(|(name, namespace)| discover(name, namespace));
    let steps = prop_oneof![3 => registering(), 3 => asking, 1 => finding];
    property.forall(of_different_services(steps, 16), |case| {
        // Which are found is for others to judge, but without any there is nothing to filter.
        let nothing = Response::discover(Vec::new());
        let mut seen = case.steps().zip(case.expected());
        if let Some(((at, ..), _)) = seen.find(|((_, _, seen), expected)| **seen == nothing && **expected != nothing) {
            return Err(Violation::at(at, "no service is found, whatever its status"));
        }
        all_is_well(
            case,
            "the filter finds other services than those that `discover` says have the status",
        )
    })
}

/// R11: a service is gone when the lease of its registration is revoked, and no other is.
pub fn a_service_ends_with_its_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => registering(),
        2 => (0..6_u8).prop_map(revoke),
        3 => (name(), namespace()).prop_map(|(name, namespace)| discover(name, namespace)),
    ];
    property.forall(of_different_services(steps, 20), matches_reference)
}

/// The doors that are open, and what each answers.
type Open = BTreeMap<Slot, u16>;

/// The statuses that are right for a service with these checks, if the contract settles them.
fn right(open: &Open, checks: &[Knock]) -> Option<Vec<Status>> {
    let answers = |check: &Knock| match check {
        Knock::Tcp(d) => open.get(d).map(|_| true),
        Knock::Http(d, expected) => open.get(d).map(|status| status == expected),
    };
    let answers: Option<Vec<bool>> = checks.iter().map(answers).collect();
    match answers {
        Some(none) if none.is_empty() => None,
        Some(all) if !all.contains(&false) => Some(vec![Status::Passing]),
        Some(_) => Some(vec![Status::Warning, Status::Critical]),
        None => Some(vec![Status::Critical]),
    }
}

/// The property of services with active checks: each comes to have the status that its checks give
/// it.
fn fares_as_its_checks(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (mut open, mut services, mut probing) = (Open::new(), BTreeMap::new(), false);
    for (at, step, seen) in case.steps() {
        match (step, seen) {
            (Step::probe_each_second {}, _) => {
                services.clear();
                probing = true;
            }
            (Step::open { d, status }, _) => drop(open.insert(*d, *status)),
            (Step::shut { d }, _) => drop(open.remove(d)),
            (Step::register_checked { l, checks }, _) if probing => drop(services.insert(*l, checks)),
            (Step::becomes { l, wanted }, Response::becomes(false)) => {
                let right = services.get(l).and_then(|checks| right(&open, checks));
                if right.is_some_and(|right| right.iter().all(|status| wanted.contains(status))) {
                    let text = format!("service-{l} never becomes {wanted:?}, however long the doors stay as they are");
                    return Err(Violation::at(at, text));
                }
            }
            _ => {}
        }
    }
    Ok(())
}

/// R14: a service is passing when all of its checks pass, and critical when one of them reaches nobody.
pub fn active_checks_give_the_status(property: &mut PropertyRunner<Script>) -> Verdict {
    use Knock::{Http, Tcp};
    // Door 2 stays shut.
    let doors: Open = [(0, 200), (1, 204)].into();
    let services = [
        vec![Tcp(0), Http(0, 200)],
        vec![Http(1, 204)],
        vec![Http(1, 200)],
        vec![Tcp(0), Tcp(2)],
        vec![Http(2, 200), Tcp(1)],
    ];
    let mut script = vec![probe_each_second()];
    script.extend(doors.iter().map(|(d, status)| open(*d, *status)));
    let numbered = || (0..).zip(&services);
    script.extend(numbered().map(|(l, checks)| register_checked(l, checks.clone())));
    script.extend(numbered().filter_map(|(l, checks)| Some(becomes(l, right(&doors, checks)?))));
    property.once(script, fares_as_its_checks)
}

/// R14: a service that goes away becomes critical, and one that comes back passing.
pub fn active_checks_go_on(property: &mut PropertyRunner<Script>) -> Verdict {
    let (passing, critical) = (|| vec![Status::Passing], || vec![Status::Critical]);
    let script = vec![
        probe_each_second(),
        open(0, 200),
        register_checked(0, vec![Knock::Tcp(0)]),
        register_checked(1, vec![Knock::Http(1, 200)]),
        becomes(0, passing()),
        becomes(1, critical()),
        shut(0),
        open(1, 200),
        becomes(0, critical()),
        becomes(1, passing()),
    ];
    property.once(script, fares_as_its_checks)
}
