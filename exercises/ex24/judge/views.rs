//! New views: who wants them, how they begin, and what they must not forget.

use std::collections::{BTreeMap, BTreeSet};

use ex24_protocol::{Lie, Name, Place, Response, Script, Step, Traitors, Usurpation, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation};
use proptest::{collection::vec, prelude::*};

use crate::judge::group::{ALL, agree, all_have, change_view, change_view_with_a_traitor, ending};
use crate::judge::silence::{About, unless_silent};
use crate::judge::votes::{after_pre_prepare, voice};

/// The request that is asked for once a new view stands.
pub const AFTERWARDS: u8 = 7;

/// R11: as many different replicas as the quorum have to want a view.
pub fn votes_are_counted_by_replica(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => (1..4_u64, 0..4_u64).prop_map(|(view, from)| vote(view, from)),
        2 => (1..4_u64).prop_map(is_complete),
    ];
    let script = (2..5_u32, vec(step, 3..16)).prop_map(|(quorum, steps)| [vec![votes(quorum)], steps].concat());
    property.cases(96).forall(script, counted)
}

/// R11: a view is entered once enough replicas want it, and only if it is later than the present one.
pub fn views_only_move_forward(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        3 => (1..4_u64, 0..4_u64).prop_map(|(view, from)| vote(view, from)),
        2 => (0..4_u64).prop_map(complete),
    ];
    let script = vec(step, 6..28).prop_map(|steps| [vec![votes(2)], steps].concat());
    property.cases(96).forall(script, counted)
}

fn counted(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (mut quorum, mut current) = (3, 0);
    let mut voters = BTreeMap::<u64, BTreeSet<u64>>::new();
    for (at, step, seen) in case.steps() {
        let enough = |view| voters.get(view).map_or(0, BTreeSet::len) >= quorum;
        match (step, seen) {
            (Step::votes { quorum: new }, _) => {
                (quorum, current) = (*new as usize, 0);
                voters.clear();
            }
            (Step::vote { view, from }, _) => drop(voters.entry(*view).or_default().insert(*from)),
            (Step::is_complete { view }, Response::is_complete(complete)) if *complete != enough(view) => {
                let text = format!("{:?} want view {view}, {quorum} must", voters.get(view));
                return Err(Violation::at(at, text));
            }
            (Step::complete { view }, Response::complete(moves)) => {
                let right = enough(view) && *view > current;
                if *moves != right {
                    let text = format!("from view {current}, {:?} want {view}, {quorum} must", voters.get(view));
                    return Err(Violation::at(at, text));
                }
                current = if right { *view } else { current };
            }
            _ => {}
        }
    }
    Ok(())
}

/// R12: when the primary is silent, the next honest one gets requests executed.
pub fn a_new_primary_takes_over(property: &mut PropertyRunner<Script>) -> Verdict {
    let one = [
        vec![group(1, Traitors::First)],
        change_view(&[1, 2, 3]),
        vec![propose(1, AFTERWARDS), settle(), view(1), view(3)],
    ];
    // With two traitors at the beginning, the second view comes to nothing either.
    let honest: Vec<Place> = (2..7).collect();
    let two = [
        vec![group(2, Traitors::First)],
        change_view(&honest),
        change_view(&honest),
        vec![propose(2, AFTERWARDS), settle(), view(2), view(6)],
    ];
    for (reached, script) in [(1, one.concat()), (2, two.concat())] {
        let verdict = property.fixed_case(&script, |case| {
            all_have(case, &[AFTERWARDS])?;
            let mut steps = case.steps();
            match steps.find(|(_, _, seen)| matches!(seen, Response::view(view) if *view != reached)) {
                Some((at, ..)) => Err(Violation::at(at, format!("it follows the primary of view {reached}"))),
                None => Ok(()),
            }
        });
        if verdict != Verdict::Passed {
            return verdict;
        }
    }
    Verdict::Passed
}

/// R13: whatever any honest replica has executed is executed by all, under its number, though a traitor claims that there was nothing.
pub fn what_was_executed_survives(property: &mut PropertyRunner<Script>) -> Verdict {
    for order in [[0, 1, 2], [1, 2, 0], [2, 0, 1]] {
        // The view changes of the traitor and of the first two are a quorum.
        let ending = [
            change_view_with_a_traitor(&order, 1),
            vec![propose(1, AFTERWARDS), settle()],
        ];
        let verdict = property
            .cases(64)
            .forall_then(half_done(), &ending.concat(), |case| all_have(case, &[AFTERWARDS]));
        if verdict != Verdict::Passed {
            return verdict;
        }
    }
    // A long history that replica 2 misses entirely must be repeated in full.
    let words: Vec<u8> = (10..27).collect();
    let script = [
        words.iter().map(|word| propose(0, *word)).collect(),
        vec![tell(0, 1), lie(0, 0b11, Lie::Agree), tell(1, 0)],
        change_view_with_a_traitor(&[2, 1, 0], 1),
    ];
    property.fixed_case(&script.concat(), |case| all_have(case, &words))
}

/// Requests of the primary of four, of which some replicas hear more than others.
fn half_done() -> impl Strategy<Value = Vec<Step>> {
    talk().prop_map(|talk| {
        let requests = [propose(0, 1), propose(0, 2), tell(0, 1), tell(0, 2)];
        requests.into_iter().chain(talk).collect()
    })
}

/// R13: what was prepared as number 2 stays there, though nothing was as number 1; and requests go on after it.
pub fn numbers_that_were_skipped_are_filled(property: &mut PropertyRunner<Script>) -> Verdict {
    let second = Lie::PrePrepare {
        view: 0,
        seq: 2,
        word: 1,
        digest: 1,
    };
    let script = [
        vec![group(1, Traitors::First), lie(0, ALL, second), settle()],
        change_view(&[1, 2, 3]),
        vec![propose(1, AFTERWARDS), settle()],
    ];
    property.fixed_case(&script.concat(), |case| all_have(case, &[1, AFTERWARDS]))
}

/// R12, R13: a traitor claims that a request was prepared, and has no quorum to show for it, or one that spoke for another request.
pub fn a_claim_needs_its_proof(property: &mut PropertyRunner<Script>) -> Verdict {
    let other = Lie::PrePrepare {
        view: 0,
        seq: 1,
        word: 1,
        digest: 1,
    };
    for before in [vec![], vec![lie(0, ALL, other)]] {
        let script = [
            vec![group(1, Traitors::First)],
            before,
            vec![lie(0, ALL, Lie::ViewChange(Name::Own, 1, Some(2)))],
            change_view(&[1, 2, 3]),
            vec![propose(1, AFTERWARDS), settle()],
        ];
        let verdict = property.fixed_case(&script.concat(), |case| {
            let logs = ending(case);
            let fooled = logs.iter().find(|(_, log)| log.iter().any(|(_, word)| *word == 2));
            match fooled {
                Some((place, _)) => {
                    let last = case.steps().count() - 1;
                    Err(Violation::at(
                        last,
                        format!("r{place} executes request 2, which was never prepared"),
                    ))
                }
                None => all_have(case, &[AFTERWARDS]),
            }
        });
        if verdict != Verdict::Passed {
            return verdict;
        }
    }
    Verdict::Passed
}

/// R9, R13: some replicas hear more than others, in one view after another, and the traitor helps a few: what any has executed stays.
pub fn several_views_agree(property: &mut PropertyRunner<Script>) -> Verdict {
    let views = (talk(), talk(), talk(), talk(), talk());
    let script = views.prop_map(|(zero, first, one, second, two)| {
        let begins = |view: Place, talk: Vec<Step>| {
            let forgets = lie(0, ALL, Lie::ViewChange(Name::Own, u64::from(view), None));
            [vec![suspect(0), suspect(1), suspect(2), forgets], talk].concat()
        };
        let asks = |view: Place, talk: Vec<Step>| [vec![propose(view, view + 1)], talk].concat();
        [
            asks(0, zero),
            begins(1, first),
            asks(1, one),
            begins(2, second),
            asks(2, two),
        ]
        .concat()
    });
    let verdict = property.cases(160).forall_then(script, &[settle()], agree);
    unless_silent(property, About::Agreement, verdict)
}

/// What some of the three honest replicas say reaches others, or comes back to them; the traitor agrees with everything, to some.
fn talk() -> impl Strategy<Value = Vec<Step>> {
    let tell = (0..3_u8, 0..3_u8).prop_map(|(from, to)| tell(from, to));
    let help = (1..8_u16).prop_map(|some| lie(0, some, Lie::Agree));
    vec(prop_oneof![4 => tell, 1 => help], 4..14)
}

/// R12: one honest replica and the traitors are no quorum, whatever names they use.
pub fn a_few_do_not_change_the_view(property: &mut PropertyRunner<Script>) -> Verdict {
    let names = vec((0..9_u8).prop_map(Name::Of), 0..6);
    let script = (0..3_u8, names).prop_map(|(alone, names)| {
        let lies = [Name::Own].into_iter().chain(names);
        let lies = lies.map(|name| lie(0, ALL, Lie::ViewChange(name, 1, None)));
        let steps = lies.chain([suspect(alone), settle()]);
        steps.chain((0..3).map(view)).collect()
    });
    let verdict = property.cases(48).forall(script, |case| {
        for (at, _, seen) in case.steps() {
            if let Response::view(view) = seen
                && *view != 0
            {
                return Err(Violation::at(at, "only one honest replica has asked for that view"));
            }
        }
        Ok(())
    });
    unless_silent(property, About::NewViews, verdict)
}

/// R13: the primary of a new view has to show a quorum of view changes, and to repeat what they prove.
pub fn a_false_new_view_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let all = [
        Usurpation::Forgets,
        Usurpation::Replaces(2),
        Usurpation::Alone,
        Usurpation::Repeats,
        Usurpation::Invents,
        Usurpation::Reuses,
    ];
    for how in all {
        // Replica 1 leads views 1 and 5.
        let led = if how == Usurpation::Reuses { 5 } else { 1 };
        let script = [
            vec![group(1, Traitors::Second), propose(0, 1), settle()],
            change_view(&[0, 2, 3]),
            vec![usurp(led, how), view(0), view(2), view(3)],
        ];
        let verdict = property.fixed_case(&script.concat(), |case| {
            agree(case)?;
            let mut steps = case.steps();
            match steps.find(|(_, _, seen)| matches!(seen, Response::view(view) if *view != 0)) {
                Some((at, ..)) => Err(Violation::at(at, "it follows a traitor into that view")),
                None => Ok(()),
            }
        });
        if verdict != Verdict::Passed {
            return verdict;
        }
    }
    unless_silent(property, About::Followers, Verdict::Passed)
}

/// R12, R13: a new view that is heard of again does not begin again, and one that a replica has given up does not begin for it.
pub fn a_late_new_view_is_ignored(property: &mut PropertyRunner<Script>) -> Verdict {
    let again = [
        vec![group(1, Traitors::First)],
        change_view(&[1, 2, 3]),
        // Replica 2 is halfway when it hears all of this once more, but not what replica 3 has said.
        vec![propose(1, AFTERWARDS), tell(1, 2), tell(1, 3), tell(3, 2), replay(1, 2)],
        vec![settle()],
    ];
    let verdict = property.fixed_case(&again.concat(), |case| all_have(case, &[AFTERWARDS]));
    if verdict != Verdict::Passed {
        return verdict;
    }
    let given_up = [suspect(0), suspect(1), suspect(2), tell(0, 1), tell(1, 1), tell(2, 1)];
    let late = [suspect(0), tell(1, 0), view(0)];
    let stays = |case: &Case<'_, Script>| {
        let last = case.steps().next_back();
        match last {
            Some((at, _, Response::view(view))) if *view != 0 => {
                Err(Violation::at(at, "it has asked for view 2, and enters view 1"))
            }
            _ => Ok(()),
        }
    };
    // The primary of view 1 has given up on it too by the time it has a quorum.
    let primary = [suspect(0), suspect(1), suspect(2), suspect(1), settle(), view(1)];
    property
        .fixed_case(&[given_up.as_slice(), &late].concat(), stays)
        .and_then(|| property.fixed_case(&primary, stays))
}

/// R12: what a replica prepares after it has asked for a new view would not be in its view change: it prepares nothing more.
pub fn who_asks_for_a_view_leaves_the_old_one(property: &mut PropertyRunner<Script>) -> Verdict {
    let voices = vec(prop_oneof![Just(0_u64), Just(2), Just(3)], 1..6);
    let script = (any::<bool>(), voices).prop_map(|(knows, voices)| {
        let first = if knows {
            after_pre_prepare(1, &[], 1)
        } else {
            vec![backup(1)]
        };
        let voices = voices.iter().map(|from| prepare(voice(0, 1, 1, *from)));
        let late = [leave(), pre_prepare(0, 1, 1, 1)];
        first.into_iter().chain(late).chain(voices).collect()
    });
    let verdict = property.cases(48).forall(script, |case| {
        let mut has_left = false;
        for (at, step, seen) in case.steps() {
            has_left |= matches!(step, Step::leave {});
            let speaks = matches!(seen, Response::pre_prepare(Some(_)) | Response::prepare(Some(_)));
            if has_left && speaks {
                return Err(Violation::at(
                    at,
                    "it has asked for another view, and speaks in this one",
                ));
            }
        }
        Ok(())
    });
    unless_silent(property, About::Answers, verdict)
}
