//! The workload of the budget: single-key calls on a large leaderless cluster.

use ex21::{LeaderlessCluster, QuorumNode};
use runner::Work;
use runner::aio::{Flavor, Runtime};

runner::workloads! { write_and_read }

/// Writes and reads 8 of `size` keys. Returns the number found.
fn write_and_read(size: usize) -> Work {
    let runtime = Runtime::new(Flavor::Paused);
    let keys: Vec<_> = (0..size).map(|key| format!("key-{key:05}")).collect();
    let cluster = runtime.block_on(async {
        let cluster = LeaderlessCluster::new(3, 2, 2);
        for id in ["a", "b", "c"] {
            let node = QuorumNode {
                id: id.into(),
                data: Default::default(),
                available: true,
                hints: Default::default(),
            };
            cluster.add_node(node).await;
        }
        for key in &keys {
            assert!(cluster.write(key.clone(), "v".into()).await.is_ok(), "`write` failed");
        }
        cluster
    });
    runner::work(move || {
        runtime.block_on(async {
            let mut found = 0;
            for key in keys.iter().step_by(size / 8) {
                assert!(cluster.write(key.clone(), "v".into()).await.is_ok(), "`write` failed");
                found += u64::from(cluster.read(key).await.is_some());
            }
            found
        })
    })
}
