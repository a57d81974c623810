//! What could be timed: a node that hears a full state of its cluster, as in every exchange. No budget uses it: the exercise has none,
//! and what a message costs is the size of the cluster by design.

use ex22::{GossipMessage, GossipMode, GossipProtocol, MemberInfo, MemberState};
use runner::Work;
use runner::aio::{Flavor, Runtime};
use std::collections::HashMap;

runner::workloads! { hear }

/// Hears of `size` members, which have one more heartbeat each time.
fn hear(size: usize) -> Work {
    let runtime = Runtime::new(Flavor::Paused);
    let node = runtime.block_on(async { GossipProtocol::new("local".to_owned(), GossipMode::PushPull) });
    let mut heartbeat = 0;
    runner::work(move || {
        heartbeat += 1;
        let member = |number: usize| MemberInfo {
            id: format!("member-{number}"),
            address: format!("10.0.0.1:{number}"),
            state: MemberState::Alive,
            heartbeat,
            metadata: HashMap::new(),
            last_seen: 0,
        };
        let news = (0..size).map(member).collect();
        let known = runtime.block_on(async {
            node.handle_data(GossipMessage::Push(news)).await;
            node.members().await
        });
        known.iter().map(|member| member.heartbeat).sum()
    })
}
