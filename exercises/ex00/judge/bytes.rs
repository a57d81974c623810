//! Checks of `to_bytes` and `from_bytes`.

use ex00_protocol::{Refusal, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{any_clock, ticks_with, unusual_node};
use crate::judge::scenarios::for_similar_names;
use crate::judge::{CASES, FIRST, SECOND, THIRD};

/// R5: `from_bytes` returns the counters that `to_bytes` wrote, for any node names.
pub fn byte_round_trip_preserves_a_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (vec(unusual_node(), 0..6), unusual_node())
        .prop_map(|(names, other_name)| round_trip_of_names(&names, other_name));

    let confuses_names = for_similar_names(|name, similar| {
        vec![
            tick(FIRST, name.into()),
            tick(FIRST, similar.into()),
            transport(FIRST, SECOND),
            tick(SECOND, name.into()),
            transport(SECOND, THIRD),
            get(THIRD, name.into()),
            get(THIRD, similar.into()),
        ]
    });

    property
        .cases(CASES)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(confuses_names, matches_reference))
}

/// Returns a script that ticks each of `names`, and copies the clock through bytes. The script then
/// reads the copy's counters of `names` and of `other_name`.
fn round_trip_of_names(names: &[String], other_name: String) -> Vec<Step> {
    let mut script = Vec::new();
    for name in names {
        script.push(tick(FIRST, name.clone()));
    }

    script.push(transport(FIRST, SECOND));

    for name in names {
        script.push(get(SECOND, name.clone()));
    }

    script.push(get(SECOND, other_name));
    script
}

/// R5: `from_bytes` returns `DeserializationError` for bytes that encode no clock, and never
/// panics.
pub fn from_bytes_rejects_invalid_input(property: &mut PropertyRunner<Script>) -> Verdict {
    /// A bound on the length of the encoding of a clock with one short name, in bytes.
    const MAX_ONE_NODE_BYTES: usize = 48;

    let truncated = (any_clock(), any::<u8>()).prop_map(|(clock, keep)| transport_cut(clock, keep));

    let mut trusts_a_field = vec![tick(FIRST, "node".into())];
    for at in 0..MAX_ONE_NODE_BYTES {
        trusts_a_field.push(decode_overwritten(FIRST, at, b'x'));
        trusts_a_field.push(decode_overwritten(FIRST, at, 0xff));
    }

    let accepts_garbage = [[from_bytes("not a clock".into())], [from_bytes(vec![0xff; 9])]];

    property
        .cases(CASES)
        .forall(ticks_with(truncated), refuses_meaningless_bytes)
        .and_then(|| property.every([trusts_a_field], refuses_meaningless_bytes))
        .and_then(|| property.every(shrink::never(accepts_garbage), refuses_meaningless_bytes))
}

/// Requires each `from_bytes` step to give an error of decoding. Truncated or overwritten bytes may
/// encode another clock, so the other steps only have to return.
fn refuses_meaningless_bytes(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if let Response::from_bytes(result) = response {
            let is_refused = matches!(result, Err(Refusal::Deserialization | Refusal::Other));
            ensure!(
                is_refused,
                Violation::new(at, "Err(DeserializationError(..))", format!("{result:?}"))
            );
        }
    }
    Ok(())
}
