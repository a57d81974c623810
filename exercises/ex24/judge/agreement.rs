//! Agreement among honest replicas while traitors vote for every request.

use ex24_protocol::{Name, ReplicaId, ReplicaSet, Script, Step, TraitorMessage, Traitors, steps::*};
use judge::{PropertyRunner, Verdict};

use crate::judge::group::{agree, never_execute};
use crate::judge::messages::{FIRST, Proposal};
use crate::judge::progress;
use crate::judge::traitors::{ALL, HONEST, both_votes, set_of, traitor_proposes, traitor_sends};

/// Another request under the number of [`FIRST`].
const RIVAL: Proposal = FIRST.with_request(2);

/// A group whose first replicas are traitors, and whose honest replicas form two sides.
struct Split {
    faults: u8,
    one_side: ReplicaSet,
}

/// Returns every split of three honest replicas, and some splits of five.
fn splits() -> Vec<Split> {
    let sides_of_three: [&[ReplicaId]; 6] = [&[1], &[2], &[1, 2], &[3], &[1, 3], &[2, 3]];
    let sides_of_five: [&[ReplicaId]; 5] = [&[2], &[2, 3], &[2, 4], &[4, 5, 6], &[2, 3, 4]];

    let mut splits = Vec::new();
    splits.extend(sides_of_three.map(|side| Split {
        faults: 1,
        one_side: set_of(side),
    }));
    splits.extend(sides_of_five.map(|side| Split {
        faults: 2,
        one_side: set_of(side),
    }));
    splits
}

impl Split {
    /// Returns steps in which the primary proposes [`FIRST`] to one side. The other side gets the
    /// request of [`RIVAL`] with the digest of `digest_of`.
    fn equivocate(&self, digest_of: Proposal) -> Vec<Step> {
        let Proposal { view, seq, request_id } = RIVAL;
        let rival = TraitorMessage::PrePrepare {
            view,
            seq,
            request_id,
            digest: digest_of.request_id,
        };

        vec![
            group(self.faults, Traitors::First),
            traitor_proposes(self.one_side, FIRST),
            traitor_sends(!self.one_side, rival),
        ]
    }
}

/// Returns steps in which each of `faults` traitors votes for all `proposals` under all `names`,
/// before and after the honest replicas exchange their messages.
fn vote_for_all(faults: u8, names: &[Name], proposals: &[Proposal]) -> Vec<Step> {
    let mut votes = Vec::new();
    for &name in names {
        for &proposal in proposals {
            votes.extend(both_votes(name, proposal));
        }
    }

    let mut round = Vec::new();
    for traitor in 0..faults {
        round.extend(votes.iter().map(|vote| lie(traitor, ALL, vote.clone())));
    }
    round.push(deliver_all());

    [round.clone(), round].concat()
}

/// Checks agreement on the script that `attack` returns for each split.
fn check_splits(property: &mut PropertyRunner<Script>, attack: fn(&Split) -> Vec<Step>) -> Verdict {
    let scripts: Vec<_> = splits().iter().map(attack).collect();

    let verdict = property.every(scripts, |case| {
        // The default group, which applies if shrinking removes the first step, has other traitors.
        let creates_the_group = matches!(case.steps().next(), Some((_, Step::group { .. }, _)));
        if creates_the_group { agree(case) } else { Ok(()) }
    });
    property.require_progress(verdict, progress::group_executes())
}

/// R14: honest replicas agree even if the primary sends them different requests for one sequence
/// number.
pub fn replicas_agree_despite_an_equivocating_primary(property: &mut PropertyRunner<Script>) -> Verdict {
    check_splits(property, |split| {
        let votes = vote_for_all(split.faults, &[Name::Own], &[FIRST, RIVAL]);
        [split.equivocate(RIVAL), votes].concat()
    })
}

/// R14: honest replicas agree even if the primary sends different requests with the same digest.
pub fn replicas_agree_despite_a_reused_digest(property: &mut PropertyRunner<Script>) -> Verdict {
    check_splits(property, |split| {
        let votes = vote_for_all(split.faults, &[Name::Own], &[FIRST]);
        [split.equivocate(FIRST), votes].concat()
    })
}

/// R13, R14: `receive` ignores a vote whose `replica_id` is not its sender.
pub fn votes_with_a_forged_sender_are_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    check_splits(property, |split| {
        let every_name: Vec<Name> = (0..=3 * split.faults).map(Name::Of).collect();
        let votes = vote_for_all(split.faults, &every_name, &[FIRST, RIVAL]);
        [split.equivocate(RIVAL), votes].concat()
    })
}

/// R13, R14: `receive` ignores a `PrePrepare` that does not come from the primary.
pub fn pre_prepare_from_a_backup_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let every_subset = 0..=set_of(&HONEST);

    let mut scripts = Vec::new();
    for recipients in every_subset {
        let mut script = vec![group(1, Traitors::Last), traitor_proposes(recipients, RIVAL)];
        script.extend(vote_for_all(1, &[Name::Own], &[RIVAL]));
        script.extend([propose(0, FIRST.request_id), deliver_all()]);
        scripts.push(script);
    }

    let verdict = property.every(scripts, |case| {
        never_execute(case, RIVAL.request_id, "the primary did not propose it")
    });
    property.require_progress(verdict, progress::group_executes())
}
