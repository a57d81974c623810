//! Linearizability of concurrent clients under network partitions.

use ex13_protocol::{Action, Completed, Reply, Response, Script, TimedAction, steps::*};
use judge::history::{self, Recorded, Sequential};
use judge::{PropertyRunner, Verdict, shrink};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::aio::Call;
use std::collections::BTreeMap;
use std::fmt;

use crate::judge::{LEADER, each_response};

/// The number of entries that a new leader holds but has not applied.
const UNAPPLIED: u8 = 70;
const READ_RULE: &str = "R3: each operation takes effect at one instant between its call and its response.";

/// The sequential model of the store.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
struct Store(BTreeMap<String, u8>);

/// The result of an operation, printed briefly for the timeline.
#[derive(Clone, PartialEq)]
struct Outcome(Option<Reply>);

impl fmt::Debug for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.0 {
            None => f.write_str("unknown"),
            Some(Reply::Value(None)) => f.write_str("absent"),
            Some(Reply::Value(Some(value))) if value.len() == 1 => write!(f, "{}", value[0]),
            Some(reply) => write!(f, "{reply:?}"),
        }
    }
}

impl Sequential for Store {
    type Operation = Action;
    type Returned = Outcome;

    /// An operation with an unknown outcome may take effect at any time after its call, or never.
    fn step(&self, action: &Action, Outcome(reply): &Outcome) -> Option<Self> {
        let mut after = self.clone();
        // The response to a write is left to other checks: a wrong one loses no data.
        match action {
            Action::Set(key, value) => {
                after.0.insert(key.clone(), *value);
            }
            Action::Delete(key) => {
                after.0.remove(key);
            }
            Action::Get(key) if *reply != Some(Reply::Value(self.0.get(key).map(|value| vec![*value]))) => return None,
            _ => {}
        }
        Some(after)
    }
}

fn recorded(call: &Call<Completed>) -> Option<Recorded<Action, Outcome>> {
    let Completed { action, reply } = call.value.clone();
    let reply = reply.filter(Reply::is_acknowledged);
    // Failed reads and network faults do not belong in the history of the store.
    let is_relevant = match action {
        Action::Set(..) | Action::Delete(_) => true,
        Action::Get(_) => reply.is_some(),
        Action::Isolate(_) | Action::Reconnect => false,
    };
    is_relevant.then(|| Recorded {
        client: call.program,
        operation: action,
        returned_at: if reply.is_some() {
            call.returned
        } else {
            history::UNKNOWN
        },
        returned: Outcome(reply),
        called_at: call.called,
    })
}

fn key() -> impl Strategy<Value = String> {
    select(vec!["x", "y"]).prop_map(str::to_owned)
}

fn client() -> impl Strategy<Value = Vec<TimedAction>> {
    let action = prop_oneof![
        3 => (key(), 0..50_u8).prop_map(|(key, value)| Action::Set(key, value)),
        1 => key().prop_map(Action::Delete),
        3 => key().prop_map(Action::Get),
    ];
    let act = (0..250_u16, 0..3_u8, action).prop_map(|(wait, via, action)| TimedAction { wait, via, action });
    vec(act, 4..12)
}

/// Generates network faults, mostly isolating the leader for longer than an election.
fn nemesis() -> impl Strategy<Value = Vec<TimedAction>> {
    let action = prop_oneof![
        3 => Just(Action::Isolate(LEADER)),
        1 => (1..4_u8).prop_map(Action::Isolate),
        1 => Just(Action::Reconnect),
    ];
    let act = (50..900_u16, 0..3_u8, action).prop_map(|(wait, via, action)| TimedAction { wait, via, action });
    vec(act, 1..4)
}

/// R3, R11: reads and writes are linearizable, including across changes of leader.
pub fn concurrent_operations_are_linearizable(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = (vec(client(), 2..5), nemesis()).prop_map(|(mut programs, nemesis)| {
        programs.push(nemesis);
        vec![together(programs)]
    });
    property
        .cases(34)
        .forall(scripts, |case| {
            for (at, _, seen) in case.steps() {
                let Response::together(calls) = seen else { continue };
                let history: Vec<_> = calls.iter().filter_map(recorded).collect();
                history::check(at, Store::default(), &history).map_err(|violation| violation.rule(READ_RULE))?;
            }
            Ok(())
        })
        .and_then(|| {
            let is_current = |seen: &Response| match seen {
                Response::get_at_new_leader(Reply::Value(value)) => *value == Some(vec![UNAPPLIED]),
                _ => true,
            };
            let expected = format!("Value(Some([{UNAPPLIED}])), or an error");
            let reads_last_write = each_response(is_current, &expected);
            property.every(shrink::never([[get_at_new_leader(UNAPPLIED)]]), |case| {
                reads_last_write(case).map_err(|violation| violation.rule(READ_RULE))
            })
        })
}
