//! Checks of `to_bytes` and `from_bytes`.

use ex00_protocol::{Refusal, Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::{CASES, FIRST, SECOND, THIRD, WRAPS_U16, clock, scenarios, unusual_node, with_queries};

/// Lengths of names around the limits of a length prefix of 7 or 8 bits, and beyond one of 16.
const NAME_LENGTHS: [usize; 5] = [127, 128, 255, 256, 66_000];

/// R5: encoding and decoding a clock preserves its counters, for any node names.
pub fn byte_round_trip_preserves_a_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = (vec(unusual_node(), 0..6), unusual_node()).prop_map(|(ticking, other)| {
        let ticks = ticking.iter().map(|node| tick(FIRST, node.clone()));
        let queries = ticking.iter().chain([&other]).map(|node| get(SECOND, node.clone()));
        ticks.chain([transport(FIRST, SECOND)]).chain(queries).collect()
    });
    property
        .cases(CASES)
        .forall(script, matches_reference)
        .and_then(|| {
            scenarios::check_names(property, |a, b| {
                vec![
                    tick(FIRST, a.into()),
                    tick(FIRST, b.into()),
                    transport(FIRST, SECOND),
                    tick(SECOND, a.into()),
                    transport(SECOND, THIRD),
                    get(THIRD, a.into()),
                    get(THIRD, b.into()),
                ]
            })
        })
        .and_then(|| {
            let script = |length| {
                let name = "x".repeat(length);
                vec![tick(FIRST, name.clone()), transport(FIRST, SECOND), get(SECOND, name)]
            };
            property.every(NAME_LENGTHS.map(script).to_vec(), matches_reference)
        })
}

/// R5: encoding and decoding preserves a clock with many nodes or large counters.
pub fn byte_round_trip_preserves_a_large_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let size = prop_oneof![(1..=300_u16, Just(1)), (1..=2_u16, 1..=600_u32)];
    let script = size.prop_map(|(nodes, rounds)| {
        let asked = [0, nodes / 2, nodes - 1].map(|node| get(SECOND, format!("n{node}")));
        [
            vec![tick_all(FIRST, nodes, rounds), transport(FIRST, SECOND)],
            asked.to_vec(),
        ]
        .concat()
    });
    property.cases(48).forall(script, matches_reference).and_then(|| {
        let sizes = [(1, 128), (1, 256), (1, WRAPS_U16), (256, 1), (1030, 1)];
        let script = |(nodes, rounds)| {
            let reads = [0, 999, nodes - 1].map(|node| get(SECOND, format!("n{node}")));
            [&[tick_all(FIRST, nodes, rounds), transport(FIRST, SECOND)][..], &reads].concat()
        };
        let mut scripts = sizes.map(script).to_vec();
        scripts.push(
            boundary_values(1 << 14..=u64::MAX - 1)
                .into_iter()
                .map(transport_counter)
                .collect(),
        );
        property.every(scripts, matches_reference)
    })
}

/// R5: `from_bytes` accepts a complete encoding and rejects every strict prefix of it.
pub fn truncated_bytes_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    // Complete encodings are included, so that rejecting everything fails.
    let reading = prop_oneof![
        3 => (clock(), any::<u8>()).prop_map(|(c, keep)| transport_cut(c, keep)),
        1 => clock().prop_map(|c| transport(c, c)),
    ];
    property
        .cases(CASES)
        .forall(with_queries(reading), matches_reference)
        .and_then(|| {
            let script = |names: &[&str]| {
                let ticks = names.iter().map(|name| tick(FIRST, (*name).into()));
                ticks.chain((0..100).map(|keep| transport_cut(FIRST, keep))).collect()
            };
            property.every(
                vec![script(&[]), script(&[""]), script(&["é🦀", "}\n"])],
                matches_reference,
            )
        })
}

/// R5: bytes that do not encode a clock give `DeserializationError`, never a panic.
pub fn from_bytes_rejects_invalid_input(property: &mut PropertyRunner<Script>) -> Verdict {
    let garbage = (1..9_usize, vec(128..=255_u8, 0..32)).prop_map(|(start, rest)| [vec![0xff; start], rest].concat());
    let bytes = prop_oneof![1 => Just(Vec::new()), 4 => garbage];
    property
        .cases(CASES)
        .forall(vec(bytes.prop_map(from_bytes), 1..4), refused)
        .and_then(|| {
            let script = |width| {
                let corruptions = (0..48).map(|at| transport_corrupted(FIRST, at, width));
                [tick(FIRST, "node".into())].into_iter().chain(corruptions).collect()
            };
            property.every([1, 4, 8].map(script).to_vec(), rejects_invalid_names)
        })
}

/// Requires an error for empty input and for `0xff` followed by non-ASCII bytes, unless the
/// submission itself encodes a clock that way. Other bytes may be valid in some format.
fn refused(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let Step::from_bytes { bytes } = step else { continue };
        let meaningless = bytes.first().is_none_or(|first| *first == 0xff) && bytes.iter().all(|byte| *byte >= 128);
        let text = match response {
            Response::from_bytes(Err(Refusal::Deserialization)) => continue,
            Response::from_bytes(Ok(written)) if !written.is_empty() && bytes.starts_with(written) => continue,
            Response::from_bytes(Ok(_)) => "Ok(..)",
            _ => "another error",
        };
        ensure!(!meaningless, Violation::new(at, "Err(DeserializationError(..))", text));
    }
    Ok(())
}

/// A corrupted encoding may be that of another clock, but invalid UTF-8 is not a node name.
fn rejects_invalid_names(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let Response::transport_corrupted(result) = response else {
            continue;
        };
        let actual = match result {
            Ok(bytes) if has_replacement_character(bytes) => "a clock with U+FFFD in place of invalid UTF-8",
            Ok(_) | Err(Refusal::Deserialization) => continue,
            Err(_) => "another error",
        };
        return Err(Violation::new(at, "Err(DeserializationError(..))", actual));
    }
    Ok(())
}

/// Returns whether an encoding contains U+FFFD, which a lossy conversion puts for invalid UTF-8.
pub fn has_replacement_character(bytes: &[u8]) -> bool {
    bytes.windows(3).any(|window| window == "\u{fffd}".as_bytes())
}
