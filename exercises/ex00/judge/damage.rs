//! Scripts that decode truncated, overwritten and meaningless bytes, and their safety property.

use ex00_protocol::{Order, Response, Script, Slot, Step, steps::*};
use judge::{Case, Violation};
use proptest::{prelude::*, sample::select};

use crate::judge::FIRST;
use crate::judge::generators::{any_clock, any_node, ticks_with};

/// A bound on the length of the encoding of a clock with two short names, in bytes.
const MAX_TWO_NODE_BYTES: u8 = 100;
/// A bound on the length of the encoding of a clock with one short name, in bytes.
const MAX_ONE_NODE_BYTES: usize = 48;
/// The widths of the fields that a binary format is likely to have, in bytes.
const FIELD_WIDTHS: [usize; 3] = [1, 4, 8];
/// Bytes that are valid UTF-8 but no digits, so that they reach the parser of a text format.
const NON_DIGITS: &[u8] = b"x-:,;=";
/// Texts that are valid UTF-8 but no clocks.
const PROSE: [&str; 3] = ["not a clock", "garbage", "hello, world"];

/// Generates ticks mixed with attempts to decode a strict prefix of a clock's bytes.
pub fn truncations() -> impl Strategy<Value = Vec<Step>> {
    let any_truncation = (any_clock(), any::<u8>()).prop_map(|(clock, keep)| decode_prefix(clock, keep));

    ticks_with(any_truncation)
}

/// Generates scripts that overwrite each byte of a clock's encoding in turn, with a character and
/// with invalid UTF-8, and then decode a text that is no clock.
///
/// The clock has one node, because the statement leaves a duplicate in received bytes open.
pub fn corruptions() -> impl Strategy<Value = Vec<Step>> {
    (any_node(), select(NON_DIGITS), select(PROSE.to_vec())).prop_map(|(node, byte, text)| {
        let mut script = vec![tick(FIRST, node)];
        for at in 0..MAX_ONE_NODE_BYTES {
            script.push(decode_overwritten(FIRST, at, byte));
            script.push(transport_corrupted(FIRST, at, 1));
        }

        script.push(from_bytes(text.into()));
        script
    })
}

/// Returns the fixed scripts for typical mistakes of a decoder.
pub fn mistakes() -> Vec<Vec<Step>> {
    let accepts_a_cut_between_nodes = every_prefix(&["A", "B"], decode_prefix);
    let accepts_a_cut_inside_a_name = every_prefix(&["é🦀", "}\n"], decode_prefix);

    let mut trusts_lengths_and_names = vec![tick(FIRST, "node".into())];
    for width in FIELD_WIDTHS {
        trusts_lengths_and_names.extend(corrupt_each_position(width));
    }

    let garbage_lengths = [1, 3, 8, 9, 40];
    let accepts_garbage = garbage_lengths.map(|length| from_bytes(vec![0xff; length]));

    vec![
        accepts_a_cut_between_nodes,
        accepts_a_cut_inside_a_name,
        trusts_lengths_and_names,
        accepts_garbage.to_vec(),
    ]
}

/// Returns a script that ticks each of `names`, then runs `decode` on each strict prefix of the
/// clock's bytes.
pub fn every_prefix(names: &[&str], decode: fn(clock: Slot, keep: u8) -> Step) -> Vec<Step> {
    let mut script = Vec::new();
    for &name in names {
        script.push(tick(FIRST, name.into()));
    }
    for keep in 0..MAX_TWO_NODE_BYTES {
        script.push(decode(FIRST, keep));
    }
    script
}

/// Returns a script for each likely width of a field. A script overwrites that many bytes at each
/// position of a clock's encoding in turn.
pub fn corrupted_fields() -> Vec<Vec<Step>> {
    let mut scripts = Vec::new();
    for width in FIELD_WIDTHS {
        let mut script = vec![tick(FIRST, "node".into())];
        script.extend(corrupt_each_position(width));
        scripts.push(script);
    }
    scripts
}

/// Returns a step for each position in the encoding of the clock `FIRST`. The step decodes the
/// encoding with `width` bytes from that position set to `0xff`.
fn corrupt_each_position(width: usize) -> Vec<Step> {
    (0..MAX_ONE_NODE_BYTES)
        .map(|at| transport_corrupted(FIRST, at, width))
        .collect()
}

/// Requires that damaged bytes give no wrong clock. Any error passes.
///
/// Overwritten bytes may encode another clock. They must not give one by a lossy reading of a name,
/// which can turn two nodes into one.
pub fn gives_no_other_clock(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let wrong_clock = match (step, response) {
            (_, Response::decode_prefix(Some(order))) if *order != Order::Equal => {
                format!("another clock, which compares as {order:?}")
            }
            (_, Response::transport_corrupted(Ok(encoding))) if has_replacement_character(encoding) => {
                "a clock with U+FFFD in place of invalid UTF-8".to_owned()
            }
            (Step::from_bytes { bytes }, Response::from_bytes(Ok(encoding))) if !begins_with(bytes, encoding) => {
                "a clock that has another encoding".to_owned()
            }
            _ => continue,
        };
        return Err(Violation::new(at, "an error", wrong_clock));
    }
    Ok(())
}

/// Returns whether `input` begins with the `encoding` of the clock that was decoded from `input`.
/// The input is then a clock in the submission's format, perhaps with trailing bytes.
pub fn begins_with(input: &[u8], encoding: &[u8]) -> bool {
    !encoding.is_empty() && input.starts_with(encoding)
}

/// Returns whether `encoding` contains U+FFFD, which a lossy conversion puts for invalid UTF-8.
pub fn has_replacement_character(encoding: &[u8]) -> bool {
    let replacement = "\u{fffd}".as_bytes();

    encoding.windows(replacement.len()).any(|window| window == replacement)
}
