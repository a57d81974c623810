//! The workload of the budget: an idle heartbeat on three nodes.

use ex02::{AppendEntriesRequest, RaftConfig, RaftCore, RaftOutput, RequestVoteResponse};
use runner::Work;

runner::workloads! { heartbeat }

/// The most round trips of one heartbeat. Responses may trigger more requests, and the limit stops
/// a leader that never finishes.
const MAX_ROUND_TRIPS: usize = 4;
/// The heartbeats that a leader gets in addition to one heartbeat for each entry.
const SPARE_HEARTBEATS: usize = 4;

/// Three nodes, of which the first leads.
struct Cluster {
    leader: RaftCore<u64>,
    followers: [RaftCore<u64>; 2],
}

fn node(node_id: u64) -> RaftCore<u64> {
    RaftCore::new(RaftConfig {
        node_id,
        cluster: vec![1, 2, 3],
        election_timeout_min: 150,
        election_timeout_max: 300,
        heartbeat_interval: 50,
    })
}

impl Cluster {
    fn new() -> Self {
        let mut leader = node(1);
        leader.on_election_timeout();
        let vote = RequestVoteResponse {
            term: leader.current_term(),
            vote_granted: true,
        };
        leader.handle_request_vote_response(2, vote);
        Self {
            leader,
            followers: [node(2), node(3)],
        }
    }

    /// Delivers one heartbeat and its responses. Returns the sum of the commands that were applied.
    fn heartbeat(&mut self) -> u64 {
        let mut sum = 0;
        let mut requests = [None, None];
        keep_latest_requests(&mut requests, self.leader.on_heartbeat_timeout());

        for _ in 0..MAX_ROUND_TRIPS {
            for (index, follower) in self.followers.iter_mut().enumerate() {
                let Some(request) = requests[index].take() else {
                    continue;
                };

                let (response, follower_outputs) = follower.handle_append_entries(request);
                sum += sum_of(&follower_outputs);

                let leader_outputs = self.leader.handle_append_entries_response(index as u64 + 2, response);
                sum += sum_of(&leader_outputs);
                keep_latest_requests(&mut requests, leader_outputs);
            }
        }
        sum
    }
}

/// Replaces the pending `requests` to nodes 2 and 3 by any newer requests among `outputs`. A
/// success may answer only the latest request to its follower.
fn keep_latest_requests(requests: &mut [Option<AppendEntriesRequest<u64>>; 2], outputs: Vec<RaftOutput<u64>>) {
    for output in outputs {
        if let RaftOutput::SendAppendEntries {
            target: target @ 2..=3,
            request,
        } = output
        {
            requests[target as usize - 2] = Some(request);
        }
    }
}

/// Returns the sum of the commands that `outputs` apply.
fn sum_of(outputs: &[RaftOutput<u64>]) -> u64 {
    let mut sum = 0;
    for output in outputs {
        if let RaftOutput::ApplyCommands(entries) = output {
            sum += entries.iter().map(|entry| entry.command).sum::<u64>();
        }
    }
    sum
}

/// A heartbeat and its answers, when all three nodes hold and have applied the same `size`
/// commands.
fn heartbeat(size: usize) -> Work {
    let mut cluster = Cluster::new();
    for command in 0..size as u64 {
        cluster.leader.propose(command);
    }

    let has_committed_all = |follower: &RaftCore<u64>| follower.commit_index() == size as u64;
    for _ in 0..size + SPARE_HEARTBEATS {
        if cluster.followers.iter().all(has_committed_all) {
            break;
        }
        cluster.heartbeat();
    }
    runner::work(move || cluster.heartbeat() + cluster.followers.iter().map(RaftCore::commit_index).sum::<u64>())
}
