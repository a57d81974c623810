//! Checks of the comparisons of two `VectorClock`s: `==` and `happens_before`.

use ex17_protocol::{MAIN_ACTOR, Response, SIMILAR, Script, Slot, Step, actor, steps::*};
use judge::replicas::Knowledge;
use judge::replicas::histories::illustrated;
use judge::replicas::traffic::{MESSAGES, REPLICAS, pairs, some};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*};

use crate::judge::clocks::{CLOCK, count_own_event, increment, on_any_two};

/// The two clocks that fixed scripts compare.
const LEFT: Slot = 0;
const RIGHT: Slot = 1;

/// Builds the step that compares the clocks in two slots.
type Comparison = fn(Slot, Slot) -> Step;

/// R1: clocks are equal exactly if their counts are.
pub fn clocks_with_the_same_counts_are_equal(property: &mut PropertyRunner<Script>) -> Verdict {
    check_comparison(property.cases(96), clock_equals)
}

/// R2: a clock happens before another exactly if no count is larger and one is smaller, with absent
/// actors counting as 0.
pub fn happens_before_compares_every_actor(property: &mut PropertyRunner<Script>) -> Verdict {
    check_comparison(property.cases(192), clock_happens_before)
}

/// Checks that `compare` answers as the reference does, on generated and on fixed clocks.
fn check_comparison(property: &mut PropertyRunner<Script>, compare: Comparison) -> Verdict {
    let scripts = some(prop_oneof![2 => increment(), 1 => copy(), 2 => on_any_two(compare)]);
    let predicate = illustrated(CLOCK, matches_reference);

    let verdict = property.forall(scripts, &predicate);
    verdict.and_then(|| property.every(fixed_comparisons(compare), &predicate))
}

/// Generates the copy of one clock into the slot of another.
fn copy() -> impl Strategy<Value = Step> {
    pairs(REPLICAS).prop_map(|(slot, copy)| clock_copy(slot, copy))
}

/// R2: a clock happens before another exactly if it has observed a strict subset of the other's
/// events.
pub fn happens_before_follows_the_causal_history(property: &mut PropertyRunner<Script>) -> Verdict {
    let event = REPLICAS.prop_map(count_own_event);
    let send = (REPLICAS, MESSAGES).prop_map(|(slot, message)| clock_copy(slot, message));
    let receive = (REPLICAS, MESSAGES).prop_map(|(slot, message)| clock_merge(slot, message));
    let histories = vec(prop_oneof![3 => event, 2 => send, 3 => receive], 4..24);

    let scripts = histories.prop_map(|history| [history, compare_all_clocks()].concat());
    property.cases(128).forall(scripts, illustrated(CLOCK, matches_history))
}

/// Returns a `happens_before` for each ordered pair among the replicas and the messages.
fn compare_all_clocks() -> Vec<Step> {
    let mut comparisons = Vec::new();
    for slot in REPLICAS.chain(MESSAGES) {
        for other in REPLICAS.chain(MESSAGES) {
            comparisons.push(clock_happens_before(slot, other));
        }
    }
    comparisons
}

/// R2: `happens_before` is never true for equal or concurrent clocks, or for a later and an earlier
/// one.
pub fn happens_before_is_false_without_causal_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = some(prop_oneof![
        3 => increment(),
        1 => copy(),
        1 => on_any_two(clock_merge),
        3 => on_any_two(clock_happens_before),
    ]);
    let predicate = illustrated(CLOCK, reports_no_false_order);

    let verdict = property.cases(64).forall(scripts, &predicate);
    let verdict = verdict.and_then(|| property.every(fixed_comparisons(clock_happens_before), &predicate));

    let ordered_clocks = [
        clock_inc(LEFT, 1),
        clock_copy(LEFT, RIGHT),
        clock_inc(RIGHT, 1),
        clock_happens_before(LEFT, RIGHT),
    ];
    let finds_an_order = Progress::new(&ordered_clocks, "{1: 1} is not before {1: 2}", claims_an_order);
    property.require_progress(verdict, finds_an_order)
}

fn claims_an_order(response: &Response) -> bool {
    *response == Response::clock_happens_before(true)
}

/// Checks that `happens_before` is true only where the reference says so. A missed order only keeps
/// a needless conflict, whereas a false order discards a write.
fn reports_no_false_order(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, _, response) in case.steps() {
        if claims_an_order(response) && !claims_an_order(&case.expected()[at]) {
            return Err(Violation::wrong_value(at, false, true));
        }
    }
    Ok(())
}

/// Checks that a clock happens before another exactly if the first has observed a strict subset of
/// the events of the second. Skips a script that shrinking has made an impossible history.
fn matches_history(case: &Case<'_, Script>) -> Result<(), Violation> {
    let is_history = case.steps().all(|(_, step, _)| is_possible_in_a_history(step));
    if !is_history {
        return Ok(());
    }

    let mut knowledge = Knowledge::default();
    for (at, step, response) in case.steps() {
        match (step, response) {
            (Step::clock_inc { slot, .. }, _) => knowledge.write(*slot, at),
            (Step::clock_merge { slot, other }, _) => knowledge.merge(*slot, *other),
            (Step::clock_copy { slot, copy }, _) => knowledge.copy(*slot, *copy),
            (Step::clock_happens_before { slot, other }, Response::clock_happens_before(answer)) => {
                let events = knowledge.heard_by(*slot);
                let other_events = knowledge.heard_by(*other);
                let is_before = events.is_subset(&other_events) && events != other_events;
                ensure!(*answer == is_before, Violation::wrong_value(at, is_before, answer));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Returns whether `step` obeys the rules of a history: only a replica counts events, and only for
/// its own actor, and a copy goes into the slot of a message.
fn is_possible_in_a_history(step: &Step) -> bool {
    match step {
        Step::clock_inc { slot, .. } => *slot < MESSAGES.start && *step == count_own_event(*slot),
        Step::clock_copy { copy, .. } => *copy >= MESSAGES.start,
        _ => true,
    }
}

/// Two clocks that start equal, and then count the events of two actors in opposite orders.
struct Divergence {
    /// The number of actors, from 0 upwards, that both clocks know at the start.
    common_actors: u64,
    /// The count of each of these actors at the start.
    common_count: u32,
    /// The actor whose event [`LEFT`] counts first.
    left_actor: u64,
    /// The actor whose event [`RIGHT`] counts first.
    right_actor: u64,
}

const IGNORES_A_NEW_ACTOR: Divergence = Divergence {
    common_actors: 3,
    common_count: 1,
    left_actor: 1,
    right_actor: 5,
};
const COMPARES_COUNTS_AS_BYTES: Divergence = Divergence {
    common_actors: 2,
    common_count: 255,
    left_actor: 0,
    right_actor: 1,
};
const IGNORES_THE_LAST_OF_MANY_ACTORS: Divergence = Divergence {
    common_actors: 300,
    common_count: 1,
    left_actor: 299,
    right_actor: 0,
};

impl Divergence {
    /// Returns a script that compares the clocks in both directions while they are equal, ordered,
    /// concurrent, ordered, equal again, and finally 256 events apart.
    fn script(&self, compare: Comparison) -> Vec<Step> {
        let changes = [
            clock_copy(LEFT, RIGHT),
            clock_inc(LEFT, self.left_actor),
            clock_inc(RIGHT, self.right_actor),
            clock_inc(RIGHT, self.left_actor),
            clock_inc(LEFT, self.right_actor),
            clock_inc_many(LEFT, 1, 1 << u8::BITS),
        ];

        let mut script = vec![clock_inc_many(LEFT, self.common_actors, self.common_count)];
        for change in changes {
            script.extend([change, compare(LEFT, RIGHT), compare(RIGHT, LEFT)]);
        }
        script
    }
}

/// Returns the scripts that `compare` unusual clocks, and then all small clocks.
fn fixed_comparisons(compare: Comparison) -> Vec<Vec<Step>> {
    let mut scripts = vec![
        IGNORES_A_NEW_ACTOR.script(compare),
        COMPARES_COUNTS_AS_BYTES.script(compare),
        IGNORES_THE_LAST_OF_MANY_ACTORS.script(compare),
    ];

    for slot in SIMILAR.step_by(2) {
        let confuses_similar_actors = Divergence {
            common_actors: 0,
            common_count: 0,
            left_actor: actor(slot, MAIN_ACTOR),
            right_actor: actor(slot + 1, MAIN_ACTOR),
        };
        scripts.push(confuses_similar_actors.script(compare));
    }

    scripts.extend(compare_all_subsets(compare));
    scripts
}

/// Returns a script for each pair of subsets of four actors. Each of the two clocks counts one
/// event for each actor of its subset, and then the clocks are compared.
fn compare_all_subsets(compare: Comparison) -> Vec<Vec<Step>> {
    const ACTORS: u64 = 4;
    const SUBSETS: u64 = 1 << ACTORS;

    let mut scripts = Vec::new();
    // A subset is a number in which each actor has a bit.
    for right_subset in 0..SUBSETS {
        for left_subset in 0..SUBSETS {
            let mut script = Vec::new();
            for (slot, subset) in [(LEFT, left_subset), (RIGHT, right_subset)] {
                let members = (0..ACTORS).filter(|actor| subset & (1 << actor) != 0);
                script.extend(members.map(|actor| clock_inc(slot, actor)));
            }
            script.push(compare(LEFT, RIGHT));
            scripts.push(script);
        }
    }
    scripts
}
