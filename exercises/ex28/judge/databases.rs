//! The database and its two fail points.

use ex28_protocol::{Response, Script, Step, steps::*};
use judge::{PropertyRunner, Verdict, Violation, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};
use std::collections::BTreeMap;

const WRITE: &str = "db_write_fail";
const READ: &str = "db_read_timeout";

fn key() -> impl Strategy<Value = String> {
    select(vec!["a", "b"]).prop_map(str::to_owned)
}

fn written() -> impl Strategy<Value = Step> {
    (key(), "[a-z]{0,3}").prop_map(|(key, value)| write(key, value))
}

/// What a script must see, where the statement says it; reading what was never written is left open.
fn right(case: &judge::Case<'_, Script>, wanted: fn(&Step) -> bool) -> Result<(), Violation> {
    let mut values: BTreeMap<&str, &str> = BTreeMap::new();
    let mut on: BTreeMap<&str, bool> = BTreeMap::from([(WRITE, false), (READ, false)]);
    for (at, step, seen) in case.steps() {
        let fails = |point: &str| on.get(point) == Some(&true);
        let right = match step {
            Step::database { points } => {
                values.clear();
                on = BTreeMap::from([(WRITE, false), (READ, false)]);
                on.extend(points.iter().map(|(name, enabled)| (name.as_str(), *enabled)));
                continue;
            }
            Step::enable { name } | Step::disable { name } => {
                if let Some(point) = on.get_mut(name.as_str()) {
                    *point = matches!(step, Step::enable { .. });
                }
                continue;
            }
            Step::write { .. } if fails(WRITE) => Response::write(Err(WRITE.to_owned())),
            Step::write { key, value } => {
                values.insert(key, value);
                Response::write(Ok(()))
            }
            Step::read { .. } if fails(READ) => Response::read(Err(READ.to_owned())),
            Step::read { key } => match values.get(key.as_str()) {
                Some(value) => Response::read(Ok((*value).to_owned())),
                None => continue,
            },
            Step::knows { name } => Response::knows(on.get(name.as_str()).copied()),
            _ => continue,
        };
        if wanted(step) && *seen != right {
            return Err(Violation::at(
                at,
                format!("the answer is {seen:?}, it must be {right:?}"),
            ));
        }
    }
    Ok(())
}

/// R8: what was written last is read.
pub fn databases_keep_what_was_written(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![written(), key().prop_map(read)];
    let script = vec(step, 1..12);
    property.cases(48).forall(script, |case| right(case, |_| true))
}

fn turning(point: &'static str) -> impl Strategy<Value = Step> {
    let name = point.to_owned();
    any::<bool>().prop_map(move |on| {
        if on {
            enable(name.clone())
        } else {
            disable(name.clone())
        }
    })
}

/// R8: a write fails while its point is on, and writes nothing; reads go on.
pub fn writes_fail_at_their_point(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => written(), 2 => key().prop_map(read), 1 => turning(WRITE)];
    property
        .cases(64)
        .forall(vec(step, 2..14), |case| right(case, |_| true))
}

/// R8: a read fails while its point is on; writes go on.
pub fn reads_fail_at_their_point(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![2 => written(), 2 => key().prop_map(read), 1 => turning(READ)];
    property
        .cases(64)
        .forall(vec(step, 2..14), |case| right(case, |_| true))
}

/// R8, R11: a database leaves its points as they were, on, off or to fire a few times, and knows both of them from the start.
pub fn points_that_were_on_stay_on(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for point in [WRITE, READ, "other"] {
        for on in [true, false] {
            let points = vec![(point.to_owned(), on)];
            let asks = [WRITE, READ, "other"].map(|name| knows(name.to_owned()));
            let uses = [write("k".to_owned(), "v".to_owned()), read("k".to_owned())];
            scripts.push([vec![database(points)], asks.to_vec(), uses.to_vec()].concat());
        }
    }
    match property.every(scripts, |case| right(case, |_| true)) {
        Verdict::Passed => property.every(firing_twice(), matches_reference),
        verdict => verdict,
    }
}

/// Databases of which one point fires two times more: then, writing and reading work again.
fn firing_twice() -> Vec<Vec<Step>> {
    let (write, read) = (write("k".to_owned(), "v".to_owned()), read("k".to_owned()));
    let script = |point: &str, steps: [&Step; 4]| {
        let steps = steps.into_iter().cloned();
        [database_failing(point.to_owned(), 2)]
            .into_iter()
            .chain(steps)
            .collect()
    };
    vec![
        script(WRITE, [&write, &write, &write, &read]),
        script(READ, [&write, &read, &read, &read]),
    ]
}

/// R8: `enable_fail` and `disable_fail` set each point that the registry knows, and make no new one.
pub fn misspelt_points_stay_unknown(property: &mut PropertyRunner<Script>) -> Verdict {
    let names = select(vec!["db_write_fial", "db_read", "", "mine"]).prop_map(str::to_owned);
    let script = (names, any::<bool>()).prop_map(|(name, on)| {
        let turn = if on {
            enable(name.clone())
        } else {
            disable(name.clone())
        };
        vec![database(vec![("mine".to_owned(), !on)]), turn, knows(name)]
    });
    property
        .cases(24)
        .forall(script, |case| right(case, |step| matches!(step, Step::knows { .. })))
}

/// R8: several threads may write at once, and nothing is lost.
pub fn threads_may_write_at_once(property: &mut PropertyRunner<Script>) -> Verdict {
    property.tries(4).once(vec![crowd(4, 100)], matches_reference)
}
