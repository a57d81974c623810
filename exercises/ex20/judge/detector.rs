//! The checks of the failure detector.

use ex20_protocol::{MARGIN_MS, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, prelude::*};

/// R6: `is_node_alive` is true before the timeout given to `new`, and false afterwards.
pub fn silent_node_is_dead_only_after_the_timeout(property: &mut PropertyRunner<Script>) -> Verdict {
    let query = (1..24_u8, 0..20_u16, 0..48_u8).prop_map(|(timeout, node, silence)| ask_new(timeout, node, silence));

    // The listed script comes first, because it shows at which silence the answers go wrong.
    let each_hour = Vec::from_iter((0..=24).map(|silence| ask_new(12, 0, silence)));

    property
        .every([each_hour], follows_the_timeout)
        .and_then(|| property.cases(48).forall(vec(query, 1..6), follows_the_timeout))
}

/// R6: `is_node_alive` follows a timeout of milliseconds, and a silence of many days.
pub fn silence_is_neither_rounded_nor_wrapped(property: &mut PropertyRunner<Script>) -> Verdict {
    // These scripts are not shrunk, which would leave margins too small for the real clock.
    let times_are_rounded = [300, 900, 1500, 2000, 70_000].map(|timeout_ms| {
        let silences = [
            0,
            timeout_ms / 2,
            timeout_ms - 5 * MARGIN_MS,
            timeout_ms + MARGIN_MS,
            10 * timeout_ms,
            u64::from(u32::MAX) + MARGIN_MS,
        ];
        silences.map(|silence_ms| ask_new_ms(timeout_ms, silence_ms))
    });

    property.every(shrink::never(times_are_rounded), follows_the_timeout)
}

/// Checks each answer of a detector, except at the very instant of the timeout.
fn follows_the_timeout(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (expected, is_alive) = match (step, response) {
            (Step::ask_new { timeout, silence, .. }, Response::ask_new(is_alive)) if silence != timeout => {
                (silence < timeout, *is_alive)
            }
            (Step::ask_new_ms { timeout_ms, silence_ms }, Response::ask_new_ms(Some(is_alive))) => {
                (silence_ms < timeout_ms, *is_alive)
            }
            _ => continue,
        };
        ensure!(is_alive == expected, Violation::wrong_value(at, expected, is_alive));
    }
    Ok(())
}
