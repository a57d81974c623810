//! The owners of shards after `assign`. The submission chooses which node gets which shard.

pub mod changes;
pub mod scripts;

use changes::{Change, Owners, changes, descending_loads};
use ex15_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};
use scripts::{extreme_assignments, some_nodes};

use crate::judge::{check_fixed, progress};

/// Describes the first reason why the shards are not balanced over `nodes`, if there is a reason.
/// The last entry of `owners` is for a shard that does not exist.
pub fn describe_imbalance(owners: &Owners, nodes: &[u64]) -> Option<String> {
    let (owner_of_missing_shard, owners) = owners.split_last()?;
    if owner_of_missing_shard.is_some() {
        return Some(format!(
            "there are {0} shards, and shard {0} has an owner",
            owners.len()
        ));
    }

    for (shard, owner) in owners.iter().enumerate() {
        let Some(owner) = owner else {
            return Some(format!("shard {shard} has no owner"));
        };
        if !nodes.contains(owner) {
            return Some(format!("node {owner} holds shards, and is not one of the nodes"));
        }
    }

    let loads = descending_loads(owners, nodes);
    let heaviest = *loads.first()?;
    let lightest = *loads.last()?;
    if heaviest > lightest + 1 {
        return Some(format!("a node holds {heaviest} shards, and another {lightest}"));
    }
    None
}

/// Requires that the shards are balanced after `change`.
pub fn require_balance(change: &Change<'_>) -> Result<(), Violation> {
    let Some(imbalance) = describe_imbalance(change.after, change.nodes) else {
        return Ok(());
    };
    let expected = format!("all shards spread evenly over the nodes {:?}", change.nodes);
    Err(Violation::new(change.at + 1, expected, imbalance))
}

/// The property that the shards are balanced after each `assign`.
fn assign_balances(case: &Case<'_, Script>) -> Result<(), Violation> {
    for change in changes(case) {
        let is_assign = change.moves.is_none();
        if is_assign {
            require_balance(&change)?;
        }
    }
    Ok(())
}

/// R7: each shard is held by one of the nodes, and loads differ by one at most.
pub fn assigned_shards_are_balanced(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = (0..60_u16, vec(some_nodes(), 1..3)).prop_map(|(shard_count, node_lists)| {
        let mut script = vec![shards(shard_count)];
        for nodes in node_lists {
            script.extend([assign(nodes), owners()]);
        }
        script
    });

    property
        .cases(64)
        .forall(generated, assign_balances)
        .and_then(|| check_fixed(property, &extreme_assignments(owners), assign_balances))
}

/// The property that no shard has an owner while the `ShardManager` has no nodes.
fn has_no_owners_without_nodes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut has_no_nodes = false;
    for (at, step, response) in case.steps() {
        match step {
            Step::shards { .. } => has_no_nodes = true,
            Step::assign { ids } => has_no_nodes = ids.is_empty(),
            _ => {}
        }

        if let Response::owners(owners) = response
            && has_no_nodes
            && owners.iter().any(Option::is_some)
        {
            return Err(Violation::new(at, "None for every shard", format!("{owners:?}")));
        }
    }
    Ok(())
}

/// R7: no shard has an owner before `assign`, or after `assign` with no nodes.
pub fn unassigned_shards_have_no_owner(property: &mut PropertyRunner<Script>) -> Verdict {
    let generated = (1..20_u16, some_nodes()).prop_map(|(shard_count, nodes)| {
        vec![
            shards(shard_count),
            owners(),
            assign(nodes),
            assign(Vec::new()),
            owners(),
        ]
    });

    let verdict = property.cases(24).forall(generated, has_no_owners_without_nodes);
    property.require_progress(verdict, progress::shards_get_owners())
}
