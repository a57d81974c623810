//! Whose child a span is.

use crate::judge::slot;
use ex19_protocol::{Script, Slot, Turn, steps::*};
use judge::{PropertyRunner, Verdict, matches_reference};
use proptest::{collection::vec, prelude::*};

/// Spans that are made in some ways, and entered and left as blocks are: the last one first.
fn nested(making: impl Strategy<Value = Turn>) -> impl Strategy<Value = Vec<Turn>> {
    let turn = prop_oneof![
        4 => making.prop_map(Some),
        3 => slot().prop_map(|s| Some(Turn::Enter(s))),
        2 => Just(None),
    ];
    vec(turn, 2..16).prop_map(|turns| {
        let mut entered: Vec<Slot> = Vec::new();
        let mut made = [false; 3];
        let mut nested = Vec::new();
        for turn in turns {
            match turn {
                // A slot that is entered is not entered again, and nothing is entered before it is there.
                Some(Turn::Enter(s)) if entered.contains(&s) || !made[usize::from(s)] => {}
                Some(turn) => {
                    match turn {
                        Turn::Enter(s) => entered.push(s),
                        Turn::Open(s) | Turn::Start(s) => made[usize::from(s)] = true,
                        _ => {}
                    }
                    nested.push(turn);
                }
                None => nested.extend(entered.pop().map(Turn::Leave)),
            }
        }
        nested
    })
}

/// R3, R4: `info_span!` makes a child of the span that was entered last and not left, and else the root of a new trace.
pub fn a_span_is_the_child_of_the_current_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let turns = nested(slot().prop_map(Turn::Open));
    property
        .cases(96)
        .forall(turns.prop_map(|turns| vec![places(turns)]), matches_reference)
}

/// R3: a guard that is dropped before one that came later takes its own span away, and no other.
pub fn guards_may_be_dropped_in_any_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let orders = [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]];
    let scripts = orders.map(|order| {
        // Three spans, each entered; after each guard that is dropped, another span that tells which is current.
        let mut turns: Vec<Turn> = (0..3).flat_map(|s| [Turn::Open(s), Turn::Enter(s)]).collect();
        turns.extend(order.into_iter().flat_map(|s| [Turn::Leave(s), Turn::Open(3)]));
        vec![places(turns)]
    });
    property.every(scripts.to_vec(), matches_reference)
}

/// R3: what one thread enters is not current on another.
pub fn each_thread_has_its_own_current_span(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![elsewhere()], matches_reference)
}

/// Two roots, one of which is entered, then spans that have nothing to do with that.
fn beside(making: impl Strategy<Value = Turn>) -> impl Strategy<Value = Vec<Turn>> {
    (0..2_u8, vec(making, 1..6)).prop_map(|(current, made)| {
        let roots = vec![Turn::Open(0), Turn::Open(1), Turn::Enter(current)];
        [roots, made].concat()
    })
}

/// R4: `info_span!` with a parent makes a child of that one, whatever is current.
pub fn named_parents_come_first(property: &mut PropertyRunner<Script>) -> Verdict {
    let turns = beside((2..4_u8, 0..4_u8).prop_map(|(s, of)| Turn::Under(s, of)));
    property
        .cases(48)
        .forall(turns.prop_map(|turns| vec![places(turns)]), matches_reference)
}

/// R4, R15: `info_span!` works where nothing else of the crate is imported.
pub fn the_macro_needs_no_import(property: &mut PropertyRunner<Script>) -> Verdict {
    property.once(vec![unimported()], matches_reference)
}

/// R7: `start` makes a child of the current span, whoever made that, and else the root of a new trace.
pub fn tracers_continue_what_is_current(property: &mut PropertyRunner<Script>) -> Verdict {
    let making = prop_oneof![1 => slot().prop_map(Turn::Open), 2 => slot().prop_map(Turn::Start)];
    let turns = nested(making);
    property
        .cases(64)
        .forall(turns.prop_map(|turns| vec![places(turns)]), matches_reference)
}

/// R7: `start_with_context` makes a child of the span in the context, whatever is current.
pub fn callers_come_first(property: &mut PropertyRunner<Script>) -> Verdict {
    let turns = beside((2..4_u8).prop_map(|s| Turn::Receive(s, true)));
    property
        .cases(24)
        .forall(turns.prop_map(|turns| vec![places(turns)]), matches_reference)
}
