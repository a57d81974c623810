//! The safety rules of one PBFT replica. Each rule forbids an action that the model does not
//! justify.

use ex24_protocol::{EMPTY, Executed, Message, NewView, Request, Response, Script, Step};
use judge::{Case, Violation};

use super::{Model, sent_messages};
use crate::judge::messages::{BACKUP, FOUR, Proposal};

/// The property that each response obeys all rules.
pub fn is_safe(case: &Case<'_, Script>) -> Result<(), Violation> {
    // If shrinking removes the first step, the default replica gets messages forged in its name.
    let creates_the_replica = matches!(case.steps().next(), Some((_, Step::new_replica { .. }, _)));
    if !creates_the_replica {
        return Ok(());
    }

    let mut model = Model::new(BACKUP, FOUR);

    for (at, step, response) in case.steps() {
        model.record_step(step);
        model.at = at;
        model.check(response)?;
        model.record_response(response);
    }
    Ok(())
}

impl Model {
    fn check(&self, response: &Response) -> Result<(), Violation> {
        match response {
            Response::executed(log) => self.check_log(log)?,
            Response::request_view_change(dossier) => self.check_dossier(dossier)?,
            Response::on_view_change(Some(NewView(view, pre_prepares))) => self.check_new_view(*view, pre_prepares)?,
            _ => {}
        }

        for message in &sent_messages(response) {
            self.check_message(message)?;
        }
        Ok(())
    }

    /// Checks a `message` that the replica sends.
    fn check_message(&self, message: &Message) -> Result<(), Violation> {
        let Some(proposal) = self.supported_by(message) else {
            return Ok(());
        };

        match message {
            // A repeated vote is safe, since the network could have duplicated the vote too.
            Message::Prepare(_) if self.sent_prepares.contains(&proposal) => return Ok(()),
            Message::Commit(_) if self.sent_commits.contains(&proposal) => return Ok(()),
            Message::Prepare(_) => {
                self.check_view(proposal, message)?;
                if !self.evidence.has_proposal(proposal) {
                    let reason = "the primary has sent no such PrePrepare with a true digest";
                    let rule = "A `Prepare` answers only a `PrePrepare` of the primary with the digest of its request.";
                    return Err(self.forbid(message, reason).rule(rule));
                }
            }
            Message::Commit(_) => {
                self.check_view(proposal, message)?;
                self.check_quorum(proposal, message)?;
            }
            _ => {}
        }
        self.check_number_is_free(proposal, message)
    }

    /// Returns the violation of sending `message`, which `reason` rules out.
    fn forbid(&self, message: &Message, reason: &str) -> Violation {
        Violation::new(
            self.at,
            format!("no such message, because {reason}"),
            format!("{message:?}"),
        )
    }

    /// Checks that a `vote` for `proposal` is cast in a view that has begun and is not over.
    fn check_view(&self, proposal: Proposal, vote: &Message) -> Result<(), Violation> {
        if proposal.view < self.latest_view {
            let reason = format!("the replica has requested or reached view {}", self.latest_view);
            let rule = "R16: a replica sends no `Prepare` or `Commit` for a view that it has left.";
            return Err(self.forbid(vote, &reason).rule(rule));
        }
        if !self.starts.contains_key(&proposal.view) {
            let reason = format!("no valid NewView has begun view {}", proposal.view);
            let rule = "R17: a replica enters a view, and votes in it, only after a valid `NewView`.";
            return Err(self.forbid(vote, &reason).rule(rule));
        }
        Ok(())
    }

    /// Checks that the number of `proposal` has no other request in its view: neither one that the
    /// replica has supported, nor one that the view carries over.
    fn check_number_is_free(&self, proposal: Proposal, message: &Message) -> Result<(), Violation> {
        let Proposal { view, seq, request_id } = proposal;

        let is_rival = |other: &&Proposal| other.view == view && other.seq == seq && other.request_id != request_id;
        if let Some(rival) = self.supported.iter().find(is_rival) {
            let reason = format!("the replica has supported {:?}", rival.pre_prepare());
            let rule = "R4: a replica proposes or votes for one request per sequence number and view.";
            return Err(self.forbid(message, &reason).rule(rule));
        }

        let Some(starts) = self.starts.get(&view) else {
            return Ok(());
        };
        for carried in starts {
            if carried.get(&seq).is_none_or(|carried_id| *carried_id == request_id) {
                return Ok(());
            }
        }
        let reason = format!("view {view} carries over another request as number {seq}");
        Err(self
            .forbid(message, &reason)
            .rule("R17: a request that a view carries over keeps its number."))
    }

    /// Checks that the replica has prepared the `proposal` for which it sends `commit`.
    fn check_quorum(&self, proposal: Proposal, commit: &Message) -> Result<(), Violation> {
        if self.is_prepared(proposal) {
            return Ok(());
        }

        let reason = if self.evidence.has_proposal(proposal) {
            let votes = self.prepare_votes(proposal);
            let quorum = self.group.quorum();
            format!("{votes} of {quorum} votes have arrived, counting the primary and the replica itself")
        } else {
            "the primary has not proposed that request".to_owned()
        };
        Err(self
            .forbid(commit, &reason)
            .rule("R5: a `Commit` needs the valid votes of `2f + 1` distinct replicas."))
    }

    /// Checks that `log` has the committed requests of the numbers from 1 on. The numbers in the
    /// log are not compared, because a wrong label changes no order.
    fn check_log(&self, log: &Executed) -> Result<(), Violation> {
        let mut seq = 0;
        for (_, request_id) in &log.0 {
            // The log omits the empty requests.
            loop {
                seq += 1;
                let committed = self.committed_requests(seq);
                if committed.contains(request_id) {
                    break;
                }
                if !committed.contains(&EMPTY) {
                    let executable: Vec<Request> = self.executable().into_iter().map(Request).collect();
                    let expected = format!("at most the requests {executable:?}, which are committed in order");
                    return Err(Violation::new(self.at, expected, format!("{log:?}"))
                        .rule("R13: a request is executed once, in order, after `2f + 1` valid commits."));
                }
            }
        }
        Ok(())
    }

    fn check_dossier(&self, dossier: &[Message]) -> Result<(), Violation> {
        let Some(omitted) = self.omitted_proposal(dossier) else {
            return Ok(());
        };

        let expected = format!("a checkpoint and a proof for {:?}", omitted.pre_prepare());
        Err(Violation::new(self.at, expected, format!("{dossier:?}"))
            .rule("R16: `request_view_change` names and proves every prepared request, including the executed ones."))
    }

    /// Checks that the replica, as primary, may begin `view` with these `pre_prepares`.
    fn check_new_view(&self, view: u64, pre_prepares: &[Message]) -> Result<(), Violation> {
        let flaw = if view < self.latest_view {
            Some(format!(
                "the replica has requested or reached view {}",
                self.latest_view
            ))
        } else {
            self.flaw_of_start(view, &self.dossiers, pre_prepares)
        };
        let Some(flaw) = flaw else { return Ok(()) };

        let actual = format!("Some({:?})", NewView(view, pre_prepares.to_vec()));
        Err(
            Violation::new(self.at, format!("no such NewView, because {flaw}"), actual).rule(
                "R16: `on_view_change` begins only a new view, with `2f + 1` valid dossiers and what they prove.",
            ),
        )
    }
}
