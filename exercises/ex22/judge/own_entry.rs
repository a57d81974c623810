//! A node that announces a new address (R2).

use crate::judge::progress::About;
use crate::judge::{NEXT_PORT, PORT};
use ex22_protocol::{Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, shrink, with_suffix};
use proptest::{collection::vec, prelude::*};
use std::ops::Range;

const PORTS: Range<u16> = 1..9999;

/// R2: a node that announces itself again has the new address and, after its next round, a higher
/// heartbeat than ever before.
pub fn address_change_increases_the_heartbeat(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![3 => Just(round()), 2 => Just(own())];
    let moves = (PORTS, vec(step, 1..8), PORTS).prop_map(|(first_port, steps, distance)| {
        // The ports must differ even after shrinking, or the counterexample would show no change.
        let second_port = first_port + distance;
        [vec![announce(first_port)], steps, vec![own(), announce(second_port)]].concat()
    });

    let ports = [PORT, NEXT_PORT, NEXT_PORT, PORT];
    let known_address_is_ignored = ports.map(|port| [announce(port), round(), round(), own()]).concat();

    let verdict = property
        .cases(32)
        .forall(with_suffix(moves, &[round(), own()]), check_address_changes);
    property
        .require_progress(verdict, About::Oneself.progress())
        .and_then(|| property.every(shrink::never([known_address_is_ignored]), check_address_changes))
}

/// Checks that the node lists the port that it announced last. The first heartbeat that is read
/// after a second announcement must exceed all heartbeats that were read before.
fn check_address_changes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut announced_port = None;
    let mut highest_heartbeat = None;
    let mut has_just_moved = false;

    for (at, step, response) in case.steps() {
        if let Step::announce { port } = step {
            has_just_moved = announced_port.is_some();
            announced_port = Some(*port);
        }
        let Response::own(Some(own)) = response else { continue };

        if Some(own.port) != announced_port {
            let expected = format!("the port announced last, {}", announced_port.unwrap_or(0));
            return Err(Violation::new(at, expected, format!("{own:?}")));
        }
        if has_just_moved && let Some(highest) = highest_heartbeat {
            ensure!(
                own.heartbeat > highest,
                Violation::new(at, format!("a heartbeat above {highest}"), own.heartbeat)
            );
        }

        has_just_moved = false;
        highest_heartbeat = highest_heartbeat.max(Some(own.heartbeat));
    }
    Ok(())
}
