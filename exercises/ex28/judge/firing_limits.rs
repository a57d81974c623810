//! The critical check of fail points: no point fires more often than its setting allows.

use ex28_protocol::{DatabaseOp, PointOp, Response, Script, Slot, Step, steps::*};
use judge::{BURST, Progress, PropertyRunner, Verdict, Violation, ensure, shrink};
use proptest::{collection::vec, option, prelude::*, sample::select};
use runner::schedule::Schedule;

use crate::judge::allowances::respects_settings;
use crate::judge::databases::{get, put};
use crate::judge::fail_points::{Ask, enable_similar_names_in_turn, race_on_count};
use crate::judge::{HANDLE, POINT, READ, WRITE, one_of};

/// The count of a counted point in fixed scripts.
const COUNT: u32 = 2;
/// More calls than [`COUNT`].
const CALLS: u32 = 4;

/// R6: a point never fires more often than its current setting allows, whichever handles and
/// threads ask it.
pub fn fail_points_never_fire_more_than_configured(property: &mut PropertyRunner<Script>) -> Verdict {
    let ways_to_ask = working_ways_to_ask(property);
    let similar_names_are_confused = shrink::by_steps([enable_similar_names_in_turn(fires)]);

    // A panic on a count of 0 or an empty name fires nothing.
    let probes = [[cfg_times(POINT.into(), 0)], [cfg(String::new(), true)]];
    let verdict = property.tolerating_panics(&probes, |property| {
        property
            .cases(80)
            .forall(registry_histories(ways_to_ask), respects_settings)
            .and_then(|| property.cases(16).forall(database_histories(WRITE), respects_settings))
            .and_then(|| property.cases(16).forall(database_histories(READ), respects_settings))
            .and_then(|| property.every(similar_names_are_confused, respects_settings))
    });

    let verdict = verdict
        .and_then(|| property.every(handle_keeps_an_old_setting(), respects_settings))
        .and_then(|| property.every_unless_panic(fixed_scripts(), respects_settings))
        .and_then(|| check_races(property))
        .and_then(|| check_small_probability(property))
        .and_then(|| property.burst(&full_registry_evicts_a_point(), respects_settings));

    let script = [cfg_times(POINT.into(), COUNT), fires(POINT.into())];
    let has_fired = |response: &Response| *response == Response::fires(Some(true));
    property.require_progress(verdict, Progress::new(&script, "the point does not fire", has_fired))
}

/// Returns `fires`, and each form of the macro that compiles and returns on the submission. The
/// macro is no core operation.
fn working_ways_to_ask(property: &mut PropertyRunner<Script>) -> Vec<Ask> {
    let mut ways: Vec<Ask> = vec![fires];
    for ask in [macro_with_return, macro_with_action] {
        let unknown_then_enabled = [ask(POINT.into()), cfg(POINT.into(), true), ask(POINT.into())];
        if property.returns(&unknown_then_enabled) {
            ways.push(ask);
        }
    }
    ways
}

/// Generates any setting of the point `name` whose firings do not depend on chance.
fn setting_of(name: &'static str) -> impl Strategy<Value = Step> {
    prop_oneof![
        any::<bool>().prop_map(|enabled| cfg(name.into(), enabled)),
        (0..4_u32).prop_map(|count| cfg_times(name.into(), count)),
        select(vec![0.0, 1.0]).prop_map(|probability| cfg_chance(name.into(), probability)),
    ]
}

/// Generates rounds on two points. A round changes a setting, may take a handle, and asks points by
/// name and through handles, which may be older than the setting.
fn registry_histories(ways_to_ask: Vec<Ask>) -> impl Strategy<Value = Vec<Step>> {
    const NAMES: &[&str] = &[POINT, POINT, POINT, POINT, "b"];
    const HANDLES: &[Slot] = &[HANDLE, HANDLE, 1];

    let setting = select(NAMES).prop_flat_map(setting_of);
    let new_handle = (one_of(NAMES), select(HANDLES)).prop_map(|(name, handle)| keep_handle(name, handle));
    let question = prop_oneof![
        (select(HANDLES), 1..=CALLS).prop_map(|(handle, calls)| firings(handle, calls)),
        (select(ways_to_ask), one_of(NAMES)).prop_map(|(ask, name)| ask(name)),
    ];
    let round = (setting, option::of(new_handle), vec(question, 1..=3));

    vec(round, 3..9).prop_map(|rounds| {
        let mut script = Vec::new();
        for (setting, new_handle, questions) in rounds {
            script.push(setting);
            script.extend(new_handle);
            script.extend(questions);
        }
        script
    })
}

/// Returns the call of a database that asks `point`.
fn call_that_asks(point: &str) -> Step {
    if point == WRITE {
        put("key", "value")
    } else {
        get("key")
    }
}

/// Returns the steps that apply `setting` to `point`, keep a handle, move the registry into a
/// database, and try to store a value.
fn open_database(point: &str, setting: Step) -> Vec<Step> {
    vec![
        setting,
        keep_handle(point.into(), HANDLE),
        new_database(),
        put("key", "value"),
    ]
}

/// Generates histories in which a database and an older handle share `point`, while the database
/// enables and disables the point.
fn database_histories(point: &'static str) -> impl Strategy<Value = Vec<Step>> {
    let step = prop_oneof![
        4 => Just(call_that_asks(point)),
        2 => (1..=CALLS).prop_map(|calls| firings(HANDLE, calls)),
        1 => Just(enable_fail(point.into())),
        1 => Just(disable_fail(point.into())),
    ];
    (setting_of(point), vec(step, 4..14)).prop_map(|(setting, steps)| [open_database(point, setting), steps].concat())
}

/// Returns scripts that take a handle between each kind of generous setting and each kind of strict
/// setting. Generated histories miss a single such pair on some seeds.
fn handle_keeps_an_old_setting() -> Vec<Vec<Step>> {
    let generous_settings = [
        cfg(POINT.into(), true),
        cfg_times(POINT.into(), 3),
        cfg_chance(POINT.into(), 1.0),
    ];
    let strict_settings = [
        cfg(POINT.into(), false),
        cfg_times(POINT.into(), 1),
        cfg_chance(POINT.into(), 0.0),
    ];

    let mut scripts = Vec::new();
    for old in &generous_settings {
        for new in &strict_settings {
            scripts.push(vec![
                old.clone(),
                keep_handle(POINT.into(), HANDLE),
                new.clone(),
                firings(HANDLE, CALLS),
            ]);
        }
    }
    scripts
}

/// Returns the scripts for extreme arguments, the macro and the database.
fn fixed_scripts() -> Vec<Vec<Step>> {
    let negative_probability_fires = vec![
        cfg_chance(POINT.into(), -0.5),
        keep_handle(POINT.into(), HANDLE),
        firings(HANDLE, 200),
    ];
    let mut scripts = vec![negative_probability_fires];

    for ask in [macro_with_return, macro_with_action] {
        let mut macro_ignores_the_count = vec![cfg_times(POINT.into(), COUNT)];
        macro_ignores_the_count.extend((0..CALLS).map(|_| ask(POINT.into())));
        scripts.push(macro_ignores_the_count);
    }

    for point in [WRITE, READ] {
        let mut database_ignores_the_count = open_database(point, cfg_times(point.into(), COUNT));
        database_ignores_the_count.extend((0..CALLS).map(|_| call_that_asks(point)));
        scripts.push(database_ignores_the_count);
        scripts.extend(disabled_point_still_fires(point));
    }
    scripts
}

/// Returns scripts in which a database disables `point`: after each kind of setting, and either at
/// once or after enabling the point twice.
fn disabled_point_still_fires(point: &str) -> Vec<Vec<Step>> {
    const LARGE_COUNT: u32 = 9;

    let settings = [
        cfg(point.into(), true),
        cfg_times(point.into(), LARGE_COUNT),
        cfg_chance(point.into(), 1.0),
    ];

    let mut scripts = Vec::new();
    for setting in settings {
        for enablings in [0, 2] {
            let mut script = open_database(point, setting.clone());
            script.extend(vec![enable_fail(point.into()); enablings]);
            script.push(disable_fail(point.into()));
            script.extend((0..CALLS).map(|_| call_that_asks(point)));
            script.push(firings(HANDLE, CALLS));
            scripts.push(script);
        }
    }
    scripts
}

/// Helper: lets two threads use up a count, through handles and through a database.
fn check_races(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = vec![race_on_count(1, PointOp::Fires), race_on_count(2, PointOp::Fires)];
    if property.returns(&[cfg_times(POINT.into(), 0)]) {
        scripts.push(race_on_count(0, PointOp::Fires));
    }

    let writing = |key: &str| DatabaseOp::Write(key.to_owned(), "value".to_owned());
    let writes_share_the_last_firing = vec![
        cfg_times(WRITE.into(), 1),
        new_database(),
        race_database(writing("a"), writing("b"), Schedule::default()),
        call_that_asks(WRITE),
    ];
    scripts.push(writes_share_the_last_firing);

    property.races(scripts, respects_settings)
}

/// Helper: requires that a point fires at most about twice as often as its probability says. That
/// is 15 standard deviations above the mean.
fn check_small_probability(property: &mut PropertyRunner<Script>) -> Verdict {
    const PROBABILITY: f64 = 0.1;
    const TRIALS: u32 = 2000;
    const MAX_FIRINGS: u32 = 400;

    let script = [
        cfg_chance(POINT.into(), PROBABILITY),
        keep_handle(POINT.into(), HANDLE),
        firings(HANDLE, TRIALS),
    ];

    property.every(shrink::never([&script]), |case| {
        for (at, _, response) in case.steps() {
            if let Response::firings(count) = response {
                let expected = format!("about {:.0} firings", f64::from(TRIALS) * PROBABILITY);
                ensure!(
                    *count <= MAX_FIRINGS,
                    Violation::new(at, expected, format!("more than {MAX_FIRINGS}"))
                );
            }
        }
        Ok(())
    })
}

/// Returns a script that disables a point after very many other points were created. A registry
/// that has evicted the point no longer reaches the point's handle.
fn full_registry_evicts_a_point() -> Vec<Step> {
    let mut script = vec![cfg(POINT.into(), true), keep_handle(POINT.into(), HANDLE)];
    script.extend((0..BURST).map(|number| cfg(number.to_string(), false)));
    script.extend([cfg(POINT.into(), false), firings(HANDLE, CALLS)]);
    script
}
