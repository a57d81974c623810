//! A simulated group of honest replicas and traitors. The script decides when each link delivers.

use std::rc::Rc;

use ex24::{PbftMessage, PbftReplica};
use ex24_protocol::{
    ChangedLogs, Log, Logs, ReplicaId, ReplicaSet, Request, RequestId, TraitorMessage, Traitors, is_in_set, request,
};
use runner::collections::VecMap;
use runner::network::{Envelope, Network};

use super::broadcast::Broadcast;
use super::requests::{self, Digests};
use super::traitor::Traitor;

/// Bounds the work for replicas that never stop sending.
const MAX_BROADCASTS: usize = 2000;

/// Describes the state of a replica for a diagram.
fn describe(replica: &PbftReplica) -> String {
    let log = requests::log(replica.executed());
    let executed: Vec<Request> = log.into_iter().map(|(_, request_id)| Request(request_id)).collect();
    format!("v{} {executed:?}", replica.view())
}

/// Replicas and the network between them.
pub(super) struct Group {
    faults: u8,
    traitors: Traitors,
    digests: Digests,
    honest: VecMap<ReplicaId, PbftReplica>,
    network: Network<ReplicaId, Rc<Broadcast>>,
    /// All broadcasts of honest replicas. Traitors may quote them.
    broadcasts: Vec<Rc<Broadcast>>,
    /// The last reported log of each honest replica.
    reported_logs: VecMap<ReplicaId, Log>,
}

impl Group {
    /// Creates a group of `3 * faults + 1` replicas.
    pub(super) fn new(faults: u8, traitors: Traitors) -> Self {
        let total = 3 * faults + 1;

        let mut honest = VecMap::new();
        for id in 0..total {
            if !traitors.contains(faults, id) {
                honest.insert(id, PbftReplica::new(u64::from(id), u32::from(total)));
            }
        }

        Self {
            faults,
            traitors,
            digests: Digests::default(),
            honest,
            network: Network::new(|id| format!("r{id}"), |broadcast| broadcast.label()),
            broadcasts: Vec::new(),
            reported_logs: VecMap::new(),
        }
    }

    /// Returns replica `id`, if it is honest.
    pub(super) fn replica(&mut self, id: ReplicaId) -> Option<&mut PbftReplica> {
        self.honest.get_mut(&id)
    }

    /// Lets replica `id` propose a request. Returns whether the replica sends a message.
    pub(super) fn propose(&mut self, id: ReplicaId, request_id: RequestId) -> bool {
        let Some(replica) = self.replica(id) else { return false };

        let pre_prepare = replica.propose(request(request_id));
        let has_proposed = pre_prepare.is_some();
        self.broadcast_all(id, pre_prepare);
        has_proposed
    }

    /// Delivers the pending messages on one link.
    pub(super) fn deliver(&mut self, from: ReplicaId, to: ReplicaId) -> ChangedLogs {
        for id in self.network.in_flight(from, to, |_| true) {
            if let Some(envelope) = self.network.deliver(id) {
                self.dispatch(from, to, &envelope.message);
            }
        }
        self.changed_logs()
    }

    /// Delivers all messages ever sent on one link.
    pub(super) fn replay(&mut self, from: ReplicaId, to: ReplicaId) -> ChangedLogs {
        for id in self.network.recorded(from, to) {
            if let Some(envelope) = self.network.redeliver(id) {
                self.dispatch(from, to, &envelope.message);
            }
        }
        self.changed_logs()
    }

    /// Delivers messages until none is pending.
    pub(super) fn deliver_all(&mut self) -> ChangedLogs {
        while let Some(Envelope { from, to, message, .. }) = self.network.deliver_next() {
            self.dispatch(from, to, &message);
        }
        self.changed_logs()
    }

    /// Lets replica `id` request the next view.
    pub(super) fn suspect(&mut self, id: ReplicaId) {
        if let Some(replica) = self.replica(id) {
            let dossier = replica.request_view_change();
            self.broadcast(id, Broadcast::Dossier(dossier));
        }
    }

    /// Lets the traitor with this index, counted from 0, tell `lie` to the `recipients`.
    pub(super) fn lie(&mut self, traitor_index: u8, recipients: ReplicaSet, lie: &TraitorMessage) -> ChangedLogs {
        let liar = self.traitors.first(self.faults) + traitor_index % self.faults;

        let messages = self.traitor(liar).tell(lie);
        self.inject(liar, recipients, messages);
        self.changed_logs()
    }

    fn traitor(&mut self, id: ReplicaId) -> Traitor<'_> {
        Traitor {
            id: id.into(),
            digests: &mut self.digests,
            overheard: &self.broadcasts,
        }
    }

    /// Delivers the `messages` of a traitor at once to the honest replicas among the `recipients`.
    fn inject(&mut self, from: ReplicaId, recipients: ReplicaSet, messages: Vec<Broadcast>) {
        let messages: Vec<Rc<Broadcast>> = messages.into_iter().map(Rc::new).collect();
        let mut reached: Vec<ReplicaId> = self.honest.keys().copied().collect();
        reached.retain(|&id| is_in_set(recipients, id));

        for to in reached {
            for message in &messages {
                self.network.state(from, || "traitor".to_owned());
                if let Some(message) = self.network.transmit(from, to, Rc::clone(message)) {
                    self.dispatch(from, to, &message);
                }
            }
        }
    }

    /// Passes `broadcast` to the right method of replica `to`, and sends the answers. Each method
    /// is called in a function of its own, so that a missing method disables only that function.
    fn dispatch(&mut self, from: ReplicaId, to: ReplicaId, broadcast: &Broadcast) {
        match broadcast {
            Broadcast::Dossier(dossier) => self.dispatch_dossier(from, to, dossier),
            Broadcast::Message(message @ PbftMessage::NewView { .. }) => self.dispatch_new_view(from, to, message),
            Broadcast::Message(message) => self.dispatch_message(from, to, message),
        }
    }

    fn dispatch_dossier(&mut self, from: ReplicaId, to: ReplicaId, dossier: &[PbftMessage]) {
        if let Some(replica) = self.replica(to) {
            let answer = replica.on_view_change(u64::from(from), dossier);
            self.broadcast_all(to, answer);
        }
    }

    fn dispatch_new_view(&mut self, from: ReplicaId, to: ReplicaId, message: &PbftMessage) {
        if let Some(replica) = self.replica(to) {
            let answers = replica.on_new_view(u64::from(from), message);
            self.broadcast_all(to, answers);
        }
    }

    fn dispatch_message(&mut self, from: ReplicaId, to: ReplicaId, message: &PbftMessage) {
        if let Some(replica) = self.replica(to) {
            let answers = replica.receive(u64::from(from), message);
            self.broadcast_all(to, answers);
        }
    }

    /// Notes the state of the honest replica `from` for the diagram, and broadcasts its `messages`.
    fn broadcast_all(&mut self, from: ReplicaId, messages: impl IntoIterator<Item = PbftMessage>) {
        if let Some(replica) = self.honest.get(&from) {
            self.network.state(from, || describe(replica));
        }
        for message in messages {
            self.broadcast(from, Broadcast::Message(message));
        }
    }

    /// Sends `broadcast` to the other honest replicas. A dossier also goes to its sender.
    fn broadcast(&mut self, from: ReplicaId, broadcast: Broadcast) {
        if self.broadcasts.len() == MAX_BROADCASTS {
            return;
        }

        let is_dossier = matches!(broadcast, Broadcast::Dossier(_));
        let broadcast = Rc::new(broadcast);
        for &to in self.honest.keys() {
            if to != from || is_dossier {
                self.network.send_recorded(from, to, Rc::clone(&broadcast));
            }
        }
        self.broadcasts.push(broadcast);
    }

    /// Returns the logs that have changed since the last call.
    fn changed_logs(&mut self) -> ChangedLogs {
        let mut changed = Logs::new();
        for (id, replica) in &self.honest {
            let log = requests::log(replica.executed());
            let reported = self.reported_logs.entry(*id).or_default();
            if *reported != log {
                reported.clone_from(&log);
                changed.push((*id, log));
            }
        }
        ChangedLogs(changed)
    }
}
