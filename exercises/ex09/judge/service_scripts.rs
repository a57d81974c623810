//! Names, steps and fixed scripts that the checks of discovery share.

use ex09_protocol::{Service, Slot, Step, steps::*};

use crate::judge::{L0, PAST_I8};

/// Names that share a prefix.
pub const NAMES: [&str; 2] = ["api", "api2"];

/// Namespaces that share a prefix.
pub const NAMESPACES: [&str; 2] = ["prod", "prod2"];

/// Makes the step that discovers a name in a namespace.
pub type Discovery = fn(String, String) -> Step;

/// Returns a service without tags. `number` determines its address.
pub fn service(number: u8, id: &str, name: &str, namespace: &str) -> Service {
    Service {
        id: id.to_owned(),
        number,
        name: name.to_owned(),
        namespace: namespace.to_owned(),
        tags: Vec::new(),
    }
}

/// Returns the step that registers a service. Its lease goes to `slot`, which also determines its
/// address.
pub fn register_as(slot: Slot, id: &str, name: &str, namespace: &str) -> Step {
    register(slot, service(slot, id, name, namespace))
}

/// Returns a script that registers `count` services of the name `a` in the namespace `p`, all at
/// one address, and then takes the step `discovery`.
pub fn many_services(count: u16, discovery: Step) -> Vec<Step> {
    let mut steps = Vec::new();
    for id in 0..count {
        steps.push(register_as(L0, &id.to_string(), "a", "p"));
    }
    steps.push(discovery);
    steps
}

/// Registers each `[id, name, namespace]`. Then discovers each in turn, and deregisters it twice.
fn register_and_remove(services: &[[&str; 3]], discovery: Discovery) -> Vec<Step> {
    let mut steps = Vec::new();
    for (slot, [id, name, namespace]) in (0..).zip(services) {
        steps.push(register_as(slot, id, name, namespace));
    }

    for &[id, name, namespace] in services {
        let removal = deregister(id.to_owned(), namespace.to_owned());
        steps.extend([
            discovery(name.to_owned(), namespace.to_owned()),
            removal.clone(),
            removal,
        ]);
    }
    steps
}

/// Returns scripts with services that a joined or normalised key would confuse.
pub fn similar_services(discovery: Discovery) -> Vec<Vec<Step>> {
    let case_or_empty_namespace_is_normalised = [
        ["i", "api", ""],
        ["i", "api", "default"],
        ["i", "api", "Default"],
        ["I", "API", "Default"],
    ];
    let strings_match_by_prefix = [
        ["i", "a", "p"],
        ["i1", "a", "p"],
        ["i10", "a", "p"],
        ["i", "a", "p2"],
        ["j", "a/b", "p"],
    ];
    let joined_strings_collide = [
        ["bc", "bc", "a"],
        ["c", "c", "ab"],
        ["b/c", "b/c", "a"],
        ["c", "c", "a/b"],
        ["b:c", "b:c", "a"],
        ["c", "c", "a:b"],
        ["b-c", "b-c", "a"],
        ["c", "c", "a-b"],
    ];
    let services_at_one_address_are_merged = many_services(PAST_I8.into(), discovery("a".into(), "p".into()));

    vec![
        register_and_remove(&case_or_empty_namespace_is_normalised, discovery),
        register_and_remove(&strings_match_by_prefix, discovery),
        register_and_remove(&joined_strings_collide, discovery),
        services_at_one_address_are_merged,
    ]
}
