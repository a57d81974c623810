//! One node is away: cut off, or stopped and started again.

use ex13_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};
use proptest::prelude::*;

use crate::judge::{each, key, operation, read_all, script, value};

/// Away goes the leader (0), or a node.
fn leaving(node: impl Strategy<Value = u8>) -> impl Strategy<Value = Step> {
    (node, any::<bool>()).prop_map(|(n, cut)| if cut { isolate(n) } else { stop(n) })
}

/// R11: what was acknowledged is still there under the next leader, and after the old one came back.
pub fn acknowledged_writes_survive_the_leader(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![4 => operation(), 2 => leaving(Just(0)), 1 => Just(comeback())];
    property
        .cases(12)
        .forall(script(vec![], steps, 16, read_all()), matches_reference)
}

/// R11: what was acknowledged is never lost, whichever nodes of three or five go and come back.
pub fn acknowledged_writes_survive_any_node(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![4 => operation(), 2 => leaving(1..4_u8), 1 => Just(comeback())];
    let beginning = (0..2_u8).prop_map(|five| vec![found(3 + 2 * five, 0)]);
    let scripts =
        (beginning, script(vec![], steps, 14, read_all())).prop_map(|(beginning, script)| [beginning, script].concat());
    property.cases(8).forall(scripts, matches_reference)
}

/// Nothing comes from the isolated node, and everything else is as in the reference.
fn nothing_from_the_isolated(case: &Case<'_, Script>) -> Result<(), Violation> {
    let expected = case.expected();
    for (at, _, seen) in case.steps() {
        match seen {
            Response::get_isolated(reply) if reply.is_success() => {
                let text = "a node that cannot reach a majority must not answer a read: others may have written since";
                return Err(Violation::at(at, text));
            }
            Response::set_isolated(reply) if reply.is_success() => {
                let text = "a node that cannot reach a majority must not acknowledge a write";
                return Err(Violation::at(at, text));
            }
            Response::get_isolated(_) | Response::set_isolated(_) => {}
            _ if *seen != expected[at] => {
                let text = "the call returned a different value than expected";
                return Err(Violation::at(at, text));
            }
            _ => {}
        }
    }
    Ok(())
}

/// R3, R14: a leader that was cut off answers no read, though it does not know that there is another.
pub fn an_isolated_node_shows_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        3 => operation(),
        1 => Just(isolate(0)),
        1 => Just(comeback()),
        2 => key().prop_map(get_isolated),
    ];
    let beginning = vec![set("a".to_owned(), vec![1]), isolate(0)];
    property
        .cases(10)
        .forall(script(beginning, steps, 12, vec![]), nothing_from_the_isolated)
}

/// R2, R11: a leader that was cut off acknowledges no write, and what it was asked for never shows.
pub fn an_isolated_node_promises_nothing(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![
        2 => operation(),
        1 => Just(isolate(0)),
        1 => Just(comeback()),
        2 => (key(), value()).prop_map(|(key, value)| set_isolated(key, value)),
    ];
    let ending = [vec![comeback()], read_all()].concat();
    property
        .cases(10)
        .forall(script(vec![isolate(0)], steps, 12, ending), nothing_from_the_isolated)
}

/// R8: a cluster that was stopped whole and started on its storages remembers what it acknowledged.
pub fn a_restarted_cluster_remembers(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![4 => operation(), 1 => Just(reboot())];
    let ending = [vec![reboot()], read_all()].concat();
    property
        .cases(8)
        .forall(script(vec![], steps, 14, ending), matches_reference)
}

/// R5, R14: each node's storage holds the vote of the term it is in.
pub fn votes_are_kept(property: &mut PropertyRunner<Script>) -> Verdict {
    let steps = prop_oneof![1 => leaving(Just(0)), 1 => Just(reboot()), 1 => Just(votes_kept())];
    let kept = |seen: &Response| match seen {
        Response::votes_kept(kept) => !kept.is_empty() && kept.iter().all(|kept| *kept),
        _ => true,
    };
    let fault = "a node is in a term, and its storage holds no vote of that term";
    property
        .cases(6)
        .forall(script(vec![], steps, 6, vec![votes_kept()]), each(kept, fault))
}
