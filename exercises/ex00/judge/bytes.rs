//! Checks of `to_bytes` and `from_bytes`.

use ex00_protocol::{Accepted, Refusal, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*};

use crate::judge::generators::{any_clock, any_node, ticks_with};
use crate::judge::{CASES, FIRST, SECOND, THIRD};

/// R5: `from_bytes` returns the counters that `to_bytes` wrote.
pub fn byte_round_trip_preserves_a_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts =
        (vec(any_node(), 0..6), any_node()).prop_map(|(names, other_name)| round_trip_of_names(&names, other_name));

    let forgets_its_nodes = vec![
        tick(FIRST, "A".into()),
        tick(FIRST, "B".into()),
        transport(FIRST, SECOND),
        tick(SECOND, "A".into()),
        transport(SECOND, THIRD),
        get(THIRD, "A".into()),
        get(THIRD, "B".into()),
    ];

    property
        .cases(CASES)
        .forall(scripts, matches_reference)
        .and_then(|| property.every([forgets_its_nodes], matches_reference))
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
    let truncated = (any_clock(), any::<u8>()).prop_map(|(clock, keep)| transport_cut(clock, keep));

    let trusts_a_field = damaged_encodings("node");
    let accepts_garbage = [[from_bytes("not a clock".into())], [from_bytes(vec![0xff; 9])]];

    property
        .cases(CASES)
        .forall(ticks_with(truncated), refuses_meaningless_bytes)
        .and_then(|| property.every(shrink::never(accepts_garbage), refuses_meaningless_bytes))
        .and_then(|| property.every([trusts_a_field], accepts_only_whole_encodings))
}

/// Returns a script that decodes the bytes of a clock with the single node `name`, cut at each
/// length and with each byte overwritten.
pub fn damaged_encodings(name: &str) -> Vec<Step> {
    /// A bound on the length of the encoding of a clock with one short name, in bytes.
    const MAX_ONE_NODE_BYTES: u8 = 48;

    let mut script = vec![tick(FIRST, name.into())];
    for at in 0..MAX_ONE_NODE_BYTES {
        script.push(transport_cut(FIRST, at));
        script.push(decode_overwritten(FIRST, at.into(), b'x'));
        script.push(decode_overwritten(FIRST, at.into(), 0xff));
    }
    script
}

/// Requires that truncated bytes are accepted only if they start with the encoding of the resulting
/// clock, whose last byte may be a missing terminator. The clocks must have at most one node, since
/// the order of nodes may vary.
fn accepts_only_whole_encodings(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let Response::transport_cut(result) = response else {
            continue;
        };

        let is_right = match result {
            Ok(Accepted { read, written }) => {
                let lacks_a_terminator = written.split_last().is_some_and(|(_, rest)| rest == read);
                read.starts_with(written) || lacks_a_terminator
            }
            Err(refusal) => *refusal != Refusal::Serialization,
        };
        ensure!(
            is_right,
            Violation::new(at, "Err(DeserializationError(..))", format!("{result:?}"))
        );
    }
    Ok(())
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
