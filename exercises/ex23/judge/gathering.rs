//! One question to many partitions, which answer in any order.

use ex23_protocol::{Response, Script, Step, distinct, steps::*};
use judge::generators::long_lengths;
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

/// A question to some partitions.
fn question() -> impl Strategy<Value = Step> {
    vec((0..9_u32, 0..9_u8), 0..6).prop_map(|asked| {
        let (partitions, ranks) = asked.into_iter().unzip();
        scatter(partitions, ranks)
    })
}

/// Returns a question to `count` partitions that answer in reverse order.
fn wide_question(count: usize) -> Step {
    scatter((0..count as u32).collect(), (0..count as u8).rev().collect())
}

fn never_ends(at: usize) -> Violation {
    Violation::at(at, "all partitions have answered, and `scatter` does not end")
}

/// R12: all partitions are asked before the first one has answered.
pub fn partitions_are_asked_at_once(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = question().prop_map(|question| vec![question]);
    let predicate = |case: &Case<'_, Script>| {
        for (at, step, seen) in case.steps() {
            let (Step::scatter { partitions, .. }, Response::scatter(asked)) = (step, seen) else {
                continue;
            };
            let partitions = distinct(partitions).len();
            match asked {
                None => return Err(never_ends(at)),
                Some(asked) if *asked as usize != partitions => {
                    let text = format!("{asked} of {partitions} partitions were asked before one had answered");
                    return Err(Violation::at(at, text));
                }
                Some(_) => {}
            }
        }
        Ok(())
    };
    let verdict = property.cases(48).forall(script, predicate);
    let wide = long_lengths(65).map(|count| vec![wide_question(count)]);
    verdict.and_then(|| property.every(wide.collect(), predicate))
}

/// R12: answers are given in the order of the partitions, whoever answered first; those of a second question come behind them.
pub fn answers_come_in_order(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec(question(), 1..3).prop_map(|mut script| {
        script.push(gather());
        script
    });
    let predicate = |case: &Case<'_, Script>| {
        let mut answers = Vec::new();
        for (at, step, seen) in case.steps() {
            match (step, seen) {
                (_, Response::scatter(None)) => return Err(never_ends(at)),
                (Step::scatter { partitions, .. }, _) => answers.extend(distinct(partitions)),
                (_, Response::gather(found)) if *found != answers => {
                    return Err(Violation::at(
                        at,
                        format!("the answers are {found:?}, they must be {answers:?}"),
                    ));
                }
                (_, Response::gather(_)) => answers.clear(),
                _ => {}
            }
        }
        Ok(())
    };
    let verdict = property.cases(48).forall(script, predicate);
    let wide = long_lengths(65).map(|count| vec![wide_question(count), gather()]);
    verdict.and_then(|| property.every(wide.collect(), predicate))
}
