//! Hinted handoff: available nodes store writes for unavailable ones (DeCandia et al., *Dynamo:
//! Amazon's Highly Available Key-value Store*, 2007, section 4.6).

use super::QuorumNode;
use crate::value::{VersionedValue, keep_newest};

/// A write waiting for delivery to a node that was unavailable.
#[derive(Clone, Debug)]
pub struct HintedWrite {
    /// The node that missed the write.
    pub target_node: String,
    /// The key.
    pub key: String,
    /// The written value.
    pub value: VersionedValue,
}

/// Stores a hint for each unavailable node. Holders are chosen round-robin, so that one more
/// failure does not make all hints unreachable.
pub(super) async fn store_hints(nodes: &[QuorumNode], key: &str, value: &VersionedValue) {
    let holders = nodes.iter().filter(|node| node.available).cycle();
    let absent = nodes.iter().filter(|node| !node.available);
    for (target, holder) in absent.zip(holders) {
        holder.hints.write().await.push(HintedWrite {
            target_node: target.id.clone(),
            key: key.to_owned(),
            value: value.clone(),
        });
    }
}

/// Delivers every hint whose holder and target are both available.
pub(super) async fn deliver_hints(nodes: &[QuorumNode]) {
    let present = |id: &str| nodes.iter().find(|node| node.available && node.id == id);
    for holder in nodes.iter().filter(|node| node.available) {
        let mut hints = holder.hints.write().await;
        let (due, kept) = std::mem::take(&mut *hints)
            .into_iter()
            .partition::<Vec<_>, _>(|hint| present(&hint.target_node).is_some());
        *hints = kept;
        for hint in due {
            if let Some(target) = present(&hint.target_node) {
                // The target may already have a newer version.
                keep_newest(&target.data, &hint.key, &hint.value).await;
            }
        }
    }
}
