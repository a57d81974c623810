//! The critical check of two concurrent calls to an in-memory client.

use ex29_protocol::{Action, Health, Instance, Outcome, Response, Script, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, shrink};
use runner::Protocol;
use runner::schedule::Schedule;

use crate::judge::comparison::{has_right_data, is_read};
use crate::judge::safety::refused_calls;
use crate::judge::scenarios::Scripts;
use crate::judge::shorthand::*;

/// R3, R1, R4, R6: two concurrent calls leave the keys, events and instances that one call after
/// the other would.
pub fn concurrent_calls_lose_no_update(property: &mut PropertyRunner<Script>) -> Verdict {
    let without_race = [watched_leased_key(), inspect_etcd()].concat();
    let verdict = property.every(shrink::never([without_race]), has_right_data);

    verdict.and_then(|| {
        let mut scripts = [races_on_keys(), races_on_leases(), races_on_consul()].concat();

        // In one order, some races make a call that must be refused. A panic there is harmless.
        if !property.returns(&refused_calls()) {
            scripts.retain(|script| returns_in_both_orders(property, script));
        }
        property.atomic_by(scripts, show_reads)
    })
}

/// Returns a script that races two calls between the steps `before` and `after`.
fn race_between(before: &[Step], calls: [Action; 2], after: &[Step]) -> Vec<Step> {
    let [first, second] = calls;

    let mut script = before.to_vec();
    script.push(race(first, second, Schedule::default()));
    script.extend_from_slice(after);
    script
}

/// Returns steps that attach the key `a` to lease 0, and watch the key.
fn watched_leased_key() -> Vec<Step> {
    vec![grant(DEFAULT_TTL), lease_put("a".into(), "old".into(), 0), watch_a()]
}

/// Returns steps that show the values, the keys of lease 0, and the events of up to three watches.
fn inspect_etcd() -> Vec<Step> {
    let mut steps = vec![all_entries(), revoke(0), all_entries(), put_a("last")];
    steps.extend([events(0), events(1), events(2)]);
    steps
}

/// Returns the races of etcd calls that start from [`watched_leased_key`].
fn races_on_keys() -> Scripts {
    let put = |key: &str, value: &str| Action::Put(key.into(), value.into());
    let attach = |key: &str| Action::LeasePut(key.into(), 0);
    let delete = || Action::Delete("a".into());
    let watch = || Action::Watch("a".into());

    let conflicts = [
        [put("a", "x"), put("a", "y")],
        [put("a", "x"), put("b", "y")],
        [put("a", "x"), Action::Get("a".into())],
        [put("a", "x"), delete()],
        [put("a", "x"), Action::Revoke(0)],
        [put("a", "x"), attach("a")],
        [put("a", "x"), watch()],
        [attach("a"), delete()],
        [attach("a"), Action::Revoke(0)],
        [attach("b"), Action::Revoke(0)],
        [attach("b"), attach("c")],
        [attach("b"), Action::KeepAlive(0)],
        [delete(), delete()],
        [watch(), watch()],
    ];

    let mut scripts = Scripts::new();
    for calls in conflicts {
        scripts.push(race_between(&watched_leased_key(), calls, &inspect_etcd()));
    }
    scripts
}

/// Returns the races of two calls on leases.
fn races_on_leases() -> Scripts {
    let revoke_one_of_two = [attach("a", 0), attach("b", 1), revoke(0), all_keys()];
    let leases_share_an_id = race_between(&[], [Action::Grant, Action::Grant], &revoke_one_of_two);

    let renew_and_revoke = [Action::KeepAlive(0), Action::Revoke(0)];
    let reuse_the_lease = [attach("b", 0), all_keys()];
    let renewal_revives_the_lease = race_between(&watched_leased_key(), renew_and_revoke, &reuse_the_lease);

    vec![leases_share_an_id, renewal_revives_the_lease]
}

/// Returns the races of two Consul calls.
fn races_on_consul() -> Scripts {
    let writes = [Action::KvPut("a".into()), Action::KvPut("b".into())];
    let mut scripts = vec![race_between(&[], writes, &[kv_get("a".into()), kv_get("b".into())])];

    let register = |id| Action::Register(web_instance(id));
    let pass = || Action::Pass("web-1".into());
    let deregister = || Action::Deregister("web-1".into());
    let conflicts = [
        [register("web-2"), register("web-3")],
        [register("web-2"), pass()],
        [register("web-2"), deregister()],
        [pass(), deregister()],
    ];
    let registered = [register_checked(web_instance("web-1"))];
    for calls in conflicts {
        scripts.push(race_between(&registered, calls, &[healthy_web()]));
    }

    let moved = Instance {
        port: 81,
        ..web_instance("web-1")
    };
    let read_when_passing = [update("web-1".into(), Health::Passing), healthy_web()];
    let update_restores_the_old_port = race_between(
        &registered,
        [Action::RegisterChecked(moved), pass()],
        &read_when_passing,
    );
    scripts.push(update_restores_the_old_port);
    scripts
}

/// Returns the text of everything that `case` has read, during the race or outside it.
fn show_reads(case: &Case<'_, Script>) -> Vec<String> {
    let mut reads = Vec::new();
    for (_, _, response) in case.steps() {
        if is_read(response) {
            reads.push(Script::show(response));
        }

        if let Response::race(raced) = response {
            let values = raced
                .results
                .iter()
                .filter(|outcome| matches!(outcome, Outcome::Value(_)));
            reads.extend(values.map(|value| format!("{value:?}")));
        }
    }
    reads
}

/// Returns whether a script with a race returns if either call ends before the other starts.
fn returns_in_both_orders(property: &mut PropertyRunner<Script>, script: &[Step]) -> bool {
    let mut reversed = script.to_vec();
    for step in &mut reversed {
        if let Step::race { schedule, .. } = step {
            schedule.is_reversed = true;
        }
    }
    property.returns(script) && property.returns(&reversed)
}
