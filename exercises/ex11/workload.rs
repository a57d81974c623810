//! The workload of the cost budget: reads and writes in a store with many keys.

use ex11::{CapClassification, CapSimulator, ConsistencyLevel};
use runner::Work;
use runner::aio::{Flavor, Runtime};

runner::workloads! { read_write }

/// Reads per operation, spread evenly over the keys.
const READS: usize = 8;

/// Reads some of `size` stored keys and overwrites one. Returns the number of successful calls.
fn read_write(size: usize) -> Work {
    let runtime = Runtime::new(Flavor::Paused);
    let keys: Vec<String> = (0..size).map(|number| format!("key-{number:05}")).collect();
    let mut sim = runtime.block_on(async {
        let mut sim = CapSimulator::new(3, CapClassification::AP);
        for key in &keys {
            assert!(sim.write(key, vec![1]).await.is_ok(), "an AP system must accept writes");
        }
        sim
    });
    runner::work(move || {
        runtime.block_on(async {
            let mut successes = u64::from(sim.write(&keys[size / 2], vec![2]).await.is_ok());
            for key in keys.iter().step_by(size.div_ceil(READS)) {
                successes += u64::from(sim.read(key, ConsistencyLevel::Eventual).await.is_ok());
            }
            successes
        })
    })
}
