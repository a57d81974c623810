//! What could be timed: reading a prefix. No budget rests on it.

use ex29::EtcdClient;
use runner::Work;

runner::workloads! { prefix }

/// Reads 8 keys below one prefix among `size` others; how many there are.
fn prefix(size: usize) -> Work {
    let client = EtcdClient::new(Vec::new());
    let filled = async {
        for key in 0..size {
            client.put(&format!("/other/{key:08}"), "x").await.ok();
        }
        for key in 0..8 {
            client.put(&format!("/services/{key}"), "x").await.ok();
        }
    };
    runner::block_on(filled);
    runner::work(move || {
        let found = runner::block_on(client.get_prefix("/services/"));
        found.map_or(0, |found| found.len() as u64)
    })
}
