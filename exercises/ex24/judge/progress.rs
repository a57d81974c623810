//! Guards against vacuous passes by replicas that never reply, execute or change views.

use ex24_protocol::{Message, Name, Response, Script, Step, TraitorMessage, Traitors, steps::*};
use judge::Progress;

use crate::judge::group::ALL;
use crate::judge::votes::{after_pre_prepare, ballot};

/// The kind of progress without which a property holds vacuously.
#[derive(Clone, Copy)]
pub enum About {
    /// A backup answers the primary.
    Answers,
    /// A backup sends a `Commit`.
    Commits,
    /// `on_commit` returns `true`.
    Executions,
    /// `executed` returns a request.
    Logs,
    /// Some replica of a group executes a request.
    Agreement,
    /// The primary proposes.
    Proposals,
    /// The primary of a new view begins it.
    NewViews,
    /// A backup votes in a new view.
    Followers,
}

impl About {
    /// Returns the requirement that this kind of progress happens.
    pub fn progress(self) -> Progress<'static, Script> {
        let (script, text) = self.script();
        Progress::new(&script, text, move |seen| self.happens(seen))
    }

    /// Returns a fault-free script and the message for a lack of progress. Every replica votes, so
    /// the script also succeeds if the quorum is too large.
    fn script(self) -> (Vec<Step>, &'static str) {
        let all = [0, 1, 2, 3];
        let prepared = || after_pre_prepare(1, &all, 1);
        let committed = || all.map(|from| commit(ballot(0, 1, 1, from)));
        let asks = |from| Message::ViewChange(1, from, Vec::new());
        match self {
            Self::Answers => (vec![pre_prepare(0, 1, 1, 1)], "a valid PrePrepare gets no response"),
            Self::Commits => (prepared(), "no Commit is sent although all replicas have voted"),
            Self::Executions => (
                [prepared().as_slice(), &committed()].concat(),
                "on_commit never returns true although all replicas have committed",
            ),
            Self::Logs => (
                [prepared().as_slice(), &committed(), &[executed()]].concat(),
                "the request is not executed although all replicas have committed it",
            ),
            Self::Agreement => (agreement(), "nothing is executed although all replicas vote alike"),
            Self::Proposals => (vec![new_replica(0, 4), submit(1)], "the primary proposes nothing"),
            Self::NewViews => {
                let heard = all.map(|from| on_view_change(from, vec![asks(from)]));
                (
                    [[new_replica(1, 4), request_view_change()].as_slice(), &heard].concat(),
                    "the primary does not begin view 1 although all replicas have requested it",
                )
            }
            Self::Followers => (
                vec![
                    new_replica(2, 4),
                    request_view_change(),
                    on_new_view(1, 1, all.map(asks).to_vec(), Vec::new()),
                    receive(1, Message::PrePrepare(1, 1, 1, 1)),
                ],
                "the backup does not vote in view 1 although all replicas have requested it",
            ),
        }
    }

    fn happens(self, seen: &Response) -> bool {
        match (self, seen) {
            (Self::Answers, Response::pre_prepare(said)) | (Self::Commits, Response::prepare(said)) => said.is_some(),
            (Self::Executions, Response::commit(executes)) => *executes,
            (Self::Logs, Response::executed(log)) => !log.is_empty(),
            (Self::Agreement, Response::lie(logs) | Response::deliver_all(logs)) => !logs.is_empty(),
            (Self::Proposals, Response::submit(proposal)) => proposal.is_some(),
            (Self::NewViews, Response::on_view_change(begun)) => begun.is_some(),
            (Self::Followers, Response::receive(sent)) => !sent.is_empty(),
            _ => false,
        }
    }
}

/// Returns a script in which the primary is a traitor that follows the protocol.
fn agreement() -> Vec<Step> {
    let proposal = TraitorMessage::PrePrepare {
        view: 0,
        seq: 1,
        request_id: 1,
        digest: 1,
    };
    let support = [
        TraitorMessage::Prepare(Name::Own, 0, 1, 1),
        TraitorMessage::Commit(Name::Own, 0, 1, 1),
    ]
    .map(|said| lie(0, ALL, said));
    let first = [group(1, Traitors::First), lie(0, ALL, proposal)];
    [first.as_slice(), &support, &[deliver_all()], &support, &[deliver_all()]].concat()
}
