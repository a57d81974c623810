//! A store with two keys, and generated histories of it with many unknown outcomes.

use judge::history::{self, Recorded, Sequential, UNKNOWN};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;

/// The values of the keys.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct Store([u8; 2]);

/// An operation on a key. Each returns the old value, apart from `Write`.
#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Call {
    Read(usize),
    Write(usize, u8),
    CompareAndSwap(usize, u8, u8),
}

impl Store {
    fn apply(&mut self, call: Call) -> u8 {
        match call {
            Call::Read(key) => self.0[key],
            Call::Write(key, value) => {
                self.0[key] = value;
                0
            }
            Call::CompareAndSwap(key, from, to) if self.0[key] == from => {
                std::mem::replace(&mut self.0[key], to)
            }
            Call::CompareAndSwap(key, ..) => self.0[key],
        }
    }
}

impl Sequential for Store {
    type Operation = Call;
    type Returned = Option<u8>;

    fn step(&self, call: &Call, returned: &Option<u8>) -> Option<Self> {
        let mut after = self.clone();
        let result = after.apply(*call);
        returned
            .is_none_or(|returned| returned == result)
            .then_some(after)
    }
}

/// An operation whose result is `None` if its outcome is unknown.
pub type Entry = Recorded<Call, Option<u8>>;

fn entry(operation: Call, result: u8, called_at: u64, returned_at: u64) -> Entry {
    Recorded {
        client: 0,
        operation,
        returned: (returned_at != UNKNOWN).then_some(result),
        called_at,
        returned_at,
    }
}

/// Returns the checker's verdict, and panics if it has none.
pub fn is_linearizable(history: &[Entry]) -> bool {
    let result = history::check(0, Store::default(), history);
    assert_eq!(
        result
            .as_ref()
            .err()
            .and_then(|violation| violation.undecided_reason()),
        None,
        "{history:?}"
    );
    result.is_ok()
}

/// Generates executions of a correct store in which about half of the updates have an unknown
/// outcome. Those take effect late or never. Times often coincide.
pub fn executions(length: std::ops::Range<usize>, values: u8) -> impl Strategy<Value = Vec<Entry>> {
    let call = prop_oneof![
        3 => (0..2_usize).prop_map(Call::Read),
        4 => (0..2_usize, 0..values).prop_map(|(key, value)| Call::Write(key, value)),
        1 => (0..2_usize, 0..values, 0..values).prop_map(|(key, from, to)| Call::CompareAndSwap(key, from, to)),
    ];
    vec((call, 0..5_u64, 0..5_u64, any::<bool>(), 0..40_u64), length).prop_map(|calls| {
        // Each entry is paired with the time at which it takes effect.
        let mut timed = Vec::new();
        for (position, (call, before, after, is_lost, delay)) in (2_u64..).zip(calls) {
            let effect = 2 * position;
            let called_at = effect - before;
            if is_lost && !matches!(call, Call::Read(_)) {
                let late_effect = if delay < 30 { effect + delay } else { UNKNOWN };
                timed.push((late_effect, entry(call, 0, called_at, UNKNOWN)));
            } else {
                timed.push((effect, entry(call, 0, called_at, effect + after)));
            }
        }
        execute(timed)
    })
}

/// Applies the entries to a store in the order of their effects, and fills in the known results.
fn execute(mut timed: Vec<(u64, Entry)>) -> Vec<Entry> {
    timed.sort_by_key(|(effect, _)| *effect);

    let mut store = Store::default();
    let mut history = Vec::new();
    for (_, mut entry) in timed {
        let result = store.apply(entry.operation);
        if entry.returned.is_some() {
            entry.returned = Some(result);
        }
        history.push(entry);
    }
    history
}

/// Generates executions in which one result may be replaced.
pub fn histories(length: std::ops::Range<usize>, values: u8) -> impl Strategy<Value = Vec<Entry>> {
    (
        executions(length, values),
        any::<prop::sample::Index>(),
        0..values,
    )
        .prop_map(|(mut history, index, value)| {
            let mut reads: Vec<_> = history
                .iter_mut()
                .filter(|entry| matches!(entry.operation, Call::Read(_)))
                .collect();
            if !reads.is_empty() {
                index.get_mut(&mut reads).returned = Some(value);
            }
            history
        })
}

/// Returns the same `count` histories in every run.
pub fn generate(
    strategy: impl Strategy<Value = Vec<Entry>>,
    count: usize,
) -> impl Iterator<Item = Vec<Entry>> {
    let mut runner = TestRunner::deterministic();
    (0..count).map(move |_| strategy.new_tree(&mut runner).unwrap().current())
}
