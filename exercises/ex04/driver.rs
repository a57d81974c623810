//! Executes protocol steps on the API of the exercise.

mod clock;
mod cluster;
mod convert;
mod describe;
mod single;
mod timers;
mod views;

use clock::Clock;
use cluster::Cluster;
use convert::{
    id, known_peers, member_as_update, peer_of, set_ids, sorted_metadata, to_member, to_message, to_record, to_update,
};
use ex04::{GossipAction, GossipConfig, GossipMessage, Member, MemberUpdate};
use ex04_protocol::{
    Action, Activity, Answers, Config, LONGEST_WAIT, Mesh, Metadata, Outdated, Peer, PingReq, Record, Request, SELF,
    State, Update, Wait, address, name, peer_at,
};
use runner::sorting::sort;
use single::Single;
use std::collections::HashMap;

/// The peer that sends the messages with a full record.
const RECORD_SENDER: Peer = 1;

/// The rounds by which each silent peer prolongs a wait, since a tick probes only one peer.
const ROUNDS_PER_SILENT_PEER: usize = 4;

/// A single member and a cluster.
pub struct Driver {
    single: Single,
    cluster: Option<Cluster>,
    has_enabled_timers: bool,
}

impl Default for Driver {
    fn default() -> Self {
        set_ids(Vec::new());

        Self {
            single: Single::new(Config::default(), Clock::default()),
            cluster: Default::default(),
            has_enabled_timers: false,
        }
    }
}

impl Driver {
    /// Returns the cluster, which is empty if no step has created one.
    fn current_cluster(&mut self) -> &mut Cluster {
        self.cluster.get_or_insert_with(Cluster::empty)
    }

    /// Returns the clock of a new member or cluster with `config`.
    fn new_clock(&self, config: Config) -> Clock {
        Clock {
            discards_timers: config.has_optional_timers && !self.has_enabled_timers,
            ..single::choose_clock(config)
        }
    }
}

impl Mesh for Driver {
    fn enable_timers(&mut self) {
        single::try_timers();
        self.has_enabled_timers = true;
    }

    fn configure(&mut self, config: Config) {
        self.single = Single::new(config, self.new_clock(config));
    }

    fn rename(&mut self, ids: Vec<String>) {
        set_ids(ids);
        self.single.restart();
    }

    fn default_config(&mut self) -> Vec<u64> {
        let config = GossipConfig::default();
        vec![
            config.probe_interval,
            config.probe_timeout,
            config.indirect_probes as u64,
            config.suspicion_multiplier.into(),
            config.fanout as u64,
            config.max_piggyback as u64,
            config.dead_retention,
        ]
    }

    fn bootstrap(&mut self, seeds: Vec<Peer>) -> Vec<Peer> {
        let actions = self.single.node.bootstrap(seeds.into_iter().map(address).collect());

        let mut asked = Vec::new();
        for action in &actions {
            if let GossipAction::Send { to, message } = action
                && let GossipMessage::SyncRequest { from } = message
                && *from == id(SELF)
            {
                asked.push(peer_at(*to));
            }
        }
        self.single.perform_all(actions);

        sort(&mut asked);
        asked.dedup();
        asked
    }

    fn sync(&mut self, updates: Vec<Update>) -> Vec<Action> {
        let from = ex04_protocol::sender(&updates);
        let members = updates.into_iter().map(to_member).collect();
        self.single.deliver(from, GossipMessage::Sync { members })
    }

    fn gossip(&mut self, from: Peer, updates: Vec<Update>) -> Vec<Action> {
        let updates = updates.into_iter().map(to_update).collect();
        self.single.deliver(from, GossipMessage::Gossip { updates })
    }

    fn sync_request(&mut self, from: Peer) -> Vec<Action> {
        self.single.deliver(from, GossipMessage::SyncRequest { from: id(from) })
    }

    fn ping_reqs(&mut self, requests: Vec<PingReq>) -> Vec<Action> {
        self.single.deliver_ping_reqs(&requests)
    }

    fn behave(&mut self, peer: Peer, answers: Answers) {
        self.single.behave(peer, answers);
    }

    fn pass(&mut self, rounds: u16) -> Activity {
        let mut actions = Vec::new();
        for _ in 0..rounds {
            actions.extend(self.single.run_round());
        }
        Activity(actions)
    }

    fn pass_until_gone(&mut self, peer: Peer) -> Activity {
        let is_active = |member: &Update| member.peer == peer && matches!(member.state, State::Alive | State::Suspect);

        let mut actions = Vec::new();
        for _ in 0..LONGEST_WAIT {
            if !known_peers(&self.single.node, SELF).iter().any(is_active) {
                break;
            }
            actions.extend(self.single.run_round());
        }
        Activity(actions)
    }

    fn pass_until_all_gone(&mut self) {
        let silent = self.single.silent_peers();
        let is_awaited =
            |member: &Update| matches!(member.state, State::Alive | State::Suspect) && silent.contains(&member.peer);

        for _ in 0..usize::from(LONGEST_WAIT) + ROUNDS_PER_SILENT_PEER * silent.len() {
            if !known_peers(&self.single.node, SELF).iter().any(is_awaited) {
                break;
            }
            self.single.run_round();
        }
    }

    fn update_metadata(&mut self, key: String, value: String) -> Vec<Action> {
        let actions = self.single.node.update_metadata(key, value);
        self.single.perform_all(actions)
    }

    fn metadata(&mut self, peer: Peer) -> Option<Metadata> {
        self.single.node.get_metadata(&id(peer)).map(sorted_metadata)
    }

    fn gossip_record(&mut self, record: Record) -> Vec<Action> {
        let updates = vec![MemberUpdate {
            address: record.address.map(address),
            metadata: record.metadata.map(HashMap::from_iter),
            ..to_update(record.update)
        }];
        self.single.deliver(RECORD_SENDER, GossipMessage::Gossip { updates })
    }

    fn sync_record(&mut self, record: Record) -> Vec<Action> {
        let members = vec![Member {
            address: address(record.address.unwrap_or(record.update.peer)),
            metadata: HashMap::from_iter(record.metadata.unwrap_or_default()),
            ..to_member(record.update)
        }];
        self.single.deliver(RECORD_SENDER, GossipMessage::Sync { members })
    }

    fn stored(&mut self, peer: Peer) -> Option<Record> {
        let members = self.single.node.all_members();
        let member = members.into_iter().find(|member| member.id == id(peer))?;
        Some(to_record(&member_as_update(member.clone())))
    }

    fn receive(&mut self, source: Peer, request: Request) -> Vec<Action> {
        self.single.deliver(source, to_message(request))
    }

    fn tick(&mut self) -> Vec<Action> {
        self.single.tick()
    }

    fn wait(&mut self, ms: u64) -> Vec<Action> {
        self.single.wait(ms)
    }

    fn members(&mut self) -> Vec<Update> {
        known_peers(&self.single.node, SELF)
    }

    fn is_alive(&mut self, peer: Peer) -> bool {
        self.single.node.is_alive(&id(peer))
    }

    fn alive_members(&mut self) -> Vec<String> {
        let members = self.single.node.alive_members();

        let mut peers: Vec<Peer> = members.iter().map(|member| peer_of(&member.id)).collect();
        peers.retain(|peer| *peer != SELF);
        sort(&mut peers);
        peers.into_iter().map(name).collect()
    }

    fn cluster_size(&mut self) -> usize {
        self.single.node.cluster_size()
    }

    fn cluster(&mut self, members: u16, config: Config) {
        self.cluster = Some(Cluster::connected(members, config, self.new_clock(config)));
    }

    fn run(&mut self, rounds: u16) -> Option<Outdated> {
        views::run_and_find_accused(self.current_cluster(), rounds)
    }

    fn join(&mut self, seed: Peer) {
        self.current_cluster().join(seed);
    }

    fn spread(&mut self, member: Peer) -> Wait {
        let cluster = self.current_cluster();
        cluster.change_metadata(member);
        views::wait_for_metadata(cluster, member)
    }

    fn publish_all(&mut self, member: Peer, entries: Metadata) {
        for (key, value) in entries {
            self.current_cluster().publish(member, key, value);
        }
    }

    fn accuse(&mut self, member: Peer) {
        self.current_cluster().accuse(member);
    }

    fn accuse_late(&mut self, member: Peer) {
        self.current_cluster().accuse_at(member, 0);
    }

    fn kill(&mut self, member: Peer) {
        self.current_cluster().kill(member);
    }

    fn depart(&mut self, member: Peer) {
        self.current_cluster().depart(member);
    }

    fn until(&mut self, member: Peer, state: State) -> Wait {
        views::wait_for_state(self.current_cluster(), member, state)
    }

    fn until_met(&mut self) -> Wait {
        views::wait_until_all_know_all(self.current_cluster())
    }
}
