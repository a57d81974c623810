//! The linearizability checker on generated histories. `tests/porcupine` runs the same generators
//! against porcupine-rs.

#![expect(clippy::unwrap_used, reason = "these are tests")]

use judge::history::Sequential;

#[path = "support/histories.rs"]
mod histories;

use histories::{Entry, Store, executions, generate, histories, is_linearizable};

/// Tries every permutation. An unknown operation that comes last has no visible effect.
fn has_valid_order(state: &Store, left: &[Entry]) -> bool {
    left.is_empty()
        || (0..left.len()).any(|at| {
            let mut rest = left.to_vec();
            let next = rest.remove(at);
            rest.iter().all(|other| next.called_at <= other.returned_at)
                && state
                    .step(&next.operation, &next.returned)
                    .is_some_and(|after| has_valid_order(&after, &rest))
        })
}

#[test]
fn the_search_agrees_with_trying_every_order() {
    let mut counts = [0, 0];
    for history in generate(histories(0..10, 3), 2000) {
        let expected = has_valid_order(&Store::default(), &history);
        assert_eq!(is_linearizable(&history), expected, "{history:?}");
        counts[usize::from(expected)] += 1;
    }
    assert!(counts.iter().all(|count| *count > 300), "{counts:?}");
}

#[test]
fn long_histories_with_many_unknown_outcomes_are_decided() {
    for values in [3, 50] {
        for history in generate(executions(40..49, values), 25) {
            assert!(is_linearizable(&history), "{history:?}");
        }
        for history in generate(histories(40..49, values), 25) {
            is_linearizable(&history);
        }
    }
}
