//! Generated and fixed scripts of membership changes.

use ex27_protocol::{Change, Step, steps::*};
use proptest::sample::{select, subsequence};
use proptest::{collection::vec, prelude::*};

/// Server IDs.
const SERVERS: &[u64] = &[1, 2, 3, 4, 5, 7, 10, 42];

/// Returns the valid change for `server`: a member is removed, and another server is added.
fn toggle(servers: &[u64], server: u64) -> Change {
    if servers.contains(&server) {
        Change::Remove(server)
    } else {
        Change::Add(server)
    }
}

/// Returns the configuration after `change`, or `None` if the change adds a member or removes a
/// non-member. The statement leaves such a change open.
fn after_change(servers: &[u64], change: Change) -> Option<Vec<u64>> {
    let mut next = servers.to_vec();
    match change {
        Change::Add(server) if !servers.contains(&server) => next.push(server),
        Change::Remove(server) if servers.contains(&server) => next.retain(|other| *other != server),
        _ => return None,
    }
    Some(next)
}

/// The configurations of a membership manager.
#[derive(Default)]
struct Configurations {
    current: Vec<u64>,
    /// The next configuration, during a change.
    next: Option<Vec<u64>>,
}

impl Configurations {
    fn new(servers: &[u64]) -> Self {
        Self {
            current: servers.to_vec(),
            next: None,
        }
    }

    /// Completes the change in progress, if there is one.
    fn commit(&mut self) {
        if let Some(next) = self.next.take() {
            self.current = next;
        }
    }

    /// Starts `change` unless another change is in progress. Returns `false`, and does nothing, if
    /// the change does not occur or would leave no server.
    fn try_start(&mut self, change: Change) -> bool {
        match after_change(&self.current, change) {
            Some(next) if !next.is_empty() => {
                self.next.get_or_insert(next);
                true
            }
            _ => false,
        }
    }
}

/// Returns whether a script adds only non-members, and removes only members but never the last.
pub fn has_valid_changes(steps: &[&Step]) -> bool {
    let mut configurations = Configurations::default();
    for step in steps {
        match step {
            Step::new_members { servers } => configurations = Configurations::new(servers),
            Step::start_change { change } => {
                let is_valid = configurations.try_start(*change);
                if !is_valid {
                    return false;
                }
            }
            Step::commit_change {} => configurations.commit(),
            _ => {}
        }
    }
    true
}

/// A call in a generated script.
#[derive(Debug, Clone)]
enum Event {
    /// Tries to add or to remove this server.
    Toggle(u64),
    Commit,
}

/// The kinds of change that a generated script has.
#[derive(Clone, Copy, PartialEq)]
pub enum Kinds {
    Additions,
    All,
}

/// Generates valid changes and commits, each followed by `queries` about the current servers.
pub fn changes(kinds: Kinds, queries: fn(&[u64]) -> Vec<Step>) -> impl Strategy<Value = Vec<Step>> {
    let event = prop_oneof![3 => select(SERVERS).prop_map(Event::Toggle), 2 => Just(Event::Commit)];

    (subsequence(SERVERS, 1..8), vec(event, 1..16)).prop_map(move |(servers, events)| {
        let mut configurations = Configurations::new(&servers);
        let mut script = vec![new_members(servers)];

        for event in events {
            match event {
                Event::Toggle(server) => {
                    let change = toggle(&configurations.current, server);
                    let is_wanted = kinds == Kinds::All || matches!(change, Change::Add(_));
                    if is_wanted && configurations.try_start(change) {
                        script.push(start_change(change));
                    }
                }
                Event::Commit => {
                    configurations.commit();
                    script.push(commit_change());
                }
            }
            script.extend(queries(&configurations.current));
        }
        script
    })
}

/// Asks about sets just below and above a majority of `servers`, with and without non-members.
pub fn quorums_near_a_majority(servers: &[u64]) -> Vec<Step> {
    let mut non_members = SERVERS.to_vec();
    non_members.retain(|server| !servers.contains(server));

    let half = servers.len() / 2;
    let mut queries = Vec::new();
    for members in [&servers[..half], &servers[..=half], &servers[half..]] {
        queries.push(has_quorum(members.to_vec()));
        queries.push(has_quorum([members, &non_members].concat()));
    }
    queries
}
