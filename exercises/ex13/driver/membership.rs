//! Changes the voters of a cluster.

use ex13_protocol::{ID_STEP, Reply, UNREACHABLE};
use runner::sorting::sort;

use super::cluster::Cluster;
use super::replies::await_reply;

impl Cluster {
    /// Asks the leader once to make `voters` the voters.
    async fn change_at_leader(&self, voters: Vec<u64>) -> Reply {
        let Some(leader) = self.settle().await else {
            return Reply::NoSuchNode;
        };
        let changing = self.nodes[&leader].change_membership(voters);
        await_reply(changing, Some(leader), |()| Reply::Ok).await
    }

    /// Starts the new nodes among `voters`, and asks the leader for the change. After a success,
    /// isolates the removed nodes, which could disrupt the cluster by asking for votes.
    pub(super) async fn change_voters(&mut self, mut voters: Vec<u64>) -> Reply {
        self.bring_back().await;
        for id in &mut voters {
            while self.removed.contains(id) {
                *id += ID_STEP;
            }
            if !self.nodes.contains_key(id) {
                self.start_node(*id).await;
            }
        }

        let reply = self.change_at_leader(voters.clone()).await;
        self.finish_change(voters, reply).await
    }

    /// Like [`Self::change_voters`], but passes `nodes` on as they are, and takes back removed
    /// nodes. Such a node may depose the leader, so a refused request is repeated.
    pub(super) async fn change_exactly(&mut self, nodes: Vec<u8>) -> Reply {
        self.bring_back().await;

        let ids = Vec::from_iter(nodes.into_iter().map(|node| self.id_of(node)));
        for id in &ids {
            if self.removed.contains(id) {
                self.removed.retain(|removed| removed != id);
                self.router.reconnect(*id);
            }
            if !self.nodes.contains_key(id) {
                self.start_node(*id).await;
            }
        }

        let reply = self
            .retry_at_leader(async |_| self.change_at_leader(ids.clone()).await)
            .await;

        let mut voters = ids;
        sort(&mut voters);
        voters.dedup();
        self.finish_change(voters, reply).await
    }

    /// Records the new `voters` and isolates the removed nodes, if `reply` is a success. Returns `reply`.
    async fn finish_change(&mut self, voters: Vec<u64>, reply: Reply) -> Reply {
        if reply == Reply::Ok {
            let old_voters = std::mem::replace(&mut self.members, voters);
            for id in old_voters {
                if !self.members.contains(&id) {
                    self.router.isolate(id);
                    self.removed.push(id);
                }
            }
        }

        self.settle().await;
        reply
    }

    /// Asks the leader to add a voter that runs but is isolated.
    pub(super) async fn add_unreachable(&mut self) -> Reply {
        self.start_node(UNREACHABLE).await;
        self.router.isolate(UNREACHABLE);

        let mut voters = self.members.clone();
        voters.push(UNREACHABLE);
        self.change_at_leader(voters).await
    }

    /// Asks a follower to make the current members the voters.
    pub(super) async fn change_at_follower(&self) -> Reply {
        if let Some(leader) = self.settle().await
            && let Some(follower) = self.follower_of(leader)
        {
            let changing = follower.change_membership(self.members.clone());
            return await_reply(changing, Some(leader), |()| Reply::Ok).await;
        }
        Reply::NoSuchNode
    }
}
