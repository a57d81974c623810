//! Rejects replicas that ignore writes, which satisfy the merge laws trivially.

use ex03_protocol::{Response, Script, Step};
use judge::replicas::Replicas;
use judge::{Progress, Violation, ensure};

/// Returns the requirement that a replica shows something after one of these writes.
pub fn non_empty_after(of: &Replicas<Script>, writes: &[Step]) -> Progress<'static, Script> {
    let script = read_after_each(of, writes);
    Progress::new(&script, "the replica is still empty after a write", is_non_empty)
}

/// Returns the requirement that one of these writes changes the value of a counter.
pub fn value_changes_after(of: &Replicas<Script>, writes: &[Step]) -> Progress<'static, Script> {
    let script = [(of.look)(0), read_after_each(of, writes)].concat();
    let last_step = script.len() - 1;

    Progress::checked_by(&script, move |case| {
        let responses = case.steps().map(|(_, _, response)| response);
        let values: Vec<_> = responses.filter(|response| is_counter_value(response)).collect();
        ensure!(
            values.windows(2).any(|pair| pair[0] != pair[1]),
            Violation::new(
                last_step,
                "a write is visible on its own replica",
                "the value never changes"
            )
        );
        Ok(())
    })
}

fn read_after_each(of: &Replicas<Script>, writes: &[Step]) -> Vec<Step> {
    let observed = |write: &Step| [vec![write.clone()], (of.look)(0)].concat();
    writes.iter().flat_map(observed).collect()
}

fn is_counter_value(response: &Response) -> bool {
    matches!(response, Response::gcounter_value(_) | Response::pncounter_value(_))
}

fn is_non_empty(response: &Response) -> bool {
    match response {
        Response::register_get(value) | Response::map_get(value) => value.is_some(),
        Response::set_contains(is_present) => *is_present,
        _ => false,
    }
}
