//! The loads and the moves of `rebalance`.

use ex15_protocol::Script;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};

use crate::judge::shards::changes::{Owners, descending_loads, rebalances};
use crate::judge::shards::histories;

/// Returns the fewest moves that balance the shards over `nodes`, which must not be empty.
fn fewest_moves(owners: &Owners, nodes: &[u64]) -> usize {
    let shard_count = owners.len();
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

/// The property that loads differ by one at most, and that no more shards move than that requires.
fn moves_the_fewest(case: &Case<'_, Script>) -> Result<(), Violation> {
    for rebalance in rebalances(case) {
        let loads = descending_loads(rebalance.after, rebalance.nodes);
        let even_share = rebalance.after.len() / loads.len();
        let is_even = loads.iter().all(|load| (even_share..=even_share + 1).contains(load));
        ensure!(
            is_even,
            Violation::new(
                rebalance.at,
                "all shards in loads that differ by one at most",
                format!("shards per node, largest first: {loads:?}")
            )
        );

        let mut moved = 0;
        for (old_owner, new_owner) in rebalance.before.iter().zip(rebalance.after) {
            if old_owner.is_some() && old_owner != new_owner {
                moved += 1;
            }
        }

        let fewest = fewest_moves(rebalance.before, rebalance.nodes);
        let expected = format!("shards that change owner: {fewest}");
        ensure!(
            moved <= fewest,
            Violation::new(rebalance.at, expected, format!("shards that change owner: {moved}"))
        );
    }
    Ok(())
}

/// R15: `rebalance` evens out the loads, and moves as few shards as possible.
pub fn rebalance_moves_the_fewest_shards(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(128).forall(histories(1..50, 1..8), moves_the_fewest)
}
