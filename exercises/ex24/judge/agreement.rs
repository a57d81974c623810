//! Agreement among honest replicas while traitors vote for every request.

use ex24_protocol::{Name, ReplicaId, ReplicaSet, RequestId, Script, Step, TraitorMessage, Traitors, steps::*};
use judge::{PropertyRunner, Verdict, Violation};

use crate::judge::group::{ALL, agree, final_logs};
use crate::judge::progress::About;

/// R9: honest replicas agree even if the primary sends them different requests for one sequence
/// number.
pub fn replicas_agree_despite_an_equivocating_primary(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = splits().map(|(faults, some)| {
        let halves = [
            group(faults, Traitors::First),
            lie(0, some, first_pre_prepare(1, 1)),
            lie(0, !some, first_pre_prepare(2, 2)),
        ];
        with_traitor_votes(&halves, faults, &[Name::Own], &[1, 2])
    });
    let verdict = property.every(scripts, agree);
    property.require_progress(verdict, About::Agreement.progress())
}

/// R4, R9: honest replicas agree even if the primary sends different requests with the same digest.
pub fn replicas_agree_despite_a_reused_digest(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = splits().map(|(faults, some)| {
        let halves = [
            group(faults, Traitors::First),
            lie(0, some, first_pre_prepare(1, 1)),
            lie(0, !some, first_pre_prepare(2, 1)),
        ];
        with_traitor_votes(&halves, faults, &[Name::Own], &[1])
    });
    let verdict = property.every(scripts, agree);
    property.require_progress(verdict, About::Agreement.progress())
}

/// R8, R9: `receive` ignores a vote whose `replica_id` is not its sender.
pub fn votes_with_a_forged_sender_are_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = splits().map(|(faults, some)| {
        let halves = [
            group(faults, Traitors::First),
            lie(0, some, first_pre_prepare(1, 1)),
            lie(0, !some, first_pre_prepare(2, 2)),
        ];
        let names: Vec<Name> = (0..=3 * faults).map(Name::Of).collect();
        with_traitor_votes(&halves, faults, &names, &[1, 2])
    });
    let verdict = property.every(scripts, agree);
    property.require_progress(verdict, About::Agreement.progress())
}

/// R8, R9: `receive` ignores a `PrePrepare` that does not come from the primary.
pub fn pre_prepare_from_a_backup_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (0..8).map(|some| {
        let forged_proposal = [group(1, Traitors::Last), lie(0, some, first_pre_prepare(2, 2))];
        let mut script = with_traitor_votes(&forged_proposal, 1, &[Name::Own], &[2]);
        script.extend([propose(0, 1), deliver_all()]);
        script
    });
    let verdict = property.every(scripts, |case| {
        agree(case)?;
        let executor = final_logs(case)
            .into_iter()
            .find(|(_, log)| log.iter().any(|(_, request_id)| *request_id == 2));
        match executor {
            Some((place, _)) => Err(Violation::new(
                case.steps().count() - 1,
                "request 2 is ignored, because the primary did not propose it",
                format!("r{place} has executed it"),
            )),
            None => Ok(()),
        }
    });
    property.require_progress(verdict, About::Agreement.progress())
}

/// Returns numbers of traitors, each with a subset of the honest replicas: every proper subset of
/// three, and some subsets of five.
fn splits() -> impl Iterator<Item = (u8, ReplicaSet)> {
    let three = (1..7).map(|some| (1, some << 1));
    let five = [0b1, 0b11, 0b101, 0b1_1100, 0b111].map(|some| (2, some << 2));
    three.chain(five)
}

fn first_pre_prepare(request_id: RequestId, digest: RequestId) -> TraitorMessage {
    TraitorMessage::PrePrepare {
        view: 0,
        seq: 1,
        request_id,
        digest,
    }
}

/// Extends `first` with the traitors' votes for `requests` under `names`, before and after the
/// honest replicas exchange messages.
fn with_traitor_votes(first: &[Step], faults: u8, names: &[Name], requests: &[RequestId]) -> Vec<Step> {
    let ballots = |by: ReplicaId| {
        let each = names
            .iter()
            .flat_map(|name| requests.iter().map(move |request_id| (*name, *request_id)));
        each.flat_map(move |(name, request_id)| {
            let prepare = TraitorMessage::Prepare(name, 0, 1, request_id);
            let commit = TraitorMessage::Commit(name, 0, 1, request_id);
            [lie(by, ALL, prepare), lie(by, ALL, commit)]
        })
    };
    let support: Vec<Step> = (0..faults).flat_map(ballots).collect();
    [first, &support, &[deliver_all()], &support, &[deliver_all()]].concat()
}
