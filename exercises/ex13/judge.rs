//! The hidden checks of EX13: a key-value store on openraft.
//!
//! Scripts exercise the storage, the state machine, the network or a whole cluster. The exact rules
//! are compared with the reference. Critical checks use the models of `invariants.rs`, which accept
//! every answer that loses no data.
//!
//! `notes.md` lists the designs that must pass.

mod clients;
mod concurrency;
mod failover;
mod invariants;
mod log;
mod membership;
mod metrics;
mod network;
mod snapshots;
mod state_machine;

use ex13_protocol::{Op, Response, Script, Step, steps::*};
use judge::generators::related_names;
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::Protocol;

judge::main!(crate::driver::Driver);

/// Stands for the current leader in `isolate` and `stop`.
const LEADER: u8 = 0;
/// The snapshot interval of a cluster that takes none.
const NO_SNAPSHOTS: u8 = 0;
/// More entries or keys than a batch of 1,024 holds.
const MANY: usize = 1100;
/// The length of a key that a `u8` cannot count.
const LONG_KEY: usize = 300;
/// The length of a value that a `u16` cannot count.
const LONG_VALUE: usize = 66_000;

/// Draws from few keys, so that operations conflict.
fn key() -> impl Strategy<Value = String> {
    select(vec!["a", "b", "c"]).prop_map(str::to_owned)
}

/// Generates short values. Some are empty, which must not count as absent.
fn value() -> impl Strategy<Value = Vec<u8>> {
    vec(0..4_u8, 0..3)
}

/// Generates a client operation.
fn operation() -> impl Strategy<Value = Step> {
    prop_oneof![
        3 => (key(), value()).prop_map(|(key, value)| set(key, value)),
        1 => key().prop_map(delete),
        2 => key().prop_map(get),
    ]
}

/// Generates fewer than `longest` steps between a fixed beginning and ending.
fn script(
    beginning: Vec<Step>,
    steps: impl Strategy<Value = Step>,
    longest: usize,
    ending: Vec<Step>,
) -> impl Strategy<Value = Vec<Step>> {
    vec(steps, 1..longest).prop_map(move |steps| [beginning.clone(), steps, ending.clone()].concat())
}

/// Reads all keys of `operation`.
fn read_all() -> Vec<Step> {
    ["a", "b", "c"].map(|key| get(key.to_owned())).to_vec()
}

/// Builds a property that tests each response separately.
fn each_response(
    is_right: impl Fn(&Response) -> bool,
    expected: &str,
) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> {
    move |case| match case.steps().find(|(_, _, seen)| !is_right(seen)) {
        Some((at, _, seen)) => Err(Violation::new(at, expected, Script::show(seen))),
        None => Ok(()),
    }
}

/// Builds a property whose violations name `rule`.
fn with_rule(
    rule: &'static str,
    property: fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> impl Fn(&Case<'_, Script>) -> Result<(), Violation> + Copy {
    move |case| property(case).map_err(|violation| violation.rule(rule))
}

/// Compares the responses that `is_compared` selects with those of the reference.
fn matches_where(case: &Case<'_, Script>, is_compared: fn(&Response) -> bool) -> Result<(), Violation> {
    let expected = case.expected();
    let Some((at, _, seen)) = case
        .steps()
        .find(|(at, _, seen)| is_compared(seen) && **seen != expected[*at])
    else {
        return Ok(());
    };
    let [expected, actual] = [&expected[at], seen].map(Script::show);
    Err(Violation::wrong_value(
        at,
        format_args!("{expected}"),
        format_args!("{actual}"),
    ))
}

/// Runs scripts on a cluster. A script that starts none gets three nodes, and shrinking keeps that
/// first step, so that every counterexample shows its set-up.
trait InCluster {
    fn forall_in_cluster(
        &mut self,
        scripts: impl Strategy<Value = Vec<Step>>,
        property: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
    ) -> Verdict;

    fn every_in_cluster(
        &mut self,
        scripts: Vec<Vec<Step>>,
        property: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
    ) -> Verdict;
}

impl InCluster for PropertyRunner<'_, Script> {
    fn forall_in_cluster(
        &mut self,
        scripts: impl Strategy<Value = Vec<Step>>,
        property: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
    ) -> Verdict {
        self.forall(scripts.prop_map(with_cluster), |case| check_if_started(case, &property))
    }

    fn every_in_cluster(
        &mut self,
        scripts: Vec<Vec<Step>>,
        property: impl Fn(&Case<'_, Script>) -> Result<(), Violation>,
    ) -> Verdict {
        let scripts: Vec<_> = scripts.into_iter().map(with_cluster).collect();
        self.every(scripts, |case| check_if_started(case, &property))
    }
}

fn with_cluster(mut script: Vec<Step>) -> Vec<Step> {
    if !matches!(script.first(), Some(Step::start_cluster { .. })) {
        script.insert(0, start_cluster(3, NO_SNAPSHOTS));
    }
    script
}

fn check_if_started(
    case: &Case<'_, Script>,
    property: &dyn Fn(&Case<'_, Script>) -> Result<(), Violation>,
) -> Result<(), Violation> {
    match case.steps().next() {
        Some((_, Step::start_cluster { .. }, _)) => property(case),
        _ => Ok(()),
    }
}

/// Returns distinct keys that an inexact comparison or a text encoding would confuse.
fn related_keys() -> Vec<String> {
    let odd = ["", "/a", "a/", "a=b", "a:b,c", "a\n\"", "a\0", "é", "è", "__a"].map(String::from);
    let long = ["1", "2"].map(|end| "k".repeat(LONG_KEY) + end);
    [related_names("a"), odd.to_vec(), long.to_vec()].concat()
}

/// Returns a value that is not UTF-8 and contains common separators.
fn binary_value(n: u8) -> Vec<u8> {
    vec![b' ', n, 0xff, b'\n', b'=', 0]
}

fn set_op(key: &str, byte: u8) -> Op {
    Op::Set(key.to_owned(), vec![byte])
}

fn set_a(byte: u8) -> Step {
    set("a".to_owned(), vec![byte])
}

fn get_a() -> Step {
    get("a".to_owned())
}
