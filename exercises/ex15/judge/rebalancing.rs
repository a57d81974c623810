//! The loads and the moves of `rebalance`.

use ex15_protocol::{Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*};

use crate::judge::shards::changes::{Owners, changes, descending_loads, rebalances};
use crate::judge::shards::scripts::{CHANGING_NODES, extreme_rebalances, rebalances_over, some_nodes};
use crate::judge::shards::{describe_imbalance, require_balance};
use crate::judge::{check_fixed, progress};

/// Generates an assignment, followed by rebalances over changing sets of nodes.
fn successive_rebalances() -> impl Strategy<Value = Vec<Step>> {
    (1..50_u16, some_nodes(), vec(some_nodes(), 1..4)).prop_map(|(shard_count, first_nodes, later_node_lists)| {
        let mut script = vec![shards(shard_count), assign(first_nodes), owners()];
        for nodes in later_node_lists {
            script.extend([rebalance(nodes), owners()]);
        }
        script
    })
}

fn fixed_scripts() -> Vec<Vec<Step>> {
    let divides_by_zero_shards = rebalances_over(0, &CHANGING_NODES, owners);

    let mut scripts = vec![divides_by_zero_shards];
    scripts.extend(extreme_rebalances(owners));
    scripts
}

/// The property that the shards are balanced after each `rebalance`.
fn rebalance_balances(case: &Case<'_, Script>) -> Result<(), Violation> {
    for change in changes(case) {
        let is_rebalance = change.moves.is_some();
        if is_rebalance {
            require_balance(&change)?;
        }
    }
    Ok(())
}

/// R8: after a rebalance each shard is held by one of the nodes, and loads differ by one at most.
pub fn rebalance_evens_out_the_loads(property: &mut PropertyRunner<Script>) -> Verdict {
    property
        .cases(64)
        .forall(successive_rebalances(), rebalance_balances)
        .and_then(|| check_fixed(property, &fixed_scripts(), rebalance_balances))
}

/// Returns the fewest moves that balance the shards over `nodes`, which must not be empty. The last
/// entry of `owners` is for a shard that does not exist.
fn fewest_moves(owners: &Owners, nodes: &[u64]) -> usize {
    let shard_count = owners.len() - 1;
    let even_share = shard_count / nodes.len();
    let remainder = shard_count % nodes.len();

    // The most shards stay in place if the most loaded nodes each get one shard of the remainder.
    let mut staying = 0;
    for (rank, load) in descending_loads(owners, nodes).into_iter().enumerate() {
        let quota = if rank < remainder { even_share + 1 } else { even_share };
        staying += load.min(quota);
    }

    let owned = owners.iter().flatten().count();
    owned - staying
}

/// The property that no more shards leave their owner than the balance requires.
fn moves_the_fewest(case: &Case<'_, Script>) -> Result<(), Violation> {
    for rebalance in rebalances(case) {
        let mut moved = 0;
        for (old_owner, new_owner) in rebalance.before.iter().zip(rebalance.after) {
            if old_owner.is_some() && old_owner != new_owner {
                moved += 1;
            }
        }

        let fewest = fewest_moves(rebalance.before, rebalance.nodes);
        let expected = format!("{fewest} shards change owner");
        ensure!(
            moved <= fewest,
            Violation::new(rebalance.at, expected, format!("{moved} do"))
        );
    }
    Ok(())
}

/// R8: a rebalance moves no more shards than it must.
pub fn rebalance_moves_the_fewest_shards(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.cases(128).forall(successive_rebalances(), moves_the_fewest);
    property
        .require_progress(verdict, progress::shards_move())
        .and_then(|| check_fixed(property, &fixed_scripts(), moves_the_fewest))
}

/// The property that `rebalance` returns exactly the moves that have happened.
fn returns_the_actual_moves(case: &Case<'_, Script>) -> Result<(), Violation> {
    for rebalance in rebalances(case) {
        let actual_moves = rebalance.actual_moves();
        if rebalance.moves != actual_moves {
            let returned = format!("{:?}", rebalance.moves);
            return Err(Violation::new(rebalance.at, format!("{actual_moves:?}"), returned));
        }
    }
    Ok(())
}

/// R8: `rebalance` returns exactly the shards that changed owner, with the old and new owners.
pub fn rebalance_returns_moved_shards(property: &mut PropertyRunner<Script>) -> Verdict {
    let without_assignment =
        (1..20_u16, some_nodes()).prop_map(|(shard_count, nodes)| rebalances_over(shard_count, &[&nodes], owners));
    let generated = prop_oneof![4 => successive_rebalances(), 1 => without_assignment];

    let verdict = property.cases(64).forall(generated, returns_the_actual_moves);
    property
        .require_progress(verdict, progress::shards_move())
        .and_then(|| check_fixed(property, &fixed_scripts(), returns_the_actual_moves))
}

/// The property that `rebalance` changes nothing if the shards are already balanced over its nodes.
fn keeps_a_balanced_assignment(case: &Case<'_, Script>) -> Result<(), Violation> {
    for rebalance in rebalances(case) {
        let was_balanced = describe_imbalance(rebalance.before, rebalance.nodes).is_none();
        let has_moved = !rebalance.moves.is_empty() || rebalance.before != rebalance.after;

        if was_balanced && has_moved {
            let actual = format!("{} moves and the owners {:?}", rebalance.moves.len(), rebalance.after);
            return Err(Violation::new(rebalance.at, "no moves and the same owners", actual));
        }
    }
    Ok(())
}

/// R8: with the same nodes, in whatever order, nothing moves.
pub fn rebalance_with_the_same_nodes_moves_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let parts = (1..50_u16, some_nodes(), proptest::option::of(some_nodes()));
    let generated = parts.prop_map(|(shard_count, mut nodes, later_nodes)| {
        let mut script = vec![shards(shard_count), assign(nodes.clone())];
        if let Some(later_nodes) = later_nodes {
            nodes = later_nodes;
            script.push(rebalance(nodes.clone()));
        }

        nodes.reverse();
        script.extend([owners(), rebalance(nodes), owners()]);
        script
    });

    let verdict = property.cases(64).forall(generated, keeps_a_balanced_assignment);
    property.require_progress(verdict, progress::shards_move())
}
