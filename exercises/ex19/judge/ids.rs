//! Identifiers: how they are written, and how they are drawn.

use ex19_protocol::{Response, Script, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use std::collections::BTreeSet;

/// Identifiers that are drawn at once, by four threads.
const SAMPLE: usize = 512;

/// Asks for traces, then for spans, and judges each list, whose identifiers have so many digits.
fn judged(property: &mut PropertyRunner<Script>, predicate: fn(&[String], usize) -> Result<(), String>) -> Verdict {
    let each = (SAMPLE / 4) as u16;
    let scripts = vec![vec![trace_ids(4, each)], vec![span_ids(4, each)]];
    property.every(scripts, |case: &Case<'_, Script>| {
        for (at, _, seen) in case.steps() {
            let judged = match seen {
                Response::trace_ids(ids) => predicate(ids, 32),
                Response::span_ids(ids) => predicate(ids, 16),
                _ => continue,
            };
            judged.map_err(|text| Violation::at(at, text))?;
        }
        Ok(())
    })
}

/// R1: identifiers are 32 and 16 hexadecimal digits in lower case, and never zero.
pub fn ids_are_hexadecimal(property: &mut PropertyRunner<Script>) -> Verdict {
    judged(property, |ids, digits| {
        let is_digit = |byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
        let is_id =
            |id: &&String| id.len() == digits && id.bytes().all(is_digit) && id.bytes().any(|digit| digit != b'0');
        match ids.iter().find(|id| !is_id(id)) {
            Some(id) => Err(format!(
                "{id:?} is not {digits} hexadecimal digits in lower case, one of them not zero"
            )),
            None => Ok(()),
        }
    })
}

/// R1: identifiers are drawn from all that there are: each bit is about as often one as zero, which neither a clock nor a counter gives; and none
/// comes twice, whichever threads ask.
///
/// A bit is one in 256 of 512 draws on average. That it strays by 128 has a probability below `2 exp(-2 * 128^2 / 512)`, or 4e-28 (Hoeffding),
/// and that one of 192 bits does, below 1e-25. That 64 bits come twice among 512 has one below `512^2 / 2^65`, or 8e-15.
pub fn ids_are_drawn_at_random(property: &mut PropertyRunner<Script>) -> Verdict {
    judged(property, |ids, digits| {
        // How they are written is the other check's matter.
        let numbers: Vec<u128> = ids.iter().filter_map(|id| u128::from_str_radix(id, 16).ok()).collect();
        // What a step is shortened to says nothing about bits.
        let bits = if numbers.len() == SAMPLE { digits * 4 } else { 0 };
        for bit in 0..bits {
            let ones = numbers.iter().filter(|id| *id >> bit & 1 == 1).count();
            if !(128..=384).contains(&ones) {
                return Err(format!(
                    "bit {bit} from the right is one in {ones} of {SAMPLE} identifiers"
                ));
            }
        }
        let mut known = BTreeSet::new();
        match ids.iter().find(|id| !known.insert(*id)) {
            Some(id) => Err(format!("{id} comes twice")),
            None => Ok(()),
        }
    })
}
