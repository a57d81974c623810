//! The checks of histories in which nodes die, come back and join.

use ex14_protocol::{Id, Response, Script, Step, steps::*};
use judge::{Case, Progress, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};

use crate::judge::metric::{any_id, fixed_key};
use crate::judge::network::{Model, Read, is_found_value, ranked, require_ids};
use crate::judge::{FAILURE_RULE, VALUE_RULE};

/// The number of nodes with which a history starts.
const INITIAL_SIZE: u16 = 48;
/// The ranks of the only nodes near a key that fail, so that enough replicas remain.
const FAILING_RANKS: [usize; 3] = [0, 2, 4];
/// The number of nodes that may join.
const NEWCOMERS: u16 = 4;

/// R11, R9: `get` finds values, and `find_node` the closest live nodes, while nodes die, come back
/// and join.
pub fn values_survive_failures_and_joins(property: &mut PropertyRunner<Script>) -> Verdict {
    let verdict = property.cases(8).forall(histories(), nothing_is_lost);
    require_found_value(property, verdict)
}

/// R11: on a node without live contacts, `put` fails or keeps the value.
pub fn put_on_a_lone_node_loses_no_value(property: &mut PropertyRunner<Script>) -> Verdict {
    let key = fixed_key();
    let bootstrap_clears_the_values = vec![network(1), put(0, key, vec![1]), join(0, 1), get(0, key)];
    let lone_writers = [bootstrap_clears_the_values, put_succeeds_without_any_copy()];

    let verdict = property.every(lone_writers, nothing_is_lost);
    require_found_value(property, verdict)
}

/// Fails a passing `verdict` unless `get` finds a value in a network without failures.
fn require_found_value(property: &mut PropertyRunner<Script>, verdict: Verdict) -> Verdict {
    let key = fixed_key();
    let put_and_get = [network(4), put(0, key, vec![1]), get(1, key)];
    property.require_progress(
        verdict,
        Progress::new(&put_and_get, "`get` does not find the value", is_found_value),
    )
}

/// A key of a history, with the only node that writes the key.
#[derive(Debug, Clone, Copy)]
struct WrittenKey {
    key: Id,
    writer: u16,
}

/// An event that concerns one key.
#[derive(Debug, Clone, Copy)]
enum Event {
    Kill {
        rank: usize,
    },
    /// The node dies between the lookup of the next `put` and its `Store`.
    KillDuringPut {
        rank: usize,
        value: u8,
    },
    Revive {
        rank: usize,
    },
    Put {
        value: u8,
    },
    Get {
        reader: u16,
    },
    Find {
        caller: u16,
    },
    /// The newcomer joins, and reads the key.
    Join {
        newcomer: u16,
        through: u16,
    },
}

impl Event {
    /// Returns the steps of this event. A rank selects a node by its distance from the key.
    fn steps(self, WrittenKey { key, writer }: WrittenKey) -> Vec<Step> {
        let node_at = |rank: usize| ranked(0..INITIAL_SIZE, &key)[rank];
        match self {
            Self::Kill { rank } => vec![kill(node_at(rank))],
            Self::KillDuringPut { rank, value } => vec![kill_at_store(node_at(rank)), put(writer, key, vec![value])],
            Self::Revive { rank } => vec![revive(node_at(rank))],
            Self::Put { value } => vec![put(writer, key, vec![value])],
            Self::Get { reader } => vec![get(reader, key)],
            Self::Find { caller } => vec![find(caller, key)],
            Self::Join { newcomer, through } => vec![join(newcomer, through), get(newcomer, key)],
        }
    }
}

fn any_event() -> impl Strategy<Value = Event> {
    let failing_rank = || select(&FAILING_RANKS);
    let newcomers = INITIAL_SIZE..INITIAL_SIZE + NEWCOMERS;
    prop_oneof![
        4 => failing_rank().prop_map(|rank| Event::Kill { rank }),
        1 => (failing_rank(), any::<u8>()).prop_map(|(rank, value)| Event::KillDuringPut { rank, value }),
        1 => failing_rank().prop_map(|rank| Event::Revive { rank }),
        2 => any::<u8>().prop_map(|value| Event::Put { value }),
        5 => (0..INITIAL_SIZE).prop_map(|reader| Event::Get { reader }),
        2 => (0..INITIAL_SIZE).prop_map(|caller| Event::Find { caller }),
        1 => (newcomers, 0..INITIAL_SIZE).prop_map(|(newcomer, through)| Event::Join { newcomer, through }),
    ]
}

/// Generates a network in which two keys are written, and then events that each concern one key.
fn histories() -> impl Strategy<Value = Vec<Step>> {
    const KEY_COUNT: usize = 2;

    let written_key = (any_id(), 0..INITIAL_SIZE).prop_map(|(key, writer)| WrittenKey { key, writer });
    let events = vec((0..KEY_COUNT, any_event()), 10..20);

    (vec(written_key, KEY_COUNT), events).prop_map(|(keys, events)| {
        let mut script = vec![network(INITIAL_SIZE)];
        for &WrittenKey { key, writer } in &keys {
            script.push(put(writer, key, vec![0]));
        }
        for (key_index, event) in events {
            script.extend(event.steps(keys[key_index]));
        }
        script
    })
}

/// Checks that `get` on a live node finds each acknowledged value. Until a node joins or comes
/// back, lookups must also find the closest live nodes.
pub fn nothing_is_lost(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut network = Model::default();
    for (at, step, response) in case.steps() {
        network.apply(step, response);

        match (step, response) {
            (Step::get { node, key }, Response::get(result)) if network.is_live(*node) => {
                check_read(at, &network, key, result)?;
            }
            (Step::find { node, target }, Response::find(found)) if network.is_live(*node) && !network.has_churned => {
                let expected = network.must_find(*node, target);
                require_ids(at, &expected, &found.nodes).map_err(|violation| violation.rule(FAILURE_RULE))?;
            }
            _ => {}
        }
    }
    Ok(())
}

/// Checks the `result` of a `get` of `key`. Values have no versions, so any value that was put
/// under the key is allowed. No value is allowed only if no `put` has succeeded.
fn check_read(at: usize, network: &Model, key: &Id, result: &Read) -> Result<(), Violation> {
    let values = network.values(key);
    let is_safe = match result {
        Ok(Some(value)) => values.contains(value),
        Ok(None) | Err(_) => !network.is_acknowledged(key),
    };
    if is_safe {
        return Ok(());
    }

    let expected = match values {
        [] => "Ok(None)".to_owned(),
        [value] => format!("Ok(Some({value:?}))"),
        _ => format!("one of the values {values:?}"),
    };
    Err(Violation::new(at, expected, format!("{result:?}")).rule(VALUE_RULE))
}

/// Returns a script in which the node closest to a key is the only survivor, and writes the key.
/// The writer is a live replica, so `put` must fail or keep the value.
fn put_succeeds_without_any_copy() -> Vec<Step> {
    let key = fixed_key();
    let mut others = ranked(0..INITIAL_SIZE, &key);
    let writer = others.remove(0);

    let mut script = vec![network(INITIAL_SIZE)];
    script.extend(others.into_iter().map(kill));
    script.extend([put(writer, key, vec![1]), get(writer, key)]);
    script
}
