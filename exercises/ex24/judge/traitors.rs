//! Builds the steps of a group: the messages of its traitors, and its view changes.

use ex24_protocol::{Name, ReplicaId, ReplicaSet, Step, TraitorMessage, steps::*};

use crate::judge::messages::Proposal;

/// The set of all replicas.
pub const ALL: ReplicaSet = ReplicaSet::MAX;

/// The honest replicas of the default group, whose traitor is replica 3.
pub const HONEST: [ReplicaId; 3] = [0, 1, 2];

/// The index of the first traitor of a group.
const FIRST_TRAITOR: ReplicaId = 0;

/// Returns the set of these `replicas`.
pub fn set_of(replicas: &[ReplicaId]) -> ReplicaSet {
    replicas.iter().map(|replica| 1 << replica).sum()
}

/// Returns the step in which the first traitor sends `message` to the `recipients`.
pub fn traitor_sends(recipients: ReplicaSet, message: TraitorMessage) -> Step {
    lie(FIRST_TRAITOR, recipients, message)
}

/// Returns the step in which the first traitor sends a `PrePrepare` with a true digest.
pub fn traitor_proposes(recipients: ReplicaSet, proposal: Proposal) -> Step {
    let Proposal { view, seq, request_id } = proposal;
    traitor_sends(
        recipients,
        TraitorMessage::PrePrepare {
            view,
            seq,
            request_id,
            digest: request_id,
        },
    )
}

/// Returns a `Prepare` and a `Commit` for `proposal` under this `name`.
pub fn both_votes(name: Name, proposal: Proposal) -> [TraitorMessage; 2] {
    let Proposal { view, seq, request_id } = proposal;
    [
        TraitorMessage::Prepare(name, view, seq, request_id),
        TraitorMessage::Commit(name, view, seq, request_id),
    ]
}

/// Returns the steps in which the first traitor casts both votes for `proposal` in its own name.
pub fn traitor_votes(recipients: ReplicaSet, proposal: Proposal) -> [Step; 2] {
    both_votes(Name::Own, proposal).map(|vote| traitor_sends(recipients, vote))
}

/// Returns steps in which these `replicas` request the next view, and all messages are delivered.
pub fn change_view(replicas: &[ReplicaId]) -> Vec<Step> {
    let mut steps: Vec<Step> = replicas.iter().copied().map(suspect).collect();
    steps.push(deliver_all());
    steps
}

/// Returns steps in which these `replicas` request `view`. The traitor's empty dossier arrives at
/// once, while the honest dossiers are still under way.
pub fn request_view_with_the_traitor(replicas: &[ReplicaId], view: u64) -> Vec<Step> {
    let mut steps: Vec<Step> = replicas.iter().copied().map(suspect).collect();
    steps.push(traitor_sends(ALL, TraitorMessage::ViewChange(view)));
    steps
}
