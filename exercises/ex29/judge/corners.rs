//! Checks of unusual texts, numbers and sizes. The critical checks share the helpers, whose scripts
//! have only ordinary names.

use ex29_protocol::{Instance, Response, Script, Step, steps::*};
use judge::generators::{Alphabet, boundary_values, sizes, texts};
use judge::{Case, PropertyRunner, Verdict, Violation, ensure, matches_reference};

/// The largest number of items that a list of the whole process handles quickly.
const FEW: u16 = 257;
/// The largest number of items in a script.
const MANY: u16 = 1025;

/// The length of the longest name, in bytes.
const LONGEST_NAME: usize = 257;
/// The length of the longest value, in bytes. Two bytes cannot hold this length.
const LONGEST_VALUE: usize = (1 << 16) + 1;

/// The prefixes of registries. None is the prefix of the statement's example.
const PREFIXES: [&str; 4] = ["apps", "/Apps", "/apps/v2/eu", "/été"];

/// The address of an instance that a health check may really probe.
pub const LOCAL_HOST: &str = "127.0.0.1";

type Property = fn(&Case<'_, Script>) -> Result<(), Violation>;

/// Compares with the reference as far as the invariants go. An instance is known by its address, and
/// a write that repeats an earlier write may be refused. The reads show whether it was needed.
pub fn finds_what_was_written(case: &Case<'_, Script>) -> Result<(), Violation> {
    let mut earlier_steps = Vec::new();
    for ((at, step, actual), expected) in case.steps().zip(case.expected()) {
        let is_right = match (actual, expected) {
            (Response::healthy(found), Response::healthy(live)) => addresses_of(found) == addresses_of(live),
            (Response::put(false) | Response::register(false) | Response::register_service(false), _) => {
                earlier_steps.contains(&step)
            }
            _ => actual == expected,
        };
        ensure!(is_right, case.wrong_response(at));
        earlier_steps.push(step);
    }
    Ok(())
}

/// Returns the host and port of each of the `instances`, sorted.
fn addresses_of(instances: &[Instance]) -> Vec<(&str, u16)> {
    let mut addresses = Vec::from_iter(instances.iter().map(|it| (it.address.as_str(), it.port)));
    addresses.sort_unstable();
    addresses
}

/// Like [`finds_what_was_written`], unless the submission has refused any write. A refusal
/// breaks no invariant, and the corner checks report it.
pub fn keeps_accepted_writes(case: &Case<'_, Script>) -> Result<(), Violation> {
    let has_refusal = case.steps().any(|(_, _, response)| {
        matches!(
            response,
            Response::put(false)
                | Response::put_many(false)
                | Response::register(false)
                | Response::register_many(false)
                | Response::register_service(false)
                | Response::register_with_tags(false)
                | Response::register_many_instances(false)
        )
    });
    if has_refusal {
        Ok(())
    } else {
        finds_what_was_written(case)
    }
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

/// R1, R2: etcd keeps any key and value, with any lease, and with many keys, writes and watches.
pub fn etcd_handles_unusual_keys_and_sizes(property: &mut PropertyRunner<Script>) -> Verdict {
    let mut lease_is_misread = Vec::new();
    for lease in boundary_values(i64::MIN..=i64::MAX) {
        lease_is_misread.extend([put_leased("web".into(), lease.to_string(), lease), get("web".into())]);
    }

    let range_ends_too_early = vec![
        put("/web".into(), "a".into()),
        put(format!("/web{}a", char::MAX), "b".into()),
        put("web".into(), "c".into()),
        put("/web/".into(), String::new()),
        get("/web".into()),
        get_prefix("/web".into()),
        get_prefix("/".into()),
        get_prefix(String::new()),
    ];
    let watch_is_refused = Vec::from_iter(unusual_entries().into_iter().map(|(key, _)| watch(key)));
    let scripts = [
        range_ends_too_early,
        lease_is_misread,
        watch_is_refused,
        names_are_confused(put, get),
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
    let unread_events_stop_the_writes = |count| {
        let mut script = vec![watch("web".into())];
        script.extend((0..count).map(|number| put("web".into(), format!("{number}"))));
        script.push(get("web".into()));
        script
    };
    let watches_run_out = |count| {
        let mut script = vec![watch("web".into()); usize::from(count)];
        script.extend([put("web".into(), "a".into()), get("web".into())]);
        script
    };

    key_corners(property, matches_reference)
        .and_then(|| property.corners(|property| property.every(scripts, matches_reference)))
        .and_then(|| property.sizes(FEW, lease_drops_keys, matches_reference))
        .and_then(|| property.burst(FEW, MANY, listing_is_cut, matches_reference))
        .and_then(|| property.sizes(FEW, unread_events_stop_the_writes, matches_reference))
        .and_then(|| property.burst(65, FEW, watches_run_out, matches_reference))
}

/// Helper: checks `put` and `get` with empty and long values, and with many keys and writes.
pub fn key_corners(property: &mut PropertyRunner<Script>, rule: Property) -> Verdict {
    let mut value_is_cut = Vec::new();
    for length in sizes(LONGEST_VALUE) {
        value_is_cut.extend([put("web".into(), "v".repeat(length)), get("web".into())]);
    }
    let second_client_wipes_the_store = vec![put("web".into(), "a".into()), connect_to_etcd(), get("web".into())];
    let empty_value_is_lost = vec![
        put("web".into(), "a".into()),
        put("web".into(), String::new()),
        get("web".into()),
    ];
    let accent_is_lost = vec![
        put("/web/é".into(), "a".into()),
        put("/web/a".into(), "b".into()),
        get("/web/é".into()),
    ];
    let scripts = [
        second_client_wipes_the_store,
        empty_value_is_lost,
        accent_is_lost,
        value_is_cut,
    ];

    let keys_are_evicted = |count| vec![put_many(count), get_many(count)];
    let late_writes_are_lost = |count| {
        let mut script = Vec::from_iter((0..count).map(|number| put("web".into(), format!("{number}"))));
        script.push(get("web".into()));
        script
    };

    property
        .corners(|property| property.every(scripts, rule))
        .and_then(|| property.sizes(FEW, late_writes_are_lost, rule))
        .and_then(|| property.burst(FEW, MANY, keys_are_evicted, rule))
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

    // The keys of the service `a/b` lie under those of the service `a`.
    let mut services_are_confused = names_are_confused(register, discover);
    services_are_confused.retain(|step| !matches!(step, Step::register { service, .. } if service.contains('/')));

    let addresses = texts(Alphabet::Any, LONGEST_NAME);
    let mut addresses_are_confused = Vec::from_iter(addresses.into_iter().map(|it| register("web".into(), it)));
    addresses_are_confused.push(discover("web".into()));

    let mut scripts = Vec::from(prefix_is_changed);
    scripts.extend([services_are_confused, addresses_are_confused]);
    scripts.push(register_under("/", "web", "10.0.0.1:80"));
    scripts.push(register_under("/apps", "web", "http://10.0.0.2:80/api/"));

    property
        .corners(|property| property.every(scripts, matches_reference))
        .and_then(|| registry_corners(property, matches_reference))
}

/// Returns a script that registers and discovers one address, in a registry with this `prefix`.
fn register_under(prefix: &str, service: &str, address: &str) -> Vec<Step> {
    vec![
        new_registry(prefix.into()),
        register(service.into(), address.into()),
        discover(service.into()),
    ]
}

/// Helper: checks the registry with other prefixes, names and addresses, and with many instances and
/// services.
pub fn registry_corners(property: &mut PropertyRunner<Script>, rule: Property) -> Verdict {
    let mut scripts = Vec::from(PREFIXES.map(|prefix| register_under(prefix, "web", "10.0.0.1:80")));
    scripts.extend([
        register_under("/apps/", "web", "10.0.0.1:80"),
        register_under("/apps", "webShop-été", "10.0.0.1:80"),
    ]);
    for addresses in [["node:80", "node2:80"], ["[::1]:80", "[::2]:80"]] {
        let mut script = Vec::from(addresses.map(|address| register("web".into(), address.into())));
        script.push(discover("web".into()));
        scripts.push(script);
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
    let write = |name: String, address| {
        register_service(Instance {
            address,
            name: name.clone(),
            ..local_instance(&name)
        })
    };

    let mut tags_matter = vec![register_with_tags(local_instance("web-1"), vec!["web2".into(); 2])];
    for (number, tag) in texts(Alphabet::Any, LONGEST_NAME).into_iter().enumerate() {
        tags_matter.push(register_with_tags(
            local_instance(&format!("web-tag-{number}")),
            vec![tag],
        ));
    }
    tags_matter.extend([healthy("web".into()), healthy("web2".into())]);

    let old_check_stays = vec![
        register_with_check(local_instance("web-1")),
        register_service(local_instance("web-1")),
        healthy("web".into()),
    ];
    let scripts = [old_check_stays, tags_matter, names_are_confused(write, healthy)];

    let tags_are_limited = |count| {
        let tags = (0..count).map(|number| format!("v{number}")).collect();
        vec![register_with_tags(local_instance("web-1"), tags), healthy("web".into())]
    };
    let moved_instances_stay = |count| {
        let mut script = vec![register_many_instances(count, 1), register_many_instances(count, count)];
        script.extend(outer_services(count).map(healthy));
        script
    };

    instance_corners(property, matches_reference)
        .and_then(|| property.corners(|property| property.every(scripts, matches_reference)))
        .and_then(|| property.corners(|property| property.every([register_on_ports([0])], keeps_accepted_writes)))
        .and_then(|| property.sizes(33_u16, tags_are_limited, matches_reference))
        .and_then(|| property.sizes(FEW, moved_instances_stay, matches_reference))
}

/// Returns an instance of the service `web` on the local host.
pub fn local_instance(id: &str) -> Instance {
    Instance {
        id: id.to_owned(),
        name: "web".into(),
        address: LOCAL_HOST.into(),
        port: 8080,
    }
}

/// Returns a script that registers an instance on each of the `ports`, and then lists them.
fn register_on_ports(ports: impl IntoIterator<Item = u16>) -> Vec<Step> {
    let mut script = Vec::new();
    for port in ports {
        let instance = local_instance(&format!("web-{port}"));
        script.push(register_service(Instance { port, ..instance }));
    }
    script.push(healthy("web".into()));
    script
}

/// Helper: checks Consul with other names, addresses, ports and tags, and with many instances and
/// services.
pub fn instance_corners(property: &mut PropertyRunner<Script>, rule: Property) -> Verdict {
    let name_is_changed = vec![
        register_service(Instance {
            name: "webShop-été".into(),
            address: "2001:db8::1".into(),
            ..local_instance("web_Node.1")
        }),
        healthy("webShop-été".into()),
    ];
    let neighbour = Instance {
        port: 8081,
        ..local_instance("web-2")
    };
    let tags_matter = vec![
        register_with_tags(local_instance("web-1"), Vec::new()),
        register_with_tags(neighbour, vec!["v1".into(), "primary".into()]),
        healthy("web".into()),
    ];
    let second_client_wipes_the_catalog = vec![
        register_service(local_instance("web-1")),
        connect_to_consul(),
        healthy("web".into()),
    ];
    let scripts = [
        second_client_wipes_the_catalog,
        tags_matter,
        name_is_changed,
        register_on_ports(boundary_values(1..=u16::MAX)),
    ];

    let instances_are_dropped = |count| vec![register_many_instances(count, 1), healthy("web-0".into())];
    let services_are_dropped = |count| {
        let mut script = vec![register_many_instances(count, count)];
        script.extend(outer_services(count).map(healthy));
        script
    };

    property
        .corners(|property| property.every(scripts, rule))
        .and_then(|| property.sizes(FEW, services_are_dropped, rule))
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
