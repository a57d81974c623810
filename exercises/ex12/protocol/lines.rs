//! Renders steps as the lines of code that a report shows.

use std::collections::BTreeSet;

use crate::{AcceptorSet, Named, Number, PROPOSERS, RoleIndex, Step, ValueId, cluster_size, is_in, proposal_under};

pub fn proposer_name(proposer: RoleIndex) -> String {
    format!("p{}", proposer % PROPOSERS)
}

/// Lists the acceptors of `set`, as in "a0, a2".
fn acceptor_names(set: AcceptorSet) -> String {
    let mut names = Vec::new();
    for acceptor in 0..AcceptorSet::BITS as RoleIndex {
        if is_in(acceptor, set) {
            names.push(format!("a{acceptor}"));
        }
    }

    if names.is_empty() {
        "nobody".to_owned()
    } else {
        names.join(", ")
    }
}

pub fn cluster(acceptors: usize) -> String {
    let total = cluster_size(acceptors);
    format!("// {total} acceptors (a0, ..), 3 proposers (p0, ..) and 2 learners")
}

pub fn campaign(proposer: RoleIndex, reach: AcceptorSet, back: AcceptorSet) -> String {
    let name = proposer_name(proposer);
    let asked = acceptor_names(reach);
    let heard = acceptor_names(reach & back);
    format!("{name}.prepare(); // reaches {asked}, hears {heard}")
}

pub fn offer(proposer: RoleIndex, reach: AcceptorSet) -> String {
    let name = proposer_name(proposer);
    let reached = acceptor_names(reach);
    format!("{name}.accept(..); // reaches {reached}")
}

pub fn stabilize(proposer: RoleIndex, reach: AcceptorSet) -> String {
    let name = proposer_name(proposer);
    let reached = acceptor_names(reach);
    format!("// {name}, alone with {reached}, tries prepare() and accept() up to twice")
}

/// Renders a value as a Rust expression.
pub fn value(value_id: ValueId) -> String {
    format!("{:?}", Named(value_id))
}

/// Names the number that a proposer used `age` proposals before its current proposal.
pub fn own_number(age: usize) -> String {
    match age {
        0 => "current".to_owned(),
        1 => "previous".to_owned(),
        _ => format!("earlier_by_{age}"),
    }
}

/// Renders a promise for the proposal of this `age` as a Rust expression.
pub fn promise(age: usize, accepted: Option<Number>) -> String {
    let promised = own_number(age);
    let accepted = match accepted {
        Some(number) => format!("Some(({number:?}, {}))", value(proposal_under(number).value_id)),
        None => "None".to_owned(),
    };
    format!("Promise {{ proposal: {promised}, accepted: {accepted} }}")
}

/// Returns the lines that explain the names in `script`, and that create its single roles.
pub fn setup(script: &[Step]) -> Vec<String> {
    let mut lines = Vec::new();

    let is_engine = matches!(script.first(), Some(Step::instance { .. } | Step::new_log { .. }));
    let has_rival = script.iter().any(|step| matches!(step, Step::rival { .. }));
    if !is_engine || has_rival {
        lines.push("let number = |round, proposer_id| ProposalNumber { round, proposer_id };".to_owned());
    }

    if script.iter().any(|step| {
        matches!(
            step,
            Step::promise { .. } | Step::foreign_promise { .. } | Step::nack { .. }
        )
    }) {
        lines.push("// `current` is the number of the latest prepare()".to_owned());
    }

    lines.extend(created_roles(script));
    lines
}

/// Returns the declarations of the single roles that `script` uses, each once.
fn created_roles(script: &[Step]) -> Vec<String> {
    let mut declarations = BTreeSet::new();
    for step in script {
        let declaration = match step {
            Step::receive_prepare { id, .. } | Step::receive_accept { id, .. } | Step::receive_value { id, .. } => {
                format!("let mut acceptor{id} = Acceptor::new({id});")
            }
            Step::prepare { id } | Step::quorum { id, .. } | Step::accept { id, .. } => {
                format!("let mut proposer{id} = Proposer::new({id});")
            }
            Step::learn { .. } | Step::learned { .. } => "let mut learner = Learner::new(0);".to_owned(),
            _ => continue,
        };
        declarations.insert(declaration);
    }
    Vec::from_iter(declarations)
}
