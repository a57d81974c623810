//! The workload of the budget: merging one update into a large member table.

use ex22::{GossipMessage, GossipMode, GossipProtocol, MemberInfo, MemberState};
use runner::Work;
use runner::aio::{Flavor, Runtime};
use std::collections::HashMap;

runner::workloads! { merge }

fn member(number: usize, heartbeat: u64) -> MemberInfo {
    MemberInfo {
        id: format!("n{number}"),
        address: format!("10.0.0.1:{number}"),
        state: MemberState::Alive,
        heartbeat,
        metadata: HashMap::new(),
        last_seen: 0,
    }
}

/// Pushes a new heartbeat to a node that knows `size` members. Returns the number of members.
fn merge(size: usize) -> Work {
    let runtime = Runtime::new(Flavor::Paused);
    let node = runtime.block_on(async { GossipProtocol::new("local".to_owned(), GossipMode::PushPull) });
    let members = (0..size).map(|number| member(number, 1)).collect();
    runtime.block_on(node.handle_data(GossipMessage::Push(members)));

    let mut heartbeat = 1;
    runner::work(move || {
        heartbeat += 1;
        runtime.block_on(async {
            node.handle_data(GossipMessage::Push(vec![member(0, heartbeat)])).await;
            node.members().await.len() as u64
        })
    })
}
