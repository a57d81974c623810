//! The critical check of `ShardManager`: each shard has one of the given nodes as its owner,
//! however unbalanced the loads are.
//!
//! A panic without shards, without nodes, or at a shard that does not exist does no harm, so no
//! script of this check fails on such a panic.

use ex15_protocol::{Response, Script, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::check_fixed;
use crate::judge::shards::changes::{Change, Rebalance, changes, creates_its_shards, rebalances};
use crate::judge::shards::scripts::{extreme_assignments, extreme_rebalances, some_nodes};

/// The property that only the given nodes own shards, and that the moves lead to the new owners.
fn has_given_owners(case: &Case<'_, Script>) -> Result<(), Violation> {
    for change in changes(case) {
        require_given_owners(&change)?;
    }
    for rebalance in rebalances(case) {
        require_moves_to_the_new_owners(&rebalance)?;
    }

    for (at, _, response) in case.steps() {
        if let Response::owners_without_nodes(owners) = response
            && !owners.is_empty()
            && creates_its_shards(case)
        {
            let violation = Violation::new(at, "no owners, because no node is given", format!("{owners:?}"));
            return Err(violation.rule("R7: after `assign` with an empty list, no shard has an owner."));
        }
    }
    Ok(())
}

/// Requires that after `change` each shard belongs to one of the nodes given to that call.
fn require_given_owners(change: &Change<'_>) -> Result<(), Violation> {
    let rule = match change.moves {
        None => "R7: `assign` gives each shard to a given node.",
        Some(_) => "R8: `rebalance` leaves each shard with a given node.",
    };

    for (shard, owner) in change.after.iter().enumerate() {
        let is_given = owner.is_some_and(|owner| change.nodes.contains(&owner));
        if !is_given {
            let expected = format!("the owners of all shards are among the nodes {:?}", change.nodes);
            let actual = format!("shard {shard} has the owner {owner:?}");
            return Err(Violation::new(change.at + 1, expected, actual).rule(rule));
        }
    }
    Ok(())
}

/// Requires that the returned moves take each shard from its old owner to its new owner. A shard
/// may be moved several times on the way.
fn require_moves_to_the_new_owners(rebalance: &Rebalance<'_>) -> Result<(), Violation> {
    for (shard, owners) in rebalance.before.iter().zip(rebalance.after).enumerate() {
        let (&Some(old_owner), &Some(new_owner)) = owners else {
            continue;
        };
        let moves_of_shard = Vec::from_iter(rebalance.moves.iter().filter(|moved| moved.shard as usize == shard));

        let mut holder = old_owner;
        for moved in &moves_of_shard {
            if moved.from == holder {
                holder = moved.to;
            }
        }

        if holder != new_owner {
            let expected =
                format!("moves that take shard {shard} from its old owner {old_owner} to its owner {new_owner}");
            let violation = Violation::new(rebalance.at, expected, format!("{moves_of_shard:?}"));
            return Err(violation.rule("R8: `rebalance` returns the shards that changed owner."));
        }
    }
    Ok(())
}

/// R7, R8: each shard belongs to one of the given nodes, and the moves that `rebalance` returns
/// bring it there.
pub fn each_shard_has_one_of_the_given_owners(property: &mut PropertyRunner<Script>) -> Verdict {
    let change = prop_oneof![
        3 => some_nodes().prop_map(rebalance),
        1 => some_nodes().prop_map(assign),
    ];
    let generated = (1..40_u16, vec(change, 1..6)).prop_map(|(shard_count, changes)| {
        let mut script = vec![shards(shard_count)];
        for change in changes {
            script.extend([change, existing_owners()]);
        }
        script.push(owners_without_nodes());
        script
    });
    let fixed = [
        extreme_assignments(existing_owners),
        extreme_rebalances(existing_owners),
    ]
    .concat();

    property
        .cases(96)
        .forall(generated, has_given_owners)
        .and_then(|| check_fixed(property, &fixed, has_given_owners))
}
