//! Precedence between updates about a member (SWIM, section 4.2).

use ex04_protocol::State::{self, Alive, Dead, Left, Suspect};
use ex04_protocol::{Response, SELF, Script, Step, Update, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::messages::{alive, entry_of, update};
use crate::judge::scenario::{Scenario, play};
use crate::judge::{P1, P5, P7, precedence_scenarios};

/// The most updates in a generated script.
const MAX_UPDATES: usize = 8;

const ALL_STATES: [State; 4] = [Alive, Suspect, Dead, Left];
const ACTIVE_STATES: [State; 2] = [Alive, Suspect];

/// The state and the incarnation that an update claims.
type Claim = (State, u64);

/// Returns the record after applying `update` to the record `known`, or `None` if the statement
/// leaves the outcome open.
fn outcome(known: Update, update: Update) -> Option<Update> {
    let is_newer = update.incarnation > known.incarnation;
    let is_older = update.incarnation < known.incarnation;

    let wins = match (known.state, update.state) {
        (_, Alive) | (Suspect, Suspect) => is_newer,
        (Alive, Suspect) => !is_older,
        (Alive | Suspect, Dead | Left) if !is_older => true,
        // The statement leaves open an older `Dead` or `Left`, and any update other than `Alive`
        // about a member that is `Dead` or `Left`.
        (Alive | Suspect, Dead | Left) | (Dead | Left, Suspect | Dead | Left) => return None,
    };
    Some(if wins { update } else { known })
}

/// Returns the step in which p7 sends a `Sync` that includes `included`.
pub fn within_sync(included: Update) -> Step {
    sync(vec![update(P7, Alive, 0), included])
}

/// Generates scripts that introduce a peer, deliver each of the `claims` about the peer in a
/// `Gossip` or a `Sync`, and read the members after each.
fn scripts_of(claims: impl Strategy<Value = Vec<Claim>>) -> impl Strategy<Value = Vec<Step>> {
    let sync_choices = vec(any::<bool>(), MAX_UPDATES);
    (P1..=P5, claims, sync_choices).prop_map(|(peer, claims, sync_choices)| {
        let mut script = vec![sync(alive([peer])), members()];
        for ((state, incarnation), is_sync) in claims.into_iter().zip(sync_choices) {
            let claim = update(peer, state, incarnation);
            let delivery = if is_sync {
                within_sync(claim)
            } else {
                gossip(P7, vec![claim])
            };
            script.extend([delivery, members()]);
        }
        script
    })
}

/// Checks the record of the script's first peer against the precedence rules, until an update has
/// an open outcome.
fn follows_precedence(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut expected: Option<Update> = None;
    for (at, step, response) in case.steps() {
        if let Step::sync { updates } | Step::gossip { updates, .. } = step {
            for &update in updates {
                expected = next_record(expected, update);
                if expected.is_none() {
                    return Ok(());
                }
            }
        }

        if let Response::members(members) = response
            && let Some(expected) = expected
        {
            ensure!(
                entry_of(members, expected.peer) == Some(expected),
                Violation::new(at, format!("a list with {expected:?}"), format!("{members:?}"))
            );
        }
    }
    Ok(())
}

/// Returns the record of the watched peer after `update`, or `None` if the outcome is open. If no
/// record is `known` yet, `update` must introduce a live peer, who is then watched.
fn next_record(known: Option<Update>, update: Update) -> Option<Update> {
    match known {
        Some(known) if known.peer == update.peer => outcome(known, update),
        Some(known) => Some(known),
        None => {
            let is_introduction = update.peer != SELF && update.state == Alive;
            is_introduction.then_some(update)
        }
    }
}

/// Checks precedence on scripts of generated `claims`, and then plays the `fixed` scenarios.
fn check(
    property: &mut PropertyRunner<Script>,
    claims: impl Strategy<Value = Vec<Claim>>,
    fixed: Vec<Scenario>,
) -> Verdict {
    property
        .forall(scripts_of(claims), follows_precedence)
        .and_then(|| play(property, fixed))
}

/// R6: an update with a higher incarnation, or about a new member, is applied.
pub fn newer_incarnations_win(property: &mut PropertyRunner<Script>) -> Verdict {
    const HIGHEST: u64 = 9;

    let earlier_states = vec(select(&ACTIVE_STATES), 1..6);
    let rising = (earlier_states, select(&ALL_STATES)).prop_map(|(earlier_states, last_state)| {
        let mut claims: Vec<Claim> = earlier_states.into_iter().zip(1..).collect();
        claims.push((last_state, HIGHEST));
        claims
    });
    check(property.cases(64), rising, precedence_scenarios::newer_updates())
}

/// R6: at equal incarnations, `Suspect` overrides `Alive`, and `Dead` or `Left` overrides both.
pub fn dead_overrides_suspect_overrides_alive_at_equal_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    let at_incarnation_zero = vec((select(&ALL_STATES), Just(0)), 1..6);
    check(
        property.cases(96),
        at_incarnation_zero,
        precedence_scenarios::equal_incarnations(),
    )
}

/// R6: an `Alive` or `Suspect` update with a lower incarnation changes nothing.
pub fn update_with_a_lower_incarnation_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    const NEWEST: u64 = 5;

    let newest = (select(&ACTIVE_STATES), Just(NEWEST));
    let older = vec((select(&ACTIVE_STATES), 0..NEWEST), 1..5);
    let claims = (newest, older).prop_map(|(newest, older)| [vec![newest], older].concat());
    check(property.cases(64), claims, precedence_scenarios::older_updates())
}

/// R6: a `Dead` or `Left` member returns exactly when it is `Alive` with a higher incarnation.
pub fn dead_member_rejoins_only_with_a_higher_incarnation(property: &mut PropertyRunner<Script>) -> Verdict {
    let death = (select(vec![Dead, Left]), 0..4_u64);
    let returns = vec((Just(Alive), 0..7_u64), 1..4);
    let claims = (death, returns).prop_map(|(death, returns)| [vec![death], returns].concat());
    check(property.cases(64), claims, precedence_scenarios::revivals())
}
