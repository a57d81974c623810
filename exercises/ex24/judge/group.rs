//! How properties look at a group: what each honest replica has executed, step by step.

use std::collections::BTreeMap;

use ex24_protocol::{
    Lie, Log, Logs, Name, Place, Reach, Response, Script, Step, Traitors, Word, steps::*, traitors_of,
};
use judge::{Case, Violation};

/// Everybody.
pub const ALL: Reach = Reach::MAX;

/// The logs that changed in a step.
fn logs(seen: &Response) -> &Logs {
    const NONE: &Logs = &Logs::new();
    match seen {
        Response::tell(logs) | Response::replay(logs) | Response::settle(logs) | Response::lie(logs) => logs,
        _ => NONE,
    }
}

/// No two honest replicas execute different requests under one number, and what was executed stays as it is.
pub fn agree(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut first = BTreeMap::<u64, (Place, Word)>::new();
    let mut before = BTreeMap::<Place, &Log>::new();
    for (at, step, seen) in case.steps() {
        if let Step::group { .. } = step {
            first.clear();
            before.clear();
        }
        for (place, log) in logs(seen) {
            for (seq, word) in log {
                let (other, known) = *first.entry(*seq).or_insert((*place, *word));
                if known != *word {
                    let text = format!("r{place} executes request {word} as number {seq}, r{other} request {known}");
                    return Err(Violation::at(at, text));
                }
            }
            if before
                .insert(*place, log)
                .is_some_and(|before| !log.starts_with(before))
            {
                return Err(Violation::at(
                    at,
                    format!("r{place} has executed something before what it executed first"),
                ));
            }
        }
    }
    Ok(())
}

/// The last group of a script, and what its honest replicas have executed in the end.
pub fn ending<'a>(case: &Case<'a, Script>) -> BTreeMap<Place, &'a [(u64, Word)]> {
    let mut logs_of = honest(1, Traitors::Last);
    for (_, step, seen) in case.steps() {
        if let Step::group { faults, traitors } = step {
            logs_of = honest(*faults, *traitors);
        }
        for (place, log) in logs(seen) {
            logs_of.insert(*place, log);
        }
    }
    logs_of
}

fn honest<'a>(faults: u8, traitors: Traitors) -> BTreeMap<Place, &'a [(u64, Word)]> {
    let faults = traitors_of(faults);
    let all = (0..=3 * faults).filter(|place| !traitors.contains(faults, *place));
    all.map(|place| (place, [].as_slice())).collect()
}

/// In the end all honest replicas have executed exactly what replica 0, which leads view 0, has given numbers.
pub fn follow_the_primary(case: &Case<'_, Script>) -> Result<(), Violation> {
    agree(case)?;
    let mut right = Log::new();
    let mut last = 0;
    for (at, step, seen) in case.steps() {
        last = at;
        if let (Step::propose { place: 0, word }, Response::propose(proposes)) = (step, seen) {
            if !proposes {
                return Err(Violation::at(at, "r0 leads the view, and gives the request no number"));
            }
            if right.iter().any(|(_, had)| had == word) {
                // Only a counterexample that is being shortened has a request twice. Whether that
                // is executed twice is left open.
                return Ok(());
            }
            right.push((right.len() as u64 + 1, *word));
        }
    }
    match ending(case).iter().find(|(_, log)| **log != right) {
        Some((place, log)) => Err(Violation::at(
            last,
            format!("in the end r{place} has executed {log:?} instead of {right:?}"),
        )),
        None => Ok(()),
    }
}

/// In the end all honest replicas have executed these requests, and whatever any of them has, alike.
pub fn all_have(case: &Case<'_, Script>, words: &[Word]) -> Result<(), Violation> {
    agree(case)?;
    let last = case.steps().count().saturating_sub(1);
    let logs = ending(case);
    let longest = logs.values().max_by_key(|log| log.len()).copied().unwrap_or_default();
    for (place, log) in &logs {
        let missing = words.iter().find(|word| !log.iter().any(|(_, had)| had == *word));
        if let Some(word) = missing {
            let text = format!("in the end r{place} has not executed request {word}, but {log:?}");
            return Err(Violation::at(last, text));
        }
        if *log != longest {
            let text = format!("in the end r{place} has executed {log:?}, another {longest:?}");
            return Err(Violation::at(last, text));
        }
    }
    Ok(())
}

/// All these replicas ask for the next view, and hear of each other.
pub fn change_view(places: &[Place]) -> Vec<Step> {
    let suspects = places.iter().map(|place| suspect(*place));
    suspects.chain([settle()]).collect()
}

/// The same, but the first that is heard of is the traitor's view change, which tells of nothing.
pub fn change_view_with_a_traitor(places: &[Place], view: u64) -> Vec<Step> {
    let suspects = places.iter().map(|place| suspect(*place));
    let forgets = lie(0, ALL, Lie::ViewChange(Name::Own, view, None));
    suspects.chain([forgets, settle()]).collect()
}
