//! Sample containers, and the check of `run_args`.

use std::collections::BTreeMap;

use ex28_protocol::{Container, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::collection::{btree_map, btree_set};
use proptest::prelude::*;

use crate::judge::{Property, one_of};

/// The pattern of generated network names.
pub const NETWORK_PATTERN: &str = "[a-z]{1,6}";

/// Returns a container with an image, and with these ports and variables.
pub fn container(ports: &[u16], variables: &[(&str, &str)]) -> Container {
    let mut owned_variables = BTreeMap::new();
    for &(name, value) in variables {
        owned_variables.insert(name.to_owned(), value.to_owned());
    }
    Container {
        image: "image:1".to_owned(),
        ports: ports.to_vec(),
        variables: owned_variables,
    }
}

/// Generates a container without defects and without an ID.
pub fn valid_container() -> impl Strategy<Value = Container> {
    let image = one_of(&["postgres:15", "redis:7", "raft-node", "host:5000/a/b:V1"]);
    let ports = btree_set(1..9999_u16, 0..4);
    let variables = btree_map(one_of(&["A", "POSTGRES_PASSWORD", "MODE"]), "[a-z=]{0,4}", 0..3);

    (image, ports, variables).prop_map(|(image, ports, variables)| Container {
        image,
        ports: ports.into_iter().collect(),
        variables,
    })
}

/// Checks `is_correct` on steps that are independent of each other. Long steps run last and are not
/// shrunk, which would take minutes.
pub fn check_steps(property: &mut PropertyRunner<Script>, steps: Vec<Step>, is_correct: Property) -> Verdict {
    const LONG_STEP_BYTES: usize = 1000;
    const STEPS_PER_SCRIPT: usize = 8;

    let is_short = |step: &Step| step.to_string().len() < LONG_STEP_BYTES;
    let (short_steps, long_steps): (Vec<Step>, Vec<Step>) = steps.into_iter().partition(is_short);
    let short_scripts = short_steps.chunks(STEPS_PER_SCRIPT).map(<[Step]>::to_vec);
    let long_scripts = shrink::never(long_steps.chunks(1));

    property
        .every(short_scripts, is_correct)
        .and_then(|| property.every(long_scripts, is_correct))
}

/// R9, R11: `run_args` returns `run`, `--rm`, the options for the network, variables and ports, and
/// the image, one word per element.
pub fn run_args_lists_network_variables_ports_and_image(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts =
        (valid_container(), NETWORK_PATTERN).prop_map(|(container, network)| vec![run_args(container, network)]);

    let mut fixed = Vec::new();
    for container in unusual_containers() {
        fixed.push(run_args(container, "net".into()));
    }
    // Docker's own networks need the option too.
    for network in ["host", "bridge", "default", "none", "My_net-1.a"] {
        fixed.push(run_args(container(&[80], &[]), network.into()));
    }

    property
        .cases(32)
        .forall(scripts, has_the_arguments)
        .and_then(|| check_steps(property, fixed, has_the_arguments))
}

/// Returns containers whose options an implementation may quote, split, merge or truncate.
fn unusual_containers() -> Vec<Container> {
    const MANY_OPTIONS: u16 = 65;

    let mut containers = Vec::new();
    for value in ["", " a b ", "a=b,c;d", "\"$A\" 'é'\\\n", "80", "-e"] {
        containers.push(container(&[80], &[("A", value), ("a.b", value), ("a", "1")]));
    }

    let long_value = "x".repeat(300);
    containers.push(container(&[65_535, 1, 32_768, 8080, 80], &[("A", &long_value)]));

    let mut crowded = container(&[], &[]);
    for number in 1..=MANY_OPTIONS {
        crowded.ports.push(number);
        crowded.variables.insert(format!("V{number}"), "1".to_owned());
    }
    containers.push(crowded);
    containers
}

/// Requires that `run_args` returns the reference's arguments, with the options in any order.
fn has_the_arguments(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let (Response::run_args(actual), Response::run_args(expected)) = (response, &case.expected()[at]) {
            compare_arguments(at, actual, expected)?;
        }
    }
    Ok(())
}

/// Compares two lists of the form `run --rm OPTION VALUE ... IMAGE`, whatever the order of options.
fn compare_arguments(at: usize, actual: &[String], expected: &[String]) -> Result<(), Violation> {
    let [_, _, expected_options @ .., image] = expected else {
        unreachable!("the reference returns `run`, `--rm` and an image");
    };
    let actual_options = match actual {
        [run, remove, options @ .., last] if run == "run" && remove == "--rm" && last == image => options,
        _ => {
            return Err(Violation::new(
                at,
                format!("[\"run\", \"--rm\", .., {image:?}]"),
                format!("{actual:?}"),
            ));
        }
    };

    // An option and its value are two elements.
    let mut unmatched: Vec<&[String]> = actual_options.chunks(2).collect();
    for option in expected_options.chunks(2) {
        let Some(position) = unmatched.iter().position(|candidate| *candidate == option) else {
            return Err(Violation::new(
                at,
                format!("{option:?} among the options"),
                format!("{actual:?}"),
            ));
        };
        unmatched.remove(position);
    }

    match unmatched.iter().min() {
        Some(extra) => Err(Violation::new(
            at,
            "each option once, and no others",
            format!("an extra {extra:?}"),
        )),
        None => Ok(()),
    }
}
