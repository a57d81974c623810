//! Rejects replicas that stay empty, which satisfy the merge laws trivially.

use ex03_protocol::{Response, Script, Step};
use judge::Progress;
use judge::replicas::Replicas;

/// Returns the requirement that a replica shows something after one of these writes.
pub fn non_empty_after(of: &Replicas<Script>, writes: &[Step]) -> Progress<'static, Script> {
    let observed = |write: &Step| [vec![write.clone()], (of.look)(0)].concat();
    let script: Vec<Step> = writes.iter().flat_map(observed).collect();
    Progress::new(&script, "the replica is still empty after a write", is_non_empty)
}

fn is_non_empty(response: &Response) -> bool {
    match response {
        Response::gcounter_value(value) => *value != 0,
        Response::pncounter_value(value) => *value != 0,
        Response::register_get(value) | Response::map_get(value) => value.is_some(),
        Response::set_contains(is_present) => *is_present,
        _ => false,
    }
}
