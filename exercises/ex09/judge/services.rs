//! Checks of service registration and discovery.

use ex09_protocol::{Response, Script, Service, Slot, Status, StatusFilter, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, generators::related_names, shrink};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use crate::judge::generators::{one_of, script};
use crate::judge::safe_services::{RULE, expired_service_stays};
use crate::judge::safety::safe;
use crate::judge::service_scripts::{Discovery, NAMES, NAMESPACES, register_as, service, similar_services};
use crate::judge::{CASES, L0, L1, L2, L3, compare};

const TAGS: [&str; 3] = ["v1", "v2", "eu"];

/// Like [`register_as`], for a service with `tags`, the name `a` and the namespace `p`.
fn register_tagged(slot: Slot, id: &str, tags: Vec<String>) -> Step {
    register(
        slot,
        Service {
            tags,
            ..service(slot, id, "a", "p")
        },
    )
}

fn name() -> BoxedStrategy<String> {
    one_of(&NAMES)
}

fn namespace() -> BoxedStrategy<String> {
    one_of(&NAMESPACES)
}

fn tags() -> impl Strategy<Value = Vec<String>> {
    subsequence(TAGS.map(String::from).to_vec(), 0..=TAGS.len())
}

/// Generates the registration of one of three IDs of a name.
fn registrations() -> BoxedStrategy<Step> {
    let steps = (name(), namespace(), 0..3_u8, tags()).prop_map(|(name, namespace, number, tags)| {
        let id = format!("{name}-{number}");
        register(
            number,
            Service {
                id,
                number,
                name,
                namespace,
                tags,
            },
        )
    });
    steps.boxed()
}

/// Generates the step `discovery`, for any name and namespace.
fn discoveries(discovery: Discovery) -> BoxedStrategy<Step> {
    (name(), namespace())
        .prop_map(move |(name, namespace)| discovery(name, namespace))
        .boxed()
}

/// Numbers the registrations among `steps`, so that each has its own ID, address and lease slot.
fn make_services_distinct(mut steps: Vec<Step>) -> Vec<Step> {
    let mut number = 0;
    for step in &mut steps {
        if let Step::register { slot, service } = step {
            *slot = number;
            service.number = number;
            service.id = format!("{}-{number}", service.name);
            number += 1;
        }
    }
    steps
}

/// R11: `discover` returns the services with that name and namespace until they are deregistered.
pub fn services_are_found_in_their_namespace(property: &mut PropertyRunner<Script>) -> Verdict {
    let id = (name(), 0..6_u8).prop_map(|(name, number)| format!("{name}-{number}"));
    let steps = prop_oneof![
        3 => registrations(),
        2 => (id, namespace()).prop_map(|(id, namespace)| deregister(id, namespace)),
        3 => discoveries(discover),
    ];
    let scripts = script(steps, 20).prop_map(make_services_distinct);
    compare(property, scripts, similar_services(discover))
}

/// R11: `discover` returns the latest registration of each ID, with all its fields.
pub fn discover_returns_the_latest_registration(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![2 => registrations(), 1 => discoveries(instances)];

    let former_tags_or_name_stay = vec![
        register_tagged(L1, "i", related_names("v1")),
        instances("a".into(), "p".into()),
        register_as(L2, "i", "a", "p"),
        instances("a".into(), "p".into()),
        register_as(L0, "i", "b", "p"),
        instances("a".into(), "p".into()),
        instances("b".into(), "p".into()),
        deregister("i".into(), "p".into()),
        instances("b".into(), "p".into()),
        register_as(L3, "i", "b", "p"),
        instances("b".into(), "p".into()),
    ];
    compare(property, script(steps, 12), vec![former_tags_or_name_stay])
}

/// R11: the tag filter keeps exactly the services that have all the requested tags.
pub fn discover_requires_all_requested_tags(property: &mut PropertyRunner<Script>) -> Verdict {
    let filter =
        (name(), namespace(), tags()).prop_map(|(name, namespace, tags)| discover_tagged(name, namespace, tags));
    let scripts = script(prop_oneof![2 => registrations(), 1 => filter], 16).prop_map(make_services_distinct);
    compare(property, scripts, vec![tags_are_compared_inexactly()])
}

/// Returns a script that registers a service for each of several similar lists of tags, and then
/// filters by each list.
fn tags_are_compared_inexactly() -> Vec<Step> {
    /// More tags than a mask of 64 bits holds.
    const MANY_TAGS: usize = 70;
    let many: Vec<String> = (0..MANY_TAGS).map(|number| format!("t{number}")).collect();

    let mut lists: Vec<Vec<String>> = related_names("v1").into_iter().map(|tag| vec![tag]).collect();
    lists.push(vec!["v1".into(), "v1".into()]);
    lists.push(vec!["v10".into(), "v1".into()]);
    lists.push(vec!["v1,v10".into()]);
    lists.push(related_names("v1"));
    lists.push(many[..MANY_TAGS - 1].to_vec());
    lists.push(many);

    let mut steps = Vec::new();
    for (slot, tags) in (0..).zip(&lists) {
        steps.push(register_tagged(slot, &format!("{slot}"), tags.clone()));
    }
    for tags in lists {
        steps.push(discover_tagged("a".into(), "p".into(), tags));
    }
    steps
}

/// R11: the status filter keeps exactly the services that have that status.
pub fn discover_filters_by_health_status(property: &mut PropertyRunner<Script>) -> Verdict {
    let status = select(vec![
        Status::Passing,
        Status::Warning,
        Status::Critical,
        Status::Unknown,
    ]);
    let filter = (name(), namespace(), tags(), status)
        .prop_map(|(name, namespace, tags, status)| discover_status(name, namespace, tags, status));
    let steps = prop_oneof![3 => registrations(), 3 => filter, 1 => discoveries(discover)];
    let scripts = script(steps, 16).prop_map(make_services_distinct);

    property.cases(CASES).forall(scripts, |case| {
        finds_some_service(case)?;
        filters_by_status(case)
    })
}

/// The property that `discover` finds something whenever the reference does. Without it, a registry
/// that finds no service would pass every test of a filter.
fn finds_some_service(case: &Case<'_, Script>) -> Result<(), Violation> {
    let nothing = Response::discover(Vec::new());
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let misses_every_service = *actual == nothing && *expected != nothing;
        ensure!(
            !misses_every_service,
            Violation::new(at, "the registered services", "none")
        );
    }
    Ok(())
}

/// The property that the filter for a status finds exactly the services that report that status.
pub fn filters_by_status(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::discover_status(StatusFilter { found, having_status }) = response
            && found != having_status
        {
            let expected = format!("{having_status:?}, which have that status");
            let violation = Violation::new(at, expected, format!("{found:?}"));
            return Err(violation.rule("The status filter keeps exactly the services that have that status."));
        }
    }
    Ok(())
}

/// R11: a service is gone when the lease of its registration ends, and no other is.
pub fn a_service_ends_with_its_lease(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![3 => registrations(), 2 => (0..6_u8).prop_map(revoke), 3 => discoveries(discover)];
    let scripts = script(steps, 20).prop_map(make_services_distinct);

    let lease_ends_another_service_with_the_id = vec![
        register_as(L0, "i", "a", "p"),
        register_as(L1, "i", "a", "p"),
        register_as(L2, "i", "a", "q"),
        revoke_replaced(L0, L1),
        discover("a".into(), "p".into()),
        revoke(L1),
        discover("a".into(), "p".into()),
        discover("a".into(), "q".into()),
        deregister("i".into(), "p".into()),
    ];

    let verdict = compare(property, scripts, vec![lease_ends_another_service_with_the_id]);
    verdict.and_then(|| property.every(shrink::never([expired_service_stays()]), safe(RULE)))
}
