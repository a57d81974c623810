//! Guards against vacuous passes by submissions whose phi is constant, or that elect nobody.

use ex15_protocol::{Algorithm, Response, Script, steps::*};
use judge::{Progress, Violation, ensure};

use crate::judge::readings::readings;
use crate::judge::{LONG_SILENCE, THRESHOLD};

/// Requires that phi depends on the silence.
pub fn phi_changes() -> Progress<'static, Script> {
    // Irregular intervals and a wide range of silences suit any formula.
    let intervals_ms = [800, 1000, 1300].repeat(8);
    let silences_ms = [0, 500, 1000, 1500, 2000, 3000, 10_000, LONG_SILENCE];

    let mut script = vec![detector(0, THRESHOLD, 12), beats(0, intervals_ms)];
    script.extend(silences_ms.map(|silence_ms| phi(0, silence_ms)));
    let last_step = script.len() - 1;

    Progress::checked_by(&script, move |case| {
        let has_changed = readings(case)?.windows(2).any(|pair| pair[0].phi != pair[1].phi);
        ensure!(
            has_changed,
            Violation::new(last_step, "phi changes with the length of the silence", "no change")
                .rule("`phi` rises with the silence from `last_heartbeat` to `now`.")
        );
        Ok(())
    })
}

/// Requires that an election with this `algorithm` has a winner.
pub fn elects_a_leader(algorithm: Algorithm) -> Progress<'static, Script> {
    let script = [cluster(algorithm, vec![1, 2, 3]), elect(vec![3], 0)];
    let has_winner = |response: &Response| matches!(response, Response::elect(outcome) if !outcome.winners.is_empty());
    Progress::new(&script, "no leader", has_winner)
}
