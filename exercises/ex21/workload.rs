//! What could be timed: writes and reads of a cluster without a leader. No budget rests on it.

use ex21::LeaderlessCluster;
use runner::Work;
use runner::aio::{Flavor, Runtime};

runner::workloads! { quorum }

/// Writes and reads `size` keys, one after another.
fn quorum(size: usize) -> Work {
    let runtime = Runtime::new(Flavor::Paused);
    let cluster = runtime.block_on(async {
        let cluster = LeaderlessCluster::new(3, 2, 2);
        for node in ["a", "b", "c"] {
            cluster.add_node(node).await;
        }
        cluster
    });
    runner::work(move || {
        runtime.block_on(async {
            let mut length = 0;
            for number in 0..size {
                let key = format!("key{number}");
                let _ = cluster.write(key.clone(), number.to_string()).await;
                length += cluster.read(&key).await.map_or(0, |value| value.len() as u64);
            }
            length
        })
    })
}
