//! Keeps unwritten side features out of the critical checks.

use std::mem::discriminant;

use ex10_protocol::{Script, Step};
use judge::PropertyRunner;

/// Tries each of the `optional` calls after `setup`. Returns a function that removes from a script
/// the kinds of call that did not return.
pub fn probe(
    property: &mut PropertyRunner<Script>,
    setup: &[Step],
    optional: Vec<Step>,
) -> impl Fn(Vec<Step>) -> Vec<Step> + Clone + use<> {
    let mut unwritten = Vec::new();
    for call in optional {
        let kind = discriminant(&call);
        if !property.returns(&[setup, &[call]].concat()) {
            unwritten.push(kind);
        }
    }

    move |mut script| {
        script.retain(|step| !unwritten.contains(&discriminant(step)));
        script
    }
}
