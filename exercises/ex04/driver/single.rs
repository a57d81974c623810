//! Runs a single member, with simulated peers and timers.

use super::timers::Timers;
use super::{address, cluster::label, from_state, id, to_config, to_update};
use ex04::{GossipAction, GossipMessage, GossipProtocol, Member, MemberId, MemberSelector, MemberUpdate};
use ex04_protocol::{Action, Answers, Config, Peer, SELF, Update, name, peer_at, peer_named};
use runner::collections::VecMap;
use runner::sorting::sort;
use runner::trace;
use std::collections::{HashSet, VecDeque};

/// The member and its environment.
pub(super) struct Single {
    pub(super) node: GossipProtocol,
    /// The records in all `Gossip` and `Sync` messages sent, oldest first.
    pub(super) sent: Vec<MemberUpdate>,
    interval: u64,
    now: u64,
    timers: Timers,
    answers: VecMap<Peer, Answers>,
    /// Probes that have not reached their receivers yet.
    asked: VecDeque<Probe>,
}

/// A `Ping` or `PingReq` that the member sent.
struct Probe {
    to: Peer,
    seq: u64,
    target: Peer,
}

/// Converts and sorts updates.
fn news(updates: &[MemberUpdate]) -> Vec<Update> {
    let mut news: Vec<Update> = updates.iter().map(summarize).collect();
    sort(&mut news);
    news
}

pub(super) fn summarize(update: &MemberUpdate) -> Update {
    Update {
        peer: peer_named(&update.id.0),
        state: from_state(update.state),
        incarnation: update.incarnation,
    }
}

fn entry(member: &Member) -> Update {
    Update {
        peer: peer_named(&member.id.0),
        state: from_state(member.state),
        incarnation: member.incarnation,
    }
}

fn trace_message(from: Peer, to: Peer, message: &GossipMessage) {
    if trace::is_on() {
        trace::message(name(from), name(to), label(message));
    }
}

impl Single {
    pub(super) fn new(config: Config) -> Self {
        Self {
            node: GossipProtocol::new(id(SELF), address(SELF), to_config(config)),
            sent: Vec::new(),
            interval: config.interval,
            now: 0,
            timers: Timers::default(),
            answers: VecMap::new(),
            asked: VecDeque::new(),
        }
    }

    /// Starts timers, queues probes, and returns the actions other than timers.
    pub(super) fn perform_all(&mut self, actions: Vec<GossipAction>) -> Vec<Action> {
        if trace::is_on() {
            self.trace_state();
        }
        actions.into_iter().filter_map(|action| self.perform(action)).collect()
    }

    fn trace_state(&self) {
        trace::state(name(SELF), format_args!("knows {:?}", super::known(&self.node, SELF)));
    }

    fn perform(&mut self, action: GossipAction) -> Option<Action> {
        match action {
            GossipAction::ScheduleTimer { name, delay } => {
                self.timers.start(name, self.now + delay.as_millis() as u64);
                None
            }
            GossipAction::MembershipChange {
                member,
                old_state,
                new_state,
            } => Some(Action::Changed(
                peer_named(&member.0),
                from_state(old_state),
                from_state(new_state),
            )),
            GossipAction::Send { to, message } => {
                let to = peer_at(to);
                trace_message(SELF, to, &message);
                Some(match message {
                    GossipMessage::Ping { seq, .. } => {
                        self.asked.push_back(Probe { to, seq, target: to });
                        Action::Ping(to)
                    }
                    GossipMessage::PingReq { seq, target, .. } => {
                        let target = peer_named(&target.0);
                        self.asked.push_back(Probe { to, seq, target });
                        Action::PingReq(to, target)
                    }
                    GossipMessage::Ack { seq, from } => Action::Ack(to, seq, peer_named(&from.0)),
                    GossipMessage::Gossip { updates } => {
                        let summary = news(&updates);
                        self.sent.extend(updates);
                        Action::Gossip(to, summary)
                    }
                    GossipMessage::Sync { members } => {
                        let mut summary: Vec<Update> = members.iter().map(entry).collect();
                        sort(&mut summary);
                        self.sent.extend(members.into_iter().map(to_update));
                        Action::Sync(to, summary)
                    }
                    GossipMessage::SyncRequest { .. } => Action::SyncRequest(to),
                })
            }
        }
    }

    /// Delivers a message. Any probes that it causes are queued.
    pub(super) fn deliver(&mut self, from: Peer, message: GossipMessage) -> Vec<Action> {
        trace_message(from, SELF, &message);
        let actions = self.node.handle_message(address(from), message);
        self.perform_all(actions)
    }

    pub(super) fn behave(&mut self, peer: Peer, answers: Answers) {
        self.answers.insert(peer, answers);
    }

    /// Delivers a `PingReq`, and then the target's `Ack` if `answers` is true.
    pub(super) fn ping_req(&mut self, from: Peer, target: Peer, seq: u64, answers: bool) -> Vec<Action> {
        let request = GossipMessage::PingReq {
            seq,
            from: id(from),
            target: id(target),
        };
        let mut outputs = self.deliver(from, request);
        while let Some(asked) = self.asked.pop_front() {
            if answers && asked.to == target {
                let ack = GossipMessage::Ack {
                    seq: asked.seq,
                    from: id(target),
                };
                outputs.extend(self.deliver(target, ack));
            }
        }
        outputs
    }

    /// Delivers several `PingReq`s, and then the targets' `Ack`s in reverse order.
    pub(super) fn ping_reqs(&mut self, requests: Vec<(Peer, Peer, u64)>) -> Vec<Action> {
        let mut outputs = Vec::new();
        for (from, target, seq) in requests {
            let request = GossipMessage::PingReq {
                seq,
                from: id(from),
                target: id(target),
            };
            outputs.extend(self.deliver(from, request));
        }
        while let Some(asked) = self.asked.pop_back() {
            let ack = GossipMessage::Ack {
                seq: asked.seq,
                from: id(asked.to),
            };
            outputs.extend(self.deliver(asked.to, ack));
        }
        outputs
    }

    /// Runs one probe interval.
    pub(super) fn round(&mut self) -> Vec<Action> {
        let mut outputs = self.answer();
        outputs.extend(self.tick());
        outputs.extend(self.wait(self.interval));
        outputs
    }

    pub(super) fn tick(&mut self) -> Vec<Action> {
        trace::local("p0", "tick");
        let actions = self.node.tick();
        let mut outputs = self.perform_all(actions);
        outputs.extend(self.answer());
        outputs
    }

    pub(super) fn wait(&mut self, ms: u64) -> Vec<Action> {
        let (mut outputs, end) = (Vec::new(), self.now + ms);
        while let Some((at, name)) = self.timers.due(end) {
            self.now = self.now.max(at);
            trace::local("p0", &name);
            let actions = self.node.handle_timer(&name);
            outputs.extend(self.perform_all(actions));
            outputs.extend(self.answer());
        }
        self.now = end;
        outputs
    }

    pub(super) fn time_left(&self, timer: &str) -> Option<u64> {
        Some(self.timers.deadline(timer)?.saturating_sub(self.now))
    }

    /// Delivers the peers' responses to the queued probes.
    fn answer(&mut self) -> Vec<Action> {
        let mut outputs = Vec::new();
        while let Some(Probe { to, seq, target }) = self.asked.pop_front() {
            let behaves = |peer: Peer| self.answers.get(&peer).copied().unwrap_or(Answers::Always);
            let (seq, from) = match behaves(to) {
                Answers::Always if behaves(target) != Answers::Never => (seq, target),
                Answers::WithWrongSeq if to == target => (seq.wrapping_sub(1), target),
                Answers::WithWrongName if to == target => (seq, target + 1),
                _ => continue,
            };
            let source = if from == target { to } else { from };
            outputs.extend(self.deliver(source, GossipMessage::Ack { seq, from: id(from) }));
        }
        outputs
    }

    pub(super) fn select(&self, exclude: &[Peer], count: usize) -> Vec<Peer> {
        let exclude: HashSet<MemberId> = exclude.iter().copied().map(id).collect();
        let drawn = MemberSelector::select_random(&self.node, &exclude, count);
        drawn.iter().map(|member| peer_named(&member.0)).collect()
    }
}
