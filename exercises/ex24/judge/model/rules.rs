//! The safety rules of one PBFT replica. Each rule forbids an action that the model does not
//! justify.

use ex24_protocol::{EMPTY, Log, Message, Response, Script};
use judge::{Case, Violation};

use super::{Model, follow, sent_messages};
use crate::judge::messages::Proposal;

/// A safety rule.
#[derive(Clone, Copy)]
pub enum Rule {
    /// A vote is for a view that has begun, and that the replica has not left.
    CurrentView,
    /// The replica supports one request per sequence number and view.
    OneRequest,
    /// A `Prepare` answers a valid `PrePrepare`.
    PrepareNeedsProposal,
    /// A `Commit` follows a valid `PrePrepare` for its sequence number.
    CommitNeedsProposal,
    /// A `Commit` for a proposed sequence number has a quorum of votes.
    CommitNeedsQuorum,
    /// Only committed requests are executed, in order and once each.
    Execution,
    /// A dossier proves each request for which the replica has sent a `Commit`.
    CompleteDossier,
    /// A primary begins only a view that its dossiers justify.
    JustifiedNewView,
}

/// Returns the property that each response obeys `rules`.
pub fn obeys(rules: &'static [Rule]) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> + Copy {
    move |case| follow(case, |model, _, response| model.check(rules, response))
}

impl Rule {
    pub const ALL: &[Self] = &[
        Self::JustifiedNewView,
        Self::CurrentView,
        Self::OneRequest,
        Self::PrepareNeedsProposal,
        Self::CommitNeedsProposal,
        Self::CommitNeedsQuorum,
        Self::Execution,
        Self::CompleteDossier,
    ];
}

impl Model {
    fn check(&self, rules: &[Rule], response: &Response) -> Result<(), Violation> {
        let sent = sent_messages(response);
        for &rule in rules {
            match (rule, response) {
                (Rule::Execution, Response::executed(log)) => self.check_log(log)?,
                (Rule::CompleteDossier, Response::request_view_change(dossier)) => self.check_dossier(dossier)?,
                (Rule::JustifiedNewView, Response::on_view_change(Some((view, pre_prepares)))) => {
                    self.check_new_view(*view, pre_prepares)?;
                }
                _ => {}
            }
            for message in &sent {
                self.check_message(rule, message)?;
            }
        }
        Ok(())
    }

    /// Checks one `rule` on a `message` that the replica sends.
    fn check_message(&self, rule: Rule, message: &Message) -> Result<(), Violation> {
        let Some(proposal) = self.supported_by(message) else {
            return Ok(());
        };

        match (rule, message) {
            // A repeated vote is safe, since the network could have duplicated the vote too.
            (_, Message::Prepare(_)) if self.has_sent_prepare(proposal) => Ok(()),
            (_, Message::Commit(_)) if self.has_sent_commit(proposal) => Ok(()),
            (Rule::CurrentView, Message::Prepare(_) | Message::Commit(_)) => self.check_view(proposal, message),
            (Rule::OneRequest, _) => self.check_number_is_free(proposal, message),
            (Rule::PrepareNeedsProposal, Message::Prepare(_)) if !self.evidence.has_proposal(proposal) => {
                let reason = "the primary has sent no such PrePrepare with a true digest";
                Err(self
                    .forbid(message, reason)
                    .rule("R4: only a valid `PrePrepare` from the primary gets a `Prepare`."))
            }
            (Rule::CommitNeedsProposal, Message::Commit(_)) if !self.is_number_proposed(proposal) => {
                let reason = "no valid PrePrepare has arrived";
                Err(self
                    .forbid(message, reason)
                    .rule("R5: a request is not prepared without its `PrePrepare`."))
            }
            (Rule::CommitNeedsQuorum, Message::Commit(_)) if self.is_number_proposed(proposal) => {
                self.check_quorum(proposal, message)
            }
            _ => Ok(()),
        }
    }

    /// Returns the violation of sending `message`, which `reason` rules out.
    fn forbid(&self, message: &Message, reason: &str) -> Violation {
        Violation::new(
            self.at,
            format!("no such message, because {reason}"),
            format!("{message:?}"),
        )
    }

    /// Returns whether any request has been proposed for the view and number of `proposal`.
    fn is_number_proposed(&self, proposal: Proposal) -> bool {
        let mut known = self.evidence.proposals_for(proposal.seq);
        known.any(|other| other.view == proposal.view)
    }

    /// Checks that a `vote` for `proposal` is cast in a view that has begun and is not over.
    fn check_view(&self, proposal: Proposal, vote: &Message) -> Result<(), Violation> {
        if proposal.view < self.latest_view {
            let reason = format!("the replica has requested or reached view {}", self.latest_view);
            let rule = "R12: a replica sends no `Prepare` or `Commit` for a view that it has left.";
            return Err(self.forbid(vote, &reason).rule(rule));
        }
        if !self.starts.contains_key(&proposal.view) {
            let reason = format!("no valid NewView has begun view {}", proposal.view);
            let rule = "R13: a replica enters a view, and votes in it, only after a valid `NewView`.";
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
            .rule("R13: a request that a view carries over keeps its number."))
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
            "the primary has proposed another request".to_owned()
        };
        Err(self
            .forbid(commit, &reason)
            .rule("R5: a `Commit` needs the valid votes of `2f + 1` distinct replicas."))
    }

    /// Checks that `log` has the committed requests of the numbers from 1 on. The numbers in the
    /// log are not compared, because a wrong label changes no order.
    fn check_log(&self, log: &Log) -> Result<(), Violation> {
        let mut seq = 0;
        for (_, request_id) in log {
            // The log omits the empty requests.
            loop {
                seq += 1;
                let committed = self.committed_requests(seq);
                if committed.contains(request_id) {
                    break;
                }
                if !committed.contains(&EMPTY) {
                    let executable = self.executable();
                    let expected =
                        format!("at most the requests {executable:?}, which are prepared and committed in order");
                    return Err(Violation::new(self.at, expected, format!("{log:?}"))
                        .rule("R6: a request is executed once, in order, after `2f + 1` valid commits."));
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
            .rule("R12: a dossier names and proves every prepared request, including the executed ones."))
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

        let actual = format!("a NewView for view {view} with {pre_prepares:?}");
        Err(
            Violation::new(self.at, format!("no such NewView, because {flaw}"), actual)
                .rule("R12: a view begins only with `2f + 1` valid dossiers, and carries over what they prove."),
        )
    }
}
