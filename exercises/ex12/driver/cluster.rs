//! A simulated cluster. The script decides when and how often each message arrives.

use ex12::{Acceptor, Learner, Phase1Message, Phase2Message, Proposer, Value};
use ex12_protocol::{AcceptorSet, Event, Events, LEARNERS, Named, PROPOSERS, Reply, RoleIndex, ValueId, Vote, is_in};
use runner::collections::VecMap;
use runner::network::{Id, Network};

use super::messages::{Address, Message, label, label_number, label_proposal, name};
use super::{decode, encode};

/// The number of attempts that R12 allows.
const ATTEMPTS: usize = 2;
/// The learner that hears of each acceptance at once.
const PROMPT_LEARNER: RoleIndex = 0;
/// The size of each proposer's range of values: p0 wants 101, 102 and so on, and p1 wants 201.
const VALUES_PER_PROPOSER: ValueId = 100;

/// Roles and the network between them.
pub(super) struct Cluster {
    acceptors: Vec<Acceptor>,
    proposers: Vec<ProposerState>,
    learners: Vec<Learner>,
    network: Network<Address, Message>,
    /// The events of the current step.
    events: Vec<Event>,
}

/// A proposer and the driver's records about it.
struct ProposerState {
    proposer: Proposer,
    /// The last reply that arrived from each acceptor.
    last_replies: VecMap<RoleIndex, Id>,
    /// The value of the last call to `accept`. Each call gets a new value.
    last_own_value: ValueId,
    /// Whether `prepare` has been called.
    has_prepared: bool,
}

impl ProposerState {
    fn new(id: u64) -> Self {
        Self {
            proposer: Proposer::new(id),
            last_replies: VecMap::new(),
            last_own_value: VALUES_PER_PROPOSER * (id + 1),
            has_prepared: false,
        }
    }
}

impl Cluster {
    /// Creates the roles of a cluster with this many `acceptors`.
    pub(super) fn new(acceptors: usize) -> Self {
        Self {
            acceptors: (0..acceptors as u64).map(Acceptor::new).collect(),
            proposers: (0..PROPOSERS as u64).map(ProposerState::new).collect(),
            learners: (0..LEARNERS as u64).map(Learner::new).collect(),
            network: Network::new(name, label),
            events: Vec::new(),
        }
    }

    /// Returns the events since the last call.
    pub(super) fn take_events(&mut self) -> Events {
        Events(std::mem::take(&mut self.events))
    }

    /// Runs phase 1 with the acceptors of `reach`, of which only `back` get their reply through.
    pub(super) fn campaign(&mut self, proposer: RoleIndex, reach: AcceptorSet, back: AcceptorSet) {
        self.broadcast_prepare(proposer % PROPOSERS, reach, back);
    }

    /// Runs phase 2 with the acceptors of `reach`, if the proposer has ever prepared.
    pub(super) fn offer(&mut self, proposer: RoleIndex, reach: AcceptorSet) {
        let proposer = proposer % PROPOSERS;
        if self.proposers[proposer].has_prepared {
            self.broadcast_accept(proposer, reach);
        }
    }

    /// Delivers the `Prepare` messages in flight from `proposer` to `acceptor`, oldest first.
    pub(super) fn deliver_late_prepares(&mut self, proposer: RoleIndex, acceptor: RoleIndex) {
        let proposer = proposer % PROPOSERS;
        let acceptor = acceptor % self.acceptors.len();

        let is_prepare = |message: &Message| matches!(message, Message::Prepare(_));
        let late = self
            .network
            .in_flight(Address::Proposer(proposer), Address::Acceptor(acceptor), is_prepare);
        for id in late {
            self.deliver_prepare(proposer, acceptor, id);
        }
    }

    /// Delivers the replies in flight from `acceptor` to `proposer`. If there are none, delivers
    /// the last reply again.
    pub(super) fn deliver_late_replies(&mut self, proposer: RoleIndex, acceptor: RoleIndex) {
        let proposer = proposer % PROPOSERS;
        let acceptor = acceptor % self.acceptors.len();

        let mut late = self
            .network
            .in_flight(Address::Acceptor(acceptor), Address::Proposer(proposer), |_| true);
        if late.is_empty() {
            late.extend(self.proposers[proposer].last_replies.get(&acceptor));
        }

        for id in late {
            self.deliver_reply(proposer, acceptor, id);
        }
    }

    /// Delivers the `Accept` messages in flight from `proposer` to `acceptor`, oldest first.
    pub(super) fn deliver_late_accepts(&mut self, proposer: RoleIndex, acceptor: RoleIndex) {
        let proposer = proposer % PROPOSERS;
        let acceptor = acceptor % self.acceptors.len();

        let is_accept = |message: &Message| matches!(message, Message::Accept(..));
        let late = self
            .network
            .in_flight(Address::Proposer(proposer), Address::Acceptor(acceptor), is_accept);
        for id in late {
            self.deliver_accept(acceptor, id);
        }
    }

    /// Tells `learner` of all acceptances of `acceptor`. The newest comes first, since their order
    /// must not matter.
    pub(super) fn notify(&mut self, learner: RoleIndex, acceptor: RoleIndex) {
        let learner = learner % LEARNERS;
        let acceptor = acceptor % self.acceptors.len();

        let acceptances = self
            .network
            .recorded(Address::Acceptor(acceptor), Address::Learner(learner));
        for id in acceptances.into_iter().rev() {
            self.deliver_accepted(learner, acceptor, id);
        }
    }

    /// Leaves `proposer` alone with the acceptors of `reach` until a majority accepts, for at most
    /// [`ATTEMPTS`] proposals. These acceptors then notify every learner.
    pub(super) fn stabilize(&mut self, proposer: RoleIndex, reach: AcceptorSet) {
        let proposer = proposer % PROPOSERS;
        let total = self.acceptors.len();

        for _ in 0..ATTEMPTS {
            self.broadcast_prepare(proposer, reach, reach);
            let acceptances = self.broadcast_accept(proposer, reach);
            if 2 * acceptances > total {
                break;
            }
        }

        for acceptor in (0..total).filter(|acceptor| is_in(*acceptor, reach)) {
            for learner in 0..LEARNERS {
                self.notify(learner, acceptor);
            }
        }
    }

    /// Phase 1a: sends a new `Prepare` to every acceptor. Delivers it at once to the acceptors of
    /// `reach`, and delivers their replies if they are also in `back`.
    fn broadcast_prepare(&mut self, proposer: RoleIndex, reach: AcceptorSet, back: AcceptorSet) {
        let state = &mut self.proposers[proposer];
        state.has_prepared = true;
        let Phase1Message::Prepare { proposal } = state.proposer.prepare() else {
            self.events.push(Event::Began { proposer, number: None });
            return;
        };

        let sender = Address::Proposer(proposer);
        let number = encode::number(proposal);
        self.events.push(Event::Began {
            proposer,
            number: Some(number),
        });
        self.network
            .state(sender, || format!("prepares {}", label_number(number)));

        for acceptor in 0..self.acceptors.len() {
            let prepare = self
                .network
                .send(sender, Address::Acceptor(acceptor), Message::Prepare(proposal));
            if !is_in(acceptor, reach) {
                continue;
            }

            // The reply overtakes older replies that are still in flight.
            let reply = self.deliver_prepare(proposer, acceptor, prepare);
            if let Some(reply) = reply
                && is_in(acceptor, back)
            {
                self.deliver_reply(proposer, acceptor, reply);
            }
        }
    }

    /// Takes the message `id` from the network, or a duplicate if the message has arrived before.
    fn receive(&mut self, id: Id) -> Option<Message> {
        self.network.redeliver(id).map(|envelope| envelope.message)
    }

    /// Phase 1b: hands the `Prepare` with this `id` to `acceptor`. Returns the ID of the reply,
    /// which is in flight.
    fn deliver_prepare(&mut self, proposer: RoleIndex, acceptor: RoleIndex, id: Id) -> Option<Id> {
        let Message::Prepare(proposal) = self.receive(id)? else {
            return None;
        };
        let message: Phase1Message = self.acceptors[acceptor].receive_prepare(proposal);

        let sender = Address::Acceptor(acceptor);
        let number = encode::number(proposal);
        let reply = encode::reply(&message);
        self.events.push(Event::Asked {
            acceptor,
            number,
            reply,
        });
        if let Reply::Promise { number, .. } = reply {
            self.network
                .state(sender, || format!("has promised {}", label_number(number)));
        }

        let receiver = Address::Proposer(proposer);
        Some(self.network.send_recorded(sender, receiver, Message::Reply(message)))
    }

    /// Hands the reply with this `id`, which `acceptor` has sent, to `proposer`.
    fn deliver_reply(&mut self, proposer: RoleIndex, acceptor: RoleIndex, id: Id) {
        let Some(Message::Reply(message)) = self.receive(id) else {
            return;
        };
        let reply = encode::reply(&message);
        self.events.push(Event::Heard {
            proposer,
            acceptor,
            reply,
        });

        let state = &mut self.proposers[proposer];
        state.last_replies.insert(acceptor, id);
        state.proposer.receive_promise(acceptor as u64, message);
    }

    /// Phase 2a: calls `accept` with a new value, and sends the `Accept`, if any, to every
    /// acceptor. Delivers it at once to the acceptors of `reach`, and returns how many of them
    /// accept.
    fn broadcast_accept(&mut self, proposer: RoleIndex, reach: AcceptorSet) -> usize {
        let total = self.acceptors.len();
        let state = &mut self.proposers[proposer];
        state.last_own_value += 1;
        let own = state.last_own_value;

        let Some(Phase2Message::Accept { proposal, value }) = state.proposer.accept(decode::value(own), total) else {
            self.events.push(Event::Offered {
                proposer,
                own,
                offer: None,
            });
            return 0;
        };
        let offer = Some(encode::proposal(proposal, &value));
        self.events.push(Event::Offered { proposer, own, offer });

        let sender = Address::Proposer(proposer);
        let mut acceptances = 0;
        for acceptor in 0..total {
            let message = Message::Accept(proposal, value.clone());
            let id = self.network.send(sender, Address::Acceptor(acceptor), message);
            if is_in(acceptor, reach) && self.deliver_accept(acceptor, id) {
                acceptances += 1;
            }
        }
        acceptances
    }

    /// Phase 2b: hands the `Accept` with this `id` to `acceptor`, and returns whether the acceptor
    /// accepts. An acceptance is sent to every learner, but reaches only [`PROMPT_LEARNER`] at
    /// once.
    fn deliver_accept(&mut self, acceptor: RoleIndex, id: Id) -> bool {
        let Some(Message::Accept(number, value)) = self.receive(id) else {
            return false;
        };
        let answer: Phase2Message = self.acceptors[acceptor].receive_accept(number, value.clone());

        let proposal = encode::proposal(number, &value);
        let vote = encode::vote(&answer);
        self.events.push(Event::Voted {
            acceptor,
            proposal,
            vote,
        });

        let sender = Address::Acceptor(acceptor);
        if !matches!(vote, Vote::Accepted(_)) {
            self.network.local(sender, "Rejected");
            return false;
        }
        self.network
            .state(sender, || format!("has accepted {}", label_proposal(proposal)));

        for learner in 0..LEARNERS {
            let message = Message::Accepted(number, value.clone());
            let id = self.network.send_recorded(sender, Address::Learner(learner), message);
            if learner == PROMPT_LEARNER {
                self.deliver_accepted(learner, acceptor, id);
            }
        }
        true
    }

    /// Hands the acceptance with this `id` to `learner`, and then asks for the learned value.
    fn deliver_accepted(&mut self, learner: RoleIndex, acceptor: RoleIndex, id: Id) {
        let Some(Message::Accepted(number, value)) = self.receive(id) else {
            return;
        };
        let proposal = encode::proposal(number, &value);
        self.events.push(Event::Told {
            learner,
            acceptor,
            proposal,
        });
        self.learners[learner].learn(number, value, acceptor as u64);

        let learned: Option<Value> = self.learners[learner].learned_value(self.acceptors.len());
        let value_id = learned.as_ref().map(encode::value);
        self.events.push(Event::Learned { learner, value_id });
        self.network.state(Address::Learner(learner), || match value_id {
            Some(value_id) => format!("has learned {:?}", Named(value_id)),
            None => "undecided".to_owned(),
        });
    }
}
