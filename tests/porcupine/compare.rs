//! Compares the judge's linearizability checker with porcupine-rs on generated histories.

use judge::history::{Sequential, UNKNOWN};

#[path = "../../grader/judge/tests/support/histories.rs"]
mod histories;

use histories::{Call, Entry, Store, generate, histories, is_linearizable};

impl porcupine_rs::Model for Store {
    type State = Self;
    type Op = (Call, Option<u8>);
    type Metadata = ();

    fn init() -> Self {
        Self::default()
    }

    fn step(state: &Self, (call, returned): &Self::Op) -> (bool, Self) {
        Sequential::step(state, call, returned)
            .map_or_else(|| (false, state.clone()), |after| (true, after))
    }
}

fn porcupine_accepts(history: &[Entry]) -> bool {
    let convert = |entry: &Entry| porcupine_rs::Operation::<Store> {
        client_id: None,
        call_time: entry.called_at.cast_signed(),
        return_time: entry.returned_at.try_into().unwrap_or(i64::MAX),
        op: (entry.operation, entry.returned),
        metadata: None,
    };
    porcupine_rs::check_operations(&history.iter().map(convert).collect::<Vec<_>>())
}

#[test]
fn the_search_agrees_with_porcupine() {
    for (length, values, count) in [
        (0..14, 3, 50_000),
        (14..26, 3, 5000),
        (14..26, 50, 5000),
        (26..40, 6, 300),
    ] {
        let (mut accepted, mut most_unknown) = (0, 0);
        for history in generate(histories(length.clone(), values), count) {
            let expected = porcupine_accepts(&history);
            assert_eq!(is_linearizable(&history), expected, "{history:?}");
            accepted += usize::from(expected);
            most_unknown = most_unknown.max(
                history
                    .iter()
                    .filter(|entry| entry.returned_at == UNKNOWN)
                    .count(),
            );
        }
        println!(
            "{length:?} operations, up to {most_unknown} unknown: both accept {accepted} of {count}"
        );
        assert!(0 < accepted && accepted < count);
    }
}
