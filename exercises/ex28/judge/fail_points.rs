//! Fail points.

use crate::judge::databases::{READ, WRITE};
use crate::judge::similar_names;
use ex28_protocol::{PointOp, Response, Script, Slot, Step, steps::*};
use judge::{BURST, Case, Progress, PropertyRunner, Verdict, Violation, ensure, matches_reference, shrink};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::schedule::Schedule;
use std::collections::BTreeMap;

fn name() -> impl Strategy<Value = String> {
    select(vec!["a", "b", "db"]).prop_map(str::to_owned)
}

fn set() -> impl Strategy<Value = Step> {
    (name(), any::<bool>()).prop_map(|(name, on)| cfg(name, on))
}

/// R5, R11: a point is enabled or disabled according to its last `cfg`.
pub fn cfg_enables_and_disables_a_fail_point(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![set(), name().prop_map(enabled), name().prop_map(fires)];
    property.cases(64).forall(vec(step, 1..12), |case| {
        let mut points = BTreeMap::new();
        for (at, step, seen) in case.steps() {
            let known = match step {
                Step::cfg { name, enabled } => {
                    points.insert(name.clone(), *enabled);
                    continue;
                }
                Step::enabled { name } | Step::fires { name } => points.get(name),
                _ => continue,
            };
            // `get_returns_none_for_an_unknown_fail_point` covers unknown points.
            let (Response::enabled(found) | Response::fires(found)) = seen else {
                continue;
            };
            if let Some(right) = known
                && *found != Some(*right)
            {
                return Err(Violation::wrong_value(at, Some(right), found));
            }
        }
        Ok(())
    })
}

/// R5, R11: `get` returns the point with exactly that name, or `None` if it was never configured.
pub fn get_returns_none_for_an_unknown_fail_point(property: &mut PropertyRunner<Script>) -> Verdict {
    let ask = || prop_oneof![name().prop_map(enabled), name().prop_map(fires)];
    let script = (vec(ask(), 1..4), set(), vec(ask(), 1..6)).prop_map(|(before, set, after)| {
        let mut script = before;
        script.push(set);
        script.extend(after);
        script
    });
    property
        .cases(32)
        .forall(script, matches_reference)
        .and_then(|| property.every(shrink::by_steps([similar_name_script(enabled)]), matches_reference))
}

/// R5: a handle sees later changes to its point.
pub fn fail_point_handles_see_later_changes(property: &mut PropertyRunner<Script>) -> Verdict {
    let handle = || 0..2 as Slot;
    let name = || select(vec!["a", "b"]).prop_map(str::to_owned);
    let step = prop_oneof![
        3 => (name(), any::<bool>()).prop_map(|(name, on)| cfg(name, on)),
        2 => (name(), handle()).prop_map(|(name, handle)| hold(name, handle)),
        3 => handle().prop_map(held),
    ];
    let mut script = vec![cfg("a".to_owned(), false), hold("a".to_owned(), 0)];
    script.extend((0..260).map(|other| cfg(format!("p{other}"), other % 2 == 0)));
    script.extend(
        [true, true, false, false, true]
            .into_iter()
            .flat_map(|on| [cfg("a".to_owned(), on), held(0)]),
    );
    script.extend(["p0", "p1", "p259"].map(|name| enabled(name.to_owned())));
    property
        .cases(48)
        .forall(vec(step, 4..20), matches_reference)
        .and_then(|| property.every(shrink::by_steps([script]), matches_reference))
}

/// R5: a handle sees what another thread configures.
pub fn fail_point_handles_work_across_threads(property: &mut PropertyRunner<Script>) -> Verdict {
    property.every(shrink::by_steps([vec![across("p".to_owned())]]), matches_reference)
}

/// R6: after `cfg_times(name, n)`, the point fires exactly `n` times.
pub fn cfg_times_fires_exactly_n_times(property: &mut PropertyRunner<Script>) -> Verdict {
    let step = prop_oneof![
        2 => (name(), 0..4_u32).prop_map(|(name, count)| times(name, count)),
        1 => set(),
        5 => name().prop_map(fires),
        2 => name().prop_map(enabled),
    ];
    let counts = [
        (0, 3),
        (2, 1),
        (255, 300),
        (257, 300),
        (65_537, 66_000),
        (1 << 31, 300),
        (u32::MAX, 300),
    ];
    let fixed = counts.map(|(count, calls)| {
        vec![
            times("a".to_owned(), count),
            hold("a".to_owned(), 0),
            held(0),
            firings(0, calls),
            held(0),
            firings(0, 3),
            held(0),
            cfg("a".to_owned(), true),
            firings(0, 1100),
        ]
    });
    property
        .cases(48)
        .forall(vec(step, 1..20), matches_reference)
        .and_then(|| property.every(fixed, matches_reference))
}

/// R6: threads that share a point share its count.
pub fn cfg_times_count_is_shared_between_threads(property: &mut PropertyRunner<Script>) -> Verdict {
    let setup = |count| vec![times("p".to_owned(), count), hold("p".to_owned(), 0)];
    let script = |(count, other)| {
        let race = race_point(PointOp::Fires, other, Schedule::default());
        [setup(count), vec![race, firings(0, 3)]].concat()
    };
    let cases = [
        (1, PointOp::Fires),
        (2, PointOp::Fires),
        (0, PointOp::Fires),
        (0, PointOp::IsEnabled),
    ];
    // A point that ignores its count is atomic too.
    property
        .every(
            shrink::never([[setup(2), vec![firings(0, 3)]].concat()]),
            matches_reference,
        )
        .and_then(|| property.atomic(cases.map(script).into()))
}

/// R6: a point never fires more often than its current setting allows, whichever handles and
/// threads ask it.
pub fn fail_points_never_fire_more_than_configured(property: &mut PropertyRunner<Script>) -> Verdict {
    let name = || select(vec!["a", "a", "b"]).prop_map(str::to_owned);
    let handle = || 0..2 as Slot;
    let step = prop_oneof![
        2 => (name(), any::<bool>()).prop_map(|(name, on)| cfg(name, on)),
        3 => (name(), 0..4_u32).prop_map(|(name, count)| times(name, count)),
        1 => (name(), select(vec![0.0, 1.0])).prop_map(|(name, probability)| chance(name, probability)),
        3 => (name(), handle()).prop_map(|(name, handle)| hold(name, handle)),
        3 => (handle(), 1..5_u32).prop_map(|(handle, calls)| firings(handle, calls)),
        2 => name().prop_map(fires),
    ];
    let racing = |count| {
        let race = race_point(PointOp::Fires, PointOp::Fires, Schedule::default());
        vec![
            times("a".to_owned(), count),
            hold("a".to_owned(), 0),
            race,
            firings(0, 3),
        ]
    };
    // Generated scripts seldom take a handle between two settings of one point.
    let a = || "a".to_owned();
    let changed = [cfg(a(), true), times(a(), 3), chance(a(), 1.0)].map(|old| {
        [cfg(a(), false), times(a(), 1), chance(a(), 0.0)]
            .map(|new| vec![old.clone(), hold(a(), 0), new, firings(0, 3)])
    });
    // The macro and the database must use up a count too.
    let counted = |name: &str, calls: &[Step]| [&[times(name.to_owned(), 2)], calls].concat();
    let mut extremes = vec![
        vec![chance(a(), -0.5), hold(a(), 0), firings(0, 200)],
        counted("a", &vec![guarded(a()); 4]),
        counted("a", &vec![with_action(a()); 4]),
    ];
    extremes.extend(database_scripts());

    // A registry that evicts points would no longer reach their handles.
    let mut many_points = vec![cfg(a(), true), hold(a(), 0)];
    many_points.extend((0..BURST).map(|point| cfg(point.to_string(), false)));
    many_points.extend([cfg(a(), false), firings(0, 3)]);

    // A panic on a count of 0 or an empty name fires nothing.
    let probes = [[times(a(), 0)], [cfg(String::new(), true)]];
    let mut races = vec![racing(1), racing(2)];
    races.extend(property.returns(&probes[0]).then(|| racing(0)));

    let verdict = property
        .tolerating_panics(&probes, |property| {
            property
                .cases(96)
                .forall(vec(step, 6..24), respects_settings)
                .and_then(|| property.every(shrink::by_steps([similar_name_script(fires)]), respects_settings))
        })
        .and_then(|| property.every(changed.concat(), respects_settings))
        .and_then(|| property.every_unless_panic(extremes, respects_settings))
        .and_then(|| property.races(races, respects_settings))
        .and_then(|| check_small_probability(property))
        .and_then(|| property.burst(&many_points, respects_settings));
    let script = [times("a".to_owned(), 2), fires("a".to_owned())];
    let progress = Progress::new(&script, "the point does not fire", |response| {
        *response == Response::fires(Some(true))
    });
    property.require_progress(verdict, progress)
}

/// Returns scripts in which a database uses up the count of one of its points, or disables it.
fn database_scripts() -> Vec<Vec<Step>> {
    let store = || write("key".to_owned(), "value".to_owned());
    let mut scripts = Vec::new();
    for (point, call) in [(WRITE, store()), (READ, read("key".to_owned()))] {
        let name = || point.to_owned();
        let calls = vec![call; 4];
        scripts.push([&[times(name(), 2), database(), store()], &calls[..]].concat());

        for setting in [cfg(name(), true), times(name(), 9), chance(name(), 1.0)] {
            for switches in [
                vec![disable(name())],
                vec![enable(name()), enable(name()), disable(name())],
            ] {
                let start = [setting.clone(), hold(name(), 0), database(), store()];
                scripts.push([&start[..], &switches, &calls, &[firings(0, 3)]].concat());
            }
        }
    }
    scripts
}

/// Helper: requires that a point fires at most about twice as often as its probability says. That is
/// 15 standard deviations above the mean.
fn check_small_probability(property: &mut PropertyRunner<Script>) -> Verdict {
    let (probability, calls, most) = (0.1, 2000, 400);
    let script = [
        chance("a".to_owned(), probability),
        hold("a".to_owned(), 0),
        firings(0, calls),
    ];

    property.every(shrink::never([&script]), |case| {
        for (at, _, response) in case.steps() {
            if let Response::firings(count) = response {
                let expected = format!("about {:.0} firings", f64::from(calls) * probability);
                ensure!(
                    *count <= most,
                    Violation::new(at, expected, format!("more than {most}"))
                );
            }
        }
        Ok(())
    })
}

/// Checks that no point fires more often than it may. Firing less often passes.
fn respects_settings(case: &Case<'_, Script>) -> Result<(), Violation> {
    let (write_point, read_point) = (WRITE.to_owned(), READ.to_owned());
    // Until then, the error of a `read` may only mean that the key is missing.
    let mut has_stored = false;
    let mut remaining = BTreeMap::<&String, u32>::new();
    let mut handles = BTreeMap::<Slot, &String>::new();
    let unlimited_if = |is_on: bool| if is_on { u32::MAX } else { 0 };
    for (at, step, response) in case.steps() {
        match step {
            Step::cfg { name, enabled } => remaining.extend([(name, unlimited_if(*enabled))]),
            Step::times { name, times } => remaining.extend([(name, *times)]),
            Step::chance { name, probability } => remaining.extend([(name, unlimited_if(*probability > 0.0))]),
            Step::enable { name } => remaining.extend([(name, unlimited_if(true))]),
            Step::disable { name } => remaining.extend([(name, unlimited_if(false))]),
            Step::write { .. } => has_stored |= *response == Response::write(Ok(())),
            Step::hold { name, handle } => handles.extend([(*handle, name)]),
            _ => {}
        }
        let (name, fired) = match (step, response) {
            (Step::fires { name }, Response::fires(Some(true)))
            | (Step::guarded { name }, Response::guarded(Err(_)))
            | (Step::with_action { name }, Response::with_action((1.., _))) => (Some(name), 1),
            (_, Response::write(Err(_))) => (Some(&write_point), 1),
            (_, Response::read(Err(_))) if has_stored => (Some(&read_point), 1),
            (Step::firings { handle, .. }, Response::firings(count)) => (handles.get(handle).copied(), *count),
            (_, Response::race_point(raced)) => {
                let fired = raced.results.iter().map(|result| u32::from(*result == Some(true)));
                (handles.get(&0).copied(), fired.sum())
            }
            _ => continue,
        };
        let Some(name) = name else { continue };
        let left = remaining.entry(name).or_default();
        if fired > *left {
            let expected = format!("at most {left} more firings of {name:?} under its current setting");
            return Err(Violation::new(at, expected, fired));
        }
        *left -= fired;
    }
    Ok(())
}

/// R6: after `cfg_chance(name, p)`, each call to `fires` returns true with probability `p`.
pub fn cfg_chance_fires_with_the_given_probability(property: &mut PropertyRunner<Script>) -> Verdict {
    let name = || "p".to_owned();
    let rates = [-0.5, 0.0, 1e-30, 0.1, 0.5, 0.9, 1.0, 1.5, 1e30].map(|probability| (probability, 2000));
    // Whole percentages round these to 0 and 1.
    let rates = rates.into_iter().chain([(0.0038, 28_000), (0.9962, 28_000)]);
    rates.fold(Verdict::Passed, |verdict, (probability, calls): (f64, u32)| {
        let script = [
            chance(name(), probability),
            hold(name(), 0),
            firings(0, calls),
            double_firings(name(), 500),
        ];
        verdict.and_then(|| {
            property.every(shrink::never([&script]), |case| {
                let p = probability.clamp(0.0, 1.0);
                case.steps().try_for_each(|(at, _, response)| match response {
                    Response::firings(count) => check_frequency(at, *count, calls, p),
                    // The bound is too tight for rare pairs.
                    Response::double_firings(count) if p == 0.5 => check_frequency(at, *count, 500, p * p),
                    _ => Ok(()),
                })
            })
        })
    })
}

/// Checks that `count` is within ten standard deviations of its mean.
fn check_frequency(at: usize, count: u32, total: u32, probability: f64) -> Result<(), Violation> {
    let mean = f64::from(total) * probability;
    let slack = 10.0 * (mean * (1.0 - probability)).sqrt();
    if (f64::from(count) - mean).abs() <= slack {
        return Ok(());
    }
    let about = if slack < 1.0 { "" } else { "about " };
    Err(Violation::new(at, format!("{about}{mean:.0} of {total}"), count))
}

/// R6: each setting creates the point or replaces its previous setting, also for existing handles.
pub fn new_fail_point_setting_replaces_the_old(property: &mut PropertyRunner<Script>) -> Verdict {
    let name = || "p".to_owned();
    let settings = [
        cfg(name(), true),
        cfg(name(), false),
        times(name(), 0),
        times(name(), 1),
        times(name(), 3),
        chance(name(), 0.0),
        chance(name(), -1.0),
        chance(name(), 1.0),
    ];
    let mut scripts = Vec::new();
    for first in &settings {
        for second in &settings {
            scripts.push(vec![
                first.clone(),
                hold(name(), 0),
                fires(name()),
                second.clone(),
                fires(name()),
                firings(0, 5),
                first.clone(),
                firings(0, 5),
            ]);
        }
    }
    property.every(scripts, matches_reference)
}

/// Returns a script that enables similarly named points in turn and queries them all.
fn similar_name_script(query: fn(String) -> Step) -> Vec<Step> {
    let names = similar_names("db");
    let queries: Vec<_> = names.iter().cloned().map(query).collect();
    names
        .iter()
        .flat_map(|name| {
            [
                vec![cfg(name.clone(), true)],
                queries.clone(),
                vec![cfg(name.clone(), false)],
            ]
            .concat()
        })
        .collect()
}

/// Checks one form of the macro on unknown, switched and counted points.
fn check_macro(property: &mut PropertyRunner<Script>, call: fn(String) -> Step) -> Verdict {
    let step = prop_oneof![
        2 => set(),
        1 => (name(), 0..3_u32).prop_map(|(name, count)| times(name, count)),
        4 => name().prop_map(call),
    ];
    let counted = [vec![times("a".to_owned(), 2)], vec![call("a".to_owned()); 4]].concat();
    property
        .cases(32)
        .forall(vec(step, 1..12), matches_reference)
        .and_then(|| property.every(vec![counted, similar_name_script(call)], matches_reference))
}

/// R7, R11: `fail_point!` calls `fires` once and returns `Triggered(name)` if the point fires.
pub fn fail_point_macro_returns_triggered(property: &mut PropertyRunner<Script>) -> Verdict {
    check_macro(property, guarded)
}

/// R7, R11: `fail_point!` runs its action once if the point fires, and the function continues.
pub fn fail_point_macro_runs_its_action_once(property: &mut PropertyRunner<Script>) -> Verdict {
    check_macro(property, with_action)
}
