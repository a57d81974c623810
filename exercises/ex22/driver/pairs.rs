//! Two nodes that compare what they know.

use super::members::info;
use super::wait;
use ex22::{GossipMessage, GossipMode, GossipProtocol, MemberInfo, MemberState};
use ex22_protocol::{Difference, News, Node, State};
use runner::aio::Runtime;
use std::time::Duration;

fn member(node: Node) -> MemberInfo {
    info(News {
        node,
        heartbeat: 5,
        state: State::Alive,
    })
}

/// The members that the second node knows, if the first one knows n1 to `last`.
fn known(last: Node, difference: Difference) -> Vec<MemberInfo> {
    let mut members: Vec<MemberInfo> = (1..=last).map(member).collect();
    let changed = &mut members[0];
    match difference {
        Difference::Nothing | Difference::LastSeen => {}
        Difference::Heartbeat => changed.heartbeat += 1,
        Difference::State => changed.state = MemberState::Suspect,
        Difference::Address => changed.address = "10.9.9.9:7000".to_owned(),
        Difference::Metadata => drop(changed.metadata.insert("role".to_owned(), "api".to_owned())),
        Difference::Missing => drop(members.pop()),
        Difference::More => members.push(member(last + 1)),
        Difference::Another => *changed = member(last + 1),
    }
    members
}

pub(super) fn agree(runtime: &Runtime, more: u8, difference: Difference) -> (bool, bool) {
    let last = 1 + more.min(100);
    wait(runtime, async {
        let one = GossipProtocol::new("a".to_owned(), GossipMode::PushPull);
        let other = GossipProtocol::new("b".to_owned(), GossipMode::PushPull);
        one.handle_data(GossipMessage::Push(known(last, Difference::Nothing)))
            .await;
        if difference == Difference::LastSeen {
            tokio::time::advance(Duration::from_secs(10)).await;
        }
        other.handle_data(GossipMessage::Push(known(last, difference))).await;
        (one.check_convergence(&other).await, other.check_convergence(&one).await)
    })
}

pub(super) fn meet(runtime: &Runtime, one: &[News], other: &[News]) -> bool {
    let told = |news: &[News]| GossipMessage::Push(news.iter().copied().map(info).collect());
    wait(runtime, async {
        let a = GossipProtocol::new("a".to_owned(), GossipMode::PushPull);
        let b = GossipProtocol::new("b".to_owned(), GossipMode::PushPull);
        a.announce("127.0.0.1:1".to_owned()).await;
        b.announce("127.0.0.1:2".to_owned()).await;
        a.handle_data(told(one)).await;
        b.handle_data(told(other)).await;
        let answer = b.handle_data(GossipMessage::PushPull(a.members().await)).await;
        a.handle_data(answer).await;
        a.check_convergence(&b).await
    })
}
