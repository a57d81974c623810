//! A simulated cluster. The script decides when and how often each message arrives.

use super::values::{number, reply, value, value_id, vote};
use ex12::{Acceptor, Learner, Phase1Message, Phase2Message, ProposalNumber, Proposer, Value};
use ex12_protocol::{AcceptorSet, Event, Events, LEARNERS, PROPOSERS, Reply, RoleIndex, ValueId, Vote};
use runner::collections::VecMap;
use runner::network::{Id, Network};

/// The number of attempts that R10 allows.
const ATTEMPTS: usize = 2;

/// Roles and the network between them.
pub struct Cluster {
    acceptors: Vec<Acceptor>,
    proposers: Vec<ProposerState>,
    learners: Vec<Learner>,
    network: Network<Address, Message>,
    events: Events,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Address {
    Proposer(usize),
    Acceptor(usize),
    Learner(usize),
}

#[derive(Clone)]
enum Message {
    Prepare(ProposalNumber),
    Reply(Phase1Message),
    Accept(ProposalNumber, Value),
    Accepted(ProposalNumber, Value),
}

fn name(address: Address) -> String {
    match address {
        Address::Proposer(p) => format!("p{p}"),
        Address::Acceptor(a) => format!("a{a}"),
        Address::Learner(l) => format!("learner {l}"),
    }
}

fn label(message: &Message) -> String {
    match message {
        Message::Prepare(proposal) => format!("Prepare {:?}", number(*proposal)),
        Message::Reply(message) => match reply(message) {
            Reply::Promise { number, accepted: None } => format!("Promise {number:?}"),
            Reply::Promise {
                number,
                accepted: Some((under, value_id)),
            } => format!("Promise {number:?}, has {under:?}={value_id}"),
            Reply::Nack { number, seen } => format!("Nack {number:?}, saw {seen:?}"),
            Reply::WrongKind => "invalid reply".to_owned(),
        },
        Message::Accept(proposal, value) => format!("Accept {:?}={}", number(*proposal), value_id(value)),
        Message::Accepted(proposal, value) => format!("Accepted {:?}={}", number(*proposal), value_id(value)),
    }
}

/// A proposer and the driver's records about it.
struct ProposerState {
    proposer: Proposer,
    /// The last reply that arrived from each acceptor.
    arrived: VecMap<usize, Id>,
    /// The number of calls to `accept`.
    own_values: ValueId,
    /// Whether `prepare` has been called.
    has_prepared: bool,
}

impl ProposerState {
    fn new(id: u64) -> Self {
        Self {
            proposer: Proposer::new(id),
            arrived: VecMap::new(),
            own_values: 0,
            has_prepared: false,
        }
    }
}

fn is_in(a: usize, reach: AcceptorSet) -> bool {
    reach >> a & 1 == 1
}

fn proposer(p: RoleIndex) -> usize {
    usize::from(p % PROPOSERS)
}

impl Cluster {
    /// New roles.
    pub fn new(acceptors: u8) -> Self {
        Self {
            acceptors: (0..u64::from(acceptors)).map(Acceptor::new).collect(),
            proposers: (0..u64::from(PROPOSERS)).map(ProposerState::new).collect(),
            learners: (0..u64::from(LEARNERS)).map(Learner::new).collect(),
            network: Network::new(name, label),
            events: Events::new(),
        }
    }

    /// A proposer prepares.
    pub fn campaign(&mut self, p: RoleIndex, reach: AcceptorSet, back: AcceptorSet) -> Events {
        let p = proposer(p);
        self.proposers[p].has_prepared = true;
        self.begin(p, reach, back);
        self.events()
    }

    /// Late prepares arrive.
    pub fn prepares_arrive(&mut self, p: RoleIndex, a: RoleIndex) -> Events {
        let (p, a) = (proposer(p), self.acceptor(a));
        let is_prepare = |message: &Message| matches!(message, Message::Prepare(_));
        for id in self
            .network
            .in_flight(Address::Proposer(p), Address::Acceptor(a), is_prepare)
        {
            self.ask(p, a, id);
        }
        self.events()
    }

    /// Answers under way arrive, or the last one again.
    pub fn replies_arrive(&mut self, p: RoleIndex, a: RoleIndex) -> Events {
        let (p, a) = (proposer(p), self.acceptor(a));
        let in_flight = self
            .network
            .in_flight(Address::Acceptor(a), Address::Proposer(p), |_| true);
        let again = self.proposers[p]
            .arrived
            .get(&a)
            .filter(|_| in_flight.is_empty())
            .copied();
        for id in in_flight.into_iter().chain(again) {
            self.hear(p, a, id);
        }
        self.events()
    }

    /// A proposer sends `Accept`.
    pub fn offer(&mut self, p: RoleIndex, reach: AcceptorSet) -> Events {
        let p = proposer(p);
        if self.proposers[p].has_prepared {
            self.spread(p, reach);
        }
        self.events()
    }

    /// Late offers arrive.
    pub fn offers_arrive(&mut self, p: RoleIndex, a: RoleIndex) -> Events {
        let (p, a) = (proposer(p), self.acceptor(a));
        let is_accept = |message: &Message| matches!(message, Message::Accept(..));
        for id in self
            .network
            .in_flight(Address::Proposer(p), Address::Acceptor(a), is_accept)
        {
            self.vote(a, id);
        }
        self.events()
    }

    /// A learner hears of all that an acceptor accepted.
    pub fn notify(&mut self, l: RoleIndex, a: RoleIndex) -> Events {
        let a = self.acceptor(a);
        self.notify_all(usize::from(l % LEARNERS), a);
        self.events()
    }

    /// A proposer is alone with some acceptors.
    pub fn stabilize(&mut self, p: RoleIndex, reach: AcceptorSet) -> Events {
        let p = proposer(p);
        for _ in 0..ATTEMPTS {
            self.begin(p, reach, reach);
            if 2 * self.spread(p, reach) > self.acceptors.len() {
                break;
            }
        }
        for a in (0..self.acceptors.len()).filter(|a| is_in(*a, reach)) {
            for l in 0..self.learners.len() {
                self.notify_all(l, a);
            }
        }
        self.events()
    }

    fn acceptor(&self, a: RoleIndex) -> usize {
        usize::from(a) % self.acceptors.len()
    }

    fn events(&mut self) -> Events {
        std::mem::take(&mut self.events)
    }

    /// Phase 1a, and what comes of it at once.
    fn begin(&mut self, p: usize, reach: AcceptorSet, back: AcceptorSet) {
        let Phase1Message::Prepare { proposal } = self.proposers[p].proposer.prepare() else {
            self.events.push(Event::Began(p as RoleIndex, None));
            return;
        };
        self.events.push(Event::Began(p as RoleIndex, Some(number(proposal))));
        let from = Address::Proposer(p);
        self.network.state(from, || format!("proposal {:?}", number(proposal)));
        for a in 0..self.acceptors.len() {
            let prepare = self
                .network
                .send(from, Address::Acceptor(a), Message::Prepare(proposal));
            // The reply overtakes older ones that are still in flight.
            if is_in(a, reach)
                && let Some(reply) = self.ask(p, a, prepare)
                && is_in(a, back)
            {
                self.hear(p, a, reply);
            }
        }
    }

    /// Delivers a message, possibly again.
    fn receive(&mut self, id: Id) -> Option<Message> {
        self.network.redeliver(id).map(|envelope| envelope.message)
    }

    /// Phase 1b. Returns the reply, which is in flight.
    fn ask(&mut self, p: usize, a: usize, id: Id) -> Option<Id> {
        let Message::Prepare(proposal) = self.receive(id)? else {
            return None;
        };
        let message: Phase1Message = self.acceptors[a].receive_prepare(proposal);
        let (from, reply) = (Address::Acceptor(a), reply(&message));
        self.events.push(Event::Asked(a as RoleIndex, number(proposal), reply));
        if let Reply::Promise { number, .. } = reply {
            self.network.state(from, || format!("promised {number:?}"));
        }
        Some(
            self.network
                .send_recorded(from, Address::Proposer(p), Message::Reply(message)),
        )
    }

    fn hear(&mut self, p: usize, a: usize, id: Id) {
        let Some(Message::Reply(message)) = self.receive(id) else {
            return;
        };
        self.events
            .push(Event::Heard(p as RoleIndex, a as RoleIndex, reply(&message)));
        self.proposers[p].arrived.insert(a, id);
        self.proposers[p].proposer.receive_promise(a as u64, message);
    }

    /// Phase 2a, and what comes of it at once; how many accept.
    fn spread(&mut self, p: usize, reach: AcceptorSet) -> usize {
        let total = self.acceptors.len();
        let state = &mut self.proposers[p];
        state.own_values += 1;
        let own = 100 * (p as ValueId + 1) + state.own_values;
        let Some(Phase2Message::Accept { proposal, value }) = state.proposer.accept(value(own), total) else {
            self.events.push(Event::Offered(p as RoleIndex, own, None));
            return 0;
        };
        let offered = (number(proposal), value_id(&value));
        self.events.push(Event::Offered(p as RoleIndex, own, Some(offered)));
        let mut accepting = 0;
        for a in 0..total {
            let message = Message::Accept(proposal, value.clone());
            let id = self.network.send(Address::Proposer(p), Address::Acceptor(a), message);
            accepting += usize::from(is_in(a, reach) && self.vote(a, id));
        }
        accepting
    }

    /// Phase 2b; whether the acceptor accepts. The first learner hears of it.
    fn vote(&mut self, a: usize, id: Id) -> bool {
        let Some(Message::Accept(proposal, value)) = self.receive(id) else {
            return false;
        };
        let message: Phase2Message = self.acceptors[a].receive_accept(proposal, value.clone());
        let vote = vote(&message);
        self.events
            .push(Event::Voted(a as RoleIndex, number(proposal), value_id(&value), vote));
        let from = Address::Acceptor(a);
        if !matches!(vote, Vote::Accepted(_)) {
            self.network.local(from, "rejects");
            return false;
        }
        self.network
            .state(from, || format!("accepted {:?}={}", number(proposal), value_id(&value)));
        for l in 0..self.learners.len() {
            let message = Message::Accepted(proposal, value.clone());
            let id = self.network.send_recorded(from, Address::Learner(l), message);
            if l == 0 {
                self.inform(l, a, id);
            }
        }
        true
    }

    /// Delivers an acceptor's acceptances newest first, since their order must not matter.
    fn notify_all(&mut self, l: usize, a: usize) {
        let accepted = self.network.recorded(Address::Acceptor(a), Address::Learner(l));
        for id in accepted.into_iter().rev() {
            self.inform(l, a, id);
        }
    }

    fn inform(&mut self, l: usize, a: usize, id: Id) {
        let Some(Message::Accepted(proposal, value)) = self.receive(id) else {
            return;
        };
        let told = Event::Told(l as RoleIndex, a as RoleIndex, number(proposal), value_id(&value));
        self.events.push(told);
        self.learners[l].learn(proposal, value, a as u64);
        let learned: Option<Value> = self.learners[l].learned_value(self.acceptors.len());
        self.events
            .push(Event::Learned(l as RoleIndex, learned.as_ref().map(value_id)));
        self.network.state(Address::Learner(l), || match &learned {
            Some(value) => format!("learned {}", value_id(value)),
            None => "undecided".to_owned(),
        });
    }
}
