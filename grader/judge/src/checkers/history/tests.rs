//! Histories of a register.

use super::search::linearize;
use super::*;

/// A register: `Some` is a write and `None` is a read.
impl Sequential for u8 {
    type Operation = Option<u8>;
    type Returned = u8;

    fn step(&self, operation: &Option<u8>, returned: &u8) -> Option<u8> {
        match operation {
            Some(value) => Some(*value),
            None => (returned == self).then_some(*self),
        }
    }
}

fn write(value: u8, called_at: u64, returned_at: u64) -> Recorded<Option<u8>, u8> {
    Recorded {
        client: 0,
        operation: Some(value),
        returned: 0,
        called_at,
        returned_at,
    }
}

fn read(returned: u8, called_at: u64, returned_at: u64) -> Recorded<Option<u8>, u8> {
    Recorded {
        client: 0,
        operation: None,
        returned,
        called_at,
        returned_at,
    }
}

fn search(history: &[Recorded<Option<u8>, u8>]) -> Outcome {
    linearize(0_u8, history, MAX_STEPS)
}

fn is_linearizable(history: &[Recorded<Option<u8>, u8>]) -> bool {
    let outcome = search(history);
    assert_ne!(outcome, Outcome::GaveUp, "{history:?}");
    outcome == Outcome::Linearizable
}

#[test]
fn overlapping_operations_may_take_effect_in_either_order() {
    assert!(is_linearizable(&[write(1, 0, 3), read(0, 1, 2)]));
    assert!(is_linearizable(&[write(1, 0, 3), read(1, 1, 2)]));
}

#[test]
fn a_stale_read_after_a_finished_write_is_refused() {
    assert_eq!(
        search(&[write(1, 0, 1), read(0, 2, 3)]),
        Outcome::NotLinearizable(vec![0])
    );
}

#[test]
fn the_timeline_marks_the_stale_read() {
    let violation = check(0, 0_u8, &[write(1, 0, 1), read(0, 2, 3), read(1, 4, 5)]).unwrap_err();
    let Diagram::History(operations) = *violation.diagram.unwrap() else {
        panic!("not a history")
    };
    let placements: Vec<_> = operations
        .into_iter()
        .map(|operation| operation.placement)
        .collect();
    let first = Placement::Ordered {
        position: 1,
        state: "1".into(),
    };
    assert_eq!(
        placements,
        [first, Placement::Impossible, Placement::Unreached]
    );
}

#[test]
fn two_readers_must_agree_on_the_order_of_two_writes() {
    let history = [
        write(1, 0, 9),
        write(2, 1, 8),
        read(1, 2, 3),
        read(2, 4, 5),
        read(1, 6, 7),
    ];
    assert!(!is_linearizable(&history));
    assert!(is_linearizable(&history[..4]));
}

#[test]
fn a_value_that_nobody_wrote_is_refused() {
    assert!(!is_linearizable(&[write(1, 0, 5), read(7, 1, 2)]));
}

#[test]
fn unknown_writes_may_take_effect_in_any_order_but_only_once() {
    for count in [15, 60] {
        let mut history: Vec<_> = (1..=count)
            .map(|value| write(value, value.into(), UNKNOWN))
            .collect();
        history.extend([read(2, 100, 101), read(1, 102, 103)]);
        assert_eq!(check(0, 0_u8, &history), Ok(()));
        history.push(read(2, 104, 105));
        assert!(!is_linearizable(&history));
    }
}

#[test]
fn a_search_that_runs_out_of_steps_gives_up() {
    let mut history: Vec<_> = (1..=40).map(|value| write(value, 0, 1)).collect();
    history.push(read(99, 2, 3));
    assert_eq!(linearize(0_u8, &history, 10_000), Outcome::GaveUp);
}

#[test]
fn giving_up_is_not_a_violation() {
    let history: Vec<_> = (0..65).map(|at| read(0, 2 * at, 2 * at + 1)).collect();
    assert_eq!(check(0, 0_u8, &history[..64]), Ok(()));
    assert!(
        check(0, 0_u8, &history)
            .unwrap_err()
            .undecided_reason()
            .is_some()
    );
}
