//! Checks of service registration and discovery.

use ex09_protocol::{Response, Script, Service, Status, StatusFilter, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::prelude::*;
use proptest::sample::{select, subsequence};

use crate::judge::generators::{one_of, script};
use crate::judge::service_scripts::{NAMES, NAMESPACES};
use crate::judge::{CASES, compare};

const TAGS: [&str; 3] = ["v1", "v10", "eu"];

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
                fields: None,
            },
        )
    });
    steps.boxed()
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

/// R11: `discover` returns each service with its address, tags, metadata and weight.
pub fn discover_returns_the_registered_fields(property: &mut PropertyRunner<Script>) -> Verdict {
    let discovery = (name(), namespace()).prop_map(|(name, namespace)| instances(name, namespace));
    let steps = prop_oneof![2 => registrations(), 1 => discovery];

    compare(property, script(steps, 12).prop_map(make_services_distinct), Vec::new())
}

/// R11: `discover_with_filters` keeps exactly the services that have the requested tag.
pub fn discover_filters_by_tag(property: &mut PropertyRunner<Script>) -> Verdict {
    let filter = (name(), namespace(), one_of(&TAGS))
        .prop_map(|(name, namespace, tag)| discover_tagged(name, namespace, vec![tag]));
    let scripts = script(prop_oneof![2 => registrations(), 1 => filter], 16).prop_map(make_services_distinct);
    compare(property, scripts, Vec::new())
}

/// R11: `discover_with_filters` keeps exactly the services that have the requested status.
pub fn discover_filters_by_health_status(property: &mut PropertyRunner<Script>) -> Verdict {
    let status = select(vec![
        Status::Passing,
        Status::Warning,
        Status::Critical,
        Status::Unknown,
    ]);
    let filter = (name(), namespace(), tags(), status)
        .prop_map(|(name, namespace, tags, status)| discover_status(name, namespace, tags, status));
    let unfiltered = (name(), namespace()).prop_map(|(name, namespace)| discover_tagged(name, namespace, Vec::new()));
    let steps = prop_oneof![3 => registrations(), 3 => filter, 1 => unfiltered];
    let scripts = script(steps, 16).prop_map(make_services_distinct);

    property.cases(CASES).forall(scripts, |case| {
        finds_some_service(case)?;
        filters_by_status(case)
    })
}

/// The property that discovery finds something whenever the reference does. Without it, a registry
/// that finds no service would pass every test of a filter.
fn finds_some_service(case: &Case<'_, Script>) -> Result<(), Violation> {
    let nothing = Response::discover_tagged(Vec::new());
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let misses_every_service = *actual == nothing && *expected != nothing;
        ensure!(
            !misses_every_service,
            Violation::new(at, "the registered services", "[]")
                .rule("R11: without a filter, `discover_with_filters` finds the registered services.")
        );
    }
    Ok(())
}

/// The property that the filter for a status finds exactly the services that report that status.
fn filters_by_status(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::discover_status(StatusFilter { found, having_status }) = response
            && found != having_status
        {
            return Err(Violation::new(at, format!("{having_status:?}"), format!("{found:?}")));
        }
    }
    Ok(())
}
