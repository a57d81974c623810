//! The owners in a `ShardManager`: each shard has one of the given nodes as its owner,
//! however unbalanced the loads are.

use ex15_protocol::{Node, Script, Step, nodes_text};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::shards::changes::{Change, Rebalance, assignments, changes, rebalances};
use crate::judge::shards::histories;

/// The property that only the given nodes own shards after `assign`.
pub fn assigns_to_given_nodes(case: &Case<'_, Script>) -> Result<(), Violation> {
    assignments(case).iter().try_for_each(require_given_owners)
}

/// The property that only the given nodes own shards after `rebalance`, and that the moves lead to
/// the new owners.
pub fn moves_to_given_nodes(case: &Case<'_, Script>) -> Result<(), Violation> {
    for change in changes(case) {
        if change.is_rebalance() {
            require_given_owners(&change)?;
        }
    }
    for rebalance in rebalances(case) {
        require_moves_to_the_new_owners(&rebalance)?;
    }
    Ok(())
}

/// Requires that after `change` each shard belongs to one of the nodes given to that call.
fn require_given_owners(change: &Change<'_>) -> Result<(), Violation> {
    for (shard, owner) in change.after.iter().enumerate() {
        let is_given = owner.is_some_and(|owner| change.nodes.contains(&owner.0));
        if !is_given {
            let expected = format!("each shard has an owner among {}", nodes_text(change.nodes));
            let actual = format!("shard {shard} has the owner {owner:?}");
            return Err(Violation::new(change.at + 1, expected, actual));
        }
    }
    Ok(())
}

/// Requires that the returned moves take each shard from its old owner to its new owner. A shard
/// may be moved several times on the way.
fn require_moves_to_the_new_owners(rebalance: &Rebalance<'_>) -> Result<(), Violation> {
    for (shard, owners) in rebalance.before.iter().zip(rebalance.after).enumerate() {
        let (&Some(Node(old_owner)), &Some(Node(new_owner))) = owners else {
            continue;
        };
        // The moves are sorted by shard.
        let moves_before = |shard| rebalance.moves.partition_point(|moved| (moved.shard as usize) < shard);
        let moves_of_shard = &rebalance.moves[moves_before(shard)..moves_before(shard + 1)];

        let mut holder = old_owner;
        let mut were_all_made = true;
        for moved in moves_of_shard {
            were_all_made &= moved.from == holder;
            holder = moved.to;
        }

        if holder != new_owner || !were_all_made {
            let expected = format!("moves that take shard {shard} from n{old_owner} to n{new_owner}");
            let violation = Violation::new(rebalance.at, expected, format!("{moves_of_shard:?}"));
            return Err(violation.rule("R9: `rebalance` returns the moves that take each shard to its new owner."));
        }
    }
    Ok(())
}

/// Generates histories with several nodes, and with more shards than nodes.
fn ordinary_histories() -> impl Strategy<Value = Vec<Step>> {
    histories(8..40, 2..8)
}

/// R9: after `assign`, each shard belongs to one of the given nodes.
pub fn each_shard_has_one_of_the_given_owners(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(48).forall(ordinary_histories(), assigns_to_given_nodes)
}

/// R9: `rebalance` moves each shard to one of the given nodes, and returns the moves.
pub fn rebalance_moves_shards_to_the_given_nodes(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(64).forall(ordinary_histories(), moves_to_given_nodes)
}

/// R9: `assign` and `rebalance` also work with a single node, and with fewer shards than nodes.
pub fn few_shards_or_nodes_are_accepted(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = prop_oneof![histories(1..8, 1..8), histories(1..40, 1..3)];

    property.cases(48).forall(scripts, |case| {
        assigns_to_given_nodes(case)?;
        moves_to_given_nodes(case)
    })
}
