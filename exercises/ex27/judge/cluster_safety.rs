//! Critical checks of the safety of clusters.
//!
//! Safety holds trivially for nodes that do nothing, so each check also requires progress in a
//! cluster without faults.

use ex27_protocol::{NodeState, Response, Role, Script, steps::*};
use judge::{Progress, PropertyRunner, Verdict};
use proptest::prelude::*;

use crate::judge::cluster::{N1, N2, N3, N4, N5, diverging_schedules, everyone, involved_nodes, reaching, schedules};
use crate::judge::raft_properties::{Safety, check_safety};
use crate::judge::search;

/// The kind of progress without which a property holds vacuously.
#[derive(Clone, Copy)]
enum Milestone {
    TermBegins,
    LeaderIsElected,
    EntryIsReplicated,
    CommandIsCommitted,
}

impl Milestone {
    /// Returns the requirement that three new, connected nodes reach this milestone (R17).
    fn progress(self) -> Progress<'static, Script> {
        let failure = match self {
            Self::TermBegins => "no term begins",
            Self::LeaderIsElected => "nobody is elected",
            Self::EntryIsReplicated => "no entry reaches another node",
            Self::CommandIsCommitted => "nothing is committed",
        };
        let text = format!("{failure}, although all nodes are connected");

        let script = [new_cluster(3), stabilize(everyone(3))];
        Progress::new(&script, &text, move |response: &Response| {
            let nodes = involved_nodes(response).unwrap_or_default();
            self.is_reached_by(nodes)
        })
    }

    fn is_reached_by(self, nodes: &[NodeState]) -> bool {
        match self {
            Self::TermBegins => nodes.iter().any(|node| node.term > 0),
            Self::LeaderIsElected => nodes.iter().any(|node| node.role == Role::Leader),
            Self::EntryIsReplicated => nodes.iter().filter(|node| !node.entries.is_empty()).count() > 1,
            Self::CommandIsCommitted => nodes.iter().any(|node| node.commit > 0),
        }
    }
}

/// Checks `safety` on random schedules of three and five nodes, and then requires `milestone`.
fn check_schedules(property: &mut PropertyRunner<Script>, safety: Safety, milestone: Milestone) -> Verdict {
    let scripts = prop_oneof![schedules(3), schedules(5)];
    let verdict = property.forall(scripts, |case| check_safety(case, &[safety]));
    property.require_progress(verdict, milestone.progress())
}

/// R16, R4: no two nodes lead the same term.
pub fn a_term_has_one_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    // n1 gets one vote in each of two terms, and n2 wins the second term.
    let votes_of_two_terms_add_up = vec![
        new_cluster(5),
        campaign(N1, reaching(&[N2])),
        campaign(N1, reaching(&[N3])),
        campaign(N2, reaching(&[N4, N5])),
    ];

    let safety = Safety::OneLeaderPerTerm;
    check_schedules(property.cases(128), safety, Milestone::LeaderIsElected)
        .and_then(|| property.every([votes_of_two_terms_add_up], |case| check_safety(case, &[safety])))
}

/// R16, R5, R10: no node goes back to an older term or a lower commit index.
pub fn terms_and_commits_never_decrease(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(property.cases(96), Safety::NothingDecreases, Milestone::TermBegins)
}

/// R16, R8: a delayed or duplicated request never removes an entry of the current term.
pub fn delayed_append_removes_no_current_term_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(
        property.cases(192),
        Safety::CurrentEntriesStay,
        Milestone::EntryIsReplicated,
    )
}

/// R16, R8: two logs with an entry of the same index and term are the same up to there.
pub fn logs_agree_up_to_a_shared_entry(property: &mut PropertyRunner<Script>) -> Verdict {
    let safety = Safety::LogsMatch;
    property.cases(64);
    check_schedules(property, safety, Milestone::EntryIsReplicated)
        .and_then(|| property.forall(diverging_schedules(), |case| check_safety(case, &[safety])))
}

/// R16, R3: a committed entry is in the log of every leader of a later term.
pub fn leader_has_all_committed_entries(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(
        property.cases(192),
        Safety::LeadersAreComplete,
        Milestone::CommandIsCommitted,
    )
}

/// R16, R10: every node applies the same commands in the same order, without gap or repetition,
/// snapshots included.
pub fn all_nodes_apply_the_same_commands(property: &mut PropertyRunner<Script>) -> Verdict {
    check_schedules(property.cases(192), Safety::SameCommands, Milestone::CommandIsCommitted)
}

/// R16: Raft's safety properties hold on short schedules, from a new cluster and from deep states.
pub fn safety_holds_on_all_short_schedules(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = search::explore(property, |case| check_safety(case, Safety::ALL));
    property.require_progress(verdict, Milestone::LeaderIsElected.progress())
}
