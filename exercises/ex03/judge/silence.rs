//! States that stay empty. They agree about everything, in whatever order they are merged.

use ex03_protocol::{Response, Script, Step};
use judge::replicas::Replicas;
use judge::{PropertyRunner, Verdict};

/// Fails a vacuous pass: a replica must show something after one of these writes.
pub fn unless_silent(
    property: &mut PropertyRunner<Script>,
    of: &Replicas<Script>,
    writes: &[Step],
    verdict: Verdict,
) -> Verdict {
    let looked_at = |write: &Step| [vec![write.clone()], (of.look)(0)].concat();
    let script: Vec<Step> = writes.iter().flat_map(looked_at).collect();
    let text = "what was written is not there: states that are always empty have nothing to agree on yet";
    property.require_progress(verdict, &script, text, is_something)
}

fn is_something(seen: &Response) -> bool {
    match seen {
        Response::gcounter_value(value) => *value != 0,
        Response::pncounter_value(value) => *value != 0,
        Response::register_get(value) | Response::map_get(value) => value.is_some(),
        Response::set_values(values) => !values.is_empty(),
        _ => false,
    }
}
