//! Runs a cluster while watching the records that its members hold about each other.

use super::cluster::{Cluster, Node};
use super::convert::{from_state, id, known_peers};
use ex04::Member;
use ex04_protocol::{LONGEST_WAIT, Outdated, Peer, State, Wait};

/// Runs `rounds` rounds. Returns the first record other than `Alive` that is seen after a round.
pub(super) fn run_and_find_accused(cluster: &mut Cluster, rounds: u16) -> Option<Outdated> {
    let mut first_accused = None;
    for _ in 0..rounds {
        cluster.run_round();
        if first_accused.is_none() {
            first_accused = find_accused(cluster);
        }
    }
    first_accused
}

/// Returns a record other than `Alive` that a running member holds.
fn find_accused(cluster: &Cluster) -> Option<Outdated> {
    for observer in cluster.running() {
        for member in known_peers(&cluster.node(observer).protocol, observer) {
            if member.state != State::Alive {
                return Some(Outdated {
                    observer,
                    subject: member.peer,
                    state: Some(member.state),
                });
            }
        }
    }
    None
}

/// Waits until all running members have the latest metadata of `member`.
pub(super) fn wait_for_metadata(cluster: &mut Cluster, member: Peer) -> Wait {
    wait_for(cluster, &[member], &has_latest_metadata)
}

/// Waits until all running members see `member` in `state`.
pub(super) fn wait_for_state(cluster: &mut Cluster, member: Peer, state: State) -> Wait {
    wait_for(cluster, &[member], &|record, _| from_state(record.state) == state)
}

/// Waits until all running members see each other as `Alive`, with the latest metadata.
pub(super) fn wait_until_all_know_all(cluster: &mut Cluster) -> Wait {
    let subjects = cluster.running();
    wait_for(cluster, &subjects, &is_alive_with_latest_metadata)
}

fn is_alive_with_latest_metadata(record: &Member, subject: &Node) -> bool {
    from_state(record.state) == State::Alive && has_latest_metadata(record, subject)
}

/// Returns whether `record` shows each entry that its `subject` has published.
fn has_latest_metadata(record: &Member, subject: &Node) -> bool {
    let mut published = subject.metadata.iter();
    published.all(|(key, value)| record.metadata.get(key) == Some(value))
}

/// Tells whether a record is up to date, given the member that the record is about.
type IsCurrent<'a> = &'a dyn Fn(&Member, &Node) -> bool;

/// Runs rounds until each running member has a current record about each of the `subjects`, or
/// until [`LONGEST_WAIT`] rounds have passed.
fn wait_for(cluster: &mut Cluster, subjects: &[Peer], is_current: IsCurrent<'_>) -> Wait {
    let mut rounds = 0;
    while let Some(outdated) = find_outdated(cluster, subjects, is_current) {
        if rounds == LONGEST_WAIT {
            return Wait::GaveUp(outdated);
        }
        cluster.run_round();
        rounds += 1;
    }
    Wait::Rounds(rounds)
}

/// Returns the first record about one of the `subjects` that another running member lacks, or that
/// is not current.
fn find_outdated(cluster: &Cluster, subjects: &[Peer], is_current: IsCurrent<'_>) -> Option<Outdated> {
    for observer in cluster.running() {
        let records = cluster.node(observer).protocol.all_members();

        for &subject in subjects {
            if subject == observer || !cluster.contains(subject) {
                continue;
            }

            let subject_id = id(subject);

            let record = records.iter().find(|record| record.id == subject_id);
            if !record.is_some_and(|record| is_current(record, cluster.node(subject))) {
                let state = record.map(|record| from_state(record.state));
                return Some(Outdated {
                    observer,
                    subject,
                    state,
                });
            }
        }
    }
    None
}
