//! Runs a single member, with simulated peers and timers.

use super::clock::Clock;
use super::convert::{
    from_state, id, known_peers, member_as_update, peer_of, summarize, sync_of_alive, to_config, to_message, to_update,
};
use super::describe::label;
use super::timers::Timers;
use ex04::{GossipAction, GossipMessage, GossipProtocol, MemberUpdate};
use ex04_protocol::{
    Action, Answers, Config, LONGEST_WAIT, Peer, PingReq, Request, SELF, SHORT_INTERVAL, State, TimedCall, Update,
    address, name, peer_at, show_updates,
};
use runner::collections::VecMap;
use runner::sorting::sort;
use runner::trace;
use std::collections::VecDeque;
use std::sync::OnceLock;

/// The member and its environment.
pub(super) struct Single {
    pub(super) node: GossipProtocol,
    config: Config,
    clock: Clock,
    timers: Timers,
    answers: VecMap<Peer, Answers>,
    /// Probes that have not reached their receivers yet.
    probes_in_flight: VecDeque<Probe>,
    /// A trial run is no part of the script, so diagrams omit its events.
    is_trial: bool,
}

/// A `Ping` or `PingReq` that the member sent. The receiver of a `Ping` is also its target.
struct Probe {
    to: Peer,
    seq: u64,
    target: Peer,
}

impl Probe {
    /// Returns the `Ack` that the receiver sends if the target answers. The text does not fix the
    /// fields of a relayed `Ack`, so the submission plays the relay.
    fn ack(&self) -> Option<GossipMessage> {
        let target_ack = |seq| GossipMessage::Ack {
            seq,
            from: id(self.target),
        };
        if self.to == self.target {
            return Some(target_ack(self.seq));
        }

        let mut relay = GossipProtocol::new(id(self.to), address(self.to), to_config(Config::default()));
        relay.handle_message(address(SELF), sync_of_alive([SELF, self.target]));

        let request = GossipMessage::PingReq {
            seq: self.seq,
            from: id(SELF),
            target: id(self.target),
        };
        let mut actions = relay.handle_message(address(SELF), request);
        while let Some(action) = actions.pop() {
            let GossipAction::Send { to, message } = action else {
                continue;
            };
            match message {
                GossipMessage::Ping { seq, .. } if to == address(self.target) => {
                    actions.extend(relay.handle_message(to, target_ack(seq)));
                }
                GossipMessage::Ack { .. } if to == address(SELF) => return Some(message),
                _ => {}
            }
        }
        None
    }
}

/// Returns the summaries of `updates`, sorted.
fn summarize_all(updates: Vec<MemberUpdate>) -> Vec<Update> {
    let mut summaries: Vec<Update> = updates.iter().map(summarize).collect();
    sort(&mut summaries);
    summaries
}

impl Single {
    pub(super) fn new(config: Config, clock: Clock) -> Self {
        Self {
            node: GossipProtocol::new(id(SELF), address(SELF), to_config(config)),
            config,
            clock,
            timers: Timers::default(),
            answers: VecMap::new(),
            probes_in_flight: VecDeque::new(),
            is_trial: false,
        }
    }

    /// Replaces the member with a new one that has the same settings.
    pub(super) fn restart(&mut self) {
        *self = Self::new(self.config, self.clock);
    }

    /// Returns the peers that never answer.
    pub(super) fn silent_peers(&self) -> Vec<Peer> {
        let silent = self.answers.iter().filter(|(_, answers)| **answers == Answers::Never);
        silent.map(|(peer, _)| *peer).collect()
    }

    /// Starts timers, queues probes, and returns the actions other than timers.
    pub(super) fn perform_all(&mut self, actions: Vec<GossipAction>) -> Vec<Action> {
        if self.is_traced() {
            self.trace_state();
        }
        actions.into_iter().filter_map(|action| self.perform(action)).collect()
    }

    /// Like [`Self::perform_all`], and attributes each change to `origin`.
    fn perform_timed(&mut self, origin: TimedCall, requested: Vec<GossipAction>) -> Vec<Action> {
        let mut actions = self.perform_all(requested);
        for action in &mut actions {
            if let Action::Changed { call, .. } = action {
                *call = Some(origin);
            }
        }
        actions
    }

    fn is_traced(&self) -> bool {
        trace::is_on() && !self.is_trial
    }

    fn trace_message(&self, from: Peer, to: Peer, message: &GossipMessage) {
        if self.is_traced() {
            trace::message(name(from), name(to), label(message));
        }
    }

    fn trace_call(&self, call: impl std::fmt::Display) {
        if self.is_traced() {
            trace::local(name(SELF), call);
        }
    }

    fn trace_state(&self) {
        trace::state(name(SELF), show_updates(&known_peers(&self.node, SELF)));
    }

    /// Performs one action, and returns its form in the protocol. A timer has no such form.
    #[allow(unreachable_patterns, reason = "a submission may have more variants")]
    fn perform(&mut self, action: GossipAction) -> Option<Action> {
        match action {
            GossipAction::ScheduleTimer { name, delay } => {
                self.timers.start(name, delay, self.clock);
                None
            }
            GossipAction::MembershipChange {
                member,
                old_state,
                new_state,
            } => Some(Action::Changed {
                peer: peer_of(&member),
                old: from_state(old_state),
                new: from_state(new_state),
                call: None,
            }),
            GossipAction::Send { to, message } => self.send(peer_at(to), message),
            _ => None,
        }
    }

    /// Records a message of the member to the peer `to`, and queues the message if it is a probe.
    fn send(&mut self, to: Peer, message: GossipMessage) -> Option<Action> {
        self.trace_message(SELF, to, &message);
        let action = match message {
            GossipMessage::Ping { seq, .. } => {
                self.probes_in_flight.push_back(Probe { to, seq, target: to });
                Action::Ping(to)
            }
            GossipMessage::PingReq { seq, target, .. } => {
                let target = peer_of(&target);
                self.probes_in_flight.push_back(Probe { to, seq, target });
                Action::PingReq { to, target }
            }
            GossipMessage::Ack { seq, from } => {
                let from = peer_of(&from);
                Action::Ack { to, seq, from }
            }
            GossipMessage::Gossip { updates } => {
                let updates = summarize_all(updates);
                Action::Gossip { to, updates }
            }
            GossipMessage::Sync { members } => {
                let members = summarize_all(members.into_iter().map(member_as_update).collect());
                Action::Sync { to, members }
            }
            _ => return None,
        };
        Some(action)
    }

    /// Delivers a message from the address of `source`. Any probes that it causes are queued.
    pub(super) fn deliver(&mut self, source: Peer, message: GossipMessage) -> Vec<Action> {
        self.trace_message(source, SELF, &message);
        let actions = self.node.handle_message(address(source), message);
        self.perform_all(actions)
    }

    pub(super) fn behave(&mut self, peer: Peer, answers: Answers) {
        self.answers.insert(peer, answers);
    }

    /// Delivers `PingReq`s, and then the targets' `Ack`s in reverse order. Probes of other peers
    /// stay in flight.
    pub(super) fn deliver_ping_reqs(&mut self, requests: &[PingReq]) -> Vec<Action> {
        let mut actions = Vec::new();
        for &request in requests {
            actions.extend(self.deliver(request.from, to_message(Request::PingReq(request))));
        }

        let mut other_probes = VecDeque::new();
        while let Some(probe) = self.probes_in_flight.pop_back() {
            let is_to_a_target = requests.iter().any(|request| request.target == probe.to);
            let is_ping = probe.to == probe.target;
            if is_ping
                && is_to_a_target
                && let Some(ack) = probe.ack()
            {
                actions.extend(self.deliver(probe.to, ack));
            } else {
                other_probes.push_front(probe);
            }
        }
        self.probes_in_flight = other_probes;
        actions
    }

    /// Runs one probe interval.
    pub(super) fn run_round(&mut self) -> Vec<Action> {
        let mut actions = self.answer_probes();
        actions.extend(self.tick());
        actions.extend(self.wait(self.config.interval));
        actions
    }

    /// Calls `tick`, and delivers the peers' answers.
    pub(super) fn tick(&mut self) -> Vec<Action> {
        self.trace_call("tick");
        let requested = self.node.tick();

        let mut actions = self.perform_timed(TimedCall::Tick, requested);
        actions.extend(self.answer_probes());
        actions
    }

    /// Advances the time by `ms`, and fires the timers that expire. Peers answer before each timer.
    pub(super) fn wait(&mut self, ms: u64) -> Vec<Action> {
        let end = self.clock.now + ms;
        let mut actions = self.answer_probes();

        while let Some(timer) = self.timers.pop_expired(end) {
            self.clock.advance_to(timer.deadline);
            self.trace_call(format_args!("handle_timer({:?})", timer.name));

            let requested = timer.fire(&mut self.node);
            actions.extend(self.perform_timed(TimedCall::HandleTimer, requested));
            actions.extend(self.answer_probes());
        }
        self.clock.advance_to(end);
        actions
    }

    /// Delivers the peers' responses to the probes in flight.
    fn answer_probes(&mut self) -> Vec<Action> {
        let mut actions = Vec::new();
        while let Some(probe) = self.probes_in_flight.pop_front() {
            let is_receiver_reachable = self.behaviour_of(probe.to) == Answers::Always;
            let is_target_running = self.behaviour_of(probe.target) != Answers::Never;
            if is_receiver_reachable
                && is_target_running
                && let Some(ack) = probe.ack()
            {
                actions.extend(self.deliver(probe.to, ack));
            }
        }
        actions
    }

    fn behaviour_of(&self, peer: Peer) -> Answers {
        self.answers.get(&peer).copied().unwrap_or(Answers::Always)
    }
}

/// Returns the clock for a script with `config`. Trial runs show what the submission needs.
pub(super) fn choose_clock(config: Config) -> Clock {
    static CHOSEN: OnceLock<Clock> = OnceLock::new();
    if config.interval != SHORT_INTERVAL {
        return Clock::default();
    }

    let keeps_suspect = |incarnations| run_trial(incarnations).iter().any(|it| it.state == State::Suspect);
    *CHOSEN.get_or_init(|| Clock {
        now: 0,
        sleeps: run_trial(1).len() > 1,
        fires_every_timer: keeps_suspect(2) && !keeps_suspect(1),
        discards_timers: false,
    })
}

/// Fires the timers of probes, suspicions and retention in a trial run. Panics if the submission does.
pub(super) fn try_timers() {
    static HAS_RETURNED: OnceLock<()> = OnceLock::new();
    HAS_RETURNED.get_or_init(|| {
        run_trial(1);
    });
}

/// Returns the peers that a member still knows after a long time on the default clock. Two of three
/// peers are silent, and one is reported as a suspect with this number of `incarnations`.
fn run_trial(incarnations: u64) -> Vec<Update> {
    let config = Config {
        retention: 3,
        ..Config::default()
    };
    let mut single = Single::new(config, Clock::default());
    single.is_trial = true;
    single.behave(2, Answers::Never);
    single.behave(3, Answers::Never);

    single.deliver(1, sync_of_alive(1..=3));
    let suspicion = |incarnation| Update {
        peer: 3,
        state: State::Suspect,
        incarnation,
    };
    let updates = (0..incarnations).map(suspicion).map(to_update).collect();
    single.deliver(1, GossipMessage::Gossip { updates });

    for _ in 0..LONGEST_WAIT {
        single.run_round();
        if known_peers(&single.node, SELF).len() <= 1 {
            break;
        }
    }
    known_peers(&single.node, SELF)
}
