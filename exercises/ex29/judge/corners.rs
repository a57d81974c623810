//! Checks of unusual texts, numbers and sizes. The critical checks run the same helpers.

use ex29_protocol::{Instance, Response, Script, Step, steps::*};
use judge::generators::{Alphabet, boundary_values, sizes, texts};
use judge::{Case, PropertyRunner, Verdict, Violation, matches_reference};

/// The largest number of items that a list of the whole process handles quickly.
const FEW: u16 = 257;
/// The largest number of items in a script.
const MANY: u16 = 1025;

/// The length of the longest name, in bytes.
const LONGEST_NAME: usize = 257;
/// The length of the longest value, in bytes. Two bytes cannot hold this length.
const LONGEST_VALUE: usize = (1 << 16) + 1;

/// The prefixes of registries. None is the prefix of the statement's example.
const PREFIXES: [&str; 7] = ["", "/", "apps", "/Apps", "/apps/", "/apps/v2/eu", "/été"];

type Property = fn(&Case<'_, Script>) -> Result<(), Violation>;

/// Compares with the reference, unless the submission has refused a write. A refusal breaks no
/// invariant, and the corner checks report it.
pub fn keeps_accepted_writes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let has_refusal = case.steps().any(|(_, _, response)| {
        matches!(
            response,
            Response::put(false)
                | Response::put_many(false)
                | Response::watch(false)
                | Response::register(false)
                | Response::register_many(false)
                | Response::register_service(false)
                | Response::register_with_tags(false)
                | Response::register_with_check(false)
                | Response::register_many_instances(false)
        )
    });
    if has_refusal { Ok(()) } else { matches_reference(case) }
}

/// Returns names that start or end with an unusual text, each with an unusual value of its own.
fn unusual_entries() -> Vec<(String, String)> {
    let mut entries = Vec::new();
    for text in texts(Alphabet::Any, LONGEST_NAME) {
        entries.push((format!("web{text}"), text.clone()));
        if text.starts_with(' ') || !text.is_ascii() {
            entries.push((format!("{text}web"), format!("{text}:80")));
        }
    }
    entries
}

/// Returns a script that writes each of the [`unusual_entries`], and then reads each name.
fn names_are_confused(write: impl Fn(String, String) -> Step, read: fn(String) -> Step) -> Vec<Step> {
    let mut writes = Vec::new();
    let mut reads = Vec::new();
    for (name, value) in unusual_entries() {
        writes.push(write(name.clone(), value));
        reads.push(read(name));
    }
    [writes, reads].concat()
}

/// R1, R2: etcd keeps any key and value, with any lease, and with many keys and writes.
pub fn etcd_handles_unusual_keys_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut lease_is_misread = Vec::new();
    for lease in boundary_values(i64::MIN..=i64::MAX) {
        lease_is_misread.extend([put_leased("web".into(), lease.to_string(), lease), get("web".into())]);
    }

    let range_ends_too_early = vec![
        put("/web".into(), "a".into()),
        put(format!("/web{}a", char::MAX), "b".into()),
        put("web".into(), "c".into()),
        get_prefix("/web".into()),
        get_prefix("/".into()),
        get_prefix(String::new()),
    ];
    let scripts = [
        range_ends_too_early,
        lease_is_misread,
        names_are_confused(put, get_prefix),
        names_are_confused(|key, value| put_leased(key, value, 3600), get),
    ];

    let lease_drops_keys = |count| {
        let write = |number| put_leased(format!("/web/{number}"), "a".into(), 3600);
        let mut script = Vec::from_iter((0..count).map(write));
        script.push(get_prefix("/web/".into()));
        script
    };
    let listing_is_cut = |count| vec![put_many(count), get_prefix("/web/".into())];

    key_corners(property, matches_reference)
        .and_then(|| property.corners(|property| property.every(scripts, matches_reference)))
        .and_then(|| property.sizes(FEW, lease_drops_keys, matches_reference))
        .and_then(|| property.burst(FEW, MANY, listing_is_cut, matches_reference))
}

/// Helper: checks `put` and `get` with unusual texts, with many keys, and with many writes and
/// watches of one key.
pub fn key_corners(property: &mut PropertyRunner<Script>, rule: Property) -> Verdict {
    let mut value_is_cut = Vec::new();
    for length in sizes(LONGEST_VALUE) {
        value_is_cut.extend([put("web".into(), "v".repeat(length)), get("web".into())]);
    }
    let second_client_wipes_the_store = vec![put("web".into(), "a".into()), connect_to_etcd(), get("web".into())];
    let scripts = [
        second_client_wipes_the_store,
        names_are_confused(put, get),
        value_is_cut,
    ];

    let keys_are_evicted = |count| vec![put_many(count), get_many(count)];
    let unread_events_stop_the_writes = |count| {
        let mut script = vec![watch("web".into())];
        script.extend((0..count).map(|number| put("web".into(), format!("{number}"))));
        script.push(get("web".into()));
        script
    };

    property
        .corners(|property| property.every(scripts, rule))
        .and_then(|| property.sizes(FEW, unread_events_stop_the_writes, rule))
        .and_then(|| property.burst(FEW, MANY, keys_are_evicted, rule))
}

/// R1: `watch` succeeds for any key and any number of times, and changes no key.
pub fn watches_succeed_and_change_no_key(property: &mut PropertyRunner<Script>) -> Verdict {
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
    let key_is_refused = Vec::from_iter(unusual_entries().into_iter().map(|(key, _)| watch(key)));

    let watches_run_out = |count| {
        let mut script = vec![watch("web".into()); usize::from(count)];
        script.extend([put("web".into(), "a".into()), get("web".into())]);
        script
    };

    property
        .every([dropped_watch_stops_the_writes], matches_reference)
        .and_then(|| property.corners(|property| property.every([key_is_refused], matches_reference)))
        .and_then(|| property.burst(65, FEW, watches_run_out, matches_reference))
}

/// R3: the registry works with any prefix, service and address, and with many instances.
pub fn registry_handles_unusual_names_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let prefix_is_changed = PREFIXES.map(|prefix| {
        vec![
            put(format!("{prefix}/web/10.0.0.1:80"), "10.0.0.1:80".into()),
            new_registry(prefix.into()),
            discover("web".into()),
        ]
    });

    property
        .corners(|property| property.every(prefix_is_changed, matches_reference))
        .and_then(|| registry_corners(property, matches_reference))
}

/// Helper: checks the registry with unusual texts, and with many instances and services.
pub fn registry_corners(property: &mut PropertyRunner<Script>, rule: Property) -> Verdict {
    // The keys of the service `a/b` lie under those of the service `a`.
    let mut services_are_confused = names_are_confused(register, discover);
    services_are_confused.retain(|step| !matches!(step, Step::register { service, .. } if service.contains('/')));

    let mut addresses = texts(Alphabet::Any, LONGEST_NAME);
    addresses.extend(["http://10.0.0.1:80/api", "http://10.0.0.2:80/api/"].map(str::to_owned));
    let mut addresses_are_confused = Vec::from_iter(addresses.into_iter().map(|it| register("web".into(), it)));
    addresses_are_confused.push(discover("web".into()));

    let mut scripts = vec![services_are_confused, addresses_are_confused];
    for prefix in PREFIXES {
        scripts.push(vec![
            new_registry(prefix.into()),
            register("web".into(), "10.0.0.1:80".into()),
            discover("web".into()),
        ]);
    }

    let instances_are_dropped = |count| {
        vec![
            register_many(count, 1),
            register_many(count, 1),
            discover("web-0".into()),
        ]
    };
    let services_are_dropped = |count| {
        let mut script = vec![register_many(count, count)];
        script.extend(outer_services(count).map(discover));
        script
    };

    property
        .corners(|property| property.every(scripts, rule))
        .and_then(|| property.sizes(FEW, services_are_dropped, rule))
        .and_then(|| property.burst(FEW, MANY, instances_are_dropped, rule))
}

/// Returns the names of the first two and of the last of `count` numbered services.
fn outer_services(count: u16) -> [String; 3] {
    [0, 1, count - 1].map(|number| format!("web-{number}"))
}

/// R4: Consul keeps instances with any name, ID, address, port and tags, and many instances.
pub fn consul_handles_unusual_instances_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    instance_corners(property, matches_reference)
}

/// Returns an instance of the service `web` on the local host.
pub fn local_instance(id: &str) -> Instance {
    Instance {
        id: id.to_owned(),
        name: "web".into(),
        address: "127.0.0.1".into(),
        port: 8080,
    }
}

/// Helper: checks Consul with unusual fields, and with many instances and services.
pub fn instance_corners(property: &mut PropertyRunner<Script>, rule: Property) -> Verdict {
    let write = |name: String, address| {
        register_service(Instance {
            address,
            name: name.clone(),
            ..local_instance(&name)
        })
    };

    let mut port_is_changed = Vec::new();
    for port in boundary_values(0..=u16::MAX) {
        let instance = local_instance(&format!("web-{port}"));
        port_is_changed.push(register_service(Instance { port, ..instance }));
    }
    port_is_changed.push(healthy("web".into()));

    let tags_matter = vec![
        register_with_tags(local_instance("web-1"), Vec::new()),
        register_with_tags(local_instance("web-2"), vec!["web2".into(), "web2".into()]),
        register_with_tags(local_instance("web-3"), texts(Alphabet::Any, LONGEST_NAME)),
        healthy("web".into()),
        healthy("web2".into()),
    ];
    let old_check_stays = vec![
        register_with_check(local_instance("web-1")),
        register_service(local_instance("web-1")),
        healthy("web".into()),
    ];
    let second_client_wipes_the_catalog = vec![
        register_service(local_instance("web-1")),
        connect_to_consul(),
        healthy("web".into()),
    ];
    let scripts = [
        old_check_stays,
        second_client_wipes_the_catalog,
        tags_matter,
        port_is_changed,
        names_are_confused(write, healthy),
    ];

    let instances_are_dropped = |count| vec![register_many_instances(count, 1), healthy("web-0".into())];
    let moved_instances_stay = |count| {
        let mut script = vec![register_many_instances(count, 1), register_many_instances(count, count)];
        script.extend(outer_services(count).map(healthy));
        script
    };

    property
        .corners(|property| property.every(scripts, rule))
        .and_then(|| property.sizes(FEW, moved_instances_stay, rule))
        .and_then(|| property.burst(FEW, MANY, instances_are_dropped, rule))
}

/// R5: Consul keeps any key and any bytes, apart from its catalog, and keeps many keys.
pub fn consul_handles_unusual_keys_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut value_is_cut = Vec::new();
    for length in sizes(LONGEST_VALUE) {
        let bytes = (0..=u8::MAX).cycle().take(length).collect();
        value_is_cut.extend([kv_put("web".into(), bytes), kv_get("web".into())]);
    }

    let mut ends_are_trimmed = Vec::new();
    for bytes in [&b"a\0"[..], b"\0", b" a\n"] {
        ends_are_trimmed.extend([kv_put("/web/".into(), bytes.into()), kv_get("/web/".into())]);
    }
    let catalog_shares_the_keys = vec![
        kv_put("web".into(), b"a".into()),
        register_service(local_instance("web")),
        kv_get("web".into()),
    ];
    let scripts = [
        ends_are_trimmed,
        catalog_shares_the_keys,
        names_are_confused(|key, value| kv_put(key, value.into()), kv_get),
        value_is_cut,
    ];

    let keys_are_evicted = |count| vec![kv_put_many(count), kv_get_many(count)];
    let late_writes_are_lost = |count| {
        let write = |number: u16| kv_put("web".into(), number.to_be_bytes().into());
        let mut script = Vec::from_iter((0..count).map(write));
        script.push(kv_get("web".into()));
        script
    };

    property
        .corners(|property| property.every(scripts, matches_reference))
        .and_then(|| property.sizes(FEW, late_writes_are_lost, matches_reference))
        .and_then(|| property.burst(FEW, MANY, keys_are_evicted, matches_reference))
}
