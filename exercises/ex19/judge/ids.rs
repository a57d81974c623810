//! Checks of the format and the randomness of IDs.

use ex19_protocol::{Response, Script, steps::*};
use judge::randomness::{SAMPLE, balanced_bits};
use judge::{Case, PropertyRunner, Verdict, Violation};
use runner::schedule::Schedule;
use std::collections::BTreeSet;

/// More IDs than a pool of 4,096 holds.
const PAST_A_POOL: u16 = 4200;

type Mismatch = (String, &'static str);

/// Checks samples of trace and span IDs. The predicate gets the number of digits and returns the
/// expected and actual outcome.
fn check_samples(
    property: &mut PropertyRunner<Script>,
    predicate: fn(&[String], usize) -> Result<(), Mismatch>,
) -> Verdict {
    let each = SAMPLE / 4;
    let scripts = vec![
        vec![trace_ids(4, each)],
        vec![span_ids(4, each)],
        vec![span_ids(1, PAST_A_POOL)],
    ];
    property.every(scripts, |case: &Case<'_, Script>| {
        for (at, _, seen) in case.steps() {
            let result = match seen {
                Response::trace_ids(ids) => predicate(ids, 32),
                Response::span_ids(ids) => predicate(ids, 16),
                _ => continue,
            };
            result.map_err(|(expected, actual)| Violation::new(at, expected, actual))?;
        }
        Ok(())
    })
}

/// R1: identifiers are 32 and 16 hexadecimal digits in lower case, and never zero.
pub fn ids_are_hexadecimal(property: &mut PropertyRunner<Script>) -> Verdict {
    check_samples(property, |ids, digits| {
        let is_digit = |byte| matches!(byte, b'0'..=b'9' | b'a'..=b'f');
        let is_id =
            |id: &&String| id.len() == digits && id.bytes().all(is_digit) && id.bytes().any(|digit| digit != b'0');
        match ids.iter().find(|id| !is_id(id)) {
            Some(id) => Err((
                format!("{digits} lower-case hexadecimal digits, not all zero"),
                if id.len() == digits {
                    "another character, or only zeros"
                } else {
                    "another length"
                },
            )),
            None => Ok(()),
        }
    })
}

/// R1: IDs are uniformly random and do not repeat, even across threads.
pub fn ids_are_drawn_at_random(property: &mut PropertyRunner<Script>) -> Verdict {
    check_samples(property, |ids, digits| {
        // The format has its own check.
        let numbers: Vec<u128> = ids.iter().filter_map(|id| u128::from_str_radix(id, 16).ok()).collect();
        // A shrunk sample is too small to test.
        let bits = if numbers.len() == usize::from(SAMPLE) {
            digits * 4
        } else {
            0
        };
        if balanced_bits(&numbers, bits) < bits {
            return Err((
                "each bit is 1 in about half of the IDs".into(),
                "a bit has the same value in over 75 % of them",
            ));
        }
        if numbers
            .iter()
            .any(|id| digits == 32 && ((id >> 64) as u64).abs_diff(*id as u64) < 256)
        {
            return Err((
                "128 independent bits".into(),
                "the two halves of a trace ID are equal or nearly so",
            ));
        }
        check_distinct(ids)
    })
}

fn check_distinct(ids: &[String]) -> Result<(), Mismatch> {
    if BTreeSet::from_iter(ids).len() < ids.len() {
        return Err(("distinct IDs".into(), "an ID is repeated"));
    }
    Ok(())
}

/// R1: IDs do not repeat, even across threads, and have enough random bits that two services do not
/// draw the same ones.
pub fn ids_do_not_collide(property: &mut PropertyRunner<Script>) -> Verdict {
    check_samples(property, |ids, digits| {
        let numbers: Vec<u128> = ids.iter().filter_map(|id| u128::from_str_radix(id, 16).ok()).collect();
        if numbers.len() == usize::from(SAMPLE) && balanced_bits(&numbers, digits * 4) < 32 {
            return Err((
                "at least 32 bits vary at random".into(),
                "fewer do, as with a counter or a clock",
            ));
        }
        check_distinct(ids)
    })
    .and_then(|| {
        property.races(vec![vec![race_ids(Schedule::default())]], |case: &Case<'_, Script>| {
            for (at, _, response) in case.steps() {
                if let Response::race_ids(raced) = response
                    && let [a, b] = &raced.results
                    && (a.0 == b.0 || a.1 == b.1)
                {
                    return Err(Violation::new(at, "distinct IDs", "both threads got the same ID"));
                }
            }
            Ok(())
        })
    })
}
