//! Names, steps and fixed scripts that the checks of discovery share.

use ex09_protocol::{Service, Slot, Step, steps::*};

/// Names that share a prefix.
pub const NAMES: [&str; 2] = ["api", "api2"];

/// Namespaces that share a prefix.
pub const NAMESPACES: [&str; 2] = ["prod", "prod2"];

/// Returns a service without tags. `number` determines its address.
pub fn service(number: u8, id: &str, name: &str, namespace: &str) -> Service {
    Service {
        id: id.to_owned(),
        number,
        name: name.to_owned(),
        namespace: namespace.to_owned(),
        tags: Vec::new(),
        fields: None,
    }
}

/// Returns the step that registers a service. Its lease goes to `slot`, which also determines its
/// address.
pub fn register_as(slot: Slot, id: &str, name: &str, namespace: &str) -> Step {
    register(slot, service(slot, id, name, namespace))
}

/// Returns a script that registers and removes services whose IDs are prefixes of each other.
pub fn similar_services() -> Vec<Step> {
    const IDS: [&str; 3] = ["i", "i1", "i10"];

    let mut steps = Vec::new();
    for (slot, id) in (0..).zip(IDS) {
        steps.push(register_as(slot, id, "a", "p"));
    }
    for id in IDS {
        steps.push(deregister(id.into(), "p".into()));
        steps.push(instances("a".into(), "p".into()));
    }
    steps
}
