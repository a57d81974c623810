//! The hidden checks of EX29.
//!
//! The driver removes the differences between correct designs, so responses are compared with the
//! reference. Each key, service name and ID must contain `web`: see the driver.

mod corners;
mod lookups;

use corners::{
    LOCAL_HOST, finds_what_was_written, instance_corners, keeps_accepted_writes, key_corners, registry_corners,
};
use ex29_protocol::{Health, Instance, Response, Script, Srv, Step, steps::*};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};
use proptest::{collection::vec, prelude::*, sample::select};
use runner::Protocol;

judge::main!(crate::driver::Driver);

/// Ordinary keys, some of which start or end with one another.
const KEYS: &[&str] = &[
    "/web", "/web/a", "/web/a/b", "/web/Db", "/web/é", "/web0", "/x/web", "my-web",
];
/// [`KEYS`] without the key with an accent.
const ASCII_KEYS: &[&str] = &["/web", "/web/a", "/web/a/b", "/web/Db", "/web0", "/x/web", "my-web"];
/// Prefixes that end at a slash, after a slash, and inside a part of one of [`KEYS`].
const PREFIXES: &[&str] = &["/web", "/web/", "/web/a", "/web/a/", "/web/D", "/x/web", "web"];
/// Unrelated keys, for a check whose subject is not the spelling of keys.
const PLAIN_KEYS: &[&str] = &["/web/a", "/web/b", "/web/c"];
/// Like [`KEYS`], for Consul, whose keys have no leading slash.
const CONSUL_KEYS: &[&str] = &["web", "web/a", "web/Db", "web/ab", "x/web"];
/// Names of services that start or end with one another.
const SERVICES: &[&str] = &["web", "web-admin", "web2", "my-web"];
const IDS: &[&str] = &["web-1", "web-10", "web-2", "web-3"];
const HOSTS: &[&str] = &["n1.test", "N1.test", "n2.test", "n1.test.org"];

/// The number of generated scripts in a check.
const CASES: u32 = 48;

fn one_of(texts: &'static [&'static str]) -> impl Strategy<Value = String> {
    select(texts).prop_map(str::to_owned)
}

fn value() -> impl Strategy<Value = String> {
    one_of(&["a", "b", "Two words", "10.0.0.1:80/é"])
}

fn puts() -> impl Strategy<Value = Step> {
    (one_of(KEYS), value()).prop_map(|(key, value)| put(key, value))
}

fn instance() -> impl Strategy<Value = Instance> {
    let fields = (
        one_of(IDS),
        one_of(SERVICES),
        one_of(&["10.0.0.1", "10.0.0.2"]),
        8080..8083_u16,
    );
    fields.prop_map(|(id, name, address, port)| Instance {
        id,
        name,
        address,
        port,
    })
}

fn address_records() -> impl Strategy<Value = Step> {
    (one_of(HOSTS), any::<u8>()).prop_map(|(name, last_byte)| add_address(name, last_byte))
}

/// Compares with the reference on scripts of `steps`.
fn compare(property: &mut PropertyRunner<Script>, steps: impl Strategy<Value = Step>) -> Verdict {
    property.cases(CASES).forall(vec(steps, 8..24), matches_reference)
}

/// Like [`compare`], but judges only what the invariants demand.
fn check_invariant(property: &mut PropertyRunner<Script>, steps: impl Strategy<Value = Step>) -> Verdict {
    property.cases(CASES).forall(vec(steps, 8..24), finds_what_was_written)
}

/// Like [`compare`], but each script first creates all `keys`, so that no read meets a missing key.
fn compare_after_creating(
    property: &mut PropertyRunner<Script>,
    keys: &[&str],
    create: fn(String) -> Step,
    steps: impl Strategy<Value = Step>,
) -> Verdict {
    let creations = Vec::from_iter(keys.iter().map(|&key| create(key.to_owned())));
    let scripts = vec(steps, 8..24).prop_map(move |later_steps| [creations.clone(), later_steps].concat());
    property.cases(CASES).forall(scripts, matches_reference)
}

/// R1: `get` returns the last value that `put` wrote to exactly that key.
fn get_returns_the_last_value_written(property: &mut PropertyRunner<Script>) -> Verdict {
    // A key with an accent is in the corners, where `put` may refuse it.
    let key = || one_of(ASCII_KEYS);
    let writes = (key(), value()).prop_map(|(key, value)| put(key, value));
    check_invariant(property, prop_oneof![writes, key().prop_map(get)])
        .and_then(|| key_corners(property, keeps_accepted_writes))
}

/// R1, R2: `get` and `get_prefix` succeed and find nothing where no key matches, also next to other
/// keys.
fn reads_without_a_match_succeed(property: &mut PropertyRunner<Script>) -> Verdict {
    let missing = || "/web/b".to_owned();
    let reads = [
        get_is_ok(missing()),
        get_prefix_is_ok(missing()),
        get(missing()),
        get_prefix(missing()),
    ];
    let other_key = [put("/web/a".into(), "a".into()), get("/web/a".into())];

    property.every([[&reads[..], &other_key, &reads].concat()], matches_reference)
}

/// R1: `watch` succeeds, also for a key that is missing or already watched, and changes no key.
fn watches_succeed_and_change_no_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let dropped_watch_stops_the_writes = vec![
        watch("web".into()),
        get("web".into()),
        put("web".into(), "a".into()),
        watch("web".into()),
        get("web".into()),
        drop_watches(),
        put("web".into(), "b".into()),
        get("web".into()),
        watch("web".into()),
    ];
    property.every([dropped_watch_stops_the_writes], matches_reference)
}

/// R1: `put_with_lease` writes like `put`, unless it returns an error.
fn put_with_lease_writes_like_put(property: &mut PropertyRunner<Script>) -> Verdict {
    /// IDs that outlast a script, even if a submission takes them for seconds.
    const LEASES: std::ops::Range<i64> = 3600..3603;

    let plain_value = || one_of(&["a", "b", "c"]);
    let steps = prop_oneof![
        (one_of(PLAIN_KEYS), plain_value()).prop_map(|(key, value)| put(key, value)),
        (one_of(PLAIN_KEYS), plain_value(), LEASES).prop_map(|(key, value, lease)| put_leased(key, value, lease)),
        one_of(PLAIN_KEYS).prop_map(get),
    ];

    let create = |key| put_leased(key, "first".into(), LEASES.start);
    compare_after_creating(property, PLAIN_KEYS, create, steps)
}

/// R2: `get_prefix` returns exactly the keys that start with the prefix, with the last values of
/// `put`.
fn get_prefix_returns_exactly_the_matching_keys(property: &mut PropertyRunner<Script>) -> Verdict {
    compare(property, prop_oneof![puts(), one_of(PREFIXES).prop_map(get_prefix)])
}

/// R3: `discover` returns once each address that `register` was given for exactly that service.
fn services_are_found_by_their_name(property: &mut PropertyRunner<Script>) -> Verdict {
    let address = one_of(&["10.0.0.1:80", "10.0.0.1:8080", "10.0.0.2:80"]);
    let registrations = (one_of(SERVICES), address).prop_map(|(service, address)| register(service, address));
    let steps = prop_oneof![registrations, one_of(SERVICES).prop_map(discover)];
    check_invariant(property, steps).and_then(|| registry_corners(property, keeps_accepted_writes))
}

/// R3: the registry writes the key `{prefix}/{service}/{address}`, and `discover` returns the values
/// under `{prefix}/{service}/`, or an empty list.
fn registry_uses_the_keys_under_its_prefix(property: &mut PropertyRunner<Script>) -> Verdict {
    let script = vec![
        put("/apps/web/primary".into(), "10.0.0.1:80".into()),
        put("/apps/web/eu/backup".into(), "10.0.0.2:80".into()),
        put("/apps/web/10.0.0.3:80".into(), "replaced".into()),
        put("/other/web/10.0.0.4:80".into(), "10.0.0.4:80".into()),
        new_registry("/apps".into()),
        register("web".into(), "10.0.0.3:80".into()),
        discover("web".into()),
        discover_is_ok("web2".into()),
    ];
    property.every([script], matches_reference)
}

/// R4: `register_service` adds or replaces by `id`, and `healthy_services` finds by exact `name`.
fn registered_instances_are_found(property: &mut PropertyRunner<Script>) -> Verdict {
    // Only an ordinary check moves an ID to another service, because the course text leaves that open.
    // Instances share hosts and ports, but each has its own address.
    let fields = (0..SERVICES.len(), 0..IDS.len(), 0..2_usize, 0..2_usize);
    let registrations = fields.prop_map(|(service, id, network, half)| {
        register_service(Instance {
            id: format!("{}.{}", SERVICES[service], IDS[id]),
            name: SERVICES[service].into(),
            address: format!("10.{network}.{service}.{}", 1 + id / 2),
            port: (8080 + 2 * half + id % 2) as u16,
        })
    });
    let steps = prop_oneof![registrations, one_of(SERVICES).prop_map(healthy)];
    check_invariant(property, steps).and_then(|| instance_corners(property, keeps_accepted_writes))
}

/// R4: an instance with a health check also replaces the instance with the same `id`.
fn registration_with_a_check_replaces_by_id(property: &mut PropertyRunner<Script>) -> Verdict {
    let scripts = instance().prop_map(|old| {
        let mut new = old.clone();
        new.address = LOCAL_HOST.into();

        // An instance stays, because a service without instances is the subject of other checks.
        let mut staying = old.clone();
        staying.id = "web-staying".into();

        let read = healthy(old.name.clone());
        vec![
            register_service(old),
            register_service(staying),
            register_with_check(new),
            read,
        ]
    });
    property.cases(4).forall(scripts, lists_the_unchecked_instances)
}

/// Compares the healthy instances with the reference, except those on the local host. These have a
/// check, so their health is unspecified.
fn lists_the_unchecked_instances(case: &Case<'_, Script>) -> Result<(), Violation> {
    for ((at, _, actual), expected) in case.steps().zip(case.expected()) {
        let mut actual = actual.clone();
        if let Response::healthy(instances) = &mut actual {
            instances.retain(|instance| instance.address != LOCAL_HOST);
        }
        ensure!(
            actual == *expected,
            Violation::new(at, Script::show(expected), Script::show(&actual))
        );
    }
    Ok(())
}

/// R5: `kv_get` returns the last bytes that `kv_put` wrote to exactly that key.
fn kv_get_returns_the_last_bytes_written(property: &mut PropertyRunner<Script>) -> Verdict {
    let writes = (one_of(CONSUL_KEYS), vec(any::<u8>(), 0..6)).prop_map(|(key, value)| kv_put(key, value));
    let steps = prop_oneof![writes, one_of(CONSUL_KEYS).prop_map(kv_get)];

    let create = |key| kv_put(key, b"first".to_vec());
    compare_after_creating(property, CONSUL_KEYS, create, steps)
}

/// R5: `kv_get` returns no bytes for a missing key, even if a similar key exists.
fn kv_get_returns_none_for_a_missing_key(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut scripts = Vec::new();
    for &written_key in CONSUL_KEYS {
        let mut script = vec![kv_put(written_key.to_owned(), b"a".to_vec())];
        script.extend(CONSUL_KEYS.iter().map(|&key| kv_get(key.to_owned())));
        scripts.push(script);
    }
    scripts.push(vec![kv_get_is_ok("web".into())]);
    property.every(scripts, matches_reference)
}

/// R5: `kv_put` returns `true`, also for a key that exists and for the same bytes again.
fn kv_put_always_returns_true(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut script = Vec::new();
    for bytes in [&b"a"[..], b"b", b"b", b""] {
        script.extend([kv_put_result("web".into(), bytes.into()), kv_get("web".into())]);
    }
    property.every([script], matches_reference)
}

/// R9: `update_check` and `deregister_service` act on a known ID or fail, and only `Passing` is
/// healthy.
fn only_passing_instances_are_healthy(property: &mut PropertyRunner<Script>) -> Verdict {
    let health = || select(&[Health::Passing, Health::Warning, Health::Critical]);
    let steps = prop_oneof![
        2 => (instance(), health()).prop_map(|(instance, health)| register_checked(instance, health)),
        2 => (one_of(IDS), health()).prop_map(|(id, health)| update_check(id, health)),
        1 => one_of(IDS).prop_map(deregister),
        3 => one_of(SERVICES).prop_map(healthy),
    ];
    compare(property, steps)
}

/// R10: `discover_srv` returns each address of each target by increasing priority, or fails if
/// there is none.
fn discover_srv_resolves_every_target(property: &mut PropertyRunner<Script>) -> Verdict {
    let name = one_of(&["_web._tcp.test", "_web._udp.test", "_api._tcp.test"]);
    let fields = (0..3_u16, any::<u16>(), 1..u16::MAX, one_of(HOSTS));
    let record = fields.prop_map(|(priority, weight, port, host)| Srv {
        priority,
        weight,
        port,
        host,
    });
    let steps = prop_oneof![
        (name, record).prop_map(|(name, record)| add_srv(name, record)),
        address_records(),
        one_of(&["web", "api"]).prop_map(discover_srv)
    ];
    compare(property, steps)
}

/// R10: `discover_a` returns the addresses of `service.domain`, ignoring case, or fails if there is
/// none.
fn discover_a_returns_the_addresses_of_the_name(property: &mut PropertyRunner<Script>) -> Verdict {
    compare(
        property,
        prop_oneof![address_records(), one_of(&["n1", "n2", "n"]).prop_map(discover_a)],
    )
}
