//! The deadlines of repeated suspicions.

use ex04_protocol::State::{Alive, Dead, Suspect};
use ex04_protocol::{Response, Script, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, shrink};

use crate::judge::messages::{report, silence, state_of, update};
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P2, P3};

/// The rounds between two suspicions of p2.
const PAUSE: u16 = 10;

/// R9: a suspect becomes `Dead` at its own deadline, which a duplicate update does not postpone.
pub fn each_suspicion_has_its_own_deadline(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut duplicates_arrive = Scenario::with_short_interval(2).then([silence(P2)]);
    for _ in 0..50 {
        duplicates_arrive = duplicates_arrive.then([report(P2, Suspect, 0), pass(1)]);
    }

    // The length of a suspicion is open, so p3 is suspected at the same time for comparison.
    let second_suspicion = Scenario::configured(3, |config| config.suspicion = 60)
        .then([silence(P2), report(P2, Suspect, 0), pass(PAUSE), report(P2, Alive, 1)])
        .then([silence(P3), report(P2, Suspect, 1), report(P3, Suspect, 0), members()])
        .then([pass_until_gone(P2), members(), pass(PAUSE / 2)]);

    play(property, vec![duplicates_arrive.lists(update(P2, Dead, 0))])
        .and_then(|| property.every(shrink::never([second_suspicion.into_script()]), suspects_die_together))
}

/// Checks that, if p2 has gone from `Suspect` to `Dead`, the next read shows p3 as `Dead` too.
fn suspects_die_together(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut states_of_p2 = Vec::new();
    for (at, _, response) in case.steps() {
        let Response::members(members) = response else { continue };

        if states_of_p2 == [Some(Suspect), Some(Dead)] && state_of(members, P3) == Some(Suspect) {
            return Err(Violation::new(
                at,
                "p2 (suspected, refuted, then suspected again along with p3) becomes Dead when p3 does",
                "p2 is Dead long before p3",
            )
            .rule("R9: a new suspicion gets its full time, whatever the deadline of a refuted suspicion."));
        }
        states_of_p2.push(state_of(members, P2));
    }
    Ok(())
}
