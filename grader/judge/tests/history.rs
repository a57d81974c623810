//! The linearizability checker on generated histories.

#![expect(clippy::unwrap_used, reason = "these are tests")]

use judge::history::Sequential;

#[path = "support/histories.rs"]
mod histories;

use histories::{Entry, Store, executions, generate, histories, is_linearizable};

/// Tries every permutation. An unknown operation that comes last has no visible effect.
fn has_valid_order(state: &Store, remaining: &[Entry]) -> bool {
    if remaining.is_empty() {
        return true;
    }

    for index in 0..remaining.len() {
        let mut rest = remaining.to_vec();
        let next = rest.remove(index);
        let may_be_next = rest.iter().all(|other| next.called_at <= other.returned_at);
        if may_be_next
            && let Some(after) = state.step(&next.operation, &next.returned)
            && has_valid_order(&after, &rest)
        {
            return true;
        }
    }
    false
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
