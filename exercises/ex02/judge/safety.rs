//! Safety of clusters under faults, after figure 3 of the Raft paper.
//!
//! Safety holds trivially for nodes that do nothing, so each check also requires progress in a
//! cluster without faults.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry as Slot;

use ex02_protocol::{
    Entry, NodeIndex, Role, Script, Size, Vote,
    steps::{cluster, heal},
};
use judge::invariants::{ElectionSafety, log_matching, never_decreases};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::prelude::*;

use crate::judge::cluster::{Node, any_size, follow, name, reelection, schedule};
use crate::judge::search;

/// The number of schedules per property.
const SCHEDULES: u32 = 128;
/// The number of schedules for violations that are rare.
const MANY_SCHEDULES: u32 = 256;

/// The kind of progress without which a property holds vacuously.
#[derive(Clone, Copy)]
enum About {
    /// Nodes that lead.
    Leaders,
    /// Entries that several nodes hold.
    Logs,
    /// Entries that are committed.
    Commits,
}

impl About {
    /// Returns the progress that five connected nodes must make, by R10.
    fn progress(self) -> Progress<'static, Script> {
        Progress::checked_by(&[cluster(Size::Five), heal(1)], move |case| {
            follow(case, |transition| {
                let nodes = || transition.now.values();
                let (happens, idle) = match self {
                    Self::Leaders => (nodes().any(|node| node.role == Role::Leader), "nobody is elected"),
                    Self::Logs => (
                        nodes().filter(|node| !node.log.is_empty()).count() > 1,
                        "no entry reaches another node",
                    ),
                    Self::Commits => (nodes().any(|node| node.commit > 0), "nothing is committed"),
                };
                if happens {
                    Ok(())
                } else {
                    Err(Violation::new(transition.at, "progress, because no fault occurs", idle))
                }
            })
        })
    }
}

/// Runs schedules on clusters of any size.
fn always(
    property: &mut PropertyRunner<Script>,
    schedules: u32,
    about: About,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let verdict = property.cases(schedules).forall(schedule(any_size()), predicate);
    property.require_progress(verdict, about.progress())
}

/// R4, R9: no two nodes lead the same term.
pub fn a_term_has_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| {
        let mut elections = ElectionSafety::default();
        follow(case, |transition| {
            for (node, _, now) in transition.changed().filter(|(_, _, now)| now.role == Role::Leader) {
                elections.observe_leader(transition.at, &name(node), now.term)?;
            }
            Ok(())
        })
        .map_err(|violation| violation.rule("R4: a term never has two leaders."))
    };
    always(property, SCHEDULES, About::Leaders, predicate).and_then(|| search::elections(property, &predicate))
}

/// R3, R9: no node votes for two candidates in the same term, itself included.
pub fn a_node_votes_once_a_term(property: &mut PropertyRunner<Script>) -> Verdict {
    always(property, SCHEDULES, About::Leaders, |case| {
        let mut given = BTreeMap::<(NodeIndex, u64), NodeIndex>::new();
        follow(case, |transition| {
            for Vote { voter, candidate, term } in transition.votes.iter().cloned() {
                let before = *given.entry((voter, term)).or_insert(candidate);
                if before != candidate {
                    return Err(Violation::new(
                        transition.at,
                        "at most one vote per term",
                        format!(
                            "{} votes for {} and for {} in term {term}",
                            name(voter),
                            name(before),
                            name(candidate)
                        ),
                    )
                    .rule("R3: a node votes for no one else in the same term."));
                }
            }
            Ok(())
        })
    })
}

/// R1, R9: no node goes back to an older term or a lower commit index.
pub fn terms_and_commits_never_decrease(property: &mut PropertyRunner<Script>) -> Verdict {
    always(property, SCHEDULES, About::Commits, |case| {
        follow(case, |transition| {
            for (node, was, now) in transition.changed() {
                never_decreases(transition.at, &name(node), "term", was.term, now.term)?;
                never_decreases(transition.at, &name(node), "commit index", was.commit, now.commit)?;
            }
            Ok(())
        })
        .map_err(|violation| violation.rule("R1: the term and `commit_index` never decrease."))
    })
}

/// Returns the length of the common prefix.
fn alike(left: &[Entry], right: &[Entry]) -> usize {
    left.iter().zip(right).take_while(|(left, right)| left == right).count()
}

/// R7, R9: as long as a node leads, its log only grows.
pub fn a_leader_only_appends(property: &mut PropertyRunner<Script>) -> Verdict {
    always(property, SCHEDULES, About::Logs, |case| {
        follow(case, |transition| {
            for (node, was, now) in transition.changed() {
                let led = was.role == Role::Leader && now.role == Role::Leader && was.term == now.term;
                if led && alike(&was.log, &now.log) < was.log.len() {
                    return Err(Violation::new(
                        transition.at,
                        "the leader keeps all its entries",
                        format!("{} leads and loses {:?}", name(node), lost(&was, &now)),
                    )
                    .rule("R7: a leader never changes or removes an entry of its log."));
                }
            }
            Ok(())
        })
    })
}

/// Returns the entries that were removed.
fn lost<'a>(was: &'a Node, now: &Node) -> &'a [Entry] {
    was.log.get(alike(&was.log, &now.log)..).unwrap_or_default()
}

/// R5, R9: an entry is removed only by a conflicting one, and never once it is committed.
pub fn only_conflicting_uncommitted_entries_are_removed(property: &mut PropertyRunner<Script>) -> Verdict {
    always(property, MANY_SCHEDULES, About::Logs, |case| {
        follow(case, |transition| {
            for (node, was, now) in transition.changed() {
                let Some(gone) = lost(&was, &now).first() else { continue };
                if gone.index <= was.commit {
                    return Err(Violation::new(
                        transition.at,
                        "committed entries stay",
                        format!("{} removes {gone:?}, which it had committed", name(node)),
                    ));
                }
                let instead = now.log.get(alike(&was.log, &now.log));
                if was.term == now.term && instead.is_none_or(|entry| entry.term == gone.term) {
                    return Err(Violation::new(
                        transition.at,
                        "entries stay unless they conflict",
                        format!(
                            "{} removes {:?}, and no entry of another term takes its place",
                            name(node),
                            lost(&was, &now)
                        ),
                    ));
                }
            }
            Ok(())
        })
    })
}

/// R9: two logs with an entry of the same index and term are identical up to that entry.
pub fn logs_match_up_to_an_entry_with_the_same_index_and_term(property: &mut PropertyRunner<Script>) -> Verdict {
    always(property, SCHEDULES, About::Logs, |case| {
        follow(case, |transition| {
            let grown = transition.views.iter().filter(|view| view.log.is_some());
            for (node, now) in grown.filter_map(|view| Some((view.node, transition.now.get(&view.node)?))) {
                if let Some((_, entry)) = (1..).zip(&now.log).find(|(index, entry)| *index != entry.index) {
                    return Err(Violation::new(
                        transition.at,
                        "consecutive indexes from 1",
                        format!("{} has {entry:?} at another index", name(node)),
                    ));
                }
                for (other, their) in transition.now.iter().filter(|(other, _)| **other != node) {
                    let (left, right) = (name(node), name(*other));
                    let position = |entry: &Entry| (entry.index, entry.term);
                    log_matching(transition.at, (&left, &now.log), (&right, &their.log), position)?;
                }
            }
            Ok(())
        })
    })
}

/// R9: a committed entry is in the log of every leader of a later term.
pub fn later_leaders_have_every_committed_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| {
        // Each committed entry, and the term of the first node that was seen to have committed it.
        let mut committed = Vec::<(Entry, u64)>::new();
        follow(case, |transition| {
            for (node, _, now) in transition.changed() {
                let length = usize::try_from(now.commit).unwrap_or(usize::MAX);
                let Some(prefix) = now.log.get(..length) else {
                    return Err(Violation::new(
                        transition.at,
                        "a commit index within the log",
                        format!(
                            "{} has committed {} of {} entries",
                            name(node),
                            now.commit,
                            now.log.len()
                        ),
                    ));
                };
                committed.extend(prefix.iter().skip(committed.len()).map(|entry| (*entry, now.term)));
            }
            for (node, _, now) in transition.changed().filter(|(_, _, now)| now.role == Role::Leader) {
                let lacks = |(entry, index): &(&(Entry, u64), usize)| {
                    entry.1 < now.term && now.log.get(*index) != Some(&entry.0)
                };
                if let Some(((entry, term), _)) = committed.iter().zip(0..).find(lacks) {
                    let name = name(node);
                    return Err(Violation::new(
                        transition.at,
                        "the leader has every committed entry",
                        format!(
                            "{name} leads term {} without {entry:?}, which was committed in term {term}",
                            now.term
                        ),
                    ));
                }
            }
            Ok(())
        })
    };
    always(property, MANY_SCHEDULES, About::Commits, predicate).and_then(|| search::replication(property, &predicate))
}

/// R6, R9: every node applies the same commands, from index 1 on, without gap or repetition.
pub fn all_nodes_apply_the_same_commands(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| {
        let mut applied = BTreeMap::<u64, (NodeIndex, Entry)>::new();
        follow(case, |transition| {
            for (node, was, now) in transition.changed() {
                for (index, entry) in (1..).zip(&now.applied).skip(was.applied.len()) {
                    if entry.index != index {
                        return Err(Violation::new(
                            transition.at,
                            "entries are applied once and in order",
                            format!("{} applies {entry:?} where index {index} comes next", name(node)),
                        )
                        .rule("R6: each entry is applied exactly once, in order, without gaps."));
                    }
                    match applied.entry(index) {
                        Slot::Vacant(slot) => {
                            slot.insert((node, *entry));
                        }
                        Slot::Occupied(slot) if slot.get().1 != *entry => {
                            let (first, before) = slot.get();
                            return Err(Violation::new(
                                transition.at,
                                format!("the same entry at index {index} on every node"),
                                format!(
                                    "{} applies {entry:?}, but {} applied {before:?}",
                                    name(node),
                                    name(*first)
                                ),
                            )
                            .rule("R9: two nodes never apply different commands at the same index."));
                        }
                        Slot::Occupied(_) => {}
                    }
                }
            }
            Ok(())
        })
    };
    always(property, MANY_SCHEDULES, About::Commits, predicate).and_then(|| search::replication(property, &predicate))
}

/// R6: the call that commits entries also returns them in `ApplyCommands`.
pub fn committed_entries_are_applied_in_the_same_call(property: &mut PropertyRunner<Script>) -> Verdict {
    // A node alone may commit in `propose`, which has no outputs.
    let size = prop_oneof![Just(Size::Three), Just(Size::Five)];
    let verdict = property.cases(SCHEDULES).forall(schedule(size), |case| {
        follow(case, |transition| {
            for (node, _, now) in transition.changed() {
                if now.applied.len() as u64 != now.commit {
                    let (name, applied) = (name(node), now.applied.len());
                    return Err(Violation::new(
                        transition.at,
                        "every committed entry is applied",
                        format!("{name} has committed {} entries and applied {applied}", now.commit),
                    ));
                }
            }
            Ok(())
        })
    });
    property.require_progress(verdict, About::Commits.progress())
}

/// R8, R9: the last entry that a leader commits is of its own term (figure 8).
pub fn cluster_commits_old_entries_only_with_a_current_term_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    always(property, MANY_SCHEDULES, About::Commits, |case| {
        follow(case, |transition| {
            for (node, _, now) in transition.changed().filter(|(_, was, now)| is_committing(was, now)) {
                let last = now
                    .commit
                    .checked_sub(1)
                    .and_then(|last| now.log.get(usize::try_from(last).ok()?));
                if let Some(entry) = last.filter(|entry| entry.term != now.term) {
                    let name = name(node);
                    return Err(Violation::new(
                        transition.at,
                        "the last committed entry has the current term",
                        format!("{name} leads term {} and commits {entry:?} of an older term", now.term),
                    ));
                }
            }
            Ok(())
        })
    })
}

fn is_committing(was: &Node, now: &Node) -> bool {
    now.role == Role::Leader && was.commit < now.commit
}

/// R8, R9: a committed entry is in the logs of a majority.
pub fn committed_entries_are_stored_on_a_majority(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = prop_oneof![3 => schedule(any_size()).boxed(), 1 => reelection().boxed()];
    let verdict = property.cases(SCHEDULES).forall(script, |case| {
        follow(case, |transition| {
            let nodes = usize::from(transition.size);
            for (node, _, now) in transition.changed().filter(|(_, was, now)| was.commit < now.commit) {
                let at = |log: &[Entry]| log.get(usize::try_from(now.commit - 1).ok()?).copied();
                let entry = at(&now.log);
                let holders = transition.now.values().filter(|other| at(&other.log) == entry).count();
                if 2 * holders <= nodes {
                    let (name, index) = (name(node), now.commit);
                    return Err(Violation::new(
                        transition.at,
                        "a majority holds the entry",
                        format!("{name} has committed index {index}, where {holders} of {nodes} nodes have its entry"),
                    )
                    .rule("R8: an entry is committed only once a majority holds it."));
                }
            }
            Ok(())
        })
    });
    property.require_progress(verdict, About::Commits.progress())
}
