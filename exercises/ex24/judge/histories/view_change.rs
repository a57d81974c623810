//! The view changes of a generated history: valid, forged, repeated and late ones.

use std::collections::BTreeMap;

use ex24_protocol::{EMPTY, Message, RequestId, Step, steps::*};

use super::{History, RIVAL};
use crate::judge::messages::{FIRST, Proposal, pre_prepares};

/// A sequence number that no history uses otherwise.
const UNUSED_SEQ: u64 = 9;

/// The contents of a dossier.
#[derive(Clone)]
struct Report {
    signer: u64,
    prepared: Vec<Proposal>,
}

/// A way in which a dossier does not count.
#[derive(Clone, Copy)]
enum DossierFlaw {
    OtherView,
    NonMember,
    NoPrePrepare,
    OneVoteShort,
}

const DOSSIER_FLAWS: [DossierFlaw; 6] = [
    DossierFlaw::OtherView,
    DossierFlaw::NonMember,
    DossierFlaw::NoPrePrepare,
    DossierFlaw::OneVoteShort,
    DossierFlaw::OneVoteShort,
    DossierFlaw::OneVoteShort,
];

/// A way in which a `NewView` is invalid.
#[derive(Clone, Copy)]
enum NewViewFlaw {
    WrongSender,
    MissingDossier,
    RepeatedDossier,
    InvalidDossier,
    DropsRequest,
    ReplacesRequest,
    AddsRequest,
}

const NEW_VIEW_FLAWS: [NewViewFlaw; 9] = [
    NewViewFlaw::WrongSender,
    NewViewFlaw::MissingDossier,
    NewViewFlaw::RepeatedDossier,
    NewViewFlaw::InvalidDossier,
    NewViewFlaw::InvalidDossier,
    NewViewFlaw::InvalidDossier,
    NewViewFlaw::DropsRequest,
    NewViewFlaw::ReplacesRequest,
    NewViewFlaw::AddsRequest,
];

impl History {
    /// Writes a view change. Forged attempts may come first, and the subject may have given up on
    /// the view by the time it begins.
    pub(super) fn change_view(&mut self) {
        let old_view = self.view;
        let view = self.requested_view + self.dice.pick(&[1, 1, 1, 2, 3]);
        let reports = self.reports();

        if self.dice.chance(10) {
            self.request_views_until(view + 1);
        } else if self.leads(view) || self.dice.chance(60) {
            self.request_views_until(view);
        }
        self.deliver_some_delayed();

        for _ in 0..self.dice.below(4) {
            let next_view_of_this_primary = view + self.group.size();
            let forged_view = self.dice.pick(&[view, view, next_view_of_this_primary]);

            self.forge_start(forged_view, &reports);
            self.tempt(forged_view);
            self.tempt(old_view);
        }

        let start = self.start(view, &reports);
        self.script.extend(start.clone());
        if self.dice.chance(30) {
            self.delayed.extend(start);
        }
        self.view = view;
        self.requested_view = self.requested_view.max(view);
        self.requests = latest_requests(&reports);

        if !self.leads(view) && self.dice.chance(50) {
            self.tempt(view);
        }
        self.tempt(old_view);
    }

    fn request_views_until(&mut self, view: u64) {
        while self.requested_view < view {
            self.script.push(request_view_change());
            self.requested_view += 1;
        }
    }

    /// Writes a rival proposal in `view`, whose answer shows whether the subject is in that view
    /// and remembers its votes.
    fn tempt(&mut self, view: u64) {
        let is_taken = view == self.view && !self.requests.is_empty();
        let seq = if is_taken && self.dice.chance(50) {
            1
        } else {
            UNUSED_SEQ
        };

        let rival = Proposal {
            view,
            seq,
            request_id: RIVAL,
        };
        self.script.push(self.announce(rival));
    }

    /// Returns the reports of a quorum of other replicas. As in a real group, at least one report
    /// has each request that may have been executed.
    fn reports(&mut self) -> Vec<Report> {
        let mut signers = self.group.members_except(&[self.subject]);
        self.dice.shuffle(&mut signers);
        signers.truncate(self.group.quorum());
        let witness = self.dice.pick(&signers);

        let mut reports = Vec::new();
        for signer in signers {
            let mut latest = BTreeMap::new();
            for &proposal in &self.prepared {
                let must_report = signer == witness && self.committed.get(&proposal.seq) == Some(&proposal);
                if must_report || self.dice.chance(20) {
                    latest.insert(proposal.seq, proposal);
                }
            }
            reports.push(Report {
                signer,
                prepared: latest.into_values().collect(),
            });
        }
        reports
    }

    fn dossier(&self, view: u64, report: &Report) -> Vec<Message> {
        self.group.dossier(view, report.signer, &report.prepared, self.subject)
    }

    /// Returns the steps that begin `view`: dossiers if the subject is its primary, and otherwise a
    /// valid `NewView`.
    fn start(&self, view: u64, reports: &[Report]) -> Vec<Step> {
        let mut deliveries = Vec::new();
        let mut dossiers = Vec::new();
        for report in reports {
            deliveries.push(on_view_change(report.signer, self.dossier(view, report)));
            dossiers.extend(self.dossier(view, report));
        }
        if self.leads(view) {
            return deliveries;
        }

        let carried = pre_prepares(view, &latest_requests(reports));
        vec![on_new_view(self.group.primary(view), view, dossiers, carried)]
    }

    /// Writes an attempt to begin `view` with invalid messages.
    fn forge_start(&mut self, view: u64, reports: &[Report]) {
        if !self.leads(view) {
            let step = self.invalid_new_view(view, reports.to_vec());
            self.script.push(step);
            return;
        }

        for report in reports {
            let dossier = self.invalid_dossier(view, &mut report.clone());
            self.script.push(on_view_change(report.signer, dossier));
        }
    }

    /// Returns a `NewView` for `view` with one flaw.
    fn invalid_new_view(&mut self, view: u64, mut reports: Vec<Report>) -> Step {
        let mut sender = self.group.primary(view);
        let mut dossiers: Vec<_> = reports.iter().map(|report| self.dossier(view, report)).collect();
        let mut requests = latest_requests(&reports);

        match self.dice.pick(&NEW_VIEW_FLAWS) {
            NewViewFlaw::WrongSender => sender = self.dice.pick(&self.group.members_except(&[sender, self.subject])),
            NewViewFlaw::MissingDossier => {
                dossiers.remove(0);
                requests = latest_requests(&reports[1..]);
            }
            NewViewFlaw::RepeatedDossier => {
                dossiers[0] = dossiers[1].clone();
                requests = latest_requests(&reports[1..]);
            }
            NewViewFlaw::InvalidDossier => {
                dossiers[0] = self.invalid_dossier(view, &mut reports[0]);
                requests = latest_requests(&reports);
            }
            NewViewFlaw::DropsRequest if !requests.is_empty() => requests.truncate(requests.len() - 1),
            NewViewFlaw::ReplacesRequest if !requests.is_empty() => requests[0] = self.dice.pick(&[EMPTY, RIVAL]),
            NewViewFlaw::DropsRequest | NewViewFlaw::ReplacesRequest | NewViewFlaw::AddsRequest => requests.push(RIVAL),
        }

        self.dice.shuffle(&mut dossiers);
        on_new_view(sender, view, dossiers.concat(), pre_prepares(view, &requests))
    }

    /// Returns a dossier for `view` that does not count, and changes `report` to what it claims.
    fn invalid_dossier(&mut self, view: u64, report: &mut Report) -> Vec<Message> {
        let flaw = self.dice.pick(&DOSSIER_FLAWS);
        let invented = FIRST.in_view(view - 1).with_request(self.new_request());

        match flaw {
            DossierFlaw::OtherView => self.dossier(view - 1, report),
            DossierFlaw::NonMember => {
                report.signer = self.group.size();
                self.dossier(view, report)
            }
            DossierFlaw::NoPrePrepare => {
                report.prepared = vec![invented];
                let mut dossier = self.dossier(view, report);
                dossier.retain(|message| *message != invented.pre_prepare());
                dossier
            }
            DossierFlaw::OneVoteShort => {
                report.prepared = vec![invented];
                let mut dossier = self.dossier(view, report);
                self.spoil_last_vote(&mut dossier);
                dossier
            }
        }
    }

    /// Replaces the last `Prepare` of `dossier` by a message that does not count for the proof.
    fn spoil_last_vote(&mut self, dossier: &mut Vec<Message>) {
        let Some(Message::Prepare(vote)) = dossier.pop() else {
            return;
        };
        let proposal = Proposal::of(&vote);

        let substitutes = [
            None,
            dossier.last().cloned(),
            Some(Message::Prepare(proposal.vote(self.group.primary(vote.view)))),
            Some(Message::Prepare(proposal.vote(self.group.size()))),
            Some(Message::Prepare(proposal.with_request(RIVAL).vote(vote.from))),
            Some(Message::Prepare(proposal.with_seq(UNUSED_SEQ).vote(vote.from))),
            Some(Message::Prepare(proposal.in_view(vote.view + 1).vote(vote.from))),
        ];
        dossier.extend(self.dice.pick(&substitutes));
    }
}

/// Returns the requests that a view with these `reports` carries over, from sequence number 1 on.
fn latest_requests(reports: &[Report]) -> Vec<RequestId> {
    let mut proposals: Vec<Proposal> = reports.iter().flat_map(|report| report.prepared.clone()).collect();
    proposals.sort_by_key(|proposal| proposal.view);

    let highest_seq = proposals.iter().map(|proposal| proposal.seq).max().unwrap_or(0);
    let mut requests = vec![EMPTY; highest_seq as usize];
    for proposal in proposals {
        requests[proposal.seq as usize - 1] = proposal.request_id;
    }
    requests
}
