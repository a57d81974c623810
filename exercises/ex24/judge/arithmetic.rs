//! How many replicas, how many voices, how many messages.

use ex24_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};

/// R2: a group of `n` bears the largest `f` with `3f + 1 <= n`, and `3f + 1` is the smallest that bears `f`.
pub fn a_third_may_be_faulty(property: &mut PropertyRunner<Script>) -> Verdict {
    let small = (0..40).chain([99, 100, 101, u32::MAX]).map(max_faults);
    let groups = (0..14).chain([33, 1000]).map(minimum_nodes);
    property.every(singly(small.chain(groups)), |case| {
        each(case, |step, seen| match (step, seen) {
            (Step::max_faults { total }, Response::max_faults(faults)) => {
                let right = total.saturating_sub(1) / 3;
                (*faults == right).then_some(()).ok_or(format!("it is {right}"))
            }
            (Step::minimum_nodes { faults }, Response::minimum_nodes(total)) => {
                let right = 3 * faults + 1;
                (*total == right).then_some(()).ok_or(format!("it is {right}"))
            }
            _ => Ok(()),
        })
    })
}

/// R3: `2f + 1` voices are a quorum of `3f + 1` replicas.
pub fn quorums_share_an_honest_replica(property: &mut PropertyRunner<Script>) -> Verdict {
    // Groups of other sizes are left open.
    let groups = (1..12).chain([100, 333]).map(|faults| quorum(3 * faults + 1));
    property.every(singly(groups), |case| {
        each(case, |step, seen| match (step, seen) {
            (Step::quorum { total }, Response::quorum(voices)) if total % 3 == 1 => {
                let right = 2 * (total / 3) + 1;
                (*voices == right).then_some(()).ok_or(format!("it is {right}"))
            }
            _ => Ok(()),
        })
    })
}

/// R3: replica 0 leads view 0, and no other does.
pub fn one_replica_leads(property: &mut PropertyRunner<Script>) -> Verdict {
    let all = [4, 7, 10].into_iter();
    let all = all.flat_map(|total| (0..u64::from(total)).map(move |id| is_primary(id, total)));
    property.every(singly(all), |case| {
        each(case, |step, seen| match (step, seen) {
            (Step::is_primary { id, .. }, Response::is_primary(leads)) if *leads != (*id == 0) => {
                Err("replica 0 leads view 0, alone".to_owned())
            }
            _ => Ok(()),
        })
    })
}

/// R7: the text about the messages of a request has the order and the right number, however large the group.
pub fn any_group_has_its_cost(property: &mut PropertyRunner<Script>) -> Verdict {
    let groups = [4, 7, 1000, 65_535, 65_536, 1_000_000].map(complexity);
    property.every(singly(groups.into_iter()), |case| {
        each(case, |_, seen| match seen {
            Response::complexity((false, _)) => Err("`O(n^2)` is missing".to_owned()),
            Response::complexity((_, false)) => Err("the square of the number of replicas is missing".to_owned()),
            _ => Ok(()),
        })
    })
}

/// One step a script: a panic in one hides no other.
fn singly(steps: impl Iterator<Item = Step>) -> Vec<Vec<Step>> {
    steps.map(|step| vec![step]).collect()
}

fn each(case: &Case<'_, Script>, look: impl Fn(&Step, &Response) -> Result<(), String>) -> Result<(), Violation> {
    for (at, step, seen) in case.steps() {
        look(step, seen).map_err(|text| Violation::at(at, text))?;
    }
    Ok(())
}
