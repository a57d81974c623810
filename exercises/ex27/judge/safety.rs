//! Safety and progress of clusters, after figure 3 of the Raft paper.
//!
//! Safety holds trivially for nodes that do nothing, so each check also requires progress in a
//! cluster without faults.

use std::collections::BTreeMap;

use ex27_protocol::{Entry, NodeIndex, NodeSet, NodeState, Response, Role, Script, Step, steps::*};
use judge::invariants::{ElectionSafety, log_matching, never_decreases};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, with_suffix};
use proptest::prelude::*;

use crate::judge::cluster::{N1, N2, N3, N4, N5, Transition, follow, name, reaching, schedule};
use crate::judge::search;

/// The kind of progress without which a property holds vacuously.
#[derive(Clone, Copy)]
enum About {
    /// Terms that begin.
    Terms,
    /// Nodes that lead.
    Leaders,
    /// Entries that several nodes hold.
    Logs,
    /// Commands that are committed.
    Commits,
}

impl About {
    /// Returns the progress that three connected nodes must make, by R17.
    fn progress(self) -> Progress<'static, Script> {
        let idle = match self {
            Self::Terms => "no term begins",
            Self::Leaders => "nobody is elected",
            Self::Logs => "no entry reaches another node",
            Self::Commits => "nothing is committed",
        };
        let text = format!("{idle}, although all nodes are connected");
        let seen_to_happen =
            move |seen: &Response| matches!(seen, Response::stabilize(touched) if self.happens(&touched.0));
        Progress::new(&[cluster(3), stabilize(reaching(&[N1, N2, N3]))], &text, seen_to_happen)
    }

    fn happens(self, views: &[NodeState]) -> bool {
        match self {
            Self::Terms => views.iter().any(|view| view.term > 0),
            Self::Leaders => views.iter().any(|view| view.role == Role::Leader),
            Self::Logs => views.iter().filter(|view| !view.entries.is_empty()).count() > 1,
            Self::Commits => views.iter().any(|view| view.commit > 0),
        }
    }
}

/// Runs schedules on clusters of three and five.
fn always(
    property: &mut PropertyRunner<Script>,
    schedules: u32,
    about: About,
    predicate: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Verdict {
    let verdict = property
        .cases(schedules)
        .forall(schedule(prop_oneof![Just(3), Just(5)]), predicate);
    property.require_progress(verdict, about.progress())
}

fn one_leader(transition: &Transition<'_>, elections: &mut ElectionSafety) -> Result<(), Violation> {
    for view in transition.views.iter().filter(|view| view.role == Role::Leader) {
        elections.observe_leader(transition.at, &name(view.node), view.term)?;
    }
    Ok(())
}

/// R16, R4: no two nodes lead the same term.
pub fn a_term_has_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| {
        let mut elections = ElectionSafety::default();
        follow(case, |transition| one_leader(transition, &mut elections))
    };
    let rivals = vec![
        // n1 gets one vote in each of two terms, and n2 wins the second.
        vec![
            cluster(5),
            campaign(N1, reaching(&[N2])),
            campaign(N1, reaching(&[N3])),
            campaign(N2, reaching(&[N4, N5])),
        ],
        // n3 asks for the vote of n2, which has elected n1 and heard its heartbeat.
        vec![cluster(3), campaign(N1, reaching(&[N2])), campaign(N3, reaching(&[N2]))],
    ];
    always(property, 128, About::Leaders, predicate).and_then(|| property.every(rivals, predicate))
}

fn nothing_decreases(transition: &Transition<'_>) -> Result<(), Violation> {
    for (was, now) in transition.changes() {
        let name = name(now.node);
        never_decreases(transition.at, &name, "term", was.term, now.term)
            .map_err(|violation| violation.rule("R5: a node never goes back to an older term."))?;
        never_decreases(transition.at, &name, "commit index", was.commit, now.commit)
            .map_err(|violation| violation.rule("R10: the commit index never decreases."))?;
    }
    Ok(())
}

/// R16, R5, R10: no node goes back to an older term or a lower commit index.
pub fn terms_and_commits_never_decrease(property: &mut PropertyRunner<Script>) -> Verdict {
    always(property, 96, About::Terms, |case| follow(case, nothing_decreases))
}

fn appends_take_nothing_back(transition: &Transition<'_>) -> Result<(), Violation> {
    for (was, now) in transition.changes().filter(|(was, now)| was.term == now.term) {
        // Committed entries may have moved into a snapshot.
        let mut theirs = was.entries.iter().filter(|entry| entry.term == now.term);
        if let Some(lost) = theirs.find(|entry| entry.index > now.commit && entry_at(now, entry.index) != Some(entry)) {
            let name = name(now.node);
            return Err(Violation::new(
                transition.at,
                format!("{name} keeps {lost:?} during that term"),
                format!("{name} has {:?}", now.entries),
            )
            .rule("R8: a delayed request removes no entry that does not conflict with it."));
        }
    }
    Ok(())
}

/// R16, R8: a delayed or duplicated request never removes an entry of the current term.
pub fn delayed_append_removes_no_current_term_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    always(property, 192, About::Logs, |case| {
        follow(case, appends_take_nothing_back)
    })
}

fn entry_at(view: &NodeState, index: u64) -> Option<&Entry> {
    view.entries.iter().find(|entry| entry.index == index)
}

fn logs_match(transition: &Transition<'_>) -> Result<(), Violation> {
    for view in transition.views {
        for other in transition.now.values().filter(|other| other.node != view.node) {
            let (left, right) = (name(view.node), name(other.node));
            let position = |entry: &Entry| (entry.index, entry.term);
            log_matching(
                transition.at,
                (&left, &view.entries),
                (&right, &other.entries),
                position,
            )
            .map_err(|violation| violation.rule("R16: logs are identical up to any entry that they share."))?;
        }
    }
    Ok(())
}

/// R16, R8: two logs with an entry of the same index and term are the same up to there.
pub fn logs_agree_up_to_a_shared_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    always(property, 128, About::Logs, |case| follow(case, logs_match))
}

/// The committed commands from index 1 on, each with the lowest term in which a node was seen to
/// have it committed.
type Committed = Vec<(u8, u64)>;

fn leaders_are_complete(transition: &Transition<'_>, committed: &mut Committed) -> Result<(), Violation> {
    for view in transition.views {
        let new = view.state.iter().skip(committed.len());
        committed.extend(new.map(|value| (*value, view.term)));
    }
    for view in transition.views.iter().filter(|view| view.role == Role::Leader) {
        for (index, (value, term)) in (1..).zip(committed.iter()).filter(|(_, (_, term))| *term < view.term) {
            let applied = view.state.get(index as usize - 1);
            let held = applied.or_else(|| entry_at(view, index).map(|entry| &entry.value));
            if held != Some(value) {
                let (name, now) = (name(view.node), view.term);
                return Err(Violation::new(
                    transition.at,
                    format!("command {value} at index {index}, committed in term {term}"),
                    format!("{name} leads term {now} without it"),
                )
                .rule("R16: a committed entry is in the log of every leader of a later term."));
            }
        }
    }
    Ok(())
}

/// R16, R3: a committed entry is in the log of every leader of a later term.
pub fn leader_has_all_committed_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    always(property, 192, About::Commits, |case| {
        let mut committed = Committed::new();
        follow(case, |transition| leaders_are_complete(transition, &mut committed))
    })
}

fn states_agree(transition: &Transition<'_>, longest: &mut Vec<u8>) -> Result<(), Violation> {
    for view in transition.views {
        let name = name(view.node);
        if view.state.len() as u64 != view.commit {
            let applied = view.state.len();
            return Err(Violation::new(
                transition.at,
                "each committed entry is applied once",
                format!("{name} has committed {} entries and applied {applied}", view.commit),
            )
            .rule("R10: `apply_committed` returns each committed entry once."));
        }
        if let Some(at) = (0..view.state.len().min(longest.len())).find(|at| view.state[*at] != longest[*at]) {
            let (mine, theirs) = (view.state[at], longest[at]);
            let index = at + 1;
            return Err(Violation::new(
                transition.at,
                format!("command {theirs} at index {index}, as applied before"),
                format!("{name} applies command {mine}"),
            )
            .rule("R16: all nodes apply the same commands in the same order."));
        }
        if view.state.len() > longest.len() {
            longest.clone_from(&view.state);
        }
    }
    Ok(())
}

/// R16, R10: every node applies the same commands in the same order, without gap or repetition,
/// snapshots included.
pub fn all_nodes_apply_the_same_commands(property: &mut PropertyRunner<Script>) -> Verdict {
    always(property, 192, About::Commits, |case| {
        let mut longest = Vec::new();
        follow(case, |transition| states_agree(transition, &mut longest))
    })
}

/// R16: Raft's safety properties hold on short schedules, from a new cluster and from deep states.
pub fn safety_holds_on_all_short_schedules(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = search::explore(property, |case| {
        let (mut elections, mut committed, mut longest) = (ElectionSafety::default(), Committed::new(), Vec::new());
        follow(case, |transition| {
            one_leader(transition, &mut elections)?;
            nothing_decreases(transition)?;
            appends_take_nothing_back(transition)?;
            logs_match(transition)?;
            leaders_are_complete(transition, &mut committed)?;
            states_agree(transition, &mut longest)
        })
    });
    property.require_progress(verdict, About::Leaders.progress())
}

/// R17: after any schedule, three nodes that can all talk elect a leader, repair their logs and
/// apply a new command.
pub fn a_majority_makes_progress(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(96).forall(
        with_suffix(schedule(Just(3)), &[stabilize(reaching(&[N1, N2, N3]))]),
        |case| follow(case, settled),
    )
}

/// R17: after any schedule, three nodes of five that can all talk elect a leader, repair their logs
/// and apply a new command.
pub fn three_of_five_make_progress(property: &mut PropertyRunner<Script>) -> Verdict {
    property.cases(96).forall(
        with_suffix(schedule(Just(5)), &[stabilize(reaching(&[N2, N3, N5]))]),
        |case| follow(case, settled),
    )
}

/// R17: once all faults have ended, the nodes elect a leader and all apply a new command.
pub fn healed_cluster_applies_a_new_command(property: &mut PropertyRunner<Script>) -> Verdict {
    let predicate = |case: &Case<'_, Script>| {
        let last = case.steps().count().saturating_sub(1);
        follow(case, |transition| {
            if transition.at == last {
                settled(transition)
            } else {
                Ok(())
            }
        })
    };
    // Three times the schedule that R17 allows, so that slow designs pass.
    [(3, 0b111), (5, 0b1_1111)]
        .into_iter()
        .fold(Verdict::Passed, |verdict, (nodes, all)| {
            verdict.and_then(|| {
                property
                    .cases(48)
                    .forall(with_suffix(schedule(Just(nodes)), &vec![stabilize(all); 3]), predicate)
            })
        })
}

/// Checks that the connected nodes have a leader, which has committed a new command, and that all
/// have applied the same commands.
fn settled(transition: &Transition<'_>) -> Result<(), Violation> {
    let Step::stabilize { reach } = transition.step else {
        return Ok(());
    };
    let nodes = |reach: NodeSet| (0..NodeSet::BITS as NodeIndex).filter(move |node| reach >> node & 1 == 1);
    let known = |nodes: &BTreeMap<NodeIndex, NodeState>| nodes.values().map(|view| view.state.len()).max().unwrap_or(0);
    let views: Vec<&NodeState> = nodes(*reach).filter_map(|node| transition.now.get(&node)).collect();
    let Some(leader) = views.iter().find(|view| view.role == Role::Leader) else {
        return Err(Violation::new(transition.at, "a leader", "no node is elected"));
    };
    if leader.state.len() <= known(transition.was) {
        return Err(Violation::new(
            transition.at,
            "the new command is committed",
            format!("{} leads, and its new command is not committed", name(leader.node)),
        ));
    }
    match views.iter().find(|view| view.state != leader.state) {
        Some(behind) => {
            let (node, leader) = (name(behind.node), name(leader.node));
            Err(Violation::new(
                transition.at,
                format!("{node} applies the same commands as the leader {leader}"),
                format!("{node} has applied {:?}", behind.state),
            ))
        }
        None => Ok(()),
    }
}
