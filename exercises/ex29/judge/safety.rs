//! The critical checks of the in-memory clients, for calls that come one after the other.
//!
//! No call happens within 2 s after the end of a lease, so a late expiry does not cap the mark.

use ex29_protocol::{Health, Response, Script, Step, steps::*};
use judge::{BURST, Case, PropertyRunner, Verdict, Violation, shrink};
use proptest::prelude::*;

use crate::judge::PAST_A_PAGE;
use crate::judge::comparison::{has_right_data, has_right_data_until_refusal};
use crate::judge::histories::{self, GRACE_MS, LEASES_RUN_OUT, PAST_EVERY_LEASE_MS};
use crate::judge::scenarios::{Scripts, consul, keys, leases, registry, watches};
use crate::judge::shorthand::*;

/// More events than the queue of a watch is likely to hold.
const BACKLOG: u32 = 70_000;

/// The lifetime of the leases in this file's scripts, in seconds and in milliseconds.
const TTL: u32 = 10;
const TTL_MS: u32 = TTL * MS_PER_SECOND;

/// The scripts of a critical check, in the order in which they run.
struct Plan {
    /// A script whose calls must all take effect, so that refusing everything does not pass.
    simple: Vec<Step>,
    fixed: Scripts,
    /// The number of generated histories.
    cases: u32,
    histories: BoxedStrategy<Vec<Step>>,
    /// Scripts with very many keys, watches or instances.
    bursts: Scripts,
}

/// Checks that no script of `plan` reads wrong data. After each generated history, time passes.
fn check(property: &mut PropertyRunner<Script>, plan: Plan) -> Verdict {
    let mut verdict = property.every(shrink::never([&plan.simple]), has_right_data);

    verdict = verdict.and_then(|| {
        property.tolerating_panics(&[refused_calls()], |property| {
            let verdict = property.every(plan.fixed, has_right_data_until_refusal);

            property.epilogue(LEASES_RUN_OUT).cases(plan.cases);
            verdict.and_then(|| property.forall(plan.histories, has_right_data_until_refusal))
        })
    });

    for burst in &plan.bursts {
        verdict = verdict.and_then(|| property.burst(burst, has_right_data_until_refusal));
    }
    verdict
}

/// Returns calls on a lease, key or instance that does not exist.
pub fn refused_calls() -> Vec<Step> {
    vec![
        keep_alive(0),
        attach("a", 0),
        revoke(0),
        delete_a(),
        WEB.heartbeat(),
        WEB.deregister(),
        update("web-1".into(), Health::Passing),
        deregister_service("web-1".into()),
    ]
}

/// Slows `script` down, so that its calls stay [`GRACE_MS`] away from the end of each lease.
/// Returns `None` if the script waits for an exact time, which cannot be slowed down in this way.
fn slow_down(script: Vec<Step>) -> Option<Vec<Step>> {
    const SLOWDOWN: u32 = 4;

    let mut slow_script = Vec::new();
    for step in script {
        slow_script.push(match step {
            Step::grant { ttl } if ttl <= TTL => grant(SLOWDOWN * ttl),
            Step::wait {
                millis: PAST_ONE_SECOND_MS | PAST_THREE_SECONDS_MS,
            } => wait(SLOWDOWN * PAST_ONE_SECOND_MS),
            Step::wait { .. } => return None,
            step => step,
        });
    }
    Some(slow_script)
}

/// R1, R2, R7: reads of etcd and Consul return the last values written, and no other keys.
pub fn reads_return_the_last_write(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut simple = Vec::new();
    for value in ["x", "y"] {
        simple.extend([put_a(value), get_a()]);
        simple.extend([kv_put("a".into(), value.into()), kv_get("a".into())]);
    }

    let put_and_get_bytes = |bytes| vec![kv_put("a".into(), bytes), kv_get("a".into())];
    let empty_bytes_are_lost = put_and_get_bytes(Vec::new());
    let long_bytes_are_cut = put_and_get_bytes(vec![u8::MAX; keys::LONG_VALUE_BYTES]);
    let only_one_page_is_listed = vec![put_many(PAST_A_PAGE), all_keys()];
    let mut fixed = keys::altered_values_and_keys();
    fixed.extend([keys::prefix_matches_wrongly(), keys::consul_keys_are_confused()]);
    fixed.extend([empty_bytes_are_lost, long_bytes_are_cut, only_one_page_is_listed]);

    let last_key = format!("k{}", BURST - 1);
    let full_etcd_loses_keys = vec![put_many(BURST), all_keys()];
    let full_consul_loses_keys = vec![kv_put_many(BURST), kv_get("k0".into()), kv_get(last_key)];

    let plan = Plan {
        simple,
        fixed,
        cases: 64,
        histories: histories::writes_and_reads().boxed(),
        bursts: vec![full_etcd_loses_keys, full_consul_loses_keys],
    };
    check(property, plan)
}

/// R3, R4: a key lasts as long as its current lease, an ended lease cannot be used again, and a
/// watch delivers each change once and in order.
pub fn keys_and_watches_follow_writes_and_leases(property: &mut PropertyRunner<Script>) -> Verdict {
    let most_of_the_lease = || wait(TTL_MS - GRACE_MS);
    let mut simple = vec![grant(TTL), watch_a(), attach("a", 0)];
    simple.extend([most_of_the_lease(), keep_alive(0), most_of_the_lease(), get_a()]);
    simple.extend([wait(2 * GRACE_MS), get_a()]);
    simple.extend([grant(TTL), attach("a", 1), revoke(1), get_a()]);
    simple.extend([put_a("y"), delete_a(), get_a(), events(0)]);

    let mut bursts = Scripts::new();
    for ending in [revoke(0), wait(TTL_MS + GRACE_MS)] {
        let some_keys_outlive_their_lease = vec![grant(TTL), lease_put_many(BURST, 0), all_keys(), ending, all_keys()];
        bursts.push(some_keys_outlive_their_lease);
    }
    let some_watches_get_no_event = vec![watch_many(BURST, "a".into()), put_a("x"), events(0), events(BURST - 1)];
    bursts.push(some_watches_get_no_event);

    let plan = Plan {
        simple,
        fixed: fixed_scripts_of_leases_and_watches(),
        cases: 112,
        histories: prop_oneof![histories::leased_keys(), histories::watched_keys()].boxed(),
        bursts,
    };
    check(property, plan).and_then(|| property.burst(&[backlog(BACKLOG)], delivers_the_backlog))
}

/// Returns the fixed scripts of [`keys_and_watches_follow_writes_and_leases`].
fn fixed_scripts_of_leases_and_watches() -> Scripts {
    let shared_with_other_checks = [
        leases::expiries(),
        watches::wrong_events_around_an_expiry(),
        watches::lost_or_extra_events(),
    ];
    let mut scripts: Scripts = shared_with_other_checks
        .concat()
        .into_iter()
        .filter_map(slow_down)
        .collect();

    let delete_removes_related_keys = [keys::put_related_keys(), vec![delete_a(), all_keys()]].concat();
    let lease_ends_slightly_early = vec![
        grant(TTL),
        attach("a", 0),
        wait_almost(TTL),
        get_a(),
        keep_alive(0),
        wait_almost(TTL),
        get_a(),
    ];

    let mut change_wakes_one_task = vec![grant(TTL), listen("a".into()), listen("a".into())];
    for change in [attach("a", 0), wait(TTL_MS), put_a("y"), delete_a()] {
        change_wakes_one_task.extend([change, wait(GRACE_MS), received()]);
    }

    scripts.extend([
        delete_removes_related_keys,
        lease_ends_slightly_early,
        change_wakes_one_task,
    ]);
    scripts
}

/// The property that a watch delivers all writes that were accepted before its first `next`.
fn delivers_the_backlog(case: &Case<'_, Script>) -> Result<(), Violation> {
    for (at, step, response) in case.steps() {
        let (Step::backlog { count }, Response::backlog(Ok(runs))) = (step, response) else {
            continue;
        };

        let last_value = count - 1;
        if *runs != [(0, last_value)] {
            let ranges: Vec<_> = runs.iter().map(|(first, last)| first..=last).collect();
            let expected = format!("the values from 0 to {last_value}, in order");
            let violation = Violation::new(at, expected, format!("the values {ranges:?}"));
            return Err(violation.rule("R4: a watch keeps its events however far its reader lags."));
        }
    }
    Ok(())
}

/// R5, R6, R14: the registry and Consul return each live instance of a service, and none that has
/// expired, was removed, is not `Passing` or belongs to another service.
pub fn discovery_returns_exactly_the_live_instances(property: &mut PropertyRunner<Script>) -> Verdict {
    let most_of_the_lifetime = || wait(DEFAULT_TTL * MS_PER_SECOND - GRACE_MS);
    let mut simple = vec![WEB.register(), most_of_the_lifetime(), WEB.heartbeat()];
    simple.extend([
        most_of_the_lifetime(),
        WEB.discover(),
        wait(2 * GRACE_MS),
        WEB.discover(),
    ]);
    simple.extend([WEB.register(), WEB.discover(), WEB.deregister(), WEB.discover()]);
    simple.push(register_checked(web_instance("web-1")));
    simple.extend([update("web-1".into(), Health::Passing), healthy_web()]);
    simple.extend([deregister_service("web-1".into()), healthy_web()]);

    // The registry's burst is smaller: each instance has a lease, and R15 lets every call go
    // through all leases.
    let full_registry_loses_instances = vec![
        register_many(PAST_A_PAGE),
        WEB.discover(),
        wait(PAST_EVERY_LEASE_MS),
        WEB.discover(),
    ];
    let full_consul_loses_instances = vec![register_service_many(BURST), healthy_web()];

    let plan = Plan {
        simple,
        fixed: fixed_scripts_of_discovery(),
        cases: 80,
        histories: prop_oneof![histories::registrations(), histories::health_changes()].boxed(),
        bursts: vec![full_registry_loses_instances, full_consul_loses_instances],
    };
    check(property, plan)
}

/// Returns the fixed scripts of [`discovery_returns_exactly_the_live_instances`].
fn fixed_scripts_of_discovery() -> Scripts {
    let one_lifetime = [WEB.register(), wait_almost(DEFAULT_TTL), WEB.discover()];
    let registration_ends_slightly_early = [one_lifetime.clone(), one_lifetime].concat();

    let mut scripts = consul::registrations();
    scripts.extend([consul::wrong_status_is_kept(), consul::wrong_instance_is_removed()]);
    scripts.extend(registry::deregistrations().into_iter().filter_map(slow_down));
    scripts.extend([
        registry::services_are_confused(),
        registry::addresses_are_confused(),
        registry::only_one_page_is_discovered(),
        registration_ends_slightly_early,
    ]);
    scripts
}

/// R3, R5: no call reports success for a lease or a registration that has ended.
pub fn ended_leases_are_refused(property: &mut PropertyRunner<Script>) -> Verdict {
    let start = [grant(DEFAULT_TTL), attach("a", 0), get_a(), WEB.register()];
    let uses_of_the_lease = [keep_alive(0), attach("a", 0)];

    let mut ended_lease_is_accepted = Scripts::new();
    for ending in [revoke(0), wait(PAST_EVERY_LEASE_MS)] {
        let mut script = start.to_vec();
        script.push(ending);
        script.extend(uses_of_the_lease.clone());

        // The next lease may wrongly get the ID of the ended lease.
        script.push(grant(DEFAULT_TTL));
        script.extend(uses_of_the_lease.clone());
        script.push(WEB.heartbeat());
        ended_lease_is_accepted.push(script);
    }

    let verdict = property.every(shrink::never([&start]), has_right_data);
    verdict.and_then(|| {
        property.tolerating_panics(&[refused_calls()], |property| {
            property.every(ended_lease_is_accepted, has_right_data)
        })
    })
}
