//! Checks of `to_bytes` and `from_bytes`.

use std::ops::RangeInclusive;

use ex00_protocol::{Refusal, Response, Script, Step, steps::*};
use judge::generators::boundary_values;
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::damage::{begins_with, corrupted_fields, every_prefix, has_replacement_character};
use crate::judge::generators::{any_clock, ticks_with, unusual_node};
use crate::judge::scenarios::{Size, for_similar_names};
use crate::judge::{CASES, FIRST, MANY_NODES, SECOND, THIRD, WRAPS_U16};

/// Counters that are loaded from JSON, because most are too large to reach with `tick`. The
/// statement leaves `u64::MAX` open.
pub const LARGE_COUNTERS: RangeInclusive<u64> = 1 << 14..=u64::MAX - 1;

/// Lengths of names around the limits of a length prefix of 7 or 8 bits, and beyond one of 16.
const NAME_LENGTHS: [usize; 5] = [127, 128, 255, 256, 66_000];

/// R5: encoding and decoding a clock preserves its counters, for any node names.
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
    let truncates_names = NAME_LENGTHS.map(round_trip_of_long_name).to_vec();

    property
        .cases(CASES)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(confuses_names, matches_reference))
        .and_then(|| property.every(truncates_names, matches_reference))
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

/// Returns a script that sends a name of `length` bytes through the encoding, and reads its
/// counter.
fn round_trip_of_long_name(length: usize) -> Vec<Step> {
    let name = "x".repeat(length);

    vec![tick(FIRST, name.clone()), transport(FIRST, SECOND), get(SECOND, name)]
}

/// R5: encoding and decoding preserves a clock with many nodes or large counters.
pub fn byte_round_trip_preserves_a_large_clock(property: &mut PropertyRunner<Script>) -> Verdict {
    let many_nodes = (1..=300_u16).prop_map(Size::with_nodes);
    let many_ticks = (1..=2_u16, 1..=600_u32).prop_map(|(nodes, ticks)| Size { nodes, ticks });
    let scripts = prop_oneof![many_nodes, many_ticks].prop_map(|size| round_trip_of_size(size, size.nodes / 2));

    let sizes_past_small_fields = [
        Size::with_ticks(128),
        Size::with_ticks(256),
        Size::with_ticks(WRAPS_U16),
        Size::with_nodes(256),
        Size::with_nodes(MANY_NODES),
    ];
    // Among many nodes, `n999` is the last in alphabetical order.
    let overflows_a_field = sizes_past_small_fields.map(|size| round_trip_of_size(size, 999));
    let truncates_counters = boundary_values(LARGE_COUNTERS)
        .into_iter()
        .map(transport_counter)
        .collect();

    let mut mistakes = overflows_a_field.to_vec();
    mistakes.push(truncates_counters);

    property
        .cases(48)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(mistakes, matches_reference))
}

/// Returns a script that copies a clock of the given `size` through bytes. The script then reads
/// the copy's counters of the first node, the node with the number `other_node`, and the last node.
fn round_trip_of_size(size: Size, other_node: u16) -> Vec<Step> {
    let last_node = size.nodes - 1;

    vec![
        size.add_to(FIRST),
        transport(FIRST, SECOND),
        get(SECOND, "n0".into()),
        get(SECOND, format!("n{other_node}")),
        get(SECOND, format!("n{last_node}")),
    ]
}

/// R5: `from_bytes` accepts a complete encoding and rejects every strict prefix of it.
pub fn truncated_bytes_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let truncated = (any_clock(), any::<u8>()).prop_map(|(clock, keep)| transport_cut(clock, keep));
    // Complete encodings are included, so that rejecting everything fails.
    let complete = any_clock().prop_map(|clock| transport(clock, clock));
    let scripts = ticks_with(prop_oneof![3 => truncated, 1 => complete]);

    let accepts_a_cut_empty_clock = every_prefix(&[], transport_cut);
    let accepts_a_cut_at_an_empty_name = every_prefix(&[""], transport_cut);
    let accepts_a_cut_inside_a_name = every_prefix(&["é🦀", "}\n"], transport_cut);
    let mistakes = vec![
        accepts_a_cut_empty_clock,
        accepts_a_cut_at_an_empty_name,
        accepts_a_cut_inside_a_name,
    ];

    property
        .cases(CASES)
        .forall(scripts, matches_reference)
        .and_then(|| property.every(mistakes, matches_reference))
}

/// R5: bytes that do not encode a clock give `DeserializationError`, never a panic.
pub fn from_bytes_rejects_invalid_input(property: &mut PropertyRunner<Script>) -> Verdict {
    let input = prop_oneof![1 => Just(Vec::new()), 4 => garbage()];
    let scripts = vec(input.prop_map(from_bytes), 1..4);

    property
        .cases(CASES)
        .forall(scripts, refuses_meaningless_bytes)
        .and_then(|| property.every(corrupted_fields(), refuses_invalid_names))
}

/// Generates one to eight bytes `0xff`, followed by other bytes that are not ASCII.
fn garbage() -> impl Strategy<Value = Vec<u8>> {
    let head = (1..9_usize).prop_map(|length| vec![0xff; length]);
    let tail = vec(0x80..=0xff_u8, 0..32);

    (head, tail).prop_map(|(head, tail)| [head, tail].concat())
}

/// Returns whether `bytes` are empty, or are `0xff` followed by bytes that are not ASCII. Other
/// bytes, which shrinking can produce, may be valid in some format.
fn is_meaningless(bytes: &[u8]) -> bool {
    let has_ascii = bytes.iter().any(u8::is_ascii);

    bytes.is_empty() || (bytes[0] == 0xff && !has_ascii)
}

/// Requires `DeserializationError` for meaningless bytes, unless the submission itself encodes a
/// clock that way.
fn refuses_meaningless_bytes(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let Step::from_bytes { bytes } = step else { continue };

        let actual = match response {
            Response::from_bytes(Err(Refusal::Deserialization)) => continue,
            Response::from_bytes(Ok(encoding)) if begins_with(bytes, encoding) => continue,
            Response::from_bytes(Ok(_)) => "Ok(..)",
            _ => "another error",
        };
        ensure!(
            !is_meaningless(bytes),
            Violation::new(at, "Err(DeserializationError(..))", actual)
        );
    }
    Ok(())
}

/// Requires a corrupted encoding to give `DeserializationError` or a clock. That clock may differ
/// from the original, but must not have a name that was read from invalid UTF-8.
fn refuses_invalid_names(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        let Response::transport_corrupted(result) = response else {
            continue;
        };

        let actual = match result {
            Ok(encoding) if has_replacement_character(encoding) => "a clock with U+FFFD in place of invalid UTF-8",
            Ok(_) | Err(Refusal::Deserialization) => continue,
            Err(_) => "another error",
        };
        return Err(Violation::new(at, "Err(DeserializationError(..))", actual));
    }
    Ok(())
}
